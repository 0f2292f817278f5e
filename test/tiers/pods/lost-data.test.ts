import assert from "node:assert/strict";
import { inTurn } from "../support/order";
import { addAgent, rowOf } from "./support/agents";
import { diary, placeOf, read, write } from "./support/diary";
import { fillDiary, onlyOn, show } from "./support/drills";
import { command, deploy, edit, onlyMedia, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const diaryHost = async () => (await placeOf("diary-data")).node;

describe("the data of apps", () => {
  inTurn();
  // The keepers of the backups are bramble-1 and bramble-4.
  before(async () => {
    await oneServerIsUp();
    await addAgent("bramble-3");
    edit(onlyMedia("radarr"));
    await onlyOn("bramble-3", () => deploy({ diary }));
    await fillDiary();
    await command("apps", "backup");
  });

  it("moves from a host that is removed to the one that replaces it, with every write", async () => {
    await write("moved");
    const before = await read();
    assert.equal(await diaryHost(), "bramble-3");
    await addAgent("bramble-2");
    edit({ [rowOf("bramble-3")]: undefined });
    show(await onlyOn("bramble-2", up));
    assert.equal(await diaryHost(), "bramble-2");
    assert.deepEqual(await read(), before);
  });

  it("leaves a live host before that is rebuilt, with every write", async () => {
    await write("rebuilt");
    const before = await read();
    await onlyOn("bramble-4", async () => {
      show(await command("cluster", "drill", "rebuild", "bramble-2", "--yes"));
    });
    assert.equal(await diaryHost(), "bramble-4");
    assert.deepEqual(await read(), before);
  });
});
