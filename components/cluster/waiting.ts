import { setTimeout as sleep } from "node:timers/promises";
import type { Api } from "./client.ts";

/** A reason to keep waiting. `line` is the error message if it lasts too long. */
export interface Wait {
  readonly line: string;
  /**
   * How many seconds it may last. `Infinity` means that work is under way which all other waits
   * depend on, so their timers stand at zero meanwhile.
   */
  readonly patience: number;
}

export interface Clock {
  readonly now: () => number;
  readonly pause: () => Promise<unknown>;
  /** Repeats work until the returned function is called. Default: {@link every}. */
  readonly every?: typeof every;
}

/**
 * Repeats work until the returned function is called. The timer does not keep the process alive.
 */
export function every(seconds: number, work: () => void): () => void {
  const timer = setInterval(work, seconds * 1000).unref();
  return () => {
    clearInterval(timer);
  };
}

export const realClock: Clock = { now: Date.now, pause: () => sleep(1000) };

/** How many seconds the Kubernetes API may stay unreachable. */
const apiPatience = 120;

/**
 * Polls until nothing is left to wait for, or until a wait has lasted too long.
 *
 * @param question what stays unknown if `poll` keeps failing, such as "whether X has stopped".
 * @returns the waits that have lasted too long, the one with the least patience first.
 */
export async function waitUntil(
  question: string,
  poll: () => Promise<readonly Wait[]>,
  clock = realClock,
): Promise<Wait[]> {
  const isOver = (since: number, seconds: number) => clock.now() - since > seconds * 1000;
  let unansweredSince: number | undefined;
  // Kubernetes rewords a message as it retries, so the timers go by patience and not by text.
  let timers = new Map<number, number>();
  for (; ; await clock.pause()) {
    let waits: readonly Wait[];
    try {
      waits = await poll();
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

/** What a wait needs: the cluster's API, a clock, and a way to report progress. */
export interface Watch {
  readonly api: Api;
  readonly clock: Clock;
  /** Prints a line of progress for the user. */
  readonly tell: (line: string) => void;
}

/**
 * Like {@link waitUntil}, and prints the question unless the first poll answers it.
 *
 * @throws Error with the wait that has lasted too long.
 */
export async function until(
  { clock, tell }: Omit<Watch, "api">,
  question: string,
  poll: () => Promise<readonly Wait[]>,
): Promise<void> {
  let polls = 0;
  const pollAndPrint = () => {
    if ((polls += 1) === 2) tell(`waiting to see ${question}`);
    return poll();
  };
  const [late] = await waitUntil(question, pollAndPrint, clock);
  if (late) throw new Error(late.line);
}
