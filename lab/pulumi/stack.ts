import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { strictlyIndented } from "../../config/read/goYaml";
import { readValue } from "../../config/read/parse";
import type { RunOptions } from "../../components/shared/run";
import {
  type InProcessConfig,
  projectName,
  stackFilePath,
} from "../../operations/lib/stackFile/read";
import { fullOutputOf } from "../programs";
import { withChanges } from "./edits";
import type { Variables } from "./engine";
import { inventory, inventoryNames } from "../../config/secrets/inventory";
import { isDeepStrictEqual } from "node:util";
import { projectDirectory } from "../../operations/lib/ownPackage";

/** A Pulumi project as users have one, with its state and passphrase in the same folder. */
export interface LabStack {
  readonly folder: string;
  readonly name: string;
  /** What `installEngine` returned. */
  readonly engine: Variables;
}

/** The environment of the Pulumi CLI for a stack. */
export function pulumiEnvironment({ folder, name, engine }: LabStack): Variables {
  return {
    ...engine,
    // The CLI encodes the whole state after each step; with more room it collects less garbage.
    GOGC: "400",
    PULUMI_BACKEND_URL: `file://${join(folder, "state")}`,
    PULUMI_CONFIG_PASSPHRASE: undefined,
    PULUMI_CONFIG_PASSPHRASE_FILE: join(folder, "passphrase"),
    // As `bramble init` has users set it, so that a failed run ends with its error.
    PULUMI_OPTION_SUPPRESS_OUTPUTS: "true",
    PULUMI_SKIP_UPDATE_CHECK: "1",
    PULUMI_STACK: name,
  };
}

/**
 * Runs the Pulumi CLI and returns its standard output.
 *
 * @throws Error with the end of its output if it fails.
 */
export function pulumi(
  stack: LabStack,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  return fullOutputOf("pulumi", [...args, "--non-interactive"], {
    cwd: stack.folder,
    environment: pulumiEnvironment(stack),
    ...options,
  });
}

interface StackFile {
  readonly config?: Readonly<Record<string, unknown>> | null;
}

/** Reads a stack's file as it is; empty if there is none yet. */
export function stackFileOf({ folder, name }: Omit<LabStack, "engine">): StackFile {
  const file = stackFilePath(name, folder);
  return existsSync(file)
    ? ((parse(strictlyIndented(readFileSync(file, "utf8"))) as StackFile | null) ?? {})
    : {};
}

/** What `pulumi up` writes into the stack file. */
const keptKeys = [...inventoryNames.filter((name) => inventory[name].isKept), "edition"].map(
  (name) => `${projectName}:${name}`,
);

/** Replaces the plain values of a stack's file. Its salt, its keys and the listed secrets stay. */
export function writeValues(
  stack: Omit<LabStack, "engine">,
  { config, secretKeys }: InProcessConfig,
): void {
  mkdirSync(stack.folder, { recursive: true, mode: 0o700 });
  const before = stackFileOf(stack);
  const isSecret = ([key]: readonly [string, unknown]): boolean =>
    [...secretKeys, ...keptKeys].includes(key);
  const encrypted = Object.entries(before.config ?? {}).filter(isSecret);
  const clear = Object.entries(config)
    .filter((entry) => !isSecret(entry))
    .map(([key, text]): [string, unknown] => [key, readValue(text)]);
  const content = { ...before, config: Object.fromEntries([...clear, ...encrypted]) };
  // The CLI has laid the file out in its own way when it added the keys.
  if (isDeepStrictEqual(content, before)) return;
  // When the CLI rewrites the file, it adds lines to text that was folded.
  writeFileSync(stackFilePath(stack.name, stack.folder), stringify(content, { lineWidth: 0 }), {
    mode: 0o600,
  });
}

/** Like {@link writeValues} the first time. Later, it keeps what the user has changed in the file. */
export function updateValues(stack: Omit<LabStack, "engine">, values: InProcessConfig): void {
  const record = join(stack.folder, ".lab-values.json");
  const wanted = Object.fromEntries(
    Object.entries(values.config)
      .filter(([key]) => !values.secretKeys.includes(key))
      .map(([key, text]): [string, unknown] => [key, readValue(text)]),
  );
  // A file without hosts is one that the user has deleted or emptied.
  if (existsSync(record) && `${projectName}:hosts` in (stackFileOf(stack).config ?? {})) {
    const file = stackFilePath(stack.name, stack.folder);
    const former: unknown = JSON.parse(readFileSync(record, "utf8"));
    writeFileSync(file, withChanges(readFileSync(file, "utf8"), former, wanted));
  } else {
    writeValues(stack, values);
  }
  writeFileSync(record, JSON.stringify(wanted), { mode: 0o600 });
}

/** Makes a folder a Pulumi project that runs this module. Default: that of this checkout. */
export function writeProject(folder: string, program = join(projectDirectory, "index.ts")): void {
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
  };
  mkdirSync(join(folder, "state"), { recursive: true, mode: 0o700 });
  // Not by `main`: the program would then look for stack files and records in its own folder.
  const runtime = { name: "nodejs", options: { typescript: false } };
  write("Pulumi.yaml", stringify({ name: projectName, runtime }));
  write("package.json", '{ "private": true }\n');
  write("index.js", `require("tsx/cjs");\nmodule.exports = require(${JSON.stringify(program)});\n`);
  rmSync(join(folder, "node_modules"), { force: true });
  symlinkSync(join(projectDirectory, "node_modules"), join(folder, "node_modules"));
  if (!existsSync(join(folder, "passphrase")))
    write("passphrase", randomBytes(24).toString("base64"));
}

/**
 * Creates a stack or changes its config. Secrets travel by standard input.
 *
 * @param program the module that Pulumi runs. Default: that of this checkout.
 * @param keepEdits whether the user's changes to the stack file stay.
 */
export async function configureStack(
  stack: LabStack,
  values: InProcessConfig,
  program?: string,
  keepEdits = false,
): Promise<void> {
  writeProject(stack.folder, program);
  const place = (kind: string) => join(stack.folder, "state", ".pulumi", kind);
  if (!existsSync(join(place("stacks"), projectName, `${stack.name}.json`)))
    await pulumi(stack, ["stack", "init", stack.name]);
  // An interrupted `up` leaves its lock behind.
  rmSync(place("locks"), { recursive: true, force: true });
  const shown = await pulumi(stack, ["config", "--show-secrets", "--json"]);
  const known = JSON.parse(shown) as Record<string, { value?: string } | undefined>;
  // The recovery file has the text of the stack file: the same config must give the same text.
  for (const key of values.secretKeys) {
    const input = values.config[key];
    if (known[key]?.value?.trimEnd() === input?.trimEnd()) continue;
    await pulumi(stack, ["config", "set", "--secret", key], { input });
  }
  if (keepEdits) updateValues(stack, values);
  else writeValues(stack, values);
}
