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
  /** Work is under way, as with `Infinity`, but this wait's own timer runs. */
  readonly isProgress?: boolean | undefined;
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

interface Polling {
  readonly seconds: number;
  readonly everySeconds?: number;
  /** Replaces the real time, and `everySeconds`. */
  readonly clock?: Clock;
}

/**
 * Repeats an attempt until it has a result, or the time is up. An attempt that throws ends the wait.
 * For something in the cluster, use {@link until}, which allows for a slow API.
 *
 * @returns undefined if the time is up.
 */
export async function pollFor<T>(
  { seconds, everySeconds = 1, clock }: Polling,
  attempt: (waitedSeconds: number) => Promise<T | undefined>,
): Promise<T | undefined> {
  const { now, pause } = clock ?? { ...realClock, pause: () => sleep(everySeconds * 1000) };
  for (const began = now(); ; await pause()) {
    const waited = (now() - began) / 1000;
    const result = await attempt(waited);
    if (result !== undefined || waited >= seconds) return result;
  }
}

/** A poll that takes more milliseconds than this has been waiting for the API. */
const stalledPoll = 5000;

/** After an outage of the API, kubelets and controllers need up to this long to report again. */
const recovery = 45_000;

/**
 * Polls until nothing is left to wait for, or until a wait has lasted too long. The timers stand
 * still while the API does not answer, because pods make no progress then either. An error of
 * `poll` ends the wait: its calls have outlasted what passes; see patience.ts.
 *
 * @returns the waits that have lasted too long, the one with the least patience first.
 */
export async function waitUntil(
  poll: () => Promise<readonly Wait[]>,
  clock = realClock,
): Promise<Wait[]> {
  let [stalled, recoveredAt] = [0, -Infinity];
  // Kubernetes rewords a message as it retries, so the timers go by patience and not by text.
  let timers = new Map<number, number>();
  const late = await pollFor({ seconds: Infinity, clock }, async () => {
    const began = clock.now();
    const waits = await poll();
    if (waits.length === 0) return [];
    const stall = Math.max(0, clock.now() - began - stalledPoll);
    const now = clock.now() - (stalled += stall);
    recoveredAt = Math.max(recoveredAt, now + Math.min(stall, recovery));
    const progress = waits.filter(
      ({ patience, isProgress }) => isProgress ?? patience === Infinity,
    );
    const timed = progress.length > 0 ? progress : waits;
    timers = new Map(timed.map(({ patience }) => [patience, timers.get(patience) ?? recoveredAt]));
    const late = timed.filter(
      ({ patience }) => now - (timers.get(patience) ?? 0) > patience * 1000,
    );
    return late.length > 0 ? late.sort((a, b) => a.patience - b.patience) : undefined;
  });
  return late ?? [];
}

/** What a wait needs: the cluster's API, a clock, and a way to report progress. */
export interface Watch {
  readonly api: Api;
  readonly clock: Clock;
  /** Prints a line of progress for the user. */
  readonly tell: (line: string) => void;
}

/**
 * Like {@link waitUntil}, and says what is happening unless the first poll ends the wait.
 *
 * @param doing such as "stopping notes".
 * @returns the line of the wait that has lasted too long.
 */
export async function timeoutOf(
  { clock, tell }: Omit<Watch, "api">,
  doing: string,
  poll: () => Promise<readonly Wait[]>,
): Promise<string | undefined> {
  let polls = 0;
  const pollAndPrint = () => {
    if ((polls += 1) === 2) tell(doing);
    return poll();
  };
  const [late] = await waitUntil(pollAndPrint, clock);
  return late?.line;
}

/** Like {@link timeoutOf}, and throws that line. */
export async function until(...wait: Parameters<typeof timeoutOf>): Promise<void> {
  const line = await timeoutOf(...wait);
  if (line !== undefined) throw new Error(line);
}
