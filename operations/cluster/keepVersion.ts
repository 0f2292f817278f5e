import { k3sDefaults } from "../../catalogue/k3s";
import type { StackTargetWithIdentity } from "../lib/pulumi/stackTarget";
import { editStackFile } from "../lib/stackFile/edit";
import { readStackConfig } from "../lib/stackFile/read";

/**
 * Writes a cluster's release of k3s into a stack file that names none. Call it before the stack
 * begins with an empty state, where nothing else would tell the cluster from a new one.
 */
export function keepVersion(
  { stack, directory, print }: Pick<StackTargetWithIdentity, "stack" | "directory" | "print">,
  version: string | undefined,
): void {
  const isNamed = readStackConfig(stack, directory).k3s.version !== undefined;
  if (isNamed || version === undefined || version === k3sDefaults.version) return;
  editStackFile(stack, { "k3s.version": version }, directory);
  print(`wrote k3s.version: ${version} into the stack file, so that the cluster keeps it\n`);
}
