import { refuse } from "./shapes";

const part =
  /[ \t\r\n]+|'[^']*'|"[^"\\]*(?:\\.[^"\\]*)*"|`[^`\\]*(?:\\.[^`\\]*)*`|\$\([^()\\]*(?:\\.[^()\\]*)*\)|\\.|./suy;

const unescaped = (text: string) =>
  text.replace(/\\(.)/gs, (_, letter: string) => ({ n: "\n", t: "\t" })[letter] ?? letter);

/**
 * Splits a command as Compose does. It runs no shell, and ignores all after a `;`, `&`, `|`, `<` or `>`.
 *
 * @see https://github.com/mattn/go-shellwords
 */
export function splitCommand(command: string): { words: string[]; isCut: boolean } {
  const words: string[] = [];
  let word: string | undefined;
  let isCut = false;
  for (let index = 0; index < command.length && !isCut;) {
    part.lastIndex = index;
    const [found = ""] = part.exec(command) ?? [];
    index += found.length;
    if (/^["'`()\\]$/.test(found)) {
      refuse("has an open quote, or a bracket outside quotes: write it as a list");
    } else if (/^[ \t\r\n]/.test(found)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (/^[;&|<>]$/.test(found)) {
      isCut = true;
      if (found === ">" && /^\d+$/.test(word ?? "")) word = undefined;
    } else {
      const inner = /^["']/.test(found) ? found.slice(1, -1) : found;
      word = (word ?? "") + (/^["\\]/.test(found) ? unescaped(inner) : inner);
    }
  }
  return { words: word === undefined ? words : [...words, word], isCut };
}
