import { setTimeout as sleep } from "node:timers/promises";

/** Something that is not as it should be yet. */
export interface Wait {
  readonly line: string;
  /** Seconds for which it may last. `Infinity`: work is under way that everything else waits for. */
  readonly patience: number;
}

export interface Clock {
  readonly now: () => number;
  readonly pause: () => Promise<unknown>;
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
export async function outwait(
  question: string,
  look: () => Promise<readonly Wait[]>,
  clock = realClock,
): Promise<Wait[]> {
  // Each kind of wait has its own start: time spent on a slow app says nothing about the API.
  const began = new Map<number, number>();
  for (;;) {
    const left = await look().catch((error: unknown) => [
      { line: `${question} is unknown: ${String(error)}`, patience: apiPatience },
    ]);
    if (left.length === 0) return [];
    const kinds = left.map(({ patience }) => patience);
    const isOutage = kinds.includes(apiPatience);
    for (const kind of began.keys()) {
      if (kinds.includes(Infinity) || (!isOutage && !kinds.includes(kind))) began.delete(kind);
    }
    const now = clock.now();
    for (const kind of kinds) if (!began.has(kind)) began.set(kind, now);
    const late = left.filter(
      ({ patience }) => now - (began.get(patience) ?? now) > patience * 1000,
    );
    if (late.length > 0) return late.sort((a, b) => a.patience - b.patience);
    await clock.pause();
  }
}
