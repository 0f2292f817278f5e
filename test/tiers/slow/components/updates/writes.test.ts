// Stories in which an update could lose writes. The model checks the data at the end of each.
import assert from "node:assert/strict";
import { shop } from "../../../../support/cluster/FakeStack";
import {
  client,
  failingMigration,
  groups,
  hungMigration,
  mailer,
  migration,
  network,
  store,
} from "../../../../support/cluster/groups";
import { withModel } from "../../../../support/cluster/Model";

const {
  "one app": alone,
  "a worker in its network": pair,
  "data without a backup": unsaved,
} = groups;

describe("the checkpoint of an earlier run", () => {
  it("stays unused when its slow version has served, and restarts during the next update", () =>
    withModel(alone("1"), async (model) => {
      await model.up(alone("tardy"), { killedAfter: 40 });
      await model.wait(80);
      await model.up(alone("tardy"));
      await model.wait(20);
      model.restart("shop");
      await model.wait(5);
      assert.equal((await model.up(alone("2", migration))).error, "");
    }));

  it("stays unused when its version has worked without being ready", () =>
    withModel(alone("1"), async (model) => {
      const { said } = await model.up(alone("unready"));
      assert.match(said, /did not pass its health check within 10 minutes[^]*^shop: left$/m);
      assert.equal((await model.up(alone("2", migration))).error, "");
    }));

  it("stays unused when old replicas have served beside a stuck version", () => {
    const scaled = (version: string, replicas: number) => alone(version, { volumes: {}, replicas });
    return withModel(scaled("1", 2), async (model) => {
      await model.up(scaled("stuck", 2), { killedAfter: 60 });
      await model.up(scaled("stuck", 1), { killedAfter: 60 });
      assert.equal((await model.up(scaled("2", 1))).error, "");
    });
  });

  it("stays unused when the client of a stuck database server has written files", () => {
    const apps = (version: string) => ({ store: store(version), shop: shop("1", client) });
    return withModel(apps("8.1"), async (model) => {
      await model.up(apps("stuck"));
      await model.wait(20);
      assert.equal((await model.up(apps("8.1"))).error, "");
    });
  });

  it("is named by the next run, and still brings back what its version has destroyed", () =>
    withModel(alone("1"), async (model) => {
      await model.up(alone("crash"), { killedAfter: 30 });
      await model.check();
      model.cluster.failing = /^restore/;
      const { said } = await model.up(alone("2", migration));
      assert.match(said, /last update of shop has never ended.*rollback shop --data/);
      model.cluster.failing = /^$/;
      await model.up(alone("2", migration));
      await model.check();
      await model.rollBack();
      await model.rollBack();
      assert.equal(model.cluster.contentOf("postgres-shop").writes[0], 1);
    }));

  it("is used only on request if commit 0916872 has left it open", () =>
    withModel(alone("1"), async (model) => {
      const { cluster } = model;
      await model.up(alone("2", migration));
      const { data = {} } = cluster.get("configmaps", "restorer", "before-update-shop") ?? {};
      const [{ time, backups, apps }] = JSON.parse(data["checkpoints"] ?? "") as [
        Record<string, unknown>,
      ];
      Object.assign(data, {
        checkpoints: "[]",
        update: JSON.stringify({ time, backups, apps, state: "tried" }),
      });
      const { said, error } = await model.up(alone("crash"));
      assert.match(said, /last update of shop has never ended/);
      assert.match(error, /is undone: shop is back at acme\/shop:2/);
      await model.check();
      assert.equal((await model.rollBack()).error, "");
      assert.deepEqual(cluster.serving("shop"), ["acme/shop:1 1"]);
    }));
});

