import assert from "node:assert/strict";
import { images } from "../../../catalogue/images";
import { labImages } from "../../../lab/images/images";
import { storeImages } from "../../../lab/images/registry";
import { inTurn } from "../support/order";
import { counter } from "./support/counter";
import { inApp } from "./support/diary";
import { command, deploy, edit, kubectl, lab, labIsUp, up } from "./support/lab";

const sharing = { ...counter, address: undefined, database: { name: "counter" } };
const apps = {
  counter: sharing,
  scaled: { ...sharing, volumes: {}, replicas: { min: 1, max: 2 } },
  yearly: { ...sharing, volumes: {}, port: undefined, schedule: "0 0 29 2 *" },
  bystander: sharing,
};

/** The version of each app, and whether it runs. */
const states = () =>
  kubectl(
    `get -n apps deployment/counter deployment/scaled deployment/bystander cronjob/yearly -o 'jsonpath={range .items[*]}{..env[?(@.name=="VERSION")].value}:{.spec.replicas}{.spec.suspend} {end}'`,
  );

const write = () =>
  inApp("bystander", 'echo >>/data/entries; psql -c "INSERT INTO entries DEFAULT VALUES"');

describe("an update of apps that share a database", () => {
  inTurn();
  before(async () => {
    await labIsUp();
    await deploy(apps);
    await write();
  });

  it("starts all of them again, also with an autoscaler or a schedule", async () => {
    for (const app of ["counter", "scaled", "yearly"])
      edit({ [`apps.${app}.environment.VERSION`]: "2" });
    assert.match(await up(), /this briefly stops bystander, counter, scaled, yearly/);
    assert.equal(await states(), "2:1 2:1 1:1 2:false");
  });

  it("is rolled back for all that it has changed, to one moment of all their data", async () => {
    await write();
    await command("apps", "rollback", "yearly", "--data", "--yes");
    assert.equal(await states(), "1:1 1:1 1:1 1:false");
    assert.equal(
      await inApp("bystander", 'wc -l </data/entries; psql -tAc "SELECT count(*) FROM entries"'),
      "1\n1",
    );
  });

  it("stops none of them for an image that a rolling update cannot get", async () => {
    const pods = () => kubectl("get pods -n apps --selector pod-template-hash -o name");
    const before = await pods();
    // Of any other registry, containerd would ask the original after the lab's mirror.
    edit({ "apps.scaled.image": "10.77.0.1:5000/library/node:0.0.1" });
    await assert.rejects(up(), /scaled is not updated, and runs on: .*ImagePull/);
    assert.equal(await pods(), before);
    edit({ "apps.scaled.image": counter.image });
  });

  it("refuses another major version of their server, before any app changes", async () => {
    edit({
      "services.postgres.version": "99.1-minimal-trixie",
      "apps.counter.environment.VERSION": "3",
    });
    await assert.rejects(up(), /services.postgres.version: PostgreSQL 99 cannot open the data/);
    assert.equal(await states(), "1:1 1:1 1:1 1:false");
    edit({ "apps.counter.environment.VERSION": "1" });
  });

  it("backs them up before their server gets another image", async () => {
    const image = labImages.find(({ replaces }) => replaces === images.postgres) ?? assert.fail();
    const tag = images.postgres.tag.replace(/\.\d+/, ".99");
    await storeImages(lab, [{ ...image, replaces: { ...images.postgres, tag } }]);
    edit({ "services.postgres.version": tag });
    assert.match(await up(), /backup before the update of postgres: postgres-guestbook/);
    assert.match(
      await kubectl(
        "get configmap -n restorer before-update-bystander -o jsonpath={.data.checkpoints}",
      ),
      /"postgres-counter":\d+/,
    );
    assert.equal(await states(), "1:1 1:1 1:1 1:false");
  });
});
