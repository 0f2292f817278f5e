import { RunError } from "@pulumi/pulumi/errors";

/**
 * An error for the user. Once the program's own code has ended, the SDK prints an error's `stack`. The
 * message is fixed, because the SDK would prefix it with the name of each input that has waited for it.
 */
export function runError(message: string): RunError {
  const error = Object.assign(new RunError(message), { stack: message });
  return Object.defineProperty(error, "message", { get: () => message, set: () => undefined });
}
