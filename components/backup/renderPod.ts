import type { core } from "@pulumi/kubernetes/types/input";
import { type Image, imageReference, images } from "../../catalogue/images";
import { leastPrivilege } from "../shared/podSecurity";
import { caKey, exportPath, homePath, passwordKey, secretKeys, secretsPath } from "./repository";
import { reservePercent } from "./keeperRoom";
import {
  type AppBackupSettings,
  type BackedUpDatabase,
  type BackedUpVolume,
  sharedName,
} from "./settings";
import {
  mariadbAddress,
  mariadbName,
  postgresHost,
  superuserSecret,
} from "../../catalogue/services";

/** Variables of a step: text, or a key of a Secret or ConfigMap. Those without a value are left out. */
type Variables = Readonly<Record<string, string | core.v1.EnvVarSource | undefined>>;

/** A container of a job. restorer/jobs.ts finds the steps by their names. */
export interface Step {
  readonly name: string;
  readonly image: Image | string;
  /** The variables of an app's container. They come before the step's own. */
  readonly inherited?: { env: core.v1.EnvVar[]; envFrom: core.v1.Container["envFrom"] };
  readonly command: readonly string[];
  readonly variables: Variables;
  readonly mounts: readonly core.v1.VolumeMount[];
  /** Default: the least that the pod's user needs. */
  readonly securityContext?: core.v1.SecurityContext;
}

const scriptsPath = "/scripts";

/** The public authorities in restic's image. With `RESTIC_CACERT`, it trusts only the listed files. */
const systemRoots = "/etc/ssl/certs/ca-certificates.crt";

/** The folder that the steps of a job share. Its path is part of every backup. */
export const backupPath = "/backup";

export const fromSecret = (name: string, key: string) => ({ secretKeyRef: { name, key } });

export function resticStep(
  { repository, cluster, isOnHost }: AppBackupSettings,
  variables: Variables,
  mounts: readonly core.v1.VolumeMount[] = [],
): Step {
  const secrets = Object.entries(repository.secretVariables).map(
    ([name, key]) => [name, fromSecret(sharedName, key)] as const,
  );
  return {
    name: "restic",
    image: images.restic,
    command: ["sh", `${scriptsPath}/restic.sh`],
    variables: {
      ...variables,
      CLUSTER: cluster,
      STACK: { configMapKeyRef: { name: sharedName, key: "stack" } },
      RESTIC_REPOSITORY: repository.location,
      MIRROR: repository.mirror,
      FORMER: repository.former,
      RESERVE_PERCENT: isOnHost ? String(reservePercent) : undefined,
      RESTIC_PASSWORD_FILE: `${secretsPath}/password`,
      RESTIC_CACERT: repository.ca && `${systemRoots},${scriptsPath}/${caKey}`,
      RESTIC_CACHE_DIR: "/tmp/cache",
      ...resticLimits,
      ...repository.environment,
      ...Object.fromEntries(secrets),
    },
    mounts: [
      ...mounts,
      { name: "secrets", mountPath: secretsPath, readOnly: true },
      ...(repository.nfs === undefined ? [] : [{ name: "repository", mountPath: exportPath }]),
      ...(repository.ssh === undefined
        ? []
        : [
            { name: "ssh", mountPath: `${homePath}/.ssh`, readOnly: true },
            // ssh exits if its user has no entry in /etc/passwd.
            { name: "users", mountPath: "/etc/passwd", subPath: "users", readOnly: true },
          ]),
    ],
  };
}

const clients = {
  postgres: {
    shell: "sh",
    login: {
      PGHOST: postgresHost,
      PGUSER: "postgres",
      PGPASSWORD: fromSecret(superuserSecret, "password"),
      PGCONNECT_TIMEOUT: "5",
    },
  },
  mariadb: {
    shell: "bash",
    login: { ...mariadbAddress, MYSQL_PWD: fromSecret(mariadbName, "password") },
  },
};

/** The step that talks to the server of a database. */
export function databaseStep({ server, image }: BackedUpDatabase, variables: Variables): Step {
  const { shell, login } = clients[server];
  return {
    name: server,
    image,
    command: [shell, `${scriptsPath}/${server}.sh`],
    variables: { ...variables, ...login },
    mounts: [],
  };
}

