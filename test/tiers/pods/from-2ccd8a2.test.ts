import assert from "node:assert/strict";
import { unpackaged } from "../../../lab/settings";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { inApp } from "./support/diary";
import {
  askGuestbook,
  asRoot,
  assertSettled,
  command,
  gatePassword,
  onlyMedia,
  up,
} from "./support/lab";
import { deployRelease, holders, keys, useThisCheckout } from "./support/release";

const release = "2ccd8a2";

const inRadarr = (script: string) => inApp("radarr", script, "media");

describe(`an update from commit ${release}`, () => {
  inTurn();
  before(async () => {
    // That release knows neither apps nor the values of charts.
    const known = { apps: undefined, platform: inShortLines(unpackaged) };
    await deployRelease(release, { ...known, ...onlyMedia("radarr") }, { workloads: "all" });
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

  it("replaces its own recovery file, and nothing of another key or stack", async () => {
    const inStore = (script: string) =>
      asRoot("bramble-2", `cd /var/lib/bramble-copies/store; ${script}`);
    await command("cluster", "backup", "--host", "bramble-1");
    assert.match(await inStore("cat local.recovery"), /^bramble-recovery format=3 /);
    await inStore(
      "sed -i 1s/owner=.*/owner=00000000/ local.recovery; touch local.etcd.bramble-1.00000000.{1900..1999}0101T000000Z.age",
    );
    const foreign = () => inStore("sha256sum local.recovery *.00000000.*");
    const before = await foreign();
    assert.match(
      await command("cluster", "backup", "--host", "bramble-1"),
      /the recovery file is local\.\w{8}\.recovery/,
    );
    assert.equal(await foreign(), before);
    await inStore("rm *.00000000.*");
  });
});
