import type { batch } from "@pulumi/kubernetes/types/output";
import { type Job, pathOf, type Pod } from "../../../components/cluster/kinds.ts";
import {
  awaitJob as awaitEnd,
  notStarting,
  troubleWith,
  withJob,
} from "../../../components/cluster/jobs";
import { apiThrough } from "../../../components/cluster/kubectl";
import { isTrue, type StoredObject } from "../../../components/cluster/objects";
import { withoutProgress } from "../../../components/cluster/progress";
import { patience } from "../../../components/cluster/rollout/pods";
import { type Clock, realClock, waitUntil, type Watch } from "../../../components/cluster/waiting";
import { getObjects, type Kubectl } from "./kubectl";
import { read } from "../../../components/cluster/api";

/** A command's view of its cluster. Progress goes to standard error, beside the command's result. */
export const watchOf = (kubectl: Kubectl, clock = realClock): Watch => ({
  api: apiThrough(kubectl, { clock, tell: console.error }),
  clock,
  tell: console.error,
});

/** Returns the logs of a job's containers, as far as they are available. */
async function logsOf(kubectl: Kubectl, namespace: string, job: string): Promise<string> {
  // A container that never started has no logs. Still return the logs of the containers before it.
  const options = ["--all-containers", "--ignore-errors", "--tail", "40"];
  const args = ["logs", `job/${job}`, "--namespace", namespace, ...options];
  return kubectl(args).then(withoutProgress, () => "");
}

/**
 * Waits for a job to finish.
 *
 * @param isEnough ends the wait before the job finishes, once it returns true.
 * @returns its logs.
 * @throws Error with its logs if it fails or times out, or with the reason why it cannot end.
 */
export async function awaitJob(
  kubectl: Kubectl,
  namespace: string,
  name: string,
  seconds: number,
  isEnough?: (job: Job) => boolean,
  clock = realClock,
): Promise<string> {
  const { state, problem } = await awaitEnd(watchOf(kubectl, clock), {
    namespace,
    name,
    seconds,
    isEnough,
  });
  if (state === "idle") throw new Error(`job ${name} ${problem}`);
  const logs = await logsOf(kubectl, namespace, name);
  if (state === "complete") return logs;
  const more = `see kubectl describe job/${name} --namespace ${namespace}`;
  throw new Error(`job ${name} ${problem}: ${logs.trim() === "" ? more : logs.trim()}`);
}

/**
 * Waits until the containers are ready in a pod that a command has created.
 *
 * @param selector kubectl's option that selects the pod.
 * @throws Error with the reason why the pod does not start, or if the signal ends the wait.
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
  const obstacles = async () => {
    if (signal?.aborted) return [];
    const [pod] = await getObjects<Pod>(kubectl, "pods", "--namespace", namespace, selector);
    if (pod === undefined)
      return [{ line: `no pod matches ${selector}`, patience: patience.settling }];
    if (isTrue(pod, "ContainersReady")) return [];
    const trouble = await troubleWith(apiThrough(kubectl, { clock }), pod);
    const failed = { line: trouble?.line ?? "it has failed", patience: 0 };
    const waits = pod.status.phase === "Failed" ? [failed] : [trouble ?? slow, slow];
    return waits.map((wait) => notStarting(wait, `pod ${pod.metadata.name} `));
  };
  const [late] = await waitUntil(obstacles, clock);
  if (signal?.aborted) throw new Error("stopped");
  if (late) throw new Error(late.line);
}

/** Returns a job name that ends with the present time, to the second. */
export function freshName(base: string): string {
  const stamp = new Date()
    .toISOString()
    .replaceAll(/[^0-9]/g, "")
    .slice(2, 14);
  return `${base}-${stamp}`;
}

/** Runs a CronJob immediately and waits for the job to finish. The CronJob cleans it up. */
export async function runNow(
  kubectl: Kubectl,
  namespace: string,
  cronJob: string,
  timeoutSeconds: number,
  clock?: Clock,
): Promise<string> {
  const watch = watchOf(kubectl, clock);
  const owner = await read<StoredObject<batch.v1.CronJob>>(
    watch.api,
    pathOf("cronjobs", namespace, cronJob),
  );
  if (owner === undefined) throw new Error(`${namespace} has no CronJob ${cronJob}: run pulumi up`);
  const { metadata: { labels, annotations } = {}, spec = {} } = owner.spec?.jobTemplate ?? {};
  const name = freshName(cronJob);
  const metadata = {
    name,
    namespace,
    labels,
    annotations: { "cronjob.kubernetes.io/instantiate": "manual", ...annotations },
    ownerReferences: [
      {
        apiVersion: "batch/v1",
        kind: "CronJob",
        name: cronJob,
        uid: owner.metadata.uid,
        controller: true,
      },
    ],
  };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata, spec };
  const end = () => awaitJob(kubectl, namespace, name, timeoutSeconds, undefined, clock);
  const yieldsTo = () => `another command has just started job ${name}`;
  return withJob(watch, job, end, { yieldsTo, isKept: () => true });
}
