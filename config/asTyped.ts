import { z } from "zod";
import { schemaAt } from "./parse";
import { type Findings, formatPath, valueAt } from "./problems";
import type { ChangedAt } from "./pulumiConfig";

type Values = Readonly<Record<string, unknown>>;

/** Whether a path lies in values that Bramble passes on without knowing their types. */
const isFreeForm = (path: readonly PropertyKey[]): boolean =>
  path.some((_key, index) => schemaAt(path.slice(0, index + 1)) instanceof z.ZodUnknown);

function meaningOf({ path, typed, value }: ChangedAt): "text" | "value" | "unclear" | "wrong" {
  // The schema reads the dates of secrets in Go's format too.
  if (typeof value === "string") return path[0] === "secrets" ? "value" : "text";
  const isOctal = /^[-+]?0\d+$/.test(typed) && Number(typed) !== value;
  const key = String(path.at(-1));
  if (isFreeForm(path)) {
    if (typeof value === "boolean" || (isOctal && /mode$/i.test(key))) return "value";
    return /(tag|version)$/i.test(key) || /^\d{16,}$/.test(typed) ? "text" : "unclear";
  }
  if (path.at(-2) === "environment" || schemaAt(path) instanceof z.ZodString) return "text";
  return isOctal ? "wrong" : "value";
}

/**
 * Undoes what Pulumi does to values without quotes, where they are text: `1.10` is not `1.1`.
 * That still warns, because `pulumi config set` writes the changed value into the file.
 *
 * @param given the config as Pulumi passes it, without the `bramble:` prefix.
 */
export function asTyped(
  given: Values,
  changed: readonly ChangedAt[],
): Findings & { values: Values } {
  const values = structuredClone(given);
  const findings: Findings = { problems: [], warnings: [] };
  for (const {
    path: [key = "", ...rest],
    typed,
    value,
  } of changed) {
    const path = [String(key).replace(/^bramble:/, ""), ...rest];
    const found = valueAt(values, path);
    // Go names a date's zone after this machine's, if their offsets are equal.
    const bare = (one: unknown) => String(one).replace(/ \S+$/, "");
    // Another value comes from elsewhere, such as `--config-file`.
    if (typeof found !== typeof value || bare(found) !== bare(value)) continue;
    const report = (list: keyof Findings, fix: string) => {
      const message = `Pulumi reads ${typed} as ${String(value)}: ${fix}`;
      findings[list].push({ path: formatPath(path), message });
    };
    const meaning = meaningOf({ path, typed, value });
    if (meaning === "wrong") report("problems", "write it without the leading zero");
    if (meaning === "unclear") report("warnings", "write that, or put it in quotes if it is text");
    if (meaning === "text") {
      report("warnings", "it is kept as typed, but put it in quotes");
      Object.assign(valueAt(values, path.slice(0, -1)) ?? {}, { [String(path.at(-1))]: typed });
    }
  }
  return { values, ...findings };
}
