import assert from "node:assert/strict";
import { secretKeys } from "../../../components/backup/repository";
import { selectedNode } from "../../../components/volumeMoves/claims";
import { configSchema } from "../../../config/schema";
import { backUpAppData, verifyAppBackups } from "../../../operations/apps/backup";
import type { RunningApp } from "../../../operations/apps/findApp";
import { restoreAppData } from "../../../operations/apps/restore";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { recordsOf } from "../../../operations/lib/records/records";
import {
  backedUp,
  type FakeStack,
  from,
  shop,
  tags,
  type Trouble,
  worker,
} from "../../support/cluster/FakeStack";
import { withHousehold } from "../../support/cluster/moves";
import { ownCluster } from "../../support/program";

const volumes = { "/data": { size: "1Gi" } };
const store = {
  image: "mongo:8.0",
  dump: "mongodb",
  port: 27017,
  volumes: { "/data/db": { size: "1Gi" } },
};
const file = {
  apps: {
    shop: shop("1"),
    worker,
    wiki: { image: "acme/wiki:1", uses: ["store"], volumes },
    store,
  },
};

const agreed = () => Promise.resolve(true);

const backUp = (stack: FakeStack, app?: string, trouble?: Trouble) =>
  stack.command("shop", (context) => backUpAppData(context, app), trouble);

const restore = (stack: FakeStack, wish: object, trouble?: Trouble) =>
  stack.command(
    "shop",
    (context) => restoreAppData({ ...context, app: undefined, confirm: agreed, ...wish }),
    trouble,
  );

/** A test that begins with a backup of all, and with writes since. */
const saved = (test: (stack: FakeStack) => Promise<void>) =>
  from(file, async (stack) => {
    await backUp(stack);
    await stack.settle();
    stack.cluster.isWritten = false;
    stack.cluster.done.length = 0;
    await test(stack);
  });

const contents = ({ cluster }: FakeStack) => tags.map((tag) => cluster.contentOf(tag).writes);
const newest = ({ cluster }: FakeStack) => tags.map((tag) => cluster.newest(tag)?.writes);

/** The apps that a command has stopped or started. */
const scaled = (writes: readonly string[]) =>
  [...new Set(writes.flatMap((one) => /deployments\/(\w+)\/scale/.exec(one)?.[1] ?? []))].sort();

