import { basename, dirname, join } from "node:path";
import { readInput } from "../input";

/** A line `Key=value` of a unit. */
export interface Entry {
  readonly section: string;
  readonly key: string;
  readonly value: string;
  /** Such as `web.container:4`. */
  readonly line: string;
}

/**
 * Reads a unit or a drop-in file. Unlike systemd, Podman joins continued lines without a space.
 *
 * @throws Error for a line that Podman refuses, without its text, which may be a secret.
 */
export function entriesOf(path: string): Entry[] {
  const file = path.endsWith(".conf")
    ? join(basename(dirname(path)), basename(path))
    : basename(path);
  const lines = readInput(path)
    .split("\n")
    .map((text, index) => ({ text: text.trim(), number: index + 1 }))
    .filter(({ text }) => !/^([#;]|$)/.test(text));
  const entries: Entry[] = [];
  let [section, joined, first] = ["", "", 0];
  for (const [index, { text, number }] of lines.entries()) {
    first ||= number;
    joined += text.replace(/\\$/, "");
    if (text.endsWith("\\") && index < lines.length - 1) continue;
    const [key, value] = cut(joined, "=");
    if (/^\[[^\]]+\]$/.test(joined)) section = joined.slice(1, -1);
    else if (value === undefined || !/^[\w.-]+$/.test(key.trim())) {
      throw new Error(
        `${path}:${first} is not Key=value: if it continues a line, end that with \\`,
      );
    } else if (section === "") {
      throw new Error(`${path}:${first} is in no section: put one such as [Container] above it`);
    } else
      entries.push({ section, key: key.trim(), value: value.trim(), line: `${file}:${first}` });
    [joined, first] = ["", 0];
  }
  return entries;
}

/** Splits a text at the first separator. */
export function cut(text: string, separator: string): [string, string | undefined] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

/** Reads `name=value,flag`. A flag has the value `true`. */
export const settingsOf = (text = ""): Map<string, string> =>
  new Map(
    (text.match(/(?:"[^"]*"|[^,])+/g) ?? []).map((part) => {
      const [name, value = "true"] = cut(part.replaceAll('"', ""), "=");
      return [name, value];
    }),
  );

export const isTrue = (value = ""): boolean => /^(1|yes|true|on)$/i.test(value);

const letters = "abfnrtvs\\\"'";
const characters = "\x07\b\f\n\r\t\v \\\"'";
const escape = /\\(?:[abfnrtvs\\"']|x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|[0-3][0-7]{2})/;
const token = new RegExp(`${escape.source}|[ \\t]+|[^ \\t"'\\\\]+|.`, "gs");

function unescaped(text: string): string {
  if (text.length === 2) return characters.charAt(letters.indexOf(text.charAt(1)));
  const isOctal = /\d/.test(text.charAt(1));
  return String.fromCodePoint(parseInt(text.slice(isOctal ? 1 : 2), isOctal ? 8 : 16));
}

/** Whether a backslash begins none of the escapes of C. */
export const hasUnknownEscape = (text: string): boolean =>
  text.match(token)?.includes("\\") ?? false;

/** Splits a value into words as systemd does: the escapes of C count in both kinds of quotes. */
export function wordsOf(text: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (const part of text.match(token) ?? []) {
    if (quote === "" && /^[ \t]/.test(part)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === "" ? /^["']/.test(part) : part === quote) {
      quote = quote === "" ? part : "";
      word ??= "";
    } else word = (word ?? "") + (escape.test(part) ? unescaped(part) : part);
  }
  return word === undefined ? words : [...words, word];
}
