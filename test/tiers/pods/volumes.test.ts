import assert from "node:assert/strict";
import { inTurn } from "../support/order";
import { diary, inApp } from "./support/diary";
import { asRoot, command, pulumi, writeApps } from "./support/lab";
import { diaryIsBackedUp } from "./support/drills";

const keys = () =>
  Promise.all(
    ["recoveryKey", "appBackupPassword"].map((name) =>
      pulumi(["stack", "output", name, "--show-secrets"]),
    ),
  );

describe("the volume of an app", () => {
  inTurn();
  before(diaryIsBackedUp);

  it("refuses in a preview a rename that would leave it behind, and a smaller size", async () => {
    writeApps({ journal: diary });
    await assert.rejects(pulumi(["preview"]), /journal would start empty.*`formerly: diary`/);
    writeApps({ diary: { ...diary, volumes: { "/data": { size: "1Gi" } } } });
    await assert.rejects(
      pulumi(["preview"]),
      /bramble:apps\.diary\.volumes\.\/data\.size: 1Gi is less than the 2Gi/,
    );
    writeApps({ diary });
  });

  it("restores an archive of a volume of format 1, also after the keys were rotated", async () => {
    const name = "local.volume.bramble-4.apps.diary-data.20260102T030000Z.age";
    // As k3s-volumes.sh of commit 2ccd8a2 made it.
    const archive = await asRoot(
      "bramble-1",
      `cd "$(mktemp -d)"; chmod 777 .; echo archived >entries
      tar -C . --numeric-owner --xattrs --sparse -cf - . | age --encrypt --recipients-file /etc/bramble/snapshots/recipient | base64 -w 0`,
    );
    await asRoot(
      "bramble-4",
      `cd /var/lib/bramble-copies/store; echo ${archive} | base64 -d >${name}`,
    );
    const before = await keys();
    await command(
      "secrets",
      "rotate",
      "recoveryKey",
      "appBackupPassword",
      "--yes",
      "--reason",
      "a test",
    );
    assert.equal(new Set([...before, ...(await keys())]).size, 4);
    const moment = new Date().toISOString().slice(0, 19);
    assert.match(
      await command("apps", "restore", "diary", "--copy", name, "--yes"),
      /2026-01-02T03:00:00Z +restored/,
    );
    assert.equal(await inApp("diary", "cat /data/entries"), "archived");
    // What was restored is the newest backup now.
    await command("apps", "restore", "diary", "--copy", moment, "--yes");
    assert.match(await inApp("diary", "cat /data/entries"), /saved$/);
  });
});
