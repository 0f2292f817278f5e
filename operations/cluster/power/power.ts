import type { HostConfig } from "../../../config/schema";
import { withoutSites } from "../../../config/rules/sites";
import { clusterProblems, inspect, type Inspection } from "../../lib/inspect/inspect";
import type { RunRecorder } from "../../lib/records/records";
import { type HostAccess, type HostContext, runOnAll } from "../../lib/ssh/run";
import { pollFor } from "../../../components/cluster/waiting";

/**
 * Leaves out the hosts at other sites: they have their own power supply, and nobody is there to
 * switch them on again.
 */
export function atHome<Options extends HostContext>(options: Options): Options {
  return { ...options, access: { ...options.access, config: withoutSites(options.access.config) } };
}

export interface PowerRun extends HostContext {
  readonly recorder: RunRecorder;
}

/**
 * Runs a subcommand of power.sh on several hosts in parallel.
 *
 * @throws Error with one line per failed host.
 */
export function powerRun(
  access: HostAccess,
  hosts: readonly HostConfig[],
  args: readonly string[],
  timeoutSeconds = 300,
): Promise<void> {
  const calls = hosts.map((host) => ({ host, script: "power.sh", args, timeoutSeconds }));
  return runOnAll(access, calls);
}

/**
 * Inspects the cluster. If all hosts answer but there are problems, it tries again for up to a
 * minute: after a restart, the members of etcd need some seconds to reconnect.
 */
export async function settled(access: HostAccess): Promise<Inspection> {
  const inspectNodes = () => inspect(access, { objects: "nodes" });
  const found = await pollFor({ seconds: 60, everySeconds: 5 }, async () => {
    const inspection = await inspectNodes();
    const { hosts, objects } = inspection;
    const allAnswer = objects !== undefined && hosts.every(({ facts }) => facts !== undefined);
    return allAnswer && clusterProblems(inspection).length > 0 ? undefined : inspection;
  });
  return found ?? inspectNodes();
}
