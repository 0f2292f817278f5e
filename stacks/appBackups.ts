import type { core } from "@pulumi/kubernetes/types/input";
import type * as pulumi from "@pulumi/pulumi";
import { pods } from "../catalogue/network";
import type { DatabaseServer } from "../catalogue/services";
import { appsNamespace, podsOf } from "../components/app/ownAppSpec";
import { claimSpec } from "../components/app/ownVolumes";
import { siteTolerations } from "../components/app/sitePlacement";
import { nodeLocalClasses } from "../components/k3s/storageClass";
import { AppBackups, type AppBackupsArgs } from "../components/backup/AppBackups";
import type { Keyring } from "../components/backup/Keyring";
import { createObjectReader } from "../components/backup/objectReader";
import { repositoryAt } from "../components/backup/repository";
import { databaseTag } from "../components/backup/restorer/objects.ts";
import type {
  AppBackupSettings,
  CopiedDatabase,
  CopiedVolume,
  WantedClaim,
} from "../components/backup/settings";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import { valkeyVolume } from "../components/platform/valkey/values";
import { idsOf } from "../config/appContainer";
import type { OwnAppConfig } from "../config/apps";
import { ownClaims } from "../config/appVolumes";
import {
  mediaClaims,
  mediaClaim,
  isAdopted,
  mediaAppSettings,
  mediaLabels,
} from "../components/media/mediaSettings";
import { childOptions, type ClusterScope } from "../components/options";
import { mariadbImage, mariadbName } from "../components/platform/mariadb/renderMariadb";
import { postgresImage } from "../components/platform/postgres/renderPostgres";
import {
  usedServices,
  keepers,
  appBackupDestination,
  databasesIn,
  extensionsOf,
  postgresSettings,
  hasAppBackups,
  hasObjectBackups,
} from "../config/derived";
import { type OwnRelease, ownReleases, releasesByNamespace } from "../config/releases";
import type { Config } from "../config/schema";
import { siteOf } from "../config/sites";
import type { GuardSettings } from "../components/namespace/renderGuard";
import type { Secrets } from "../config/load";
import { type CopyKeys, destinationOf, keptByHosts } from "./snapshots";

/** Secrets that give access to backup destinations. */
type CopySecrets = Pick<Secrets, "snapshotS3AccessKey" | "snapshotS3SecretKey" | "snapshotSshKey">;

/** Volumes with the settings of the media apps. */
function mediaVolumes({ media }: Config): CopiedVolume[] {
  if (!media.enabled) return [];
  const isLocal = nodeLocalClasses.includes(media.storage.configClass);
  return mediaAppSettings(media).flatMap(({ row: { name, notBackedUp }, configVolume }) => {
    const { backupSchedule: schedule, adoptedSettings } = media.apps[name];
    const usual = { ...configVolume, labels: isLocal ? undefined : mediaLabels(name) };
    const { claim, folder, labels } = isAdopted(media, name) ? (adoptedSettings ?? usual) : usual;
    if (claim === undefined) return [];
    return {
      app: name,
      name,
      tag: name,
      claim,
      folder,
      schedule,
      excluded: notBackedUp,
      user: media.puid,
      fsGroup: media.pgid,
      users: labels,
    };
  });
}

/** Where the pods of all these apps may run. */
function placementOf(rows: readonly OwnAppConfig[], { hosts }: Config): CopiedVolume["placement"] {
  const patches = rows.map(({ patch }) => (patch ?? {}) as PatchedPlacement);
  const labels = [
    ...rows.flatMap(({ node }) =>
      node === undefined ? [] : [["kubernetes.io/hostname", node] as const],
    ),
    ...patches.flatMap(({ nodeSelector }) => Object.entries(nodeSelector ?? {})),
  ];
  const tolerations = [
    ...(rows.some(({ node }) => siteOf(hosts, node) !== undefined) ? siteTolerations : []),
    ...patches.flatMap((patch) => patch.tolerations ?? []),
  ];
  return {
    ...(labels.length > 0 && { nodeSelector: Object.fromEntries(labels) }),
    ...(tolerations.length > 0 && { tolerations }),
  };
}

