// Each guard of an update has a test here. Many guards decide a race that a whole `pulumi up` rarely
// meets, so these tests take Pulumi's steps themselves, and hold single requests back.
import assert from "node:assert/strict";
import { networkLabel } from "../../../components/app/renderNetwork";
import { readHistory, rollbackTargets } from "../../../components/updates/checkpoints";
import {
  type App,
  type Controller,
  type DeclaredStack,
  livePods,
  readDeployed,
  unrelated,
} from "../../../components/updates/deployed";
import { Group } from "../../../components/updates/Group";
import { obstacleOf, type Scope, type Stage } from "../../../components/updates/obstacle";
import { Order, Signal } from "../../../components/updates/Order";
import { type Run, Update } from "../../../components/updates/Update";
import { type ConfigMapOrSecret, imageOf } from "../../../components/updates/version";
import { guardedStack } from "../../../components/workloads/declaredApps";
import type { Process, Stored } from "../../support/cluster/FakeApi";
import type { FakeCluster, Workload } from "../../support/cluster/FakeCluster";
import { restorer } from "../../support/cluster/FakeData";
import { FakeStack, shop, tags } from "../../support/cluster/FakeStack";
import { groups, mailer } from "../../support/cluster/groups";
import { appOf } from "../../support/cluster/pods";
import { assertWhole, only } from "../../support/cluster/versions";
import type { Member } from "../../../components/updates/ProgramApps";

const crash = { message: "it has crashed", isCertain: true };
const doubt = "the run has ended";
const passes = () => Promise.resolve(undefined);
const emptySecret = { metadata: { namespace: "apps", name: "shop" }, data: {} };

interface Plan {
  readonly scope?: Scope;
  readonly undoes?: boolean;
  /** How the members differ from a run in which only `shop` gets a new version. */
  readonly members?: Readonly<Record<string, Partial<Member>>>;
}

