import { charts } from "../../../catalogue/charts";
import { imageReference, images } from "../../../catalogue/images";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { renderAwaitContainer } from "../../backup/awaitContainer";
import type { BackedUpVolume } from "../../backup/settings";
import { pods } from "../../../catalogue/network";
import { databaseCount, sharedPermissions } from "./accounts";

/** DNS name of Valkey's Service. */
export const valkeyHost = `valkey.${charts.valkey.namespace}.svc`;

/** Name of the Secret with the password. Its key is the user's name, `default`. */
export const valkeyUsersSecret = "valkey-users";

/** Name of the Secret with the administrator's `password`, and the `acl` of all further accounts. */
export const accountsSecret = "valkey-accounts";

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

/**
 * Adds the accounts and the number of databases to the files that the chart's init container has
 * written. In the chart's values, an `extraConfig` of the owner would replace that number, and Valkey
 * would refuse its data. The kubelet may run this twice, and Valkey refuses a user that is there twice.
 */
export const accountsScript = `set -e
cd "$1"
others=\`sed -E '/^user (bramble|db[0-9]+) /d' users.acl\`
echo "$others" | cat - "$2" >users.new
mv users.new users.acl
printf '\\ndatabases ${databaseCount}\\n' >>valkey.conf`;

const accountsContainer = {
  name: "accounts",
  image: imageReference(images.busybox),
  imagePullPolicy: "IfNotPresent",
  command: ["sh", "-c", accountsScript, "accounts", "/valkey-conf", "/accounts/acl"],
  resources: resources("10m", "8Mi", "32Mi"),
  securityContext: {
    ...leastPrivilege,
    runAsNonRoot: true,
    seccompProfile: { type: "RuntimeDefault" },
  },
  volumeMounts: [
    { name: "valkey-conf", mountPath: "/valkey-conf" },
    { name: "accounts", mountPath: "/accounts", readOnly: true },
  ],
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
    extraInitContainers: [accountsContainer, ...(awaiting ? [awaiting.container] : [])],
    extraVolumes: [
      { name: "accounts", secret: { secretName: accountsSecret } },
      ...(awaiting ? [awaiting.volume] : []),
    ],
    auth: {
      enabled: true,
      usersExistingSecret: valkeyUsersSecret,
      aclUsers: { default: { permissions: sharedPermissions } },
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
