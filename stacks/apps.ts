import type { Output, Resource } from "@pulumi/pulumi";
import { OwnApps } from "../components/app/OwnApps";
import type { BackingServices } from "../components/app/ownAppSpec";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import type { ClusterScope } from "../components/options";
import { mediaLibrary } from "../config/appVolumes";
import { clusterDns } from "../config/derived";
import type { Config } from "../config/schema";
import type { PlatformHandle } from "./platform";
import type { Backups } from "../components/backup/AppBackups";

/**
 * Deploys the user's own apps. If Argo CD delivers them, only what Git must not have.
 *
 * @param secrets values of the encrypted config that the apps name, by key.
 * @param dependsOn what the apps need first: load balancer, storage class.
 * @param services backing services that apps can name under `uses`.
 */
export function apps(
  config: Config,
  secrets: Readonly<Record<string, Output<string>>>,
  cluster: ClusterScope & {
    readonly kubectl: KubectlPlace;
    readonly registryLogins: Output<string> | undefined;
    readonly elsewhere: ReadonlyMap<string, Resource>;
  },
  dependsOn: readonly Resource[],
  { monitoring, ingress, guards }: Pick<PlatformHandle, "monitoring" | "ingress" | "guards">,
  services: BackingServices,
  backups: Backups,
): OwnApps | undefined {
  if (Object.keys(config.apps).length === 0) return undefined;
  const { provider, anchor, kubectl, registryLogins, elsewhere } = cluster;
  return new OwnApps(
    "apps",
    {
      apps: config.apps,
      timeZone: config.media.timeZone,
      secrets,
      services,
      surroundings: { library: mediaLibrary(config), dns: clusterDns(config), hosts: config.hosts },
      kubectl,
      registryLogins,
      monitoring,
      ingress,
      guards,
      backups,
      delivery: config.delivery.apps,
      elsewhere,
    },
    { provider, deletedWith: anchor, dependsOn: [...dependsOn] },
  );
}
