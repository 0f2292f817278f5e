import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { run } from "../components/shared/run";
import { manualPage } from "../config/problems/manual";
import { formerScripts } from "./formerScripts";
import { program } from "./program";

/** Returns the options in a key of `formerScripts`, in the format of `parseArgs`. */
function optionsIn(key: string) {
  const found = [...`${key} --directory= --identity= --yes`.matchAll(/--([\w-]+)(=?)/g)];
  return Object.fromEntries(
    found.map(([, name = "", valued]) => [name, { type: valued ? "string" : "boolean" }] as const),
  );
}

const everyOption = optionsIn(Object.keys(formerScripts).join(" "));

const renamed: Readonly<Record<string, string>> = {
  directory: "cwd",
  lab: "name",
  overwrite: "replace",
};

/** Translates a former option to today's arguments; none if the command no longer needs it. */
function optionToday(name: string, value: string | boolean, command?: CommandUnknownOpts) {
  if (name === "format") {
    if (value === "json" || value === "markdown") return [`--${value}`];
    if (value === "table" || value === "tree") return [];
    throw new Error(`--format: ${String(value)} is no format: use json, or leave it out`);
  }
  const flag = `--${renamed[name] ?? name}`;
  const option = command?.options.find(({ long }) => long === flag);
  if (option === undefined && ["identity", "yes", "partial", "longest"].includes(name)) return [];
  if (typeof value === "boolean") return [flag];
  return (option?.variadic ? value.split(",") : [value]).map((one) => `${flag}=${one}`);
}

/**
 * Matches arguments against a key of `formerScripts`. Returns the arguments for each `<word>`, or
 * undefined if the key does not match.
 */
function match(key: string, words: readonly string[], given: readonly string[]) {
  const found = new Map<string, readonly string[]>();
  const rest = [...words];
  for (const part of key.split(" ").filter((one) => !one.startsWith("["))) {
    if (part.startsWith("--")) {
      if (given.includes(part.replaceAll(/^--|=$/g, ""))) continue;
      return undefined;
    }
    const taken = rest.splice(0, part.includes("...") ? rest.length : 1);
    const fits = part.startsWith("<") ? taken.length > 0 : part === "..." || part === taken[0];
    if (!fits) return undefined;
    found.set(part.replace("...", ""), taken);
  }
  return rest.length === 0 ? found : undefined;
}

const usageOf = (key: string): string =>
  `npm run ${key.replace(" ...", "").replace(" ", " -- ").replaceAll("=", " <value>")}`;

function usage(script: string): string {
  const rows = Object.entries(formerScripts).flatMap(([key, today]) =>
    key.split(" ")[0] === script && typeof today === "string" ? `\n  ${usageOf(key)}` : [],
  );
  return `usage:${rows.join("")}\nbramble --help shows today's commands.`;
}

/**
 * Parses the options that a key lists, and refuses all others: ignoring an option such as
 * `--dry-run` would make real changes.
 */
function optionsOf(key: string, args: readonly string[], help: string) {
  try {
    return parseArgs({ args: [...args], options: optionsIn(key), allowPositionals: true }).values;
  } catch (error) {
    const [problem = ""] = (error instanceof Error ? error.message : "").split(/\.[ \n]/);
    throw new Error(`${problem}; no changes made: see ${help}`, { cause: error });
  }
}

/**
 * Translates `lab run <script>`. There the stack `local` was optional, and so was `--reflash` for
 * `drill rebuild`.
 */
function inLab(args: readonly string[]): string[] {
  const at = args.indexOf("run");
  const [script = "", ...words] = args.slice(at + 1);
  const own = words[0] === "local" ? words.slice(1) : words;
  const flashed = script === "drill" && own[0] === "rebuild" && !own.includes("--wipe");
  const inner = translate(script, ["local", ...own, ...(flashed ? ["--reflash"] : [])]);
  return [...translateRow("lab", args.slice(0, at + 1)), "--", ...inner];
}

function translateRow(script: string, args: readonly string[]): string[] {
  const loose = parseArgs({ args: [...args], options: everyOption, strict: false });
  for (const [key, today] of Object.entries(formerScripts)) {
    const found = match(key, [script, ...loose.positionals], Object.keys(loose.values));
    if (found === undefined) continue;
    if (typeof today !== "string") {
      throw new Error(`${usageOf(key)} is gone; no changes made: use ${today.instead}`);
    }
    const parts = today.split(" ");
    const path = parts.filter((part) => /^\w/.test(part));
    const command = path.reduce<CommandUnknownOpts | undefined>(
      (parent, name) => parent?.commands.find((child) => child.name() === name),
      program,
    );
    const help = command ? `bramble ${path.join(" ")} --help` : manualPage("components/charts.md");
    const options = Object.entries(optionsOf(key, args, help));
    const passed = options.flatMap(([name, value = true]) => {
      if (!key.includes(` --${name}`)) return optionToday(name, value, command);
      found.set(`<${name}>`, [String(value)]);
      return [];
    });
    const flags = [...(found.has("<stack>") ? ["--stack=<stack>"] : []), ...parts]
      .filter((part) => part.startsWith("--"))
      .map((part) => part.replace(/<\w+>/, (name) => found.get(name)?.[0] ?? ""));
    const words = parts.flatMap((part) => (part.startsWith("<") ? (found.get(part) ?? []) : []));
    const end = words.some((word) => word.startsWith("-")) ? ["--"] : [];
    return [...path, ...flags, ...passed, ...end, ...words];
  }
  throw new Error(usage(script));
}

/**
 * Returns today's words for an npm script of the first release.
 *
 * @throws Error if the feature is gone, or the script did not take these arguments.
 */
export function translate(script: string, args: readonly string[]): string[] {
  return script === "lab" && args.includes("run") ? inLab(args) : translateRow(script, args);
}

/**
 * Refuses options that npm has kept for itself, as it does without `--` before them. A lost
 * `--dry-run` would make real changes.
 */
function refuseTakenByNpm(script: string): void {
  // These three may be settings of npm itself. Losing them is harmless: a command then asks, or
  // does less.
  const taken = Object.keys(everyOption)
    .filter((name) => !["all", "force", "yes"].includes(name))
    .find((name) => process.env[`npm_config_${name.replaceAll("-", "_")}`]);
  if (taken === undefined) return;
  throw new Error(
    `npm took --${taken} for itself; no changes made: write npm run ${script} -- … --${taken}`,
  );
}

/** Runs an npm script of the first release, and returns its exit code. */
export async function runFormerScript(script: string, args: readonly string[]): Promise<number> {
  refuseTakenByNpm(script);
  const words = translate(script, args);
  if (script === "charts") {
    // `charts` is a tool of the repository, not a command of the package.
    const main = join(__dirname, "..", "tools", "charts", "main.ts");
    const argv = [...process.execArgv, main, ...words.slice(1)];
    return (await run(process.execPath, argv, { terminal: true })).code;
  }
  // Print the new command only on a terminal, because cron mails whatever a job prints.
  if (process.stderr.isTTY) process.stderr.write(`bramble ${words.join(" ")}\n`);
  process.env["BRAMBLE_HOST_COMMAND"] ??= process.env["BRAMBLE_HANDS"] ?? "";
  await program.parseAsync(words, { from: "user" });
  const code = Number(process.exitCode ?? 0);
  // The former `plan` script exited with 2 for every difference, also for a destructive one.
  return script === "plan" && code === 3 ? 2 : code;
}
