// Keeps the newest backup of each volume and database in the ledger.
import { actionLabel, type Head, outcomeOf, tagOf } from "./jobs.ts";
import { entryOf, madeIn, setField, setListed } from "./ledger.ts";
import { isDatabaseTag } from "./objects.ts";
import type { Round } from "./round.ts";

/** Records the backups that backup pods, runs of Pulumi and the last listing have reported. */
export function recordBackups(round: Round): void {
  const { ledger, pods, memory } = round;
  for (const pod of pods) {
    const tag = tagOf(pod.spec);
    const isRegular = pod.metadata.labels?.[actionLabel] === undefined;
    if (tag === undefined || !isRegular) continue;
    const outcome = outcomeOf(pod);
    if (outcome.result !== "empty") recordBackup(round, tag, outcome, "job");
    // A listing has it under this tag too. scripts/unsaved.sh needs it once the app is removed.
    else if (pod.status.phase === "Succeeded")
      recordBackup(round, `${tag}-empty`, { time: pod.metadata.creationTimestamp ?? "" }, "job");
  }
  for (const [tag, outcome] of madeIn(ledger.data)) {
    recordBackup(round, tag, outcome, "job");
    setField(ledger, tag, "made", undefined);
  }
  const { newest = {}, heads = {}, problem } = memory.inquiry.listing ?? {};
  for (const [tag, time = ""] of Object.entries(newest))
    recordBackup(round, tag, { ...heads[tag], time }, "listing");
  if (problem === "") setListed(ledger, memory.inquiry.destination);
}

/** A backup of an earlier release has no generation, so its time in seconds stands for one. */
const generationAt = (time: string): number => Math.floor(Date.parse(time) / 1000);

/** A repository may have tags that a ConfigMap does not allow in a key. */
const fitsInKey = (tag: string): boolean => /^[\w.-]+$/.test(tag);

/** Records a backup, unless the ledger knows a newer one. */
function recordBackup(
  { ledger, memory }: Round,
  tag: string,
  backup: Partial<Head> & { readonly time: string },
  source: "job" | "listing",
): void {
  const { time, generation = generationAt(time), places } = backup;
  if (!fitsInKey(tag) || time === "") return;
  const entry = entryOf(ledger.data, tag);
  const known = entry.generation ?? (entry.saved ? generationAt(entry.saved) : 0);
  if (generation < known) return;

  // This cluster has not seen the backup being made, so its database may be older.
  const isUnseen = source === "listing" && entry.saved === undefined;
  if (isUnseen && isDatabaseTag(tag) && entry.compared === undefined)
    setField(ledger, tag, "compared", false);

  // A backup that was made after the data was emptied has data to lose again. Clocks can be wrong,
  // so the time decides only if neither the ledger nor a Job of this cluster gives a generation.
  const hasGeneration =
    entry.generation !== undefined || (source === "job" && backup.generation !== undefined);
  const isAfterEmptying = hasGeneration ? generation > known : time > (entry.emptied ?? "");
  if (isAfterEmptying) setField(ledger, tag, "emptied", undefined);

  // A Job knows only where its backup went at first, and an incomplete listing misses places.
  const knowsPlaces =
    source === "job" ? generation > known : memory.inquiry.listing?.problem === "";
  if (places && knowsPlaces) setField(ledger, tag, "places", places);

  setField(ledger, tag, "saved", time);
  setField(ledger, tag, "generation", generation);
}
