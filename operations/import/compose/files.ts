import { homedir } from "node:os";
import { join, relative, resolve } from "node:path";
import { readInput, statsOf } from "../input";
import type { Absolute } from "./longSyntax";
import { text } from "./shapes";
import { interpolate, type Lookup, readEnvFile, readRawEnvFile } from "./variables";
import { type Document, parseYaml } from "./yaml";

/** Whether something other than a folder is at this path. */
export const isFile = (path: string): boolean => statsOf(path)?.isDirectory() === false;

/** Reads the files of one project, and collects the notes and the variables that they use. */
export type Files = ReturnType<typeof openFiles>;

/** @param root the folder to which the file names in messages are relative. */
export function openFiles(root: string, home: string = homedir()) {
  const notes = new Set<string>();
  const unset = new Set<string>();
  const variables = new Map<string, string>();
  const parsed = new Map<string, ReturnType<typeof parseYaml>>();
  let reads = 0;

  const note = (line: string) => void notes.add(line);
  const nameOf = (path: string) => relative(root, path);

  /**
   * A name from a file, made safe for a message. If it contains the value of a variable, which may
   * be a secret, this names the variable instead.
   */
  function shown(name: string): string {
    const found = [...variables].find(
      ([, value]) => value === name || (value.length > 3 && name.includes(value)),
    );
    const safe = found === undefined ? name : `the value with \${${found[0]}}`;
    return safe.replace(/\s+/g, " ");
  }

  /** @param place where another file names this one. */
  function read(path: string, place?: string): string {
    if (place === undefined) return readInput(path);
    try {
      return path === "/dev/null" ? "" : readInput(path);
    } catch (cause) {
      const problem = (cause as Error).message.replace(path, () => shown(path));
      throw new Error(`${place}: ${problem}`, { cause });
    }
  }

  function parse(path: string, place?: string) {
    const documents = parsed.get(path) ?? parseYaml(read(path, place), nameOf(path));
    parsed.set(path, documents);
    return documents;
  }

  /** Remembers each variable that is used. */
  const recording =
    (lookup: Lookup): Lookup =>
    (name) => {
      const value = lookup(name);
      if (value !== undefined) variables.set(name, value);
      return value;
    };

  function expand(given: string, lookup: Lookup, place: string): string {
    const onUnset = (name: string) => {
      const fix = "set it in .env, or write $$ for a dollar sign";
      if (!unset.has(name)) note(`${place}: ${name} is not set, so it is empty: ${fix}`);
      unset.add(name);
    };
    return given.includes("$") ? interpolate(given, recording(lookup), { place, onUnset }) : given;
  }

  return {
    notes,
    variables,
    note,
    nameOf,
    shown,
    recording,
    expand,

    absoluteIn:
      (folder: string): Absolute =>
      (given) => {
        const path = text(given);
        if (path.startsWith("~")) return resolve(join(home, path.slice(1)));
        return /^(\/|$|\\\\|[a-z]:[\\/])/i.test(path) ? path : resolve(folder, path);
      },

    /** The documents of a Compose file as they are written. */
    peek: (path: string): Document[] =>
      parse(path)({ text: (one) => one, changed: () => undefined }),

    /** The documents of a Compose file, with their variables replaced. */
    documents(path: string, lookup: Lookup, place?: string): Document[] {
      if (++reads > 10_000) throw new Error(`${place ?? path}: too many files: include each once`);
      const documentsWith = parse(path, place);
      return documentsWith({
        text: (given, at) => expand(given, lookup, at),
        changed: (at) => {
          note(`${at}: Compose reads it as a number or date, which changes it: put it in quotes`);
        },
      });
    },

    /**
     * Adds the variables of a file to `found`. A reference in a value is looked up in `outer`
     * first.
     */
    readVariables(
      path: string,
      outer: Lookup,
      found: Map<string, string>,
      { place, isRaw }: { place?: string; isRaw?: boolean } = {},
    ): void {
      const lookup = recording((name) => outer(name) ?? found.get(name));
      const file = { name: nameOf(path), text: read(path, place), lookup, note };
      (isRaw ? readRawEnvFile : readEnvFile)(file, found);
    },
  };
}

/**
 * Looks a variable up in `outer`, then in these files. Without files, it uses the folder's `.env`.
 */
export function withEnvFiles(
  files: Files,
  outer: Lookup,
  folder: string,
  paths: readonly string[] = [],
  place?: string,
): Lookup {
  const found = new Map<string, string>();
  const chosen = paths.length > 0 ? paths : [join(folder, ".env")].filter(isFile);
  for (const path of chosen) files.readVariables(path, outer, found, { place });
  return (name) => outer(name) ?? found.get(name);
}
