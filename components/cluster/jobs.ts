import { type Api, change, list, read } from "./api";
import { deadHost } from "./nodes";
import { isTrue } from "./objects";
import { showProgress } from "./progress";
import { fixFor } from "./rollout/fixes";
import { containersOf, diagnose, patience, type Pod } from "./rollout/pods";
import { timeoutOf, type Wait, type Watch } from "./waiting";
import { type Job, pathOf } from "./kinds.ts";

/** A Job to wait for, and the time limits of that wait. */
export interface AwaitedJob {
  readonly namespace: string;
  readonly name: string;
  /** What to print meanwhile, such as "backing up the database of notes". */
  readonly doing?: string | undefined;
  /** How long the Job may take. */
  readonly seconds: number;
  /**
   * How long the Job may have no pod (`podSeconds`), and how long its pod may be pending without a
   * known reason (`startSeconds`). Default: ten minutes each.
   */
  readonly podSeconds?: number;
  readonly startSeconds?: number;
  /** The hosts that have the Job's data. The wait ends if all of them are down. */
  readonly hosts?: readonly string[];
  /** Ends the wait early, as if the Job were complete. */
  readonly isEnough?: ((job: Job) => boolean) | undefined;
}

/** How the wait for a Job has ended. */
export interface JobEnd {
  /**
   * - `idle`: no container has started, so nothing has changed.
   * - `unknown`: the pod may have started, and may still be working or have done half of its work.
   */
  readonly state: "complete" | "failed" | "idle" | "unknown";
  /** The text that follows `job <name>` in an error message. Empty if the Job is complete. */
  readonly problem: string;
  /** Its newest pod. */
  readonly pod: Pod | undefined;
}

/** Whether a pod will soon free its memory: it is terminating, or belongs to a Job. */
const willEnd = ({ metadata, spec, status }: Pod): boolean =>
  metadata?.deletionTimestamp !== undefined ||
  (status?.phase === "Running" && spec?.restartPolicy !== "Always");

/** Why a pod is not ready, by the same diagnosis as in `pulumi up`. */
export async function troubleWith(api: Api, pod: Pod) {
  const path = `/api/v1/namespaces/${pod.metadata?.namespace ?? ""}/pods`;
  const others = pod.spec?.nodeName ? [] : await list<Pod>(api, path);
  return diagnose(api, pod, others.some(willEnd));
}

export function notStarting({ line, ...wait }: Wait, subject = ""): Wait {
  const fix = fixFor([line]);
  return { ...wait, line: `${subject}does not start: ${line}${fix ? `\n→ ${fix}` : ""}` };
}

