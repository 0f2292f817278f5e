import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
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
  type Tags,
  visit,
} from "yaml";
import { decoded, parseGoYaml, quotedForGo, strictlyIndented } from "../../config/goYaml";
import { valueAt } from "../../config/problems";
import { readPulumiConfig } from "../../config/pulumiConfig";
import { projectDirectory, projectName, stackFilePath } from "./stackFile";

/** The new value for a key of a stack file; `undefined` removes the key. */
type StackValue = string | number | boolean | Node | undefined;

/** Changes by path, without the project's namespace: `k3s.rotation.serverToken`. */
export type StackEdits = Readonly<Record<string, StackValue>>;

/** The keys beside `config` that say how secrets are encrypted. They are paths too. */
export const encryptionKeys = ["secretsprovider", "encryptedkey", "encryptionsalt"];

/**
 * Splits a path into the keys of the document. The first key may have the project's namespace or
 * not.
 */
function keysOf(document: Document, path: string): string[] {
  if (encryptionKeys.includes(path)) return [path];
  const [first = "", ...rest] = path.split(".");
  const prefixed = `${projectName}:${first}`;
  const plain = document.hasIn(["config", first]) && !document.hasIn(["config", prefixed]);
  return ["config", plain ? first : prefixed, ...rest];
}

/** Keeps values as they were typed, such as `022`, and quotes new text that Go would misread. */
const customTags = (tags: Tags): Tags =>
  tags.map((tag) => {
    if (typeof tag === "string" || tag.collection || tag.stringify === undefined) return tag;
    const usual = tag.stringify;
    const exact: typeof usual = (node, context, ...rest) => {
      const { type, source = "\n", value } = node;
      const isTyped = type === "PLAIN" && !(context.inFlow ? /[\n,[\]{}]/ : /\n/).test(source);
      if (isTyped) return source;
      const quoted = typeof value === "string" ? quotedForGo(value) : undefined;
      return quoted ?? usual(node, context, ...rest);
    };
    return { ...tag, stringify: exact };
  });

const options = { compat: "yaml-1.1", merge: true, customTags, lineWidth: 0 } as const;

/** A document, and the text to which its ranges refer. */
function parsed(given: string): { readonly text: string; readonly document: Document } {
  const first = parseDocument(given, options);
  const text = first.errors.length === 0 ? given : strictlyIndented(given);
  const document = text === given ? first : parseDocument(text, options);
  const [mistake] = document.errors;
  if (mistake !== undefined) {
    throw new Error(`the stack's file is no YAML: ${mistake.message.split("\n")[0] ?? ""}`);
  }
  return { text, document };
}

let lastRead: { given: string; read: ReturnType<typeof parsed> } | undefined;

