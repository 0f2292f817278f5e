import { awaitJob, type JobEnd, NotCreated, withJob } from "../cluster/jobs";
import { evictionOf, patience } from "../cluster/rollout/pods";
import type { Watch } from "../cluster/waiting";
import { actionLabel, failed, type Outcome, outcomeOf, tagOf, wasCutOff } from "./restorer/jobs.ts";
import { isDatabaseTag } from "./restorer/objects.ts";
import { type Job, type Pod, type PodSpec, statusesOf } from "../cluster/kinds.ts";
import { mostJobs } from "./restorer/reconcile.ts";
import { backupJobSeconds } from "./settings";

/** How a Job has ended. `isLost`: it was cut off, so nobody knows how much it has changed. */
export type JobOutcome = Outcome & { readonly isLost?: boolean };

/**
 * What a Job does, by its action. The Job's own name, `restore-<data>`, misleads when it makes a
 * backup. All actions share that name so that Kubernetes lets only one of them work on a volume or
 * database at a time, and the restorer looks for it.
 */
const verbs: Readonly<Record<string, string>> = {
  checkpoint: "backing up",
  safety: "backing up",
  compare: "checking",
  restore: "restoring",
  empty: "emptying",
};

type NewJob = Omit<Job, "spec"> & {
  readonly spec: { readonly template: { readonly spec: PodSpec } };
};

/** The progress line of a Job, such as "backing up the database of notes". */
function doingOf({ metadata: { name, labels, annotations }, spec }: NewJob): string {
  if (annotations?.["description"]) return annotations["description"];
  const [action = "checkpoint", tag] = [labels?.[actionLabel], tagOf(spec.template.spec)];
  if (action === "pull") return `pulling the images of ${name.replace("pull-", "")}`;
  const verb = verbs[action];
  if (verb === undefined || tag === undefined) return `waiting for job ${name}`;
  return isDatabaseTag(tag)
    ? `${verb} the database of ${tag.replace(/^\w+-/, "")}`
    : `${verb} the volume ${tag.replace(/^(releases\.)?[^.]*\./, "")}`;
}

/**
 * Runs a Job of the backups to its end, and deletes it unless it is a regular backup.
 *
 * @param hosts the hosts that have the Job's data. It fails at once if all are down.
 * @param confirm throws if the apps are no longer stopped for this run.
 */
export async function runJob(
  watch: Watch,
  job: NewJob,
  hosts: readonly string[] = [],
  confirm?: () => Promise<void>,
): Promise<JobOutcome> {
  const { namespace, name, labels } = job.metadata;
  const action = labels?.[actionLabel];
  // An existing Job is left from an interrupted run, unless the restorer is filling the data.
  const yieldsTo = ({ metadata }: Job) =>
    action === "checkpoint" && metadata.labels?.[actionLabel] === "fill"
      ? `job ${name} is restoring it`
      : undefined;
  // If this run loses the cluster or its apps, the Job stays for the restorer.
  let isKept = true;
  const work = async () => {
    const end = await awaitJob(watch, {
      doing: doingOf(job),
      namespace,
      name,
      hosts,
      seconds: backupJobSeconds,
      podSeconds: patience.away,
      // Kubernetes forgets the event of a pull after an hour, and the pod is then only pending.
      startSeconds: action === "pull" ? patience.pulling : patience.slow,
    });
    await confirm?.();
    // A regular backup stays, because the restorer reads its result from its pod.
    isKept = action === undefined && hasEnded(end);
    return outcomeAt(end, name, action);
  };
  return withJob(watch, job, work, { hosts, confirm, yieldsTo, isKept: () => isKept }).catch(
    (error: unknown) => {
      if (error instanceof NotCreated) return failed(error.message);
      throw error;
    },
  );
}

const hasEnded = ({ state }: JobEnd) => state === "complete" || state === "failed";

function outcomeAt(end: JobEnd, name: string, action: string | undefined): JobOutcome {
  const pod = end.pod as Pod | undefined;
  const eviction = pod && end.state === "failed" ? evictionOf(pod) : undefined;
  if (eviction !== undefined) return { ...failed(eviction), isLost: true };
  // A pod that its node has rejected has no container statuses.
  if (!hasEnded(end) || !pod || statusesOf(pod).length === 0)
    return { ...failed(`job ${name} ${end.problem}`), isLost: end.state === "unknown" };
  // A container that has ended was pulled, even if it failed because its image lacks `true`.
  const isPulled = action === "pull" && statusesOf(pod).every(({ state }) => state.terminated);
  return isPulled
    ? { result: "unchanged", time: "", notes: [] }
    : { ...outcomeOf(pod), ...(wasCutOff(pod) && { isLost: true }) };
}

/**
 * Works on several items at once: as many as the namespaces' quotas leave room for Jobs.
 * An error is thrown once all work has ended.
 */
export async function inParallel<T>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  for (const end of await Promise.allSettled(Array.from({ length: mostJobs }, worker)))
    if (end.status === "rejected") throw end.reason;
}

/**
 * Runs backup jobs in parallel, and reports the files that they could not read.
 *
 * @returns their outcomes, by tag.
 * @throws Error with the first failure, once all running jobs have ended.
 */
export async function runJobs<
  Data extends { readonly tag: string; readonly hosts: readonly string[] },
>(watch: Watch, items: readonly Data[], jobOf: (data: Data) => NewJob) {
  const outcomes = new Map<string, Outcome>();
  const failures: string[] = [];
  const work = async (data: Data) => {
    if (failures.length > 0) return;
    const outcome = await runJob(watch, jobOf(data), data.hosts);
    const line = `${data.tag}: ${outcome.notes.join("; ")}`;
    // A failed job that reports a time has reached one of the two keepers, which is enough here.
    if (outcome.result === "failed" && outcome.time === "") failures.push(line);
    else outcomes.set(data.tag, outcome);
    if (outcome.isIncomplete) watch.tell(line);
  };
  await inParallel(items, work);
  if (failures.length > 0) throw new Error(failures[0]);
  return outcomes;
}
