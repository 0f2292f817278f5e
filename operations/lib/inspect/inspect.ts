import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { core } from "@pulumi/kubernetes/types/output";
import { type Ledger, ledgerName } from "../../../components/backup/restorer/objects.ts";
import {
  conditionOf,
  isTrue,
  ofKind,
  qualifiedName,
  readiness,
  type StoredObject,
} from "../../../components/cluster/objects";
import type { HostConfig } from "../../../config/schema";
import { whyNotDeployed } from "../pulumi/deployment";
import { getObjects, type Kubectl, withKubectl } from "../kubectl/kubectl";
import { noClusterError, type SeenHosts } from "../kubectl/noCluster";
import { siteKey } from "../../../config/rules/sites";
import { askHost, failureOf, type HostAccess, presentHosts } from "../ssh/run";
import { type HostFacts, member, parseFacts, releaseRevision } from "./facts";

/** An inspected host, or the reason why the inspection failed. */
export interface InspectedHost {
  readonly host: HostConfig;
  readonly facts?: HostFacts;
  /** Set if there are no facts: one line with the problem and the fix. */
  readonly problem?: string;
  /** Start and end of the request by the clock of this machine, in epoch seconds. */
  readonly requestedAt: number;
  readonly answeredAt: number;
}

export interface ClusterNode {
  readonly name: string;
  readonly role: "server" | "agent";
  readonly version: string;
  readonly ready: boolean;
  /** Whether it is a voting etcd member; undefined if unknown. */
  readonly voter: boolean | undefined;
  readonly cordoned: boolean;
  /** Time at which Bramble cordoned the node. */
  readonly maintenance: string | undefined;
  /** Set if the node is at another site than the servers. */
  readonly isAway?: true;
}

/** A Deployment, StatefulSet or DaemonSet and its pods. */
export interface ReplicaCount {
  /** `<kind> <namespace>/<name>`. */
  readonly name: string;
  readonly ready: number;
  readonly wanted: number;
}

/** The hosts, and the cluster as seen by the server with the most complete view. */
export interface Inspection {
  readonly hosts: readonly InspectedHost[];
  readonly members: readonly z.output<typeof member>[];
  /** Undefined if no API server answers. */
  readonly objects: readonly StoredObject[] | undefined;
  readonly nodes: readonly ClusterNode[];
  /** Events for pods that could not be created. */
  readonly failedCreations: readonly StoredObject<core.v1.Event>[];
  readonly releases: readonly z.output<typeof releaseRevision>[];
  /** The ConfigMaps that are named like the restorer's ledger. Unset if they were not read. */
  readonly ledgers?: readonly StoredObject<{ data: Ledger }>[];
  /** Lines that the login page has logged in the last day. Unset if they were not read. */
  readonly loginLog?: readonly string[] | undefined;
}

/**
 * What k3s's condition `EtcdIsVoter` proves. It is also false for a voter that has missed one check
 * (`Unhealthy`), and for one whose Node does not name its member yet (`NotAMember`).
 */
function voteByCondition(condition?: { status?: string; reason?: string }): boolean | undefined {
  if (condition?.status === "True") return true;
  return condition?.reason === "MemberIsLearner" ? false : undefined;
}

/** @param members etcd's own list, which decides who votes; empty if it is unknown. */
export function nodesOf(
  objects?: readonly StoredObject[],
  members: Inspection["members"] = [],
): ClusterNode[] {
  return ofKind(objects, "Node").map((node) => {
    const { name, labels = {}, annotations = {} } = node.metadata;
    const isServer = "node-role.kubernetes.io/control-plane" in labels;
    return {
      name,
      role: isServer ? "server" : "agent",
      version: node.status?.nodeInfo?.kubeletVersion ?? "",
      ready: isTrue(node, "Ready"),
      voter:
        isServer && members.length > 0
          ? members.some((one) => one.name === name && one.voter)
          : voteByCondition(conditionOf(node, "EtcdIsVoter")),
      cordoned: node.spec?.unschedulable ?? false,
      maintenance: annotations["bramble.dev/maintenance"],
      ...(siteKey in labels && { isAway: true as const }),
    };
  });
}

