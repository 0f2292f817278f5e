// Keeps stack traces out of the last lines of a failed run, where its cause belongs.
import { runError } from "./runError";
import { inlineRun, isFromEndedRun, markAsReported } from "./sdk";

/** Runs before the SDK prints an error that nobody has caught. The run fails either way. */
function prepareForPrinting(error: unknown): void {
  if (!(error instanceof Error)) return;
  // The engine has ended the run, and has printed why. Each call that was under way would add a trace.
  if (isFromEndedRun(error)) markAsReported(error);
  // An error that names its fix is no bug of the program.
  else if (error.message.includes("\n→ ")) {
    const message = error.message.replace(/^(error serializing property "[^"]*": )+/, "");
    Object.assign(error, runError(message), { message, stack: message });
  }
}

/** Does not apply to inline runs, whose process belongs to the user. */
export function printFailuresPlainly(): void {
  const listeners = process.listeners("unhandledRejection");
  // Without the SDK's listener, this one would keep Node from ending at an error.
  if (inlineRun() !== undefined || listeners.length === 0) return;
  if (!listeners.includes(prepareForPrinting))
    process.prependListener("unhandledRejection", prepareForPrinting);
}