/** For reading only: a caller may ask for hundreds of values of one text. */
function parsedOnce(given: string): ReturnType<typeof parsed> {
  if (lastRead?.given !== given) lastRead = { given, read: parsed(given) };
  return lastRead.read;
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

type Range = readonly [start: number, end: number];

/** The lines of each key of a block map, to the end of its value's last line. */
function linesOf(text: string, map: unknown): Map<unknown, Range> {
  const lines = new Map<unknown, Range>();
  for (const { key, value } of isMap(map) && map.flow !== true ? map.items : []) {
    if (!isScalar(key) || !key.range) continue;
    const [at] = key.range;
    const last = isNode(value) ? (value.range?.[1] ?? at) : at;
    // A block ends with its line. Any other value may be followed by a comment.
    const end = text[last - 1] === "\n" ? last : text.indexOf("\n", last) + 1;
    lines.set(key.value, [text.lastIndexOf("\n", at - 1) + 1, end === 0 ? text.length : end]);
  }
  return lines;
}

/** The number of columns by which the file indents its config. */
function indentOf(text: string, document: Document): number {
  const config = document.get("config");
  const first = isMap(config) ? config.items[0]?.key : undefined;
  const at = isScalar(first) ? (first.range?.[0] ?? 0) : 0;
  return Math.max(2, at === 0 ? 2 : at - text.lastIndexOf("\n", at - 1) - 1);
}

type Patch = readonly [Range, string];

/**
 * Takes only the lines of some keys from the re-rendered text, so that all other lines stay
 * unchanged.
 */
function patchesFrom(anew: string, text: string, keys: ReadonlySet<string>): Patch[] {
  const [before, after] = [parsedOnce(text).document, parsed(anew).document];
  return [["config"], []].flatMap((path) => {
    const [old, now] = [linesOf(text, before.getIn(path)), linesOf(anew, after.getIn(path))];
    const end = [...old.values()].at(-1)?.[1] ?? text.length;
    return [...keys]
      .filter((key) => encryptionKeys.includes(key) === (path.length === 0))
      .map((key): Patch => {
        const lines = now.get(key);
        return [old.get(key) ?? [end, end], lines ? anew.slice(...lines) : ""];
      });
  });
}

function patched(text: string, patches: readonly Patch[]): string {
  let [result, done] = ["", 0];
  for (const [[start, end], written] of patches.toSorted(([[a]], [[b]]) => a - b)) {
    const kept = text.slice(done, start);
    const needsBreak = start === text.length && written !== "" && /[^\n]$/.test(kept);
    result += kept + (needsBreak ? "\n" : "") + written;
    done = end;
  }
  return result + text.slice(done);
}

/** Changes the document. If one word takes another's place, returns that change to its text too. */
function editOne(document: Document, path: string, value: StackValue): Patch | undefined {
  const keys = keysOf(document, path);
  const known: unknown = document.getIn(keys, true);
  if (value === undefined) take(document, keys);
  else if (isScalar(known) && known.value !== null && !isNode(value)) {
    const { range, type = "" } = known;
    Object.assign(known, { value, type: undefined, tag: undefined });
    const written = stringify(value, options).slice(0, -1);
    // The place may be inside brackets.
    const fits = !type.startsWith("BLOCK") && !/^[^"'].*[\n,[\]{}]/s.test(written);
    if (range && fits && !written.includes("\n")) return [[range[0], range[1]], written];
  } else {
    makeRoom(document, keys);
    try {
      document.setIn(keys, isNode(value) ? value : document.createNode(value));
    } catch {
      throw new Error(`${path}: what holds it in the stack's file is no map`);
    }
  }
  return undefined;
}

/**
 * Changes values in the text of a stack file. Comments, order and the formatting of all other
 * sections are preserved.
 *
 * @throws Error with one line if a path leads through a value that is not a map.
 */
export function editStackText(given: string, edits: StackEdits): string {
  if (given.includes("\r\n") && !/(?<!\r)\n/.test(given)) {
    return editStackText(given.replaceAll("\r\n", "\n"), edits).replaceAll("\n", "\r\n");
  }
  const { text, document } = parsed(given);
  const indent = indentOf(text, document);
  const hasBlock = linesOf(text, document.get("config")).size > 0;
  const changes = Object.entries(edits).map(([path, value]) => {
    const [top = "", key = top] = keysOf(document, path);
    return { key, patch: editOne(document, path, value) };
  });
  const rendered = new Set(changes.flatMap(({ key, patch }) => (patch ? [] : [key])));
  const words = changes.flatMap(({ key, patch }) => (patch && !rendered.has(key) ? [patch] : []));
  if (rendered.size === 0) return patched(text, words);
  const anew = document.toString({ lineWidth: 0, indent, doubleQuotedAsJSON: true });
  return hasBlock ? patched(text, [...words, ...patchesFrom(anew, text, rendered)]) : anew;
}

/** A value as people write it: short lists and maps are on one line. */
export function inShortLines(value: object): Node {
  const written = new Document().createNode(value, { aliasDuplicateObjects: false });
  visit(written, {
    Collection: (_key, node, path) => {
      const json = JSON.stringify(node);
      const isShort = json.length < 70 && !json.includes("\\n");
      node.flow = path.length > 0 && isShort && !isCollection(node.items[0]);
    },
  });
  return written;
}

/** Reads a value from the text of a stack file; `undefined` if it is not set. */
export function stackTextValue(text: string, path: string): unknown {
  const { document } = parsedOnce(text);
  return document.getIn(keysOf(document, path));
}

/** Returns the line of a value in the text of a stack file; 1 if it is not set. */
export function stackTextLine(given: string, path: string): number {
  const { text, document } = parsedOnce(given);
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
      writeFileSync(file, text);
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

/** The text of a stack file, in whichever encoding Pulumi reads. */
export function stackText(stack: string, directory: string = projectDirectory): string {
  return decoded(readFileSync(stackFilePath(stack, directory)), `Pulumi.${stack}.yaml`);
}

/** The stack file's text with the edits; undefined if it has these values already. */
function editedText(stack: string, edits: StackEdits, directory: string): string | undefined {
  const text = stackText(stack, directory);
  const names = Object.keys(edits);
  if (names.every((name) => stackTextValue(text, name) === edits[name])) return undefined;
  const values = readPulumiConfig(stack, directory)?.values;
  for (const name of names) refuseInherited(text, name, values);
  const edited = editStackText(text, edits);
  parseGoYaml(Buffer.from(edited), `Pulumi.${stack}.yaml is left as it is: with the change, it`);
  return edited;
}

/** Throws what {@link editStackFile} would throw for these edits, and writes nothing. */
export function checkStackEdits(
  stack: string,
  edits: StackEdits,
  directory: string = projectDirectory,
): void {
  editedText(stack, edits, directory);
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
  const text = stackText(stack, directory);
  const before = Object.keys(edits).map((name) => [name, stackTextValue(text, name)] as const);
  const edited = editedText(stack, edits, directory);
  if (edited !== undefined) replaceFile(stackFilePath(stack, directory), edited);
  return Object.fromEntries(before) as StackEdits;
}
