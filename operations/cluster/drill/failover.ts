import { setTimeout as sleep } from "node:timers/promises";
import type { HostConfig } from "../../../config/schema";
import { majorityOf } from "../../lib/inspect/inspect";
import { askHost, runOnHost } from "../../lib/ssh/run";
import { renderTable } from "../../lib/table";
import { pollFor } from "../../../components/cluster/waiting";
import {
  awaitRecovery,
  type ClusterState,
  type DrillOptions,
  drillScript,
  losses,
  presentHost,
  readCluster,
  readRunningCluster,
  recordDrill,
  withDrillScript,
} from "./drill";
import { type ClusterWatch, outageSeconds, outageTable, watchCluster } from "./outages";
import { apiWithin } from "./rebuild";

export interface FailoverOptions extends DrillOptions {
  readonly server: string;
  /** How to stop the server: stop k3s, kill k3s, or power off the host. */
  readonly kind: "stop" | "kill" | "poweroff";
  /** Minimum time the server stays off, in seconds. */
  readonly watchSeconds: number;
}

const steadySeconds = 5;
/** Maximum time a drill keeps a server off. After that, the host starts k3s by itself. */
const mostMinutes = 10;
const powerOnPatience = 900;

/** Why the server cannot be stopped now; undefined if the other servers have quorum without it. */
export function failoverRefusal(server: string, before: ClusterState): string | undefined {
  const { members } = before.inspection;
  const voters = members.filter(({ voter }) => voter);
  if (!members.some(({ name }) => name === server))
    return `${server} is not a member of etcd: nothing would fail over`;
  const others = voters.filter(({ name, healthy }) => healthy && name !== server);
  if (others.length >= majorityOf(voters.length)) return undefined;
  const unhealthy = members.filter(({ healthy }) => !healthy).map(({ name }) => name);
  return unhealthy.length > 0
    ? `without ${server} etcd would lose its majority, since ${unhealthy.join(", ")} is not healthy: fix that first`
    : `${members.length} servers cannot spare one: a failover needs three`;
}

async function stopServer(options: FailoverOptions, host: HostConfig): Promise<void> {
  const { kind, access } = options;
  const args = ["cut", "--kind", kind, "--minutes", String(mostMinutes)];
  await runOnHost(withDrillScript(access), {
    host,
    script: drillScript,
    args,
    timeoutSeconds: 120,
  });
}

async function watchOutage(
  { watchSeconds }: FailoverOptions,
  watching: ClusterWatch,
): Promise<void> {
  const began = Date.now();
  const least = began + watchSeconds * 1000;
  const most = began + (mostMinutes - 2) * 60_000;
  while (Date.now() < least || (!watching.steadyFor(steadySeconds) && Date.now() < most)) {
    await sleep(250);
  }
}

async function startServer(options: FailoverOptions, host: HostConfig): Promise<void> {
  const { kind, atHost, access } = options;
  const resume = { host, script: drillScript, args: ["resume"], timeoutSeconds: 60 };
  if (kind !== "poweroff") {
    await runOnHost(withDrillScript(access), resume);
    return;
  }
  await atHost("power-on", host);
  let unreachable: string | undefined;
  await pollFor({ seconds: powerOnPatience, everySeconds: 2 }, async () => {
    ({ unreachable } = await askHost(withDrillScript(access), resume));
    return unreachable === undefined ? true : undefined;
  });
  if (unreachable !== undefined) throw new Error(unreachable);
}

function leaders(before: ClusterState, during: ClusterState, after: ClusterState): string {
  const shown = (name: string): string => (name === "" ? "-" : name);
  const states = [before, during, after];
  return renderTable([
    ["LEADS", "BEFORE", "DURING", "AFTER"],
    ["etcd", ...states.map(({ leader }) => shown(leader))],
    ["virtual address", ...states.map(({ holder }) => shown(holder))],
  ]);
}

/**
 * Stops one server of a running cluster, measures the outages, and starts it again.
 *
 * @returns the exit code: 1 if something was lost or a target was missed.
 * @throws Error with one line if the cluster would lose quorum.
 */
export async function failover(options: FailoverOptions): Promise<number> {
  const { server, kind, confirm } = options;
  const host = presentHost(options, server);
  return recordDrill(options, "failover", [server], async (recorder) => {
    const { phase } = recorder;
    const before = await phase("inspect", () => readRunningCluster(options.access));
    const refusal = failoverRefusal(server, before);
    if (refusal !== undefined) throw new Error(`${refusal}; no changes made`);
    if (!(await confirm(`This stops k3s on ${server} (${kind}).`, server))) {
      throw new Error("no changes made");
    }
    const watching = await watchCluster(options, before, server);
    let during: ClusterState;
    let after: ClusterState;
    let back = 0;
    try {
      await phase(`stop (${kind})`, () => stopServer(options, host));
      await phase("outage", () => watchOutage(options, watching));
      during = await phase("inspect again", () => readCluster(options.access));
      back = Date.now();
      await phase("start", () => startServer(options, host));
      after = await phase("recovery", () => awaitRecovery(options.access, before, options.print));
    } finally {
      await watching.end();
    }
    recorder.measure("backSeconds", (Date.now() - back) / 1000);
    recorder.measure("leaderBefore", before.leader);
    recorder.measure("leaderWhileAway", during.leader);
    for (const [name, outages] of watching.outages()) {
      recorder.measure(`outage ${name}`, outageSeconds(outages));
    }
    const measured = outageSeconds(watching.apiOutages());
    return {
      targets: [{ name: "apiAwaySeconds", measured, within: apiWithin }],
      losses: losses(before, after),
      tables: [leaders(before, during, after), outageTable(watching)],
    };
  });
}
