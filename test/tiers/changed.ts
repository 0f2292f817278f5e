// Which slots test a changed file.
import { files, importsOf, mentionsOf } from "../support/imports";
import { claims } from "./claims";
import { type Slot, slots, slotsNamed } from "./slots";

const used = new Map<Slot, ReadonlySet<string>>();

/** A slot's test files, and the files below `test/` that those import or start. */
function testCodeOf(slot: Slot): ReadonlySet<string> {
  const known = used.get(slot);
  if (known) return known;
  const found = new Set(slot.files.map((file) => `test/tiers/${slot.tier}/${file}.test.ts`));
  for (const file of found)
    for (const next of [...importsOf(file), ...mentionsOf(file)])
      if (next.startsWith("test/")) found.add(next);
  used.set(slot, found);
  return found;
}

/** The slots that claims.ts lists for a path, or undefined if it has no line for it. */
export function claimOf(path: string): Slot[] | undefined {
  const [longest] = Object.entries(claims)
    .filter(([beginning]) => path.startsWith(beginning))
    .sort(([a], [b]) => b.length - a.length);
  return longest?.[1].split(" ").flatMap(slotsNamed);
}

const isTestCode = (path: string) => /^test\/.*\.ts$/.test(path);

/** Whether a file must have a line in claims.ts. The data of the unit tests needs none. */
export const needsClaim = (path: string): boolean =>
  !isTestCode(path) && (!path.startsWith("test/") || path.startsWith("test/tiers/"));

function slotsOf(path: string): Slot[] {
  if (!isTestCode(path)) return claimOf(path) ?? [];
  return slots.filter((slot) => testCodeOf(slot).has(path)).sort((a, b) => a.minutes - b.minutes);
}

/** Whether a slot's result may depend on a file: on all of the product, and on its own tests and pages. */
export function decides(path: string, slot: Slot): boolean {
  const isOwned = isTestCode(path) || /^(test\/tiers\/|docs\/|\.ci\/|\.github\/)|\.md$/.test(path);
  return !isOwned || slotsOf(path).includes(slot);
}

/**
 * The slots that test some paths. The closest test of each path comes before the second of any, and
 * short slots come before long ones, so that a run with little time tests as much of a change as it can.
 *
 * @throws Error for a file that no slot claims, since "no slot" would be a guess.
 */
export function slotsFor(paths: readonly string[]): Slot[] {
  const unclaimed = paths.find(
    (path) => needsClaim(path) && claimOf(path) === undefined && files.has(path),
  );
  if (unclaimed !== undefined)
    throw new Error(`${unclaimed}: no slot claims it: add its folder to test/tiers/claims.ts`);
  const ranked = paths
    .flatMap((path) => slotsOf(path).map((slot, rank) => ({ slot, rank })))
    .sort((a, b) => a.rank - b.rank || a.slot.minutes - b.slot.minutes);
  return [...new Set(ranked.map(({ slot }) => slot))];
}
