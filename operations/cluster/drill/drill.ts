import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ofKind, qualifiedName } from "../../../components/cluster/objects";
import type { Config, HostConfig } from "../../../config/schema";
import {
  inspect,
  type Inspection,
  inspectRunning,
  type ReplicaCount,
  replicaCountsOf,
} from "../../lib/inspect/inspect";
import { type Engine, pulumiEngine } from "../../lib/pulumi/cli";
import { recordRun, type RunKind, type RunRecorder, runRows } from "../../lib/records/records";
import { outputOf } from "../../../components/shared/run";
import { type HostAccess, presentHosts } from "../../lib/ssh/run";
import { hostNamed } from "../../lib/stackFile/read";
import { renderTable } from "../../lib/table";
import { pollFor } from "../../../components/cluster/waiting";
import type { StackTarget } from "../../lib/pulumi/stackTarget";

export interface DrillOptions extends StackTarget {
  readonly config: Config;
  readonly access: HostAccess;
  readonly engine: Engine;
  /** Performs a manual task at a host, or asks the operator to do it. */
  readonly atHost: (task: HostTask, host: HostConfig) => Promise<void>;
  /** Asks the operator to type a word; true if it was typed. */
  readonly confirm: (question: string, word: string) => Promise<boolean>;
}

type HostTask = "reflash" | "power-on";

/**
 * Performs manual tasks with a program, for example one that controls network boot or a smart plug.
 * It gets the task and the host as arguments. Without a program, the operator is asked.
 *
 * @param program path of the program, from BRAMBLE_HOST_COMMAND.
 */
function hostTasks(
  program: string | undefined,
  print: (text: string) => void,
): DrillOptions["atHost"] {
  const requests = {
    reflash: ({ name, address }: HostConfig) =>
      `Put a freshly flashed disk into ${name}, with the same user, key, name and address (${address}), and switch it on. Waiting for its new host key.`,
    "power-on": ({ name }: HostConfig) => `Switch ${name} on again. Waiting for it.`,
  };
  return async (task, host) => {
    if (program === undefined || program === "") print(`${requests[task](host)}\n`);
    else await outputOf(program, [task, host.name]);
  };
}

export const presentHost = ({ stack, config }: DrillOptions, name: string): HostConfig =>
  hostNamed({ ...config, hosts: presentHosts(config) }, name, stack);

export function drillOf(
  context: Pick<DrillOptions, "stack" | "config" | "directory" | "access" | "print"> & {
    readonly confirmUnless: (yes: boolean) => DrillOptions["confirm"];
  },
  yes: boolean,
): DrillOptions {
  const { confirmUnless, ...rest } = context;
  return {
    ...rest,
    engine: pulumiEngine(rest.stack, rest.directory),
    atHost: hostTasks(process.env["BRAMBLE_HOST_COMMAND"], rest.print),
    confirm: confirmUnless(yes),
  };
}

export const drillScript = "drill.sh";

export function withDrillScript(access: HostAccess): HostAccess {
  const text = readFileSync(join(__dirname, drillScript), "utf8");
  return { ...access, scripts: { ...access.scripts, [drillScript]: text } };
}

export interface AppAddress {
  /** `<namespace>/<name>` of its Service or Ingress. */
  readonly name: string;
  readonly address: string;
  /** TCP port. */
  readonly port: number;
  /** Host name of an Ingress. */
  readonly host?: string;
}

/** The state of a cluster before, during or after a drill. */
export interface ClusterState {
  readonly inspection: Inspection;
  /**
   * UID of the kube-system namespace, which identifies the cluster. Empty if no API server answers.
   */
  readonly identity: string;
  /** The etcd leader; empty if there is none. */
  readonly leader: string;
  /** The node that holds the virtual IP; empty if there is none. */
  readonly holder: string;
  readonly workloads: readonly ReplicaCount[];
  readonly apps: readonly AppAddress[];
}

export function clusterState(inspection: Inspection): ClusterState {
  const { hosts, objects = [] } = inspection;
  const named = (wanted: string, name: string) =>
    objects.find(({ kind, metadata }) => kind === wanted && metadata.name === name);
  const holder = named("Lease", "plndr-cp-lock")?.spec?.["holderIdentity"];
  return {
    inspection,
    identity: named("Namespace", "kube-system")?.metadata.uid ?? "",
    leader: hosts.find(({ facts }) => facts?.etcd?.leader)?.host.name ?? "",
    holder: typeof holder === "string" ? holder : "",
    workloads: replicaCountsOf(objects),
    apps: ofKind(objects, "Service", "Ingress").flatMap((one): AppAddress[] => {
      const name = qualifiedName(one);
      const address = one.status?.loadBalancer?.ingress?.[0]?.ip;
      if (!address) return [];
      if (one.kind === "Ingress") {
        const host = one.spec?.rules?.[0]?.host;
        return host ? [{ name, address, host, port: 443 }] : [];
      }
      const port = one.spec?.ports?.find(({ protocol = "TCP" }) => protocol === "TCP")?.port;
      return port === undefined ? [] : [{ name, address, port }];
    }),
  };
}

