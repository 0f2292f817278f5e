// The volume with what people save in Grafana, and what has to happen before Grafana opens it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { pods } from "../../../catalogue/network";
import { valueAt } from "../../../config/problems/problems";
import { hasGrafanaVolume } from "../../../config/sections/grafana";
import type { PlatformConfig } from "../../../config/sections/platform";
import { renderAwaitContainer } from "../../backup/awaitContainer";
import type { BackedUpVolume } from "../../backup/settings";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";

/** The name of the chart's Deployment and of its claim. */
export const grafanaObjectName = "kube-prometheus-stack-grafana";

/** The chart's name for the volume in Grafana's pod. */
const source = "storage";

/**
 * The chart's own claim, which a stack also has if it has turned `persistence` on itself. Undefined
 * if the user's values keep Grafana's data in another way.
 */
export function grafanaVolume(platform: PlatformConfig): BackedUpVolume | undefined {
  if (!hasGrafanaVolume(platform)) return undefined;
  const given = <T extends string | number>(usual: T, ...path: string[]): T => {
    const value = valueAt(platform.monitoring.values, ["grafana", ...path]);
    return typeof value === typeof usual && value !== "" ? (value as T) : usual;
  };
  const claim = given<string>(grafanaObjectName, "persistence", "existingClaim");
  return {
    app: "grafana",
    name: "grafana",
    // `bramble apps delete` knows the claims of charts by such a tag.
    tag: `releases.${pods.grafana.namespace}.${claim}`,
    claim,
    folder: given<string>("", "persistence", "subPath") || undefined,
    user: given<number>(472, "securityContext", "runAsUser"),
    fsGroup: given<number>(472, "securityContext", "fsGroup"),
    users: pods.grafana.labels,
    // The chart downloads the dashboards of its values there, before the await container runs.
    ignored: ["dashboards"],
  };
}

export interface StorageSettings {
  /** Unset if Bramble gives Grafana no volume. */
  readonly volume?: BackedUpVolume | undefined;
  readonly isBackedUp?: boolean;
}

/** @param logins `<name>:<role>:<version of the password>` of all who may sign in. */
function endAccessContainer(logins: readonly string[], subPath: string | undefined) {
  const script = readFileSync(join(__dirname, "container", "end-access.py"), "utf8");
  return {
    name: "end-access",
    image: imageReference(images.python),
    command: ["python3", "-c", script],
    // A change restarts Grafana, which also ends the sessions in a pod without a volume.
    args: ["/data/grafana.db", ...logins],
    resources: resources("10m", "16Mi", "64Mi"),
    securityContext: leastPrivilege,
    volumeMounts: [{ name: source, mountPath: "/data", ...(subPath && { subPath }) }],
  };
}

/** @see https://github.com/grafana-community/helm-charts/blob/main/charts/grafana/values.yaml */
export function storageValues({ volume, isBackedUp }: StorageSettings, logins: readonly string[]) {
  const awaiting =
    volume && isBackedUp ? renderAwaitContainer(volume, source, volume.user) : undefined;
  return {
    extraInitContainers: [
      ...(awaiting ? [awaiting.container] : []),
      endAccessContainer(logins, volume?.folder),
    ],
    // The chart's `extraVolumes` would turn this kind of volume into an empty folder.
    ...(awaiting && { extraContainerVolumes: [awaiting.volume] }),
    ...(volume && {
      // The size stays the chart's, because a claim that a stack already has cannot shrink.
      persistence: { enabled: true, annotations: { "helm.sh/resource-policy": "keep" } },
      // It runs as root, and `fsGroup` does its work.
      initChownData: { enabled: false },
      // Only one pod may use the database at a time.
      deploymentStrategy: { type: "Recreate" },
    }),
  };
}
