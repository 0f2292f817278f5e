import { oldestPulumi, updatePulumi } from "../../../catalogue/pulumi";
import { engineProgram, pulumiCli } from "./cli";

/**
 * Says that the Pulumi CLI on PATH is too old, if it is. A CLI that is missing or broken is reported
 * where it is needed, and the program checks the engine that BRAMBLE_ENGINE names.
 */
export async function outdatedPulumi(): Promise<string | undefined> {
  if (engineProgram() !== "pulumi") return undefined;
  const printed = await pulumiCli(["version"], ".").catch(() => "");
  const [, version] = /^v?(\d+\.\d+\.\d+)/.exec(printed) ?? [];
  return version !== undefined && version.localeCompare(oldestPulumi, "en", { numeric: true }) < 0
    ? `the Pulumi CLI ${version} is too old`
    : undefined;
}

/**
 * For commands that change something and then run `pulumi up`, which would refuse halfway.
 *
 * @throws Error with one line if the Pulumi CLI is too old.
 */
export async function refuseOutdatedPulumi(): Promise<void> {
  const problem = await outdatedPulumi();
  if (problem !== undefined) throw new Error(`${problem}: ${updatePulumi}; no changes made`);
}
