import { action, hostCommand, targetOf } from "./command";

export const doctor = hostCommand(
  "doctor",
  "check hosts and cluster, and show how to fix what is wrong; changes nothing",
  "doctor --stack production",
)
  .option("-a, --all", "also show the checks that pass")
  .option("-j, --json", "as JSON")
  .addHelpText("after", "\nExit code: 0, or 1 when something is wrong.")
  .action(
    action(async ({ identity, all = false, json = false, ...options }) => {
      const { doctor: run } = await import("../operations/doctor/doctor.ts");
      return run({ ...(await targetOf(options)), identity, all, json });
    }),
  );
