import type { batch } from "@pulumi/kubernetes/types/output";
import { closedGates, type Pod } from "../../components/backup/restorer/objects.ts";
import { apiThrough } from "../../components/cluster/kubectl";
import { hasLabels, isTrue, type StoredObject } from "../../components/cluster/objects";
import { fixFor } from "../../components/cluster/rollout/fixes";
import {
  containersOf,
  diagnose,
  patience,
  type Pod as AnyPod,
} from "../../components/cluster/rollout/pods";
import { type Clock, waitUntil, type Wait } from "../../components/cluster/waiting";
import { findObject, getObjects, type Kubectl, listObjects } from "./kubectl";
import { untilSolved } from "./until";

type Job = StoredObject<batch.v1.Job>;

/** Returns the logs of a job's containers, as far as they are available. */
async function saidBy(kubectl: Kubectl, namespace: string, job: string): Promise<string> {
  // A container that never started has no logs. Still return the logs of the containers before it.
  const which = ["--all-containers", "--ignore-errors", "--tail", "40"];
  const args = ["logs", `job/${job}`, "--namespace", namespace, ...which];
  return kubectl(args).catch(() => "");
}

/**
 * Waits for a job to finish.
 *
 * @param isEnough whether to stop waiting earlier.
 * @param obstacle tells why it cannot succeed, which ends the wait at once.
 * @returns its logs.
 * @throws Error with its logs if it fails or times out, or with the reason why it does not start.
 */
export async function awaitJob(
  kubectl: Kubectl,
  namespace: string,
  job: string,
  timeoutSeconds: number,
  isEnough: (job: Job) => boolean = () => false,
  clock?: Clock,
  obstacle?: () => Promise<string | undefined>,
): Promise<string> {
  const timeout = { line: `has not ended in ${timeoutSeconds} s`, patience: timeoutSeconds };
  let failure: string | undefined;
  const look = async () => {
    const found = await findObject<Job>(kubectl, "job", job, "--namespace", namespace);
    if (found === undefined) failure = "was deleted";
    else if (isTrue(found, "Failed")) failure = "failed";
    if (!found || failure || isTrue(found, "Complete") || isEnough(found)) return [];
    const line = await obstacle?.();
    if (line !== undefined) return [{ line, patience: 0 }];
    const idle = found.status?.ready ? undefined : await whyIdle(kubectl, namespace, job);
    return idle ? [notStarting(`job ${job}`, idle), timeout] : [timeout];
  };
  const [late] = await waitUntil(`the state of job ${job}`, look, clock);
  if (late && late.line !== timeout.line) throw new Error(late.line);
  const said = await saidBy(kubectl, namespace, job);
  const why = failure ?? late?.line;
  if (why === undefined) return said;
  const more = `see kubectl describe job/${job} --namespace ${namespace}`;
  throw new Error(`job ${job} ${why}: ${said.trim() === "" ? more : said.trim()}`);
}

/** The newest pod of a job. */
export async function podOfJob(
  kubectl: Kubectl,
  namespace: string,
  job: string,
): Promise<Pod | undefined> {
  const which = ["--selector", `job-name=${job}`, "--sort-by", ".metadata.creationTimestamp"];
  return (await getObjects<Pod>(kubectl, "pods", "--namespace", namespace, ...which)).at(-1);
}

/** Whether a pod will free its memory: it is on its way out, or belongs to another job. */
const willEnd = ({ metadata, spec, status }: AnyPod): boolean =>
  metadata?.deletionTimestamp !== undefined ||
  (status?.phase === "Running" && spec?.restartPolicy !== "Always");

/** What `pulumi up` would say of a pod that is not ready. */
async function troubleWith(kubectl: Kubectl, pod: Pod) {
  const { spec, metadata } = pod;
  const others = spec.nodeName ? [] : await listObjects<Pod>(kubectl, "pods", metadata.namespace);
  return diagnose(apiThrough(kubectl), pod, others.some(willEnd));
}

function notStarting(what: string, { line, patience }: Wait): Wait {
  const fix = fixFor([line]);
  return { line: `${what} does not start: ${line}${fix ? `\n→ ${fix}` : ""}`, patience };
}

