import type { batch } from "@pulumi/kubernetes/types/output";
import { type Api, list, read } from "./api";
import { deadHost } from "./nodes";
import { isTrue, type StoredObject } from "./objects";
import { fixFor } from "./rollout/fixes";
import { containersOf, diagnose, type Pod } from "./rollout/pods";
import { until, type Wait, type Watch } from "./waiting";

export type Job = StoredObject<batch.v1.Job>;

/** A Job that is waited for. */
export interface AwaitedJob {
  readonly namespace: string;
  readonly name: string;
  /** What it does, for the user who waits. Default: its name. */
  readonly what?: string | undefined;
  /** For how long it may work. */
  readonly seconds: number;
  /** For how long its pod may be missing, and be pending without a reason. Default: ten minutes. */
  readonly podSeconds?: number;
  readonly startSeconds?: number;
  /** The hosts that have its data. It cannot succeed if all are down. */
  readonly hosts?: readonly string[];
  /** Whether to stop waiting earlier. */
  readonly isEnough?: ((job: Job) => boolean) | undefined;
}

/** How the wait for a Job has ended. */
export interface JobEnd {
  /** `unknown`: its pod has started and not ended, and may still work or have done half. */
  readonly state: "complete" | "failed" | "idle" | "unknown";
  /** What follows `job <name>` in an error; empty if it is complete. */
  readonly problem: string;
  /** Its newest pod. */
  readonly pod: Pod | undefined;
}

/** Whether a pod will free its memory: it is on its way out, or belongs to another job. */
const willEnd = ({ metadata, spec, status }: Pod): boolean =>
  metadata?.deletionTimestamp !== undefined ||
  (status?.phase === "Running" && spec?.restartPolicy !== "Always");

/** What `pulumi up` would say of a pod that is not ready. */
export async function troubleWith(api: Api, pod: Pod) {
  const path = `/api/v1/namespaces/${pod.metadata?.namespace ?? ""}/pods`;
  const others = pod.spec?.nodeName ? [] : await list<Pod>(api, path);
  return diagnose(api, pod, others.some(willEnd));
}

export function notStarting({ line, patience }: Wait, subject = ""): Wait {
  const fix = fixFor([line]);
  return { line: `${subject}does not start: ${line}${fix ? `\n→ ${fix}` : ""}`, patience };
}

async function newestPod(api: Api, { namespace, name }: AwaitedJob, job: Job) {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=job-name%3D${name}`;
  const madeAt = ({ metadata }: Pod) => metadata?.creationTimestamp ?? "";
  // The pod of an earlier Job of this name may still be there.
  return (await list<Pod>(api, path))
    .filter((pod) => pod.metadata?.labels?.[uidLabel] === job.metadata.uid)
    .sort((one, other) => madeAt(one).localeCompare(madeAt(other)))
    .at(-1);
}

const uidLabel = "batch.kubernetes.io/controller-uid";

/** A Job's conditions follow its only pod seconds later, and an app may be down meanwhile. */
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
  } = awaited;
  let end: JobEnd = { state: "unknown", problem: "", pod: undefined };
  let nodesReadAt = -Infinity;
  const look = async (): Promise<Wait[]> => {
    const job = await read<Job>(api, `/apis/batch/v1/namespaces/${namespace}/jobs/${name}`);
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
    const isAtWork = containersOf(pod ?? {}).some(({ state }) => state.running ?? state.terminated);
    end = { state: isAtWork ? "unknown" : "idle", problem: "", pod };
    if (clock.now() - nodesReadAt >= 5000) {
      const dead = await deadHost(api, hosts, [pod?.spec?.nodeName]);
      if (dead) {
        // A host that has died reports nothing more, so its pod may have begun.
        const state = pod?.spec?.nodeName ? "unknown" : end.state;
        end = { state, problem: `cannot end: ${dead}`, pod };
        return [];
      }
      nodesReadAt = clock.now();
    }
    const slow = { line: `has not ended in ${seconds} s`, patience: seconds };
    const trouble = pod && (await troubleWith(api, pod));
    // What follows from a container that has ended is for the Job to decide.
    if (trouble && !trouble.ended) return [notStarting(trouble), slow];
    if (isAtWork) return [slow];
    const said = pod?.status?.conditions?.findLast(({ message }) => message)?.message;
    const line = said ?? (pod ? "its pod is pending" : "it has no pod");
    return [notStarting({ line, patience: pod ? startSeconds : podSeconds }), slow];
  };
  const late = await until(watch, `whether ${awaited.what ?? `job ${name}`} succeeds`, look).catch(
    (error: unknown) => (error as Error).message,
  );
  return late === undefined ? end : { ...end, problem: late };
}