interface PatchedPlacement {
  readonly nodeSelector?: Record<string, string> | null;
  readonly tolerations?: core.v1.Toleration[] | null;
}

/** Volumes of the user's own apps, unless a row says that it needs no backup. */
function ownVolumes(config: Config): CopiedVolume[] {
  const { apps } = config;
  return [...ownClaims(apps).values()]
    .filter(({ volume }) => volume.backup)
    .map(({ app, row, sidecar, claim, volume, users }): CopiedVolume => {
      const [owner] = podsOf(app, row);
      const rows = users.flatMap((one) => apps[one] ?? []);
      const container = (sidecar === undefined ? undefined : row.sidecars[sidecar]) ?? row;
      // Its own user is only known by the image. An NFS server lets root read no private files.
      const { user = 0, group = 0 } = volume.shared ? idsOf(container) : {};
      const { storageClass } = volume;
      const canMove =
        volume.shared || (storageClass !== undefined && !nodeLocalClasses.includes(storageClass));
      return {
        app,
        sharedWith: users.filter((one) => one !== app),
        name: claim,
        tag: `apps.${claim}`,
        claim,
        schedule: [row, ...rows].map((one) => one.backupSchedule).find(Boolean),
        user,
        fsGroup: group,
        // A scheduled app has no pod most of the time.
        users: canMove && row.schedule === undefined ? owner?.labels : undefined,
        placement: placementOf(volume.shared ? [row] : rows, config),
      };
    });
}

function releaseVolumes({ name: app, namespace, backup }: OwnRelease): CopiedVolume[] {
  if (backup === undefined) return [];
  const { claims, user, schedule } = backup;
  return claims.map((claim) => {
    const tag = `releases.${namespace}.${claim}`;
    return { app, name: claim, tag, claim, schedule, user, fsGroup: user };
  });
}

/** The databases of a server. The first of their apps that names a schedule sets it. */
export function databases(config: Config, server: DatabaseServer): CopiedDatabase[] {
  const image =
    server === "postgres"
      ? postgresImage(postgresSettings(config))
      : mariadbImage(config.services.mariadb);
  return [...databasesIn(config, server)].map(([name, users]) => {
    const [app = name, ...sharedWith] = users;
    const schedule = users.map((one) => config.apps[one]?.backupSchedule).find(Boolean);
    const extensions = server === "postgres" ? extensionsOf(config, users) : [];
    return {
      app,
      sharedWith,
      name,
      tag: databaseTag(name, server),
      server,
      image,
      schedule,
      extensions,
    };
  });
}

/** The claims of apps, releases, Valkey and MariaDB, backed up or not. */
export function wantedClaims(config: Config): WantedClaim[] {
  const { apps, media, services } = config;
  const valkey = {
    namespace: pods.valkey.namespace,
    name: valkeyVolume.claim,
    size: services.valkey.storage,
    path: "services.valkey.storage",
  };
  const mariadb = {
    namespace: pods.mariadb.namespace,
    name: mariadbName,
    size: services.mariadb.storage,
    path: "services.mariadb.storage",
  };
  return [
    ...[...ownClaims(apps).values()].map((claim) => ({
      ...claimSpec(claim),
      namespace: appsNamespace,
      path: `${claim.path}.size`,
      classPath: `${claim.path}.${claim.volume.shared ? "shared" : "storageClass"}`,
      node: claim.users.flatMap((app) => {
        const name = apps[app]?.node;
        return name === undefined ? [] : { name, path: `apps.${app}.node` };
      })[0],
    })),
    ...(media.enabled ? mediaClaims(media) : []).map((claim) => ({
      ...claim,
      namespace: media.namespace,
      path: `media.storage.${claim.name === mediaClaim ? "media" : "config"}Size`,
    })),
    ...(usedServices(config).includes("valkey") ? [valkey] : []),
    ...(usedServices(config).includes("mariadb") ? [mariadb] : []),
    // Only a chart knows the names and sizes of its claims.
    ...ownReleases(config).map(({ namespace }) => ({ namespace, name: "", size: "", path: "" })),
  ];
}

