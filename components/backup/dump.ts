import { posix } from "node:path";
import type { core, networking } from "@pulumi/kubernetes/types/input";
import type { Unwrap } from "@pulumi/pulumi";
import { selectorLabels, unawaited } from "../app/renderMetadata";
import { rootCapabilities } from "../app/renderPod";
import { renderDeployment } from "../app/renderWorkloads";
import type { AppSpec, Texts } from "../app/spec";
import { toClusterDns } from "../namespace/renderGuard";
import type { Step } from "./renderPod";
import { metadata } from "./renderShared";
import {
  type AppBackupSettings,
  backupJobName,
  type BackedUpVolume,
  type Dump,
  sharedName,
} from "./settings";

/** The container of the database server, and its pod, after the app's `patch` is applied. */
function serverIn(app: AppSpec, { container }: Dump) {
  const pod = renderDeployment(app).spec.template.spec as Unwrap<core.v1.PodSpec>;
  const containers = [...pod.containers, ...(pod.initContainers ?? [])];
  const server = containers.find(({ name }) => name === container);
  if (server !== undefined) return { pod, server };
  throw new Error(`bramble:apps.${app.name}.patch: removes ${container}, which has \`dump\``);
}

/** Escapes `$`, because Kubernetes would expand `$(NAME)` in a value. */
const variablesOf = (texts: Texts) =>
  Object.entries(texts).map(([name, text]) => ({ name, value: text.split("$").join("$$") }));

/**
 * A step of a job that has the database server's image, variables and files.
 *
 * @param dataMount gives the mount that the step gets instead of the server's data volume.
 */
function serverStep(
  { claim }: BackedUpVolume,
  dump: Dump,
  verb: "save" | "load",
  dataMount: (mount: Unwrap<core.v1.VolumeMount>) => Unwrap<core.v1.VolumeMount>,
) {
  const { pod, server } = serverIn(dump.spec, dump);
  const { volumes = [], imagePullSecrets } = pod;
  const data = volumes.find((one) => one.persistentVolumeClaim?.claimName === claim);
  const files = volumes.filter((one) => one.configMap ?? one.secret);
  const mounts = (server.volumeMounts ?? [])
    // The job mounts volumes of its own at these paths.
    .filter(({ mountPath }) => !/^\/(backup|scripts)(\/|$)|^\/tmp\/?$/.test(mountPath))
    .flatMap((mount) => {
      if (mount.name === data?.name) return dataMount(mount);
      return files.some((one) => one.name === mount.name)
        ? { ...mount, name: `app-${mount.name}` }
        : [];
    });
  const step = {
    name: "dump",
    image: server.image ?? "",
    command: ["sh", "/scripts/dump.sh", verb, ...dump[verb]],
    inherited: {
      env: [...(server.env ?? []), ...variablesOf(dump.variables)],
      envFrom: server.envFrom,
    },
    mounts,
  };
  const renamed = files.map((one) => ({ ...one, name: `app-${one.name}` }));
  return { step, volumes: renamed, imagePullSecrets, pod, server };
}

/** The step of a backup job that makes the dump. */
export function dumpStep(volume: BackedUpVolume, dump: Dump) {
  const parts = serverStep(volume, dump, "save", (mount) => ({ ...mount, name: "config" }));
  const step: Step = {
    ...parts.step,
    variables: {
      DUMP_HOST: backupJobName(volume.name),
      DUMP_DISABLED: dump.isDisabled ? "yes" : undefined,
    },
  };
  const hasSubPath = step.mounts.some((one) => one.name === "config" && one.subPath !== undefined);
  return { ...parts, step, hasSubPath };
}

