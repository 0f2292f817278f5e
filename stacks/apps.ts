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
 * Deploys the user's own apps. Pulumi always deploys them, also if Argo CD deploys the media stack.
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
  },
  dependsOn: readonly Resource[],
  { monitoring, ingress, guards }: Pick<PlatformHandle, "monitoring" | "ingress" | "guards">,
  services: BackingServices,
  backups: Backups,
): readonly Resource[] {
  if (Object.keys(config.apps).length === 0) return [];
  const { provider, anchor, kubectl, registryLogins } = cluster;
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
    },
    { provider, deletedWith: anchor, dependsOn: [...dependsOn] },
  ).workloads;
}
