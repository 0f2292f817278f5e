import { addRecord, operatorName, recordsOf, type RecordOf } from "../lib/records/records";

/** The stack whose secrets are used, and the reason. */
export interface SecretsUse {
  readonly stack: string;
  /** Folder of the stack file. */
  readonly directory: string;
  /** A short reason. */
  readonly reason: string;
}

/** Records who used which secrets, when and why. */
export function recordSecrets(
  { stack, directory, reason }: SecretsUse,
  action: RecordOf<"secrets">["action"],
  names: readonly string[],
  time: Date = new Date(),
): void {
  const common = { time: time.toISOString(), operator: operatorName() };
  const record = { type: "secrets" as const, ...common, action, names: [...names], reason };
  addRecord(stack, record, directory);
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
