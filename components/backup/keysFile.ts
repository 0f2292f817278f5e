import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { valueAt } from "../../config/problems/problems";
import { readValue } from "../../config/read/parse";
import {
  holdsEncrypted,
  type PulumiConfig,
  readPulumiConfig,
} from "../../config/read/pulumiConfig";
import { stackFileIn } from "../../config/read/stackFile";
import { isRehearsal } from "../../config/stored/records";
import { outside, stackForCli } from "../engine/outside";
import { projectRoot } from "../engine/project";

/** The text of the secret `keyring` that this run has got. */
export const givenKeyring = (): string | undefined =>
  pulumi.runtime.allConfig()[`${pulumi.getProject()}:keyring`];

/**
 * The first key that shows that a run has its config from another file. Pulumi does not tell a
 * program which file it has read.
 *
 * @param given the config of the run, by full key.
 */
export function differingKey(
  { values, changed, documents }: PulumiConfig,
  given: Readonly<Record<string, string>>,
  project: string,
): string | undefined {
  // An environment of Pulumi ESC adds keys, and is merged into the file's values.
  const isMerged = valueAt(documents[0]?.value, ["environment"]) !== undefined;
  const keys = Object.keys({ ...values, ...given }).filter((key) => key.startsWith(`${project}:`));
  return keys.find((key) => {
    // The reader puts a key without a namespace into Bramble's, whatever the project's name.
    const inFile = key in values ? key : key.replace(/^[^:]*/, "bramble");
    const [value, text] = [values[inFile], given[key]];
    if (text === undefined) return true;
    if (isMerged || holdsEncrypted(value)) return false;
    // The text of a date depends on the machine's time zone.
    if (changed.some(({ path }) => path[0] === inFile)) return false;
    return !isDeepStrictEqual(
      typeof value === "string" ? readValue(value) : value,
      readValue(text),
    );
  });
}

/** Whether the file has another keyring than this run, which saving the keys would overwrite. */
function hasOtherKeyring(stack: string, cwd: string): boolean {
  const given = givenKeyring();
  if (given === undefined) return false;
  const words = ["config", "get", "keyring", "--stack", stack, "--non-interactive"];
  const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1" };
  const { status, stdout } = spawnSync("pulumi", words, { cwd, env, encoding: "utf8" });
  // A CLI that cannot decrypt the file, as after a typed passphrase, writes no secret to it either.
  return status === 0 && stdout.trim() !== given.trim();
}

function mismatchOf(stack: string, root: string, isPreview: boolean): string | undefined {
  if (!existsSync(stackFileIn(stack, root))) return "does not exist";
  let file: PulumiConfig | undefined;
  try {
    file = readPulumiConfig(stack, root);
  } catch {
    // Pulumi's parser is slightly more lenient. `loadSettings` has warned of this file.
  }
  const key =
    (file && differingKey(file, pulumi.runtime.allConfig(), pulumi.getProject())) ??
    (!isPreview && hasOtherKeyring(stackForCli(), root) ? "keyring" : undefined);
  return key && `is not the file that this run has read (${key} differs)`;
}

const checkedRuns = new WeakSet<object>();

/**
 * Checks that the keys can go into the file that the next run will read. A preview only warns.
 *
 * @throws pulumi.RunError with one line.
 */
export function requireKeysFile(): void {
  const run = outside();
  if (run === undefined || isRehearsal() || checkedRuns.has(run)) return;
  checkedRuns.add(run);
  const [stack, root] = [pulumi.getStack(), projectRoot()];
  const mismatch = mismatchOf(stack, root, run.isPreview);
  if (mismatch === undefined) return;
  const line = `${relative(root, stackFileIn(stack, root))} ${mismatch}, so the keys of the backups cannot be saved: put the stack's settings into that file, and run pulumi up without --config-file`;
  if (run.isPreview) run.warn(line);
  else throw new pulumi.RunError(`${line}; no changes made`);
}
