import assert from "node:assert/strict";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { inTurn } from "../support/order";
import { diary, inApp, read, write } from "./support/diary";
import { assertEdited, editFields, unedited } from "./support/fieldEdits";
import { assertSettled, command, edit, onlyMedia, pulumi, up } from "./support/lab";
import { assertUpdatesInPlace, deployRelease } from "./support/release";

const release = "16f079b";

describe(`an update from commit ${release}`, () => {
  inTurn();
  before(async () => {
    await deployRelease(release, {
      ...onlyMedia("radarr", "lidarr"),
      "apps.diary": inShortLines(diary),
      "apps.early": inShortLines(unedited("early")),
    });
    await inApp("lidarr", "echo records >/config/precious", "media");
    edit({ "media.apps.lidarr.enabled": false });
    await up();
    await write("released");
    await command("apps", "backup", "radarr");
  });

  it("is needed for edits: with that release, the provider creates and refuses as 4.29 does", async () => {
    edit({ "media.apps.lidarr.enabled": true });
    // A preview only says so; a run fails.
    assert.match(
      await pulumi(["preview"]),
      /creation failed: .*"media-configs-lidarr" already exists/,
    );
    edit({ "media.apps.lidarr.enabled": false });
    editFields("early");
    await assert.rejects(pulumi(["preview"]), /Duplicate value: "http"/);
  });

  it("takes those edits in the same run, with nothing replaced and no other app restarted", async () => {
    edit({ "media.apps.lidarr.enabled": true });
    await assertUpdatesInPlace();
    await assertEdited("early");
    assert.equal(await inApp("lidarr", "cat /config/precious", "media"), "records");
  });

  it("has no second diff", assertSettled);

  it("restores a backup of that release", async () => {
    const before = await read();
    await inApp("radarr", "echo spoilt >>/config/entries", "media");
    await command("apps", "restore", "radarr", "--yes");
    assert.deepEqual(await read(), before);
  });
});
