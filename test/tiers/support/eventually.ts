import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";

/**
 * Waits for what hosts or a cluster do by themselves. `read` must change nothing, and must not be
 * the command under test: that gets one try.
 *
 * @throws Error with the last value or error, if none was as wanted in time.
 */
export async function eventually<T>(
  read: () => T | Promise<T>,
  wanted: (value: T) => boolean = Boolean,
  seconds = 300,
): Promise<T> {
  // Made here, so that its stack names the caller.
  const late = new Error();
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const [last] = await Promise.allSettled([Promise.resolve().then(read)]);
    if (last.status === "fulfilled" && wanted(last.value)) return last.value;
    if (Date.now() >= deadline) {
      late.message = `not as wanted after ${seconds} s: ${inspect(last, { depth: 4 })}`;
      throw late;
    }
    await sleep(500);
  }
}
