// Which slots a commit runs.
import { type SetUp, type Slot, slotsNamed } from "./slots";
import { type Tier, tiers } from "./tiers";

/**
 * Commits take these in turn, in the time that their own slots leave. The list is fixed, so that a change of a slot's minutes lets no slot miss
 * its turn. If a turn grows too long, test/slots.test.ts says so: move a slot to another.
 */
const turns = [
  "core",
  "signatures servers first-cluster adoption access",
  "backup-jobs timeline chores alerts media package registry untidy-data compose full-volumes",
  "interruptions projects",
  "slow-api expiry first-contact",
  "lost-data",
  "edits dumps",
  "replica folder",
  "updates migration",
  "monitoring",
  "faults-told every-project every-move",
  "programs host-scripts cuts-rotation",
  "snapshots run-faults",
  "cluster-faults lab",
  "from-16f079b upkeep",
  "undo removed",
  "storage cuts-authorities every-step cuts-store",
  "full-disk home-dns public traffic going-back",
  "imports moves",
  "from-2ccd8a2 from-6031f2a bucket",
  "edge-hosts gitops every-lifetime",
  "existing household doctor",
  "everything homelab",
  "from-3d67fa1 cuts-install destinations dump-scripts",
  "cuts-hosts cuts-restore bastion",
  "tutorial new-subnet",
  "from-0916872 keys",
];

export const plannedRuns = (): Slot[][] => turns.map((turn) => turn.split(" ").flatMap(slotsNamed));

/** Packages, linters, `npm test`, the tier `slow`, and the lab's programs, which every run needs. */
const baseMinutes = 29;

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

/** What a run of `.ci/run` is planned to take at most. */
export const allowedMinutes = 75;

export interface Choice {
  readonly concerned: readonly Slot[];
  readonly inTurn: readonly Slot[];
  /** The slots that the change concerns, and for which there is no time. */
  readonly leftOut: readonly Slot[];
}

/**
 * Takes each slot of a change that still fits, and then those of this commit's turn and the next ones.
 *
 * @param wanted the slots of the change, the most important first.
 */
export function choose(wanted: readonly Slot[], commits: number): Choice {
  const runs = plannedRuns();
  const turn = commits % runs.length;
  const next = [...runs.slice(turn), ...runs.slice(0, turn)].flat();
  // .ci/run runs the tier `slow` at every commit.
  const own = new Set(wanted.filter(({ tier }) => tier !== "slow"));
  const taken: Slot[] = [];
  for (const slot of new Set([...own, ...next]))
    if (plannedMinutes([...taken, slot]) <= allowedMinutes) taken.push(slot);
  return {
    concerned: taken.filter((slot) => own.has(slot)),
    inTurn: taken.filter((slot) => !own.has(slot)),
    leftOut: [...own].filter((slot) => !taken.includes(slot)),
  };
}
