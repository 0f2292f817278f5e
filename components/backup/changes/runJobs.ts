import { read } from "../../cluster/api";
import { awaitJob } from "../../cluster/jobs";
import { deadHost } from "../../cluster/nodes";
import { patience } from "../../cluster/rollout/pods";
import { until, type Watch } from "../../cluster/waiting";
import { actionLabel, failed, type Outcome, outcomeOf } from "../restorer/jobs.ts";
import { type Job, pathOf, type Pod, statusesOf } from "../restorer/objects.ts";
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
 * Runs backup jobs, as many at once as the quotas leave room for.
 *
 * @returns their outcomes, by tag.
 * @throws Error with the first failure, once no job runs any more.
 */
export async function runJobs(watch: Watch, all: readonly Data[], jobOf: (data: Data) => Job) {
  const outcomes = new Map<string, Outcome>();
  const [queue, failures] = [all.values(), new Array<string>()];
  const work = async () => {
    for (const data of queue) {
      if (failures.length > 0) return;
      const outcome = await runJob(watch, jobOf(data), data.hosts);
      // With a time, one of the two keepers has it.
      if (outcome.result !== "failed" || outcome.time !== "") outcomes.set(data.tag, outcome);
      else failures.push(`${data.tag}: ${outcome.notes.join("; ")}`);
    }
  };
  await Promise.all(Array.from({ length: mostJobs }, work));
  if (failures.length > 0) throw new Error(failures[0]);
  return outcomes;
}
