import { type Resource, secret } from "@pulumi/pulumi";
import { pods } from "../catalogue/network";
import { AppBackups } from "../components/backup/AppBackups";
import { nameOf } from "../components/backup/destination";
import {
  formerDestinations,
  formerLogins,
  rememberDestination,
} from "../components/backup/formerDestinations";
import type { Keyring } from "../components/backup/Keyring";
import { createObjectReader } from "../components/backup/objectReader";
import { secretKeys } from "../components/backup/repository";
import { argoCdNamespace } from "../components/gitops/renderApplication";
import type { NamespaceServices } from "../components/appNamespace/prepareNamespace";
import { childOptions, type ClusterScope } from "../components/shared/options";
import { outside } from "../components/engine/outside";
import { appBackupDestination, hasAppBackups, hasObjectBackups } from "../config/derived";
import { keptKeys, type Secrets } from "../config/load";
import { nearest } from "../config/problems/problems";
import type { Config } from "../config/schema";
import type { CopyKeys } from "./snapshots";
import { stackWorkloads } from "../components/workloads/workloads";
import { destinationOf } from "../components/backup/places";
import { backupsByNamespace, restorerNamespace } from "../components/workloads/backups";

/** Secrets that give access to backup destinations. */
type CopySecrets = Pick<Secrets, "snapshotS3AccessKey" | "snapshotS3SecretKey" | "snapshotSshKey">;

/**
 * Backs up the apps' volumes and databases, and the objects of an existing cluster, if the
 * configuration names a destination. Whoever creates a namespace with data calls `protect`.
 */
export function appBackups(
  config: Config,
  secrets: CopySecrets,
  base: ClusterScope &
    Pick<CopyKeys, "keepersKey"> &
    Pick<NamespaceServices, "kubectl" | "guards"> & {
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
  const namespaces = backupsByNamespace(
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
      namespaces,
      rotation: config.ops.appBackups.rotation,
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
  if (hasObjectBackups(config) && namespaces.length > 0)
    backups.protect(pods.objectBackups.namespace, createObjectReader(guards, options));
  return backups;
}
