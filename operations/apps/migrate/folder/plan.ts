// What the user is told, and what is refused, before any app stops.
import { isDump, type Part, someOf } from "./layout";
import { sizeOf, total } from "./progress";
import { type Entry, shown, type Source } from "./source";
import type { Plan } from "./Transfer";

interface Planned {
  readonly part: Part;
  readonly plan: Plan;
  /** How many are still to be sent. */
  readonly bytes: number;
}

export function describePlan({ part, plan: { replaced, surplus }, bytes }: Planned): string[] {
  const { label, dumpFile } = part.target;
  const files = part.entries.filter(({ type }) => type !== "d");
  const where = part.folder === "" ? label : `${shown(part.folder)} in ${label}`;
  const first = `To ${where}: ${files.length} file(s), ${sizeOf(total(files))}; ${sizeOf(bytes)} to send`;
  if (dumpFile) return [first, "  The dump replaces the database, which is backed up first."];
  return [
    first,
    ...(replaced > 0 ? [`  Replaced and kept aside: ${replaced} file(s) of the same name`] : []),
    ...(surplus.length > 0 ? [`  Not in the folder, and moved aside: ${someOf(surplus)}`] : []),
  ];
}

export function requireRoom(all: readonly Planned[]): void {
  for (const { disk, room } of all.map(({ plan }) => plan)) {
    const beside = all.filter(({ plan }) => plan.disk === disk);
    // A loaded dump needs room for tables, their indexes, and the log.
    const needed = beside.reduce(
      (sum, { part, plan }) => sum + plan.needed + 3 * total(part.entries.filter(isDump)),
      0,
    );
    if (needed === 0 || needed <= room) continue;
    const labels = beside.map(({ part }) => part.target.label).join(" and ");
    throw new Error(
      `not enough space for ${labels}: the copy needs ${sizeOf(needed)}, and the disk can take ${sizeOf(room)}: free some, or move the volume; no changes made`,
    );
  }
}

/** A file that was written while it was read may have arrived in a state that it never had. */
export async function refuseChanged(source: Source, before: readonly Entry[]): Promise<void> {
  const versions = (entries: readonly Entry[]) =>
    new Map(entries.map((one) => [one.path, one.type === "d" ? "" : `${one.size} ${one.time}`]));
  const [then, now] = [versions(before), versions(await source.list())];
  const changed = [...new Set([...then.keys(), ...now.keys()])].filter(
    (path) => then.get(path) !== now.get(path) && !path.endsWith("/.DS_Store"),
  );
  if (changed.length > 0)
    throw new Error(`${source.name}: ${someOf(changed)} changed meanwhile: stop what writes there`);
}
