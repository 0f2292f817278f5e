import assert from "node:assert/strict";
import type { ResourceHook, ResourceHookArgs, ResourceTransformationArgs } from "@pulumi/pulumi";
import { ChangeGuard } from "../../../../components/updates/ChangeGuard";
import { type Controller, podTemplate } from "../../../../components/updates/deployed";
import { starter } from "../../../../components/backup/restorer/stopped.ts";
import { configSchema } from "../../../../config/schema";
import { editsBack } from "../../../../operations/apps/rollbackData";
import { FakeApi, pluralOf, type Stored } from "../../../support/cluster/FakeApi";
import { existingCluster, runProgram } from "../../../support/program";
import { guardedStack } from "../../../../components/workloads/declaredApps";
import { databaseApps } from "../../../../components/workloads/relations";

const volumes = { "/data": { size: "1Gi" } };
const shop = { image: "acme/shop:1", uses: ["postgres"], database: { name: "shop" } };
const apps = {
  shop: { ...shop, volumes, environment: { MODE: "old", GONE: "x" }, args: ["--old"] },
  worker: { ...shop, schedule: "0 3 * * *" },
  api: { image: "acme/api:1", uses: ["mariadb"], replicas: 2, port: 80, host: "api" },
  wiki: { image: "acme/wiki:1", uses: ["store"] },
  store: {
    image: "mongo:8.0",
    dump: "mongodb",
    port: 27017,
    volumes: { "/data/db": { size: "1Gi" } },
  },
  page: { image: "acme/page:1" },
};
const stack = {
  ...existingCluster,
  ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
  apps,
};

async function resourcesOf(sections: object): Promise<Resources> {
  const { registrations } = await runProgram({ ...stack, ...sections });
  return registrations.map(({ type, urn, inputs }) => ({ urn, type, inputs }));
}

type Resources = { urn: string; type: string; inputs: object }[];

/** A cluster that has these objects, with bound claims, created databases and no pods. */
function clusterWith(resources: Resources) {
  const cluster = new FakeApi();
  for (const { inputs } of resources) {
    const { kind, metadata } = inputs as Stored;
    if (kind === undefined) continue;
    cluster.put(pluralOf(kind), {
      ...(inputs as Stored),
      ...(kind === "Database" && { status: {} }),
    });
    if (kind === "PersistentVolumeClaim")
      cluster.put("persistentvolumes", {
        metadata: { name: metadata.name },
        spec: { claimRef: metadata },
        status: { phase: "Bound" },
      });
  }
  return cluster.process();
}

describe("the backup before a change", () => {
  let deployed: Resources;

  before(async () => {
    deployed = await resourcesOf({});
  });

  /** What a preview says if the engine calls the hooks of every resource. */
  async function previewed(sections: object) {
    const said = new Set<string>();
    const guard = new ChangeGuard(
      {
        isPreview: true,
        past: { resources: deployed, pending: [], isIncomplete: false },
        hook: (_name, callback) => ({ callback }) as ResourceHook,
        announce: (line) => Promise.resolve(void said.add(line)),
      },
      guardedStack(configSchema.parse({ ...stack, ...sections })),
    );
    const cluster = clusterWith(deployed);
    guard.connect(cluster);
    const steps = (await resourcesOf(sections)).map(({ urn, type, inputs }) => ({
      hooks: guard.transformation({ type, props: inputs, opts: {} } as ResourceTransformationArgs)
        ?.opts.hooks,
      newInputs: inputs,
      oldInputs: deployed.find((one) => one.urn === urn && one.type === type)?.inputs,
    }));
    await guard.beforeRemoval();
    for (const { hooks, ...step } of steps)
      for (const hook of hooks?.beforeUpdate ?? [])
        await (hook as ResourceHook).callback(step as ResourceHookArgs);
    assert.deepEqual(cluster.writes, []);
    return [...said].filter((line) => line.includes("backup ")).sort();
  }

  it("is not made for other limits, a new app, or an app without data", async () => {
    const page = { image: "acme/page:2" };
    const changed = {
      shop: { ...apps.shop, resources: { memory: "1Gi" } },
      page,
      fresh: { ...page, volumes },
    };
    assert.deepEqual(await previewed({ apps: { ...apps, ...changed } }), []);
  });

  it("takes in all that shares data with the app, and nothing else", async () => {
    const changed = {
      worker: { ...apps.worker, command: ["migrate"] },
      api: { ...apps.api, canary: { image: "acme/api:2", percent: 10 } },
      wiki: { ...apps.wiki, image: "acme/wiki:2" },
    };
    const media = { apps: { radarr: { environment: { A: "b" } } } };
    assert.deepEqual(await previewed({ apps: { ...apps, ...changed }, media }), [
      "backup before the update: apps.shop-data, postgres-shop; this briefly stops shop, worker",
      "backup before the update: apps.store-data-db; this briefly stops store, wiki",
      "backup before the update: mariadb-api; this does not stop api",
      "backup before the update: radarr; this briefly stops radarr",
    ]);
  });

  it("is made for the apps of a database server that gets another version", async () => {
    const services = {
      postgres: { version: "18.99-minimal-trixie" },
      mariadb: { version: "11.8.99" },
    };
    assert.deepEqual(await previewed({ services }), [
      "backup before the update of mariadb: mariadb-api; this does not stop api",
      "backup before the update of postgres: apps.shop-data, postgres-shop; this briefly stops shop, worker",
    ]);
  });

  it("is made before a removal, but not when Argo CD takes the apps over", async () => {
    const { api: _api, page: _page, ...left } = apps;
    assert.deepEqual(await previewed({ apps: left }), [
      "backup before the removal: mariadb-api; this stops api",
    ]);
    assert.deepEqual(await previewed({ apps: { ...apps, api: { ...apps.api, enabled: false } } }), [
      "backup before the removal: mariadb-api; this stops api",
    ]);
    const delivery = { by: "argocd", apps: "argocd", repository: "https://git.example.org/a.git" };
    assert.deepEqual(await previewed({ delivery }), []);
  });

  it("is a warning in a stack without backups", async () => {
    const { api: _api, ...left } = apps;
    assert.deepEqual(
      await previewed({
        ops: { appBackups: { enabled: false } },
        apps: { ...left, shop: { ...apps.shop, image: "acme/shop:2" } },
      }),
      ["api", "shop"].map(
        (app) =>
          `no backup of ${app} before this change, because the stack has no backups: see ops.appBackups`,
      ),
    );
  });

  it("lets a rollback write image, arguments and variables back", async () => {
    const changed = {
      apps: {
        shop: {
          ...shop,
          image: "acme/shop:2",
          command: ["new"],
          environment: { MODE: "new", MORE: 1 },
        },
      },
    };
    const templateIn = (all: Resources) =>
      podTemplate(
        all.find(({ urn, type }) => urn.endsWith("::shop") && type.endsWith(":Deployment"))
          ?.inputs as Controller,
      );
    const edits = editsBack(
      configSchema.parse({ ...stack, ...changed }),
      "shop",
      templateIn(deployed),
      templateIn(await resourcesOf(changed)),
    );
    assert.deepEqual(
      Object.entries(edits)
        .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
        .sort(),
      [
        'args=["--old"]',
        "command=undefined",
        'environment.GONE="x"',
        'environment.MODE="old"',
        "environment.MORE=undefined",
        'image="acme/shop:1"',
      ].map((one) => `apps.shop.${one}`),
    );
  });
});

