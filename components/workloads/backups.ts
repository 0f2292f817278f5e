import type { AppBackupsArgs } from "../backup/AppBackups";
import type { Destination } from "../backup/destination";
import type { AppBackupSettings } from "../backup/settings";
import type { Config } from "../../config/schema";
import { pods } from "../../catalogue/network";
import { repositoryAt } from "../backup/repository";
import { appBackupDestination, hasAppBackups, searchedHosts } from "../../config/derived";
import { stackWorkloads } from "./workloads";
import { destinationOf, keptByHosts } from "../backup/places";

/**
 * Stacks that share an existing cluster each need their own restorer. Their media namespaces
 * differ.
 */
export function restorerNamespace({ cluster, media }: Pick<Config, "cluster" | "media">): string {
  return cluster.source === "k3s" ? "restorer" : `restorer-${media.namespace}`;
}

/** The namespaces with backups of volumes or databases. */
export function dataNamespaces(config: Config): AppBackupSettings[] {
  return backupsByNamespace(config)
    .map(({ settings }) => settings)
    .filter(({ namespace }) => namespace !== pods.objectBackups.namespace);
}

/**
 * What is backed up, by namespace, with a prefix for the names of resources.
 *
 * @param former the destinations that the stack has had before.
 * @returns nothing when backups are turned off or no destination is set.
 */
export function backupsByNamespace(
  config: Config,
  former: readonly Destination[] = [],
): AppBackupsArgs["namespaces"] {
  if (!hasAppBackups(config)) return [];
  const place = appBackupDestination(config);
  const { media, ops, cluster } = config;
  const { hour, keep, rotation } = ops.appBackups;
  const shared = {
    cluster: cluster.name,
    repository:
      place === undefined
        ? repositoryAt(keptByHosts(config), cluster.name, former)
        : repositoryAt([destinationOf(place)], cluster.name, [...former, ...keptByHosts(config)]),
    isOnHost:
      place === undefined ||
      config.hosts.some(({ name, address }) =>
        [name, address].includes(place.ssh?.host ?? place.nfs?.server ?? ""),
      ),
    disks: searchedHosts(config)
      .map((host) => host.generation)
      .join(),
    rotation,
    hour,
    keep,
    timeZone: media.timeZone,
    userId: media.puid,
    groupId: media.pgid,
  };
  const workloads = stackWorkloads(config);
  let turn = 0;
  // Releases may share a namespace.
  const prefixes = new Map(workloads.map(({ namespace, prefix }) => [namespace, prefix]));
  return [...prefixes].flatMap(([namespace, prefix]) => {
    const backedUp = workloads.flatMap((one) => (one.namespace === namespace ? one.backedUp : []));
    if (backedUp.length === 0) return [];
    const settings = { ...shared, namespace, backedUp, turn };
    // Leave an hour between namespaces, so that one weekly check ends before the next starts.
    turn += backedUp.length + 12;
    return { prefix, settings };
  });
}
