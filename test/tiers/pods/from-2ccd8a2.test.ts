import assert from "node:assert/strict";
import { unpackaged } from "../../../lab/settings";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { inApp } from "./support/diary";
import { askGuestbook, assertSettled, command, gatePassword, onlyMedia, up } from "./support/lab";
import { deployRelease, holders, keys, useThisCheckout } from "./support/release";

const release = "2ccd8a2";

const inRadarr = (script: string) => inApp("radarr", script, "media");

describe(`an update from commit ${release}`, () => {
  inTurn();
  before(async () => {
    // That release knows neither apps nor the values of charts.
    const known = { apps: undefined, platform: inShortLines(unpackaged) };
    await deployRelease(release, { ...known, ...onlyMedia("radarr") }, "all");
    await inRadarr("echo films >/config/precious");
  });

  it("replaces nothing that holds data or a key", async () => {
    const [held, known] = await Promise.all([holders(), keys()]);
    await useThisCheckout();
    await up();
    const now = await holders();
    for (const kind of ["RandomPassword", "PersistentVolume", "Release", "Command"])
      assert.match(held.join("\n"), new RegExp(`${kind} `));
    assert.deepEqual(
      held.filter((line) => !now.includes(line)),
      [],
    );
    assert.deepEqual(await keys(), known);
    assert.equal(await inRadarr("cat /config/precious"), "films");
  });

  it("leaves nothing to do for the next run", assertSettled);

  it("serves its app through Traefik", async () => {
    const password = await gatePassword();
    await eventually(
      () => askGuestbook(password, "--header", "Host: radarr.local.bramble.home.arpa"),
      (page) => /radarr[^]*200$/i.test(page),
    );
  });

  it("backs up and restores the volume of that release", async () => {
    await command("apps", "backup", "radarr");
    await inRadarr("echo spoilt >/config/precious");
    await command("apps", "restore", "radarr", "--yes");
    assert.equal(await inRadarr("cat /config/precious"), "films");
  });
});
