import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compare } from "../lib/compare";
import { runsNothing } from "../lib/pulumi/deployment";
import { inspect, type Inspection, seenHosts } from "../lib/inspect/inspect";
import { isExpired } from "../../components/k3s/kubeconfig";
import { expiredKubeconfig, toReachCluster, withKubeconfig } from "../lib/kubectl/kubectl";
import { withPrivateFolder } from "../../components/remote/privateFolder";
import { whyNoCluster } from "../lib/kubectl/noCluster";
import type { Registration } from "../lib/program/inProcess";
import { pulumiEngine } from "../lib/pulumi/cli";
import { logEvent, recordRun, recordsOf } from "../lib/records/records";
import { run } from "../../components/shared/run";
import type { HostConfig } from "../../config/schema";
import { sshAddress } from "../lib/ssh/hostKeys";
import { type HostAccess, presentServers } from "../lib/ssh/run";
import { readStackConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import { stackRegistrations } from "../plan/plan";
import { readProviderKubeconfig } from "../lib/secrets/read";
import { messageOf } from "../lib/messageOf";
import { type ClusterParts, compareCluster, compareNodes } from "./cluster";
import { type Finding, inCluster } from "./finding";
import { compareHost, type Comparison } from "./hosts";
import { renderRate } from "./rate";
import { readCluster } from "./read";
import {
  hostChecks,
  rebootCheck,
  unnamedObjects,
  wantedCluster,
  type WantedCluster,
} from "./wanted";
import type { StackTarget, StackTargetWithIdentity } from "../lib/pulumi/stackTarget";

/** The differences between the program and the real hosts and cluster. */
export interface Drift extends Comparison {
  /** What is never compared, with the reason, one line each. */
  readonly notCompared: readonly string[];
  readonly hosts: readonly string[];
  readonly checks: number;
}

const clusterScript = "drift-cluster.sh";
const scriptPath = join(__dirname, clusterScript);

const countOf = ({ objects, secrets, releases }: WantedCluster): number =>
  objects.length + secrets.length + releases.length;

const secretNote = "secrets: only whether they exist, with their keys, or their mode and owner";

const notChecked = (error: unknown): string => `the cluster was not checked: ${messageOf(error)}`;

/**
 * Compares a cluster that Bramble created. All hosts are checked in parallel, in one SSH session
 * each. The first calls of kubectl run in a server's session; Helm releases and refused objects
 * need further sessions.
 */
async function compareOwn(
  access: HostAccess,
  registrations: readonly Registration[],
): Promise<Drift> {
  const { config } = access;
  const { checks, uncompared } = hostChecks(registrations);
  const wanted = wantedCluster(registrations);
  const checksOf = (host: HostConfig) => {
    const { address, port } = sshAddress(config, host);
    const own = checks.filter((check) => check.address === address && check.port === port);
    return [...own, rebootCheck(address, host.name)];
  };
  const scripts = { ...access.scripts, [clusterScript]: readFileSync(scriptPath, "utf8") };
  const withScript = { ...access, scripts };
  let server = presentServers(config)[0];
  let inspection: Promise<Inspection> | undefined;
  const inspectAll = (input: string) =>
    (inspection ??= inspect(withScript, {
      objects: "nodes",
      checks: (host) =>
        [...checksOf(host).map(({ check }) => check), host === server ? input : ""].join(""),
    }));
  const noApi = new Error("no server's API answers");
  const send = async (input: string) => {
    if (inspection === undefined) {
      const { hosts } = await inspectAll(input);
      const compared = hosts.find(({ host }) => host === server)?.facts?.compared;
      if (compared) return compared;
      server = hosts.find(({ host, facts }) => host !== server && facts?.objects)?.host;
    }
    const question = { hosts: server ? [server] : [], checks: () => input };
    const [answer] = (await inspect(withScript, question)).hosts;
    if (answer?.facts?.compared) return answer.facts.compared;
    throw answer?.problem === undefined ? noApi : new Error(answer.problem);
  };
  const parts = await readCluster(wanted, send).catch(notChecked);
  const { hosts, objects, nodes } = await inspectAll("");
  const alive = hosts.filter(({ facts }) => facts !== undefined);
  const comparisons = hosts.map((one) =>
    compareHost(one, checksOf(one.host), objects !== undefined),
  );
  const isRead = typeof parts !== "string";
  if (objects === undefined) {
    const reason = await whyNoCluster(access, seenHosts(hosts));
    // Everything would differ, and `--heal` is no way to deploy.
    if (reason.state === "not deployed") throw reason;
    comparisons.push({ findings: [], failures: [notChecked(reason)] });
  } else if (!isRead) {
    comparisons.push({ findings: [], failures: [parts] });
  } else {
    comparisons.push(compareCluster(parts, wanted));
    comparisons.push({ findings: compareNodes(nodes, config.hosts), failures: [] });
  }
  return {
    findings: ordered(comparisons.flatMap(({ findings }) => findings)),
    failures: comparisons.flatMap(({ failures }) => failures),
    notCompared: [secretNote, ...uncompared.map((name) => `${name}: its input is secret`)],
    hosts: alive.map(({ host }) => host.name),
    checks:
      alive.reduce((sum, { facts }) => sum + (facts?.checks?.length ?? 0) + 1, 0) +
      (isRead ? countOf(wanted) + config.hosts.length : 0),
  };
}

/**
 * Compares objects with those of a cluster, with the local kubectl. Read-only.
 *
 * @throws Error with one line if the API server does not answer.
 */
export function askCluster(
  wanted: WantedCluster,
  kubeconfig: string,
  context: string | undefined,
): Promise<ClusterParts> {
  const args = [scriptPath, "kubectl", "--kubeconfig", kubeconfig];
  if (context !== undefined) args.push("--context", context);
  return readCluster(wanted, async (input) => {
    const { code, stdout, stderr } = await withPrivateFolder((cwd) =>
      run("bash", args, { cwd, input }),
    );
    if (code !== 0) throw new Error(stderr.trim().split("\n").at(-1) ?? "");
    return JSON.parse(stdout) as unknown;
  });
}

/** Compares an existing cluster that Bramble did not create. */
async function compareExisting(
  { stack, config }: HostAccess,
  registrations: readonly Registration[],
  directory: string,
): Promise<Drift> {
  const wanted = wantedCluster(registrations);
  const nothing = { notCompared: [secretNote], hosts: [] };
  try {
    const parts = await withKubeconfig(stack, config, directory, (path, context) =>
      askCluster(wanted, path, context),
    );
    const { findings, failures } = compareCluster(parts, wanted);
    return { ...nothing, findings: ordered(findings), failures, checks: countOf(wanted) };
  } catch (error) {
    if (runsNothing(error)) throw error;
    return { ...nothing, findings: [], failures: [notChecked(error)], checks: 0 };
  }
}

/** Sorts findings for output: hosts first, then the cluster. */
function ordered(findings: readonly Finding[]): Finding[] {
  const key = ({ where, what }: Finding): string =>
    `${where === inCluster ? "2" : `1${where}`}\0${what}`;
  return [...findings].sort((left, right) => compare(key(left), key(right)));
}

/** Compares hosts and cluster with the resources a program registers. Read-only. */
export async function findDrift(
  access: HostAccess,
  registrations: readonly Registration[],
  directory: string,
): Promise<Drift> {
  const found = await (access.config.cluster.source === "existing"
    ? compareExisting(access, registrations, directory)
    : compareOwn({ ...access, directory }, registrations));
  return { ...found, notCompared: [...found.notCompared, ...unnamedObjects(registrations)] };
}

/** Renders the differences as a table, followed by what was not checked. */
export function renderDrift(drift: Drift, seconds: number): string {
  const { findings, failures, notCompared, hosts, checks } = drift;
  const rows = findings.map(({ where, what, found, wanted, fix }) => [
    where,
    what,
    found,
    wanted,
    fix,
  ]);
  const count = findings.length === 0 ? "No" : String(findings.length);
  const limits = failures.length === 0 ? "" : "; not everything was checked";
  const unchecked = failures.map((line) => `NOT CHECKED: ${line}\n`);
  if (checks === 0 && findings.length === 0)
    return [...unchecked, "Nothing was checked.\n"].join("");
  return [
    rows.length === 0 ? "" : renderTable([["WHERE", "WHAT", "FOUND", "WANTED", "FIX"], ...rows]),
    ...unchecked,
    ...notCompared.map((line) => `not compared: ${line}\n`),
    `${count} differences in ${String(checks)} checks of ${String(hosts.length)} hosts and the cluster (${seconds.toFixed(1)} s)${limits}\n`,
  ].join("");
}

/** Renders the differences as JSON, without timestamps: the same state gives the same output. */
export function driftJson(stack: string, drift: Drift): string {
  const { findings, failures, notCompared, hosts, checks } = drift;
  const rows = findings.map(({ heal, ...finding }) => ({ ...finding, healed: heal !== undefined }));
  const clean = rows.length === 0 && failures.length === 0;
  const document = { stack, clean, hosts, checks, findings: rows, failures, notCompared };
  return `${JSON.stringify(document, null, 2)}\n`;
}

export interface DriftOptions extends StackTargetWithIdentity {
  readonly json: boolean;
  /** Whether to fix the differences with Pulumi. */
  readonly heal: boolean;
}

/** Counts drifted resources: several fields of one object count once. */
function driftedCount(findings: readonly Finding[]): number {
  return new Set(findings.map(({ where, what, heal }) => heal?.urn ?? `${where} ${what}`)).size;
}

async function compareAndPrint(
  options: DriftOptions,
  access: HostAccess,
  registrations: readonly Registration[],
): Promise<Drift> {
  const { stack, directory, json, print } = options;
  const began = Date.now();
  const drift = await findDrift(access, registrations, directory);
  const seconds = Math.round((Date.now() - began) / 100) / 10;
  const { hosts, checks, findings, failures } = drift;
  const drifted = Math.min(driftedCount(findings), checks);
  const counts = { hosts: hosts.length, checks, drifted, unseen: failures.length };
  logEvent(options, { type: "drift", seconds, ...counts }, new Date(began));
  print(json ? driftJson(stack, drift) : renderDrift(drift, seconds));
  return drift;
}

/** Returns the resources that fix the findings, without duplicates. */
export function healTargets(findings: readonly Finding[]) {
  const urns = (by: "again" | "refresh") => [
    ...new Set(findings.flatMap(({ heal }) => (heal?.by === by ? [heal.urn] : []))),
  ];
  return { again: urns("again"), refresh: urns("refresh") };
}

const exitCodeOf = ({ findings, failures }: Drift): number =>
  findings.length > 0 ? 2 : failures.length > 0 ? 1 : 0;

/**
 * Compares hosts and cluster with the program. With `heal`, Pulumi updates only the resources that
 * drifted, and everything is compared again.
 *
 * @returns the exit code: 2 if there is drift, 1 if a check could not run.
 */
export async function drift(options: DriftOptions): Promise<number> {
  const { stack, directory, identity, heal, print } = options;
  const config = readStackConfig(stack, directory);
  const registrations = await stackRegistrations(stack, directory);
  const access = { stack, directory, config, identity };
  const before = await compareAndPrint(options, access, registrations);
  if (!heal || before.findings.length === 0) return exitCodeOf(before);
  const targets = healTargets(before.findings);
  const count = targets.again.length + targets.refresh.length;
  if (count === 0) {
    print("Pulumi cannot heal any of this: see the last column.\n");
    return exitCodeOf(before);
  }
  // Reading the kubeconfig also reports a missing passphrase before `pulumi up` starts.
  const stored = await readProviderKubeconfig({ stack, directory, reason: toReachCluster });
  if (targets.refresh.length > 0 && config.cluster.source === "k3s") {
    // A refresh does not run the program, so it has only the kubeconfig in the state.
    if (isExpired(stored ?? "")) throw new Error(expiredKubeconfig(stack));
  }
  const engine = pulumiEngine(stack, directory);
  const nodes = config.hosts
    .map(({ name }) => name)
    .filter((name) => before.findings.some(({ where }) => where === name));
  return recordRun({ stack, kind: "update", nodes, directory }, async (recorder) => {
    recorder.measure("resources", count);
    print(`Updating ${String(count)} resources.\n`);
    await recorder.phase("heal", () => engine.up(targets));
    const after = await recorder.phase("compare again", () =>
      compareAndPrint(options, access, registrations),
    );
    recorder.measure("left", after.findings.length);
    return exitCodeOf(after);
  });
}

export function driftRate({ stack, directory, print }: StackTarget): Promise<number> {
  print(renderRate(stack, recordsOf("drift", stack, directory)));
  return Promise.resolve(0);
}
