import { shellQuote } from "./render";

/** One end of a connection: a host or its bastion. */
export interface SshEnd {
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** Pinned host key. If unset, any key is accepted. */
  readonly hostKey?: string | undefined;
}

/** Type and body of a pinned key, without its comment. */
const wordsOf = (hostKey: string): string[] => hostKey.trim().split(/\s+/, 2);

/** Returns the options of a non-interactive connection that accepts only the pinned key. */
export function endOptions(
  { hostKey }: SshEnd,
  knownHosts: string,
  identity: string | undefined,
): string[] {
  const options = [
    "BatchMode=yes",
    "ConnectTimeout=10",
    "ServerAliveInterval=15",
    `UserKnownHostsFile=${knownHosts}`,
    "GlobalKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
    ...(hostKey === undefined
      ? ["StrictHostKeyChecking=no"]
      : ["StrictHostKeyChecking=yes", `HostKeyAlgorithms=${wordsOf(hostKey)[0] ?? ""}`]),
    ...(identity === undefined ? [] : [`IdentityFile=${identity}`, "IdentitiesOnly=yes"]),
  ];
  return options.flatMap((option) => ["-o", option]);
}

/**
 * Returns the ssh arguments for a connection through a bastion; they also verify the bastion's key.
 */
export function proxyOptions(
  bastion: SshEnd | undefined,
  knownHosts: string,
  identity: string | undefined,
): string[] {
  if (bastion === undefined) return [];
  const words = [
    "ssh",
    ...endOptions(bastion, knownHosts, identity),
    ...["-p", String(bastion.port), "-W", "%h:%p", `${bastion.user}@${bastion.address}`],
  ];
  // ssh expands %h and %p. Escape any other %.
  const quote = (word: string) => shellQuote(word).replaceAll("%", "%%");
  const command = words.map((word) => (word === "%h:%p" ? word : quote(word))).join(" ");
  return ["-o", `ProxyCommand=${command}`];
}

/** Returns the `known_hosts` line for a pinned key; empty if no key is pinned. */
export function knownHostLine({ address, port, hostKey }: SshEnd): string {
  if (hostKey === undefined) return "";
  const name = port === 22 ? address : `[${address}]:${port}`;
  return `${name} ${wordsOf(hostKey).join(" ")}\n`;
}