/** Stands in for Pulumi and `ChangeGuard` in one run. The app `viewer` counts as a reader. */
class Driver {
  readonly cluster: FakeCluster;
  readonly process: Process;
  readonly run: Run;
  readonly update: Update;
  readonly added = new Set<string>();
  private readonly traps = new Map<RegExp, () => Promise<void>>();
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    readonly stack: FakeStack,
    private readonly declared: DeclaredStack,
    apps: readonly App[],
    { scope = "version", undoes = true, members: special }: Plan,
  ) {
    this.cluster = stack.cluster;
    this.process = this.cluster.process();
    const readers = apps.filter(({ name }) => name === "viewer");
    const members = apps
      .filter((app) => !readers.includes(app))
      .map((app): Member => {
        const change = app.name === "shop" ? "version" : "none";
        return { ...app, change, hasProbe: true, ...special?.[app.name] };
      });
    const group = new Group(members, [], { undoes, backsUp: true });
    const order = new Order(() => Promise.resolve([group]));
    // These steps never end, so only the update itself lets another app start.
    for (const { name } of members.filter(({ change }) => change !== "none")) {
      const ready = () => new Signal().given;
      order.steps.push({
        key: `apps/${name}`,
        part: "pod",
        inputs: {},
        resource: {} as never,
        ready,
      });
    }
    this.run = {
      ...this.process,
      api: async (path, method = "GET", body) => {
        for (const [request, trap] of [...this.traps])
          if (request.test(`${method} ${path}`) && this.traps.delete(request)) await trap();
        return this.process.api(path, method, body);
      },
      restorer,
      undoes,
      order,
      added: this.added,
      inTurn: (work) => (this.queue = this.queue.then(work, work)),
      beforeOf: () => [],
    };
    const concerned = members.filter(({ name }) => scope === "version" || name === "shop");
    this.update = new Update(this.run, group, concerned, scope, readers);
  }

  static async of(stack: FakeStack, declared: DeclaredStack, plan: Plan = {}): Promise<Driver> {
    const { apps } = await readDeployed(stack.cluster.process().api, declared);
    return new Driver(stack, declared, apps, plan);
  }

  nextRun(plan?: Plan): Promise<Driver> {
    return Driver.of(this.stack, this.declared, plan);
  }

  /** Holds the next such request back. Resolves when it is made, with what lets it go on. */
  hold(request: RegExp): Promise<() => void> {
    const { give, given } = new Signal();
    return new Promise((resolve) => {
      this.traps.set(request, () => {
        resolve(give);
        return given;
      });
    });
  }

  refuse(request: RegExp): void {
    this.traps.set(request, () => Promise.reject(new Error("403 forbidden")));
  }

  /** Takes the turn, as another group's backup or undo does. Returns what ends that. */
  takeTurn(): () => void {
    const { give, given } = new Signal();
    void this.run.inTurn(() => given);
    return give;
  }

  async pass(seconds: number): Promise<void> {
    const { clock } = this.cluster.process();
    for (let second = 0; second < seconds; second += 1) await clock.pause();
  }

  live(name = "shop"): Controller & Workload {
    const live = this.cluster.get<Controller & Workload>("deployments", "apps", name);
    return structuredClone(live ?? assert.fail(`${name} is missing`));
  }

  pods(name = "shop"): string[] {
    const own = this.cluster.all("pods").filter((pod) => appOf(pod) === name);
    return own.map(({ metadata }) => metadata.name);
  }

  /** The images that `shop` can go back to, and whether an update is open. */
  async history(): Promise<string[]> {
    const history = await readHistory({ ...this.cluster.process(), restorer }, "shop");
    const versions = rollbackTargets(history).flatMap(({ apps }) => apps);
    const images = versions.filter(({ name }) => name === "shop").map(imageOf);
    return history.update ? ["open", ...images] : images;
  }

  /** Pulumi's step on the file of `shop`. */
  async changeFile(text: string, secret?: ConfigMapOrSecret): Promise<void> {
    await this.update.prepare(this.live(), secret);
    const files = this.cluster.get("configmaps", "apps", "shop") ?? assert.fail("no files");
    const data = Object.fromEntries(Object.keys(files.data ?? {}).map((key) => [key, text]));
    this.cluster.put("configmaps", { ...files, data });
  }

  async begin(name = "shop", part: "before" | "pod" = "pod"): Promise<void> {
    await this.update.prepare(this.live(name), undefined);
    await this.update.begin(`apps/${name}`, this.live(name), part);
  }

  /** Begins the `before` of `shop`, and lets it run for a while. */
  async migrate(...args: string[]): Promise<void> {
    await this.begin("shop", "before");
    const { spec } = this.live().spec.template;
    const containers = [{ ...spec?.containers?.[0], command: ["migrate", ...args] }];
    this.cluster.put("jobs", {
      metadata: { namespace: "apps", name: "shop-before" },
      spec: { backoffLimit: 0, template: { spec: { ...spec, containers } } },
    });
    await this.pass(4);
  }

  /** Gives an app another image. Like Pulumi beside an autoscaler, it leaves the replicas alone. */
  apply(version: string, name = "shop"): Controller {
    const text = JSON.stringify(this.live(name)).replaceAll(/(acme\/\w+):\w+/g, `$1:${version}`);
    this.cluster.put("deployments", JSON.parse(text) as Stored);
    const live = this.live(name);
    return { ...live, spec: { ...live.spec, replicas: 1 } };
  }

  /** Starts a version of `shop`, whose trial watches it for so many seconds and then fails. */
  async tryVersion(version: string, seconds = 5): Promise<void> {
    await this.begin();
    await this.update.start(this.live(), this.apply(version), async () => {
      for (let second = 0; second < seconds; second += 1) {
        await this.pass(1);
        this.update.starts.observe("shop", await livePods(this.run.api, this.live()));
      }
      return crash;
    });
  }

  /** Starts a version of `shop` that passes its trial. */
  async passVersion(version: string): Promise<void> {
    await this.begin();
    await this.update.start(this.live(), this.apply(version), () => this.pass(5).then(passes));
  }

  fail(why?: string, name = "shop"): Promise<string> {
    return this.update.end({ key: `apps/${name}`, doubt: why });
  }

  /** Asserts that this version of `shop` soon serves, with all writes. */
  async serves(version: string, of = tags): Promise<void> {
    await this.pass(6);
    assertWhole(this.stack, version, of);
  }

  async staysStopped(name = "shop"): Promise<void> {
    await this.pass(6);
    assert.deepEqual(this.pods(name), []);
  }
}

