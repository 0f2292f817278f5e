import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Signals that end a process without cleanup unless it handles them. */
const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The parts of `process` that are needed to clean up on exit. */
export interface EndingProcess extends NodeJS.EventEmitter {
  readonly pid: number;
  kill(pid: number, signal: NodeJS.Signals): unknown;
}

/** Signal handlers that only delete a private folder. */
const cleanupHandlers = new WeakSet<object>();

/** Prefers a RAM-backed folder, so that secrets are never written to disk. */
function temporaryRoot(): string {
  return existsSync("/dev/shm") ? "/dev/shm" : tmpdir();
}

/**
 * Creates a private temporary folder and deletes it afterwards, even if the work fails or the
 * command is interrupted. Still write the files in it with mode 0600.
 *
 * @param ending the process whose exit deletes the folder.
 */
export async function withPrivateFolder<T>(
  work: (folder: string) => T | Promise<T>,
  owner: EndingProcess = process,
): Promise<T> {
  const folder = mkdtempSync(join(temporaryRoot(), "bramble-"));
  const remove = (): void => {
    rmSync(folder, { recursive: true, force: true });
  };
  const stop = (signal: NodeJS.Signals): void => {
    // Another signal handler still has work to finish: delete the folder when the process exits.
    if (owner.listeners(signal).some((listener) => !cleanupHandlers.has(listener))) return;
    remove();
    owner.removeListener(signal, stop);
    if (owner.listeners(signal).length === 0) owner.kill(owner.pid, signal);
  };
  cleanupHandlers.add(stop);
  // Each host has its own folder while commands run in parallel, and Node warns of a leak above ten
  // listeners.
  owner.setMaxListeners(owner.getMaxListeners() + 1);
  owner.on("exit", remove);
  for (const signal of signals) owner.on(signal, stop);
  try {
    return await work(folder);
  } finally {
    remove();
    owner.removeListener("exit", remove);
    for (const signal of signals) owner.removeListener(signal, stop);
    owner.setMaxListeners(owner.getMaxListeners() - 1);
  }
}
