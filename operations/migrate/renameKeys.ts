import { readFileSync } from "node:fs";
import { fateOf, oldKeysIn, renamedKeys } from "../../config/read/renamedKeys";
import { linkRunbooks } from "../init/linkRunbooks";
import { projectName, readStackFile, settingsIn, stackFilePath } from "../lib/stackFile/read";
import { editStackFile, type StackEdits, stackTextValue } from "../lib/stackFile/edit";
import type { StackTarget } from "../lib/pulumi/stackTarget";

interface Migration extends StackTarget {
  readonly table?: typeof renamedKeys;
}

/** Gives the keys of a stack file their new names, and removes those that nothing reads. */
export function migrate({ stack, directory, print, table = renamedKeys }: Migration): number {
  const values = Object.fromEntries(settingsIn(readStackFile(stack, {}, directory).config));
  const old = oldKeysIn(values, table);
  const text = readFileSync(stackFilePath(stack, directory), "utf8");
  const edits = old.flatMap(({ from, to }) => [
    [from, undefined],
    ...(to === undefined ? [] : [[to, stackTextValue(text, from)]]),
  ]);
  editStackFile(stack, Object.fromEntries(edits) as StackEdits, directory);
  for (const row of old) print(`${projectName}:${row.from} ${fateOf(row, values)}\n`);
  print(old.length === 0 ? "no old keys; no changes made\n" : `Pulumi.${stack}.yaml is changed\n`);
  // Folders from earlier releases lack the link to the runbooks, and users run this command after
  // each update.
  linkRunbooks(directory, print);
  return 0;
}