const copied = "configmaps secrets cronjobs deployments databases persistentvolumes".split(" ");

/**
 * Defines tests during which the cluster's clock runs. To save time, the stack file is deployed
 * once, and each test gets a cluster with a copy of its objects.
 */
function testsOn(file: Record<string, unknown>) {
  const original = new FakeStack("");
  let declared: DeclaredStack | undefined;
  return (title: string, test: (up: Driver) => Promise<void>, plan?: Plan) =>
    it(title, async () => {
      if (declared === undefined) assert.equal((await original.up(file)).error, "");
      declared ??= guardedStack(original.config);
      const stack = new FakeStack("");
      const { cluster } = stack;
      for (const plural of copied)
        for (const one of original.cluster.all(plural)) cluster.put(plural, one);
      cluster.isWritten = true;
      await cluster.run(() => false, 5);
      const [work, ended] = [Driver.of(stack, declared, plan).then(test), new Signal()];
      work.then(ended.give, ended.give);
      assert.ok(await cluster.run(() => ended.isGiven, 200), "it does not end");
      await work;
      assert.deepEqual(cluster.faults, []);
    });
}

const viewer = { image: "acme/viewer:1", port: 80 };
const inGroup = testsOn({ apps: { shop: shop("1"), mailer: mailer("1"), viewer } });
const withServer = testsOn({ apps: groups["a database that is an app"]("1") });
const withReplicas = testsOn(only("1", { volumes: {}, replicas: 2 }));

const both: Plan = {
  members: { mailer: { change: "version", role: undefined, hasNoPort: false } },
};
const undoneWithData = /^The update is undone: shop is back at acme\/shop:1.*, with the data of/;
const hasEnded = /is not updated, because the update of .* has ended/;
const canaryOf = (app: Controller) => ({
  ...app,
  metadata: { ...app.metadata, name: "shop-canary" },
});

describe("the backup of an update", () => {
  inGroup("fails before a file changes if its draft fails", async (up) => {
    up.cluster.failing = /^draft/;
    await assert.rejects(up.changeFile("2"), /the destination cannot be read/);
    assert.equal(await up.fail(doubt), "");
    assert.equal(up.update.verdictOf("apps/shop"), "not begun");
  });

  inGroup("starts the app with its earlier files if it fails after the stop", async (up) => {
    await up.changeFile("2");
    up.cluster.failing = /^checkpoint/;
    await assert.rejects(up.begin(), /the destination cannot be read/);
    assert.equal(await up.fail(doubt), "");
    await up.serves("1");
  });

  inGroup("lets the app serve while another group has its turn", async (up) => {
    for (const step of [() => up.changeFile("2"), () => up.begin()]) {
      const [done, endTurn] = [[...up.cluster.done], up.takeTurn()];
      const stepping = step();
      await up.pass(6);
      await up.serves("1");
      assert.deepEqual(up.cluster.done, done);
      endTurn();
      await stepping;
    }
  });

  inGroup("is made once, and leaves one checkpoint after a `before` and a version", async (up) => {
    await up.changeFile("2", emptySecret);
    await up.migrate("1");
    await up.update.migrated("apps/shop");
    await up.passVersion("2");
    assert.equal(await up.update.end(), "");
    await up.serves("2");
    const jobs = up.cluster.done.filter((job) => job.endsWith(" postgres-shop"));
    assert.deepEqual(jobs, ["draft postgres-shop", "checkpoint postgres-shop"]);
    assert.deepEqual(await up.history(), ["acme/shop:1"]);
    assert.equal(up.stack.secret("KEY_1"), undefined);
    assert.equal(up.update.verdictOf("apps/shop"), "updated");
    assert.equal(up.update.verdictOf("apps/mailer"), undefined);
    assert.ok(up.update.isSettled, "no other update may follow");
  });

  inGroup(
    "records the earlier version before a file changes",
    async (up) => {
      await up.changeFile("2");
      const { update } = await readHistory(up.run, "shop");
      assert.deepEqual(Object.values(update?.apps[0]?.files ?? {}), ["1"]);
    },
    { scope: "versionWithoutBackup" },
  );

  inGroup(
    "stops no group without data",
    async (up) => {
      await up.begin();
      assertWhole(up.stack, "1");
    },
    { members: { shop: { data: [] }, mailer: { data: [] } } },
  );

  inGroup("keeps the older checkpoints", async (up) => {
    await up.update.saveOnly();
    await up.serves("1");
    const next = await up.nextRun();
    await next.passVersion("2");
    await next.update.end();
    assert.deepEqual(await up.history(), ["acme/shop:1", "acme/shop:1"]);
  });

  inGroup("takes charge of the secrets that Pulumi would remove from the app", async (up) => {
    await up.update.prepare(up.live(), emptySecret);
    const { metadata } = up.cluster.get("secrets", "apps", "shop") ?? {};
    assert.match(JSON.stringify(metadata?.managedFields), /"bramble".*"f:KEY_1"/);
  });

  inGroup("has the files from before an interrupted run", async (up) => {
    await up.changeFile("2");
    const next = await up.nextRun();
    await next.tryVersion("crash");
    assert.match(await next.fail(), undoneWithData);
    await up.serves("1");
  });

  inGroup("has the version that runs, and keeps the checkpoint of a left update", async (up) => {
    await up.changeFile("2");
    await up.passVersion("2");
    await up.fail(doubt);
    const next = await up.nextRun();
    await next.tryVersion("crash");
    await next.fail();
    await up.serves("2");
    assert.deepEqual(await up.history(), ["acme/shop:1"]);
  });

  inGroup("leaves no older checkpoint to roll back to if it is skipped", async (up) => {
    await up.update.saveOnly();
    await up.serves("1");
    assert.deepEqual(await up.history(), ["acme/shop:1"]);
    const next = await up.nextRun({ scope: "versionWithoutBackup" });
    await next.passVersion("2");
    await next.update.end();
    const { checkpoints } = await readHistory(up.run, "shop");
    assert.deepEqual(
      checkpoints.map(({ backups }) => backups),
      [{}],
    );
  });
});

