import assert from "node:assert/strict";
import { rollBack } from "../../../operations/apps/rollback";
import { rollBackData } from "../../../operations/apps/rollbackData";
import type { Workload } from "../../support/cluster/FakeCluster";
import { type Household, shapes, shopWith, withHousehold } from "../../support/cluster/moves";

const [onOld, onNew] = shapes["to another host"];
const [local, shared] = shapes["to the NAS"];
const moved = ["pi-2 unused", "pi-3"];

const named = (name: string, more: object = {}) => ({ [`/${name}`]: { name, ...more } });

/** Starts a Job of a CronJob, as its schedule would. */
function startJob({ cluster }: Household, cronJob: string): void {
  type CronJob = { spec: { jobTemplate: Pick<Workload, "spec"> } } | undefined;
  const { spec } = cluster.get<CronJob>("cronjobs", "apps", cronJob) ?? assert.fail(cronJob);
  const metadata = { name: `${cronJob}-${cluster.second}`, namespace: "apps" };
  cluster.put("jobs", { metadata, spec: spec.jobTemplate.spec });
}

describe("a volume moves with all its writes", () => {
  it("to another host, and the next run has nothing to do", () =>
    withHousehold(onOld, async (home) => {
      const { said } = await home.deploy(onNew);
      assert.deepEqual(home.folders(), moved);
      assert.match(said, /copying shop-data to pi-3[^]*pulling the images[^]*stopping shop/);
      assert.match(said, /has moved to pi-3\. Its old copy stays on pi-2; .* apps delete shop$/m);
      assert.equal(said.match(/^stopping/gm)?.length, 1);
      assert.deepEqual((await home.deploy(onNew)).process.writes, []);
    }));

  it("to the NAS, back, and to the NAS again", () =>
    withHousehold(local, async (home) => {
      for (const apps of [shared, local, shared]) await home.deploy(apps);
      assert.deepEqual(home.folders(), ["nas", "nas unused", "pi-2 unused", "pi-2 unused"]);
    }));

  it("to a NAS that has an outdated folder of its name, which is kept", () =>
    withHousehold(local, async (home) => {
      const { cluster } = home;
      await home.deploy(shopWith({}, {}, "2"));
      cluster.data.set("nas:/export/apps/shop-data", cluster.backups[0] ?? assert.fail());
      const { said } = await home.deploy(shopWith({}, { shared: true }, "2"));
      assert.match(said, /another copy of shop-data is kept aside in nas:\S+\.unused-\w+ \(last/);
      assert.deepEqual(home.folders(), ["nas", "nas unused", "pi-2 unused"]);
    }));

  it("to a class on the same disk, and back to none, without a copy", () =>
    withHousehold(local, async (home) => {
      const folder = home.cluster.folder("shop-data");
      for (const apps of shapes["to a class on the same disk"].toReversed())
        assert.match((await home.deploy(apps)).said, /without a copy; this stops shop/);
      assert.deepEqual([...home.cluster.data.keys()], [folder]);
    }));

  it("when the name of the default class is removed, but not when it is added", () =>
    withHousehold(local, async (home) => {
      const { said } = await home.deploy(shopWith({}, { storageClass: "local-path" }));
      assert.doesNotMatch(said, /the volume|stopping/);
      assert.match((await home.deploy(local)).said, /gets the class local-path, without a copy/);
    }));

  it("with the other volume of its app, in one stop", () =>
    withHousehold(shapes["of two volumes"][0], async (home) => {
      const { said } = await home.deploy(shapes["of two volumes"][1]);
      assert.deepEqual([home.folders(), home.folders("shop-photos")], [moved, moved]);
      assert.equal(said.match(/^stopping/gm)?.length, 1);
    }));

  const linked = (node?: string) => ({
    ...shopWith({ node, volumes: named("orders", { size: "1Gi" }) }),
    mailer: {
      image: "acme/mailer:1",
      volumes: { ...named("orders", { readOnly: true }), ...named("mails", { size: "1Gi" }) },
    },
  });

  it("with the volumes of the apps that share it", () =>
    withHousehold(linked(), async (home) => {
      assert.match((await home.deploy(linked("pi-3"))).said, /this stops mailer, shop/);
      assert.deepEqual([home.folders("orders"), home.folders("mails")], [moved, moved]);
    }));

  it("while an app that shares it is removed", () =>
    withHousehold(linked(), async (home) => {
      await home.deploy({ shop: linked("pi-3").shop });
      assert.deepEqual([home.folders("orders"), home.folders("mails")], [moved, ["pi-2"]]);
      const { cluster } = home;
      const saved = cluster.newest("apps.mails")?.writes ?? [];
      assert.deepEqual(cluster.writes.missing("apps.mails", saved), []);
    }));

  it("of a database server, whose client stops first and stays on its host", () =>
    withHousehold(shapes["of a database server"][0], async (home) => {
      const { said } = await home.deploy(shapes["of a database server"][1]);
      assert.match(said, /stopping shop\nstopping store/);
      assert.deepEqual([home.folders("store-data-db"), home.folders()], [moved, ["pi-2"]]);
    }));

  it("while a nightly backup runs, and after one that has ended", () =>
    withHousehold(onOld, async (home) => {
      const [{ name } = assert.fail()] = home.cluster
        .all("cronjobs")
        .flatMap(({ metadata }) => (metadata.name.endsWith("shop-data") ? metadata : []));
      startJob(home, name);
      await home.stack.settle();
      home.cluster.jobSeconds.set("save apps.shop-data", 900);
      startJob(home, name);
      assert.ok((await home.deploy(onNew)).seconds < 200);
      assert.equal(home.cluster.done.filter((one) => one.startsWith("save")).length, 1);
    }));

  const scheduled = (node: string, volume: object = {}) => ({
    shop: {
      image: "acme/shop:1",
      schedule: "0 3 * * *",
      command: ["migrate", "60"],
      node,
      volumes: { "/data": { size: "1Gi", ...volume } },
    },
  });

  it("of a scheduled app, once its job has ended", () =>
    withHousehold(scheduled("pi-2"), async (home) => {
      const { cluster } = home;
      startJob(home, "shop");
      await home.stack.settle();
      await home.deploy(scheduled("pi-3"));
      assert.deepEqual(home.folders(), moved);
      assert.match(cluster.done.join(), /before acme\/shop:1,checkpoint/);
      assert.notEqual(cluster.get<Workload>("cronjobs", "apps", "shop")?.spec.suspend, true);
    }));

  it("without a copy if no pod has used its claim", () =>
    withHousehold(scheduled("pi-2"), async (home) => {
      assert.deepEqual(home.folders(), []);
      await home.deploy(scheduled("pi-2", { shared: true }));
      assert.deepEqual(home.folders(), ["nas"]);
    }));

  it("of a disabled app", () =>
    withHousehold(onOld, async (home) => {
      await home.deploy(shopWith({ node: "pi-2", enabled: false }));
      const { said } = await home.deploy(shopWith({ node: "pi-3", enabled: false }));
      assert.match(said, /no app stops/);
      await home.deploy(onNew);
      assert.deepEqual(home.folders(), moved);
    }));

  it("of an app that is renamed in the same run", () =>
    withHousehold(onOld, async (home) => {
      await home.deploy({ market: { ...onNew.shop, formerly: "shop" } });
      assert.deepEqual([home.folders(), home.cluster.serving("shop")], [moved, []]);
    }));

  it("of an app that Argo CD delivers, which pauses meanwhile", () =>
    withHousehold(onOld, async (home) => {
      const syncPolicy = { automated: { selfHeal: true } };
      const application = home.stack.deliverByArgoCd("shop", syncPolicy);
      assert.match((await home.deploy(onNew)).said, /commit the output of `bramble gitops render`/);
      assert.deepEqual([home.folders(), application()], [moved, syncPolicy]);
    }));

  it("before an update that crashes, which is undone on the new host", () =>
    withHousehold(onOld, async (home) => {
      const { error } = await home.up(shopWith({ node: "pi-3" }, {}, "crash"));
      assert.match(error, /update is undone/);
      home.cluster.writes.oweDestroyed(0);
      await home.check();
      assert.deepEqual([home.folders(), home.cluster.serving("shop")], [moved, ["acme/shop:1 1"]]);
    }));
});

describe("a rollback after a move stays on the new host", () => {
  const updated = (node: string) => shopWith({ node }, {}, "2");
  const stories = {
    "an update in the same run": [updated("pi-3")],
    "an earlier update": [updated("pi-2"), updated("pi-3")],
  };
  for (const [name, runs] of Object.entries(stories))
    for (const command of [rollBack, rollBackData])
      it(`and undoes ${name}${command === rollBack ? "" : ", with the data"}`, () =>
        withHousehold(onOld, async (home) => {
          const { cluster, stack } = home;
          cluster.isWritten = command === rollBack;
          for (const apps of runs) await home.deploy(apps);
          assert.deepEqual(cluster.serving("shop"), ["acme/shop:2 2"]);
          const agree = () => Promise.resolve(true);
          assert.equal((await stack.command("shop", (app) => command(app, agree))).error, "");
          await home.check();
          assert.deepEqual(cluster.serving("shop"), ["acme/shop:1 1"]);
        }));

  for (const command of [rollBack, rollBackData])
    it(`also if the volume is on the NAS${command === rollBack ? "" : ", with the data"}`, () =>
      withHousehold(shopWith({ node: "pi-2" }, { shared: true }), async (home) => {
        const { cluster, stack } = home;
        cluster.isWritten = command === rollBack;
        for (const node of ["pi-2", "pi-3"])
          await home.deploy(shopWith({ node }, { shared: true }, "2"));
        const agree = () => Promise.resolve(true);
        assert.equal((await stack.command("shop", (app) => command(app, agree))).error, "");
        await stack.settle();
        assert.deepEqual(cluster.serving("shop"), ["acme/shop:1 1"]);
        assert.partialDeepStrictEqual(cluster.get("deployments", "apps", "shop")?.spec, {
          template: { spec: { nodeSelector: { "kubernetes.io/hostname": "pi-3" } } },
        });
      }));
});

describe("the preview of a move", () => {
  it("names the volume, both places and the apps that stop, and writes nothing", () =>
    withHousehold(onOld, async (home) => {
      const { said, error, process } = await home.up(onNew, {}, true);
      assert.match(
        said,
        /^the volume shop-data \(1Gi\) moves from pi-2 to pi-3; this stops shop$/m,
      );
      assert.deepEqual([error, process.writes], ["", []]);
    }));

  it("tells of one that was interrupted, and writes nothing", () =>
    withHousehold(onOld, async (home) => {
      await home.up(onNew, { interrupted: { by: "kill", step: /PUT .*\.moving/ } });
      const { said, error, process } = await home.up(onNew, {}, true);
      assert.match(said, /the move of shop-data was interrupted/);
      assert.deepEqual([error, process.writes], ["", []]);
    }));
});
