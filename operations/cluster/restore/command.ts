import { recoveryKey } from "../../lib/pulumi/recoveryKey";
import { restoreEverything } from "./everything";
import type { RestoreCommandOptions } from "./options";
import { listSnapshots, restore } from "./restore";

export async function restoreCommand(options: RestoreCommandOptions): Promise<number> {
  const { stack, directory, snapshot, on, without = [], resetOnly, dryRun } = options;
  const context = {
    access: options.access,
    print: options.print,
    directory,
    recoveryKey: () => recoveryKey(stack, options.recoveryKey, directory),
  };
  if (options.everything) {
    const { recoveryKey: file } = options;
    if (file === undefined) throw new Error("--everything needs --recovery-key <file>");
    return restoreEverything({ ...options, recoveryKey: file });
  }
  if (resetOnly && on === undefined) throw new Error("--reset-only needs --on <server>");
  if (snapshot === undefined && !resetOnly) return listSnapshots(context);
  return restore({
    ...context,
    snapshot,
    on,
    without,
    dryRun: dryRun === true,
    confirm: options.confirmUnless(options.yes === true),
  });
}