describe("an update that ends", () => {
  inGroup("before its backup stops no app afterwards", async (up) => {
    const pods = up.pods();
    await up.fail(doubt);
    await assert.rejects(up.begin(), hasEnded);
    assert.deepEqual(up.pods(), pods);
  });

  inGroup(
    "as a mere backup cannot be opened again",
    async (up) => {
      await up.update.saveOnly();
      await assert.rejects(up.begin(), /cannot go from trying to trying/);
    },
    { scope: "pod" },
  );

  inGroup(
    "writes no history for a change of only the pod",
    async (up) => {
      await up.passVersion("1");
      assert.equal(await up.update.end(), "");
      assert.deepEqual(up.process.writes, []);
    },
    { scope: "pod" },
  );

  inGroup("in the `before` of an added app names an app that can be rolled back", async (up) => {
    await up.changeFile("2");
    await up.update.begin("apps/mailer", up.live("mailer"), "before");
    assert.match(await up.fail(doubt, "mailer"), /bramble apps rollback shop --data/);
    assert.deepEqual(await up.history(), ["open", "acme/shop:1"]);
  });

  inGroup("during its backup starts the apps again", async (up) => {
    const refused = assert.rejects(up.begin(), hasEnded);
    const stop = await up.hold(/^PUT .*shop\/scale/);
    const report = up.fail(doubt);
    stop();
    await Promise.all([refused, report]);
    await up.serves("1");
  });

  inGroup("keeps no app stopped for a `before` that it has refused", async (up) => {
    await up.migrate("1");
    await up.update.migrated("apps/shop");
    await up.update.prepare(up.live("mailer"), undefined);
    const report = up.fail(doubt);
    const revert = await up.hold(/^PUT .*deployments\/shop(\?|$)/);
    await assert.rejects(up.update.begin("apps/mailer", up.live("mailer"), "before"), hasEnded);
    revert();
    await report;
    await up.serves("1");
  });

  inGroup("opens no update in the history for a step that comes after its undo", async (up) => {
    await up.tryVersion("crash");
    await up.fail();
    await assert.rejects(up.begin(), hasEnded);
    assert.deepEqual(await up.history(), []);
  });

  inGroup("takes the new files back if the run ends before anything has stopped", async (up) => {
    await up.changeFile("2");
    assert.equal(await up.fail(doubt), "");
    assert.deepEqual(Object.values(up.cluster.get("configmaps", "apps", "shop")?.data ?? {}), [
      "1",
    ]);
  });

  inGroup(
    "refuses a step that was still writing to the ledger",
    async (up) => {
      await up.tryVersion("crash");
      const refused = assert.rejects(up.begin("mailer"), hasEnded);
      const write = await up.hold(/^PUT .*ledger/);
      const report = up.fail();
      await up.pass(1);
      write();
      await refused;
      assert.match(await report, undoneWithData);
    },
    both,
  );

  inGroup("does not take a `before` that it has cut short for a success", async (up) => {
    await up.migrate("Infinity");
    const report = up.fail(doubt);
    const revert = await up.hold(/^PUT .*deployments\/shop(\?|$)/);
    await up.update.migrated("apps/shop");
    revert();
    assert.match(await report, /shop stays stopped at acme\/shop:1/);
    assert.doesNotMatch(await report, /run pulumi up/);
    await up.staysStopped();
  });

  inGroup(
    "does not take a trial that it has cut short for a success",
    async (up) => {
      await up.tryVersion("crash");
      await up.begin("mailer");
      await up.update.start(up.live("mailer"), up.apply("stuck", "mailer"), () => {
        void up.fail();
        return up.pass(1).then(passes);
      });
      assert.match(await up.fail(), undoneWithData);
      await up.serves("1");
    },
    both,
  );

  inGroup(
    "starts no app on half migrated data when Pulumi's step returns late",
    async (up) => {
      await up.begin("mailer");
      await up.migrate("1", "fail");
      await up.fail();
      await up.update.start(up.live("mailer"), up.apply("2", "mailer"), passes);
      await up.staysStopped("mailer");
    },
    both,
  );

  inGroup("starts no app on half migrated data when its turn comes late", async (up) => {
    await up.migrate("1", "fail");
    await up.fail(doubt);
    up.run.order.release(up.update.group).give();
    await up.staysStopped("mailer");
  });

  withServer("waits for a start that is under way, before it restores data", async (up) => {
    const refused = assert.rejects(up.begin(), hasEnded);
    (await up.hold(/^PUT .*store\/scale/))();
    const start = await up.hold(/^GET .*store\/scale/);
    const report = up.fail();
    await up.pass(5);
    start();
    await refused;
    assert.match(await report, undoneWithData);
    await up.serves("1", ["apps.shop-data"]);
  });

  inGroup("after only a `before` calls the app left, and starts it", async (up) => {
    await up.migrate("1");
    await up.update.migrated("apps/shop");
    await up.update.end();
    assert.equal(up.update.verdictOf("apps/shop"), "left");
    await up.serves("1");
  });

  inGroup(
    "keeps the secrets of an app whose step has not begun",
    async (up) => {
      await up.update.prepare(up.live(), emptySecret);
      await up.begin("mailer");
      await up.update.end();
      assert.equal(up.stack.secret("KEY_1"), "first");
      await up.serves("1");
    },
    both,
  );

  inGroup("with an error leaves its stopped apps to the restorer", async (up) => {
    await up.begin();
    up.refuse(/^PUT .*scale/);
    assert.equal(await up.update.end(), "The update is left as it is: 403 forbidden");
    assert.equal(up.update.verdictOf("apps/shop"), "left");
    assert.ok(!up.update.isSettled, "another update may follow");
    await up.pass(35);
    await up.serves("1");
  });
});

