import assert from "node:assert/strict";
import {
  awaitScript,
  networkAwaitScript,
  renderAwaitContainer,
} from "../../../components/backup/awaitContainer";
import { stackWorkloads } from "../../../components/workloads/workloads";
import { configSchema } from "../../../config/schema";

function scriptsOf(row: object, shared: boolean) {
  const volumes = { "/data": { size: "1Gi", shared } };
  const config = configSchema.parse({ apps: { notes: { image: "app:1", volumes, ...row } } });
  return stackWorkloads(config)
    .flatMap(({ backedUp }) => backedUp)
    .filter((one) => "claim" in one)
    .filter(({ app }) => app === "notes")
    .map((volume) => renderAwaitContainer(volume, "data", 1000).container.command[2]);
}

const owners = { running: {}, scheduled: { schedule: "0 3 * * *" }, disabled: { enabled: false } };

describe("the wait for a volume's data", () => {
  for (const [what, row] of Object.entries(owners))
    it(`depends only on where the volume is, if its owner is ${what}`, () => {
      assert.deepEqual(scriptsOf(row, true), [networkAwaitScript]);
      assert.deepEqual(scriptsOf(row, false), [awaitScript]);
    });
});
