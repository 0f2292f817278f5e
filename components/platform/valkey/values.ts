import { charts } from "../../../catalogue/charts";
import { resources } from "../../shared/resources";
import { renderAwaitContainer } from "../../backup/awaitContainer";
import type { BackedUpVolume } from "../../backup/settings";
import { pods } from "../../../catalogue/network";

/** DNS name of Valkey's Service. */
export const valkeyHost = `valkey.${charts.valkey.namespace}.svc`;

/** Name of the Secret with the password. Its key is the user's name, `default`. */
export const valkeyUsersSecret = "valkey-users";

/**
 * The volume that the chart creates. The chart's init container writes a log there, and charts
 * before 1.0 have left a configuration. Neither is data.
 */
export const valkeyVolume: BackedUpVolume = {
  app: "valkey",
  name: "valkey",
  tag: "valkey",
  claim: "valkey",
  user: 1000,
  fsGroup: 1000,
  users: pods.valkey.labels,
  ignored: ["conf", "init.log"],
  valkey: { host: valkeyHost, secret: valkeyUsersSecret },
};

/** A busy Pi takes more than the default second to start `valkey-cli`. */
const timeoutSeconds = 5;

/**
 * Values of Valkey's chart.
 *
 * @param rotated date of the password's last rotation. A change restarts Valkey, which reads the
 *   password only at startup.
 * @param volume the volume, if it is backed up.
 * @see https://github.com/valkey-io/valkey-helm/blob/main/valkey/values.yaml
 */
export function valkeyValues(size: string, rotated?: string, volume?: BackedUpVolume) {
  const awaiting = volume && renderAwaitContainer(volume, "valkey-data", volume.user);
  return {
    ...(awaiting && { extraInitContainers: [awaiting.container], extraVolumes: [awaiting.volume] }),
    auth: {
      enabled: true,
      usersExistingSecret: valkeyUsersSecret,
      aclUsers: { default: { permissions: "~* &* +@all" } },
    },
    persistence: { enabled: true, size, keepOnUninstall: true },
    // Only one pod may use the volume at a time.
    deploymentStrategy: "Recreate",
    ...(rotated !== undefined && { podAnnotations: { "bramble.dev/rotated": rotated } }),
    // Without a maximum, Valkey is OOM-killed when it has too much data. The rest of the memory
    // limit is for saving.
    extraConfig: "maxmemory 160mb\n",
    startupProbe: { timeoutSeconds },
    livenessProbe: { timeoutSeconds },
    readinessProbe: { timeoutSeconds },
    resources: resources("20m", "32Mi", "256Mi"),
    initResources: resources("10m", "16Mi", "64Mi"),
  };
}
