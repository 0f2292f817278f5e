import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { placeOf, read, write } from "./support/diary";
import { command, edit, kubectl, labIsUp, up } from "./support/lab";
import {
  awaitDiary,
  deployDiary,
  fillDiary,
  keepersAnswer,
  loseVolume,
  onlyOn,
  show,
} from "./support/drills";

describe("data that follows its app", () => {
  inTurn();
  before(labIsUp);

  it("lets a new app start with an empty volume, and backs up all kinds of data", async () => {
    await deployDiary();
    await fillDiary();
    const { installation, ...data } = await read();
    assert.match(installation, /^[\w-]{36}\n26:644$/);
    assert.deepEqual(Object.values(data), ["first", "first", "first", "first"]);
    const said = await command("apps", "backup");
    assert.match(said, /^apps\.diary-data: 2 file\(s\) of \S+ restored and compared$/m);
    assert.match(said, /^postgres-diary: 2 table\(s\) loaded into a scratch database$/m);
    assert.match(said, /^valkey: 1 file/m);
  });

  it("starts an app that has its data without the destination, and lets one wait that has lost it", async () => {
    const before = await read();
    await keepersAnswer("000");
    await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=diary");
    await awaitDiary();
    await loseVolume();
    await eventually(
      () => kubectl("logs --namespace apps deployment/diary --container await-data-0"),
      (log) => /apps\.diary-data waits for its data\. sftp:.*Permission denied/.test(log),
    );
    await keepersAnswer("644");
    await awaitDiary();
    assert.deepEqual(await read(), before);
  });

  it("moves the volumes of a host that is removed, with every write", async () => {
    await write("moved");
    const before = await read();
    assert.equal((await placeOf("diary-data")).node, "bramble-4");
    edit({ "hosts.3": undefined });
    show(await onlyOn("bramble-2", up));
    assert.equal((await placeOf("diary-data")).node, "bramble-2");
    assert.deepEqual(await read(), before);
  });
});