describe("a step of an update", () => {
  inGroup("is refused once the restorer has started the apps", async (up) => {
    await up.begin();
    up.process.wakesAt = up.cluster.second + 40;
    await assert.rejects(up.begin("mailer", "before"), /restorer has taken its stopped apps over/);
    await up.serves("1");
  });

  inGroup("records the success of a `before` at once, since its Job may vanish", async (up) => {
    await up.begin("shop", "before");
    await up.update.migrated("apps/shop");
    up.process.lives = -1;
    await up.pass(35);
    await up.serves("1");
  });

  inGroup("never starts the Deployment of an app that has become a CronJob", async (up) => {
    await up.begin();
    await up.update.start(up.live(), { ...up.live(), spec: { jobTemplate: {} } }, passes);
    await up.update.end();
    await up.staysStopped();
  });

  inGroup("starts an app beside its new canary", async (up) => {
    await up.begin();
    await up.update.start(up.live(), canaryOf(up.live()), passes);
    await up.serves("1");
  });

  inGroup("starts the rest of the group only when no undo is possible", async (up) => {
    await up.begin();
    await up.staysStopped("mailer");
    await up.update.start(up.live(), up.apply("2"), passes);
    await up.pass(5);
    assert.deepEqual(up.cluster.serving("mailer"), ["acme/mailer:1"]);
  });

  inGroup("starts no other app when the pod has only been applied", async (up) => {
    await up.tryVersion("stuck");
    await up.staysStopped("mailer");
  });

  inGroup(
    "starts what the new version calls, even if that uses it",
    async (up) => {
      await up.tryVersion("stuck");
      assert.deepEqual(up.cluster.serving("mailer"), ["acme/mailer:1"]);
    },
    { members: { shop: { reaches: ["mailer"], calls: ["mailer"] }, mailer: { uses: ["shop"] } } },
  );

  withServer("waits until the database server is ready", async (up) => {
    await up.begin("shop", "before");
    assert.deepEqual(up.cluster.serving("store"), ["mongo:8.1"]);
  });
});

