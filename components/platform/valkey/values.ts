import { charts } from "../../../catalogue/charts";
import { resources } from "../../shared/resources";
import { renderAwaitContainer } from "../../backup/awaitContainer";
import type { BackedUpVolume } from "../../backup/settings";
import { pods } from "../../../catalogue/network";

/** DNS name of Valkey's Service. */
export const valkeyHost = `valkey.${charts.valkey.namespace}.svc`;

/** Name of the Secret with the password, under the name of the user: `default`. */
export const valkeyUsersSecret = "valkey-users";

/** The volume that the chart makes. Its init container writes its configuration and a log there. */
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
 * @param requestedSize size of its volume.
 * @param rotated date of the last rotation of the password, which it reads when it starts.
 * @param copied its volume, if that is backed up.
 * @see https://github.com/valkey-io/valkey-helm/blob/main/valkey/values.yaml
 */
export function valkeyValues(requestedSize: string, rotated?: string, volume?: BackedUpVolume) {
  const awaiting = volume && renderAwaitContainer(volume, "valkey-data", volume.user);
  return {
    ...(awaiting && { extraInitContainers: [awaiting.container], extraVolumes: [awaiting.volume] }),
    auth: {
      enabled: true,
      usersExistingSecret: valkeyUsersSecret,
      aclUsers: { default: { permissions: "~* &* +@all" } },
    },
    dataStorage: { enabled: true, requestedSize, keepPvc: true },
    // The volume belongs to one pod.
    deploymentStrategy: "Recreate",
    ...(rotated !== undefined && { podAnnotations: { "bramble.dev/rotated": rotated } }),
    // Without a maximum, the kernel ends it when it has too much data. Saving needs memory as well.
    valkeyConfig: "maxmemory 160mb\n",
    startupProbe: { timeoutSeconds },
    livenessProbe: { timeoutSeconds },
    readinessProbe: { enabled: true, timeoutSeconds },
    resources: resources("20m", "32Mi", "256Mi"),
    initResources: resources("10m", "16Mi", "64Mi"),
  };
}