describe("an undo", () => {
  it("goes on after a power cut during the restore of the volume", () =>
    withModel(alone("1"), async (model) => {
      const { cluster } = model;
      let isCut = false;
      cluster.loops.push(() => {
        if (isCut || cluster.contentOf("apps.shop-data").unfinished !== "restore") return;
        isCut = true;
        cluster.cutPower();
      });
      assert.match((await model.up(alone("crash"))).error, /The restorer finishes the undo/);
      await model.check();
      assert.deepEqual(cluster.serving("shop"), ["acme/shop:1 1"]);
    }));

  it("names the app that has the checkpoint if it is killed while a worker gets its files back", () =>
    withModel(pair("1"), async (model) => {
      const interrupted = { by: "kill", step: /^PUT .*configmaps\/mailer/ } as const;
      assert.equal((await model.up(pair("crash"), { interrupted })).error, "killed");
    }));

  it("takes no writes from a web app whose worker crashes", () =>
    withModel(pair("1"), async (model) => {
      const { error } = await model.up({ ...pair("1"), mailer: mailer("exit", network) });
      assert.match(error, /not undone, because mailer may have served/);
    }));

  it("stays possible after a rotation, because the worker waits for its web app", () => {
    const secrets = { KEY: "shopPassword" };
    const apps = { ...pair("1"), mailer: mailer("1", { ...network, secrets }) };
    return withModel(apps, async (model) => {
      const { cluster } = model;
      let [wasStopped, isEarly] = [false, false];
      cluster.loops.push(() => {
        const spec = cluster.get("deployments", "apps", "mailer")?.spec as { replicas: number };
        const isStopped = spec.replicas === 0;
        wasStopped ||= isStopped;
        isEarly ||= wasStopped && !isStopped && cluster.serving("shop").length === 0;
      });
      model.stack.password = "rotated";
      assert.equal((await model.up(apps)).error, "");
      assert.deepEqual({ wasStopped, isEarly }, { wasStopped: true, isEarly: false });
    });
  });

  it("does not run beside a worker that the failing run adds", () =>
    withModel(alone("1"), async (model) => {
      assert.match((await model.up(groups["a worker that is added"]("crash"))).error, /is undone/);
    }));

  it("follows a long `before` that fails, since no worker has started meanwhile", () =>
    withModel({ ...pair("1"), mailer: mailer("1", { port: 80 }) }, async (model) => {
      const apps = pair("3", { before: ["migrate", "30", "fail"] });
      assert.match(
        (await model.up({ ...apps, mailer: mailer("2", { port: 80 }) })).error,
        /is undone/,
      );
    }));

  it("does not start the earlier version on data without a backup", () =>
    withModel(unsaved("1"), async (model) => {
      assert.match(
        (await model.up(unsaved("crash"))).error,
        /not undone, because its data got no backup/,
      );
    }));

  it("has a backup of the volume, although the app restarts as the update begins", () =>
    withModel(alone("1"), async (model) => {
      model.restart("shop");
      await model.wait(2);
      assert.match((await model.up(alone("crash"))).error, /is undone/);
    }));
});

describe("a `before` that its run has left behind", () => {
  it("is named while it hangs, and ended by a rollback", () =>
    withModel(alone("1"), async (model) => {
      await model.up(alone("4", hungMigration), { killedAfter: 60 });
      assert.match((await model.up(alone("1"))).error, /Job apps\/shop-before has not ended/);
      assert.match((await model.rollBack()).said, /ending the migration in Job apps\/shop-before/);
      assert.deepEqual(model.cluster.serving("shop"), ["acme/shop:1 1"]);
    }));

  it("is undone if it fails while the laptop sleeps", () =>
    withModel(alone("1"), async (model) => {
      const interrupted = { by: "sleep", step: /^shop-before.* has started/ } as const;
      assert.match(
        (await model.up(alone("3", failingMigration), { interrupted })).error,
        /is undone/,
      );
    }));
});

describe("the removal of the last app with data", () => {
  it("makes a backup, although the stack file then needs none", () =>
    withModel(alone("1"), async (model) => {
      assert.match(
        (await model.up({})).said,
        /backup before the removal: apps.shop-data, postgres-shop/,
      );
    }));
});

describe("the verdicts of a run", () => {
  const other = (version: string) => ({ image: `acme/other:${version}`, port: 80 });
  const first = {
    shop: shop("1"),
    blog: other("1"),
    chat: other("1"),
    mail: other("1"),
    wiki: other("1"),
  };

  it("name each app that it changes, and a good update goes on beside the failures", () =>
    withModel(first, async (model) => {
      const apps = {
        ...first,
        shop: shop("2"),
        blog: other("typo"),
        chat: other("crash"),
        mail: other("late"),
      };
      const { said } = await model.up(apps);
      assert.deepEqual(said.match(/^\w+: [a-z ]+$/gm)?.sort(), [
        "blog: not begun",
        "chat: undone",
        "mail: left",
        "shop: updated",
      ]);
      assert.deepEqual(model.cluster.serving("shop"), ["acme/shop:2 2"]);
    }));
});

describe("the way back from a failed update", () => {
  it("is the checkpoint of the last one, if replicas have served through two", () => {
    const replicas = groups["replicas with an autoscaler"];
    return withModel(replicas("1"), async (model) => {
      await model.up(replicas("crash"));
      await model.wait(30);
      const { time } = model.cluster;
      assert.match((await model.up(replicas("crash"))).error, /its data stays/);
      const [, restored = ""] = /as of (\S+Z);/.exec((await model.rollBack()).said) ?? [];
      assert.ok(Date.parse(restored) >= Date.parse(time), restored);
    });
  });

  it("is taken if the migration of an app that the run adds has failed", () =>
    withModel(alone("1"), async (model) => {
      const apps = {
        shop: shop("2", { uses: ["postgres", "mailer"] }),
        mailer: mailer("1", { port: 80, ...failingMigration }),
      };
      assert.match((await model.up(apps)).error, /The update is undone: shop is back/);
    }));

  it("is left to the user if an unknown client may have written to the database server", () => {
    const others = {
      store: { ...store("8.1"), ...network },
      wiki: { image: "acme/wiki:1", ...network },
    };
    return withModel({ ...others, shop: shop("1", client) }, async (model) => {
      const { error } = await model.up({ ...others, shop: shop("crash", client) });
      assert.match(error, /not undone, because store may have served/);
    });
  });

  it("names the apps that the new version has had to start without", () =>
    withModel(pair("1"), async (model) => {
      assert.match((await model.up(pair("crash"))).error, /cannot start while mailer is stopped/);
    }));
});
