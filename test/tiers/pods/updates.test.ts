import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { images } from "../../../catalogue/images";
import { labImages } from "../../../lab/images/images";
import { storeImages } from "../../../lab/images/registry";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { withFolder } from "../../support/folders";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { counter, counterUrl, counts, pods, rollBack, withoutBackup } from "./support/counter";
import { inApp, loseVolume } from "./support/diary";
import { keepersAnswer } from "./support/drills";
import {
  answer,
  ask,
  callWhile,
  command,
  deploy,
  destroy,
  edit,
  kubectl,
  lab,
  onlyMedia,
  pulumi,
  server,
  up,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const sharing = { ...counter, address: undefined, database: { name: "shared" } };
const apps = {
  counter: { ...counter, files: { "/etc/word": "old" }, secrets: { OLD: "counterPassword" } },
  scaled: { ...sharing, volumes: {}, replicas: { min: 1, max: 2 } },
  yearly: { ...sharing, volumes: {}, port: undefined, schedule: "0 0 29 2 *" },
  bystander: sharing,
  sleeper: server("1", { volumes: { "/data": { size: "1Gi" } } }),
};

/** The version of each app that shares the database, and whether it runs. */
const states = () =>
  kubectl(
    `get -n apps deployment/scaled deployment/bystander cronjob/yearly -o 'jsonpath={range .items[*]}{..env[?(@.name=="VERSION")].value}:{.spec.replicas}{.spec.suspend} {end}'`,
  );

const writeShared = () =>
  inApp("bystander", 'echo >>/data/entries; psql -c "INSERT INTO entries DEFAULT VALUES"');

// One run changes several apps, since runs take the time. The variants are in
// the slot `stories`, on a fake cluster.
describe("a change of apps with data", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await pulumi(["config", "set", "--secret", "counterPassword"], "first");
    edit(onlyMedia("radarr"));
    await deploy(apps);
    await answer(counterUrl);
    await writeShared();
    await inApp("radarr", "echo films >/config/entries", "media");
  });

  describe("that starts, but is bad,", () => {
    let acknowledged: number;

    it("is announced by the preview, which stops nothing", async () => {
      const before = await pods();
      edit({
        "apps.counter.environment.VERSION": "bad",
        "apps.scaled.environment.VERSION": "2",
        "apps.yearly.environment.VERSION": "2",
        "media.apps.radarr.environment.NEW": "yes",
      });
      const shown = await pulumi(["preview"]);
      assert.match(
        shown,
        /backup before the update: apps.counter-data, postgres-counter; this briefly stops counter/,
      );
      assert.match(shown, /backup before the update: radarr;/);
      assert.match(shown, /this briefly stops bystander, scaled, yearly/);
      assert.doesNotMatch(shown, /stops guestbook/);
      assert.equal(await pods(), before);
    });

    it("starts all apps of a database again, also with an autoscaler or a schedule", async () => {
      ({ answered: acknowledged } = await callWhile(`${counterUrl}write`, up, 5000));
      assert.equal(await states(), "2:1 1:1 2:false");
    });

    it("is rolled back with each write that the old version has acknowledged", async () => {
      assert.deepEqual(await counts(), [0, 0]);
      await rollBack("counter");
      assert.equal(await answer(counterUrl), "1");
      const [files = 0, rows] = await counts();
      assert.ok(acknowledged > 0 && files >= acknowledged, `${files} of ${acknowledged} writes`);
      assert.equal(rows, files);
      await assert.rejects(rollBack("counter"), /has no backup from before an update/);
    });

    it("is rolled back for all apps of a database, to one moment of all their data", async () => {
      await writeShared();
      await rollBack("yearly");
      assert.equal(await states(), "1:1 1:1 1:false");
      assert.equal(
        await inApp("bystander", 'wc -l </data/entries; psql -tAc "SELECT count(*) FROM entries"'),
        "1\n1",
      );
    });

    it("is rolled back for a media app too", async () => {
      await inApp("radarr", "echo damaged >/config/entries", "media");
      await rollBack("radarr");
      assert.equal(await inApp("radarr", "cat /config/entries; echo $NEW", "media"), "films");
    });

    it("is deployed again only for the app that gets its version back in the stack file", async () => {
      const before = await pods();
      edit({ "apps.scaled.environment.VERSION": "2" });
      const said = await up();
      assert.match(said, /Deployment apps\/scaled is not what runs/);
      assert.equal(await states(), "2:1 1:1 1:false");
      assert.doesNotMatch(said, /backup before .*(counter|radarr)/);
      assert.equal(await inApp("radarr", "cat /config/entries; echo $NEW", "media"), "films");
      assert.equal(await pods(), before);
    });
  });

  describe("whose backup fails", () => {
    it("does not begin, and neither does a destroy", async () => {
      const resources = async () => (await pulumi(["stack", "export"])).match(/"urn": .*/g)?.sort();
      const before = await pods();
      await keepersAnswer("000");
      edit({
        "apps.counter.environment.VERSION": "2",
        "apps.counter.files": inShortLines({ "/etc/word": "new" }),
        "apps.counter.secrets": inShortLines({ NEW: "counterPassword" }),
      });
      await assert.rejects(
        up(),
        /counter is not updated, .*Permission denied[^]*BRAMBLE_SKIP_BACKUP/,
      );
      assert.equal(await pods(), before);
      const deployed = await resources();
      await assert.rejects(destroy(), /Nothing is destroyed/);
      assert.deepEqual(await resources(), deployed);
      assert.equal(await answer(counterUrl), "1");
    });

    it("goes ahead without a backup on request, and leaves only the new files and secrets", async () => {
      assert.match(await withoutBackup(up), /no backup of counter before this change/);
      await keepersAnswer("644");
      assert.equal(await answer(counterUrl), "2");
      assert.equal(await inApp("counter", 'echo "$OLD,$NEW"; cat /etc/word'), ",first\nnew");
    });
  });

  describe("that works", () => {
    it("leaves a backup from which a lost volume comes back", async () => {
      await ask(`${counterUrl}write`);
      await inApp("sleeper", "echo kept >/data/entry");
      const before = await counts();
      edit({ "apps.counter.environment.VERSION": "3", "apps.sleeper.enabled": false });
      assert.match(await up(), /backup before the removal: apps.sleeper-data/);
      assert.equal(await answer(counterUrl), "3");
      await loseVolume("counter-data", "apps", "counter");
      assert.deepEqual(await eventually(counts), before);
    });

    it("has that backup in the list, from which a file can be downloaded", async () => {
      const [listed, before] = [await command("apps", "backups", "counter"), await pods()];
      const [, id = ""] =
        /volume counter-data +(\w+) +\S+ +before update +[^-\s]\S* +[\d.]+ \w+ +bramble-\d, bramble-\d/.exec(
          listed,
        ) ?? assert.fail(listed);
      const fetched = await withFolder(async (to) => {
        const which = ["--copy", id, "--to", to, "--path", "/data/entries"];
        await command("apps", "restore", "counter", ...which);
        return readFileSync(join(to, "counter-data", "entries"), "utf8");
      });
      assert.equal(fetched.length, (await counts())[0]);
      assert.equal(await pods(), before);
    });

    it("has stopped the app that it disables, which is still backed up", async () => {
      assert.equal(await kubectl("get pods -n apps -l app.kubernetes.io/name=sleeper -o name"), "");
      assert.match(await command("apps", "list"), /^sleeper +disabled/m);
      assert.match(await command("apps", "backup", "sleeper"), /sleeper-data: backed up$/m);
    });

    it("backs up an app that it removes, and all apps of a server that gets another image", async () => {
      const image = labImages.find(({ replaces }) => replaces === images.postgres) ?? assert.fail();
      const tag = images.postgres.tag.replace(/\.\d+/, ".99");
      await storeImages(lab, [{ ...image, replaces: { ...images.postgres, tag } }]);
      edit({ "apps.counter": undefined, "services.postgres.version": tag });
      await pulumi(["config", "rm", "counterPassword"]);
      const said = await up();
      assert.match(said, /backup before the removal: apps.counter-data, postgres-counter/);
      assert.match(said, /backup before the update of postgres: postgres-guestbook/);
      assert.match(
        await kubectl(
          "get configmap -n restorer before-update-bystander -o jsonpath={.data.checkpoints}",
        ),
        /"postgres-shared":\d+/,
      );
      assert.equal(await states(), "2:1 1:1 1:false");
    });
  });
});
