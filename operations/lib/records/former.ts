import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

/** The stored text of a record, with the function that converts it to the present format. */
export interface RecordText {
  /** File and line. */
  readonly place: string;
  readonly text: string;
  readonly convert: (value: unknown) => unknown;
}

/** The lines of a file of records; none if it is missing. */
export function linesIn(file: string, convert: RecordText["convert"]): RecordText[] {
  if (!existsSync(file)) return [];
  return readFileSync(file, "utf8")
    .split(/\r\n?|\n/)
    .flatMap((line, index) =>
      // If a power cut had left a line incomplete, format 2 appended the next record to that line.
      line
        .split(/(?=\{"type":")/)
        .map((text) => ({ place: `${file}:${index + 1}`, text: text.trim(), convert })),
    )
    .filter(({ text }) => text !== "");
}

const text = z.string();

const run = z
  .looseObject({ startedAt: text })
  .transform((one) => ({ ...one, type: "run", time: one.startedAt }));

const byFile = {
  "drift.jsonl": z.looseObject({}).transform((one) => ({ ...one, type: "drift" })),
  "secrets.jsonl": z
    .looseObject({
      action: text,
      secrets: z.array(text.or(z.object({ name: text }).transform(({ name }) => name))),
      reason: text.optional(),
      source: text.optional(),
      outcome: text.default("done"),
    })
    .transform(({ action, secrets, reason, source, outcome, ...one }) => ({
      ...one,
      type: "secrets",
      action: action === "rotate" && outcome === "done" ? "rotated" : action.replace("-media", ""),
      names: secrets,
      reason: [reason, source, outcome !== "done" && outcome].filter(Boolean).join("; "),
    })),
  "access.jsonl": z.union([
    z.looseObject({ role: text, namespace: text.optional() }).transform((one) => ({
      ...one,
      type: "access",
      to: "cluster",
      as: one.namespace ? `${one.role} in ${one.namespace}` : one.role,
    })),
    z.looseObject({ key: text, principals: z.array(text) }).transform((one) => ({
      ...one,
      type: "access",
      to: "hosts",
      name: one.key,
      as: one.principals.join(", "),
    })),
  ]),
};

/** The records that format 1 kept below `docs/governance`. */
export function formerRecords(stack: string, directory: string): RecordText[] {
  const folder = join(directory, "docs", "governance", stack);
  const runs = existsSync(join(folder, "runs")) ? readdirSync(join(folder, "runs")).sort() : [];
  return [
    ...runs
      .filter((name) => name.endsWith(".json"))
      .map((name) => join(folder, "runs", name))
      .map((place) => ({
        place,
        text: readFileSync(place, "utf8").trim(),
        convert: (value: unknown) => run.parse(value),
      })),
    ...Object.entries(byFile).flatMap(([name, form]) =>
      linesIn(join(folder, name), (value) => form.parse(value)),
    ),
  ];
}