/** The step of the weekly check that loads the dump into a scratch folder, as the server's user. */
export function trialStep(volume: BackedUpVolume, dump: Dump) {
  // See `trial` in container/verify.sh.
  const parts = serverStep(volume, dump, "load", ({ mountPath, subPath = "" }) => ({
    name: "copies",
    mountPath,
    subPath: posix.join("trial/databases", subPath),
  }));
  const { fsGroup, ...ofPod } = parts.pod.securityContext ?? {};
  const { runAsUser, runAsGroup, runAsNonRoot } = { ...ofPod, ...parts.server.securityContext };
  const isRoot = runAsUser === undefined ? runAsNonRoot !== true : runAsUser === 0;
  // The job gets none of the app's privileges, such as its devices.
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"], ...(isRoot && { add: [...rootCapabilities, "SYS_CHROOT"] }) },
    ...(isRoot ? { runAsUser: 0, runAsNonRoot: false } : { runAsUser, runAsGroup }),
  };
  const step: Step = { ...parts.step, variables: {}, securityContext };
  return { ...parts, step, fsGroup };
}

/**
 * The Service through which a backup job reaches the database server, and the policies that allow
 * it.
 */
export function renderDumpAccess(settings: AppBackupSettings, volume: BackedUpVolume, dump: Dump) {
  const name = backupJobName(volume.name);
  const shared = metadata(settings, name, `Lets a backup make a dump of ${dump.spec.name}`);
  const job = { podSelector: { matchLabels: selectorLabels({ name, partOf: sharedName }) } };
  const server = { podSelector: { matchLabels: selectorLabels(dump.spec) } };
  const to = dump.address === undefined ? server : { ipBlock: { cidr: `${dump.address}/32` } };
  return {
    service: {
      metadata: { ...shared, annotations: { ...shared.annotations, ...unawaited } },
      spec: {
        clusterIP: "None",
        // A server in a sidecar must be reachable even while its app keeps the pod from being
        // ready.
        publishNotReadyAddresses: true,
        selector: selectorLabels(dump.spec),
      },
    } satisfies core.v1.Service,
    policies: [
      {
        metadata: { ...shared, name: `${name}.out` },
        spec: { ...job, policyTypes: ["Egress"], egress: [toClusterDns, { to: [to] }] },
      },
      {
        metadata: { ...shared, name: `${name}.in` },
        spec: { ...server, policyTypes: ["Ingress"], ingress: [{ from: [job] }] },
      },
    ] satisfies networking.v1.NetworkPolicy[],
  };
}

/**
 * Adds the init containers that load restored dumps before the app's database servers start. They
 * mount their scripts from the backups' ConfigMap, so that a new script restarts no database.
 */
export function withLoaders(app: AppSpec, backedUp: readonly BackedUpVolume[]): AppSpec {
  const dumps = backedUp.flatMap(({ dump }) => (dump?.spec.name === app.name ? dump : []));
  if (dumps.length === 0) return app;
  const volume = { name: "dump-scripts", configMap: { name: sharedName } };
  const scripts = { name: volume.name, mountPath: "/bramble-scripts", readOnly: true };
  const loaders = dumps.map((dump): core.v1.Container => {
    const { server } = serverIn(app, dump);
    return {
      name: `load-dump-${dump.container}`,
      image: server.image,
      imagePullPolicy: server.imagePullPolicy,
      command: ["sh", `${scripts.mountPath}/dump.sh`, "load", ...dump.load],
      env: [...(server.env ?? []), ...variablesOf(dump.variables)],
      envFrom: server.envFrom,
      resources: server.resources,
      terminationMessagePolicy: "FallbackToLogsOnError",
      securityContext: server.securityContext,
      volumeMounts: [...(server.volumeMounts ?? []), scripts],
    };
  });
  const others = app.pod?.initContainers ?? [];
  const beforeSidecars = others.filter(({ restartPolicy }) => restartPolicy === undefined).length;
  return {
    ...app,
    volumes: [...(app.volumes ?? []), { volume }],
    pod: { ...app.pod, initContainers: others.toSpliced(beforeSidecars, 0, ...loaders) },
  };
}