describe("bramble apps backup", () => {
  it("waits for a new volume, and never has it made itself", () => {
    const both = { "/data": { size: "1Gi" }, "/in": { size: "1Gi", backup: false } };
    const report = { image: "acme/shop:1", schedule: "0 3 * * *", volumes: both };
    return withHousehold({ shop: report }, async (home) => {
      const { cluster, stack } = home;
      assert.match((await backUp(stack, "shop")).error, /^shop-data has no volume yet/);
      assert.deepEqual(home.folders(), []);

      const [{ metadata }, later] = [
        cluster.claim("shop-data") ?? assert.fail(),
        cluster.second + 40,
      ];
      cluster.loops.push(() => {
        if (cluster.second === later) metadata.annotations = { [selectedNode]: "pi-3" };
      });
      const { error, said } = await backUp(stack, "shop");
      assert.equal(error, "");
      assert.match(said, /waiting for the new volume shop-data\n[^]*shop-data: backed up/);
      assert.deepEqual(home.folders(), ["pi-3"]);
    });
  });

  it(
    "runs the job of all data, or of all that is restored with one app",
    from(file, async (stack) => {
      for (const app of ["wiki", "store"]) {
        await backUp(stack, app);
        assert.deepEqual(stack.cluster.done.splice(0), [
          "save apps.wiki-data",
          "save apps.store-data-db",
        ]);
      }
      await backUp(stack);
      assert.equal(stack.cluster.done.length, 4);
    }),
  );

  const s3 = { endpoint: "https://s3.lan", bucket: "copies" };
  for (const [how, ops, wanted] of [
    ["side by side", backedUp, [4]],
    ["side by side with a bucket too", { appBackups: { s3 } }, [4]],
  ] as const)
    it(
      `runs its jobs ${how}`,
      from({ ...file, ops }, async (stack) => {
        const { cluster } = stack;
        // The fake stack does not deploy the Secret with the bucket's keys.
        const data = Object.fromEntries(Object.values(secretKeys).map((key) => [key, "a2V5"]));
        cluster.put("secrets", { metadata: { name: "app-backups", namespace: "apps" }, data });
        const counts = new Set<number>();
        const isRunning = (job: { status?: object }) =>
          !JSON.stringify(job.status ?? {}).includes("Complete");
        cluster.loops.push(() => counts.add(cluster.all("jobs").filter(isRunning).length));
        assert.equal((await backUp(stack)).error, "");
        assert.deepEqual([...counts].filter(Boolean), wanted);
      }),
    );

  it(
    "makes no job for data that is only on a dead host, and saves the rest",
    from(file, async (stack) => {
      const { cluster } = stack;
      cluster.diedAt = cluster.second;
      await cluster.run(() => false, 60);
      const { error, process } = await backUp(stack, "shop");
      assert.match(
        error,
        /^shop-data is not backed up: its host pi-2 is down\. .*\n1 of 2 backups failed$/,
      );
      assert.deepEqual([cluster.done, process.writes.length], [["save postgres-shop"], 1]);
    }),
  );

  it(
    "stops waiting for a job when its host turns out to be dead",
    from(file, async (stack) => {
      const { error, seconds } = await backUp(stack, "store", { hostDiesAfter: 1 });
      assert.match(error, /store-data-db is not backed up: .*its host pi-2 is down/);
      assert.ok(seconds < 60);
    }),
  );

  it(
    "goes on with the others when one fails, tells what the job said, and records both",
    from(file, async (stack) => {
      stack.cluster.failing = /postgres/;
      const { error, said } = await backUp(stack);
      assert.match(error, /^shop is not backed up: the destination cannot be read/);
      assert.equal(said.match(/: backed up/g)?.length, 3);
      assert.equal(recordsOf("run", "home", stack.directory)[0]?.outcome, "failed");
    }),
  );

  it(
    "names the fix where nothing is backed up, and the apps where one is unknown",
    from(file, async (stack) => {
      const config = configSchema.parse({ ...ownCluster, ops: { appBackups: { enabled: false } } });
      const nowhere = await stack.command("shop", (app) =>
        backUpAppData({ ...app, config }, undefined),
      );
      assert.match(nowhere.error, /backs up no data of apps: see ops\.appBackups/);
      assert.match(
        (await backUp(stack, "jellyfin")).error,
        /jellyfin is not an app with backups: choose one of shop, worker, wiki, store$/,
      );
    }),
  );

  it(
    "shows what the trial restore found",
    from(file, async (stack) => {
      const asked: string[] = [];
      const kubectl: Kubectl = (args) => {
        asked.push(args.join(" "));
        const job = {
          metadata: {},
          status: { conditions: [{ type: "Complete", status: "True" }] },
        };
        return Promise.resolve(
          args[0] === "logs" ? "shop: 2 file(s) restored\n" : JSON.stringify(job),
        );
      };
      const { said } = await stack.command("shop", (app: RunningApp) =>
        verifyAppBackups({ ...app, kubectl }),
      );
      assert.match(said, /2 file\(s\) restored/);
      assert.match(asked[0] ?? "", /\/cronjobs\/app-configs-verify /);
      assert.equal(
        asked.filter((one) => one.includes("/cronjobs/verify-store-data-db ")).length,
        1,
      );
    }),
  );
});

