import type { core } from "@pulumi/kubernetes/types/output";
import * as pulumi from "@pulumi/pulumi";
import { k3sMemory } from "../../catalogue/k3s";
import { type Api, list } from "../cluster/api";
import type { StoredObject } from "../cluster/objects";
import { runError } from "../engine/runError";
import { type Findings, type Problem, problemLine, when } from "../../config/problems/problems";
import { mebibytesOf, millicoresOf } from "../../config/values/quantity";
import type { Config, HostConfig } from "../../config/schema";
import { isTainted } from "../../config/rules/sites";
import type { HostSize } from "../k3s/prepareHosts";
import { type Demand, demandOf, sum } from "./demand";

/** The memory of a host or node, in MiB. */
export interface HostMemory {
  readonly name: string;
  /** Memory that the scheduler can allocate. */
  readonly memory: number;
  /** The part of that memory that k3s itself uses. */
  readonly reserved: number;
  /** Its millicores, if they are known. */
  readonly cpu?: number | undefined;
  /** Whether only pods that are bound to the host run there. */
  readonly isTainted: boolean;
}

export const mi = (amount: number): string => `${String(Math.round(amount))}Mi`;

const cores = (millicores: number): string => `${String(Math.round(millicores) / 1000)} cores`;

type Resource = "memory" | "cpu";

/** What pods request in all, and on each host. */
export function requested(demand: readonly Demand[], of: Resource = "memory") {
  return {
    total: sum(demand, (pods) => (pods.replicas === "perHost" ? 0 : pods[of] * pods.replicas)),
    perHost: sum(demand, (pods) => (pods.replicas === "perHost" ? pods[of] : 0)),
  };
}

export const largest = (demand: readonly Demand[], of: Resource = "memory"): Demand | undefined =>
  [...demand].sort((one, other) => other[of] - one[of])[0];

function shortagesOf(of: Resource, demand: readonly Demand[], hosts: readonly HostMemory[]) {
  const [text, noun] = of === "memory" ? [mi, "memory"] : [cores, "CPU"];
  const { perHost } = requested(demand, of);
  const daemons = (host: HostMemory) => (host.isTainted ? 0 : perHost);
  const reserved = (host: HostMemory) => (of === "memory" ? host.reserved : 0);
  const room = (host: HostMemory) => (host[of] ?? Infinity) - reserved(host);
  const beside = hosts.some((host) => reserved(host) > 0) ? " beside k3s" : "";
  const shortage = (pods: readonly Demand[], on: readonly HostMemory[], fix: string) => {
    const [needed, available] = [requested(pods, of).total + sum(on, daemons), sum(on, room)];
    const adjustable = pods.filter(({ path }) => path !== undefined);
    const top = largest(adjustable, of);
    if (top?.path === undefined || needed <= available) return [];
    const where = on.map(({ name }) => name).join(", ") || "hosts without a taint";
    const message = `pods request ${text(needed)} of ${noun} on ${where}, with room for ${text(available)}${beside}: ${fix}, or request less; ${top.name} requests most, ${text(top[of])}`;
    return [{ path: top.path, message }];
  };
  const open = hosts.filter(({ isTainted }) => !isTainted);
  const boundTo = ({ name }: HostMemory) => demand.filter(({ node }) => node === name);
  const free = demand.filter(({ node, replicas }) => !node && replicas !== "perHost");
  const most = Math.max(0, ...open.map((host) => room(host) - perHost));
  const { name = "", [of]: amount = 0, path = "hosts" } = largest(free, of) ?? {};
  const fix = "add a host, turn off something that bramble plan lists";
  return [
    ...when(
      amount > most,
      path,
      `${name} requests ${text(amount)} of ${noun}, and no host without a taint has room for more than ${text(most)}${beside}: ${open.length > 0 ? "request less, or add a larger host" : "remove a taint, or add a host"}`,
    ),
    ...hosts.flatMap((host) => shortage(boundTo(host), [host], "choose another node")),
    ...shortage([...free, ...open.flatMap(boundTo)], open, fix),
  ];
}

/** More memory often means other hosts, so the CPU is named only once the memory is enough. */
function shortages(demand: readonly Demand[], hosts: readonly HostMemory[]): Problem[] {
  const ofMemory = shortagesOf("memory", demand, hosts);
  return ofMemory.length > 0 ? ofMemory : shortagesOf("cpu", demand, hosts);
}

/**
 * Compares what pods request with the hosts. It is a problem if the scheduler cannot place the pods
 * that `up` waits for, and a warning if other pods or k3s itself lack room. Pods that are bound to
 * a host which is not in `hosts` do not count.
 */
export function compareMemory(demand: readonly Demand[], hosts: readonly HostMemory[]): Findings {
  const problems = shortages(
    demand.filter(({ isRequired }) => isRequired),
    hosts.map((host) => ({ ...host, reserved: 0 })),
  );
  return { problems, warnings: problems.length > 0 ? [] : shortages(demand, hosts) };
}

/** A host of the stack file with this much memory. */
export function hostMemory(host: HostConfig, memory: number): HostMemory {
  return { name: host.name, memory, reserved: k3sMemory[host.role], isTainted: isTainted(host) };
}

/**
 * Logs the warnings and throws the problems. A run that may be a repair must go on, so it only logs
 * the problems.
 */
export function reportFit(config: Config, { problems, warnings }: Findings): void {
  const isRepair =
    config.hosts.some(({ state }) => state === "gone") ||
    process.env["BRAMBLE_SKIP_AWAIT"] === "true";
  for (const finding of [...(isRepair ? problems : []), ...warnings]) {
    void pulumi.log.warn(problemLine(finding));
  }
  if (problems.length > 0 && !isRepair) throw runError(problems.map(problemLine).join("\n"));
}

/**
 * Checks the size of the hosts at the servers' site, or of one host at another site, which runs only
 * the pods that are bound to it.
 */
export function checkHosts(config: Config, found: readonly HostSize[]) {
  const remoteHost = found.find(([{ site }]) => site !== undefined)?.[0];
  const demand = demandOf(config).filter(
    ({ node }) => remoteHost === undefined || node === remoteHost.name,
  );
  const hosts = found.map(([host, memory, cpus]) => ({
    ...hostMemory(host, memory),
    cpu: cpus ? cpus * 1000 : undefined,
  }));
  // Mocks in a user's tests may leave the memory out of the hosts' facts.
  const isUnknown = hosts.some(({ memory }) => Number.isNaN(memory));
  const warnings = when(isUnknown, "hosts", "their memory is unknown, so the stack may not fit");
  reportFit(config, isUnknown ? { problems: [], warnings } : compareMemory(demand, hosts));
}

/**
 * Compares the stack with the nodes of an existing cluster. It only warns, because such a cluster
 * may add nodes by itself.
 */
export async function checkNodes(config: Config, api: Api): Promise<string[]> {
  const nodes = await list<StoredObject<core.v1.Node>>(api, "/api/v1/nodes");
  const hosts = nodes.map(({ metadata, spec, status }) => ({
    name: metadata.name,
    memory: mebibytesOf(status?.allocatable?.["memory"] ?? "0"),
    reserved: 0,
    cpu: millicoresOf(status?.allocatable?.["cpu"] ?? "0") || undefined,
    isTainted: spec?.taints?.some(({ effect }) => effect !== "PreferNoSchedule") === true,
  }));
  const { problems, warnings } = compareMemory(demandOf(config), hosts);
  return [...problems, ...warnings].map(problemLine);
}
