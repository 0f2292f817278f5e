// Which slots a commit runs.
import { type SetUp, type Slot, slots } from "./slots";
import { type Tier, tiers } from "./tiers";

/** What `.ci/run` may plan to take on a new machine with two cores. */
const budgetMinutes = 60;

/** Packages, linters, `npm test`, and the lab's programs, which every run needs. */
const baseMinutes = 14;

/** A lab takes both cores. A slot without one takes a single core, so two of those run side by side. */
export const needsLab = ({ tier }: Slot): boolean => tiers[tier].labs.length > 0;

export const longestFirst = (some: readonly Slot[]): Slot[] =>
  some.toSorted((a, b) => b.minutes - a.minutes);

/** What `.ci/run` takes with these slots on a new machine. Slots that share a set-up pay once. */
export function plannedMinutes(run: readonly Slot[]): number {
  const serial = new Set<Slot | Tier | SetUp | undefined>([
    ...run.filter(needsLab),
    ...run.flatMap((slot) => [tiers[slot.tier], slot.builds, slot.saved]),
  ]);
  let [shorter, longer] = [0, 0];
  for (const { minutes } of longestFirst(run.filter((slot) => !needsLab(slot))))
    [shorter, longer] = [Math.min(shorter + minutes, longer), Math.max(shorter + minutes, longer)];
  return [...serial].reduce((sum, step) => sum + (step?.minutes ?? 0), baseMinutes + longer);
}

/**
 * Shares the slots among as few runs as the budget allows. Commits take these runs in turn. Each slot
 * joins the run that is shortest with it.
 */
export function plannedRuns(): Slot[][] {
  const inTurn = longestFirst(slots.filter(({ onRequest }) => !onRequest));
  for (let count = 1; count <= inTurn.length; count += 1) {
    const runs = Array.from({ length: count }, (): Slot[] => []);
    for (const slot of inTurn) {
      const minutes = runs.map((run) => plannedMinutes([...run, slot]));
      runs[minutes.indexOf(Math.min(...minutes))]?.push(slot);
    }
    if (runs.every((run) => plannedMinutes(run) <= budgetMinutes)) return runs;
  }
  throw new Error(`a slot does not fit into ${budgetMinutes} minutes: split it`);
}