describe("a failed update is left", () => {
  inGroup("in doubt, and an app that is not applied gets its files back", async (up) => {
    await up.changeFile("2");
    await up.migrate("1");
    await up.update.migrated("apps/shop");
    assert.match(await up.fail(doubt), /not undone, because the run has ended[^]*up\n[^]*--data$/);
    assert.ok(!up.update.isSettled, "another update may follow");
    await up.serves("1");
  });

  inGroup("without a restart if the new version has been ready", async (up) => {
    await up.changeFile("2");
    await up.tryVersion("2");
    const pods = up.pods();
    assert.match(await up.fail(), /shop may have served meanwhile: it is past its health check/);
    await up.serves("2");
    assert.deepEqual(up.pods(), pods);
  });

  inGroup("if the new version becomes ready just before it is stopped", async (up) => {
    await up.changeFile("2");
    await up.tryVersion("2", 1);
    const report = up.fail();
    const stop = await up.hold(/^PUT .*shop\/scale/);
    await up.serves("2");
    stop();
    assert.match(await report, /not undone, .* past its health check/);
    await up.serves("2");
  });

  inGroup(
    "if a pod that was ready has been replaced by one that crashes",
    async (up) => {
      await up.tryVersion("2");
      up.apply("exit");
      await up.pass(6);
      up.update.starts.observe("shop", await livePods(up.run.api, up.live()));
      assert.match(await up.fail(), /not undone, because shop .* past its health check/);
    },
    both,
  );

  inGroup(
    "while Pulumi is changing another app",
    async (up) => {
      await up.tryVersion("exit");
      await up.begin("mailer");
      assert.match(await up.fail(), /not undone, because mailer .* Pulumi was still changing it/);
    },
    both,
  );

  inGroup("while Pulumi is changing the app's canary", async (up) => {
    await up.tryVersion("exit");
    await up.update.begin("apps/shop-canary", canaryOf(up.live()), "pod");
    assert.match(await up.fail(), /not undone, because shop .* Pulumi was still changing it/);
  });

  inGroup("if the run has added an app to the group", async (up) => {
    await up.tryVersion("exit");
    up.added.add("mailer");
    assert.match(await up.fail(), /not undone, because mailer .* this run adds it/);
  });

  inGroup(
    "if somebody else has started an app of the group",
    async (up) => {
      await up.tryVersion("exit");
      const live = up.live("mailer");
      up.cluster.put("deployments", { ...live, spec: { ...live.spec, replicas: 1 } });
      await up.pass(1);
      assert.match(await up.fail(), /not undone, because mailer may have served/);
    },
    both,
  );

  inGroup(
    "if it has started an app that the new version calls, and that runs on",
    async (up) => {
      await up.tryVersion("exit");
      const pods = up.pods("mailer");
      assert.match(await up.fail(), /not undone, because mailer .* run beside the new version/);
      assert.deepEqual(up.pods("mailer"), pods);
    },
    { members: { shop: { reaches: ["mailer"], calls: ["mailer"] } } },
  );

  inGroup("if a canary has failed, which gets no history of its own", async (up) => {
    await up.update.prepare(canaryOf(up.live()), undefined);
    await up.update.begin("apps/shop-canary", canaryOf(up.live()), "before");
    assert.match(await up.fail(undefined, "shop-canary"), /not undone, .* beside a canary/);
    assert.equal((await readHistory(up.run, "shop-canary")).update, undefined);
  });

  inGroup(
    "if the stack file forbids an undo",
    async (up) => {
      await up.tryVersion("exit");
      assert.match(await up.fail(), /not undone, because ops.undoFailedUpdates is false/);
    },
    { undoes: false },
  );

  inGroup(
    "if its data got no backup",
    async (up) => {
      await up.migrate("1", "fail");
      assert.match(await up.fail(), /not undone, because its data got no backup[^]*run pulumi up/);
      assert.doesNotMatch(await up.fail(), /--data/);
      assert.deepEqual(up.cluster.done, ["before acme/shop:1"]);
    },
    { scope: "versionWithoutBackup" },
  );

  inGroup(
    "if the run has not changed the pod",
    async (up) => {
      await up.tryVersion("1", 0);
      assert.match(await up.fail(), /not undone, because this run has not changed the pod/);
      assert.deepEqual(await up.history(), []);
    },
    { scope: "pod" },
  );
});

