import { isSilence } from "../ssh/connectionProblem";
import { NoCluster, whyNotDeployed } from "../pulumi/deployment";
import type { HostAccess } from "../ssh/run";
import { projectDirectory } from "../ownPackage";
import type { HostState, LostHost } from "../inspect/hostStates";
import { fullStackName } from "../pulumi/stackName";

/** The hosts of a stack, as they were found over SSH. */
export interface SeenHosts {
  /** The hosts that answer. */
  readonly states: readonly Pick<HostState, "host" | "role" | "active">[];
  readonly lost: readonly LostHost[];
}

/**
 * Finds out why the API of a cluster that Bramble creates does not answer. It reads Pulumi's state
 * only if no host has k3s, because a new laptop has no state even though the cluster exists.
 */
export async function whyNoCluster(
  { stack, directory = projectDirectory }: HostAccess,
  { states, lost }: SeenHosts,
): Promise<NoCluster> {
  let start = `bramble cluster on -s ${fullStackName(stack)}`;
  if (states.every(({ role }) => role === "none")) {
    try {
      const reason = await whyNotDeployed(stack, directory);
      if (reason !== undefined) return reason;
    } catch {
      // Commands that use SSH also work without Pulumi, and without its state.
      start += ", or pulumi up if it was never deployed";
    }
  }
  if (states.length === 0 && lost.every(({ reason }) => isSilence(reason))) {
    const fix = `switch them on and check your network, then run ${start}`;
    return new NoCluster("off", `no host of stack ${stack} answers SSH`, fix);
  }
  const servers = states.filter(({ role }) => role === "server");
  const areAllSeen = lost.every(({ host }) => host.role !== "server");
  if (areAllSeen && servers.length === 0) {
    const fix = `run pulumi up -s ${fullStackName(stack)}, or bramble cluster restore --everything if their disks were replaced`;
    return new NoCluster("down", `no server of stack ${stack} has k3s`, fix);
  }
  if (servers.length > 0 && servers.every(({ active }) => !active)) {
    const fix = `run ${start}; if that fails, bramble doctor`;
    return new NoCluster("down", `k3s does not run on the servers of stack ${stack}`, fix);
  }
  const found = `the Kubernetes API of stack ${stack} does not answer`;
  return new NoCluster("down", found, `run bramble doctor -s ${fullStackName(stack)}`);
}

/**
 * Returns the error of {@link whyNoCluster}, preceded by a line for each host whose connection
 * problem that error does not explain.
 */
export async function noClusterError(access: HostAccess, seen: SeenHosts): Promise<Error> {
  const reason = await whyNoCluster(access, seen);
  const lines = seen.lost
    .map((one) => one.reason)
    .filter((line) => reason.state === "down" || !isSilence(line));
  return lines.length === 0 ? reason : new Error([...lines, reason.message].join("\n"));
}
