import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Request, Result } from "./mocha";
import { afterFailure } from "./support/order";

export interface Outcome {
  passed: number;
  skipped: number;
  /** One line for each. */
  readonly failures: string[];
  /** What each test took, by its title. */
  readonly seconds: Record<string, number>;
}

interface Rules {
  /** Ends the tests, with a reason that counts as a failure. */
  readonly signal: AbortSignal;
  /** The reasons for which a test may be skipped. */
  readonly maySkip: readonly RegExp[];
  /** Runs the tests in a mount namespace of their own. */
  readonly ownMounts?: true | undefined;
  /** Runs them in a network namespace of their own. */
  readonly ownNetwork?: true | undefined;
  readonly nodeOptions?: readonly string[] | undefined;
  /** Collects their output. Default: it is printed. */
  readonly log?: string[] | undefined;
}

/** Runs test files. A hang, an early end and a skip that was not planned are failures. */
export async function runFiles(
  request: Request,
  { signal, maySkip, ownMounts, ownNetwork, nodeOptions = [], log }: Rules,
): Promise<Outcome> {
  const outcome: Outcome = { passed: 0, skipped: 0, failures: [], seconds: {} };
  const output = log ? "pipe" : "inherit";
  const own = [...(ownMounts ? ["--mount"] : []), ...(ownNetwork ? ["--net"] : [])];
  const node = [
    ...(own.length > 0 ? ["unshare", ...own] : []),
    process.execPath,
    "--import",
    "tsx",
  ];
  const [execPath = "", ...execArgv] = node;
  // In a process group of its own, so that all that it has started ends with it.
  const child = fork(join(__dirname, "mocha.ts"), [JSON.stringify(request)], {
    detached: true,
    execPath,
    execArgv: [...execArgv, ...nodeOptions],
    stdio: ["ignore", output, output, "ipc"],
  });
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding("utf8").on("data", (text: string) => log?.push(text));
  const kill = () => {
    try {
      process.kill(-(child.pid ?? NaN), "SIGKILL");
    } catch {
      // Nothing of it is left.
    }
  };
  signal.addEventListener("abort", kill);
  const seen = { end: false };
  child.on("message", (message: Result | "end") => {
    if (message === "end") {
      seen.end = true;
      return;
    }
    const { state, title, reason = "", seconds } = message;
    outcome.seconds[title] = seconds;
    if (state === "passed") outcome.passed++;
    else if (state === "failed") outcome.failures.push(title);
    // What goes on from a test that failed is no further failure.
    else if (maySkip.some((planned) => planned.test(reason)) || reason.startsWith(afterFailure))
      outcome.skipped++;
    else outcome.failures.push(`${title} (skipped: ${reason})`);
  });
  // What it has left running would keep its output open.
  child.once("exit", kill);
  await once(child, "close");
  signal.removeEventListener("abort", kill);
  if (!seen.end)
    outcome.failures.push(signal.aborted ? String(signal.reason) : "its process ended early");
  return outcome;
}
