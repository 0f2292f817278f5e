/** The value of a variable; undefined if it is not set. */
export type Lookup = (name: string) => string | undefined;

/** Where a text is written, and what to call if it uses a variable that is not set. */
interface Origin {
  readonly place: string;
  readonly onUnset: (name: string) => void;
  /** No part of the text may be shown. */
  readonly isSecret?: boolean;
}

/** Variables that double each other would fill the memory within thirty lines. */
const maxLength = 5_000_000;

/**
 * Finds the brace that ends a default value. Like Compose, this searches only the current line, and
 * skips the character after a `{`.
 */
function closingBrace(text: string, start: number): number | undefined {
  let last;
  for (let index = start, depth = 1; index < text.length && text[index] !== "\n"; index++) {
    if (text[index] !== "{" && text[index] !== "}") continue;
    if (text[index] === "}") {
      last = index;
      if (--depth === 0) break;
    } else {
      depth++;
      if (text[index + 1] === "\n") break;
      if (text[++index] === "}") last = index;
    }
  }
  return last;
}

/**
 * Replaces `$NAME`, `${NAME}` and the forms with `-`, `+` and `?`.
 *
 * @see https://github.com/compose-spec/compose-spec/blob/main/12-interpolation.md
 */
export function interpolate(text: string, lookup: Lookup, origin: Origin): string {
  const reference = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(?:\}|(:?)([-+?])))?)/gi;
  let [result, done] = ["", 0];
  for (let match; (match = reference.exec(text)); reference.lastIndex = done) {
    const [whole, bare, name = bare, colon, operator] = match;
    result += text.slice(done, match.index);
    done = reference.lastIndex;
    if (whole === "$$") {
      result += "$";
      continue;
    }
    const end = operator === undefined ? done - 1 : closingBrace(text, done);
    if (name === undefined || end === undefined) {
      throw new Error(`${origin.place}: \`\${\` starts no variable: for a dollar sign, write $$`);
    }
    const [value, argument] = [lookup(name), text.slice(done, end)];
    const isSet = value !== undefined && (value !== "" || colon === "");
    done = end + 1;
    if (operator === "?" && !isSet) {
      const reason = argument === "" || origin.isSecret ? "" : ` (${argument})`;
      throw new Error(`${origin.place}: ${name} is required${reason}: set it in .env`);
    }
    if (operator === undefined && value === undefined) origin.onUnset(name);
    result +=
      operator === (isSet ? "+" : "-") ? interpolate(argument, lookup, origin) : (value ?? "");
    if (result.length > maxLength) throw new Error(`${origin.place}: is over 5 MB: shorten it`);
  }
  return result + text.slice(done);
}

const escapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
};

const unescaped = (text: string): string =>
  text.replace(/\\(?:([abfnrtv$"\\])|0(\d{0,3}))/g, (_, letter?: string, digits?: string) => {
    if (letter !== undefined) return escapes[letter] ?? letter;
    const isOctal = /^[0-3][0-7]{2}$/.test(digits ?? "");
    return isOctal ? String.fromCharCode(parseInt(digits ?? "", 8)) : `\\${digits ?? ""}`;
  });

/** A file of variables, and what its values may refer to. */
export interface EnvFile {
  /** For messages. */
  readonly name: string;
  readonly text: string;
  readonly lookup: Lookup;
  readonly note: (line: string) => void;
}

const notAnAssignment = (place: string) =>
  new Error(`${place}: is not NAME=value: correct the line, or start it with #`);

/**
 * Adds the variables of a `.env` file to `found`. Its messages show no part of a value.
 *
 * @see https://github.com/compose-spec/compose-go/blob/main/dotenv/parser.go
 */
export function readEnvFile(file: EnvFile, found: Map<string, string>): void {
  const text = file.text.replace(/\r\n?/g, "\n");
  let [index, line] = [0, 1];
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = index;
    const match = pattern.exec(text);
    index += match?.[0].length ?? 0;
    line += (match?.[0] ?? "").split("\n").length - 1;
    return match;
  };
  while (index < text.length) {
    if (take(/\s+|#[^\n]*/y)) continue;
    const place = `${file.name}:${line}`;
    const [, name, sign] =
      take(/(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[^\S\n]*(?:([=:])[^\S\n]*|(?=\n|$))/uy) ?? [];
    if (name === undefined) throw notAnAssignment(place);
    if (sign === undefined) {
      const inherited = file.lookup(name);
      if (inherited !== undefined) found.set(name, inherited);
      continue;
    }
    const onUnset = () => {
      const fix = "set it, or put the value in single quotes";
      file.note(
        `${place} ${name}: has a $ before a variable that is not set, and loses it: ${fix}`,
      );
    };
    const expanded = (value: string) =>
      interpolate(value, file.lookup, { place: `${place} ${name}`, onUnset, isSecret: true });
    const quote = text[index];
    if (quote !== '"' && quote !== "'") {
      const [value = ""] = (take(/[^\n]*/y)?.[0] ?? "").split(" #");
      found.set(name, expanded(value.trimEnd()));
      continue;
    }
    const quoted = take(/"[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*'/sy)?.[0];
    if (quoted === undefined) throw new Error(`${place}: a quote is not closed: close it`);
    const value = quoted
      .slice(1, -1)
      .replace(/\\./gs, (pair) => (pair[1] === quote ? quote : pair));
    found.set(name, quote === '"' ? expanded(unescaped(value)) : value);
  }
}

/** Like {@link readEnvFile}, for `format: raw`, where the rest of a line is the value. */
export function readRawEnvFile(file: EnvFile, found: Map<string, string>): void {
  for (const [index, line] of file.text.split(/\r\n?|\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, given] = /^\s*([^\s=]+)(?:=(.*))?$/s.exec(line) ?? [];
    if (name === undefined) throw notAnAssignment(`${file.name}:${index + 1}`);
    const value = given ?? file.lookup(name);
    if (value !== undefined) found.set(name, value);
  }
}
