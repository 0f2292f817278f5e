import { action, stackCommand, targetOf } from "./command";

export const migrate = stackCommand(
  "migrate",
  "update renamed keys in a stack file after an update of Bramble",
  "migrate --stack production",
).action(
  action(async (options) => {
    const { migrate: run } = await import("../operations/migrate/renameKeys.ts");
    return run(await targetOf(options));
  }),
);
