import assert from "node:assert/strict";
import { powerCut } from "../../../lab/hosts";
import { storeImages } from "../../../lab/images/registry";
import { rowOf } from "./support/agents";
import { show } from "./support/drills";
import { miniflux, radicale, syncthing } from "./support/homelab/clients";
import { homelabImages } from "./support/homelab/images";
import {
  apps,
  assertAllHave,
  doomed,
  first,
  moveIn,
  online,
  write,
} from "./support/homelab/moveIn";
import { command, edit, kubectl, lab, up } from "./support/lab";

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

  it("stays so after the next up, which brings it back on other hosts since its host has died", async () => {
    await write("again");
    for (const app of apps) await command("apps", "backup", app);
    const there = await kubectl(
      `get pods --all-namespaces --output name --field-selector spec.nodeName=${doomed},status.phase=Running`,
    );
    for (const name of ["postgres", "radicale", "syncthing"])
      assert.ok(there.includes(`pod/${name}-`), there);
    // These may have moved there with the database server.
    for (const app of ["guestbook", "valkey"]) await command("apps", "backup", app);
    await powerCut(lab, doomed);
    edit({ [`${rowOf(doomed)}.state`]: "gone" });
    show(await up());
    await write("moved");
    await assertAllHave("first", "latest", "again", "moved");
  });
});
