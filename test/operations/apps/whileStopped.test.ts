import assert from "node:assert/strict";
import { renderBackups } from "../../../components/backup/renderJobs";
import { configSchema } from "../../../config/schema";
import { whileStopped } from "../../../operations/apps/whileStopped";
import { FakeApi, type Stored } from "../../support/cluster/FakeApi";
import { ownCluster } from "../../support/program";
import { dataNamespaces } from "../../../components/workloads/backups";

const config = configSchema.parse({
  ...ownCluster,
  apps: {
    shop: { image: "acme/shop:1", uses: ["valkey"] },
    report: { image: "acme/report:1", schedule: "0 3 * * *" },
  },
  releases: {
    wiki: {
      chart: "wiki",
      repository: "https://charts.example.org",
      version: "1.0.0",
      backup: { claims: ["wiki-data"] },
    },
  },
});

const recorder = { phase: <T>(_name: string, work: () => Promise<T>) => work() };

const object = (path: string, spec: object, annotations = {}): [string, Stored] => {
  const [plural = "", namespace, name = ""] = path.split("/");
  return [plural, { metadata: { name, namespace, annotations }, spec }];
};

function clusterWith(...objects: [string, Stored][]) {
  const cluster = new FakeApi();
  for (const [plural, one] of objects) cluster.put(plural, one);
  const running = () =>
    ["deployments", "statefulsets", "cronjobs"]
      .flatMap((plural) => cluster.all<{ spec: { replicas?: number; suspend?: boolean } }>(plural))
      .map(({ spec }) => spec.replicas ?? !spec.suspend);
  /** How its controllers run while an app is stopped, and afterwards. */
  const stop = async (app: string, killedAt = Infinity) => {
    const own = Object.assign(cluster.process(), { lives: killedAt });
    let result: unknown;
    whileStopped({ ...own, config, print: own.tell }, [app], recorder, () =>
      Promise.resolve(running()),
    ).then(
      (during) => (result = [during, running()]),
      (error: unknown) => (result = String(error)),
    );
    await cluster.run(() => result !== undefined || own.lives < 0, 600);
    return result;
  };
  return { cluster, stop };
}

const ledger = object("configmaps/restorer/ledger", {});

describe("an app whose data is replaced", () => {
  it("stops with its canary, and gets the replicas that an earlier release has noted", async () => {
    const { stop } = clusterWith(
      ledger,
      object("deployments/apps/shop", { replicas: 0 }, { "bramble.dev/replicas-before-copy": "3" }),
      object("deployments/apps/shop-canary", { replicas: 1 }),
    );
    assert.deepEqual(await stop("shop"), [
      [0, 0],
      [3, 1],
    ]);
  });

  for (const [where, more] of [
    ["with", [ledger]],
    ["without", []],
  ] as const) {
    it(`gets its replicas back from the next command after a killed one, ${where} a ledger`, async () => {
      const { cluster, stop } = clusterWith(
        ...more,
        object("deployments/apps/shop", { replicas: 2 }),
      );
      await stop("shop", 2);
      assert.deepEqual(cluster.get("deployments", "apps", "shop")?.spec, { replicas: 0 });
      assert.deepEqual(await stop("shop"), [[0], [2]]);
    });
  }

  it("is suspended if it has a schedule", async () => {
    const { stop } = clusterWith(
      object("cronjobs/apps/report", {
        jobTemplate: { spec: { template: { spec: { containers: [] } } } },
      }),
    );
    assert.deepEqual(await stop("report"), [[false], [true]]);
  });

  it("is found in its own namespace if it is a service", async () => {
    const { stop } = clusterWith(object("deployments/valkey/valkey", { replicas: 1 }));
    assert.deepEqual(await stop("valkey"), [[0], [1]]);
  });

  it("need not exist yet", async () => {
    assert.deepEqual(await clusterWith().stop("shop"), [[], []]);
  });

  it("is all that its Helm release runs, and nothing else may use its volume", async () => {
    const spec = { replicas: 2, selector: { matchLabels: { app: "wiki" } } };
    const { cluster, stop } = clusterWith(
      object("statefulsets/wiki/wiki", spec, { "meta.helm.sh/release-name": "wiki" }),
      object("statefulsets/wiki/db", spec),
    );
    assert.deepEqual(await stop("wiki"), [
      [0, 2],
      [2, 2],
    ]);
    const [job] = dataNamespaces(config)
      .filter(({ namespace }) => namespace === "wiki")
      .flatMap(renderBackups);
    cluster.put("cronjobs", job as Stored);
    const volumes = [{ name: "own", persistentVolumeClaim: { claimName: "wiki-data" } }];
    const [, pod] = object("pods/wiki/agent", {
      volumes,
      containers: [{ volumeMounts: [{ name: "own" }] }],
    });
    cluster.put("pods", { ...pod, status: { phase: "Running" } });
    assert.match(String(await stop("wiki")), /pod agent still uses the volume/);
    assert.deepEqual(cluster.get("statefulsets", "wiki", "wiki")?.spec, spec);
  });
});
