import type { HostConfig } from "../../../config/schema";
import { type HostAccess, presentHosts, problemOf, runOnHosts } from "../ssh/run";

/** The state of a host as reported by k3s-restore.sh. */
export interface HostState {
  readonly host: HostConfig;
  /** Role of the installed k3s; `none` on a blank host. */
  readonly role: "server" | "agent" | "none";
  readonly active: boolean;
  /** Whether the host has etcd data. */
  readonly data: boolean;
  /** ID of an unfinished restore that stopped k3s on this host. */
  readonly restoring: string | undefined;
  /** Its address in the last `pulumi up`, if the stack file has another one now. */
  readonly formerAddress?: string | undefined;
}

export interface LostHost {
  readonly host: HostConfig;
  readonly reason: string;
}

/** Parses lines of `KEY VALUE`. */
export function readPairs(text: string): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    text.split("\n").map((line) => [line.split(" ")[0] ?? "", line.slice(line.indexOf(" ") + 1)]),
  );
}

/** Parses the output of `k3s-restore.sh state`. */
export function readState(host: HostConfig, text: string): HostState {
  const { role, active, data, restoring, address = "" } = readPairs(text);
  return {
    host,
    role: role === "server" || role === "agent" ? role : "none",
    active: active === "yes",
    data: data === "yes",
    restoring: restoring === "-" ? undefined : restoring,
    formerAddress: ["", host.address].includes(address) ? undefined : address,
  };
}

/** Reads the state of all present hosts in parallel. */
export async function lookAtHosts(
  access: HostAccess,
): Promise<{ states: HostState[]; lost: LostHost[] }> {
  const calls = presentHosts(access.config).map((host) => ({
    host,
    script: "k3s-restore.sh",
    args: ["state"],
    timeoutSeconds: 60,
  }));
  const answers = await runOnHosts(access, calls);
  const states: HostState[] = [];
  const lost: LostHost[] = [];
  for (const answer of answers) {
    const reason = problemOf(answer);
    if (reason === undefined) states.push(readState(answer.host, answer.stdout));
    else lost.push({ host: answer.host, reason });
  }
  return { states, lost };
}

/** The snapshot that an interrupted restore was restoring; undefined if none was interrupted. */
export function interruptedSnapshot(states: readonly HostState[]): string | undefined {
  return states.flatMap(({ restoring }) => restoring?.split("@")[0] ?? [])[0];
}
