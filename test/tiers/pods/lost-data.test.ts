import assert from "node:assert/strict";
import { powerCut } from "../../../lab/hosts";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { addAgent, rowOf } from "./support/agents";
import { asSuperuser, diary, guestbookPage, placeOf, read, write } from "./support/diary";
import {
  awaitDiary,
  evacuate,
  fillDiary,
  keepersAnswer,
  loseVolume,
  onlyOn,
  show,
} from "./support/drills";
import {
  ask,
  asRoot,
  command,
  deploy,
  destroy,
  edit,
  kubectl,
  lab,
  onlyMedia,
  pulumi,
  server,
  up,
  writeSection,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const address = "10.77.0.170";
const withoutData = {
  web: server("web", { address, uses: ["backend"] }),
  backend: server("backend"),
};

const diaryHost = async () => (await placeOf("diary-data")).node;

describe("the data of apps", () => {
  inTurn();
  // The keepers of the backups are bramble-1 and bramble-4.
  before(oneServerIsUp);

  it("is empty for a new app, and a backup has all kinds of it", async () => {
    await addAgent("bramble-3");
    edit(onlyMedia("radarr"));
    await onlyOn("bramble-3", () => deploy({ diary, ...withoutData }));
    await fillDiary();
    const { installation, ...data } = await read();
    assert.match(installation, /^[\w-]{36}\n26:644$/);
    assert.deepEqual(Object.values(data), ["first", "first", "first", "first"]);
    const said = await command("apps", "backup");
    assert.match(said, /^apps\.diary-data: 2 file\(s\) of \S+ restored and compared$/m);
    assert.match(said, /^postgres-diary: 2 table\(s\) loaded into a scratch database$/m);
    assert.match(said, /^valkey: 1 file/m);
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
      // So that the host that dies next has all kinds of data.
      await evacuate("bramble-1");
      show(await command("cluster", "drill", "rebuild", "bramble-2", "--yes"));
    });
    assert.equal(await diaryHost(), "bramble-4");
    assert.deepEqual(await read(), before);
  });

  describe("on a keeper that dies", () => {
    let saved: Awaited<ReturnType<typeof read>>;

    it("holds up no app without data: those come back on other hosts by themselves", async () => {
      for (const app of ["guestbook", "diary", "radarr", "valkey"])
        await command("apps", "backup", app);
      saved = await read();
      await write("lost");
      const pods = "get pods -n apps --selector app.kubernetes.io/name=backend";
      assert.equal(await kubectl(`${pods} --output 'jsonpath={..nodeName}'`), "bramble-4");
      await powerCut(lab, "bramble-4");
      await kubectl("wait node bramble-4 --for condition=Ready=Unknown --timeout 120s");
      await eventually(
        () => ask(`http://${address}:8080/call?http://backend:8080/`),
        (text) => text.startsWith("backend "),
      );
    });

    it("is not backed up, and the command says so", async () => {
      await assert.rejects(
        command("apps", "backup", "diary"),
        /diary-data is not backed up: its host bramble-4 is down/,
      );
    });

    it("comes back on the other hosts, one of which becomes a keeper", async () => {
      const row = rowOf("bramble-4");
      // The library has no backup.
      edit({
        [`${row}.state`]: "gone",
        [`${row}.discardVolumes`]: inShortLines(["media/media-storage"]),
      });
      const said = await up();
      show(said);
      for (const name of ["apps.diary-data\\)", "postgres-diary\\)", "radarr", "valkey"])
        assert.match(said, new RegExp(`${name}: restored from the backup of \\S+, \\d+ min old`));
      assert.deepEqual(await read(), saved);
      assert.equal(
        await asSuperuser(
          "SELECT number, current_setting('search_path'), extname FROM hidden, pg_extension WHERE extname <> 'plpgsql'",
        ),
        "7|public, more|pageinspect",
      );
      assert.match(await guestbookPage(), /in every drill/);
      const count = (host: string) =>
        asRoot(host, "ls /var/lib/bramble-copies/store/app-configs/local/snapshots | wc -l");
      const history = await count("bramble-1");
      await eventually(
        () => count("bramble-2"),
        (found) => found === history,
      );
    });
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

    it("stays when the row of the dead keeper is removed", async () => {
      edit({ [rowOf("bramble-4")]: undefined });
      await up();
      assert.deepEqual(await read(), newest);
    });
  });
});
