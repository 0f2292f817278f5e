import { hostCommand, targetOf } from "./command";

export const doctor = hostCommand(
  "doctor",
  "check hosts and cluster, and show how to fix what is wrong; changes nothing",
  "doctor --stack production",
)
  .option("-a, --all", "also show the checks that pass")
  .option("-j, --json", "as JSON")
  .addHelpText("after", "\nExit code: 0, or 1 when something is wrong.")
  .action(async ({ all = false, json = false, ...options }) => {
    const { doctor: run } = await import("../operations/doctor/doctor.ts");
    process.exitCode = await run({ ...(await targetOf(options)), all, json });
  });
