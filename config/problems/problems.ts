import { closest, distance } from "fastest-levenshtein";
import { z } from "zod";
import { manualPage } from "./manual";
import { hasOddEnds, oddCharacterIn, visible } from "./oddCharacters";
import { childOf, fieldsOf, hasKeys, isBlank, keysOf, type Schema, settingsOf } from "./schemaTree";
import { fixOfKey, resembledKey } from "./unknownKeys";
import { describeValue } from "./wrongValues";

export interface Problem {
  /** Path of the setting, such as `hosts[2].address`. */
  readonly path: string;
  /** The value, the problem and the fix. */
  readonly message: string;
  /** The ways to solve it, if only the owner can decide. `bramble migrate` offers them. */
  readonly choices?: readonly Choice[];
}

/** One value that solves a problem. */
export interface Choice {
  /** What it does, in the imperative. */
  readonly effect: string;
  readonly keys: readonly string[];
  /** `undefined` removes the key. */
  readonly value: string | number | boolean | object | undefined;
}

/** Problems abort the run; warnings are only printed. */
export interface Findings {
  readonly problems: Problem[];
  readonly warnings: Problem[];
}

/** What a rule yields, in the order of the report. */
export type Problems = Iterable<Problem>;

export const problem = (path: string, message: string): Problem => ({ path, message });

export function when(condition: boolean, path: string, message: string): Problem[] {
  return condition ? [{ path, message }] : [];
}

/**
 * Formats a problem as one line: `bramble:hosts[2].address: 10.69.1.300 is not an IPv4 address`.
 * Removes usernames and passwords from URLs.
 */
export function problemLine({ path, message }: Problem): string {
  return visible(`bramble:${path}: ${message.replace(/(?<=\/\/)[^\s/@]+(?=@)/g, "…")}`);
}

/** Formats a path, such as `hosts[2].address`. */
export function formatPath(path: readonly PropertyKey[]): string {
  return path.reduce<string>((text, part) => {
    if (typeof part === "number") return `${text}[${String(part)}]`;
    return text === "" ? String(part) : `${text}.${String(part)}`;
  }, "");
}

/** The known name that a word is probably a misspelling of; undefined if none is close. */
export function closestName(word: string, known: readonly string[]): string | undefined {
  if (known.length === 0) return undefined;
  const name = closest(word, known);
  return distance(word, name) <= Math.max(2, Math.floor(word.length / 3)) ? name : undefined;
}

/** The end of a message that suggests the {@link closestName}; undefined if there is none. */
export function didYouMean(word: string, known: readonly string[]): string | undefined {
  const name = closestName(word, known);
  return name === undefined ? undefined : `: did you mean \`${name}\`?`;
}

/** The end of a message about an unknown name: a suggestion, or else the known names. */
export function nearest(word: string, known: readonly string[]): string {
  return didYouMean(word, known) ?? (known.length === 0 ? "" : `. Known: ${known.join(", ")}`);
}

/** The value at a path of an input; `undefined` if there is none. */
export function valueAt(input: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (value, key) =>
      typeof value === "object" && value !== null
        ? (value as Record<PropertyKey, unknown>)[key]
        : undefined,
    input,
  );
}

/** A value and all values inside it, each with its path. A map or list comes before its entries. */
export function* valuesIn(
  value: unknown,
  path: readonly PropertyKey[] = [],
): Iterable<readonly [path: readonly PropertyKey[], value: unknown]> {
  yield [path, value];
  if (typeof value !== "object" || value === null) return;
  for (const [key, one] of Object.entries(value))
    yield* valuesIn(one, [...path, Array.isArray(value) ? Number(key) : key]);
}

/** The index of the union's option that a map or list resembles most; -1 if it resembles none. */
function closestOption({ options }: z.ZodUnion, value: unknown): number {
  const scores = options.map((option): number => {
    if (Array.isArray(value)) return option instanceof z.ZodArray ? 1 : 0;
    if (!hasKeys(value) || !(option instanceof z.ZodObject)) return 0;
    return Object.keys(value).filter((key) => resembledKey(key, option)).length;
  });
  return scores.indexOf(Math.max(1, ...scores));
}

/**
 * The schemas from the root down to a path. A union on the way is replaced by the option that the
 * input resembles most; a union at the end stays.
 */
function schemasTo(root: Schema, input: unknown, path: readonly PropertyKey[]): Schema[] {
  const [key, ...rest] = path;
  if (key === undefined) return [root];
  const form = optionOf(root, input);
  return [form, ...schemasTo(childOf(form, key), valueAt(input, [key]), rest)];
}

