import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { basename, join, resolve } from "node:path";
import { readInput, statsOf } from "../input";
import { cut, wordsOf } from "./syntax";
import type { Unit } from "./unit";

/** The notes and variables that are collected while a project's units are read. */
export interface Findings {
  readonly notes: Set<string>;
  readonly variables: Map<string, string>;
}

export const placeOf = (unit: Unit, { line, key }: { line: string; key: string }): string =>
  `${line} ${unit.name}.${key}`;

/** The specifiers of systemd.unit(5) that follow from the name and the folder of a unit. */
function specifiersOf({ folder, prefix, instance = "", service }: Unit): Record<string, string> {
  const isRoot = /^\/(etc|run|usr\/share)\/containers\/systemd(?!\/users)/.test(folder);
  const owner = /^(.+)\/\.config\/containers\/systemd(\/|$)/.exec(folder)?.[1];
  const home = isRoot ? "/root" : (owner ?? homedir());
  const below = (system: string, user: string) => (isRoot ? system : join(home, user));
  const plain = (name: string) =>
    name.replaceAll("-", "/").replaceAll(/\\x[\da-f]{2}/g, (code) => wordsOf(code).join(""));
  const last = prefix.slice(prefix.lastIndexOf("-") + 1);
  const [uid, gid] = isRoot ? [0, 0] : [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  return {
    "%": "%",
    N: service,
    n: `${service}.service`,
    p: prefix,
    P: plain(prefix),
    i: instance,
    I: plain(instance),
    j: last,
    J: plain(last),
    h: home,
    u: basename(home),
    U: String(uid),
    G: String(gid),
    t: isRoot ? "/run" : `/run/user/${uid}`,
    C: below("/var/cache", ".cache"),
    D: below("/usr/share", ".local/share"),
    E: below("/etc", ".config"),
    L: below("/var/log", ".local/state/log"),
    S: below("/var/lib", ".local/state"),
    T: "/tmp",
    V: "/var/tmp",
  };
}

/**
 * The text of an env file. If the path does not exist, this looks beside the unit, because users
 * often copy both from the old host into one folder.
 *
 * @throws Error if the file is missing, because it may hold the app's password. A `-` before its
 * name makes it optional.
 */
export function variablesText(
  unit: Unit,
  name: string,
  place: string,
  { notes }: Findings,
): string {
  const path = resolve(unit.folder, name.replace(/^-/, ""));
  const beside = join(unit.folder, basename(path));
  if (existsSync(path)) return readInput(path);
  if (name.startsWith("-")) {
    notes.add(`${place}: ${path} is missing: if the old host has it, put it there`);
    return "";
  }
  if (!existsSync(beside)) throw new Error(`${place}: ${path} is missing: put it beside the unit`);
  notes.add(`${place}: ${path} is missing: check that ${beside}, which was read instead, is right`);
  return readInput(beside);
}

const quoted = /'([^']*)'|"((?:\\.|[^"\\])*)"/gs;
const assignment = new RegExp(
  String.raw`^[ \t]*(?<name>\w+)[ \t]*=[ \t]*(?<start>(?:'[^']*'|"(?:\\.|[^"\\])*")*)(?<rest>(?:\\.|[^\n\\])*)`,
  "gms",
);

/** Reads `EnvironmentFile` of `[Service]`. Unlike Podman, systemd knows quotes and backslashes. */
function systemdVariables(text: string): [string, string][] {
  const unescape = (_all: string, next: string) => (next === "\n" ? "" : next);
  return [...text.replaceAll("\r\n", "\n").matchAll(assignment)].map(({ groups }) => {
    const { name = "", start = "", rest = "" } = groups ?? {};
    const inner = (_all: string, single?: string, double?: string) =>
      single ?? double?.replaceAll(/\\(["\\`$\n])/g, unescape) ?? "";
    return [name, start.replaceAll(quoted, inner) + rest.trim().replaceAll(/\\(.)/gs, unescape)];
  });
}

/** The variables that systemd gives to all units of a user: see environment.d(5). */
function managerVariables(unit: Unit, { h: home, t: runtime }: Record<string, string>) {
  const found = new Map(Object.entries({ HOME: home, XDG_RUNTIME_DIR: runtime }));
  const folder = unit.folder.replace(/(\/containers\/systemd(\/.*)?)?$/, "/environment.d");
  const files = statsOf(folder)?.isDirectory() ? readdirSync(folder).sort() : [];
  const filled = (_all: string, bare?: string, name?: string, sign?: string, other = "") => {
    const value = found.get(bare ?? name ?? "") ?? "";
    return sign === (value === "" ? "-" : "+") ? other : value;
  };
  for (const file of files.filter((one) => one.endsWith(".conf"))) {
    for (const [name, value] of systemdVariables(readInput(join(folder, file)))) {
      found.set(name, value.replaceAll(/\$(?:(\w+)|\{(\w+)(?::([-+])([^}]*))?\})/g, filled));
    }
  }
  return found;
}

/** Prepares to replace the specifiers and variables in the values of a unit, as systemd does. */
export function expansionOf(unit: Unit, findings: Findings) {
  const { notes, variables } = findings;
  const specifiers = specifiersOf(unit);
  const specified = (word: string, place: string) =>
    word.replaceAll(/%([%a-z\d])/gi, (all, letter: string) => {
      if ("uUG".includes(letter)) {
        notes.add(`${place}: ${all} is taken from this machine: check that the old host agrees`);
      } else if (specifiers[letter] === undefined) {
        notes.add(`${place}: an unknown specifier stays as it is: write its value, or %% for a %`);
      }
      return specifiers[letter] ?? all;
    });
  const own = (key: string) =>
    unit.entries.filter((one) => one.section === "Service" && one.key === key && one.value !== "");
  const environment = new Map([
    ...own("Environment").flatMap((entry) =>
      wordsOf(entry.value).map((word) => {
        const [name, value = ""] = cut(specified(word, placeOf(unit, entry)), "=");
        return [name, value] as const;
      }),
    ),
    ...own("EnvironmentFile").flatMap((entry) => {
      const place = placeOf(unit, entry);
      return systemdVariables(variablesText(unit, specified(entry.value, place), place, findings));
    }),
  ]);
  const manager = managerVariables(unit, specifiers);
  const variable = (name: string, place: string) => {
    const value = environment.get(name) ?? manager.get(name);
    if (value !== undefined) variables.set(name, value);
    else {
      // Show only a usual variable name: anything else may be a part of a password.
      const shown = /^[A-Z_][A-Z\d_]*$/.test(name) ? name : "a variable";
      notes.add(`${place}: ${shown} is empty: set it in [Service], or write $$ for a $`);
    }
    return value ?? "";
  };
  const expand = (written: string, place: string) => {
    const word = specified(written, place);
    // Without braces, only a whole word is a variable.
    if (/^\$(?![{$])/.test(word)) return wordsOf(variable(word.slice(1), place));
    const replaced = (_all: string, name?: string) =>
      name === undefined ? "$" : variable(name, place);
    return [word.replaceAll(/\$\$|\$\{([^{}:]*)\}/g, replaced)];
  };
  return { environment, expand };
}
