import { checksum } from "../../shared/checksum.ts";
import {
  type Container,
  type CronJob,
  type Job,
  type Pod,
  type PodSpec,
  statusesOf,
  type Stored,
  variableOf,
} from "../../cluster/kinds.ts";

/** See container/restic.sh. `create` makes an empty database unless there is one. */
export type Action =
  | "safety"
  | "checkpoint"
  | "fill"
  | "compare"
  | "restore"
  | "empty"
  | "emptied"
  | "create"
  | "settle"
  | "list"
  | "sync"
  | "backups"
  | "owned"
  | "forget"
  | "hold";

/** Name of the job that tries the backups of a namespace. */
export const verifyJobName = "app-configs-verify";

/** Annotation of that job that changes with the places, their password, or a host's disk. */
export const destinationAnnotation = "bramble.dev/destination";

/** Annotation of a backup's CronJob: the app whose data it saves. */
export const appAnnotation = "bramble.dev/app";

/** Annotation of its pods, which the restorer sets: the version of that app that ran last. */
export const versionAnnotation = "bramble.dev/app-version";

export const actionLabel = "bramble.dev/action";

export const isOfBackups = ({ metadata }: Stored): boolean =>
  metadata.labels?.["app.kubernetes.io/part-of"] === "app-backups";

/** Former NFS exports are mounted below it, each under the name of its claim. */
export const formerExports = "/former/";

export const stepsOf = ({ initContainers = [], containers }: PodSpec) => [
  ...initContainers,
  ...containers,
];

export const templateOf = ({ spec }: CronJob): PodSpec => spec.jobTemplate.spec.template.spec;

/** The tag of the backups that a pod of a backup job works on. */
export function tagOf(pod: PodSpec): string | undefined {
  const restic = stepsOf(pod).find(({ name }) => name === "restic");
  return restic && variableOf(restic, "TAG");
}

/** A Job's name may have 63 characters, and a CronJob adds the start time to its own name. */
const longestName = 50;

/** Name of the job that backs up a volume or a database. */
export function backupJobName(dataName: string): string {
  const name = `backup-${dataName}`;
  if (name.length <= longestName) return name;
  return `${name.slice(0, longestName - 9)}-${checksum({ name }).slice(0, 8)}`;
}

/** One name for all that changes a volume or a database, so that no two do so at once. */
export const restoreJobName = (backup: string): string => backup.replace("backup-", "restore-");

/** The actions that work on the backups of all apps, and on no volume or database. */
const overall: readonly Action[] = ["list", "sync", "backups", "owned", "forget", "hold"];

function stepsFor(action: Action, steps: readonly Container[]): Container[] {
  const named = (...names: string[]) =>
    names.flatMap((name) => steps.filter((one) => one.name === name));
  // Files at rest need no step that copies their databases.
  if (action === "checkpoint" || action === "safety") return named("postgres", "mariadb", "restic");
  if (overall.includes(action) || action === "emptied") return named("restic");
  const both = named("restic", "postgres", "mariadb");
  return action === "create" || action === "empty" ? both.slice(-1) : both;
}

/**
 * A Job that does something else with the volumes, users and keys of a backup job.
 *
 * @param more variables for its steps, and the node that has the volume.
 */
