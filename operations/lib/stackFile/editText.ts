// Changes values in the text of a YAML file, and keeps its comments and its layout.
import { isDeepStrictEqual } from "node:util";
import {
  Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  type Node,
  parseDocument,
  type Scalar,
  stringify,
  type Tags,
  visit,
} from "yaml";
import { quotedForGo, strictlyIndented } from "../../../config/read/goYaml";
import { projectName } from "./read";
import { copyOf, inheritedBy, nodeAt, release, releaseAll, writeOutMerges } from "./yamlAliases";

/** The new value for a key of a stack file; `undefined` removes the key. */
export type StackValue = string | number | boolean | null | Node | undefined;

/** Changes by path, without the project's namespace: `k3s.rotation.serverToken`. */
export type StackEdits = Readonly<Record<string, StackValue>>;

/** The path of {@link StackEdits} for keys that may contain dots. */
export const pathOf = (keys: readonly string[]): string =>
  keys.map((key) => key.replaceAll(/[.\\]/g, "\\$&")).join(".");

/** The opposite of {@link pathOf}. */
export const keysIn = (path: string): string[] =>
  (path.match(/(\\.|[^.])+/gs) ?? []).map((key) => key.replaceAll(/\\(.)/gs, "$1"));

/** A stack file has its sections below `config:`, and an included file at its top. */
export type FileKind = "stack" | "included";

/**
 * The top-level keys that say how secrets are encrypted. {@link StackEdits} takes them as paths
 * too.
 */
export const encryptionKeys = ["secretsprovider", "encryptedkey", "encryptionsalt"];

/**
 * Splits a path into the keys of the document. The first key may have the project's namespace or
 * not.
 */
function keysOf(document: Document, path: string, kind: FileKind): string[] {
  if (kind === "included") return keysIn(path);
  if (encryptionKeys.includes(path)) return [path];
  const [first = "", ...rest] = keysIn(path);
  const prefixed = `${projectName}:${first}`;
  const plain = nodeAt(document, ["config", first]) && !nodeAt(document, ["config", prefixed]);
  return ["config", plain ? first : prefixed, ...rest];
}

/**
 * Writes values back as they were typed, such as `022`, and quotes new text that Pulumi's YAML
 * parser (in Go) would misread.
 */
const customTags = (tags: Tags): Tags =>
  tags.map((tag) => {
    if (typeof tag === "string" || tag.collection || tag.stringify === undefined) return tag;
    const usual = tag.stringify;
    const exact: typeof usual = (node, context, ...rest) => {
      const { type, source = "\n", value } = node;
      const isTyped = type === "PLAIN" && !(context.inFlow ? /^:|[\n,?[\]{}]/ : /\n/).test(source);
      if (isTyped) return source;
      const quoted = typeof value === "string" ? quotedForGo(value) : undefined;
      const isBlockInFlow = context.inFlow && typeof value === "string" && value.includes("\n");
      return quoted ?? (isBlockInFlow ? JSON.stringify(value) : usual(node, context, ...rest));
    };
    return { ...tag, stringify: exact };
  });

const options = { compat: "yaml-1.1", merge: true, customTags, lineWidth: 0 } as const;

/**
 * Parses a stack file. Also returns the text that the document's ranges refer to, which is
 * reindented if the given text does not parse.
 */
function parsed(given: string): { readonly text: string; readonly document: Document } {
  // Pulumi's parser ends a line at a lone CR too, and this one does not.
  const text = strictlyIndented(given.replaceAll(/\r(?!\n)/g, "\n"));
  const document = parseDocument(text, options);
  const [mistake] = document.errors;
  if (mistake !== undefined) {
    throw new Error(`the stack's file is no YAML: ${mistake.message.split("\n")[0] ?? ""}`);
  }
  return { text, document };
}

let lastRead: { given: string; read: ReturnType<typeof parsed> } | undefined;

/**
 * Caches the last document, because a caller may ask for hundreds of values of one text. Do not
 * change the result.
 */
function parsedOnce(given: string): ReturnType<typeof parsed> {
  if (lastRead?.given !== given) lastRead = { given, read: parsed(given) };
  return lastRead.read;
}

/**
 * Prepares a path for an edit: the maps and lists on it are no longer shared through an alias or
 * `<<`. An empty one (`{}`, `null`, or the `""` that the CLI writes for null) is replaced by a new
 * map, so that its keys are not written on one line.
 */
