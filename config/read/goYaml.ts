// YAML as Go's library reads it. The Pulumi CLI and Docker Compose both use that one.
import {
  Composer,
  isCollection,
  isMap,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  type parseAllDocuments,
  Parser,
  type Scalar,
  visit,
  type YAMLError,
} from "yaml";
import { oddCharacterIn } from "../problems/oddCharacters";
import {
  aliasTargets,
  requireLimits,
  requireWithin,
  type TokenGuard,
  tokenGuard,
} from "./yamlLimits";

/** An unquoted value whose text changes when Go reads it and writes it again. */
export class Changed {
  constructor(
    readonly typed: string,
    readonly value: string | number | boolean,
  ) {}
}

export interface YamlDocument {
  readonly value: unknown;
  /** Its top-level keys, except those whose value holds an anchor that an alias refers to. */
  readonly unanchoredKeys: readonly string[];
}

const timestamp =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt](?=.*(?:Z|[+-]\d\d:\d\d)$)| +(?=[\d:.]+$))(\d\d?):(\d\d?):(\d\d?)(\.\d+)?(?:Z|([+-]\d\d):(\d\d))?)?$/;

/** A date as Go prints it; undefined if the text is none. */
export function dateOf(text: string): string | undefined {
  const [, year, ...rest] = timestamp.exec(text) ?? [];
  if (year === undefined) return undefined;
  const two = (index: number) => (rest[index] ?? "").padStart(2, "0");
  const [day, time] = [`${year}-${two(0)}-${two(1)}`, `${two(2)}:${two(3)}:${two(4)}`];
  const date = new Date(`${day}T${time}Z`);
  if (isNaN(date.getTime()) || !date.toISOString().startsWith(`${day}T${time}`)) return undefined;
  const fraction = (rest[5] ?? "").slice(0, 10).replace(/\.?0*$/, "");
  const offset = `${rest[6] ?? "+00"}${two(7)}`;
  const zone = Number(offset) === 0 ? "+0000 UTC" : `${offset} ${offset}`;
  return `${day} ${time}${fraction} ${zone}`;
}

/** A whole number in any of Go's bases, as exact decimal digits; undefined if the text is none. */
export function digitsOf(text: string): string | undefined {
  const whole = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i;
  const [, sign, size] = whole.exec(/^[-+\d]/.test(text) ? text.replaceAll("_", "") : "") ?? [];
  if (size === undefined) return undefined;
  const digits = /^[1-9]/.test(size) ? size : BigInt(size.replace(/^0(?=\d)/, "0o")).toString();
  return sign === "-" ? `-${digits}` : digits;
}

/** A finite decimal number, with a point or an exponent or without; undefined if the text is none. */
export function floatOf(text: string): number | undefined {
  if (!/^([-+\d]|\.\d+(_\d+)*([eE][-+]?\d+)?$)/.test(text)) return undefined;
  const plain = text.replaceAll("_", "");
  const isDecimal = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(plain);
  return isDecimal && isFinite(Number(plain)) ? Number(plain) : undefined;
}

function numberOf(text: string): number | undefined {
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) return NaN;
  const whole = Number(digitsOf(text));
  return Math.abs(whole) <= 2 ** 64 ? whole : floatOf(text);
}

/**
 * Whether the Pulumi CLI writes a string as a block scalar. The CLI writes each string as YAML and
 * reads it back before it passes it on.
 */
const becomesBlock = (text: string): boolean =>
  text.includes("\n") && !/ \n| $|[^\t\n -~\x85\u00a0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/.test(text);

/** A string that becomes a block scalar loses an empty first line. */
const rewritten = (text: string) => (becomesBlock(text) ? text.replace(/^\n/, "") : text);

type Source = Pick<Scalar, "source" | "type" | "tag">;

/**
 * The value of a scalar.
 *
 * @param other reads an unquoted value that is neither null nor a boolean.
 * @see https://github.com/go-yaml/yaml/blob/v3.0.1/resolve.go
 */
export function resolveScalar<T>({ source = "", type, tag }: Source, other: (text: string) => T) {
  const isResolved = tag === undefined ? type === "PLAIN" : /:(int|float|bool|null)$/.test(tag);
  if (!isResolved) return source;
  if (/^(|~|null|Null|NULL)$/.test(source)) return null;
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(source)) return /^t/i.test(source);
  return other(source);
}

