// Which slots a commit runs.
import { type SetUp, type Slot, slots } from "./slots";
import { type Tier, tiers } from "./tiers";

/** What `.ci/run` may plan to take on a new machine with two cores. CI ends it after 90 minutes. */
const budgetMinutes = 86;

/** Packages, linters, `npm test`, and the lab's programs, which every run needs. */
const baseMinutes = 17;

/** Commits after which a slot is due again. Slots that guard data are due sooner. */
const periodOf = ({ guardsData }: Slot): number => (guardsData ? 15 : 20);

/** What `.ci/run` takes with these slots on a new machine. Slots that share a set-up pay once. */
export function plannedMinutes(run: readonly Slot[]): number {
  const steps = new Set<Slot | Tier | SetUp | undefined>(
    run.flatMap((slot) => [slot, tiers[slot.tier], slot.builds, slot.saved]),
  );
  return [...steps].reduce((sum, step) => sum + (step?.minutes ?? 0), baseMinutes);
}

/**
 * The slots of each commit of a history, from the first. After those of every change, a run takes
 * what fits the budget, in this order: the most overdue slot, the most overdue one that guards data,
 * and the others that are due.
 */
export function plannedRuns(commits: number): Slot[][] {
  const inTurn = slots.filter(({ always, onRequest }) => !always && !onRequest);
  const dueAt = new Map<Slot, number>();
  const due = (slot: Slot) => dueAt.get(slot) ?? 0;
  return Array.from({ length: commits }, (_, commit) => {
    const queue = [...inTurn].sort((a, b) => due(a) - due(b));
    const wanted = new Set([
      ...queue.slice(0, 1),
      ...queue.filter(({ guardsData }) => guardsData).slice(0, 1),
      ...queue.filter((slot) => due(slot) <= commit),
    ]);
    const run = slots.filter(({ always }) => always);
    for (const slot of wanted) {
      if (plannedMinutes([...run, slot]) > budgetMinutes) continue;
      run.push(slot);
      dueAt.set(slot, commit + periodOf(slot));
    }
    return run;
  });
}
