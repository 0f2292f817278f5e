import { action, stackCommand, targetOf } from "./command";

export const migrate = stackCommand(
  "migrate",
  "adapt a stack's files to this release of Bramble, and ask what only you can decide",
  "migrate --stack production",
).action(
  action(async (options) => {
    const { migrate: run } = await import("../operations/migrate/migrate.ts");
    const { answerTo } = await import("../operations/lib/terminal.ts");
    return run({ ...(await targetOf(options)), ask: process.stdin.isTTY ? answerTo : undefined });
  }),
);