const valueOf = (node: Source) =>
  resolveScalar(node, (text) => dateOf(text) ?? numberOf(text) ?? text);

/** Characters that Go refuses in a YAML file, or reads as a line break. */
const unprintable = /[^\t\n -~\u00a0-\u2027\u202a-\ufefe\uff00-\ufffd]/g;

/** The string in quotes, if Go might misread it unquoted or as a block scalar; else undefined. */
export function quotedForGo(text: string): string | undefined {
  const isUnsafe = text.includes("\n")
    ? /^\s|[ \t]$|\n\n$/.test(text)
    : /^:|[?\t]|^<<$/.test(text) || valueOf({ source: text, type: "PLAIN" }) !== text;
  if (!isUnsafe && text.search(unprintable) < 0) return undefined;
  const escaped = (one: string) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replaceAll(unprintable, escaped);
}

/**
 * Whether the Pulumi CLI passes a string on unchanged. If not, quotes do not help: only a secret
 * keeps it intact.
 */
export const survivesPulumi = (text: string): boolean =>
  !(becomesBlock(text) && /^[\n\t]|[\x85\u2028\u2029]/.test(text));

/** The encoding of a file, by its BOM. Windows PowerShell writes UTF-16. */
export const encodingOf = (bytes: Buffer): string =>
  ({ fffe: "utf-16le", feff: "utf-16be" })[bytes.toString("hex", 0, 2)] ?? "utf-8";

/** The text of a YAML file, without its BOM. */
export function decoded(bytes: Buffer, what: string): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`${what} is not valid YAML: save it as UTF-8`);
  }
}

/** Go needs no space before a comment that follows a quote or a bracket. */
const isRefused = ({ message }: Error) => !message.startsWith("Comments must be");

type ParseOptions = Parameters<typeof parseAllDocuments>[1];

