// Finds the databases that are missing or may be outdated.
import { entryOf, setField } from "./ledger.ts";
import { databaseTag, gateVariable, isDatabaseTag, missingDatabase, withheld } from "./objects.ts";
import { type Database, variableOf } from "../../cluster/kinds.ts";
import { annotate, isPaused, pause, type Round } from "./round.ts";
import type { Verdict } from "./verdict.ts";

/** The object of a PostgreSQL database that does not exist in its server. */
export const withheldDatabase = ({ databases }: Round, tag: string): Database | undefined =>
  databases.find(
    ({ metadata, status }) =>
      databaseTag(metadata.name) === tag && status?.message?.includes(withheld),
  );

export const isDatabaseMissing = (round: Round, tag: string): boolean =>
  withheldDatabase(round, tag) !== undefined ||
  // MariaDB's probe needs a moment to find a database, and a fill would download it for nothing.
  round.pods
    .flatMap(missingDatabase)
    .some((one) => one.tag === tag && round.now - one.since > 6000);

/**
 * Whether a database runs that may come from an outdated folder. If it cannot be outdated, this
 * records it as compared. A volume has its gate for that.
 */
export function checkComparison(
  round: Round,
  tag: string,
  verdict: Verdict,
  hasRun: boolean,
): boolean {
  if (!isDatabaseTag(tag)) return false;
  const { listing } = round.memory.inquiry;
  const hasNoBackup = listing?.problem === "" && !listing.newest[tag];
  // A backup from elsewhere sets `compared` to false. Without the key, this cluster has made it.
  const { compared = hasRun || verdict === "lost" } = entryOf(round.ledger.data, tag);
  if (!compared && verdict !== "new" && !hasNoBackup) return isRunning(round, tag);
  setField(round.ledger, tag, "compared", true);
  return false;
}

const isRunning = ({ databases, pods }: Round, tag: string): boolean =>
  databases.some(({ metadata, status }) => databaseTag(metadata.name) === tag && status?.applied) ||
  pods.some(
    ({ spec: { containers }, status }) =>
      containers.some((one) => variableOf(one, gateVariable) === tag) &&
      status.containerStatuses?.[0]?.started,
  );

/**
 * A database is filled after its owner exists. CloudNativePG tries a new role before PostgreSQL is
 * up, and again only after 30 seconds or a change.
 */
export async function retryNewRoles(round: Round): Promise<void> {
  for (const role of round.roles) {
    const { name, creationTimestamp = "" } = role.metadata;
    const isNew = round.now - Date.parse(creationTimestamp) < 600_000;
    if (role.status?.applied || !isNew || isPaused(round, `role/${name}`)) continue;
    pause(round, `role/${name}`);
    await annotate(round, "databaseroles", role, { "bramble.dev/retried": String(round.now) });
  }
}
