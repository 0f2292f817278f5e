import { manualPage } from "../../../config/problems/manual";
import type { HostConfig } from "../../../config/schema";
import {
  clusterProblems,
  inspect,
  type InspectedHost,
  type Inspection,
  majorityOf,
  seenHosts,
} from "../../lib/inspect/inspect";
import { whyNoCluster } from "../../lib/kubectl/noCluster";
import { recordRun, runRows } from "../../lib/records/records";
import {
  type HostAccess,
  type HostContext,
  presentHosts,
  runOnHost,
  namesOf,
} from "../../lib/ssh/run";
import { renderTable } from "../../lib/table";
import { pollFor } from "../../../components/cluster/waiting";
import { interruptedSnapshot, lookAtHosts } from "../../lib/inspect/hostStates";
import { atHome, type PowerRun, powerRun, settled } from "./power";

const runbook = manualPage("runbooks/cold-start.md");
const everySeconds = 5;
const quorumSeconds = 600;
const nodeSeconds = 700;

export interface PowerOnOptions extends HostContext {
  /** Time to wait for hosts, in seconds. */
  readonly patienceSeconds: number;
  /** Time in seconds after which etcd quorum is enough to continue. */
  readonly graceSeconds: number;
}

type PowerOnRun = PowerOnOptions & PowerRun;

/**
 * Certificates are valid from the minute they are issued, so a clock must not be behind by more.
 */
const mostSkewSeconds = 60;
const skewPatience = { seconds: 120, everySeconds };

/** Whether these hosts have etcd quorum. */
function isMajority(hosts: readonly HostConfig[], all: readonly HostConfig[]): boolean {
  const servers = (rows: readonly HostConfig[]) => rows.filter(({ role }) => role === "server");
  return servers(hosts).length >= majorityOf(servers(all).length);
}

/** @throws Error with the next step if there is no cluster that waiting could bring back. */
async function requireK3s(access: HostAccess, hosts: readonly InspectedHost[]): Promise<void> {
  if (hosts.some(({ facts }) => facts?.service)) return;
  const reason = await whyNoCluster(access, seenHosts(hosts));
  if (reason.state === "not deployed" || hosts.every(({ facts }) => facts)) throw reason;
}

/**
 * Waits until every host answers. After the grace period, etcd quorum is enough.
 *
 * @throws Error with the names of the missing hosts if too few servers answer.
 */
async function awaitHosts(run: PowerOnRun): Promise<HostConfig[]> {
  const { access, patienceSeconds, graceSeconds, print } = run;
  const all = presentHosts(access.config);
  let printed = -Infinity;
  let states: readonly InspectedHost[] = [];
  const missing = () => states.filter(({ facts }) => facts === undefined);
  const found = await pollFor({ seconds: patienceSeconds, everySeconds }, async (waited) => {
    states = (await inspect(access, {})).hosts;
    const alive = states.filter(({ facts }) => facts !== undefined).map(({ host }) => host);
    if (waited < everySeconds || alive.length === all.length) await requireK3s(access, states);
    if (alive.length === all.length) return alive;
    if (waited >= graceSeconds && isMajority(alive, all)) return alive;
    if (waited - printed >= 30) {
      printed = waited;
      const names = namesOf(missing().map(({ host }) => host));
      print(`waiting for ${names} (${Math.round(waited)} s): are power and network plugged in?\n`);
    }
    return undefined;
  });
  const lines = missing().flatMap(({ problem }) => problem ?? []);
  if (found === undefined) {
    const need = `too few servers answer after ${patienceSeconds} s, so nothing was started`;
    throw new Error([...lines, `${need}: see ${runbook}, then run this again`].join("\n"));
  }
  for (const line of lines) print(`note: continuing without it: ${line}\n`);
  return found;
}

/**
 * Waits for time synchronization: a Raspberry Pi without a real-time clock boots with the wrong
 * time.
 */
async function awaitClocks(run: PowerOnRun, hosts: readonly HostConfig[]): Promise<void> {
  const { access, print } = run;
  let wrong: readonly { readonly name: string; readonly ahead: number }[] = [];
  const right = await pollFor(skewPatience, async () => {
    const answers = await inspect(access, { hosts });
    wrong = answers.hosts
      .map(({ host, facts, answeredAt }) => ({
        name: host.name,
        ahead: Math.round((facts?.ended ?? answeredAt) - answeredAt),
      }))
      .filter(({ ahead }) => Math.abs(ahead) > mostSkewSeconds);
    return wrong.length === 0 ? true : undefined;
  });
  if (right !== undefined) return;
  const offs = wrong.map(({ name, ahead }) => `${name} by ${ahead} s`).join(", ");
  print(`note: clocks differ from this machine's: ${offs}; is the time server reachable?\n`);
}

