import assert from "node:assert/strict";
import { inApp, write } from "./diary";
import { command, labIsUp, up } from "./lab";
import { deployDiary, keepersAnswer, loseVolume } from "./drills";

describe("an app whose volume is lost", () => {
  before(async () => {
    await labIsUp();
    await deployDiary();
    await write("saved");
    await command("apps", "backup", "diary");
  });

  it("fails an unchanged `up` while an app cannot get its data", async () => {
    await keepersAnswer("000");
    await loseVolume();
    await assert.rejects(up(), /error: .*diary waits for its data: sftp:.*Permission denied/);
    await keepersAnswer("644");
    await up();
    assert.equal(await inApp("diary", "cat /data/entries"), "saved");
  });
});