describe("an undo", () => {
  inGroup("restores what a crash has destroyed, and backs that up", async (up) => {
    await up.changeFile("crash", emptySecret);
    await up.tryVersion("crash");
    up.cluster.put("secrets", emptySecret);
    assert.match(await up.fail(), undoneWithData);
    assertWhole(up.stack, "1");
    assert.equal(up.update.verdictOf("apps/shop"), "undone");
    assert.equal(up.cluster.newest("postgres-shop")?.reason, "save");
    assert.deepEqual(await up.history(), []);
  });

  inGroup("restores what a `before` has destroyed, even if the next backup fails", async (up) => {
    await up.migrate("1", "fail");
    up.cluster.failing = /^save/;
    assert.match(await up.fail(), undoneWithData);
    assert.match(await up.fail(), /\nBut .*the destination cannot be read/);
    await up.serves("1");
  });

  inGroup("restores the data after a crash that nobody has watched", async (up) => {
    await up.tryVersion("crash", 0);
    await up.pass(8);
    assert.match(await up.fail(), undoneWithData);
    assertWhole(up.stack, "1");
  });

  inGroup("ends a `before` that hangs", async (up) => {
    await up.migrate("Infinity");
    assert.match(await up.fail(), undoneWithData);
    assertWhole(up.stack, "1");
  });

  inGroup("restores nothing for a pod that still waits for its data", async (up) => {
    await up.tryVersion("crash", 1);
    assert.match(await up.fail(), /^The update is undone: shop is back at acme\/shop:1\.\n/);
    assertWhole(up.stack, "1");
  });

  inGroup("touches neither data nor readers if no container has run", async (up) => {
    await up.tryVersion("typo");
    const [pods, done] = [up.pods("viewer"), [...up.cluster.done]];
    assert.match(await up.fail(), /^The update is undone: shop is back at acme\/shop:1\.\n/);
    assertWhole(up.stack, "1");
    assert.deepEqual([up.pods("viewer"), up.cluster.done], [pods, done]);
  });

  inGroup("says so if the earlier version does not start either", async (up) => {
    up.apply("typo");
    await up.tryVersion("exit");
    assert.match(await up.fail(), /^The update is undone[^]*\nBut .*typo/);
  });

  inGroup("stops the readers for the restore, once no other undo has the turn", async (up) => {
    await up.tryVersion("crash");
    const [endTurn, report] = [up.takeTurn(), up.fail()];
    await up.pass(6);
    assert.deepEqual(up.cluster.serving("viewer"), ["acme/viewer:1"]);
    endTurn();
    const restore = await up.hold(/^POST .*jobs/);
    assert.deepEqual(up.pods("viewer"), []);
    restore();
    assert.match(await report, undoneWithData);
    assert.deepEqual(up.cluster.serving("viewer"), ["acme/viewer:1"]);
  });

  inGroup("whose restore fails is finished by the restorer", async (up) => {
    await up.tryVersion("crash");
    up.cluster.failing = /^restore apps/;
    assert.match(await up.fail(), /^The restorer finishes the undo/);
    assert.equal(up.update.verdictOf("apps/shop"), "undone");
    up.cluster.failing = /^$/;
    await up.pass(50);
    await up.serves("1");
    assert.deepEqual(await up.history(), []);
  });

  inGroup("of only a pod keeps the checkpoint of an open update", async (up) => {
    await up.passVersion("2");
    await up.fail(doubt);
    const next = await up.nextRun({ scope: "pod" });
    await next.tryVersion("exit", 0);
    assert.match(await next.fail(), /^The update is undone: shop is back at acme\/shop:2\.\n→/);
    assert.deepEqual(await up.history(), ["open", "acme/shop:1"]);
  });

  withReplicas("of an app that serves ends its `before`, and keeps pods and writes", async (up) => {
    const pods = up.pods();
    await up.migrate("Infinity");
    assert.match(await up.fail(), /^The update is undone.*\nIt has served meanwhile/);
    assert.equal(up.cluster.get("jobs", "apps", "shop-before"), undefined);
    await up.serves("1", ["postgres-shop"]);
    assert.deepEqual(up.pods(), pods);
    assert.deepEqual(await up.history(), ["acme/shop:1"]);
  });
});