/** Stacks that share an existing cluster differ in the namespace of their media apps. */
export function restorerNamespace({ cluster, media }: Config): string {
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
 * @returns nothing when backups are turned off or no destination is set.
 */
export function appBackupPlaces(config: Config): AppBackupsArgs["places"] {
  if (!hasAppBackups(config)) return [];
  const place = appBackupDestination(config);
  const { media, ops, cluster } = config;
  const { hour, keep, rotation: generation } = ops.appBackups;
  const shared = {
    cluster: cluster.name,
    repository: repositoryAt(
      place === undefined ? keptByHosts(config) : [destinationOf(place)],
      cluster.name,
    ),
    isOnHost:
      place === undefined ||
      config.hosts.some(({ name, address }) =>
        [name, address].includes(place.ssh?.host ?? place.nfs?.server ?? ""),
      ),
    disks: keepers(config)
      .map((host) => host.generation)
      .join(),
    generation,
    hour,
    keep,
    timeZone: media.timeZone,
    userId: media.puid,
    groupId: media.pgid,
  };
  let turn = 0;
  return [
    { prefix: "", namespace: media.namespace, copied: mediaVolumes(config) },
    {
      prefix: "databases-",
      namespace: pods.postgres.namespace,
      copied: databases(config, "postgres"),
    },
    { prefix: "apps-", namespace: appsNamespace, copied: ownVolumes(config) },
    {
      prefix: "valkey-",
      namespace: pods.valkey.namespace,
      copied: usedServices(config).includes("valkey") ? [valkeyVolume] : [],
    },
    { prefix: "mariadb-", namespace: pods.mariadb.namespace, copied: databases(config, "mariadb") },
    {
      prefix: "objects-",
      namespace: pods.objectBackups.namespace,
      copied: hasObjectBackups(config)
        ? [{ app: "cluster", name: "cluster", tag: "cluster-objects" }]
        : [],
    },
    ...[...releasesByNamespace(config)].map(([namespace, releases]) => ({
      prefix: `releases.${namespace}.`,
      namespace,
      copied: releases.flatMap(releaseVolumes),
    })),
  ]
    .filter(({ copied }) => copied.length > 0)
    .map(({ prefix, ...more }) => {
      const settings = { ...shared, ...more, turn };
      // An hour later, so that one weekly test ends before the next.
      turn += more.copied.length + 12;
      return { prefix, settings };
    });
}

function credentialsFor(
  [first]: AppBackupsArgs["places"],
  secrets: CopySecrets,
): AppBackupsArgs["credentials"] {
  const { secretVariables = {}, ssh } = first?.settings.repository ?? {};
  const s3 = Object.keys(secretVariables).length > 0;
  return {
    s3AccessKey: s3 ? secrets.snapshotS3AccessKey : undefined,
    s3SecretKey: s3 ? secrets.snapshotS3SecretKey : undefined,
    sshKey: ssh === undefined ? undefined : secrets.snapshotSshKey,
  };
}

/**
 * Backs up the apps' volumes and databases, and the objects of an existing cluster, if the
 * configuration names a destination. Whoever creates a namespace with data calls `protect`.
 */
export function appBackups(
  config: Config,
  secrets: CopySecrets,
  cluster: ClusterScope &
    Pick<CopyKeys, "keepersKey"> & {
      readonly kubectl: KubectlPlace;
      readonly ready: readonly pulumi.Resource[];
    },
  guards: GuardSettings,
  keyring: Keyring,
): AppBackups {
  const { provider, anchor, keepersKey, kubectl, ready } = cluster;
  const places = appBackupPlaces(config);
  const toHosts = appBackupDestination(config) === undefined;
  const options = childOptions(undefined, { provider, anchor, dependsOn: ready });
  const backups = new AppBackups(
    "app-backups",
    {
      places,
      generation: config.ops.appBackups.rotation,
      credentials: credentialsFor(places, {
        ...secrets,
        ...(toHosts && { snapshotSshKey: keepersKey }),
      }),
      restorer: restorerNamespace(config),
      keyring,
      guards,
      kubectl,
    },
    options,
  );
  if (hasObjectBackups(config) && places.length > 0)
    backups.protect(pods.objectBackups.namespace, createObjectReader(guards, options));
  return backups;
}