const optionOf = (schema: Schema, value: unknown): Schema =>
  (schema instanceof z.ZodUnion ? schema.options[closestOption(schema, value)] : schema) ?? schema;

/**
 * The problem for a wrong key. YAML reads `key:value` and `KEY=value` as a key without a value, so
 * the message omits the part after the sign, which may be a secret.
 */
function keyProblem(
  path: readonly PropertyKey[],
  value: unknown,
  otherwise: () => string,
): Problem {
  const key = String(path.at(-1));
  const name = value === null ? key.replace(/([:=]).+/s, "$1…") : key;
  const odd = oddCharacterIn(key);
  const message = odd ? `has ${odd}` : name === key ? otherwise() : "write it as `key: value`";
  return problem(formatPath([...path.slice(0, -1), name]), message);
}

/** Finding a fix takes milliseconds, and a file may have tens of thousands of wrong keys. */
const mostProblems = 500;

/** Converts zod issues into problems, each with its fix. */
export function problemsOf(
  error: z.ZodError,
  input: unknown,
  schemaAt: (path: readonly PropertyKey[]) => Schema,
): Problem[] {
  const root = schemaAt([]);
  const describe = (issue: z.core.$ZodIssue): Problem[] => {
    const { path } = issue;
    const schemas = schemasTo(root, input, path);
    const [schema = root, parent = root] = [...schemas].reverse();
    const [value, siblings] = [valueAt(input, path), valueAt(input, path.slice(0, -1))];
    const anchor = path.length === 0 ? "" : `#bramble${String(path[0])}`;
    const page = manualPage(`configuration.md${anchor}`);
    if (issue.code === "invalid_union" && schema instanceof z.ZodUnion) {
      const parts = issue.errors[closestOption(schema, value)];
      if (parts) return parts.flatMap((one) => describe({ ...one, path: [...path, ...one.path] }));
    }
    if (issue.code === "unrecognized_keys") {
      const map = settingsOf(optionOf(schema, value));
      const blankKeys = keysOf(map).filter((key) => isBlank(valueAt(value, [key])));
      const location = {
        schemas: [...schemas.slice(0, -1), map],
        blankKeys,
        at: formatPath(path),
        page,
      };
      return issue.keys.slice(0, mostProblems + 1).map((key) => {
        const unknown = { ...location, key, value: valueAt(value, [key]) };
        return keyProblem([...path, key], unknown.value, () => `unknown key: ${fixOfKey(unknown)}`);
      });
    }
    const key = String(path.at(-1));
    if (issue.code === "invalid_key" && parent instanceof z.ZodRecord) {
      const wrong = { path: [], value: key, schema: parent.keyType, isOptional: false, page };
      if (!keysOf(schema).includes(key))
        return [keyProblem(path, value, () => describeValue(issue.issues[0] ?? issue, wrong))];
    }
    if (parent instanceof z.ZodRecord && keysOf(schema).includes(key) && !hasKeys(value))
      return [problem(formatPath(path), "is a key, where a name belongs: indent it below one")];
    // Do not report a key as missing if it is only mistyped: the unknown key is reported already.
    const isMistyped = (one: string) =>
      !keysOf(parent).includes(one) && resembledKey(one, parent) === key;
    if (value === undefined && Object.keys(siblings ?? {}).some(isMistyped)) return [];
    const isOptional = fieldsOf(parent).get(key) instanceof z.ZodOptional;
    const wrong = { path, value, schema, isOptional, page };
    return [problem(formatPath(path), describeValue(issue, wrong))];
  };
  const problems: Problem[] = [];
  for (const issue of error.issues) {
    problems.push(...describe(issue));
    const [next] = problems.splice(mostProblems);
    if (next)
      return [...problems, problem(next.path, "more problems follow: fix the others first")];
  }
  return problems;
}

/** Warns of keys and values that pass the schema, but begin or end with an odd character. */
export function* oddCharacterWarnings(input: unknown): Problems {
  for (const [path, value] of valuesIn(input)) {
    const text = [path.at(-1), value].find((one) => typeof one === "string" && hasOddEnds(one));
    const odd = typeof text === "string" && oddCharacterIn(text);
    if (odd) yield problem(formatPath(path), `has ${odd}`);
  }
}

/** Reports list entries with the same name as an earlier one. */
export function* repeatedNames(rows: readonly { readonly name: string }[], list: string): Problems {
  for (const [index, { name }] of rows.entries()) {
    const first = rows.findIndex((row) => row.name === name);
    const message = `${name} is already the name of ${list}[${first}]: names must differ`;
    if (first !== index) yield problem(`${list}[${index}].name`, message);
  }
}