async function newestPod(api: Api, { namespace, name }: AwaitedJob, job: Job) {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=job-name%3D${name}`;
  const createdAt = ({ metadata }: Pod) => metadata?.creationTimestamp ?? "";
  // The pod of an earlier Job of this name may still be there.
  return (await list<Pod>(api, path))
    .filter((pod) => pod.metadata?.labels?.[uidLabel] === job.metadata.uid)
    .sort((one, other) => createdAt(one).localeCompare(createdAt(other)))
    .at(-1);
}

const uidLabel = "batch.kubernetes.io/controller-uid";

/**
 * How a Job has ended. A Job without retries is judged by its pod: the Job's conditions follow
 * seconds later, and an app may be down meanwhile.
 */
function endOf(job: Job, pod: Pod | undefined): "complete" | "failed" | undefined {
  if (isTrue(job, "Complete")) return "complete";
  if (isTrue(job, "Failed")) return "failed";
  if (job.spec?.backoffLimit !== 0 || pod === undefined) return undefined;
  if (pod.status?.phase === "Failed") return "failed";
  const codes = containersOf(pod).map(({ state }) => state.terminated?.exitCode);
  if (codes.length === 0 || codes.includes(undefined)) return undefined;
  return codes.every((code) => code === 0) ? "complete" : "failed";
}

/** Waits until a Job has ended, or cannot: its pod does not start, or its host is dead. */
export async function awaitJob(watch: Watch, awaited: AwaitedJob): Promise<JobEnd> {
  const { api, clock } = watch;
  const {
    namespace,
    name,
    seconds,
    podSeconds = 600,
    startSeconds = 600,
    hosts = [],
    isEnough,
    doing = `waiting for job ${name}`,
  } = awaited;
  let end: JobEnd = { state: "unknown", problem: "", pod: undefined };
  let nodesReadAt = -Infinity;
  const poll = async (): Promise<Wait[]> => {
    const job = await read<Job>(api, pathOf("jobs", namespace, name));
    if (job === undefined) {
      end = { state: "unknown", problem: "was deleted", pod: undefined };
      return [];
    }
    const pod = await newestPod(api, awaited, job);
    const ended = isEnough?.(job) ? "complete" : endOf(job, pod);
    if (ended) {
      end = { state: ended, problem: ended === "failed" ? ended : "", pod };
      return [];
    }
    const hasStarted = containersOf(pod ?? {}).some(
      ({ state }) => state.running ?? state.terminated,
    );
    end = { state: hasStarted ? "unknown" : "idle", problem: "", pod };
    if (clock.now() - nodesReadAt >= 5000) {
      const dead = await deadHost(api, hosts, [pod?.spec?.nodeName]);
      if (dead) {
        // A dead host reports nothing, so a pod that was scheduled there may have started.
        const state = pod?.spec?.nodeName ? "unknown" : end.state;
        end = { state, problem: "", pod };
        return [{ line: `cannot end: ${dead}`, patience: -1 }];
      }
      nodesReadAt = clock.now();
    }
    if (pod) await showProgress(watch, pod, doing);
    const slow = { line: `has not ended in ${seconds} s`, patience: seconds };
    const trouble = pod && (await troubleWith(api, pod));
    // If a container has ended, the Job's controller decides whether to retry or to fail.
    if (trouble && !trouble.ended) return [notStarting(trouble), slow];
    if (hasStarted) return [slow];
    const reason = pod?.status?.conditions?.findLast(({ message }) => message)?.message;
    const line = reason ?? (pod ? "its pod is pending" : "it has no pod");
    return [notStarting({ line, patience: pod ? startSeconds : podSeconds }), slow];
  };
  const timedOut = await timeoutOf(watch, doing, poll);
  return timedOut === undefined ? end : { ...end, problem: timedOut };
}

/** A Job that has not been created, so it has changed nothing. */
export class NotCreated extends Error {}

export interface NewJob {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: object;
}

interface JobOptions {
  /** The hosts that have the Job's data. It is not created if all are down. */
  readonly hosts?: readonly string[];
  /**
   * Throws if the Job must not begin any more. A call may arrive minutes late, so the Job is created
   * suspended, and begins only after this has passed.
   */
  readonly confirm?: (() => Promise<void>) | undefined;
  /** Why an existing Job of the same name may finish first. Without a reason, it is deleted. */
  readonly yieldsTo?: (other: Job) => string | undefined;
  /** Whether the Job stays, now that the work with it has ended. */
  readonly isKept?: () => boolean;
}

const deleteJob = (api: Api, { metadata }: NewJob, propagation = "Background") =>
  api(
    `${pathOf("jobs", metadata.namespace, metadata.name)}?propagationPolicy=${propagation}`,
    "DELETE",
  );

async function startJob(watch: Watch, job: NewJob, { hosts = [], confirm, yieldsTo }: JobOptions) {
  const [{ api }, { namespace, name }] = [watch, job.metadata];
  const path = pathOf("jobs", namespace, name);
  const first = { ...job, spec: { ...job.spec, suspend: confirm !== undefined } };
  const obstacle = await timeoutOf(watch, `waiting for an earlier job ${name} to end`, async () => {
    const dead = await deadHost(api, hosts);
    if (dead) return [{ line: dead, patience: -1 }];
    const created = await api(pathOf("jobs", namespace), "POST", first);
    await confirm?.().catch(async (error: unknown) => {
      if (created) await deleteJob(api, job);
      throw error;
    });
    if (created) return [];
    const other = await read<Job>(api, path);
    const reason = other && yieldsTo?.(other);
    if (other && reason === undefined) await deleteJob(api, job, "Foreground");
    return [
      { line: reason ?? `job ${name} cannot be created in ${namespace}`, patience: patience.away },
    ];
  });
  if (obstacle !== undefined) throw new NotCreated(obstacle);
  if (confirm)
    await change<Job>(watch, path, (live) => ({ ...live, spec: { ...live.spec, suspend: false } }));
}

/**
 * Runs a Job: creates it, calls `work`, which waits for it or uses its pod, and deletes it. A completed
 * pod that is left behind would block the deletion of its PersistentVolumeClaims.
 *
 * @throws NotCreated with one line if its hosts are down, or if another Job keeps its name.
 */
export async function withJob<T>(
  watch: Watch,
  job: NewJob,
  work: () => Promise<T>,
  options: JobOptions = {},
): Promise<T> {
  await startJob(watch, job, options);
  try {
    return await work();
  } finally {
    // The result of the work matters more than a failed deletion, since the Job also has a TTL.
    if (!options.isKept?.())
      await deleteJob(watch.api, job).catch((error: unknown) => {
        const [{ namespace, name }, [why]] = [job.metadata, (error as Error).message.split("\n")];
        watch.tell(`job ${name} in ${namespace} stays until its TTL ends, because ${why}`);
      });
  }
}