export function replicaCountsOf(objects?: readonly StoredObject[]): ReplicaCount[] {
  return ofKind(objects, "Deployment", "StatefulSet", "DaemonSet").map((workload) => ({
    name: `${workload.kind} ${qualifiedName(workload)}`,
    ...readiness(workload),
  }));
}

/**
 * Combines the facts of all hosts. Cluster data comes from a server whose API answers and that sees
 * the most etcd members.
 */
export function inspectionOf(hosts: readonly InspectedHost[]): Inspection {
  const rank = ({ facts }: InspectedHost) =>
    (facts?.objects ? 1000 : 0) +
    (facts?.etcd?.members.filter(({ healthy }) => healthy).length ?? -1);
  const [best] = [...hosts].sort((left, right) => rank(right) - rank(left));
  const objects = best?.facts?.objects ?? undefined;
  const members = best?.facts?.etcd?.members ?? [];
  const first = <T>(read: (facts: HostFacts) => readonly T[] | null | undefined): readonly T[] =>
    hosts.map(({ facts }) => facts && read(facts)).find((found) => found) ?? [];
  return {
    hosts,
    objects,
    members,
    nodes: nodesOf(objects, members),
    failedCreations: ofKind(
      first((facts) => facts.failedCreations),
      "Event",
    ),
    releases: first((facts) => facts.releases),
    ledgers: hosts.find(({ facts }) => facts?.ledgers)?.facts?.ledgers ?? undefined,
    loginLog: hosts.find(({ facts }) => facts?.loginLog)?.facts?.loginLog ?? undefined,
  };
}

/** Undefined if the log cannot be read, which the doctor then says. */
function readLoginLog(kubectl: Kubectl): Promise<string[] | undefined> {
  const pods = ["--namespace", "traefik", "--selector", "app.kubernetes.io/name=login"];
  return kubectl(["logs", ...pods, "--since", "24h", "--tail=-1"]).then(
    (text) => text.split("\n"),
    () => undefined,
  );
}

/**
 * Inspects a cluster that Bramble did not create. Its stack lists no hosts, so this uses kubectl.
 *
 * @param kinds resource types to list, in kubectl syntax: `nodes,pods`.
 */
export function inspectExisting(
  { stack, config }: HostAccess,
  directory: string,
  kinds: string,
  withLoginLog = false,
): Promise<Inspection> {
  return withKubectl(stack, config, directory, async (kubectl) => {
    const allNamespaces = "--all-namespaces";
    const [objects, events, ledgers] = await Promise.all([
      getObjects(kubectl, kinds, allNamespaces),
      getObjects(kubectl, "events", "--field-selector", "reason=FailedCreate", allNamespaces),
      getObjects(
        kubectl,
        "configmaps",
        "--field-selector",
        `metadata.name=${ledgerName}`,
        allNamespaces,
      ),
    ]);
    // Read only the metadata of Helm's Secrets: their content holds the values of the releases.
    const metadata = "jsonpath={range .items[*]}{.metadata}{'\\n'}{end}";
    const secrets = await kubectl([
      "get",
      "secrets",
      allNamespaces,
      "--selector",
      "owner=helm",
      "--output",
      metadata,
    ]);
    const releases = secrets
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => {
        const { creationTimestamp, ...rest } = JSON.parse(line) as Record<string, unknown>;
        return releaseRevision.parse({ ...rest, created: creationTimestamp });
      });
    const [nodes, failedCreations] = [nodesOf(objects), ofKind(events, "Event")];
    const loginLog = withLoginLog ? await readLoginLog(kubectl) : undefined;
    return { hosts: [], members: [], objects, nodes, failedCreations, releases, ledgers, loginLog };
  });
}

export interface InspectOptions {
  /** Default: all present hosts. */
  readonly hosts?: readonly HostConfig[];
  /**
   * Resource types to list on servers, in kubectl syntax: `nodes,pods`. Default: none, which also
   * skips etcd.
   */
  readonly objects?: string;
  /** Also inspect disks, memory, certificates and other system data. */
  readonly system?: boolean;
  /** Returns the check lines for a host; see inspect.sh. */
  readonly checks?: (host: HostConfig) => string;
}

const script = "inspect.sh";

/**
 * Inspects all hosts in parallel, in one SSH session each. Read-only. An unreachable host is
 * reported in the result and does not throw.
 */