export function jobFrom(
  cronJob: CronJob,
  action: Action,
  {
    nodeName,
    variables = {},
  }: { nodeName?: string | undefined; variables?: Record<string, string> } = {},
) {
  const { namespace, name: from } = cronJob.metadata;
  const name = from === verifyJobName ? `backups-${action}` : restoreJobName(from);
  const labels = {
    ...cronJob.metadata.labels,
    "app.kubernetes.io/name": name,
    [actionLabel]: action,
  };
  const own = Object.entries({ ...variables, ACTION: action }).map(([key, value]) => ({
    name: key,
    value,
  }));
  const pod = templateOf(cronJob);
  const { annotations } = cronJob.spec.jobTemplate.spec.template.metadata ?? {};
  // Only jobs that read backups mount them, so that no backup hangs when such a server is switched off.
  const formerClaims = (step: Container) =>
    (["fill", "compare", "restore", ...overall].includes(action)
      ? (variableOf(step, "FORMER") ?? "")
      : ""
    )
      .split(" ")
      .flatMap((one) => (one.startsWith(formerExports) ? (one.split("/")[2] ?? []) : []));
  const steps = stepsFor(action, stepsOf(pod)).map((step) => ({
    ...step,
    env: [
      ...(step.env ?? []).filter((one) => !own.some((given) => given.name === one.name)),
      ...own,
    ],
    volumeMounts: [
      ...(step.volumeMounts ?? [])
        .filter((one) => action !== "create" || one.name !== "repository")
        .filter((one) => action !== "emptied" || one.name !== "config")
        .map((one) => (one.name === "config" ? { ...one, readOnly: false } : one)),
      ...formerClaims(step).map((claim) => ({ name: claim, mountPath: formerExports + claim })),
    ],
  }));
  // Without the others, a step that needs no destination also starts while an NFS server is away.
  const isMounted = ({ name: volume }: { name: string }) =>
    steps.some(({ volumeMounts }) => volumeMounts.some((one) => one.name === volume));
  const spec = {
    ...pod,
    nodeName,
    ...(nodeName !== undefined && { nodeSelector: undefined }),
    affinity: undefined,
    volumes: [
      ...(pod.volumes ?? []).filter(isMounted),
      ...steps
        .flatMap(formerClaims)
        .map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
    ],
    initContainers: steps.slice(0, -1),
    containers: steps.slice(-1),
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace, labels },
    spec: {
      backoffLimit: 0,
      // See `backupJobSeconds` in settings.ts.
      activeDeadlineSeconds: ["list", "emptied", "backups", "owned"].includes(action)
        ? 180
        : 90 * 24 * 3600,
      ttlSecondsAfterFinished: 3600,
      template: { metadata: { labels, ...(annotations && { annotations }) }, spec },
    },
  };
}

/** The newest backup of a tag; see `save_as` in container/save.sh. */
export interface Head {
  readonly generation: number;
  /** The repositories that have it. */
  readonly places: readonly string[];
}

/** How the steps of a job ended. `kept`: the data that was there is not older than the backup. */
export interface Outcome extends Partial<Head> {
  readonly result: "saved" | "restored" | "kept" | "lost" | "empty" | "unchanged" | "failed";
  /** Of the backup; empty if there is none. */
  readonly time: string;
  readonly notes: readonly string[];
  /** The backup lacks files that could not be read. The notes name them. */
  readonly isIncomplete?: boolean;
}

/** A fill, and when it ended. */
export interface Restored extends Outcome {
  readonly at: string;
}

export const failed = (why: string): Outcome => ({ result: "failed", time: "", notes: [why] });

/** Why a step has ended without a message of its own. `reason` is the word of Kubernetes. */
function causeOf({ spec }: Pod, step: string, reason: string, exitCode = 0): string {
  const host = spec.nodeName ?? "its host";
  // containerd says the first of a container that is gone after a boot, and the kubelet the second.
  if (reason === "Unknown") return `the job was cut off, because ${host} lost power or restarted`;
  if (reason === "ContainerStatusUnknown")
    return `the job was cut off, because ${host} restarted or removed its pod`;
  if (reason === "Error" && [137, 143].includes(exitCode))
    return `the job was stopped from outside, as by a shutdown of ${host}`;
  return `${step}: ${reason}`;
}

export function outcomeOf(pod: Pod): Outcome {
  let outcome: Outcome = { result: "empty", time: "", notes: [] };
  for (const { name, state } of statusesOf(pod)) {
    const { exitCode, reason = "it did not start", message = "" } = state.terminated ?? {};
    // A backup that reached only one keeper fails, and tells its time all the same.
    if (exitCode !== 0 && !message.startsWith('{"result":"failed"')) {
      const last = message
        .trim()
        .split("\n")
        .findLast((line) => !line.startsWith("progress: "));
      return failed(last && reason === "Error" ? last : causeOf(pod, name ?? "", reason, exitCode));
    }
    const told = JSON.parse(message || "{}") as Partial<Outcome>;
    outcome = { ...outcome, ...told, notes: [...outcome.notes, ...(told.notes ?? [])] };
  }
  return outcome;
}

/** Whether a reboot or a signal has ended a pod's work at a point that nobody knows. */
export const wasCutOff = (pod: Pod): boolean =>
  statusesOf(pod).some(({ state }) => (state.terminated?.exitCode ?? 0) > 128);

export const podOf = ({ metadata }: Job, pods: readonly Pod[]): Pod | undefined =>
  pods.find((pod) => pod.metadata.labels?.["batch.kubernetes.io/controller-uid"] === metadata.uid);

/** The condition with which a Job has ended. */
export const endOf = ({ status }: Job) =>
  status?.conditions?.find(
    ({ type, status: is }) => is === "True" && (type === "Complete" || type === "Failed"),
  );
