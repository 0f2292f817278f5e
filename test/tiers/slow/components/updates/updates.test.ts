import assert from "node:assert/strict";
import { backedUp, from, shop, tags, worker } from "../../../../support/cluster/FakeStack";
import { assertWhole, only } from "../../../../support/cluster/versions";
import { rollBack } from "../../../../../operations/apps/rollback";
import { rollBackData } from "../../../../../operations/apps/rollbackData";
import type { RunningApp } from "../../../../../operations/apps/findApp";

const agreed = () => Promise.resolve(true);
const withData = (app: RunningApp) => rollBackData(app, agreed);
const noUndo = { ops: { ...backedUp, undoFailedUpdates: false } };

describe("an update whose version cannot start", () => {
  it(
    "is undone when its `before` fails, also if nothing else has changed",
    from(only("1"), async (stack) => {
      const { error } = await stack.up(only("1", { before: ["migrate", "2", "fail"] }));
      assert.match(
        error,
        /shop-before does not start[^]*the migration has failed[^]*The update is undone/,
      );
      assertWhole(stack, "1");
    }),
  );

  it(
    "runs `before` again at the next try, since the data is from before it",
    from(only("1"), async (stack) => {
      await stack.up(only("crash", { before: ["migrate", "2"] }));
      await stack.up();
      assert.equal(stack.cluster.done.filter((one) => one === "before acme/shop:crash").length, 2);
      assertWhole(stack, "1");
    }),
  );

  it(
    "keeps the apps that share its data stopped, so that none of their writes is lost",
    from({ apps: { shop: shop("1"), worker } }, async (stack) => {
      const { cluster } = stack;
      let wasBeside = false;
      cluster.loops.push(
        () =>
          (wasBeside ||=
            cluster.contentOf("postgres-shop").writes.length === 0 &&
            cluster.serving("worker").length > 0),
      );
      assert.match((await stack.up({ apps: { shop: shop("crash"), worker } })).error, /is undone/);
      assertWhole(stack, "1");
      assert.deepEqual([wasBeside, cluster.serving("worker")], [false, ["acme/worker:1"]]);
    }),
  );

  it(
    "is undone without a restore for an app without data",
    from(only("1", { uses: [], volumes: {} }), async (stack) => {
      const { error } = await stack.up(only("crash", { uses: [], volumes: {} }));
      assert.match(error, /is undone: shop is back at acme\/shop:1\.\n/);
      assertWhole(stack, "1", []);
    }),
  );

  it(
    "keeps the writes of replicas that have served meanwhile",
    from(only("1", { volumes: {}, replicas: 2 }), async (stack) => {
      const { error } = await stack.up(
        only("2", {
          volumes: {},
          replicas: 2,
          sidecars: {},
          patch: {
            containers: [
              {
                name: "shop",
                env: [{ name: "X", valueFrom: { secretKeyRef: { name: "none", key: "x" } } }],
              },
            ],
          },
        }),
      );
      assert.match(
        error,
        /is undone[^]*its data stays\. To put that back too: bramble apps rollback shop --data/,
      );
      assertWhole(stack, "1", ["postgres-shop"]);
    }),
  );

  it(
    "stays stopped while its data cannot be restored, and is undone by the restorer then",
    from(only("1"), async (stack) => {
      stack.cluster.failing = /^restore apps/;
      const { error } = await stack.up(only("crash"));
      assert.match(
        error,
        /restorer finishes the undo: .*apps.shop-data: the destination cannot be read/,
      );
      await stack.cluster.run(() => false, 200);
      assert.deepEqual(stack.cluster.serving("shop"), []);
      stack.cluster.failing = /^$/;
      await stack.settle();
      assertWhole(stack, "1");
    }),
  );

  it(
    "is announced by a preview, which writes nothing",
    from(only("1"), async (stack) => {
      const { said, process } = await stack.up(only("2"), {}, true);
      assert.match(said, /^shop: the update stops shop. A crash would be undone with its data$/m);
      assert.deepEqual(process.writes, []);
    }),
  );
});

describe("a new canary", () => {
  const shop = { image: "acme/shop:1", port: 80, health: "/", host: "shop" };

  it(
    "is not announced as an update whose crash would stay",
    from({ apps: { shop } }, async (stack) => {
      const canary = { image: "acme/shop:2", percent: 10 };
      const { said } = await stack.up({ apps: { shop: { ...shop, canary } } }, {}, true);
      assert.doesNotMatch(said, /crash/);
      assert.match(said, /^shop: the canary runs beside the old version\. .*apps\.shop\.canary$/m);
    }),
  );
});

