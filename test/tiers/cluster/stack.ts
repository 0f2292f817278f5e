import { join } from "node:path";
import { labFolder } from "../../../lab/folders";
import { readStackFile } from "../../../operations/lib/stackFile/read";
import { program, type ProgramResult } from "../support/run";
import { kubectl, lab, list, startCluster, type Stored } from "./server";
import { placeholderCharts } from "../support/charts";
import { eventually } from "../support/eventually";

/** The media stack's namespace. */
export const media = "media";

/** What requirements ask of the production stack: app, address, port, wave. */
export const apps = [
  ["plex", "10.69.1.154", 32400, 4],
  ["prowlarr", "10.69.1.155", 9696, 1],
  ["radarr", "10.69.1.156", 7878, 2],
  ["sonarr", "10.69.1.157", 8989, 2],
  ["qbittorrent", "10.69.1.158", 8080, 1],
  ["lidarr", "10.69.1.159", 8686, 2],
  ["overseerr", "10.69.1.160", 5055, 3],
  ["sabnzbd", "10.69.1.161", 8080, 1],
] as const;

/** The apps' names in order. */
export const appNames: readonly string[] = apps.map(([name]) => name).sort();

type Fields = Readonly<Record<string, unknown>>;

/** Merges objects key by key, all the way down. */
function merged(base: unknown, change: unknown): unknown {
  const isFields = (value: unknown): value is Fields =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isFields(base) || !isFields(change)) return change;
  const keys = [...new Set([...Object.keys(base), ...Object.keys(change)])];
  return Object.fromEntries(
    keys.map((key) => [key, key in change ? merged(base[key], change[key]) : base[key]]),
  );
}

/** A volume of the class for NFS on the host's own disk: there is no NFS server. */
function volume(name: string, size: string) {
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      storageClassName: "nfs-client",
      accessModes: ["ReadWriteMany"],
      capacity: { storage: size },
      persistentVolumeReclaimPolicy: "Retain",
      hostPath: { path: `/srv/${name}` },
    },
  };
}

let kubeconfig: string | undefined;

/** For a suite with a stack of its own: Bramble would refuse another stack's objects. */
export function ownCluster(): void {
  before(async () => {
    kubeconfig = undefined;
    await clusterUp();
  });
  after(() => {
    kubeconfig = undefined;
  });
}

/** Brings the cluster up, once for all suites that share the production stack. */
export async function clusterUp(): Promise<void> {
  if (kubeconfig !== undefined) return;
  kubeconfig = await startCluster();
  for (const object of [volume("media-storage", "10Ti"), volume("media-configs", "50Gi")]) {
    kubectl("apply --filename -", object);
  }
}

/**
 * Applies the production stack, with its own values, to a cluster that exists: there are no hosts
 * and there is no SSH.
 *
 * @param change values of `bramble:media` in place of the stack's
 * @param more whole keys of the config, with prefix
 */
export async function apply(
  change: Fields = {},
  more: Readonly<Record<string, string>> = {},
): Promise<ProgramResult> {
  await clusterUp();
  const { config } = readStackFile("production");
  const kept = ["network", "storage", "platform"].flatMap((name) => {
    const value = config[`bramble:${name}`];
    return value === undefined ? [] : [[`bramble:${name}`, value]];
  });
  const { timeZone } = JSON.parse(config["bramble:cluster"] ?? "{}") as Fields;
  // This cluster has no class on its own disks.
  const stackMedia = merged(JSON.parse(config["bramble:media"] ?? "{}"), {
    storage: { configClass: "nfs-client" },
  });
  return program(lab, {
    folder: join(labFolder(lab), "program"),
    secretKeys: ["bramble:kubeconfig"],
    config: {
      ...(Object.fromEntries(kept) as object),
      "bramble:cluster": JSON.stringify({ name: "production", source: "existing", timeZone }),
      "bramble:ops": JSON.stringify({ appBackups: { enabled: false } }),
      "bramble:media": JSON.stringify(merged(stackMedia, change)),
      "bramble:charts": JSON.stringify({ mirror: await placeholderCharts() }),
      "bramble:kubeconfig": kubeconfig ?? "",
      ...more,
    },
  });
}

/** The media stack's apps' pods that are not on their way out, by app. */
export function podsByApp(): Map<string, Stored> {
  const pods = list("pods", media).filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined,
  );
  return new Map(
    pods
      .map((pod) => [pod.metadata.labels?.["app.kubernetes.io/name"] ?? "", pod] as const)
      .filter(([name]) => appNames.includes(name)),
  );
}

/** Names of the apps whose pod runs, in order, once they are `wanted`. */
export async function runningApps(wanted: readonly string[]): Promise<string[]> {
  return eventually(
    () =>
      [...podsByApp()]
        .filter(([, { status }]) => status?.["phase"] === "Running")
        .map(([name]) => name)
        .sort(),
    (names) => names.join() === wanted.join(),
  );
}
