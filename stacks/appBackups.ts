import type { Resource } from "@pulumi/pulumi";
import { pods } from "../catalogue/network";
import { AppBackups } from "../components/backup/AppBackups";
import type { Keyring } from "../components/keyring/Keyring";
import { createObjectReader } from "../components/backup/objectReader";
import { destinationOf } from "../components/backup/places";
import { argoCdNamespace } from "../components/gitops/renderApplication";
import type { NamespaceServices } from "../components/appNamespace/prepareNamespace";
import type { Monitoring } from "../components/platform/monitoring/Monitoring";
import { childOptions, type ClusterScope } from "../components/shared/options";
import { appBackupDestination, hasObjectBackups } from "../config/derived";
import { keyringKeys } from "./loadSettings";
import type { Config } from "../config/schema";
import type { CopyKeys } from "./snapshots";
import { stackWorkloads } from "../components/workloads/workloads";
import { backupsByNamespace, restorerNamespace } from "../components/workloads/backups";
import { destinationAccess, type DestinationSecrets } from "../components/backup/destinationAccess";

/**
 * Backs up the apps' volumes and databases, and the objects of an existing cluster, if the
 * configuration names a destination. Whoever creates a namespace with data calls `protect`.
 */
export function appBackups(
  config: Config,
  secrets: DestinationSecrets,
  base: ClusterScope &
    Pick<CopyKeys, "keepersKey"> &
    Pick<NamespaceServices, "kubectl" | "guards"> & {
      readonly ready: readonly Resource[];
      readonly argoCd?: Resource | undefined;
      readonly monitoring?: Monitoring | undefined;
    },
  keyring: Keyring,
): AppBackups {
  const { provider, anchor, keepersKey, kubectl, guards, ready } = base;
  const hasData = backupsByNamespace(config).length > 0;
  const access = { secrets, keepersKey, keyring, storedKeys: keyringKeys(), hasData };
  const { former, credentials } = destinationAccess(config, access);
  const namespaces = backupsByNamespace(config, former);
  const destination = appBackupDestination(config);
  const options = childOptions(undefined, { provider, anchor, dependsOn: ready });
  const backups = new AppBackups(
    "app-backups",
    {
      namespaces,
      rotation: config.ops.appBackups.rotation,
      destination: destination && destinationOf(destination),
      credentials,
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
  // The release does not wait for these jobs, so that Prometheus starts while their place is away.
  const monitoring = base.monitoring?.chart.namespace;
  if (monitoring) backups.protect(pods.grafana.namespace, [monitoring]);
  if (hasObjectBackups(config) && namespaces.length > 0)
    backups.protect(pods.objectBackups.namespace, createObjectReader(guards, options));
  return backups;
}
