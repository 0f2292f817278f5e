import { isDeepStrictEqual } from "node:util";
import { valueAt } from "../../config/problems/problems";
import { mergedValues } from "../../config/read/include/merge";
import { fateOf, oldKeysIn, type RenamedKey, renamedKeys } from "../../config/read/renamedKeys";
import { stacksIn } from "../../config/read/stackFile";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import {
  editedTexts,
  editStackFile,
  filesFor,
  layerNode,
  type StackEdits,
  writeTexts,
} from "../lib/stackFile/edit";
import { projectName, readStackFile, settingsIn, stackLayers } from "../lib/stackFile/read";

/** What each stack of the folder has for the renamed keys, under either name. */
function renamedValues(rows: readonly RenamedKey[], directory: string) {
  return stacksIn(directory).flatMap((stack) => {
    try {
      const values = mergedValues(stackLayers(stack, directory));
      const at = (path: string) => valueAt(values, path.split("."));
      return rows.flatMap(({ from, to }) => (to ? { stack, to, value: at(to) ?? at(from) } : []));
    } catch {
      // A stack whose files have a mistake must not keep the others from migrating.
      return [];
    }
  });
}

/** Gives the keys in a stack's files their new names, and removes those that nothing reads. */
export function renameKeys({ stack, directory, print }: StackTarget, table = renamedKeys): void {
  // These leave out the secrets of apps, which may have the name of a removed key.
  const settings = new Map(settingsIn(readStackFile(stack, {}, directory).config));
  const rows = table.filter(({ from }) => settings.has(from.split(".")[0] ?? ""));
  const layers = stackLayers(stack, directory);
  // A new name changes no value, so a file that other stacks include is changed too.
  const files = layers.map((layer, index) => {
    // A new key has always won over its old one, also from an earlier file.
    const isOverridden = ({ to }: RenamedKey) =>
      to !== undefined &&
      layers.slice(0, index + 1).some(({ values }) => valueAt(values, to.split(".")) !== undefined);
    const old = oldKeysIn(layer.values, rows).map((row) =>
      isOverridden(row) ? { from: row.from, since: row.since } : row,
    );
    return { layer, old };
  });
  for (const { layer, old } of files)
    for (const row of old.filter(({ from }) => layerNode(layer, from, directory) === undefined))
      throw new Error(
        `Pulumi.yaml: ${projectName}:${row.from} ${fateOf(row, layer.values)}: change it there, and run this again`,
      );
  const before = renamedValues(rows, directory);
  const byFile = files.map(({ layer, old }) => {
    const edits = old.flatMap(({ from, to }) => [
      [from, undefined],
      ...(to === undefined ? [] : [[to, layerNode(layer, from, directory)?.clone()]]),
    ]);
    return [layer, Object.fromEntries(edits) as StackEdits] as const;
  });
  writeTexts(editedTexts(new Map(byFile), directory), directory);
  for (const { layer, old } of files)
    for (const row of old)
      print(`${layer.name}: ${projectName}:${row.from} ${fateOf(row, layer.values)}\n`);
  // A new key in a shared file would win over the old key of a stack that is not migrated yet.
  for (const { stack: other, to, value } of renamedValues(rows, directory)) {
    const had = before.find((one) => one.stack === other && one.to === to)?.value;
    if (isDeepStrictEqual(had, value)) continue;
    editStackFile(other, { [to]: had } as StackEdits, directory);
    print(
      `${filesFor(other, [to], directory)}: now has ${projectName}:${to}, so that ${other} keeps its value\n`,
    );
  }
}
