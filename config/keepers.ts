// Which hosts keep the backups of a stack that has no destination.
import type { HostSections } from "./hostSections";
import type { HostConfig } from "./sections/hosts";

interface Sections extends Pick<HostSections, "cluster" | "hosts" | "k3s"> {
  readonly ops: { readonly appBackups: { readonly ignoredPlaces: readonly string[] } };
}

export const ignoredHosts = ({ hosts, ops }: Sections): string[] =>
  hosts.flatMap(({ name, site }) =>
    !site && ops.appBackups.ignoredPlaces.includes(name) ? name : [],
  );

/**
 * The hosts that backup jobs can reach. Sorted by name, so that reordering `hosts` changes nothing.
 */
export function reachableHosts({ hosts, ops }: Sections): HostConfig[] {
  return hosts
    .filter(({ site, state, hostKey }) => site === undefined && state === "present" && hostKey)
    .filter(({ name }) => !ops.appBackups.ignoredPlaces.includes(name))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}

/**
 * The candidates for the two keepers; `choose_keepers` in repository.sh picks them. Empty if the
 * stack has a destination. The only host is its own keeper.
 */
export function keepers(config: Sections): HostConfig[] {
  const { cluster, k3s } = config;
  const hasKeepers = cluster.source === "k3s" && k3s.snapshots.offHost === undefined;
  return hasKeepers ? reachableHosts(config) : [];
}

/** Whether etcd snapshots are uploaded to a destination or to the keepers. */
export function hasSnapshotCopies(config: Sections): boolean {
  const { cluster, k3s } = config;
  return (
    cluster.source === "k3s" && (k3s.snapshots.offHost !== undefined || keepers(config).length > 0)
  );
}
