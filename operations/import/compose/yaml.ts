import { isAlias, isMap, isNode, isScalar, isSeq, type Scalar } from "yaml";
import { hasKeys } from "../../../config/problems/schemaTree";
import {
  dateOf,
  digitsOf,
  floatOf,
  hasOddSpace,
  parseLeniently,
  resolveScalar,
} from "../../../config/read/goYaml";
import { aliasTargets } from "../../../config/read/yamlLimits";
import type { Fields } from "../model";

/** Keys that lead to a value. */
export type Path = readonly string[];

/** A document of a Compose file, with its aliases and merge keys resolved. */
export interface Document {
  readonly value: Fields;
  /** What `!reset` and `!override` remove from the files before it. */
  readonly resets: readonly Path[];
  /** `file:line` of a key of the first three levels. */
  readonly placeOf: (...path: Path) => string;
}

/** Callbacks for each string, and for each variable whose unquoted value Compose changes. */
export interface Reader {
  readonly text: (text: string, place: string) => string;
  readonly changed: (place: string) => void;
}

/**
 * Stops nested aliases, which can expand ten lines into billions of values. No real project is near
 * it.
 */
const maxValues = 500_000;

/** A number as Go prints one with a point or an exponent. */
function floatText(value: number): string {
  if (Object.is(value, -0)) return "-0";
  const isPlain = value === 0 || (Math.abs(value) >= 1e-4 && Math.abs(value) < 1e6);
  return isPlain ? String(value) : value.toExponential().replace(/e([-+])(\d)$/, "e$10$2");
}

/**
 * The text that Compose makes of a number or a date. Unlike in Compose, a long integer keeps all
 * digits.
 */
function printed(source: string): string {
  const float = floatOf(source);
  return dateOf(source) ?? digitsOf(source) ?? (float === undefined ? source : floatText(float));
}

function scalarOf(node: Scalar, path: Path, place: string, reader: Reader): unknown {
  const value = resolveScalar(node, (source) => {
    const text = printed(source);
    if (text !== source && path[2] === "environment") reader.changed(place);
    return /\d$/.test(text) && String(Number(text)) === text ? Number(text) : text;
  });
  return typeof value === "string" ? reader.text(value, place) : value;
}

/**
 * Parses a Compose file once.
 *
 * @returns a function that gives its documents, with each text as the reader returns it.
 */
export function parseYaml(given: string, name: string): (reader: Reader) => Document[] {
  const text = given.replace(/\r\n?/g, "\n");
  // The `yaml` package takes quadratic time to find repeated keys, so `entriesOf` finds them.
  const { documents, error, lineAt } = parseLeniently(text, { uniqueKeys: false });
  if (error !== undefined) {
    const fence = text.search(/^```/m);
    if (fence >= 0) throw new Error(`${name}:${lineAt(fence)}: is a fence of Markdown: remove it`);
    const line = lineAt(error.pos[0]);
    const fix = hasOddSpace(text, line)
      ? "write spaces for tabs and no-break spaces"
      : "check indentation and quotes";
    // The library's message may quote a secret.
    throw new Error(`${name}:${line}: is not valid YAML: ${fix}`);
  }
  const at = (node: unknown) => `${name}:${lineAt(isNode(node) ? (node.range?.[0] ?? 0) : 0)}`;

  const targets = aliasTargets(documents);
  for (const [alias, target] of targets) {
    if (target === undefined)
      throw new Error(`${at(alias)}: an alias has no anchor: define it above, or use quotes`);
  }
  const resolved = (node: unknown) => (isAlias(node) ? targets.get(node) : node);

  function documentOf(contents: unknown, reader: Reader): Document {
    const resets: Path[] = [];
    const places = new Map<string, string>();
    let size = 0;

    function entriesOf(node: unknown, path: Path, depth: number): [string, unknown][] {
      const map = resolved(node);
      if (!isMap(map)) throw new Error(`${at(node)}: is no mapping: write lines of \`key: value\``);
      count(map, depth);
      const keys = new Map<string, (typeof map.items)[number]>();
      for (const pair of map.items) {
        const key = resolved(pair.key);
        if (!isScalar(key)) throw new Error(`${at(pair.key)}: a key is no text: put it in quotes`);
        if (keys.has(key.source ?? "")) throw new Error(`${at(key)}: repeats a key: remove one`);
        keys.set(key.source ?? "", pair);
      }
      const merged = resolved(keys.get("<<")?.value);
      const sources = isSeq(merged) ? merged.items : keys.has("<<") ? [merged] : [];
      keys.delete("<<");
      // Later entries win, so reverse the merged maps: in YAML, the first of them has precedence.
      const entries = sources.toReversed().flatMap((one) => entriesOf(one, path, depth + 1));
      for (const [key, pair] of keys) {
        if (path.length < 3) places.set([...path, key].join("\n"), at(pair.key));
        const value = valueOf(pair.value, [...path, key], depth + 1);
        if (value !== undefined) entries.push([key, value]);
      }
      return entries;
    }

    function count(node: unknown, depth: number): void {
      size += 1 + (isScalar(node) ? (node.source ?? "").length / 100 : 0);
      if (size < maxValues && depth < 100) return;
      throw new Error(`${at(node)}: its aliases repeat this too often: nest fewer of them`);
    }

    function valueOf(given: unknown, path: Path, depth: number): unknown {
      const node = resolved(given);
      count(node, depth);
      if (!isNode(node)) return null;
      if (node.tag === "!reset" || node.tag === "!override") resets.push(path);
      if (node.tag === "!reset") return undefined;
      if (isScalar(node)) {
        const keys = path.slice(path[0] === "services" ? 1 : 0).filter((key) => key !== "[]");
        return scalarOf(node, path, `${at(node)} ${keys.join(".")}`.trimEnd(), reader);
      }
      if (!isSeq(node)) return Object.fromEntries(entriesOf(node, path, depth));
      const inner = [...path, "[]"];
      const items = node.items.map((item) => valueOf(item, inner, depth + 1));
      return items.filter((item) => item !== undefined);
    }

    const value = valueOf(contents, [], 0) ?? {};
    if (!hasKeys(value)) throw new Error(`${at(contents)}: is no Compose file: name another file`);
    return { value, resets, placeOf: (...path) => places.get(path.join("\n")) ?? name };
  }

  return (reader) => documents.map(({ contents }) => documentOf(contents, reader));
}
