import type { Config, HostConfig } from "../../config/schema";
import { fingerprint, type HostKey, parseHostKey, sameKey } from "../lib/ssh/hostKeys";
import type { StackEdits } from "../lib/stackFile/edit";

/** What to do with the pinned key of a host. */
export type Verdict =
  /** No key is pinned yet, or the pinned key is to be replaced. */
  | { readonly kind: "pin"; readonly key: HostKey; readonly was?: HostKey }
  | { readonly kind: "pinned"; readonly key: HostKey }
  /** The host key differs from the pinned one. */
  | { readonly kind: "refused"; readonly key: HostKey; readonly was: HostKey }
  | { readonly kind: "unreachable" };

/**
 * Decides what to do with the pinned key of a host.
 *
 * @param keys the keys of the host, preferred first.
 * @param replace whether to replace a different pinned key.
 */
export function judge(
  host: Pick<HostConfig, "hostKey">,
  keys: readonly HostKey[],
  replace: boolean,
): Verdict {
  const [best] = keys;
  if (best === undefined) return { kind: "unreachable" };
  if (host.hostKey === undefined) return { kind: "pin", key: best };
  const was = parseHostKey(host.hostKey);
  if (keys.some((key) => sameKey(key, was))) return { kind: "pinned", key: was };
  const key = keys.find(({ type }) => type === was.type) ?? best;
  return replace ? { kind: "pin", key, was } : { kind: "refused", key, was };
}

/** Explains why a changed host key is refused, and how to proceed. */
export function refusal(
  { name, address }: Pick<HostConfig, "name" | "address">,
  verdict: Verdict,
): string {
  if (verdict.kind !== "refused") return "";
  return [
    `${name} (${address}) has the key ${fingerprint(verdict.key)}, but ${fingerprint(verdict.was)} is pinned: the host was reinstalled, or another machine answers there.`,
    `Compare on the host: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub. If it is right: bramble hosts trust --replace ${name}`,
  ].join(" ");
}

/**
 * Returns the edits that pin keys in a stack file.
 *
 * @param pins `<type> <base64>` by host name.
 */
export function pinEdits({ hosts }: Config, pins: ReadonlyMap<string, string>): StackEdits {
  const edits = hosts.map(({ name }, index) => [`hosts.${index}.hostKey`, pins.get(name)] as const);
  return Object.fromEntries(edits.filter(([, key]) => key !== undefined));
}
