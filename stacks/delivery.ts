import type { Input, Resource } from "@pulumi/pulumi";
import type { Api } from "../components/cluster/api";
import type { OwnApps } from "../components/ownApps/OwnApps";
import { AppsDelivery } from "../components/gitops/AppsDelivery";
import { Delivery, resumedOf } from "../components/gitops/Delivery";
import type { ClusterScope } from "../components/shared/options";
import type { MediaStack } from "../components/media/MediaStack";
import { enabledApps } from "../config/apps/schema";
import { nodeOf } from "../config/apps/placement";
import type { PlatformHandle } from "./platform";
import {
  deliveries,
  type DeliverySections,
  type GitSecrets,
  repositoryLogin,
} from "../components/gitops/settings";

/**
 * Creates the Argo CD Application for the media stack; does nothing when Pulumi deploys it.
 *
 * @param argoCd the Argo CD release, if Bramble installs it.
 */
export function delivery(
  config: DeliverySections,
  secrets: GitSecrets,
  { provider, anchor, api }: ClusterScope & { readonly api: Input<Api | undefined> },
  argoCd: Resource | undefined,
  workloads: MediaStack | undefined,
): void {
  const { by, repository } = config.delivery;
  if (by === "pulumi" || repository === undefined || workloads === undefined) return;
  const settings = deliveries(config).by;
  new Delivery("media", {
    settings,
    resumed: resumedOf(api, settings.argoCdNamespace, argoCd !== undefined),
    login: repositoryLogin(config, repository, secrets),
    secretChecksums: workloads.secretChecksums,
    scope: { provider, anchor, dependsOn: [argoCd ?? [], workloads.ready].flat() },
  });
}

/**
 * Creates the ApplicationSet for the user's own apps; does nothing when Pulumi deploys them.
 *
 * @returns a resource that is ready when the apps run.
 */
export function appsDelivery(
  config: DeliverySections,
  secrets: GitSecrets,
  cluster: ClusterScope,
  { argoCd, ingress, monitoring }: Pick<PlatformHandle, "argoCd" | "ingress" | "monitoring">,
  own: OwnApps,
): Resource[] {
  const { apps: by, repository } = config.delivery;
  if (by === "pulumi" || repository === undefined) return [];
  const apps = Object.entries(enabledApps(config.apps)).map(
    ([name, { schedule, startMinutes }]) =>
      [
        name,
        { node: nodeOf(config.apps, name), isScheduled: schedule !== undefined, startMinutes },
      ] as const,
  );
  const dependsOn = [argoCd ?? [], ingress?.ready ?? [], monitoring ?? [], own.ready].flat();
  const { delivered } = new AppsDelivery("apps", {
    settings: deliveries(config).apps,
    environment: config.cluster.name,
    isOwnArgoCd: argoCd !== undefined,
    apps: new Map(apps),
    disabled: Object.keys(config.apps).filter((name) => !config.apps[name]?.enabled),
    login: repositoryLogin(config, repository, secrets),
    secretChecksums: own.secretChecksums,
    scope: { provider: cluster.provider, anchor: cluster.anchor, dependsOn },
  });
  return [delivered];
}