/** A step that runs one of the Python scripts, such as `databases.py`. */
export function pythonStep(
  name: string,
  args: readonly string[],
  variables: Variables = {},
  mounts: readonly core.v1.VolumeMount[] = [],
): Step {
  return {
    name,
    image: images.python,
    command: ["python3", `${scriptsPath}/${name}.py`, ...args, backupPath],
    variables,
    mounts,
  };
}

/** The memory limit of a step. restic needs more memory the more files a volume has. */
export const memoryLimit = "1536Mi";

export const stepResources = {
  requests: { cpu: "10m", memory: "48Mi" },
  limits: { cpu: "2", memory: memoryLimit },
};

/** Makes restic collect garbage more often, so that it stays below {@link memoryLimit}. */
export const resticLimits = { GOMEMLIMIT: "900MiB", GOGC: "50", GOMAXPROCS: "2" };

/** They let root read and restore the files of any owner. The `baseline` level allows them. */
export const ownerCapabilities = ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"];

export const ownerSecurity = {
  ...leastPrivilege,
  capabilities: { drop: ["ALL"], add: ownerCapabilities },
};

function container(step: Step, isRoot: boolean): core.v1.Container {
  const env = Object.entries(step.variables).flatMap(([name, value]): core.v1.EnvVar[] => {
    if (value === undefined || value === "") return [];
    return [typeof value === "string" ? { name, value } : { name, valueFrom: value }];
  });
  return {
    name: step.name,
    image: typeof step.image === "string" ? step.image : imageReference(step.image),
    imagePullPolicy: "IfNotPresent",
    command: [...step.command],
    ...step.inherited,
    ...(env.length > 0 && { env: [...(step.inherited?.env ?? []), ...env] }),
    terminationMessagePolicy: "FallbackToLogsOnError",
    resources: stepResources,
    securityContext: step.securityContext ?? (isRoot ? ownerSecurity : leastPrivilege),
    volumeMounts: [
      { name: "copies", mountPath: backupPath },
      ...step.mounts,
      { name: "scripts", mountPath: scriptsPath, readOnly: true },
      { name: "tmp", mountPath: "/tmp" },
    ],
  };
}

function sharedVolumes(settings: AppBackupSettings, isRoot: boolean): core.v1.Volume[] {
  const { repository } = settings;
  const configMapVolume = (name: string, ...keys: string[]) => ({
    name,
    configMap: { name: sharedName, items: keys.map((key) => ({ key, path: key })) },
  });
  const { formerPasswords } = secretKeys;
  const items = [
    { key: passwordKey(settings.rotation), path: "password" },
    ...[formerPasswords, ...repository.files].map((key) => ({ key, path: key })),
  ];
  return [
    { name: "scripts", configMap: { name: sharedName } },
    { name: "tmp", emptyDir: {} },
    {
      name: "secrets",
      // ssh refuses a key of its own user that a group can read.
      secret: { secretName: sharedName, defaultMode: isRoot ? 0o400 : 0o440, items },
    },
    ...(repository.nfs === undefined
      ? []
      : [{ name: "repository", persistentVolumeClaim: { claimName: sharedName } }]),
    ...(repository.ssh === undefined
      ? []
      : [configMapVolume("ssh", "config", "known_hosts"), configMapVolume("users", "users")]),
  ];
}

/** A pod that runs the steps one after the other, as the user that owns the files. */
export function renderPod(
  settings: AppBackupSettings,
  steps: readonly Step[],
  volumes: readonly core.v1.Volume[],
  { user, fsGroup }: Pick<BackedUpVolume, "user" | "fsGroup"> = {
    user: settings.userId,
    fsGroup: settings.groupId,
  },
) {
  const isRoot = user === 0;
  const containers = steps.map((step) => container(step, isRoot));
  return {
    serviceAccountName: sharedName,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: "Never",
    // Do not wait: the scripts survive a kill at any moment, and a shell as PID 1 ignores SIGTERM.
    terminationGracePeriodSeconds: 1,
    securityContext: {
      ...(!isRoot && { runAsNonRoot: true }),
      runAsUser: user,
      // Jobs run as different users, and share an NFS export through this group.
      runAsGroup: settings.groupId,
      ...(!isRoot && { fsGroup, fsGroupChangePolicy: "OnRootMismatch" }),
      seccompProfile: { type: "RuntimeDefault" },
    },
    initContainers: containers.slice(0, -1),
    containers: containers.slice(-1),
    volumes: [...volumes, ...sharedVolumes(settings, isRoot)],
  } satisfies core.v1.PodSpec;
}