describe("an update that is never undone unasked", () => {
  it(
    "has a migration of 40 minutes, or a start of five",
    from(only("1"), async (stack) => {
      assert.equal((await stack.up(only("slow", { before: ["migrate", "2400"] }))).error, "");
      assertWhole(stack, "slow");
    }),
  );

  it(
    "is not ready when the wait ends",
    from(only("1"), async (stack) => {
      const { error } = await stack.up(only("stuck"));
      assert.match(
        error,
        /not undone, because the new version may still start\. [^]*shop is at acme\/shop:stuck[^]*bramble apps rollback shop --data/,
      );
      assert.ok(!stack.cluster.done.some((one) => one.startsWith("restore")));
    }),
  );

  it(
    "has been ready before it crashed",
    from(only("1"), async (stack) => {
      assert.match(
        (await stack.up(only("late"))).error,
        /not undone, because shop may have served meanwhile/,
      );
      assert.match((await stack.up()).error, /^(?![^]*is undone)apps\/shop does not start/);
      assert.ok(!stack.cluster.done.some((one) => one.startsWith("restore")));
    }),
  );

  it(
    "is in a stack that has turned it off, where failed tries keep the way back",
    from(only("1"), async (stack) => {
      for (const tries of [1, 2, 3, 4, 5, 6, 7]) {
        const { error } = await stack.up({
          ...only("crash", { environment: { TRY: tries } }),
          ...noUndo,
        });
        assert.match(error, /not undone, because ops.undoFailedUpdates is false/);
      }
      // The last try has a checkpoint of its own, with the version of the try before it.
      assert.match((await stack.command("shop", withData)).error, /shop does not start/);
      assert.equal((await stack.command("shop", withData)).error, "");
      assertWhole(stack, "1");
    }),
  );

  it(
    "has a failed `before` there, after which the earlier version starts only on request, with its files",
    from(only("1"), async (stack) => {
      await stack.up({ ...only("2", { before: ["migrate", "2", "fail"] }), ...noUndo });
      await stack.cluster.run(() => false, 400);
      assert.match(
        (await stack.up(only("1"))).error,
        /^shop stays stopped, because the migration in Job apps\/shop-before has failed.*\n→ .*rollback shop --data$/,
      );
      assert.deepEqual(stack.cluster.serving("shop"), []);
      assert.equal((await stack.command("shop", (app) => rollBack(app, agreed))).error, "");
      await stack.settle();
      assert.deepEqual(
        stack.cluster.faults.splice(0),
        tags.map(() => "shop has started on the data of an unfinished migration"),
      );
      assert.deepEqual(stack.cluster.serving("shop"), ["acme/shop:1 1"]);
    }),
  );
});

