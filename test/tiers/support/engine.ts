import { canReachRelease } from "../../../lab/k3s";
import { type EngineSource, installEngine } from "../../../lab/pulumi/engine";
import type { LabStack } from "../../../lab/pulumi/stack";

let source: Promise<EngineSource> | undefined;

/** The official Pulumi CLI and providers where there is internet, else those that the lab builds. */
export function testedEngine(): Promise<EngineSource> {
  return (source ??= canReachRelease().then((online) => (online ? "official" : "built")));
}

/** A stack in a folder, for the engine under test. */
export async function stackIn(folder: string, name: string): Promise<LabStack> {
  return { folder, name, engine: await installEngine(await testedEngine()) };
}
