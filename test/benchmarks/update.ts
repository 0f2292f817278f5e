// How much longer an update takes an app down because of its backup, and for how long one that is
// undone does, in the lab of the tier `pods`.
// Usage: npm run benchmark:update
import assert from "node:assert/strict";
import { down } from "../../lab/hosts";
import { labUp } from "../../lab/lab";
import { runMain } from "../../operations/lib/terminal";
import { counter, counterUrl, withoutBackup } from "../tiers/pods/support/counter";
import { inApp } from "../tiers/pods/support/diary";
import {
  answer,
  callWhile,
  deploy,
  edit,
  lab,
  labOptions,
  onlyMedia,
  up,
} from "../tiers/pods/support/lab";

let version = 1;

/** The longest time between two answers during an update, in seconds. */
async function downtime(isUndone = false): Promise<number> {
  edit({ "apps.counter.environment.VERSION": isUndone ? "crash" : String((version += 1)) });
  const update = async () => {
    await (isUndone ? assert.rejects(up(), /The update is undone/) : up());
    await answer(counterUrl);
    await inApp("counter", "sleep 2");
  };
  return (await callWhile(`${counterUrl}write`, update, 1000)).longest / 1000;
}

runMain(async () => {
  await down(lab);
  try {
    assert.equal(await labUp(labOptions), 0);
    edit(onlyMedia("radarr"));
    await deploy({ counter });
    const fill =
      'for (let n = 0; n < 1000; n++) fs.writeFileSync("/data/" + n, require("crypto").randomBytes(1e6))';
    await inApp("counter", `node --eval "${fill.replaceAll('"', '\\"')}"`);
    await answer(counterUrl);
    console.log("1 GB in 1000 files and a small database, written to throughout");
    for (const run of [1, 2, 3]) {
      const [saved, plain] = [await downtime(), await withoutBackup(downtime)];
      const [one, other, added] = [saved, plain, saved - plain].map((each) => each.toFixed(1));
      console.log(
        `run ${run}: down for ${one} s with the backup, ${other} s without: ${added} s added`,
      );
      console.log(
        `run ${run}: down for ${(await downtime(true)).toFixed(1)} s with an update that is undone`,
      );
    }
  } finally {
    await down(lab);
  }
});
