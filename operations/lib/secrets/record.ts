import { logEvent, type RecordOf, recordsOf } from "../records/records";
import type { StackTarget } from "../pulumi/stackTarget";

/** The stack whose secrets are used, and a short reason. */
export type SecretsUse = Pick<StackTarget, "stack" | "directory"> & { readonly reason: string };

/** Records who used which secrets, when and why. */
export function recordSecrets(
  use: SecretsUse,
  action: RecordOf<"secrets">["action"],
  names: readonly string[],
  time: Date = new Date(),
): void {
  logEvent(use, { type: "secrets", action, names: [...names], reason: use.reason }, time);
}

/** Returns the start time of an unfinished rotation of a secret. */
export function interruptedRotation(
  stack: string,
  directory: string,
  name: string,
): Date | undefined {
  const last = recordsOf("secrets", stack, directory).findLast(
    ({ action, names }) => action.startsWith("rotate") && names.includes(name),
  );
  return last?.action === "rotate" ? new Date(last.time) : undefined;
}
