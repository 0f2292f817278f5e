import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { withFolder } from "../../support/folders";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { counter, counterUrl, counts, pods, withoutBackup } from "./support/counter";
import { inApp, loseVolume } from "./support/diary";
import { keepersAnswer } from "./support/drills";
import {
  answer,
  ask,
  callWhile,
  command,
  deploy,
  edit,
  labIsUp,
  pulumi,
  up,
  upWithPreview,
} from "./support/lab";

/** The error of a `pulumi up` that has to fail. */
const failedUp = () =>
  upWithPreview().then(
    (said) => assert.fail(`it has succeeded:\n${said}`),
    (error: unknown) => (error as Error).message,
  );

describe("a change of an app with data, when something fails", () => {
  inTurn();
  before(async () => {
    await labIsUp();
    await pulumi(["config", "set", "--secret", "counterPassword"], "first");
    await deploy({
      counter: { ...counter, files: { "/etc/word": "old" }, secrets: { OLD: "counterPassword" } },
    });
    await answer(counterUrl);
    assert.equal(await ask(`${counterUrl}write`), "1");
  });

  it("is refused for an image that does not exist, while the app keeps serving", async () => {
    const before = await pods();
    // Of any other registry, containerd would ask the original after the lab's mirror.
    edit({ "apps.counter.image": "10.77.0.1:5000/library/node:0.0.1" });
    assert.match(await failedUp(), /counter is not updated, and runs on: .*ImagePull/);
    assert.equal(await pods(), before);
    edit({ "apps.counter.image": counter.image });
  });

  it("is undone if the new version empties its data and crashes, with each acknowledged write", async () => {
    edit({
      "apps.counter.environment.VERSION": "crash",
      "apps.counter.files": inShortLines({ "/etc/word": "new" }),
      "apps.counter.secrets": inShortLines({ NEW: "counterPassword" }),
    });
    let said = "";
    const calls = await callWhile(
      `${counterUrl}write`,
      async () => (said = await failedUp()),
      5000,
    );
    const [files = 0, rows] = await counts();
    console.log(
      `${said.slice(said.lastIndexOf("Diagnostics:"))}\n${calls.answered + 1} writes acknowledged, ${files} in the volume, ${rows ?? 0} in the database; down for ${calls.longest} ms`,
    );
    assert.match(said, /if a new version cannot start, its app goes back/);
    assert.match(
      said,
      /exit code 3 \(Error\)[^]*the entries cannot be converted[^]*The update is undone: counter is back/,
    );
    assert.equal(await answer(counterUrl), "1");
    assert.equal(await inApp("counter", 'echo "$OLD $NEW"; cat /etc/word'), "first \nold");
    assert.ok(
      calls.answered > 0 && files > calls.answered,
      `${files} of ${calls.answered + 1} writes`,
    );
    assert.equal(rows, files);
  });

  it("is undone if its `before` fails", async () => {
    const before = await counts();
    edit({
      "apps.counter.environment.VERSION": "2",
      "apps.counter.before": inShortLines(["psql", "-c", "TRUNCATE entries", "-c", "wrong"]),
    });
    assert.match(
      await failedUp(),
      /counter-before does not start[^]*syntax error[^]*The update is undone/,
    );
    assert.equal(await answer(counterUrl), "1");
    assert.deepEqual(await counts(), before);
  });

  it("leaves only the new files and secrets once it works, and a backup from which a lost volume comes back", async () => {
    await ask(`${counterUrl}write`);
    const before = await counts();
    edit({ "apps.counter.before": undefined });
    await upWithPreview();
    assert.equal(
      await inApp("counter", 'echo "$VERSION $OLD $NEW"; cat /etc/word'),
      "2  first\nnew",
    );
    await loseVolume("counter-data", "apps", "counter");
    assert.deepEqual(await eventually(counts), before);
  });

  it("has that backup in the list, from which a file can be downloaded", async () => {
    const [listed, before] = [await command("apps", "backups", "counter"), await pods()];
    console.log(listed);
    const [, id = ""] =
      /volume counter-data +(\w+) +\S+ +before update +[^-\s]\S* +[\d.]+ \w+ +bramble-\d, bramble-\d/.exec(
        listed,
      ) ?? assert.fail(listed);
    const fetched = await withFolder(async (to) => {
      await command(
        "apps",
        "restore",
        "counter",
        "--copy",
        id,
        "--to",
        to,
        "--path",
        "/data/entries",
      );
      return readFileSync(join(to, "counter-data", "entries"), "utf8");
    });
    assert.equal(fetched.length, (await counts())[0]);
    assert.equal(await pods(), before);
  });

  it("does not begin if its backup fails, and neither does a destroy", async () => {
    const resources = async () => (await pulumi(["stack", "export"])).match(/"urn": .*/g)?.sort();
    const before = [await pods(), await resources()];
    await keepersAnswer("000");
    edit({ "apps.counter.environment.VERSION": "bad" });
    await assert.rejects(
      up(),
      /counter is not updated, .*Permission denied[^]*BRAMBLE_SKIP_BACKUP/,
    );
    assert.equal(await pods(), before[0]);
    await assert.rejects(pulumi(["destroy", "--yes", "--skip-preview"]), /Nothing is destroyed/);
    assert.deepEqual(await resources(), before[1]);
    await keepersAnswer("644");
    assert.equal(await answer(counterUrl), "2");
  });

  it("goes ahead without a backup on request", async () => {
    edit({ "apps.counter.environment.VERSION": "3" });
    await keepersAnswer("000");
    assert.match(await withoutBackup(up), /no backup of counter before this change/);
    await keepersAnswer("644");
    assert.equal(await answer(counterUrl), "3");
  });
});