describe("the beginning of an update", () => {
  for (const [what, file] of [
    ["its image", only("typo")],
    ["the first of two images", only("typo", { sidecars: { vpn: { image: "acme/vpn:1" } } })],
    ["the image of a sidecar", only("2", { sidecars: { vpn: { image: "acme/vpn:typo" } } })],
    [
      "the image of an app that shares its data",
      { apps: { shop: shop("2"), worker: { ...worker, image: "acme/worker:typo" } } },
    ],
  ] as const) {
    it(
      `refuses a typo in ${what}, and stops and changes nothing`,
      from({ apps: { shop: shop("1"), worker } }, async (stack) => {
        const { error, process } = await stack.up({ apps: { worker, ...file.apps } });
        assert.match(error, /is not updated, and runs on: .*typo: not found\n→ check name and tag/);
        assert.deepEqual(
          process.writes.filter((one) => /deployments|configmaps|secrets/.test(one)),
          [],
        );
        assert.equal((await stack.up({ apps: { shop: shop("2"), worker } })).error, "");
        assert.equal((await stack.command("shop", withData)).error, "");
        assert.deepEqual(stack.cluster.serving("shop"), ["acme/shop:1 1"]);
      }),
    );
  }

  it(
    "tells the restorer of its backup, which recovery then takes",
    from(only("1"), async (stack) => {
      await stack.up(only("2"));
      for (const tag of tags)
        assert.match(
          stack.cluster.ledger.data?.[`made.${tag}`] ?? "",
          new RegExp(`"generation":${stack.cluster.newest(tag)?.generation ?? ""}`),
        );
    }),
  );

  for (const hostDiesAfter of [0, 3, 8]) {
    it(
      `names a host that dies after ${hostDiesAfter} s within a minute`,
      from(only("1"), async (stack) => {
        const { error, seconds } = await stack.up(only("2"), { hostDiesAfter });
        assert.match(error, /its host pi-2 is down\. Start it/);
        assert.ok(seconds < hostDiesAfter + 60, `${seconds} s`);
        await stack.settle();
        assertWhole(stack, "1");
      }),
    );
  }

  it(
    "names a host that dies while the new version starts, and undoes nothing",
    from(only("1"), async (stack) => {
      const { error } = await stack.up(only("slow"), { hostDiesAfter: 30 });
      assert.match(
        error,
        /its host pi-2 is down[^]*not undone, because the new version may still start/,
      );
    }),
  );

  it(
    "waits for a scheduled job while the other apps serve",
    from(
      { apps: { shop: shop("1"), report: { ...worker, port: undefined, schedule: "0 3 * * *" } } },
      async (stack) => {
        const { cluster } = stack;
        const metadata = {
          name: "report-1",
          namespace: "apps",
          labels: { "app.kubernetes.io/name": "report" },
        };
        const pod = cluster.put("pods", {
          metadata,
          spec: { containers: [] },
          status: { phase: "Running" },
        });
        const [end, before] = [cluster.second + 1000, cluster.acknowledged.length];
        cluster.loops.push(
          () => (pod.status.phase = cluster.second < end ? "Running" : "Succeeded"),
        );
        const { error, said } = await stack.up({
          apps: { ...(stack.file["apps"] as object), shop: shop("2") },
        });
        assert.equal(error, "");
        assert.match(said, /waiting for the jobs of report, shop/);
        assert.ok(cluster.acknowledged.length >= before + 1000);
      },
    ),
  );

  it(
    "restores no checkpoint of a killed run, and names it with the way back",
    from(only("1"), async (stack) => {
      const { cluster } = stack;
      const ended = stack.up(only("crash"));
      cluster.loops.push(() => {
        if (cluster.contentOf("postgres-shop").writes.length === 0) stack.kill();
      });
      assert.equal((await ended).error, "killed");
      cluster.loops.splice(1, 1);
      await stack.settle();
      const { error, said } = await stack.up();
      assert.match(
        said,
        /last update of shop has never ended.* is 1 min old.*rollback shop --data/,
      );
      assert.match(error, /not undone, because this run has not changed the pod/);
      assert.ok(!cluster.done.some((one) => one.startsWith("restore")));
      assert.equal((await stack.command("shop", withData)).error, "");
      assertWhole(stack, "1");
    }),
  );
});

describe("the image of a database server", () => {
  const vector = { ...worker, database: { extensions: ["vector"] } };

  it(
    "needs no backup of a database that does not exist yet",
    from(only("1"), async (stack) => {
      stack.cluster.failing = /postgres-search/;
      assert.equal((await stack.up({ apps: { shop: shop("1"), search: vector } })).error, "");
      assert.ok(stack.cluster.done.includes("checkpoint postgres-shop"));
      assertWhole(stack, "1");
    }),
  );

  it(
    "pauses Argo CD for the backup of its apps",
    from(only("1"), async (stack) => {
      const syncPolicy = { automated: { selfHeal: true } };
      const application = stack.deliverByArgoCd("shop", syncPolicy);
      const services = { postgres: { version: "18.99-minimal-trixie" } };
      assert.equal((await stack.up({ ...stack.file, services })).error, "");
      assert.ok(stack.cluster.done.includes("checkpoint postgres-shop"));
      assert.deepEqual(application(), syncPolicy);
    }),
  );
});

describe("a typo in the image of a database server", () => {
  const store = (tag: string) => ({
    image: `mongo:${tag}`,
    dump: "mongodb",
    port: 27017,
    volumes: { "/data/db": { size: "1Gi" } },
  });
  const apps = { shop: shop("1"), store: store("8.0") };
  for (const [server, file] of [
    ["Bramble's", { apps, services: { postgres: { version: "18.9-typo" } } }],
    ["an app's", { apps: { ...apps, store: store("typo") } }],
  ] as const)
    it(
      `leaves the backup jobs of ${server} as they are`,
      from({ apps }, async (stack) => {
        const { error } = await stack.up(file);
        assert.match(error, /is not updated, and runs on: .*typo: not found/);
        assert.doesNotMatch(JSON.stringify(stack.cluster.all("cronjobs")), /typo/);
        assertWhole(stack, "1");
      }),
    );
});

describe("a file that the backup cannot read", () => {
  it(
    "is named by an update, which goes on, and stops the removal of its app",
    from({ apps: { shop: shop("1"), worker } }, async (stack) => {
      stack.cluster.unreadable = "apps.shop-data";
      const { error, said } = await stack.up({ apps: { shop: shop("2"), worker } });
      assert.equal(error, "");
      assert.match(said, /apps\.shop-data: saved without: key/);
      assert.match(
        (await stack.up({ apps: { worker } })).error,
        /shop is not removed.*saved without: key/,
      );
      await stack.settle();
      assertWhole(stack, "2");
    }),
  );
});

