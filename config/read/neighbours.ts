// The hosts, addresses and NFS exports of the other stacks in a project's folder.
import { posix } from "node:path";
import { hostSections } from "../hostSections";
import { problem, type Problem, valueAt } from "../problems/problems";
import { withoutEmptySections } from "../problems/schemaTree";
import { nfsExportOf } from "../sections/storage";
import { layersOf, ownValues } from "./include/layers";
import { mergedValues } from "./include/merge";
import { readPulumiConfig } from "./pulumiConfig";
import { shortStackName, stacksIn } from "./stackFile";

const sections = hostSections
  .pick({ hosts: true, k3s: true, network: true, storage: true })
  .strip();

type Values = Readonly<Record<string, unknown>>;

export type Neighbour = ReturnType<typeof sections.parse> & { readonly stack: string };

/** What `read` finds in the settings of each other stack; `undefined` if they have a mistake. */
function readOthers<T>(own: string, directory: string, read: (values: Values) => T) {
  return stacksIn(directory).flatMap((stack): { stack: string; found?: T }[] => {
    try {
      const file = stack === shortStackName(own) ? undefined : readPulumiConfig(stack, directory);
      if (file === undefined) return [];
      return [{ stack, found: read(mergedValues(layersOf(stack, directory, ownValues(file)))) }];
    } catch {
      return [{ stack }];
    }
  });
}

/** For the suggestions of `init`. It leaves out a stack whose files have a mistake. */
export const neighboursOf = (own: string, directory: string): Neighbour[] =>
  readOthers(own, directory, (values) =>
    sections.parse(withoutEmptySections(sections, values)),
  ).flatMap(({ stack, found }) => (found ? { ...found, stack } : []));

function exportOf(config: Parameters<typeof nfsExportOf>[0]): string | undefined {
  const found = config.storage.nfs?.state === "present" ? nfsExportOf(config) : undefined;
  return found && `${found.server.toLowerCase()}:${posix.resolve(found.path)}`;
}

/** Reads no more than it needs, so that a mistake elsewhere neither hides an export nor stops this stack. */
function exportIn(values: Values): string {
  const hosts = valueAt(values, ["storage", "nfs", "host"]) === undefined ? [] : values["hosts"];
  const needed = withoutEmptySections(sections, { storage: values["storage"], hosts });
  return exportOf(sections.parse(needed)) ?? "";
}

/** A volume's folder is named after its claim alone, so two stacks on one export share their files. */
export function sharedExportProblems(
  config: Parameters<typeof nfsExportOf>[0],
  stack: string,
  directory: string,
): Problem[] {
  const own = exportOf(config);
  if (own === undefined) return [];
  return readOthers(stack, directory, exportIn).flatMap(({ stack: other, found }) => {
    const message =
      found === undefined
        ? `the stack ${other} may have ${own} too, but its files have a mistake: correct what \`bramble plan --stack ${other}\` reports`
        : `the stack ${other} has ${own} too, so both would write to the same volumes: give the newer stack a path of its own`;
    return (found ?? own) === own ? problem("storage.nfs.path", message) : [];
  });
}
