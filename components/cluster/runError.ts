import { RunError } from "@pulumi/pulumi/errors";

/** An error for the user. Once the program's own code has ended, the SDK prints an error's `stack`. */
export function runError(message: string): RunError {
  return Object.assign(new RunError(message), { stack: message });
}
