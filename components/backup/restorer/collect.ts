// Follows the Job that restores a volume or a database, and records how it has ended.
import { endOf, type Outcome, podOf } from "./jobs.ts";
import { setField } from "./ledger.ts";
import { isDatabaseTag } from "./objects.ts";
import { type Database, type Job, statusesOf } from "../../cluster/kinds.ts";
import { deleteJob, isDeleted, isOwn, resultOf } from "./ownJobs.ts";
import { annotate, pause, type Round } from "./round.ts";

/** @param database CloudNativePG's object, if that waits for this Job. */
export async function collectRestore(
  round: Round,
  job: Job,
  tag: string,
  database: Database | undefined,
): Promise<void> {
  // A command may be about to put its own Job in the place of this one.
  if (!isDeleted(round, job)) pause(round, `data/${tag}`);
  const end = endOf(job);
  if (end === undefined) return checkStart(round, job, tag);
  const outcome = resultOf(round, job);
  if (outcome === undefined) return;
  if (isOwn(job)) {
    const at = new Date(round.now).toISOString();
    recordOutcome(round, tag, outcome, at);
    // Without a change, CloudNativePG would look again only after 30 seconds.
    if (database) await annotate(round, "databases", database, { "bramble.dev/filled": at });
    await deleteJob(round, job);
  } else if (round.now - Date.parse(end.lastTransitionTime ?? "") > 60_000) {
    // A command deletes its own Job, so the command that made this one was interrupted.
    await deleteJob(round, job);
  }
}

/** Reports a Job that has not started after two minutes, and deletes the restorer's own after ten. */
async function checkStart(round: Round, job: Job, tag: string): Promise<void> {
  const { name, namespace, creationTimestamp = "" } = job.metadata;
  const minutes = (round.now - Date.parse(creationTimestamp)) / 60_000;
  if (minutes < 2) return;
  const pod = podOf(job, round.pods);
  const hasStarted = pod && statusesOf(pod).some(({ state }) => state.running ?? state.terminated);
  const object = pod ? `pod/${pod.metadata.name}` : `job/${name}`;
  const problem = `its restore does not start: see kubectl -n ${namespace} describe ${object}`;
  setField(round.ledger, tag, "waits", hasStarted ? undefined : problem);
  // The destination or the node may have changed, and the next Job gets the current ones.
  if (!hasStarted && minutes > 10 && isOwn(job)) await deleteJob(round, job);
}

function recordOutcome(round: Round, tag: string, outcome: Outcome, at: string): void {
  const { ledger } = round;
  const { result, time, notes } = outcome;
  const hasFailed = result === "failed";
  console.log(`${tag}: ${[result, time, ...notes].join(" ")}`);
  if (result === "restored" || result === "kept")
    setField(ledger, tag, "restored", { ...outcome, at });
  if (!hasFailed && isDatabaseTag(tag)) setField(ledger, tag, "compared", true);
  setField(ledger, tag, "waits", hasFailed ? notes.join() : undefined);
  pause(round, `data/${tag}`, { hasFailed });
}
