// Asks the places of the destination which backups they have.
import { actionLabel, endOf, type Outcome, podOf } from "./jobs.ts";
import { type CronJob, type Job, pathOf } from "../../cluster/kinds.ts";
import { deleteJob, isDeleted, jobNamed, resultOf, startJob } from "./ownJobs.ts";
import { isPaused, type Listing, pause, type Round } from "./round.ts";

/**
 * Lists the backups until all places have answered. Then it syncs the places once, and lists again
 * to learn where the backups are now.
 *
 * @param verify the CronJob from which these Jobs are made.
 * @param isNeeded an app waits for the answer.
 */
export async function listBackups(round: Round, verify: CronJob, isNeeded: boolean): Promise<void> {
  const { inquiry } = round.memory;
  const sync = syncJob(round, verify);
  if (sync && endOf(sync) && !isDeleted(round, sync)) {
    inquiry.due = 0;
    await deleteJob(round, sync);
  }
  const jobs = round.jobs.filter(({ metadata }) => metadata.labels?.[actionLabel] === "list");
  const isDue = isNeeded || (inquiry.due ?? 0) <= round.now;
  if (jobs.length === 0 && isDue && !isPaused(round, "list")) await startListing(round, verify);
  for (const job of jobs) {
    const outcome = resultOf(round, job);
    // Any other Job may have asked an earlier destination.
    if (job.metadata.uid !== inquiry.job) await deleteJob(round, job);
    else if (outcome !== undefined) {
      const { problem, states } = await collectListing(round, job, outcome);
      if (problem === "" && states.includes("open")) await syncOnce(round, verify);
    }
  }
}

const syncJob = (round: Round, verify: CronJob) =>
  jobNamed(round, verify.metadata.namespace, "backups-sync");

async function startListing(round: Round, verify: CronJob): Promise<void> {
  pause(round, "list");
  const created = JSON.parse((await startJob(round, verify, "list")) ?? "{}") as Partial<Job>;
  round.memory.inquiry.job = created.metadata?.uid ?? "";
}

/** Keeps the answer of a Job. An incomplete answer is asked for again after ten minutes. */
async function collectListing(round: Round, job: Job, outcome: Outcome): Promise<Listing> {
  const { inquiry } = round.memory;
  const listing = await readListing(round, job, outcome);
  inquiry.listing = listing;
  await deleteJob(round, job);
  const hasFailed = listing.problem !== "";
  pause(round, "list", { hasFailed });
  inquiry.due = hasFailed ? round.now + 600_000 : Infinity;
  return listing;
}

async function readListing(
  { api, pods }: Round,
  job: Job,
  { result, notes }: Outcome,
): Promise<Listing> {
  const path = pathOf("pods", job.metadata.namespace, podOf(job, pods)?.metadata.name);
  const log = result === "failed" ? undefined : await api(`${path}/log?tailLines=1`);
  if (log !== undefined) return JSON.parse(log) as Listing;
  const problem = `the destination cannot be asked: ${notes.join()}`;
  return { newest: {}, states: ["away"], problem };
}

async function syncOnce(round: Round, verify: CronJob): Promise<void> {
  const { inquiry } = round.memory;
  if (inquiry.isSynced) return;
  const earlier = syncJob(round, verify);
  if (earlier) await deleteJob(round, earlier);
  await startJob(round, verify, "sync");
  inquiry.isSynced = true;
}