describe("the database apps of an app", () => {
  const member = { image: "acme/any:1", networks: ["home"] };
  const store = { ...apps.store, networks: ["home"], aliases: ["db"], secrets: ["storePassword"] };
  const usersIn = (rows: object) =>
    [...databaseApps(configSchema.parse({ ...stack, apps: { store, ...rows } }).apps)].flatMap(
      ([name, servers]) => (servers.includes("store") ? name : []),
    );

  it("are those of its network that it names or has a secret of", () => {
    const named = { ...member, environment: { URL: "mongodb://db:27017" } };
    const rows = {
      named,
      trusted: { ...member, secrets: { KEY: "storePassword" } },
      other: member,
      far: { ...named, networks: [] },
    };
    assert.deepEqual(usersIn(rows), ["named", "trusted"]);
  });

  it("are all of its network, if no app names them", () => {
    assert.deepEqual(usersIn({ one: member, far: apps.page }), ["one"]);
  });
});

describe("apps that a run has stopped", () => {
  it("are started by the restorer only once the heartbeat and their `before` have ended", async () => {
    const cluster = new FakeApi();
    const { api, writes } = cluster.process();
    const start = starter(api, "restorer");
    const scale = "/apis/apps/v1/namespaces/apps/deployments/shop/scale";
    const seen = (heartbeat: number) => {
      // As commit 6031f2a writes it.
      const stopped = JSON.stringify({
        heartbeat,
        seconds: 30,
        apps: { [scale]: { replicas: 2 } },
      });
      const ledger = cluster.put("configmaps", {
        metadata: { name: "ledger", namespace: "restorer" },
        data: { stopped },
      });
      return { ledger, pods: [], jobs: [], cronJobs: [] };
    };
    cluster.put("deployments", {
      metadata: { name: "shop", namespace: "apps" },
      spec: { replicas: 0 },
    });
    const labels = { "job-name": "shop-before" };
    const migration = cluster.put("pods", {
      metadata: { name: "one", namespace: "apps", labels },
      status: { phase: "Succeeded" },
    });
    for (const second of [100, 120, 140]) await start(seen(second), second * 1000);
    await start(seen(140), 169_000);
    migration.status.phase = "Running";
    await start(seen(140), 170_000);
    assert.deepEqual(writes, []);
    migration.status.phase = "Succeeded";
    await start(seen(140), 175_000);
    assert.deepEqual(cluster.get("deployments", "apps", "shop")?.spec, { replicas: 2 });
    assert.deepEqual(cluster.get("configmaps", "restorer", "ledger")?.data, {});
  });
});