const kinds =
  "nodes,namespaces,leases,deployments,statefulsets,daemonsets,services,ingresses.networking.k8s.io";

export const readCluster = async (access: HostAccess): Promise<ClusterState> =>
  clusterState(await inspect(access, { objects: kinds }));

/**
 * Reads the state before a drill.
 *
 * @throws Error with the next step if no API server answers.
 */
export const readRunningCluster = async (access: HostAccess): Promise<ClusterState> =>
  clusterState(await inspectRunning(access, kinds));

/** Returns a server with a working API other than the given node. */
export function otherServer({ inspection }: ClusterState, node: string): HostConfig {
  const found = inspection.hosts.find(({ host, facts }) => facts?.objects && host.name !== node);
  if (found === undefined) throw new Error("no other server's API answers; no changes made");
  return found.host;
}

/** What a cluster lost since the drill started: nodes, etcd votes, ready pods. One line each. */
export function losses(before: ClusterState, after: ClusterState): string[] {
  const nameOf = ({ name }: { readonly name: string }): string => name;
  const nodes = ({ inspection }: ClusterState) =>
    inspection.nodes.filter(({ ready }) => ready).map(nameOf);
  const voters = ({ inspection }: ClusterState) =>
    inspection.members.filter(({ voter, healthy }) => healthy && voter).map(nameOf);
  const known = before.inspection.members.map(nameOf);
  const ready = new Map(after.workloads.map((row) => [row.name, row.ready]));
  const problems: string[] = [];
  if (after.identity === "") problems.push("no API answers");
  else if (after.identity !== before.identity) problems.push("this is another cluster");
  return [
    ...problems,
    ...nodes(before)
      .filter((name) => !nodes(after).includes(name))
      .map((name) => `node ${name} is not Ready`),
    ...voters(before)
      .filter((name) => !voters(after).includes(name))
      .map((name) => `${name} does not vote in etcd`),
    ...after.inspection.members
      .filter(({ name }) => !known.includes(name))
      .map(({ name }) => `etcd has a new member ${name}`),
    ...before.workloads.flatMap(({ name, ready: was }) => {
      const is = ready.get(name) ?? 0;
      return is >= was ? [] : [`${name}: ${is} of ${was} pods are ready`];
    }),
  ];
}

const recoverySeconds = 600;

/** Waits until the cluster has recovered. Returns its state, after 10 minutes at the latest. */
export async function awaitRecovery(
  access: HostAccess,
  before: ClusterState,
  print: (text: string) => void,
): Promise<ClusterState> {
  let [after, printed] = [before, ""];
  await pollFor({ seconds: recoverySeconds }, async () => {
    after = await readCluster(access);
    const line = losses(before, after).join("; ");
    if (line === "") return after;
    if (line !== printed) print(`waiting: ${(printed = line)}\n`);
    return undefined;
  });
  return after;
}

export interface Target {
  readonly name: string;
  /** Seconds. */
  readonly measured: number;
  /** Limit in seconds. */
  readonly within: number;
}

export const isMet = ({ measured, within }: Target): boolean => measured <= within;

export function targetsTable(targets: readonly Target[]): string {
  return renderTable([
    ["TARGET", "SECONDS", "WITHIN", "RESULT"],
    ...targets.map((target) => [
      target.name,
      target.measured.toFixed(1),
      String(target.within),
      isMet(target) ? "met" : "MISSED",
    ]),
  ]);
}

export interface DrillResult {
  readonly targets: readonly Target[];
  /** What has not recovered, one line each. */
  readonly losses: readonly string[];
  /** Tables to print in addition to the phases. */
  readonly tables: readonly string[];
}

/**
 * Runs and records a drill, and prints its tables.
 *
 * @returns the exit code: 1 if something was lost or a target was missed.
 */
export async function recordDrill(
  { stack, directory, print }: DrillOptions,
  kind: RunKind,
  nodes: readonly string[],
  drill: (recorder: RunRecorder) => Promise<DrillResult>,
): Promise<number> {
  return recordRun({ stack, kind, nodes, directory }, async (recorder) => {
    let result: DrillResult | undefined;
    try {
      result = await drill(recorder);
    } finally {
      // If the first inspection failed, there are no phases to show.
      if (recorder.run.phases.some(({ outcome }) => outcome === "succeeded")) {
        print(`\n${renderTable(runRows(recorder.run))}record: ${recorder.file}\n`);
      }
    }
    const { targets, tables } = result;
    for (const { name, measured } of targets) recorder.measure(name, measured);
    const missed = targets.filter((target) => !isMet(target)).map(({ name }) => name);
    recorder.measure("targetsMissed", missed.join(", "));
    recorder.measure("lost", result.losses.join("; "));
    for (const table of [...tables, targetsTable(targets)]) print(`\n${table}`);
    const lost = result.losses.map((line) => `NOT AS BEFORE: ${line}`);
    print(`\n${lost.length === 0 ? "Everything is as before." : lost.join("\n")}\n`);
    return lost.length === 0 && missed.length === 0 ? 0 : 1;
  });
}
