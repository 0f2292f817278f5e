import assert from "node:assert/strict";
import { publishHeld } from "../../../components/backup/restorer/held.ts";
import { heldAnnotation } from "../../../components/platform/monitoring/alerts/backups";
import { ledgers } from "../../support/stoppedApps";

async function writesFor(ledger: typeof ledgers.held, annotations = {}) {
  const writes: unknown[] = [];
  await publishHeld(
    (_path, _method, body) => {
      writes.push(body);
      return Promise.resolve("{}");
    },
    { ...ledger, metadata: { ...ledger.metadata, annotations } },
  );
  return writes;
}

describe("the annotation for the alert on stopped apps", () => {
  const annotations = { [heldAnnotation]: "apps/backend" };

  it("names an app that stays stopped, in one write", async () => {
    for (const ledger of [ledgers.held, ledgers.unrestored]) {
      assert.deepEqual(await writesFor(ledger), [{ metadata: { annotations } }]);
      assert.deepEqual(await writesFor(ledger, annotations), []);
    }
  });

  it("is absent during an ordinary update or restore", async () => {
    const removal = { metadata: { annotations: { [heldAnnotation]: null } } };
    for (const ledger of [ledgers.updating, ledgers.restoring]) {
      assert.deepEqual(await writesFor(ledger), []);
      assert.deepEqual(await writesFor(ledger, annotations), [removal]);
    }
  });
});
