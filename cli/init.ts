import { resolve } from "node:path";
import { action, command } from "./command";

export const init = command(
  "init",
  "make a folder for a cluster of your own, with Bramble as a dependency",
  "init home",
  "init home --yes --backups nas.lan:/export/backups",
  "init home --stack staging",
  "init home --from home.recovery --recovery-key recovery-key.txt",
)
  .argument("[folder]", "the folder to make, or one to add a stack to", ".")
  .option(
    "-s, --stack <name>",
    "the stack, with a passphrase of its own (default: the folder's name)",
  )
  .option("-y, --yes", "take the default of every question", false)
  .option(
    "--backups <place>",
    'where backups go: server:/path (NFS), "https://endpoint/bucket [region]" (S3), "sftp://user@host/path <host key>", or later',
  )
  .option("--from <file>", "bring back a lost folder: <cluster>.recovery from the backups")
  .option("--recovery-key <file>", "with --from: your copy of the recovery key")
  .addHelpText("after", "\nNothing is overwritten: a second run completes what is missing.")
  .action(
    action(async (folder, options) => {
      const { init: run } = await import("../operations/init/init.ts");
      const print = (text: string) => process.stdout.write(text);
      return run({ directory: resolve(folder), ...options, print });
    }),
  );
