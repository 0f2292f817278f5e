import { formatAddress, parseRange } from "./values/addresses";
import { defaultTimeZone, establishedZone, presentZone } from "./values/timeZones";
import { databaseName } from "./apps/schema";
import { hasBackedUpVolume } from "./apps/volumes";
import { type DestinationConfig, destinationKinds } from "./sections/destination";
import { hasGrafanaVolume } from "./sections/grafana";
import type { HostConfig } from "./sections/hosts";
import { manualPage } from "./problems/manual";
import type { Config } from "./schema";
import { standardExtensions } from "../catalogue/extensions";
import { type DatabaseServer, type ServiceName, serviceNames } from "../catalogue/services";
import { stackApps } from "./apps/stackApps";
import { hasSnapshotCopies, ignoredHosts, keepers, reachableHosts } from "./keepers";

/**
 * The apps that use a backing service. There are none if an own app has the service's name, which
 * only `mariadb` may have.
 */
export function appsUsing(config: Config, service: ServiceName): string[] {
  const apps = stackApps(config);
  if (Object.hasOwn(apps, service)) return [];
  return Object.keys(apps).filter((name) => apps[name]?.uses.includes(service));
}

/** The databases of a server, each with its apps. Hydra has one in PostgreSQL. */
export function databasesIn(
  config: Config,
  server: DatabaseServer | "valkey",
): Map<string, string[]> {
  const databases = new Map<string, string[]>();
  for (const app of appsUsing(config, server)) {
    const row = config.apps[app];
    const name = row ? databaseName(app, row) : app;
    databases.set(name, [...(databases.get(name) ?? []), app]);
  }
  if (server === "postgres" && appsUsing(config, "hydra").length > 0)
    databases.set("hydra", ["hydra"]);
  return databases;
}

/**
 * The extensions that these apps ask for. CloudNativePG does not install an extension's
 * dependencies, so this adds `cube` for `earthdistance`.
 */
export function extensionsOf({ apps }: Config, users: readonly string[]): string[] {
  const extensions = users.flatMap((app) => apps[app]?.database.extensions ?? []);
  return [...new Set(extensions.flatMap((one) => (one === "earthdistance" ? ["cube", one] : one)))];
}

/**
 * The settings of PostgreSQL, with an image that has the apps' extensions. `standard` is built on
 * `minimal` of the same version and Debian release, so that text sorts as before.
 */
export function postgresSettings(config: Config): Config["services"]["postgres"] {
  const { postgres } = config.services;
  const extensions = extensionsOf(config, appsUsing(config, "postgres"));
  if (!extensions.some((one) => standardExtensions.includes(one))) return postgres;
  return { ...postgres, version: postgres.version.replace("-minimal-", "-standard-") };
}

/** The backing services that apps use. */
export function usedServices(config: Config): ServiceName[] {
  return serviceNames.filter((name) =>
    name === "postgres" ? databasesIn(config, name).size > 0 : appsUsing(config, name).length > 0,
  );
}

/** The address of the cluster's DNS server, if known. k3s uses the tenth of the Service range. */
export function clusterDns({ cluster, k3s }: Pick<Config, "cluster" | "k3s">): string | undefined {
  if (cluster.source === "existing") return cluster.dnsAddress;
  const range = parseRange(k3s.serviceCidr);
  return range && formatAddress(range.first + 10);
}

/** The time zone of the apps' backups and schedules, and of the hosts' updates, as hosts name it. */
export function timeZoneOf({ cluster }: Pick<Config, "cluster">): string {
  const name = cluster.timeZone ?? defaultTimeZone;
  return cluster.source === "existing" ? establishedZone(name) : presentZone(name);
}

/** Directory of a stack's rendered manifests, relative to the repository. */
export function deliveryPath({
  delivery: { path },
  cluster,
}: Pick<Config, "delivery" | "cluster">): string {
  return path ?? `gitops/${cluster.name}`;
}

