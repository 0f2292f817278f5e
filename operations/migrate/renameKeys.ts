import { readFileSync } from "node:fs";
import { readValue, secretsOfApps } from "../../config/read/parse";
import { fateOf, oldKeysIn, renamedKeys } from "../../config/read/renamedKeys";
import { linkRunbooks } from "../init/linkRunbooks";
import { projectName, readStackFile, stackFilePath } from "../lib/stackFile/read";
import { editStackFile, type StackEdits, stackTextValue } from "../lib/stackFile/edit";
import type { StackTarget } from "../lib/pulumi/stackTarget";

interface Migration extends StackTarget {
  readonly table?: typeof renamedKeys;
}

/** Gives the keys of a stack file their new names, and removes those that nothing reads. */
export function migrate({ stack, directory, print, table = renamedKeys }: Migration): number {
  const { config } = readStackFile(stack, {}, directory);
  const prefix = `${projectName}:`;
  const ofApps = secretsOfApps(
    config[`${prefix}apps`],
    config[`${prefix}releases`],
    config[`${prefix}media`],
  );
  const values = Object.entries(config)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, text]) => [key.slice(prefix.length), readValue(text)] as const)
    .filter(([key]) => !ofApps.includes(key));
  const old = oldKeysIn(Object.fromEntries(values), table);
  const text = readFileSync(stackFilePath(stack, directory), "utf8");
  const edits = old.flatMap(({ from, to }) => [
    [from, undefined],
    ...(to === undefined ? [] : [[to, stackTextValue(text, from)]]),
  ]);
  editStackFile(stack, Object.fromEntries(edits) as StackEdits, directory);
  for (const row of old) print(`${prefix}${row.from} ${fateOf(row, Object.fromEntries(values))}\n`);
  print(old.length === 0 ? "no old keys; no changes made\n" : `Pulumi.${stack}.yaml is changed\n`);
  // Folders from earlier releases lack the link to the runbooks, and users run this command after
  // each update.
  linkRunbooks(directory, print);
  return 0;
}
