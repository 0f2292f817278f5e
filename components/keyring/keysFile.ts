import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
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
import { type Outside, outside, stackForCli } from "../engine/outside";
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

function mismatchOf(path: string, root: string, isPreview: boolean): string | undefined {
  if (!existsSync(path)) return "does not exist";
  let file: PulumiConfig | undefined;
  try {
    file = readPulumiConfig(pulumi.getStack(), root, path);
  } catch {
    // Pulumi's parser is slightly more lenient. The keyrings are still compared.
  }
  if (file && "bramble:keyring" in file.values && givenKeyring() === undefined)
    return "has keys that this run has not got, and earlier backups may need them";
  const key =
    (file && differingKey(file, pulumi.runtime.allConfig(), pulumi.getProject())) ??
    (!isPreview && hasOtherKeyring(stackForCli(), root) ? "keyring" : undefined);
  return key && `is not the file that this run has read (${key} differs)`;
}

/** The file that gets the keys, and goes into the recovery file. */
export interface KeysFile {
  readonly path: string;
  /** The path as the user has named it, unless this is the usual stack file. */
  readonly named?: string;
  /** False if the run has its config from elsewhere. No file gets the keys then. */
  readonly isRead: boolean;
}

/** The salt or the data key that Pulumi has drawn for a stack file. Pulumi Cloud writes neither there. */
export function encryptionOf({ path }: KeysFile): string {
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  return /^(?:encryptionsalt|encryptedkey):\s*["']?([^\s"']+)/m.exec(text)?.[1] ?? "";
}

/** Finds the file that this run has read, and warns if it cannot. */
export function findKeysFile(
  run: Pick<Outside, "isPreview" | "warn"> | undefined = outside(),
  root = projectRoot(),
  // A program cannot see the flag `--config-file`, but it inherits the variable for that flag.
  named = process.env["PULUMI_OPTION_CONFIG_FILE"],
): KeysFile {
  const usual = stackFileIn(pulumi.getStack(), root);
  if (run === undefined || isRehearsal()) return { path: usual, isRead: true };
  const path = named ? resolve(root, named) : usual;
  const mismatch = mismatchOf(path, root, run.isPreview);
  if (mismatch === undefined) return { path, isRead: true, ...(path !== usual && { named }) };
  run.warn(
    `${relative(root, path)} ${mismatch}. Bramble cannot find this run's config file, so it saves no new keys there, and the recovery file lacks it: set PULUMI_OPTION_CONFIG_FILE to its absolute path, in place of --config-file`,
  );
  return { path: usual, isRead: false };
}
