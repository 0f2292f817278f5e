import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { engineProgram } from "../lib/pulumi/cli";
import { messageOf } from "../lib/messageOf";

/** Where Pulumi's own installer puts the CLI. */
const root = join(homedir(), ".pulumi");
const bin = join(root, "bin");

const folders = (process.env["PATH"] ?? "").split(delimiter);
const isInShell = () => folders.some((folder) => existsSync(join(folder, "pulumi")));

/**
 * Adds ~/.pulumi/bin, where `bramble init` installs the CLI, to this process's PATH if that has no
 * Pulumi.
 */
export function findPulumi(): void {
  if (!isInShell()) process.env["PATH"] = [...folders, bin].join(delimiter);
}

/**
 * Runs Pulumi's installer, which puts the CLI of the SDK's version into `bin` in a folder.
 *
 * @throws Error with one line if it fails.
 */
export async function downloadPulumi(folder: string): Promise<void> {
  const { PulumiCommand } = await import("@pulumi/pulumi/automation/cmd.js");
  await PulumiCommand.install({ root: folder }).catch((error: unknown) => {
    const text = stripVTControlCharacters(messageOf(error));
    // The SDK repeats all that the installer has printed, with curl's progress meter.
    const cause = /\b(curl|gzip|tar|cp|mkdir): .*/.exec(text)?.[0] ?? text;
    const reason = cause.replaceAll(/\s+/g, " ").trim();
    throw new Error(
      `the Pulumi CLI was not installed (${reason}): see https://www.pulumi.com/docs/install/, or run this again`,
    );
  });
}

/**
 * Downloads the Pulumi CLI of the SDK's version, unless there is one.
 *
 * @returns whether the user's shell finds it.
 * @throws Error with one line if the download fails.
 */
export async function installPulumi(print: (text: string) => void): Promise<boolean> {
  if (engineProgram() !== "pulumi" || isInShell()) return true;
  if (existsSync(join(bin, "pulumi"))) return false;
  print(`installing the Pulumi CLI in ${bin} …\n`);
  await downloadPulumi(root);
  return isInShell();
}
