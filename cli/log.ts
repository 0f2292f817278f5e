import { action, count, stackCommand, targetOf } from "./command";

export const log = stackCommand(
  "log",
  "show what happened: changes, drills, restores, use of secrets, acknowledged alerts",
  "log",
  "log --diff --number 1",
  'log --add "Replaced the power supply of pi-2"',
)
  .option("--add <text>", "add what you did or checked by hand")
  .option("-n, --number <count>", "how many records, the newest first", count, 20)
  .option("-d, --diff", "also show what each run of Pulumi changed")
  .option("-j, --json", "as JSON, with all fields")
  .action(
    action(async ({ add, number, diff = false, json = false, ...options }) => {
      const { addNote, showLog } = await import("../operations/log/log.ts");
      const target = await targetOf(options);
      if (add === undefined) return showLog({ ...target, number, diff, json });
      addNote(target.stack, target.directory, add);
      return 0;
    }),
  );