function unsharePath(document: Document, keys: readonly string[]): void {
  for (let depth = 1; depth < keys.length; depth += 1) {
    const parent = keys.slice(0, depth);
    const [own, found] = [document.getIn(parent, true), nodeAt(document, parent)];
    release(document, own);
    const isEmpty = isMap(found)
      ? found.items.length === 0
      : isScalar(found) && (found.value === null || found.value === "");
    if (isEmpty) document.setIn(parent, document.createNode({}));
    else if (isNode(found) && found !== own) document.setIn(parent, copyOf(document, found, own));
  }
}

/** Removes a value and all maps that become empty, except the top-level `config`. */
function removeValue(document: Document, keys: readonly string[], isEmptied = false): void {
  const parent = keys.slice(0, -1);
  const holder = document.getIn(parent);
  if (isMap(holder) && inheritedBy(document, holder).has(keys.at(-1))) {
    // Keep the emptied map: without it, the key would get the inherited value from `<<` again.
    if (isEmptied) return;
    writeOutMerges(document, holder);
  }
  releaseAll(document, document.getIn(keys, true));
  document.deleteIn(keys);
  if (parent.length > Number(keys[0] === "config") && isMap(holder) && holder.items.length === 0)
    removeValue(document, parent, true);
}

type Range = readonly [start: number, end: number];

/** A key of a block map. Its lines reach to the end of its value's last line. */
interface Entry {
  readonly lines: Range;
  readonly column: number;
  readonly value: unknown;
}

/** The keys of a block map; none for any other node. */
function entriesOf(text: string, map: unknown): Map<unknown, Entry> {
  const entries = new Map<unknown, Entry>();
  for (const { key, value } of isMap(map) && map.flow !== true ? map.items : []) {
    if (!isScalar(key) || !key.range) continue;
    const [at] = key.range;
    const start = text.lastIndexOf("\n", at) + 1;
    const last = isNode(value) ? (value.range?.[1] ?? at) : at;
    // A block ends with its line. Any other value may be followed by a comment.
    const end = text[last - 1] === "\n" ? last : text.indexOf("\n", last) + 1;
    entries.set(key.source, { lines: [start, end || text.length], column: at - start, value });
  }
  return entries;
}

type Patch = readonly [Range, string];

/**
 * Compares two renderings of a document, and returns patches that make the same changes in the
 * user's text. All other lines keep the user's formatting.
 *
 * @param texts the user's text, the rendering before the edits, and the rendering after them.
 * @param maps the same map in each of them.
 * @returns undefined unless that is a block map with the same anchor in all three.
 */
function patchesFrom(texts: readonly string[], maps: readonly unknown[]): Patch[] | undefined {
  const [given, before, after] = texts.map((text, index) => entriesOf(text, maps[index]));
  const last = [...(given?.values() ?? [])].at(-1);
  const anchors = new Set(maps.map((map) => isMap(map) && map.anchor));
  if (!given || !last || !before || !after?.size || anchors.size > 1) return undefined;
  const [, old = "", rendered = ""] = texts;
  return [...new Set([...given.keys(), ...after.keys()])].flatMap((key): Patch[] => {
    const [own, was, now] = [given.get(key), before.get(key), after.get(key)];
    const place = own?.lines ?? [last.lines[1], last.lines[1]];
    if (now === undefined) return [[place, ""]];
    const lines = rendered.slice(...now.lines);
    if (was && old.slice(...was.lines) === lines) return [];
    const indentation = new RegExp(`(?<=^|\\n) {${String(now.column)}}(?=.)`, "g");
    const indented = lines.replace(indentation, " ".repeat(last.column));
    return patchesFrom(texts, [own?.value, was?.value, now.value]) ?? [[place, indented]];
  });
}

function patched(text: string, patches: readonly Patch[]): string {
  let [result, done] = ["", 0];
  for (const [[start, end], written] of patches.toSorted(([[a]], [[b]]) => a - b)) {
    const unchanged = text.slice(done, start);
    const needsBreak = start === text.length && written !== "" && /[^\n]$/.test(unchanged);
    result += unchanged + (needsBreak ? "\n" : "") + written;
    done = end;
  }
  return result + text.slice(done);
}

/** Gives a new string the same kind of quotes as the string that it replaces. */
function quotedAs(known: unknown, node: Node): Node {
  const isText = (one: unknown): one is Scalar => isScalar(one) && typeof one.value === "string";
  if (isText(known) && isText(node) && known.type?.startsWith("QUOTE")) node.type = known.type;
  return node;
}

