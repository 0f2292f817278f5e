import { read } from "../../cluster/api";
import { awaitJob } from "../../cluster/jobs";
import { deadHost } from "../../cluster/nodes";
import { patience } from "../../cluster/rollout/pods";
import { until, type Watch } from "../../cluster/waiting";
import { actionLabel, failed, type Outcome, outcomeOf, stepsOf } from "../restorer/jobs.ts";
import {
  type Job,
  pathOf,
  type Pod,
  type PodSpec,
  statusesOf,
  variableOf,
} from "../restorer/objects.ts";
import { mostJobs } from "../restorer/reconcile.ts";
import { copySeconds } from "../settings";
import type { Data } from "./deployed";

/** `isLost`: the Job was cut off, so nobody knows how far it has come. */
export type Ended = Outcome & { readonly isLost?: boolean };

/** All Jobs on an app's data have one name, `restore-<data>`, which says little to a user. */
const purposes: Readonly<Record<string, string>> = {
  checkpoint: "the backup",
  safety: "the safety copy",
  restore: "the restore",
  pull: "the image download",
};

/**
 * Runs a Job, and removes it unless it is a regular backup.
 *
 * @param hosts those that have its data.
 */
export async function runJob(
  watch: Watch,
  job: Job,
  hosts: readonly string[] = [],
): Promise<Ended> {
  const { api } = watch;
  const { namespace, name, labels } = job.metadata;
  const action = labels?.[actionLabel];
  const path = pathOf("jobs", namespace, name);
  const remove = (how = "Background") => api(`${path}?propagationPolicy=${how}`, "DELETE");
  try {
    await until(watch, `whether job ${name} can start`, async () => {
      const dead = await deadHost(api, hosts);
      if (dead) return [{ line: dead, patience: -1 }];
      if ((await api(pathOf("jobs", namespace), "POST", job)) !== undefined) return [];
      // The other Job is left from an interrupted run, or is a fill. Only a backup waits for a fill.
      const other = await read<Job>(api, path);
      const isFill = other?.metadata.labels?.[actionLabel] === "fill";
      if (other && !(isFill && action === "checkpoint")) await remove("Foreground");
      return [{ line: `job ${name} is restoring it`, patience: patience.away }];
    });
  } catch (error) {
    return failed((error as Error).message);
  }
  // A download of images shows no progress.
  const startSeconds = action === "pull" ? 3600 : patience.slow;
  const purpose = purposes[action ?? "checkpoint"];
  const end = await awaitJob(watch, {
    what: purpose && `${purpose} in job ${name}`,
    namespace,
    name,
    hosts,
    seconds: copySeconds,
    podSeconds: patience.starting,
    startSeconds,
  });
  const hasEnded = end.state === "complete" || end.state === "failed";
  // The restorer reads the result of a regular backup from its pod. A Job that stays expires.
  if (action !== undefined || !hasEnded) await remove().catch(() => undefined);
  const pod = end.pod as Pod | undefined;
  // A pod that its node has refused has no containers.
  if (!hasEnded || !pod || statusesOf(pod).length === 0)
    return { ...failed(`job ${name} ${end.problem}`), isLost: end.state === "unknown" };
  // It does not matter whether a pulled image has the command.
  const isPulled = action === "pull" && statusesOf(pod).every(({ state }) => state.terminated);
  return isPulled ? { result: "unchanged", time: "", notes: [] } : outcomeOf(pod);
}

/**
 * Works on as many items at once as the quotas leave room for jobs.
 *
 * @param work tells whether it has succeeded, and must not throw.
 * @param isFirstAlone until it has succeeded once, it works on one item at a time.
 */
export async function sideBySide<T>(
  items: readonly T[],
  work: (item: T) => Promise<boolean>,
  isFirstAlone: boolean,
): Promise<void> {
  const queue = items.values();
  if (isFirstAlone) for (const item of queue) if (await work(item)) break;
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: mostJobs }, worker));
}

/**
 * Whether a job may have to make a repository in a bucket. Two such jobs at once would break it, since
 * a bucket has no folder to rename; see `create` in container/repository.sh.
 */
export function mayCreateBucket(pod: PodSpec): boolean {
  const restic = stepsOf(pod).find(({ name }) => name === "restic");
  const place = restic && variableOf(restic, "RESTIC_REPOSITORY");
  return place?.startsWith("s3:") === true && restic !== undefined && !variableOf(restic, "KEEPER");
}

/**
 * Runs backup jobs side by side, and tells which files they could not read.
 *
 * @returns their outcomes, by tag.
 * @throws Error with the first failure, once no job runs any more.
 */
export async function runJobs(
  watch: Watch,
  all: readonly Data[],
  jobOf: (data: Data) => Job & { readonly spec: { readonly template: { readonly spec: PodSpec } } },
) {
  const outcomes = new Map<string, Outcome>();
  const failures: string[] = [];
  const work = async (data: Data) => {
    if (failures.length > 0) return false;
    const outcome = await runJob(watch, jobOf(data), data.hosts);
    const line = `${data.tag}: ${outcome.notes.join("; ")}`;
    // With a time, one of the two keepers has it.
    if (outcome.result === "failed" && outcome.time === "") failures.push(line);
    else outcomes.set(data.tag, outcome);
    if (outcome.isIncomplete) watch.tell(line);
    return outcomes.has(data.tag);
  };
  await sideBySide(
    all,
    work,
    all.some((data) => mayCreateBucket(jobOf(data).spec.template.spec)),
  );
  if (failures.length > 0) throw new Error(failures[0]);
  return outcomes;
}
