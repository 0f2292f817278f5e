import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { addAgent, rowOf } from "./support/agents";
import { asSuperuser, diary, placeOf, read, write } from "./support/diary";
import { awaitDiary, fillDiary, keepersAnswer, loseVolume, onlyOn, show } from "./support/drills";
import {
  asRoot,
  command,
  deploy,
  destroy,
  edit,
  kubectl,
  onlyMedia,
  pulumi,
  up,
  writeSection,
} from "./support/lab";
import { assertEdited, editFields, unedited } from "./support/fieldEdits";
import { oneServerIsUp } from "./support/oneServer";

const diaryHost = async () => (await placeOf("diary-data")).node;

describe("the data of apps", () => {
  inTurn();
  // The keepers of the backups are bramble-1 and bramble-4.
  before(async () => {
    await oneServerIsUp();
    await addAgent("bramble-3");
    edit(onlyMedia("radarr"));
    await onlyOn("bramble-3", () =>
      deploy({ diary, early: unedited("early"), notes: unedited("notes") }),
    );
    await fillDiary();
    await command("apps", "backup");
  });

  it("needs no keeper while it is there; once it is lost, its app and an unchanged `up` wait for one", async () => {
    const before = await read();
    await keepersAnswer("000");
    await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=diary");
    await awaitDiary();
    await loseVolume();
    await eventually(
      () => kubectl("logs --namespace apps deployment/diary --container await-data-0"),
      (log) => /apps\.diary-data waits for its data\. sftp:.*Permission denied/.test(log),
    );
    const waits =
      /^Updating [^]*diary-data\) has had to wait for its data: sftp:.*Permission denied/m;
    let unlocked: Promise<void> | undefined;
    const said = await pulumi(["up", "--yes"], "", (text) => {
      if (waits.test(text)) unlocked ??= keepersAnswer("644");
    });
    await unlocked;
    assert.match(said, /apps\.diary-data\): restored from the backup/);
    assert.deepEqual(await read(), before);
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

  describe("after a destroy, with the hosts in another order", () => {
    let newest: Awaited<ReturnType<typeof read>>;

    it("comes from the newer of folder and backup, and `up` says from which", async () => {
      const primary = await kubectl(
        "get --namespace postgres clusters.postgresql.cnpg.io/postgres -o 'jsonpath={.status.currentPrimary}'",
      );
      const [volume, database] = [await placeOf("diary-data"), await placeOf(primary)];
      const older = await read();
      await asSuperuser("CHECKPOINT");
      // What a host keeps that dies now, and returns after the destroy.
      for (const { node, folder: path } of [volume, database])
        await asRoot(node, `cp -a ${path} ${path}.unused-dead`);
      await write("later");
      for (const app of ["diary", "valkey"]) await command("apps", "backup", app);
      // Only the backup that the destroy makes has this.
      await write("last");
      newest = await read();
      await destroy();
      for (const { node, folder: path } of [volume, database])
        await asRoot(node, `rm -r ${path}; mv ${path}.unused-dead ${path}`);
      await addAgent("bramble-3");
      writeSection("hosts", (hosts) => Object.values(hosts).reverse());
      const said = await up();
      show(said);
      assert.deepEqual(await read(), newest);
      assert.match(said, /apps\.diary-data\): restored from .* found on the host is older/);
      assert.match(said, /postgres-diary\): restored from .* the database diary_before_\d+/);
      assert.match(said, /valkey: kept the data that was found on the host/);
      assert.doesNotMatch(said, /--empty/);
      const aside = await asRoot(volume.node, `cat ${volume.folder}/.before-restore-*/entries`);
      assert.equal(aside.trim(), older.volume);
    });

    it("is still with the same keepers, which fill a lost volume", async () => {
      assert.match(await command("cluster", "status"), /^apps\/diary-data +\d.* ago$/m);
      await loseVolume();
      await awaitDiary();
      assert.deepEqual(await read(), newest);
      await command("apps", "backup", "valkey");
      await asRoot("bramble-3", "test ! -e /var/lib/bramble-copies/store/app-configs");
    });

    it("can be edited after the rebuild", async () => {
      editFields("early");
      const said = await up();
      assert.doesNotMatch(said, /Deployment notes/);
      await assertEdited("early");
    });
  });
});
