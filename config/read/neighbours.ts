// The hosts, addresses and NFS exports of the other stacks in a project's folder.
import { posix } from "node:path";
import { hostSections } from "../hostSections";
import { problem, type Problem } from "../problems/problems";
import { withoutEmptySections } from "../problems/schemaTree";
import { nfsExportOf } from "../sections/storage";
import { layersOf, ownValues } from "./include/layers";
import { mergedValues } from "./include/merge";
import { readPulumiConfig } from "./pulumiConfig";
import { shortStackName, stacksIn } from "./stackFile";

const sections = hostSections
  .pick({ hosts: true, k3s: true, network: true, storage: true })
  .strip();

export type Neighbour = ReturnType<typeof sections.parse> & { readonly stack: string };

/** Leaves out a stack whose files have a mistake: it cannot be deployed until they are read again. */
export function neighboursOf(own: string, directory: string): Neighbour[] {
  return stacksIn(directory).flatMap((stack) => {
    try {
      const file = stack === shortStackName(own) ? undefined : readPulumiConfig(stack, directory);
      if (file === undefined) return [];
      const values = mergedValues(layersOf(stack, directory, ownValues(file)));
      return { ...sections.parse(withoutEmptySections(sections, values)), stack };
    } catch {
      return [];
    }
  });
}

function exportOf(config: Parameters<typeof nfsExportOf>[0]): string | undefined {
  const found = config.storage.nfs?.state === "present" ? nfsExportOf(config) : undefined;
  return found && `${found.server.toLowerCase()}:${posix.resolve(found.path)}`;
}

/** A volume's folder is named after its claim alone, so two stacks on one export share their files. */
export function sharedExportProblems(
  config: Parameters<typeof nfsExportOf>[0],
  stack: string,
  directory: string,
): Problem[] {
  const own = exportOf(config);
  return (own === undefined ? [] : neighboursOf(stack, directory))
    .filter((other) => exportOf(other) === own)
    .map((other) =>
      problem(
        "storage.nfs.path",
        `the stack ${other.stack} has ${String(own)} too, so both would write to the same volumes: give the newer stack a path of its own`,
      ),
    );
}