export async function inspect(access: HostAccess, options: InspectOptions): Promise<Inspection> {
  const { hosts = presentHosts(access.config), objects, system = false, checks } = options;
  const { virtualIp } = access.config.k3s;
  const scripts = {
    ...access.scripts,
    [script]: readFileSync(join(__dirname, script), "utf8"),
  };
  const args = [
    ...(objects === undefined ? [] : ["--objects", objects]),
    ...(system ? ["--system", "yes"] : []),
    ...(system && virtualIp !== undefined ? ["--virtual-ip", virtualIp] : []),
  ];
  const inspectHost = async (host: HostConfig): Promise<InspectedHost> => {
    const requestedAt = Date.now() / 1000;
    const call = { host, script, args, input: checks?.(host) ?? "" };
    const answer = await askHost(
      { ...access, scripts },
      { ...call, timeoutSeconds: checks ? 600 : 120 },
    );
    const answeredAt = Date.now() / 1000;
    const common = { host, requestedAt, answeredAt };
    const facts = parseFacts(answer.stdout);
    if (facts !== undefined) return { ...common, facts };
    if (answer.unreachable !== undefined) return { ...common, problem: answer.unreachable };
    const detail = failureOf({ ...answer, stdout: "" }).replace(`${host.name}: `, "");
    return { ...common, problem: `${host.name} could not be inspected: ${detail}` };
  };
  return inspectionOf(await Promise.all(hosts.map(inspectHost)));
}

/** Converts inspected hosts to the input of `whyNoCluster`. */
export function seenHosts(hosts: readonly InspectedHost[]): SeenHosts {
  return {
    states: hosts.flatMap(({ host, facts }) => {
      if (facts === undefined) return [];
      const role = facts.service === null ? "none" : host.role;
      return { host, role, active: facts.service?.state === "active" };
    }),
    lost: hosts.flatMap(({ host, problem }) => (problem ? { host, reason: problem } : [])),
  };
}

/**
 * Like {@link inspect}, for a command that needs the cluster.
 *
 * @throws Error if no API server answers.
 */
export async function inspectRunning(access: HostAccess, kinds: string): Promise<Inspection> {
  const inspection = await inspect(access, { objects: kinds });
  if (inspection.objects !== undefined) return inspection;
  throw await noClusterError(access, seenHosts(inspection.hosts));
}

/**
 * Explains why a cluster that Bramble did not create has no objects of the stack; undefined if it
 * has some. Such a cluster answers, and may be healthy, before the first `pulumi up`.
 */
export async function whyAbsent(stack: string, directory: string, { objects = [] }: Inspection) {
  const isOurs = ({ metadata }: StoredObject) =>
    metadata.labels?.["app.kubernetes.io/managed-by"] === "pulumi";
  // An unreadable state is no error: a kubeconfig is enough to inspect the cluster.
  return objects.some(isOurs) ? undefined : whyNotDeployed(stack, directory).catch(() => undefined);
}

/** Reasons why the cluster might not survive a restart, one line each; empty if it is healthy. */
export function clusterProblems({ hosts, objects, members, nodes }: Inspection): string[] {
  return [
    ...hosts.flatMap(({ problem }) => problem ?? []),
    ...(objects === undefined ? ["no server's API answers: run bramble doctor"] : []),
    ...members.flatMap(({ name, voter, healthy }) => {
      if (voter && healthy) return [];
      return [`${name} ${voter ? "is not healthy in etcd" : "does not vote in etcd yet"}`];
    }),
    ...nodes
      .filter(({ ready, isAway }) => !ready && !isAway)
      .map(({ name }) => `${name} is not Ready: see kubectl describe node ${name}`),
  ];
}

/** The number of etcd voters needed for quorum. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

const encoded = (text: string): string => Buffer.from(text, "utf8").toString("base64");

/**
 * Builds a check for {@link InspectOptions} that runs a script of the bundle.
 *
 * @param command command line such as `k3s.sh check --role server`.
 * @param input standard input. Default: the cluster ID of the host.
 */
export const runCheck = (command: string, input?: string): string =>
  `run ${input === undefined ? "own" : `=${encoded(input)}`} ${encoded(command)}\n`;

/** Builds a check that a secret file exists. `command` is the command line that writes the file. */
export const secretCheck = (command: string): string => `secret ${encoded(command)}\n`;
