// How long `bramble apps backup` takes for ten tiny stores, in the lab of the tier `pods`.
// Usage: npm run benchmark:stores
import assert from "node:assert/strict";
import { down } from "../../lab/hosts";
import { runMain } from "../../operations/lib/terminal";
import { labUp } from "../../lab/lab";
import { command, lab, labOptions } from "../tiers/pods/support/lab";

runMain(async () => {
  await down(lab);
  try {
    // Eight media apps, and the guestbook's database and Valkey.
    assert.equal(await labUp(labOptions), 0);
    for (const run of [1, 2, 3]) {
      const began = performance.now();
      const said = await command("apps", "backup");
      const seconds = (performance.now() - began) / 1000;
      assert.equal(said.match(/: backed up/g)?.length, 10, said);
      console.log(`run ${run}: ten stores saved and tried in ${seconds.toFixed(0)} s`);
    }
  } finally {
    await down(lab);
  }
});
