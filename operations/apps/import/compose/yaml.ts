import {
  type Alias,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  type Scalar,
  visit,
} from "yaml";
import { Changed, parseGoYaml } from "../../../../config/goYaml";
import type { Fields } from "../model";
import { isFields } from "./shapes";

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

/** Gets each text, and each value that does not stay as it is typed. */
export interface Reader {
  readonly text: (text: string, place: string) => string;
  readonly changed: (place: string) => void;
}

/** Far more than any project has, and far less than nested aliases make of ten lines. */
const maxValues = 500_000;

/** A number as Go prints one with a point or an exponent. */
function floatText(value: number): string {
  if (Object.is(value, -0)) return "-0";
  const isPlain = value === 0 || (Math.abs(value) >= 1e-4 && Math.abs(value) < 1e6);
  return isPlain ? String(value) : value.toExponential().replace(/e([-+])(\d)$/, "e$10$2");
}

/** What Compose makes of a number or a date, as text. Unlike there, no whole number loses digits. */
function printed(source: string): string {
  if (!/^[-+.\d]/.test(source)) return source;
  if (/^\d{4}-\d\d?-[\d:.TtZ +-]*\w$/.test(source)) {
    const date = parseGoYaml(Buffer.from(source), "a date")[0]?.value;
    return date instanceof Changed ? String(date.value) : source;
  }
  const plain = source.replaceAll("_", "");
  const [, sign, whole] = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i.exec(plain) ?? [];
  if (whole !== undefined) {
    const size = /^[1-9]/.test(whole) ? whole : BigInt(whole.replace(/^0(?=\d)/, "0o")).toString();
    return sign === "-" ? `-${size}` : size;
  }
  const isFloat = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(plain) && isFinite(Number(plain));
  return isFloat ? floatText(Number(plain)) : source;
}

function scalarOf(node: Scalar, path: Path, place: string, reader: Reader): unknown {
  const { source = "", type, tag } = node;
  const isResolved = tag === undefined ? type === "PLAIN" : /:(int|float|bool|null)$/.test(tag);
  if (!isResolved) return reader.text(source, place);
  if (/^(|~|null|Null|NULL)$/.test(source)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(source)) return /^t/i.test(source);
  const text = printed(source);
  if (text !== source && path[2] === "environment") reader.changed(place);
  return /\d$/.test(text) && String(Number(text)) === text
    ? Number(text)
    : reader.text(text, place);
}

/** Inside brackets and quotes, Compose takes any indentation: such lines are indented until they parse. */
function parsed(given: string, name: string) {
  let refusal: Error | undefined;
  for (let text = given, work = 0; ; work += text.length + 5000) {
    const lineCounter = new LineCounter();
    const documents = parseAllDocuments(text, {
      lineCounter,
      schema: "failsafe",
      // The library's own search for repeated keys takes quadratic time.
      uniqueKeys: false,
      prettyErrors: false,
      logLevel: "silent",
    });
    const error = documents
      .flatMap(({ errors }) => errors)
      .find(({ message }) => !message.startsWith("Comments must be"));
    if (error === undefined) return { documents, lineCounter };
    const rest = text.slice(error.pos[0]).trimStart();
    const before = text.slice(0, text.length - rest.length);
    const isShallow = /sufficiently indented|closing .quote/.test(error.message);
    // The library's message may quote a secret.
    const { line } = lineCounter.linePos(error.pos[0]);
    const hasOddSpace = /^ *\t|\u00a0/.test(text.split("\n")[line - 1] ?? "");
    const fix = hasOddSpace
      ? "write spaces for tabs and no-break spaces"
      : "check indentation and quotes";
    refusal ??= new Error(`${name}:${line}: is not valid YAML: ${fix}`);
    if (!isShallow || !/\n *$/.test(before) || rest === "" || work > 2_000_000) throw refusal;
    text = before + " ".repeat(40) + rest;
  }
}

/**
 * Parses a Compose file once.
 *
 * @returns a function that gives its documents, with each text as the reader returns it.
 */
export function parseYaml(given: string, name: string): (reader: Reader) => Document[] {
  const { documents, lineCounter } = parsed(given.replace(/\r\n?/g, "\n"), name);
  const at = (node: unknown) =>
    `${name}:${lineCounter.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0).line}`;

  // The library would search the whole document for the anchor of each alias.
  const [anchors, targets] = [new Map<string, Node>(), new Map<Alias, Node>()];
  for (const document of documents) {
    visit(document, {
      Node(_, node) {
        if (node.anchor !== undefined) anchors.set(node.anchor, node);
        if (!isAlias(node)) return;
        const target = anchors.get(node.source);
        if (target !== undefined) targets.set(node, target);
        else throw new Error(`${at(node)}: an alias has no anchor: define it above, or use quotes`);
      },
    });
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
      // What comes later wins.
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
    if (!isFields(value)) throw new Error(`${at(contents)}: is no Compose file: name another file`);
    return { value, resets, placeOf: (...path) => places.get(path.join("\n")) ?? name };
  }

  return (reader) => documents.map(({ contents }) => documentOf(contents, reader));
}
