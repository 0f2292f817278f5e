import { setTimeout as sleep } from "node:timers/promises";
import { type Kubectl, listObjects, type StoredObject } from "./kubectl";
import { closedGates, type Pod, statusesOf } from "../../components/backup/restorer/objects.ts";

const pollMilliseconds = 1000;

function ended(job: StoredObject): "Complete" | "Failed" | undefined {
  const conditions = (job.status?.["conditions"] ?? []) as { type: string; status: string }[];
  const found = conditions.find(
    ({ type, status }) => status === "True" && (type === "Complete" || type === "Failed"),
  );
  return found?.type as "Complete" | "Failed" | undefined;
}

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
 * @returns its logs.
 * @throws Error with its logs if it fails or times out.
 */
export async function awaitJob(
  kubectl: Kubectl,
  namespace: string,
  job: string,
  timeoutSeconds: number,
  isEnough: (job: StoredObject) => boolean = () => false,
): Promise<string> {
  const until = Date.now() + timeoutSeconds * 1000;
  let startedBy = Date.now() + startSeconds * 1000;
  for (;;) {
    const text = await kubectl(["get", "job", job, "--namespace", namespace, "--output", "json"]);
    const found = JSON.parse(text) as StoredObject;
    const outcome = ended(found);
    if (outcome === "Complete" || isEnough(found)) return saidBy(kubectl, namespace, job);
    if (outcome === "Failed" || Date.now() > until) {
      const said = (await saidBy(kubectl, namespace, job)).trim();
      const why = outcome === "Failed" ? "failed" : `has not ended in ${String(timeoutSeconds)} s`;
      const look = `kubectl describe job/${job} --namespace ${namespace}`;
      throw new Error(`job ${job} ${why}: ${said === "" ? `see ${look}` : said}`);
    }
    if (Date.now() > startedBy) {
      startedBy = Infinity;
      const why = await whyIdle(kubectl, namespace, job);
      if (why !== undefined) throw new Error(`job ${job} does not start: ${why}`);
    }
    await sleep(pollMilliseconds);
  }
}

/** The newest pod of a job. */
export async function podOfJob(
  kubectl: Kubectl,
  namespace: string,
  job: string,
): Promise<Pod | undefined> {
  const which = ["--selector", `job-name=${job}`, "--sort-by", ".metadata.creationTimestamp"];
  const text = await kubectl([
    "get",
    "pods",
    "--namespace",
    namespace,
    ...which,
    "--output",
    "json",
  ]);
  return (JSON.parse(text) as { items: Pod[] }).items.at(-1);
}

/** Why a job has no pod at work, such as a volume on a dead host; undefined if it has one. */
async function whyIdle(
  kubectl: Kubectl,
  namespace: string,
  job: string,
): Promise<string | undefined> {
  const pod = await podOfJob(kubectl, namespace, job);
  if (pod && statusesOf(pod).some(({ state }) => state.running ?? state.terminated))
    return undefined;
  return pod?.status.conditions?.findLast(({ message }) => message)?.message ?? "it has no pod";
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
): Promise<string> {
  const from = `--from=cronjob/${cronJob}`;
  await kubectl(["create", "job", name, from, "--namespace", namespace]);
  return awaitJob(kubectl, namespace, name, timeoutSeconds);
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
  const until = Date.now() + leavePatienceSeconds * 1000;
  for (;;) {
    const left = (await listObjects<Pod>(kubectl, "pods", namespace)).filter(
      ({ metadata, status }) =>
        Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value) &&
        !["Succeeded", "Failed"].includes(status.phase ?? ""),
    );
    // The run of a scheduled app that waits for its data would never end, and touches nothing.
    const pod = left.find((one) => !closedGates(one).some(({ isRunning }) => isRunning));
    if (pod === undefined) return;
    if (Date.now() > until) {
      throw new Error(`pod ${pod.metadata.name} has not ended: see why, and repeat`);
    }
    await sleep(pollMilliseconds);
  }
}
