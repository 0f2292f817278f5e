import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import {
  Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  type Node,
  parseDocument,
  stringify,
  visit,
} from "yaml";
import { valueAt } from "../../config/problems";
import { readPulumiConfig } from "../../config/pulumiConfig";
import { projectDirectory, projectName, stackFilePath } from "./stackFile";

/** The new value for a key of a stack file; `undefined` removes the key. */
type StackValue = string | number | boolean | Node | undefined;

/** Changes by path, without the project's namespace: `k3s.rotation.serverToken`. */
export type StackEdits = Readonly<Record<string, StackValue>>;

/**
 * Splits a path into the keys of the document. The first key may have the project's namespace or
 * not.
 */
function keysOf(document: Document, path: string): string[] {
  const [first = "", ...rest] = path.split(".");
  const prefixed = `${projectName}:${first}`;
  const plain = document.hasIn(["config", first]) && !document.hasIn(["config", prefixed]);
  return ["config", plain ? first : prefixed, ...rest];
}

function parsed(text: string): Document {
  // The CLI parses an unquoted date as a timestamp and passes it on in another format.
  const document = parseDocument(text, { compat: "yaml-1.1", merge: true });
  const [mistake] = document.errors;
  if (mistake !== undefined) {
    throw new Error(`the stack's file is no YAML: ${mistake.message.split("\n")[0] ?? ""}`);
  }
  return document;
}

/** Removes a value and all maps that become empty, except the top-level `config`. */
function take(document: Document, keys: readonly string[]): void {
  if (!document.hasIn(keys)) return;
  document.deleteIn(keys);
  const parent = keys.slice(0, -1);
  const left = document.getIn(parent);
  if (parent.length > 1 && isMap(left) && left.items.length === 0) take(document, parent);
}

/** Removes keys whose value is `{}`, or missing, which YAML parses as `null`. */
function makeRoom(document: Document, keys: readonly string[]): void {
  for (let depth = 1; depth < keys.length; depth += 1) {
    const parent = keys.slice(0, depth);
    const known = document.getIn(parent);
    if (known === null || (isMap(known) && known.items.length === 0)) document.deleteIn(parent);
  }
}

/** Returns the range from the start of the key's first line to the end of its value's last line. */
function linesOf(text: string, document: Document, key: string): [number, number] | undefined {
  const config = document.get("config");
  if (!isMap(config) || config.flow === true) return undefined;
  const pair = config.items.find((item) => isScalar(item.key) && item.key.value === key);
  const at = isScalar(pair?.key) ? pair.key.range?.[0] : undefined;
  if (pair === undefined || at === undefined) return undefined;
  const last = isNode(pair.value) ? (pair.value.range?.[1] ?? at) : at;
  // A block ends with its line. Any other value may be followed by a comment.
  const isWhole = text[last - 1] === "\n";
  const end = isWhole ? last : text.indexOf("\n", last) + 1;
  return [text.lastIndexOf("\n", at - 1) + 1, end === 0 ? text.length : end];
}

/** The number of columns by which the file indents its config. */
function indentOf(text: string, document: Document): number {
  const config = document.get("config");
  const first = isMap(config) ? config.items[0]?.key : undefined;
  const at = isScalar(first) ? (first.range?.[0] ?? 0) : 0;
  return Math.max(2, at === 0 ? 2 : at - text.lastIndexOf("\n", at - 1) - 1);
}

/** The position at which to insert a new config key; undefined if the file has no config block. */
function endOfConfig(text: string, document: Document): number | undefined {
  const config = document.get("config");
  const last = isMap(config) ? config.items.at(-1)?.key : undefined;
  return isScalar(last) ? linesOf(text, document, String(last.value))?.[1] : undefined;
}

/**
 * Copies only the lines of one key from the re-rendered text, so that all other lines stay
 * unchanged.
 */
function withLinesOf(key: string, text: string, anew: string): string {
  const [before, after] = [parsed(text), parsed(anew)];
  const end = endOfConfig(text, before);
  if (end === undefined) return anew;
  const from = linesOf(anew, after, key);
  const lines = from === undefined ? "" : anew.slice(...from);
  const [start, stop] = linesOf(text, before, key) ?? [end, end];
  const gap = lines === "" || start === 0 || text[start - 1] === "\n" ? "" : "\n";
  return text.slice(0, start) + gap + lines + text.slice(stop);
}