/** Waits until an API server answers and etcd has quorum. */
async function awaitQuorum(run: PowerOnRun): Promise<Inspection> {
  const { access, print } = run;
  let printed = -Infinity;
  let last: Inspection | undefined;
  const found = await pollFor({ seconds: quorumSeconds, everySeconds }, async (waited) => {
    last = await inspect(access, { objects: "nodes" });
    const voters = last.members.filter(({ voter }) => voter);
    const healthy = voters.filter((member) => member.healthy).length;
    if (last.objects !== undefined && healthy >= majorityOf(voters.length)) return last;
    if (waited - printed >= 30) {
      printed = waited;
      print(`waiting for etcd: ${healthy} of ${voters.length} members answer\n`);
    }
    return undefined;
  });
  if (found !== undefined) return found;
  const problems = last === undefined ? [] : clusterProblems(last);
  const fix = `see 'sudo journalctl -u k3s' on the servers, and ${runbook}`;
  throw new Error(
    [...problems, `etcd has no majority after ${quorumSeconds} s: ${fix}`].join("\n"),
  );
}

/** Starts all servers at once, because etcd needs quorum to start, and then the agents. */
async function start(run: PowerOnRun, hosts: readonly HostConfig[]): Promise<void> {
  const { access } = run;
  for (const role of ["server", "agent"] as const) {
    const rows = hosts.filter((host) => host.role === role);
    await powerRun(access, rows, ["start"], 120);
  }
}

async function switchOn(run: PowerOnRun): Promise<Inspection> {
  const { access, recorder } = run;
  const { virtualIp } = access.config.k3s;
  const hosts = await recorder.phase("hosts answer", () => awaitHosts(run));
  await recorder.phase("clocks", () => awaitClocks(run, hosts));
  // An interrupted restore leaves hosts with old data, which would become a second cluster.
  const { states } = await lookAtHosts(access);
  const snapshot = interruptedSnapshot(states);
  if (snapshot !== undefined) {
    throw new Error(
      `a restore was interrupted: first run bramble cluster restore ${snapshot} again`,
    );
  }
  await recorder.phase("start k3s", () => start(run, hosts));
  const inspection = await recorder.phase("quorum", () => awaitQuorum(run));
  const host = inspection.hosts.find(({ facts }) => facts?.objects)?.host;
  if (host === undefined) throw new Error("no server's API answers");
  const nodes = hosts
    .map(({ name }) => name)
    .filter((name) => inspection.nodes.some((node) => node.name === name));
  await recorder.phase("nodes ready", () =>
    powerRun(access, [host], ["await", "--nodes", nodes.join(" ")], nodeSeconds),
  );
  if (virtualIp !== undefined) {
    const args = ["await-ready", "--nodes", nodes.join(" "), "--virtual-ip", virtualIp];
    await recorder.phase("virtual address", () =>
      runOnHost(access, { host, script: "k3s-node.sh", args, timeoutSeconds: nodeSeconds }),
    );
  }
  await recorder.phase("uncordon", () => powerRun(access, [host], ["uncordon"]));
  return recorder.phase("etcd", () => settled(access));
}

/**
 * Starts a cluster after a shutdown or power failure: waits for the hosts, starts k3s where it is
 * stopped, and waits for etcd, the nodes and the virtual IP.
 *
 * @returns the exit code.
 * @throws Error with the problem and the fix.
 */
export async function powerOn(given: PowerOnOptions): Promise<number> {
  const options = atHome(given);
  const { access, directory, print } = options;
  const { stack, config } = access;
  const nodes = presentHosts(config).map(({ name }) => name);
  await recordRun({ stack, kind: "power", nodes, directory }, async (recorder) => {
    recorder.measure("direction", "on");
    const inspection = await switchOn({ ...options, recorder });
    const problems = clusterProblems(inspection);
    recorder.measure("notBack", problems.length);
    print(renderTable(runRows(recorder.run)));
    for (const line of problems) print(`note: ${line}\n`);
    const voters = inspection.members.filter(({ voter, healthy }) => healthy && voter);
    print(
      `${stack} is on: ${voters.length} of ${inspection.members.length} servers vote in etcd, ` +
        `${inspection.nodes.filter(({ ready, isAway }) => ready && !isAway).length} of ${nodes.length} nodes are Ready\n`,
    );
  });
  return 0;
}
