import { setTimeout as sleep } from "node:timers/promises";
import type { Api } from "./client.ts";

/** Something that is not as it should be yet. */
export interface Wait {
  readonly line: string;
  /** Seconds for which it may last. `Infinity`: work is under way that everything else waits for. */
  readonly patience: number;
}

export interface Clock {
  readonly now: () => number;
  readonly pause: () => Promise<unknown>;
  /** Repeats work until the returned function is called. Default: {@link every}. */
  readonly every?: typeof every;
}

/** The timer keeps no process from ending. */
export function every(seconds: number, work: () => void): () => void {
  const timer = setInterval(work, seconds * 1000).unref();
  return () => {
    clearInterval(timer);
  };
}

export const realClock: Clock = { now: Date.now, pause: () => sleep(1000) };

/** Seconds for which the API may be away. */
const apiPatience = 120;

/**
 * Looks until nothing is left to wait for, or until something has lasted too long.
 *
 * @param question what stays unknown if `look` keeps failing.
 * @returns what has lasted too long, the most specific first.
 */
export async function waitUntil(
  question: string,
  look: () => Promise<readonly Wait[]>,
  clock = realClock,
): Promise<Wait[]> {
  const isOver = (since: number, seconds: number) => clock.now() - since > seconds * 1000;
  let unansweredSince: number | undefined;
  // Kubernetes rewords a trouble as it retries. So waits of the same patience share one timer.
  let timers = new Map<number, number>();
  for (; ; await clock.pause()) {
    let waits: readonly Wait[];
    try {
      waits = await look();
      unansweredSince = undefined;
    } catch (error) {
      unansweredSince ??= clock.now();
      if (!isOver(unansweredSince, apiPatience)) continue;
      return [{ line: `${question} is unknown: ${String(error)}`, patience: apiPatience }];
    }
    if (waits.length === 0) return [];
    if (waits.some(({ patience }) => patience === Infinity)) timers.clear();
    timers = new Map(waits.map(({ patience }) => [patience, timers.get(patience) ?? clock.now()]));
    const late = waits.filter(({ patience }) => isOver(timers.get(patience) ?? 0, patience));
    if (late.length > 0) return late.sort((a, b) => a.patience - b.patience);
  }
}

/** A cluster, and the user who waits for it. */
export interface Watch {
  readonly api: Api;
  readonly clock: Clock;
  /** Gets what is waited for. */
  readonly tell: (line: string) => void;
}

/**
 * Like {@link waitUntil}, and tells the question unless the first look answers it.
 *
 * @throws Error with what has lasted too long.
 */
export async function until(
  { clock, tell }: Omit<Watch, "api">,
  question: string,
  look: () => Promise<readonly Wait[]>,
): Promise<void> {
  let looks = 0;
  const telling = () => {
    if ((looks += 1) === 2) tell(`waiting to see ${question}`);
    return look();
  };
  const [late] = await waitUntil(question, telling, clock);
  if (late) throw new Error(late.line);
}
