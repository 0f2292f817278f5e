import type { core } from "@pulumi/kubernetes/types/output";
import { renderDeployment } from "../../components/app/renderWorkloads";
import { type MediaApp, mediaAppSettings } from "../../components/media/mediaSettings";
import { configSchema, type MediaConfig } from "../../config/schema";

/** The addresses of the media stack's users. */
export const requiredAddresses = {
  plex: "10.69.1.154",
  prowlarr: "10.69.1.155",
  radarr: "10.69.1.156",
  sonarr: "10.69.1.157",
  qbittorrent: "10.69.1.158",
  lidarr: "10.69.1.159",
  overseerr: "10.69.1.160",
  sabnzbd: "10.69.1.161",
} as const;

/** The media section as its users run it, with some fields changed. */
export function mediaConfig(changes: Record<string, unknown> = {}): MediaConfig {
  const apps = Object.fromEntries(
    Object.entries(requiredAddresses).map(([name, address]) => [name, { address }]),
  );
  const storage = { configClass: "nfs-client" };
  const { media } = configSchema.parse({ media: { apps, storage, ...changes } });
  return { ...media, timeZone: "America/Los_Angeles" };
}

/** The settings of one app. */
export function appSettings(name: string, media: MediaConfig = mediaConfig()): MediaApp {
  const found = mediaAppSettings(media).find(({ row }) => row.name === name);
  if (found === undefined) throw new Error(`${name} is not among the enabled apps`);
  return found;
}

type Pod = Omit<core.v1.PodSpec, "initContainers"> & {
  readonly initContainers?: core.v1.Container[];
};

/** The pod of a workload as Kubernetes sees it. */
export function podOf({ spec }: { readonly spec: object }): Pod {
  const { template } = JSON.parse(JSON.stringify(spec)) as { template: { spec: Pod } };
  return template.spec;
}

/** The pod of an app as Kubernetes sees it. */
export function appPod({ spec }: MediaApp): Pod {
  return podOf(renderDeployment(spec));
}