/** Does what `parseAllDocuments` does, but token by token, so that a guard can stop it. */
function parseOnce(text: string, options: ParseOptions, guard?: TokenGuard) {
  const lineCounter = new LineCounter();
  const parser = new Parser(lineCounter.addNewLine);
  const line = () => lineCounter.lineStarts.length;
  let work = text.length / 20;
  function* trees() {
    lineCounter.addNewLine(0);
    for (const token of new Lexer().lex(text)) {
      work += 1;
      guard?.(token, parser.stack.length, line);
      yield* parser.next(token);
    }
    yield* parser.end();
  }
  const composer = new Composer({ ...options, schema: "failsafe", logLevel: "silent" });
  // A broken text can have an error for each character, and their stack traces fill the memory.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    const documents = [...composer.compose(trees())];
    const errors = documents.flatMap((document) => document.errors);
    const lineAt = (offset: number) => lineCounter.linePos(offset).line;
    return { text, documents, error: errors.find(isRefused), lineAt, work: work + errors.length };
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** About how many tokens all rounds of {@link parseLeniently} may read together. */
const maxWork = 600_000;

/**
 * Parses YAML and leaves all scalars as strings. Go accepts any indentation inside brackets and
 * quotes, and the `yaml` package does not, so this indents such lines until the text parses.
 *
 * @param rounds the most lines to indent. Each costs one more parse of the whole text.
 * @returns the result of the first parse, with its first error, if indenting does not help.
 */
export function parseLeniently(
  given: string,
  options: ParseOptions,
  rounds = 400,
  newGuard?: () => TokenGuard,
) {
  const parse = (text: string) => parseOnce(text, options, newGuard?.());
  const indentation = " ".repeat(40);
  // The Pulumi CLI may have written hundreds of unindented closing quotes, so take those at once.
  const first = parse(given.replaceAll(/\n(?='[,\]}\n])/g, `\n${indentation}`));
  for (let attempt = first, round = 0, work = 0; round < rounds; round++) {
    const { text, error } = attempt;
    if (error === undefined) return attempt;
    const rest = text.slice(error.pos[0]).trimStart();
    const before = text.slice(0, text.length - rest.length);
    const isShallow = /sufficiently indented|closing .quote/.test(error.message);
    if (!isShallow || !/\n *$/.test(before) || rest === "") break;
    work += attempt.work;
    if (round > 0 && work > maxWork) break;
    attempt = parse(before + indentation + rest);
  }
  return first;
}

/** Whether a line has a tab in its indentation, or a no-break space. Editors show neither. */
export const hasOddSpace = (text: string, line: number): boolean =>
  /^ *\t|\u00a0/.test(text.split("\n")[line - 1] ?? "");

/** The usual mistakes in a line. `$` stands for the first character that the pattern captures. */
const commonMistakes: readonly (readonly [RegExp, string])[] = [
  [/^[ -]*\t/, "a tab: indent with spaces"],
  [/^```/, "a fence of Markdown: remove it"],
  [
    /(?:^|: |- |[[{,]) *([@%`]|\*(?![\w-]+ *($|[,\]}])))|: +([!&]\S*[[\]{},]|,|\? |[|>](?![-+\d]* *$))/,
    "a value that begins with $: put it in quotes",
  ],
  [/: +-( |$)/, "a dash after its key: begin a list on the next line, or put the text in quotes"],
  [/^[^[{]*: +[^\s[{][^[{]*:( |$)/, "a second colon: put the value in quotes, or begin a new line"],
  [
    /^[^[{]*: +(§|\[.*\]|\{.*\}) *[^\s,\]}]/,
    "text after a closing quote or bracket: put the whole value in quotes that it does not contain",
  ],
  [/^ *[\w.-]+[:=]\S+$(?<!:)/, "no colon and space after its key: write `key: value`"],
];

/** A line without its comment, and with § in place of each quoted string. */
const skeleton = (line = "") =>
  line
    // The patterns for mistakes take quadratic time.
    .slice(0, 1000)
    .replaceAll(/(?=["'])(?<=(^|[:[{,-]) *)("([^"\\]|\\.)*"|'([^']|'')*')/g, "§")
    .replace(/(^|\s)#.*/, "");

/**
 * What is wrong with a line, and the fix. The line may hold a secret, so the result quotes at most
 * one character that YAML reserves.
 */
function mistakeIn(line: string): string | undefined {
  const [pattern, mistake] = commonMistakes.find(([one]) => one.test(line)) ?? [];
  const [, first, , other] = pattern?.exec(line) ?? [];
  return oddCharacterIn(line) ?? mistake?.replace("$", () => (first ?? other ?? "").charAt(0));
}

/** For an error of the parser: the line that probably causes it, and the rest of the message. */
function causeOf({ code, message }: YAMLError, text: string, line: number): [number, string] {
  if (code === "BAD_DQ_ESCAPE")
    return [line, ", which has a backslash in double quotes: use single quotes"];
  const lines = text.split("\n").slice(0, line).map(skeleton);
  const mistake = mistakeIn(lines.at(-1) ?? "");
  if (mistake !== undefined) return [line, `, which has ${mistake}`];
  // The parser reports an unclosed quote or bracket only at a later line.
  const lastWith = (pattern: RegExp) => lines.map((one) => pattern.test(one)).lastIndexOf(true) + 1;
  const quote = /closing .quote/.test(message) ? lastWith(/(: |- |[[{,]) *["']/) : 0;
  if (quote > 0) return [quote, ", which has a quote that is not closed: close it"];
  const bracket = message.includes("end with") ? lastWith(/\[[^\]]*$|\{[^}]*$/) : 0;
  if (bracket > 0) return [bracket, ", which has a bracket that is not closed: close it"];
  return [
    line,
    " and those around it: indent the keys of a map alike, and put a colon and a space after each",
  ];
}

function parsed(text: string, what: string) {
  requireWithin("bytes", Buffer.byteLength(text), what);
  // The `yaml` package takes quadratic time to find repeated keys, so `parseGoYaml` finds them.
  const options = { merge: true, uniqueKeys: false };
  const result = parseLeniently(text, options, undefined, () => tokenGuard(what));
  requireLimits(result.documents, what, result.lineAt);
  return result;
}

/**
 * Indents YAML so that a strict parser accepts it. The Pulumi CLI itself writes unindented closing
 * quotes.
 *
 * @throws BeyondLimit if it is too much for a stack file.
 */
export const strictlyIndented = (text: string): string => parsed(text, "the stack file").text;

/**
 * Parses YAML as the Pulumi CLI does, whose library mixes YAML 1.1 and 1.2: `022` is 18, `yes` is
 * text, and `<<` merges. Values whose text it would change are {@link Changed}.
 *
 * @returns the documents; Pulumi reads only the first.
 * @throws Error with a line number, but without any of the text, which may hold secrets.
 */
export function parseGoYaml(bytes: Buffer, what: string): YamlDocument[] {
  const { text, documents, lineAt } = parsed(decoded(bytes, what).replaceAll(/\r\n?/g, "\n"), what);
  const refusal = (line: number, why: string) =>
    new Error(`${what} is not valid YAML: look at line ${String(line)}${why}`);
  const invalid = (at: number, why: string) => refusal(lineAt(at), why);
  return documents.map((document) => {
    const error = document.errors.find(isRefused);
    if (error !== undefined) throw refusal(...causeOf(error, text, lineAt(error.pos[0])));
    const startOf = (node: Node) => node.range?.[0] ?? 0;
    const anchors: number[] = [];
    const targets = aliasTargets([document]);
    visit(document, {
      Map: (_key, { items }) => {
        const seen = new Set<string | undefined>();
        for (const { key } of items) {
          if (isCollection(key))
            throw invalid(startOf(key), ", which has a map or a list as a key: put it in quotes");
          if (!isScalar(key)) continue;
          if (seen.has(key.source)) throw invalid(startOf(key), ", which repeats a key: keep one");
          seen.add(key.source);
        }
      },
      Alias: (_key, node, parents) => {
        const target = targets.get(node);
        if (target === undefined || parents.includes(target)) {
          const why = ", which has a value that begins with *, but names no anchor above it";
          throw invalid(startOf(node), `${why}: put it in quotes`);
        }
        anchors.push(startOf(target));
      },
      Scalar: (key, node, parents) => {
        const [typed, value] = [node.source ?? "", valueOf(node)];
        const isInFlow = parents.some((parent) => "flow" in parent && parent.flow === true);
        if (Number.isNaN(value) || (isInFlow && node.type === "PLAIN" && /^:|\?/.test(typed))) {
          throw invalid(startOf(node), ", and put the value in quotes");
        }
        if (typed.startsWith("\t") && becomesBlock(typed)) {
          throw invalid(startOf(node), ": Pulumi cannot read lines of text that begin with a tab");
        }
        if (key !== "key") {
          // Do not mark a lost first line as `Changed`: the fix for `Changed` is quotes, which do
          // not help here.
          if (value === typed) node.value = rewritten(typed);
          else
            node.value =
              value === null || String(value) === typed ? value : new Changed(typed, value);
        } else if (typed !== "<<") {
          node.value = String(value ?? "<nil>");
        }
      },
    });
    const unanchoredKeys = (isMap(document.contents) ? document.contents.items : [])
      .filter(
        ({ value }) => !anchors.some((at) => value && at >= value.range[0] && at < value.range[1]),
      )
      .flatMap(({ key }) => (isScalar(key) && key.source !== "<<" ? [key.source] : []));
    try {
      return { value: document.toJS({ maxAliasCount: -1 }) as unknown, unanchoredKeys };
    } catch {
      throw new Error(`${what} is not valid YAML: look at its aliases; \`<<\` takes only maps`);
    }
  });
}