describe("the obstacle to an undo", () => {
  const app: Member = {
    ...unrelated,
    name: "shop",
    namespace: "apps",
    tags: [],
    reads: [],
    controllers: [],
    data: [],
    change: "version",
    hasProbe: true,
  };
  const blog: Member = {
    ...app,
    name: "blog",
    change: "added",
    reaches: ["shop"],
    calls: ["shop"],
  };

  function why(special: Partial<Member>, stage: Stage, others: Member[] = [], isArmed = true) {
    const group = new Group([{ ...app, ...special }], others, { undoes: true, backsUp: true });
    return obstacleOf(group, { ...group.terms, isArmed }, new Map([["shop", stage]]))?.why ?? "";
  }

  it("is each way on which work gets past the health check", () => {
    assert.match(why({ door: "hostNetwork" }, "started"), /with hostNetwork/);
    assert.match(why({ role: "worker" }, "started"), /a worker takes work/);
    assert.match(why({ broker: "queue" }, "started"), /messages from queue/);
    assert.match(why({ activeSidecar: "tunnel" }, "started"), /its sidecar tunnel/);
    assert.match(why({ hasProbe: false }, "started"), /no health check/);
    assert.match(why({ directCallers: ["blog"] }, "started", [blog]), /blog can call it/);
  });

  it("is each outside client of a database server", () => {
    assert.match(why({ role: "database", door: "address" }, "resumed"), /its `address`/);
    assert.match(why({ role: "database" }, "resumed", [blog]), /blog can write to it/);
  });

  it("is an app that runs until its removal, unless it reaches only ready pods", () => {
    const template = { metadata: { labels: { [networkLabel("shop")]: "true" } } };
    const controllers = [{ metadata: { namespace: "apps", name: "app" }, spec: { template } }];
    const leaving: Member[] = [{ ...app, name: "blog", change: "removed", controllers }];
    assert.match(why({ role: "database" }, "resumed", leaving), /blog can write to it until/);
    assert.match(why({ controllers, directCallers: [] }, "started", leaving), /blog can call it/);
    assert.equal(why({ controllers }, "started", leaving), "");
  });

  it("is absent where no write can be lost", () => {
    assert.equal(why({ directCallers: [] }, "started", [blog]), "");
    assert.equal(why({ role: "task" }, "ready"), "");
    assert.equal(why({ role: "database" }, "resumed"), "");
    assert.equal(why({ role: "worker" }, "started", [], false), "");
  });
});
