import { type Resource, secret } from "@pulumi/pulumi";
import { pods } from "../catalogue/network";
import { AppBackups, type AppBackupsArgs } from "../components/backup/AppBackups";
import { type Destination, nameOf } from "../components/backup/destination";
import {
  formerDestinations,
  formerLogins,
  rememberDestination,
} from "../components/backup/formerDestinations";
import type { Keyring } from "../components/backup/Keyring";
import { createObjectReader } from "../components/backup/objectReader";
import { repositoryAt, secretKeys } from "../components/backup/repository";
import type { AppBackupSettings } from "../components/backup/settings";
import { argoCdNamespace } from "../components/gitops/renderApplication";
import type { HomeServices } from "../components/namespace/createHome";
import { childOptions, type ClusterScope } from "../components/options";
import { outside } from "../components/outside";
import {
  appBackupDestination,
  hasAppBackups,
  hasObjectBackups,
  searchedHosts,
} from "../config/derived";
import { keptKeys, type Secrets } from "../config/load";
import { nearest } from "../config/problems";
import type { Config } from "../config/schema";
import { type CopyKeys, destinationOf, keptByHosts } from "./snapshots";
import { stackWorkloads } from "./workloads";

/** Secrets that give access to backup destinations. */
type CopySecrets = Pick<Secrets, "snapshotS3AccessKey" | "snapshotS3SecretKey" | "snapshotSshKey">;

/** Stacks that share an existing cluster differ in the namespace of their media apps. */
export function restorerNamespace({ cluster, media }: Pick<Config, "cluster" | "media">): string {
  return cluster.source === "k3s" ? "restorer" : `restorer-${media.namespace}`;
}

/** The namespaces with backups of volumes or databases. */
export function dataPlaces(config: Config): AppBackupSettings[] {
  return appBackupPlaces(config)
    .map(({ settings }) => settings)
    .filter(({ namespace }) => namespace !== pods.objectBackups.namespace);
}

/**
 * What is backed up, by namespace, with a prefix for the names of resources.
 *
 * @param former the destinations that the stack has had before.
 * @returns nothing when backups are turned off or no destination is set.
 */
export function appBackupPlaces(
  config: Config,
  former: readonly Destination[] = [],
): AppBackupsArgs["places"] {
  if (!hasAppBackups(config)) return [];
  const place = appBackupDestination(config);
  const { media, ops, cluster } = config;
  const { hour, keep, rotation: generation } = ops.appBackups;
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
    generation,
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
    const copied = workloads.flatMap((one) => (one.namespace === namespace ? one.copied : []));
    if (copied.length === 0) return [];
    const settings = { ...shared, namespace, copied, turn };
    // An hour later, so that one weekly test ends before the next.
    turn += copied.length + 12;
    return { prefix, settings };
  });
}

/**
 * Backs up the apps' volumes and databases, and the objects of an existing cluster, if the
 * configuration names a destination. Whoever creates a namespace with data calls `protect`.
 */
export function appBackups(
  config: Config,
  secrets: CopySecrets,
  base: ClusterScope &
    Pick<CopyKeys, "keepersKey"> &
    Pick<HomeServices, "kubectl" | "guards"> & {
      readonly ready: readonly Resource[];
      readonly argoCd?: Resource | undefined;
    },
  keyring: Keyring,
): AppBackups {
  const { provider, anchor, keepersKey, kubectl, guards, ready } = base;
  const given = appBackupDestination(config);
  const [destination, kept] = [given && destinationOf(given), keptKeys()];
  const { ignoredPlaces } = config.ops.appBackups;
  const present = destination ? nameOf(destination) : "";
  const former = hasAppBackups(config) ? formerDestinations(kept, [...ignoredPlaces, present]) : [];
  const places = appBackupPlaces(
    config,
    former.map((one) => one.destination),
  );
  const own = {
    s3AccessKey: given?.s3 && secrets.snapshotS3AccessKey,
    s3SecretKey: given?.s3 && secrets.snapshotS3SecretKey,
    sshKey: given?.ssh && secrets.snapshotSshKey,
  };
  rememberDestination(keyring, kept, destination, Object.values(own));
  for (const one of former)
    outside()?.warn(
      `Backups are still read from ${nameOf(one.destination)}. When it is lost or no longer needed, add it to ops.appBackups.ignoredPlaces: a restore can wait for it.`,
    );
  const known = formerDestinations(kept, [present]).map((one) => nameOf(one.destination));
  for (const place of ignoredPlaces.filter((one) => one.includes(":/") && !known.includes(one)))
    outside()?.warn(
      `bramble:ops.appBackups.ignoredPlaces: ${place} has no effect, because it is no former destination${nearest(place, known)}`,
    );
  const logins = Object.entries(formerLogins(former, config.cluster.name));
  const options = childOptions(undefined, { provider, anchor, dependsOn: ready });
  const backups = new AppBackups(
    "app-backups",
    {
      places,
      generation: config.ops.appBackups.rotation,
      credentials: {
        ...own,
        sshKey: given ? own.sshKey : keepersKey,
        former: {
          ...Object.fromEntries(logins.map(([key, text]) => [key, secret(text)])),
          [secretKeys.hostsKey]: given && keepersKey,
        },
      },
      restorer: restorerNamespace(config),
      keyring,
      guards,
      kubectl,
    },
    options,
  );
  const applications = new Set(
    stackWorkloads(config).flatMap((one) =>
      one.pods.flatMap(({ application }) => application ?? []),
    ),
  );
  backups.letResume(argoCdNamespace(config), [...applications], [base.argoCd ?? []].flat());
  if (hasObjectBackups(config) && places.length > 0)
    backups.protect(pods.objectBackups.namespace, createObjectReader(guards, options));
  return backups;
}