describe("a run that removes an app", () => {
  const services = { postgres: { version: "18.99-minimal-trixie" } };
  for (const [what, file] of [
    ["an app that shares its data", only("2")],
    ["its database server", { ...only("1"), services }],
    [
      "both, while it only disables that app",
      { services, apps: { shop: shop("2"), worker: { ...worker, enabled: false } } },
    ],
  ] as const) {
    it(
      `leaves it stopped while it updates ${what}`,
      from({ apps: { shop: shop("1"), worker } }, async (stack) => {
        const { error, process } = await stack.up(file);
        assert.equal(error, "");
        assert.equal(process.writes.filter((one) => one.includes("/worker/scale")).length, 1);
      }),
    );
  }
});

describe("a version that is not that of the stack file", () => {
  it(
    "is replaced by the next run after an edit by hand",
    from(only("1"), async (stack) => {
      const live = stack.cluster.get("deployments", "apps", "shop");
      stack.cluster.put(
        "deployments",
        JSON.parse(JSON.stringify(live).replaceAll("acme/shop:1", "acme/shop:9")) as never,
      );
      await stack.settle();
      assert.equal((await stack.up()).error, "");
      assertWhole(stack, "1");
    }),
  );

  it(
    "keeps no files of a killed run once its change is taken back",
    from(only("1"), async (stack) => {
      const { cluster } = stack;
      cluster.loops.push(() => {
        if (cluster.serving("shop").length === 0) stack.kill();
      });
      assert.equal((await stack.up(only("2"))).error, "killed");
      cluster.loops.splice(1, 1);
      await stack.settle();
      assert.equal((await stack.up(only("1"))).error, "");
      assertWhole(stack, "1");
    }),
  );
});

describe("a rollback", () => {
  const same = (version: string) => only("1", { environment: { VERSION: version } });

  it(
    "is followed by a run that deploys the stack file again",
    from(same("1"), async (stack) => {
      await stack.up(same("2"));
      await stack.command("shop", withData);
      assert.deepEqual(stack.file, same("1"));
      assert.equal((await stack.up(same("2"))).error, "");
      assert.match(
        JSON.stringify(stack.cluster.get("deployments", "apps", "shop")?.spec),
        /"VERSION","value":"2"/,
      );
    }),
  );

  it(
    "is followed by the new files, also with a third image",
    from(only("1"), async (stack) => {
      await stack.up(only("2"));
      await stack.command("shop", withData);
      await stack.up(only("2", { image: "acme/shop:3" }));
      assert.deepEqual(stack.cluster.serving("shop"), ["acme/shop:3 2"]);
    }),
  );

  for (const [how, command] of [
    ["with", withData],
    ["without", (app: RunningApp) => rollBack(app, agreed)],
  ] as const) {
    it(
      `${how} data gives a renamed secret its rotated value, and the files back`,
      from(only("1"), async (stack) => {
        stack.password = "rotated";
        await stack.up(only("2"));
        assert.equal((await stack.command("shop", command)).error, "");
        await stack.settle();
        assert.deepEqual(
          [stack.cluster.serving("shop"), stack.secret("KEY_1")],
          [["acme/shop:1 1"], "rotated"],
        );
      }),
    );
  }

  it(
    "brings back a secret that the new version has dropped",
    from(only("1"), async (stack) => {
      await stack.up(only("2", { secrets: {} }));
      assert.equal(stack.secret("KEY_1"), undefined);
      assert.equal((await stack.command("shop", withData)).error, "");
      assert.equal(stack.secret("KEY_1"), "first");
    }),
  );

  it(
    "of a change of only `before` writes the earlier one to the stack file",
    from(only("1", { before: ["migrate", "1"] }), async (stack) => {
      assert.equal((await stack.up(only("1", { before: ["migrate", "2"] }))).error, "");
      assertWhole(stack, "1");
      await stack.command("shop", withData);
      assert.deepEqual(stack.config.apps["shop"]?.before, ["migrate", "1"]);
    }),
  );

  it(
    "takes a checkpoint as commit 6031f2a has stored it",
    from(same("1"), async (stack) => {
      await stack.up(same("2"));
      const { data = {} } = stack.cluster.get("configmaps", "restorer", "before-update-shop") ?? {};
      const known = (key: string, value: unknown) =>
        ["secrets", "before", "state"].includes(key) ? undefined : value;
      data["checkpoints"] = JSON.stringify(JSON.parse(data["checkpoints"] ?? ""), known);
      assert.equal((await stack.command("shop", withData)).error, "");
      assert.deepEqual(stack.file, same("1"));
      assert.match(
        (await stack.command("shop", withData)).error,
        /has no backup from before an update/,
      );
    }),
  );
});
