import assert from "node:assert/strict";
import { inShortLines } from "../../../../operations/lib/stackFile/edit";
import { inTurn } from "../../support/order";
import { diary, read, write } from "./diary";
import { assertSettled, command, onlyMedia } from "./lab";
import { assertUpdatesInPlace, deployRelease } from "./release";

/** Deploys a release with data and backups, and updates it to this checkout. */
export function describeUpdateFrom(release: string): void {
  describe(`an update from commit ${release}`, () => {
    inTurn();
    before(async () => {
      await deployRelease(release, { ...onlyMedia("radarr"), "apps.diary": inShortLines(diary) });
      await write("released");
      for (const name of ["diary", "radarr"]) await command("apps", "backup", name);
    });

    it("replaces nothing and restarts no app", assertUpdatesInPlace);

    it("has no second diff", assertSettled);

    it("restores the volumes and the database from backups of that release", async () => {
      const before = await read();
      await write("spoilt");
      for (const name of ["diary", "radarr"]) await command("apps", "restore", name, "--yes");
      // Valkey is shared, and not part of an app's backup.
      assert.deepEqual(await read(), { ...before, valkey: "released\nspoilt" });
    });
  });
}
