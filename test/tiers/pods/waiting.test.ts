import assert from "node:assert/strict";
import { inApp } from "./support/diary";
import { up } from "./support/lab";
import { diaryIsBackedUp, keepersAnswer, loseVolume } from "./support/drills";

describe("an app whose volume is lost", () => {
  before(diaryIsBackedUp);

  it("fails an unchanged `up` while an app cannot get its data", async () => {
    await keepersAnswer("000");
    await loseVolume();
    await assert.rejects(up(), /error: .*diary waits for its data: sftp:.*Permission denied/);
    await keepersAnswer("644");
    await up();
    assert.equal(await inApp("diary", "cat /data/entries"), "saved");
  });
});
