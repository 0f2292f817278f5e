import assert from "node:assert/strict";
import { placeOf, read, write } from "./support/diary";
import { command } from "./support/lab";
import { diaryIsBackedUp, show } from "./support/drills";

describe("data on a host that is rebuilt", () => {
  before(diaryIsBackedUp);

  it("moves the volumes of a live host before it is rebuilt, with every write", async () => {
    await write("rebuilt");
    const before = await read();
    show(await command("cluster", "drill", "rebuild", "bramble-4", "--yes"));
    assert.notEqual((await placeOf("diary-data")).node, "bramble-4");
    assert.deepEqual(await read(), before);
  });
});
