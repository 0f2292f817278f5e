import type { Api } from "../../cluster/client.ts";
import { setAppVersion } from "./cronJobs.ts";
import { retryNewRoles } from "./databases.ts";
import { destinationAnnotation, endOf, tagOf, templateOf, verifyJobName } from "./jobs.ts";
import { draftOf, saveLedger } from "./ledger.ts";
import { listBackups } from "./listing.ts";
import { recordBackups } from "./newest.ts";
import { isOwn } from "./ownJobs.ts";
import { provideData } from "./provide.ts";
import type { Memory, Round, Seen } from "./round.ts";
import { unstartedEnder } from "./unstarted.ts";

export { mostJobs } from "./ownJobs.ts";
export type { Listing, Seen } from "./round.ts";
export { judge } from "./verdict.ts";

/** Returns the function that starts a Job for whatever waits for its data, and lets new apps start. */
export function reconciler(api: Api, home: string): (seen: Seen) => Promise<void> {
  const memory: Memory = {
    inquiry: { destination: "" },
    pauses: new Map(),
    deletedJobs: new Set(),
  };
  const endUnstarted = unstartedEnder(api);
  return async (seen) => {
    await endUnstarted(seen).catch(console.error);
    const runningJobs = seen.jobs.filter((job) => isOwn(job) && !endOf(job)).length;
    return runRound({ ...seen, api, memory, ledger: draftOf(seen.ledger), runningJobs }, home);
  };
}

async function runRound(round: Round, home: string): Promise<void> {
  const { api, memory, ledger, cronJobs } = round;
  const verify = cronJobs.find(({ metadata }) => metadata.name === verifyJobName);
  const destination = verify?.metadata.annotations?.[destinationAnnotation];
  // The answers of an earlier destination no longer count.
  if (destination !== undefined && destination !== memory.inquiry.destination)
    memory.inquiry = { destination };
  // Nor does a listing from before backups were deleted.
  if (ledger.data["forgotten"] !== memory.forgotten) {
    memory.forgotten = ledger.data["forgotten"];
    memory.inquiry = { destination: memory.inquiry.destination, isSynced: memory.inquiry.isSynced };
  }

  recordBackups(round);
  const needsListing = await reconcileEach(round);
  await saveLedger(api, home, ledger);
  if (verify && destination !== undefined) await listBackups(round, verify, needsListing);
  await retryNewRoles(round);
}

/**
 * Looks after each volume and database. An error is only logged, so that one app cannot hold up the
 * others. A later round tries again.
 *
 * @returns whether one of them waits for an answer of the destination.
 */
async function reconcileEach(round: Round): Promise<boolean> {
  let needsListing = false;
  for (const cronJob of round.cronJobs) {
    const tag = tagOf(templateOf(cronJob));
    if (tag !== undefined) {
      const verdict = await provideData(round, cronJob, tag).catch(console.error);
      needsListing ||= verdict === "unknown";
    }
    await setAppVersion(round, cronJob).catch(console.error);
  }
  return needsListing;
}