/**
 * The directory of the own apps' manifests. It is beside {@link deliveryPath} and not inside it,
 * because rendering empties its directory.
 */
export const appsDeliveryPath = (config: Pick<Config, "delivery" | "cluster">): string =>
  `${deliveryPath(config)}-apps`;

export function isSshRepository(repository: string): boolean {
  return !/^https?:/.test(repository);
}

/**
 * Whether Kubernetes objects are backed up. On an existing cluster, Bramble cannot snapshot etcd.
 */
export function hasObjectBackups({ cluster, ops }: Config): boolean {
  return cluster.source === "existing" && ops.appBackups.objects;
}

/**
 * Whether the stack's apps have volumes or databases to back up. Grafana's volume does not count:
 * every stack has it, and nobody should have to turn off the backups of later apps for it.
 */
export function hasData(config: Config): boolean {
  return (
    config.media.enabled ||
    usedServices(config).some((name) => ["postgres", "mariadb", "valkey"].includes(name)) ||
    Object.values(config.releases).some(({ backup }) => backup) ||
    hasBackedUpVolume(config.apps)
  );
}

/** Whether the stack has anything to back up besides etcd. */
export function wantsAppBackups(config: Config): boolean {
  const hasAny = hasObjectBackups(config) || hasData(config) || hasGrafanaVolume(config.platform);
  return config.ops.appBackups.enabled && hasAny;
}

/** Configured destination of the apps' backups; `undefined` if there is none. */
export function appBackupDestination(config: Config): DestinationConfig | undefined {
  const { ops, k3s } = config;
  if (!wantsAppBackups(config)) return undefined;
  const own = destinationKinds.some((kind) => ops.appBackups[kind] !== undefined);
  return own ? ops.appBackups : k3s.snapshots.offHost;
}

/** The hosts to search for backups. Any of them may have been a keeper before. */
export function searchedHosts(config: Config): HostConfig[] {
  return hasSnapshotCopies(config) || hasAppBackups(config) ? reachableHosts(config) : [];
}

/** Whether the apps' data would be backed up, if there were any. */
export function canBackUpApps(config: Config): boolean {
  const { ops, k3s } = config;
  const isNamed = destinationKinds.some((kind) => ops.appBackups[kind] !== undefined);
  const hasPlace = isNamed || k3s.snapshots.offHost !== undefined || keepers(config).length > 0;
  return ops.appBackups.enabled && hasPlace;
}

export function hasAppBackups(config: Config): boolean {
  return wantsAppBackups(config) && canBackUpApps(config);
}

/**
 * A one-line warning if no copy of the snapshots leaves the hosts; otherwise `undefined`.
 *
 * @param page the path or URL of the runbook, for the warning.
 */
export function backupWarning(
  config: Config,
  page = manualPage("runbooks/backup.md"),
): string | undefined {
  if (config.cluster.source === "existing" || config.k3s.snapshots.offHost) return undefined;
  const names = keepers(config).map(({ name }) => name);
  const hasAll = names.length > 0 && appBackupDestination(config) === undefined;
  const ignored = ignoredHosts(config).join(", ");
  const why = ignored === "" ? "" : `, because ops.appBackups.ignoredPlaces leaves out ${ignored}`;
  const place =
    names.length > 1
      ? `in the same building, on ${names.length > 2 ? "two of the hosts" : names.join(" and ")}`
      : `on ${names[0] ?? "their server"} alone${why}`;
  return `${hasAll ? "all backups" : "the snapshots of etcd"} are ${place}: set k3s.snapshots.offHost to a place outside, see ${page}`;
}

/** Whether snapshots or app backups use a destination of this kind and need its credentials. */
export function backupsGoTo(config: Config, kind: "s3" | "ssh"): boolean {
  const places = [config.k3s.snapshots.offHost, appBackupDestination(config)];
  return places.some((place) => place?.[kind] !== undefined);
}
