import assert from "node:assert/strict";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { powerCut } from "../../../lab/hosts";
import { inShortLines } from "../../../operations/lib/stackFileEdit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { asSuperuser, guestbookPage, placeOf, read, write } from "./diary";
import { asRoot, command, edit, kubectl, lab, labIsUp, up } from "./lab";
import { awaitDiary, deployDiary, keepersAnswer, loseVolume, onlyOn, show } from "./drills";

describe("data that comes back by itself", () => {
  inTurn();
  before(labIsUp);

  it("lets a new app start with an empty volume, and backs up all kinds of data", async () => {
    await deployDiary();
    // Neither could be saved or restored by the app's own role.
    await asSuperuser(`CREATE EXTENSION pageinspect; CREATE ROLE auditor; CREATE TABLE hidden AS SELECT 7 AS number; ALTER TABLE hidden OWNER TO diary;
      ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; GRANT SELECT ON hidden TO auditor; ALTER DATABASE diary SET search_path = public, more`);
    await write("first");
    await guestbookPage("--data", "text=in+every+drill");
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
    await onlyOn("bramble-2", async () => {
      show(await up());
      // For the next drill, which loses all kinds of data at once.
      for (const node of ["bramble-1", "bramble-3"])
        await asRoot("bramble-1", `/usr/local/lib/bramble/k3s-node.sh evacuate --node ${node}`);
    });
    assert.equal((await placeOf("diary-data")).node, "bramble-2");
    assert.deepEqual(await read(), before);
  });

  it("drill: the apps of a dead host, which kept backups too, run on the others", async () => {
    for (const app of ["diary", "radarr", "valkey"]) await command("apps", "backup", app);
    const saved = await read();
    await write("lost");
    await powerCut(lab, "bramble-2");
    // The library has no backup, nor have the apps that are turned off.
    const unsaved = [
      "storage",
      ...mediaAppNames.filter((name) => name !== "radarr").map((name) => `configs-${name}`),
    ];
    edit({
      "hosts.1.state": "gone",
      "hosts.1.discardVolumes": inShortLines(unsaved.map((name) => `media/media-${name}`)),
    });
    const said = await up();
    show(said);
    for (const name of ["apps.diary-data\\)", "postgres-diary\\)", "radarr", "valkey"]) {
      assert.match(said, new RegExp(`${name}: restored from the backup of \\S+, \\d+ min old`));
    }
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
      () => count("bramble-3"),
      (found) => found === history,
    );
  });
});
