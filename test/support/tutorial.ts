// Reads docs/tutorial.md, and compares what it shows with what has happened.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual, stripVTControlCharacters } from "node:util";
import { parse } from "yaml";
import { shellQuote } from "../../components/remote/render";
import { projectDirectory } from "../../operations/lib/ownPackage";

/** A block of commands, with what the page says about its result. */
export interface Step {
  readonly commands: string;
  /** Whether `<!-- fails -->` stands before the block. */
  readonly fails: boolean;
  /** The lines of the `text` blocks after it. */
  readonly shown: string[];
  /** The `yaml` blocks after it, which the stack file must contain by then. */
  readonly settings: unknown[];
}

export interface Section {
  readonly title: string;
  /** The program in `<!-- needs: program -->`, which no package registry has. */
  needs?: string;
  readonly steps: Step[];
}

export const tutorialPage = (): string =>
  readFileSync(join(projectDirectory, "docs", "tutorial.md"), "utf8");

/**
 * Returns the sections of a page that have commands.
 *
 * @throws Error for a block or a comment that no test would check.
 */
export function readSections(page: string): Section[] {
  const sections: Section[] = [];
  let fails = false;
  const parts = /^```(\w*)\n([^]*?)\n```$|^#+ (.*)$|^<!-- (.*) -->$|^.*```.*$/gm;
  for (const [whole, language, body = "", title, comment] of page.matchAll(parts)) {
    const section = sections.at(-1);
    const step = section?.steps.at(-1);
    if (title !== undefined) sections.push({ title, steps: [] });
    else if (comment === "fails") fails = true;
    else if (section && comment?.startsWith("needs: "))
      section.needs = comment.replace("needs: ", "");
    else if (step && language === "text") step.shown.push(...body.split("\n").filter(Boolean));
    else if (step && language === "yaml") step.settings.push(parse(body));
    else if (section && language === "sh") {
      section.steps.push({ commands: body, fails, shown: [], settings: [] });
      fails = false;
    } else {
      throw new Error(
        `no test checks ${JSON.stringify(whole)}: write an unindented sh block, and text or yaml blocks after it`,
      );
    }
  }
  return sections.filter(({ steps }) => steps.length > 0);
}

/** Evens out what differs between runs. Other numbers, such as an HTTP status, must be equal. */
const steady = (line: string): string =>
  line
    .trim()
    .replaceAll(/\s+/g, " ")
    .replaceAll(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?Z?/g, "<time>")
    .replaceAll(/\b\d+(\.\d+)? (s|min)\b/g, "<duration>")
    .replaceAll(/\b\d+(\.\d+)? [kMG]?B\b/g, "<size>");

/** Returns the shown lines that the output lacks, as whole lines in this order. `…` is any text. */
export function missingLines(shown: readonly string[], output: string): string[] {
  let rest = stripVTControlCharacters(output).split("\n").map(steady);
  return shown.filter((line) => {
    const pieces = steady(line).split(/ ?… ?/);
    const pattern = new RegExp(`^${pieces.map((one) => one.replace(/\W/g, "\\$&")).join(".*")}$`);
    const found = rest.findIndex((one) => pattern.test(one));
    rest = rest.slice(found + 1);
    return found === -1;
  });
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Whether the settings have all that an excerpt shows. An excerpt shows a list in full. */
export function hasSettings(settings: unknown, excerpt: unknown): boolean {
  if (!isMapping(settings) || !isMapping(excerpt)) return isDeepStrictEqual(settings, excerpt);
  return Object.entries(excerpt).every(([key, value]) => hasSettings(settings[key], value));
}

/**
 * Returns a Bash script that runs commands until one fails. As in one terminal, they have the
 * functions and the lower-case variables of the commands before them.
 *
 * @param memory the file that keeps those between scripts.
 */
export const scriptOf = (commands: string, memory: string): string => `exec 2>&1
set -euo pipefail
MEMORY=${shellQuote(memory)}
[ ! -e "$MEMORY" ] || source "$MEMORY"
trap '{ declare -f; declare -p MEMORY $(compgen -v | grep "^[[:lower:]]"); } >"$MEMORY"' EXIT
${commands}`;
