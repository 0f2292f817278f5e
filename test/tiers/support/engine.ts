import { canReachRelease } from "../../../lab/k3s";
import { type EngineSource, installEngine, pluginsFolder } from "../../../lab/pulumi/engine";
import type { LabStack } from "../../../lab/pulumi/stack";

let source: Promise<EngineSource> | undefined;

/** The official Pulumi CLI and providers where there is internet, else those that the lab builds. */
export function testedEngine(): Promise<EngineSource> {
  return (source ??= canReachRelease().then((online) => (online ? "official" : "built")));
}

/** Plugins in place of the lab's, such as providers that were built by hand. */
export const testedPlugins = () => pluginsFolder(process.env["BRAMBLE_LAB_PLUGINS"]);

/** A stack in a folder, for the engine under test. */
export async function stackIn(folder: string, name: string): Promise<LabStack> {
  return { folder, name, engine: await installEngine(await testedEngine(), testedPlugins()) };
}
