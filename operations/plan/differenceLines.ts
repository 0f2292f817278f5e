import { diffArrays, structuredPatch } from "diff";
import { stringify } from "yaml";
import type { ChangedResource, Difference, PropertyChange } from "./difference";
import type { PlannedResource } from "./plan";
import { rightLine } from "./rights";

/** Longer texts, and those with several lines, are shown as a diff. */
const longestInline = 160;
/** Maximum number of lines in a diff of two texts. */
const longestPatch = 40;
/** The same limit for a terminal. It is lower, because a terminal cannot fold a diff away. */
const longestInTerminal = 12;

/** `Deployment radarr`, or `Command pi-1-k3s`. */
export function label({ type, name }: PlannedResource): string {
  return `${type.split(":").at(-1) ?? type} ${name}`;
}

/** The note after the label of a removed resource that Pulumi retains. */
export const retainedNote = ({ retainOnDelete }: PlannedResource): string =>
  retainOnDelete ? ": retained, Pulumi does not delete it" : "";

function isLong(value: unknown): value is string {
  return typeof value === "string" && (value.includes("\n") || value.length > longestInline);
}

/** Returns the first lines, followed by a count of the omitted ones. */
function cut(lines: readonly string[], longest: number, what = "lines"): string[] {
  const rest = lines.length - longest;
  return rest > 1 ? [...lines.slice(0, longest), `… ${rest} more ${what}`] : [...lines];
}

const yamlOptions = { aliasDuplicateObjects: false, lineWidth: 0 };

const yamlLines = (value: unknown) => stringify(value, yamlOptions).trimEnd().split("\n");

/** Renders a value that only one side has, or that is replaced as a whole. */
function valueLines(sign: string, path: string, value: unknown, note: string): string[] {
  if (value === undefined) return [];
  if (typeof value === "string") {
    const text = isLong(value)
      ? `${value.slice(0, longestInline).replaceAll("\n", "\\n")}…`
      : value;
    return [`${sign} ${path}: ${text}${note}`];
  }
  const line = JSON.stringify(value);
  if (line.length <= 2 * longestInline) return [`${sign} ${path}: ${line}${note}`];
  return [`${sign} ${path}:${note}`, ...yamlLines(value).map((one) => `${sign}   ${one}`)];
}

/** Returns the lines that differ between two texts, with one line of context. */
function patch(from: string, to: string): string[] {
  return structuredPatch("", "", from, to, "", "", { context: 1 })
    .hunks.flatMap(({ lines }, index) => (index === 0 ? lines : [" …", ...lines]))
    .filter((line) => !line.startsWith("\\"));
}

function propertyLines({ path, from, to, replaces }: PropertyChange): string[] {
  const note = replaces ? "  # replaces the resource" : "";
  if (isLong(from) && isLong(to)) {
    // A command line is compared by words. A whole script begins with a comment.
    const isCommand = /^(create|update|delete)$/.test(path) && !to.startsWith("#");
    const inLines = (text: string) =>
      isCommand || !text.includes("\n") ? (text.match(/[^\s']+|'/g) ?? []).join("\n") : text;
    const lines = patch(inLines(from), inLines(to));
    return [`  ${path}:${note}`, ...(lines.length > 0 ? lines : patch(from, to))];
  }
  if (Array.isArray(from) && Array.isArray(to) && isLong(JSON.stringify([from, to]))) {
    return diffArrays<unknown>(from, to)
      .filter(({ added, removed }) => added || removed)
      .flatMap(({ added, value }) =>
        value.flatMap((item) => valueLines(added ? "+" : "-", `${path}[]`, item, note)),
      );
  }
  // Say only that a checksum changes: its digits mean nothing to the reader.
  if (/\["checksum\/[^"]*"\]$/.test(path) && from !== undefined && to !== undefined)
    return [`  ${path} changes${note}`];
  return [...valueLines("-", path, from, note), ...valueLines("+", path, to, note)];
}

/** Renders a changed resource as diff lines, at most `longest` for each property. */
export function changeLines({ properties }: ChangedResource, longest = longestPatch): string[] {
  return properties.flatMap((one) => cut(propertyLines(one), longest, "lines of difference"));
}

export function inputLines({ inputs }: PlannedResource): string[] {
  return Object.keys(inputs).length === 0 ? [] : cut(yamlLines(inputs), longestPatch);
}

/** `2 to add, 3 to change (1 replaced), 1 to remove; restarts radarr`. */
export function summary({ added, changed, removed, forgotten, restarts }: Difference): string {
  const replaced = changed.filter((one) => one.replaced).length;
  const counts = [
    `${added.length} to add`,
    `${changed.length} to change${replaced > 0 ? ` (${replaced} replaced)` : ""}`,
    `${removed.length} to remove`,
    ...(forgotten.length > 0 ? [`${forgotten.length} to forget`] : []),
  ].join(", ");
  return restarts.length === 0 ? counts : `${counts}; restarts ${restarts.join(", ")}`;
}

/** Renders the difference for a terminal. */
export function renderDifference(found: Difference, against: string): string {
  const isCut = found.changed.some(
    (one) => changeLines(one, longestInTerminal).length < changeLines(one, Infinity).length,
  );
  const lines = [
    `stack ${found.stack} against ${against}: ${summary(found)}`,
    ...found.refusals.map((refusal) => `REFUSED  ${refusal}`),
    ...(found.byHand ?? []).map((line) => `BY HAND  ${line}`),
    ...found.losses.map((loss) => `DATA LOSS  ${loss}`),
    ...(found.backups ?? []).map((line) => `BACKUPS  ${line}`),
    ...(found.widerAccess ?? []).map((line) => `WIDER ACCESS  ${line}`),
    ...found.rights.map((right) => `NEW RIGHT  ${rightLine(right)}`),
    ...resourceLines(found, longestInTerminal),
    ...(isCut ? ["More of long differences: add --markdown. All of them: add --json."] : []),
  ];
  return `${lines.join("\n")}\n`;
}

/** Renders each resource that differs, with its changed inputs below it. */
export function resourceLines(found: Difference, longest = longestPatch): string[] {
  // Hosts often have identical changes. Print such a change once, and refer to it for the others.
  const fullDiffs = found.changed.map((one) => changeLines(one, Infinity).join("\n"));
  return [
    ...found.added.map((resource) => `+ ${label(resource)}`),
    ...found.changed.flatMap((one, index) => {
      const head = `${one.replaced ? "+-" : "~"} ${label(one.resource)}`;
      const lines = changeLines(one, longest);
      const first = found.changed[fullDiffs.indexOf(fullDiffs[index] ?? "")] ?? one;
      if (first !== one && lines.length > 1) return `${head}: as ${label(first.resource)}`;
      return [head, ...lines.map((line) => `    ${line}`)];
    }),
    ...found.removed.map((resource) => `- ${label(resource)}${retainedNote(resource)}`),
    ...found.forgotten.map((resource) => `  ${label(resource)}: leaves the state, is not deleted`),
  ];
}