/**
 * Returns patches that replace one-line scalars in place. That changes their aliases too, so the
 * caller checks the result.
 */
function scalarPatches(document: Document, edits: StackEdits, kind: FileKind): Patch[] {
  const patches = new Map<unknown, Patch>();
  for (const [path, value] of Object.entries(edits)) {
    const known = nodeAt(document, keysOf(document, path, kind));
    if (!isScalar(known) || !known.range || value === undefined || isNode(value)) continue;
    const written = stringify(quotedAs(known, document.createNode(value)), options).slice(0, -1);
    if (known.value !== null && !known.type?.startsWith("BLOCK") && !written.includes("\n"))
      patches.set(known, [[known.range[0], known.range[1]], written]);
  }
  return [...patches.values()];
}

function editOne(document: Document, path: string, value: StackValue, kind: FileKind): void {
  const keys = keysOf(document, path, kind);
  if (value === undefined && nodeAt(document, keys) === undefined) return;
  unsharePath(document, keys);
  if (value === undefined) {
    removeValue(document, keys);
    return;
  }
  const known: unknown = document.getIn(keys, true);
  releaseAll(document, known);
  const node = isNode(value) ? value : quotedAs(known, document.createNode(value));
  if (isNode(known) && !isNode(value))
    Object.assign(node, { comment: known.comment, commentBefore: known.commentBefore });
  try {
    document.setIn(keys, node);
  } catch {
    throw new Error(`${path}: what holds it in the stack's file is no map`);
  }
}

const valuesOf = (document: Document): unknown => document.toJS({ maxAliasCount: -1 });

/**
 * Changes values in the text of a stack file. A key that shared a changed value through an alias or
 * `<<` keeps the old value. Comments, order and the formatting of all other keys are preserved.
 *
 * @throws Error with one line if a path leads through a value that is not a map.
 */
export function editText(given: string, edits: StackEdits, kind: FileKind): string {
  const [end] = /\r\n?/.exec(given) ?? [];
  if (end !== undefined && !/(?<!\r)\n/.test(given))
    return editText(given.replaceAll(/\r\n?/g, "\n"), edits, kind).replaceAll("\n", end);
  const { text, document: original } = parsedOnce(given);
  const document = original.clone();
  for (const [path, value] of Object.entries(edits)) editOne(document, path, value, kind);
  const hasWantedValues = (edited: string) => {
    const read = parseDocument(edited, options);
    return read.errors.length === 0 && isDeepStrictEqual(valuesOf(read), valuesOf(document));
  };
  const withScalars = patched(text, scalarPatches(original, edits, kind));
  if (!Object.values(edits).some(isNode) && hasWantedValues(withScalars)) return withScalars;
  const [section] = entriesOf(text, original.contents).values();
  const indented = kind === "stack" ? original.get("config") : section?.value;
  const [first] = entriesOf(text, indented).values();
  const style = { lineWidth: 0, indent: Math.max(2, first?.column ?? 0), doubleQuotedAsJSON: true };
  const rendered = document.toString(style);
  const texts = [text, original.toString(style), rendered];
  const roots = texts.map((one) => (one === text ? original : parsed(one).document).contents);
  const lines = patched(text, patchesFrom(texts, roots) ?? []);
  // A patch can change the meaning of its neighbours: an indented comment below a new block scalar
  // becomes part of it. Then use the new rendering as a whole.
  return hasWantedValues(lines) ? lines : rendered;
}

export const editStackText = (given: string, edits: StackEdits): string =>
  editText(given, edits, "stack");

/** Converts a value to a YAML node in which short lists and maps are on one line. */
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

/** The node at a path of a text, with its comments. Do not change it. */
export function textNode(text: string, path: string, kind: FileKind): Node | undefined {
  const { document } = parsedOnce(text);
  const node = nodeAt(document, keysOf(document, path, kind));
  return isNode(node) ? node : undefined;
}

/** Reads a value from the text of a stack file; `undefined` if it is not set. */
export function stackTextValue(text: string, path: string, kind: FileKind = "stack"): unknown {
  const node = textNode(text, path, kind);
  return isScalar(node) ? node.value : node;
}

/** Returns the line of a value in the text of a stack file; 1 if it is not set. */
export function stackTextLine(given: string, path: string): number {
  const { text, document } = parsedOnce(given);
  const node = document.getIn(keysOf(document, path, "stack"), true);
  return text.slice(0, isNode(node) ? (node.range?.[0] ?? 0) : 0).split("\n").length;
}
