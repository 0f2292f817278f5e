import { z } from "zod";
import { parseJsonQuietly } from "../../../config/read/parseQuietly";

/** The output of host-adopt.sh. It contains tokens and Secrets: never print it. */
const hostFacts = z.object({
  clusterId: z.string().nullable(),
  agentToken: z.string().nullable(),
  serverToken: z.string().nullable(),
  running: z.boolean(),
  /** The installed release of k3s; empty on a blank host. */
  version: z.string(),
  /** Whether a server has the cluster's etcd data. */
  member: z.boolean(),
  /** Start time of k3s, in microseconds since boot. */
  since: z.string(),
  /** Secrets by `namespace/name`, with base64-encoded values. */
  secrets: z.array(z.object({ name: z.string(), data: z.record(z.string(), z.string()) })),
  /** Deployed Helm releases, as `namespace/name`. */
  releases: z.array(z.string()),
});

/** The facts about a host and its cluster; see {@link hostFacts}. */
export interface ObservedHost extends z.output<typeof hostFacts> {
  readonly name: string;
  readonly role: "server" | "agent";
}

/** Parses the output of host-adopt.sh. */
export function parseObserved(
  { name, role }: Pick<ObservedHost, "name" | "role">,
  output: string,
): ObservedHost {
  return { name, role, ...hostFacts.parse(parseJsonQuietly(output, `the answer of ${name}`)) };
}

/** Values that are the same on all hosts of a cluster. */
export type ClusterFacts = Readonly<Record<"clusterId" | "serverToken" | "agentToken", string>>;

const differ = (values: readonly (string | null)[]): boolean => new Set(values).size > 1;

/**
 * Why these hosts cannot be adopted, one line each with its fix; empty if they can. Contains no
 * secrets.
 */
export function refusals(hosts: readonly ObservedHost[]): string[] {
  const servers = hosts.filter(({ role }) => role === "server");
  const [first] = servers;
  const problems = hosts.flatMap(({ name, clusterId, agentToken, running }) => {
    if (clusterId === null) {
      return [
        `${name} is not in a cluster of Bramble: remove it from hosts, and add it again after the others are adopted`,
      ];
    }
    if (agentToken === null) return [`${name} has no /etc/rancher/k3s/agent-token`];
    return running ? [] : [`${name} does not run k3s: start it, or set its state to gone`];
  });
  if (differ(hosts.map(({ clusterId }) => clusterId))) {
    const ids = hosts.map(({ name, clusterId }) => `${name} ${clusterId ?? "none"}`);
    problems.push(`the hosts have different cluster ids: ${ids.join(", ")}`);
  }
  if (differ(hosts.map(({ agentToken }) => agentToken))) {
    problems.push("the hosts have different agent tokens: a rotation was interrupted");
  }
  if (differ(servers.map(({ serverToken }) => serverToken))) {
    problems.push("the servers have different server tokens: a rotation was interrupted");
  }
  if (first === undefined) problems.push("no server among the hosts");
  else if (!first.member) {
    problems.push(
      `${first.name} is the first server in hosts and has no data of the cluster: put a server with data first, or the next run could start a second cluster`,
    );
  }
  return problems;
}

/**
 * Returns the values that all hosts share.
 *
 * @throws Error with one line per reason if the hosts cannot be adopted.
 */
export function agreedFacts(hosts: readonly ObservedHost[]): ClusterFacts {
  const problems = refusals(hosts);
  const server = hosts.find(({ role }) => role === "server");
  if (problems.length === 0 && server?.serverToken === null) {
    problems.push(`${server.name} has no /etc/rancher/k3s/server-token`);
  }
  if (problems.length > 0) throw new Error(["nothing was adopted", ...problems].join("\n"));
  const { clusterId, serverToken, agentToken } = server ?? {};
  return {
    clusterId: clusterId ?? "",
    serverToken: serverToken ?? "",
    agentToken: agentToken ?? "",
  };
}
