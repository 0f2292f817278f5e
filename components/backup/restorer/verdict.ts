import { entryOf } from "./ledger.ts";
import type { Ledger } from "./objects.ts";
import type { Listing } from "./round.ts";

export type Verdict = "lost" | "new" | "unknown";

/**
 * Whether an empty volume or a missing database has lost its data, is new, or cannot be told yet.
 *
 * @param ledger with `listed` set to "true" if the stored value is the current destination.
 * @param hasRun whether its backup job has ever succeeded, also under a release without the ledger.
 */
export function judge(
  tag: string,
  ledger: Ledger,
  listing: Listing | undefined,
  hasRun: boolean,
): Verdict {
  const { saved, generation, emptied = "" } = entryOf(ledger, tag);
  // An earlier release wrote no generation, and left `emptied` in place after a backup.
  const isStillEmptied = emptied !== "" && generation !== undefined;
  const hasBackup = [saved, listing?.newest[tag]].some((time = "") => time > emptied);
  if (hasBackup && !isStillEmptied) return "lost";
  if (listing === undefined) return "unknown";
  if (listing.problem === "" || emptied !== "") return "new";
  // A repository that these keys do not open may have a backup.
  if (listing.states.includes("foreign")) return "unknown";
  // A place has not answered. That is harmless only if the ledger would know of any backup there.
  const knowsAllBackups = ledger["listed"] === "true" || (ledger["first"] === "true" && !hasRun);
  return knowsAllBackups ? "new" : "unknown";
}