/** Why a job has no pod at work, such as a volume on a dead host; undefined if it has one. */
async function whyIdle(
  kubectl: Kubectl,
  namespace: string,
  job: string,
): Promise<Wait | undefined> {
  const pod = await podOfJob(kubectl, namespace, job);
  const trouble = pod && (await troubleWith(kubectl, pod));
  // What follows from a container that has ended is for the Job to decide.
  if (trouble && !trouble.ended) return trouble;
  if (pod && containersOf(pod).some(({ state }) => state.running ?? state.terminated))
    return undefined;
  const said = pod?.status.conditions?.findLast(({ message }) => message)?.message;
  return { line: said ?? "it has no pod", patience: startSeconds };
}

/**
 * Waits until the containers of a command's own pod are ready.
 *
 * @param selector kubectl's option that selects the pod.
 * @throws Error with the reason why it does not start, or if the signal ends the wait.
 */
export async function awaitPod(
  kubectl: Kubectl,
  namespace: string,
  selector: string,
  { signal, clock }: { readonly signal?: AbortSignal; readonly clock?: Clock } = {},
): Promise<void> {
  const slow = {
    line: `it was not ready within ${patience.slow / 60} minutes`,
    patience: patience.slow,
  };
  const look = async () => {
    if (signal?.aborted) return [];
    const [pod] = await getObjects<Pod>(kubectl, "pods", "--namespace", namespace, selector);
    if (pod === undefined)
      return [{ line: `no pod matches ${selector}`, patience: patience.settling }];
    if (isTrue(pod, "ContainersReady")) return [];
    const trouble = await troubleWith(kubectl, pod);
    const failed = { line: trouble?.line ?? "it has failed", patience: 0 };
    const waits = pod.status.phase === "Failed" ? [failed] : [trouble ?? slow, slow];
    return waits.map((wait) => notStarting(`pod ${pod.metadata.name}`, wait));
  };
  const [late] = await waitUntil("the state of the pod", look, clock);
  if (signal?.aborted) throw new Error("stopped");
  if (late) throw new Error(late.line);
}

/** Time to pull the images. */
const startSeconds = 600;

/** Returns a unique job name. */
export function freshName(base: string, now: Date = new Date()): string {
  const stamp = now
    .toISOString()
    .replaceAll(/[^0-9]/g, "")
    .slice(2, 14);
  return `${base}-${stamp}`;
}

/** Runs a CronJob immediately and waits for the job to finish. */
export async function runNow(
  kubectl: Kubectl,
  namespace: string,
  cronJob: string,
  timeoutSeconds: number,
  name = freshName(cronJob),
  obstacle?: () => Promise<string | undefined>,
): Promise<string> {
  const line = await obstacle?.();
  if (line !== undefined) throw new Error(line);
  const from = `--from=cronjob/${cronJob}`;
  await kubectl(["create", "job", name, from, "--namespace", namespace]);
  return awaitJob(kubectl, namespace, name, timeoutSeconds, undefined, undefined, obstacle);
}

/**
 * Creates a job for as long as `work` takes. Left behind, its completed pod would block the deletion
 * of its PersistentVolumeClaims.
 */
export async function withJob<T>(
  kubectl: Kubectl,
  job: { readonly metadata: { readonly name: string; readonly namespace: string } },
  work: () => Promise<T>,
): Promise<T> {
  const { name, namespace } = job.metadata;
  await kubectl(["create", "--filename", "-"], JSON.stringify(job));
  try {
    return await work();
  } finally {
    await kubectl(["delete", "job", name, "--namespace", namespace]);
  }
}

const leavePatienceSeconds = 180;

/**
 * Waits until no pod of an app runs.
 *
 * @throws Error with one line if a pod still exists after 3 minutes.
 */
export async function awaitPodsGone(
  kubectl: Kubectl,
  namespace: string,
  app: string,
  labels: Readonly<Record<string, string>> = { "app.kubernetes.io/name": app },
): Promise<void> {
  await untilSolved(`whether ${app} has stopped`, leavePatienceSeconds, async () => {
    const pod = (await listObjects<Pod>(kubectl, "pods", namespace)).find(
      (one) =>
        hasLabels(one, labels) &&
        !["Succeeded", "Failed"].includes(one.status.phase ?? "") &&
        // The run of a scheduled app that waits for its data would never end, and touches nothing.
        !closedGates(one).some(({ isRunning }) => isRunning),
    );
    return pod && `pod ${pod.metadata.name} has not ended: see why, and repeat`;
  });
}
