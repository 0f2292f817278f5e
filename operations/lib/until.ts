import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "../../components/cluster/waiting";

/**
 * Waits for something in the cluster.
 *
 * @param problem returns one line that says what is still wrong; undefined if nothing is.
 * @throws Error with that line if the problem lasts for longer than `seconds`.
 */
export async function untilSolved(
  seconds: number,
  problem: () => Promise<string | undefined>,
): Promise<void> {
  const [late] = await waitUntil(async () => {
    const line = await problem();
    return line === undefined ? [] : [{ line, patience: seconds }];
  });
  if (late) throw new Error(late.line);
}

/**
 * Retries until there is a result or the time is up. An attempt that throws ends the wait.
 *
 * @param attempt returns undefined to be retried.
 * @returns undefined on timeout.
 */
export async function until<T>(
  { seconds, everySeconds = 1 }: { readonly seconds: number; readonly everySeconds?: number },
  attempt: (waitedSeconds: number) => Promise<T | undefined>,
): Promise<T | undefined> {
  const began = Date.now();
  for (;;) {
    const waited = (Date.now() - began) / 1000;
    const result = await attempt(waited);
    if (result !== undefined) return result;
    if (waited >= seconds) return undefined;
    await sleep(everySeconds * 1000);
  }
}
