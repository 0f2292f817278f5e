// Finds a `media.storage.configClass` with which the media apps would not get their settings.
import { configClaim } from "../../catalogue/media/definition";
import { mediaAppNames } from "../../catalogue/media/mediaApps";
import { retainingClass } from "../../catalogue/storageClasses";
import { configVolume } from "../../config/apps/mediaClaims";
import { isAdopted } from "../../config/apps/stackApps";
import { manualPage } from "../../config/problems/manual";
import type { Config, MediaConfig } from "../../config/schema";
import { type Api, list } from "../cluster/api";
import { type Controller, podTemplate, storageOf } from "../updates/deployed";
import type { Claim } from "../volumeMoves/claims";
import { classesPath, type StorageClass } from "../volumeMoves/lostNfs";

const key = "bramble:media.storage.configClass";

/** The shared claim and the apps' own have different names, so Kubernetes does not object. */
async function leftSettings(media: MediaConfig, api: Api): Promise<string[]> {
  const [deployments, claims] = await Promise.all([
    list<Controller>(api, `/apis/apps/v1/namespaces/${media.namespace}/deployments`),
    list<Claim>(api, `/api/v1/namespaces/${media.namespace}/persistentvolumeclaims`),
  ]);
  const claimNamed = (name: string) => claims.find(({ metadata }) => metadata.name === name);
  const [left] = mediaAppNames
    .filter((app) => media.apps[app].enabled && !isAdopted(media, app))
    .filter((app) => claimNamed(configVolume(media, app).claim) === undefined)
    .flatMap((app) => deployments.filter(({ metadata }) => metadata.name === app))
    .flatMap((live) => storageOf(podTemplate(live)).folders)
    .flatMap(({ claim }) => (claim.startsWith(configClaim) ? (claimNamed(claim) ?? []) : []));
  if (left === undefined) return [];
  return [
    `${key}: with ${media.storage.configClass}, the media apps would leave their settings behind in ${left.metadata.name}: write \`configClass: ${left.spec?.storageClassName ?? ""}\` to stay, or see ${manualPage("components/storage.md#move-the-settings-of-the-media-apps")}`,
  ];
}

/** Only the owner knows which class of an existing cluster is on local disks. */
async function missingDefault({ cluster, media }: Config, api: Api): Promise<string[]> {
  if (cluster.source === "k3s" || media.storage.configClass !== retainingClass) return [];
  const names = (await list<StorageClass>(api, classesPath)).map(({ metadata }) => metadata.name);
  if (names.includes(retainingClass)) return [];
  return [
    `${key}: the cluster has no storage class ${retainingClass} (it has ${names.join(", ") || "none"}): name one on its own disks, as in \`configClass: local-path\`, or write \`configClass: nfs-client\``,
  ];
}

export async function refusedSettingsClass(config: Config, api: Api): Promise<string[]> {
  if (!config.media.enabled) return [];
  const left = await leftSettings(config.media, api);
  return left.length > 0 ? left : missingDefault(config, api);
}