describe("bramble apps restore", () => {
  it(
    "stops all apps that share the data, restores all of it, and starts them",
    saved(async (stack) => {
      const { error, process } = await restore(stack, { app: "worker" });
      assert.deepEqual([error, scaled(process.writes)], ["", ["shop", "worker"]]);
      assert.deepEqual(stack.cluster.done, [
        "safety postgres-shop",
        "restore postgres-shop",
        "restore apps.shop-data",
      ]);
      assert.deepEqual(contents(stack), newest(stack));
      assert.equal(
        stack.cluster.serving("shop").length + stack.cluster.serving("worker").length,
        2,
      );
    }),
  );

  const nightly = { ...worker, port: undefined, schedule: "0 3 * * *" };
  it(
    "pauses a scheduled job on the app's database, and waits for its run, even if it is listed first",
    from({ apps: { nightly, shop: shop("1") } }, async (stack) => {
      const { cluster } = stack;
      await backUp(stack, "shop");
      assert.deepEqual(
        cluster.done.splice(0).sort(),
        tags.map((tag) => `save ${tag}`),
      );
      const labels = { "app.kubernetes.io/name": "nightly" };
      const pod = cluster.put("pods", {
        metadata: { name: "nightly-1", namespace: "apps", labels },
        spec: { containers: [] },
        status: { phase: "Running" },
      });
      const isPaused = () =>
        cluster.get<{ spec: { suspend?: boolean } }>("cronjobs", "apps", "nightly")?.spec.suspend;
      const end = cluster.second + 300;
      let atEnd: unknown;
      cluster.loops.push(() => {
        if (cluster.second < end) return;
        atEnd ??= { isPaused: isPaused(), done: [...cluster.done] };
        pod.status.phase = "Succeeded";
      });
      assert.equal((await restore(stack, { app: "shop" })).error, "");
      assert.deepEqual(atEnd, { isPaused: true, done: [] });
      assert.ok(cluster.done.includes("restore postgres-shop"));
      assert.equal(isPaused(), false);
    }),
  );

  for (const app of ["wiki", "store"]) {
    it(
      `of ${app} takes an app and its database app together`,
      saved(async (stack) => {
        const { process } = await restore(stack, { app });
        assert.deepEqual(scaled(process.writes), ["store", "wiki"]);
        assert.deepEqual(stack.cluster.done.filter((one) => one.startsWith("restore")).sort(), [
          "restore apps.store-data-db",
          "restore apps.wiki-data",
        ]);
      }),
    );
  }

  it(
    "takes the first half back if the second fails, goes on, and ends with a table",
    saved(async (stack) => {
      const before = contents(stack);
      stack.cluster.failing = /^restore apps.shop/;
      const { error, said } = await restore(stack, {});
      assert.equal(error, "not restored: shop");
      assert.match(
        said,
        /APP +DATA +BACKUP OF +RESULT\nshop +database shop +- +unchanged: put back as it was\nshop +volume shop-data +- +FAILED: the destination cannot be read\n(.* restored.*\n?){2}$/,
      );
      await stack.settle();
      assert.deepEqual([contents(stack), stack.cluster.serving("shop").length], [before, 1]);
    }),
  );

  it(
    "keeps an app stopped whose first half cannot be taken back, until the restorer has finished",
    saved(async (stack) => {
      stack.cluster.failing = /^safety|^restore apps/;
      const { said } = await restore(stack, { app: "shop" });
      assert.match(said, /shop, worker stays stopped, because its data is not restored yet/);
      assert.match((await stack.up()).error, /stays stopped, because its data is not restored/);
      assert.deepEqual(stack.cluster.serving("shop"), []);
      stack.cluster.failing = /^$/;
      await stack.settle();
      assert.deepEqual([contents(stack), stack.cluster.serving("shop").length], [newest(stack), 1]);
    }),
  );

  for (const isSaved of [true, false]) {
    it(
      `restores a database whose present state ${isSaved ? "is" : "cannot be"} saved first`,
      saved(async (stack) => {
        const { cluster } = stack;
        const jobs = new Set<string>();
        cluster.failing = isSaved ? /^$/ : /^safety/;
        cluster.loops.push(() =>
          jobs.add(JSON.stringify(cluster.get("jobs", "postgres", "restore-shop")?.spec ?? {})),
        );
        assert.equal((await restore(stack, { app: "shop" })).error, "");
        assert.equal([...jobs].join().includes("HAS_SAFETY_COPY"), isSaved);
      }),
    );
  }

  it(
    "is finished by the restorer after Ctrl+C at any moment, which also resumes Argo CD",
    saved(async (stack) => {
      const syncPolicy = { automated: { selfHeal: true } };
      const application = stack.deliverByArgoCd("shop", syncPolicy);
      let error = "killed";
      for (let killedAt = 0; error === "killed"; killedAt += 1) {
        for (const tag of tags) stack.cluster.data.set(tag, { writes: [], moment: "" });
        ({ error } = await restore(stack, { app: "shop" }, { killedAt }));
        await stack.settle();
        assert.deepEqual(contents(stack), contents(stack)[0]?.length ? newest(stack) : [[], []]);
        assert.deepEqual([application(), stack.cluster.serving("shop").length], [syncPolicy, 1]);
      }
      assert.deepEqual([error, contents(stack)], ["", newest(stack)]);
    }),
  );

  it(
    "makes a backup after an older one, so that the rejected data does not come back",
    saved(async (stack) => {
      await restore(stack, { app: "shop", snapshot: stack.cluster.time.slice(0, 10) });
      assert.deepEqual(stack.cluster.done.slice(-2), ["save postgres-shop", "save apps.shop-data"]);
    }),
  );

  /** A later backup that only the database has got. */
  async function saveDatabase(stack: FakeStack, hoursLater = 0) {
    const { cluster } = stack;
    const moment = newest(stack);
    cluster.change(tags, { writes: [...cluster.contentOf("postgres-shop").writes, 0] });
    cluster.failing = /^save apps/;
    await backUp(stack, "shop");
    cluster.failing = /^$/;
    const last = cluster.backups.pop() ?? assert.fail();
    const time = new Date(cluster.now + hoursLater * 3_600_000).toISOString();
    cluster.backups.push({ ...last, time });
    return moment;
  }

  it(
    "takes the last moment at which all data was backed up, and makes that the newest backup",
    saved(async (stack) => {
      const moment = await saveDatabase(stack);
      const { error, said } = await restore(stack, { app: "shop" });
      assert.deepEqual([error, contents(stack), newest(stack)], ["", moment, moment]);
      assert.match(said, /the backup of database shop from \S+ is passed over.*: --copy \w{8}\n/);
    }),
  );

  it(
    "mixes two moments only after a question that --yes does not answer",
    saved(async (stack) => {
      await saveDatabase(stack, 72);
      stack.cluster.change(tags, { writes: [] });
      const { error, said } = await restore(stack, {});
      assert.match(said, /^shop, worker: these backups are not of one moment.*: --copy \S+Z$/m);
      assert.match(error, /^no changes made: .* without --yes, and answer with the word mix$/);
      await restore(stack, { confirmMixture: () => Promise.resolve(false) });
      assert.deepEqual(contents(stack), [[], []]);
      assert.ok(!stack.cluster.done.some((one) => one.startsWith("restore")));
      assert.equal((await restore(stack, { confirmMixture: agreed })).error, "");
      assert.deepEqual(contents(stack), newest(stack));
    }),
  );

  it(
    "does not take data for unsaved while a place of the backups cannot be read",
    saved(async (stack) => {
      const { cluster } = stack;
      const at = cluster.backups.findIndex(({ tag }) => tag === "apps.shop-data");
      cluster.backups.splice(at, 1);
      cluster.unreadPlaces = ["nas: it cannot be read"];
      const wish = { app: "shop", confirmMixture: agreed };
      assert.equal((await restore(stack, wish)).error, "not restored: shop");
      cluster.unreadPlaces = [];
      const { error, said } = await restore(stack, { app: "shop" });
      assert.match(error, /^no changes made/);
      assert.match(said, /volume shop-data: stays as it is/);
    }),
  );

  it(
    "remembers that data was emptied only until it is restored",
    saved(async (stack) => {
      const emptied = () =>
        Object.keys(stack.cluster.ledger.data ?? {}).filter((key) => key.startsWith("emptied."));
      await restore(stack, { app: "shop", empty: true });
      assert.deepEqual([contents(stack), emptied().length], [[[], []], 2]);
      assert.equal(stack.cluster.done.at(-1), "emptied apps.shop-data");
      await restore(stack, { app: "shop" });
      assert.deepEqual([contents(stack), emptied()], [newest(stack), []]);
    }),
  );

  it(
    "changes nothing for a wish that cannot be met, or without a person's word",
    saved(async (stack) => {
      for (const wish of [{ snapshot: "31-01-2026" }, { snapshot: "yesterday" }, { empty: true }]) {
        const { error, process } = await restore(stack, wish);
        assert.match(error, /^--(copy|empty)/);
        assert.deepEqual(process.writes, []);
      }
      const { process } = await restore(stack, { confirm: () => Promise.resolve(false) });
      // The one Job only reads the list of backups.
      const [, name = ""] = /jobs\/(backups-backups-\w+)/.exec(process.writes.join()) ?? [];
      assert.deepEqual(process.writes, [
        "POST /apis/batch/v1/namespaces/postgres/jobs",
        `DELETE /apis/batch/v1/namespaces/postgres/jobs/${name}?propagationPolicy=Background`,
      ]);
    }),
  );
});
