import assert from "node:assert/strict";
import { storeImages } from "../../../lab/images/registry";
import { miniflux, radicale, syncthing } from "./support/homelab/clients";
import { homelabImages } from "./support/homelab/images";
import { apps, assertAllHave, first, moveIn, online, write } from "./support/homelab/moveIn";
import { command, edit, lab, up } from "./support/lab";

describe("a homelab of Miniflux, Radicale and Syncthing", () => {
  moveIn();

  it("finds new versions, of which two convert their data, and one destroys it and is undone", async () => {
    await storeImages(lab, homelabImages.later);
    for (const app of apps) await online("apps", "update", app, "--yes", "--major");
    await write("latest");
    await assert.rejects(
      up(),
      /the calendars could not be converted[^]*The update is undone: radicale/,
    );

    assert.deepEqual(await miniflux.shownKeys(), []);
    assert.deepEqual(await syncthing.identity(), { ...first.device, version: "v2.0.15" });
    assert.deepEqual(await radicale.read(), ["first", "latest"]);
    for (const client of [miniflux, syncthing]) await client.write("undone");
  });

  it("is rolled back to the old versions, with the last write before the update", async () => {
    edit({ "apps.radicale.image": first.images[apps.indexOf("radicale")] });
    for (const app of ["miniflux", "syncthing"])
      await command("apps", "rollback", app, "--data", "--yes");
    await assertAllHave("first", "latest");
  });
});
