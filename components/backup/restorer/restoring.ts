// The states of a restore. A command moves through them, and the restorer if that command has ended.
import { type Action, jobFrom, type Outcome } from "./jobs.ts";
import { isDatabaseTag } from "./objects.ts";
import type { CronJob } from "../../cluster/kinds.ts";

/** A volume or a database, its backup job, and the backup that it gets. */
export interface Target {
  readonly tag: string;
  readonly namespace: string;
  readonly cronJob: string;
  /** See `restore` in container/restic.sh. Unset: it is emptied. */
  readonly copy?: string | undefined;
  /** It waits for its data. An empty safety copy in its place would let the app start without. */
  readonly isMissing?: boolean;
}

export interface Step extends Target {
  readonly action: Extract<Action, "create" | "safety" | "restore" | "empty">;
}

/** The restore of all data of some apps. They start only when no step is left. */
export interface Restoring {
  /**
   * - `replacing`: all data gets the wanted backup.
   * - `returning`: a step has failed, and what was replaced before it gets its safety copy back.
   */
  readonly state: "replacing" | "returning";
  readonly steps: readonly Step[];
  readonly replaced: readonly Target[];
  /** The generation of each safety copy, by tag. */
  readonly safe: Readonly<Record<string, number | undefined>>;
  /** There is no way back: the data was of two moments, or was what a failed update had left. */
  readonly isMixed?: boolean;
  /** Why the next step has failed. It has to be tried again: the data is of two moments. */
  readonly problem?: string | undefined;
}

/**
 * Databases come first, since they get a safety copy anyway. The last volume needs none: nothing can
 * fail after it, and it keeps what it replaces.
 */
export function restoring(targets: readonly Target[]): Restoring {
  const rank = ({ tag }: Target) => Number(!isDatabaseTag(tag));
  const sorted = [...targets].sort((one, other) => rank(one) - rank(other));
  const steps = sorted.flatMap((target, index) => {
    const isEmptied = target.copy === undefined;
    const actions: Step["action"][] = [isEmptied ? "empty" : "restore"];
    const needsCopy = isDatabaseTag(target.tag) || index < sorted.length - 1;
    if (needsCopy && !target.isMissing) actions.unshift("safety");
    // What waits for a destination that is gone has nothing to save first.
    if (isEmptied) actions.unshift("create");
    return actions.map((action) => ({ ...target, action }));
  });
  return { state: "replacing", steps, replaced: [], safe: {} };
}

/** The Job of a step. */
export function jobOf(cronJob: CronJob, { action, tag, copy = "" }: Step, { safe }: Restoring) {
  // Without a safety copy, a database stays in its server under another name.
  const isSafe = action !== "safety" && safe[tag] !== undefined;
  const variables = { COPY: copy, ...(isSafe && { HAS_SAFETY_COPY: "yes" }) };
  return jobFrom(cronJob, action, { variables });
}

/**
 * The state after the next step has ended.
 *
 * @param isLost its Job was cut off, so its data may be old, new, or about to be new.
 */
export function advance(now: Restoring, outcome: Outcome, isLost = false): Restoring {
  const [step, ...steps] = now.steps;
  if (step === undefined) return now;
  const { action, tag } = step;
  const next = { ...now, steps, problem: undefined };
  if (action === "safety" && !isLost)
    return { ...next, safe: { ...now.safe, [tag]: outcome.generation } };
  if (outcome.result === "unchanged") return next;
  if (outcome.result !== "failed") {
    if (action === "create") return { ...next, steps: steps.filter((one) => one.tag !== tag) };
    return { ...next, replaced: [...now.replaced, step] };
  }
  const mayHaveChanged = isLost && (action === "restore" || action === "empty");
  const hasWayBack = !now.isMixed && now.replaced.every((one) => now.safe[one.tag] !== undefined);
  if (now.state === "returning" || mayHaveChanged || !hasWayBack)
    return { ...now, problem: `${tag}: ${outcome.notes.join("; ")}` };
  const back = now.replaced.map((one): Step => ({
    ...one,
    action: "restore",
    copy: `@${now.safe[one.tag] ?? ""}`,
  }));
  return { ...next, state: "returning", steps: back };
}

/** The keys of the ledger that a step changes when it ends so; see `Ledger`. */
export function notesOf({ action, tag }: Step, { result }: Outcome, now: number) {
  if (action === "safety" || result === "failed" || result === "unchanged") return {};
  return { [`emptied.${tag}`]: action === "restore" ? null : new Date(now).toISOString() };
}
