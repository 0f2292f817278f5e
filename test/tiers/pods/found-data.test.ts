import assert from "node:assert/strict";
import { powerCut } from "../../../lab/hosts";
import { inTurn } from "../support/order";
import { asSuperuser, placeOf, read, write } from "./support/diary";
import { awaitDiary, diaryIsBackedUp, loseVolume, show } from "./support/drills";
import { asRoot, command, kubectl, lab, pulumi, up, writeSection } from "./support/lab";

describe("data after a destroy, with the hosts in another order", () => {
  let newest: Awaited<ReturnType<typeof read>>;

  inTurn();
  before(diaryIsBackedUp);

  it("comes from the newer of folder and backup, and `up` says from which", async () => {
    const [volume, server] = [await placeOf("diary-data"), await placeOf("postgres-1")];
    await asSuperuser("CHECKPOINT");
    // What a host keeps that dies now, and returns after the destroy.
    for (const { node, folder } of [volume, server])
      await asRoot(node, `cp -a ${folder} ${folder}.unused-dead`);
    await write("later");
    for (const app of ["diary", "valkey"]) await command("apps", "backup", app);
    // Only the backup that the destroy makes has this.
    await write("last");
    newest = await read();
    await pulumi(["destroy", "--yes", "--skip-preview"]);
    for (const { node, folder } of [volume, server])
      await asRoot(node, `rm -r ${folder}; mv ${folder}.unused-dead ${folder}`);
    writeSection("hosts", (hosts) => {
      const [first, second, ...others] = Object.values(hosts);
      return [...others, second, first];
    });
    const said = await up();
    show(said);
    assert.deepEqual(await read(), newest);
    assert.match(said, /apps\.diary-data\): restored from .* found on the host is older/);
    assert.match(said, /postgres-diary\): restored from .* the database diary_before_\d+/);
    assert.match(said, /valkey: kept the data that was found on the host/);
    assert.doesNotMatch(said, /--empty/);
    const aside = await asRoot(volume.node, `cat ${volume.folder}/.before-restore-*/entries`);
    assert.equal(aside.trim(), "saved");
  });

  it("is still with the same keepers, which fill a lost volume", async () => {
    assert.match(await command("cluster", "status"), /^apps\/diary-data +\d.* ago$/m);
    await loseVolume();
    await awaitDiary();
    assert.deepEqual(await read(), newest);
    await command("apps", "backup", "valkey");
    for (const host of ["bramble-3", "bramble-4"])
      await asRoot(host, "test ! -e /var/lib/bramble-copies/store/app-configs");
  });

  it("is not backed up on a dead host, and the command says so", async () => {
    await powerCut(lab, "bramble-4");
    await kubectl("wait node bramble-4 --for condition=Ready=Unknown --timeout 120s");
    await assert.rejects(
      command("apps", "backup", "diary"),
      /diary-data is not backed up: its host bramble-4 is down/,
    );
  });
});
