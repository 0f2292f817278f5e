import type { Output, Resource } from "@pulumi/pulumi";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import type { ClusterScope } from "../components/options";
import type { GivenMediaSecrets } from "../components/media/MediaSecrets";
import { MediaStack } from "../components/media/MediaStack";
import type { Config } from "../config/schema";
import type { PlatformHandle } from "./platform";
import type { Backups } from "../components/backup/AppBackups";

/** What the media stack uses of the platform. */
type MediaPlatform = Partial<Pick<PlatformHandle, "ingress" | "guards" | "monitoring">>;

/**
 * Deploys the media stack to a k3s cluster of Bramble or to an existing cluster.
 *
 * @param dependsOn what the apps need first: load balancer, storage class.
 * @param base the platform. Default: Bramble installs none of it.
 * @returns `undefined` when the stack is turned off.
 */
export function media(
  config: Config,
  secrets: GivenMediaSecrets,
  cluster: ClusterScope & { readonly kubectl: KubectlPlace },
  dependsOn: readonly Resource[],
  base: MediaPlatform = {},
  backups?: Backups,
  sidecarSecrets: Readonly<Record<string, Output<string>>> = {},
): MediaStack | undefined {
  if (!config.media.enabled) return undefined;
  const { provider, anchor, kubectl } = cluster;
  const { ingress, guards, monitoring } = base;
  return new MediaStack(
    "media",
    {
      media: config.media,
      secrets,
      sidecarSecrets,
      since: config.secrets.rotated,
      delivery: config.delivery.by,
      kubectl,
      ingress,
      guards,
      backups,
      monitoring: exported(config) ? (monitoring === undefined ? [] : [monitoring]) : undefined,
    },
    { provider, deletedWith: anchor, dependsOn: [...dependsOn] },
  );
}

/** Whether to export the apps' metrics. Defaults to whether monitoring is enabled. */
function exported({ media: { exporters }, platform }: Config): boolean {
  return exporters.enabled ?? platform.monitoring.enabled;
}
