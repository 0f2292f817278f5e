import assert from "node:assert/strict";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { powerCut } from "../../../lab/hosts";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { diary, asSuperuser, guestbookPage, read, write } from "./support/diary";
import { deploy, asRoot, command, edit, lab, labIsUp, up } from "./support/lab";
import { evacuate, fillDiary, onlyOn, show } from "./support/drills";

describe("data that comes back by itself", () => {
  before(async () => {
    await labIsUp();
    // So that the drill loses all kinds of data at once.
    await onlyOn("bramble-2", async () => {
      await deploy({ diary });
      for (const node of ["bramble-1", "bramble-3", "bramble-4"]) await evacuate(node);
    });
    await fillDiary();
  });

  it("drill: the apps of a dead host, which kept backups too, run on the others", async () => {
    for (const app of ["guestbook", "diary", "radarr", "valkey"])
      await command("apps", "backup", app);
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
