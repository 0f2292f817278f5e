import assert from "node:assert/strict";
import { inTurn } from "../support/order";
import { counter, counterUrl, counts, pods, rollBack } from "./support/counter";
import { inApp, placeOf } from "./support/diary";
import {
  answer,
  asRoot,
  callWhile,
  deploy,
  edit,
  labIsUp,
  pulumi,
  up,
  upWithPreview,
  writeApps,
} from "./support/lab";

describe("a change of an app with data", () => {
  inTurn();
  before(async () => {
    await labIsUp();
    await deploy({ counter });
    await answer(counterUrl);
    await inApp("radarr", "echo films >/config/entries", "media");
  });

  it("is announced by the preview, which stops nothing", async () => {
    const before = await pods();
    edit({ "apps.counter.environment.VERSION": "bad", "media.apps.radarr.environment.NEW": "yes" });
    const shown = await pulumi(["preview"]);
    assert.match(
      shown,
      /backup before the update: apps.counter-data, postgres-counter; this briefly stops counter/,
    );
    assert.match(shown, /backup before the update: radarr;/);
    assert.doesNotMatch(shown, /stops guestbook/);
    assert.equal(await pods(), before);
  });

  it("is rolled back with each write that the old version has acknowledged", async () => {
    const { answered } = await callWhile(`${counterUrl}write`, up, 5000);
    assert.deepEqual(await counts(), [0, 0]);
    await rollBack("counter");
    assert.equal(await answer(counterUrl), "1");
    const [files = 0, rows] = await counts();
    assert.ok(answered > 0 && files >= answered, `${files} of ${answered} writes`);
    assert.equal(rows, files);
    await assert.rejects(rollBack("counter"), /has no backup from before an update/);
  });

  it("is deployed again if the stack file gets that version back", async () => {
    edit({ "apps.counter.environment.VERSION": "bad" });
    assert.match(await upWithPreview(), /Deployment apps\/counter is not what runs/);
    assert.equal(await answer(counterUrl), "bad");
    await rollBack("counter");
  });

  it("is rolled back for a media app too, and the next run leaves both alone", async () => {
    await inApp("radarr", "echo damaged >/config/entries", "media");
    await rollBack("radarr");
    const before = await pods();
    assert.doesNotMatch(await upWithPreview(), /backup before/);
    assert.equal(await inApp("radarr", "cat /config/entries; echo $NEW", "media"), "films");
    assert.equal(await pods(), before);
  });

  it("has a last backup when the app is removed, from which it comes back", async () => {
    await inApp("counter", "echo last >/data/word");
    const { node, folder } = await placeOf("counter-data");
    assert.match(folder, /_apps_counter-data$/);
    writeApps({});
    assert.match(await up(), /backup before the removal: apps.counter-data, postgres-counter/);
    await asRoot(node, `find ${folder} -mindepth 1 -delete`);
    await deploy({ counter });
    assert.equal(await inApp("counter", "cat /data/word"), "last");
  });
});
