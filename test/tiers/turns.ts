// Which slots a commit runs.
import { releaseSlots } from "./release";
import type { SetUp, Slot } from "./slots";
import { type Tier, tiers } from "./tiers";

/** Packages, linters, `npm test`, the tier `slow`, and the lab's programs, which every run needs. */
const baseMinutes = 29;

/** A lab takes both cores. A slot without one takes a single core, so two of those run side by side. */
export const needsLab = ({ tier }: Slot): boolean => tiers[tier].labs.length > 0;

export const longestFirst = (some: readonly Slot[]): Slot[] =>
  some.toSorted((a, b) => b.minutes - a.minutes);

/** What these slots take with warm caches: labs one after the other, and the rest side by side. */
export function warmMinutes(run: readonly Slot[]): number {
  const serial = new Set([...run.filter(needsLab), ...run.map((slot) => slot.saved)]);
  let [shorter, longer] = [0, 0];
  for (const { minutes } of longestFirst(run.filter((slot) => !needsLab(slot))))
    [shorter, longer] = [Math.min(shorter + minutes, longer), Math.max(shorter + minutes, longer)];
  return [...serial].reduce((sum, step) => sum + (step?.minutes ?? 0), longer);
}

/** What `.ci/run` takes with these slots on a new machine. Slots that share a set-up pay once. */
export function plannedMinutes(run: readonly Slot[]): number {
  const builds = new Set<Tier | SetUp | undefined>(
    run.flatMap((slot) => [tiers[slot.tier], slot.builds]),
  );
  return [...builds].reduce(
    (sum, one) => sum + (one?.minutes ?? 0),
    baseMinutes + warmMinutes(run),
  );
}

/** What a run of `.ci/run` is planned to take at most. */
export const allowedMinutes = 75;

export interface Choice {
  readonly concerned: readonly Slot[];
  readonly inTurn: readonly Slot[];
  /** The slots that the change concerns, and for which there is no time. */
  readonly leftOut: readonly Slot[];
}

/**
 * Takes each slot of a change that still fits, and then those of the set for a release. Each commit
 * begins with another of those.
 *
 * @param wanted the slots of the change, the most important first.
 */
export function choose(wanted: readonly Slot[], commits: number): Choice {
  const turn = commits % releaseSlots.length;
  const next = [...releaseSlots.slice(turn), ...releaseSlots.slice(0, turn)];
  // .ci/run runs the tier `slow` at every commit.
  const isOpen = ({ tier }: Slot) => tier !== "slow";
  const own = new Set(wanted.filter(isOpen));
  const taken: Slot[] = [];
  for (const slot of new Set([...own, ...next.filter(isOpen)]))
    if (plannedMinutes([...taken, slot]) <= allowedMinutes) taken.push(slot);
  return {
    concerned: taken.filter((slot) => own.has(slot)),
    inTurn: taken.filter((slot) => !own.has(slot)),
    leftOut: [...own].filter((slot) => !taken.includes(slot)),
  };
}
