import type { HostConfig } from "../../../config/schema";
import { NoCluster } from "../../lib/pulumi/deployment";
import { clusterProblems, inspect, seenHosts } from "../../lib/inspect/inspect";
import { noClusterError } from "../../lib/kubectl/noCluster";
import { recordRun, runRows } from "../../lib/records/records";
import { renderTable } from "../../lib/table";
import { pollFor } from "../../../components/cluster/waiting";
import { type HostContext, namesOf } from "../../lib/ssh/run";
import { atHome, type PowerRun, powerRun, settled } from "./power";
import { fullStackName } from "../../lib/pulumi/stackName";

const stopSeconds = 300;
const haltPatience = { seconds: 120, everySeconds: 3 };

/** Returns the shutdown order: agents, then servers in reverse order. */
export function shutdownOrder(hosts: readonly HostConfig[]): HostConfig[] {
  const of = (role: HostConfig["role"]) => hosts.filter((host) => host.role === role).reverse();
  return [...of("agent"), ...of("server")];
}

/** Stops k3s and its pods, one host at a time. Databases outlast their clients on all hosts. */
async function stopAll({ access, recorder }: PowerRun, hosts: readonly HostConfig[]) {
  const { virtualIp } = access.config.k3s;
  for (const host of shutdownOrder(hosts)) {
    const args =
      host.role === "server" && virtualIp
        ? ["stop-clients", "--virtual-ip", virtualIp]
        : ["stop-clients"];
    await recorder.phase(`stop ${host.name}`, () => powerRun(access, [host], args, stopSeconds));
  }
  await recorder.phase("stop the databases", () => powerRun(access, hosts, ["stop"], stopSeconds));
}

/** Powers off hosts and waits until they stop answering. */
async function halt({ access, print }: PowerRun, hosts: readonly HostConfig[]): Promise<void> {
  if (hosts.length === 0) return;
  await powerRun(access, hosts, ["halt"], 60);
  let left = hosts;
  const areOff = await pollFor(haltPatience, async () => {
    const answers = await inspect(access, { hosts: left });
    left = answers.hosts.filter(({ facts }) => facts !== undefined).map(({ host }) => host);
    return left.length === 0 ? true : undefined;
  });
  if (areOff === undefined) {
    print(`note: still on after ${haltPatience.seconds} s: ${namesOf(left)}\n`);
  }
}

async function switchOff(
  run: PowerOffOptions & PowerRun,
  hosts: readonly HostConfig[],
  apiAnswers: boolean,
) {
  const { access, recorder, hostsStayOn } = run;
  const { name: exporter } =
    hosts.find(({ name }) => name === access.config.storage.nfs?.host) ?? {};
  if (apiAnswers) {
    const [server] = hosts.filter(({ role }) => role === "server");
    await recorder.phase("snapshot", () =>
      powerRun(access, server === undefined ? [] : [server], ["snapshot"]),
    );
  } else {
    recorder.skip("snapshot", "no server's API answers");
  }
  await stopAll(run, hosts);
  if (hostsStayOn) return;
  await recorder.phase("switch off", async () => {
    // Power off the NFS server last: clients would hang during shutdown without it.
    await halt(
      run,
      hosts.filter(({ name }) => name !== exporter),
    );
    await halt(
      run,
      hosts.filter(({ name }) => name === exporter),
    );
  });
}

export interface PowerOffOptions extends HostContext {
  /** Stops only k3s and its pods; the hosts stay on. */
  readonly hostsStayOn: boolean;
  /** Continues even if the cluster is unhealthy. */
  readonly force: boolean;
  readonly confirm: (question: string, word: string) => Promise<boolean>;
}

/**
 * Shuts down the whole cluster: takes an etcd snapshot, then stops the agents, then the servers in
 * reverse order. Data is kept, and k3s starts again at boot.
 *
 * @returns the exit code.
 * @throws Error with one line per problem, unless `force` is set.
 */
export async function powerOff(given: PowerOffOptions): Promise<number> {
  const options = atHome(given);
  const { access, force, hostsStayOn, confirm, directory, print } = options;
  const { stack } = access;
  const inspection = await (force ? inspect(access, { objects: "nodes" }) : settled(access));
  const alive = inspection.hosts.filter(({ facts }) => facts !== undefined);
  const hosts = alive.map(({ host }) => host);
  if (hosts.length === 0) {
    const error = await noClusterError(access, seenHosts(inspection.hosts));
    if (!(error instanceof NoCluster) || error.state !== "off") throw error;
    throw new Error(`${error.found}: it is off already. To start it, ${error.fix}`);
  }
  const isRunning = alive.some(({ facts }) => facts?.service?.state === "active");
  const problems = isRunning ? clusterProblems(inspection) : [];
  if (problems.length > 0 && !force) {
    const fix = "fix this first, or use --force: the cluster might not come back";
    throw new Error([...problems, `nothing was switched off: ${fix}`].join("\n"));
  }
  for (const problem of problems) print(`note: ${problem}\n`);
  const what = hostsStayOn ? "k3s and its pods on" : "k3s and then the hosts";
  if (!(await confirm(`This stops ${what} ${namesOf(hosts)}.`, stack))) {
    print("\nNothing was switched off.\n");
    return 1;
  }
  const nodes = hosts.map(({ name }) => name);
  await recordRun({ stack, kind: "power", nodes, directory }, async (recorder) => {
    recorder.measure("direction", hostsStayOn ? "off, hosts stay on" : "off");
    await switchOff({ ...options, recorder }, hosts, inspection.objects !== undefined);
    print(renderTable(runRows(recorder.run)));
  });
  const back = hostsStayOn ? "" : "switch the hosts on, then ";
  print(`${stack} is off. To start it: ${back}bramble cluster on -s ${fullStackName(stack)}\n`);
  return 0;
}