function editOne(text: string, path: string, value: StackValue): string {
  const document = parsed(text);
  const keys = keysOf(document, path);
  const layout = { lineWidth: 0, indent: indentOf(text, document) };
  const known: unknown = document.getIn(keys, true);
  const range = isScalar(known) ? known.range : undefined;
  if (value !== undefined && isScalar(known) && known.value !== null && range) {
    const written = stringify(value, { lineWidth: 0, compat: "yaml-1.1" }).trimEnd();
    return text.slice(0, range[0]) + written + text.slice(range[1]);
  }
  if (value === undefined) take(document, keys);
  else {
    makeRoom(document, keys);
    try {
      document.setIn(keys, value);
    } catch {
      throw new Error(`${path}: what holds it in the stack's file is no map`);
    }
  }
  return withLinesOf(keys[1] ?? "", text, document.toString(layout));
}

/**
 * Changes values in the text of a stack file. Comments, order and the formatting of all other
 * sections are preserved.
 *
 * @throws Error with one line if a path leads through a value that is not a map.
 */
export function editStackText(text: string, edits: StackEdits): string {
  return Object.entries(edits).reduce(
    (edited, [path, value]) => editOne(edited, path, value),
    text,
  );
}

/** A value as people write it: short lists and maps are on one line. */
export function inShortLines(value: object): Node {
  const written = new Document().createNode(value);
  visit(written, {
    Collection: (_key, node, path) => {
      const isShort = JSON.stringify(node).length < 70;
      node.flow = path.length > 0 && isShort && !isCollection(node.items[0]);
    },
  });
  return written;
}

/** Reads a value from the text of a stack file; `undefined` if it is not set. */
export function stackTextValue(text: string, path: string): unknown {
  const document = parsed(text);
  return document.getIn(keysOf(document, path));
}

/** Returns the line of a value in the text of a stack file; 1 if it is not set. */
export function stackTextLine(text: string, path: string): number {
  const document = parsed(text);
  const node = document.getIn(keysOf(document, path), true);
  return text.slice(0, isNode(node) ? (node.range?.[0] ?? 0) : 0).split("\n").length;
}

/**
 * Replaces a file atomically and keeps its mode: after a power failure it has either the old or the
 * new content.
 */
function replaceFile(path: string, text: string): void {
  const real = realpathSync(path);
  const beside = `${real}.${String(process.pid)}.new`;
  const file = openSync(beside, "wx", statSync(real).mode & 0o777);
  try {
    try {
      writeSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(beside, real);
  } catch (error) {
    unlinkSync(beside);
    throw error;
  }
}

/** Refuses to write into a map that comes from elsewhere: a new one would hide all its other keys. */
function refuseInherited(text: string, path: string, values: unknown): void {
  const keys = path.split(".");
  for (let depth = 1; depth < keys.length; depth += 1) {
    const parent = keys.slice(0, depth).join(".");
    const inherited = valueAt(values, `${projectName}:${parent}`.split("."));
    if (inherited && stackTextValue(text, parent) === undefined) {
      throw new Error(
        `${projectName}:${parent} comes from Pulumi.yaml, an alias or \`<<\`: write it out in the stack file, so that ${path} can be changed`,
      );
    }
  }
}

/**
 * Changes values in a stack file. The file is not written if nothing changes.
 *
 * @returns the previous values by path; pass them to this function to undo the change.
 */
export function editStackFile(
  stack: string,
  edits: StackEdits,
  directory: string = projectDirectory,
): StackEdits {
  const path = stackFilePath(stack, directory);
  const text = readFileSync(path, "utf8");
  const before = Object.keys(edits).map((name) => [name, stackTextValue(text, name)] as const);
  if (before.some(([name, value]) => value !== edits[name])) {
    const values = readPulumiConfig(stack, directory)?.values;
    for (const name of Object.keys(edits)) refuseInherited(text, name, values);
    replaceFile(path, editStackText(text, edits));
  }
  return Object.fromEntries(before) as StackEdits;
}
