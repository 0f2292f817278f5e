import { RunError } from "@pulumi/pulumi/errors";

/**
 * An error that Pulumi prints as its message alone. `stack` is the message, because the SDK prints
 * `stack` once the program's own code has ended. `message` ignores writes, because the SDK would
 * prefix it with the name of each input that has waited for it.
 */
export function runError(message: string): RunError {
  const error = Object.assign(new RunError(message), { stack: message });
  return Object.defineProperty(error, "message", { get: () => message, set: () => undefined });
}
