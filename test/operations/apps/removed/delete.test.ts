import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { renderVerify } from "../../../../components/backup/renderJobs";
import type { Ledger } from "../../../../components/backup/restorer/objects.ts";
import { judge } from "../../../../components/backup/restorer/verdict.ts";
import type { Api } from "../../../../components/cluster/api";
import { compareData } from "../../../../components/dataChecks/compareData";
import { dataNamespaces } from "../../../../components/workloads/backups";
import { configSchema } from "../../../../config/schema";
import { deleteLeftovers } from "../../../../operations/apps/removed/delete";
import { storageFolder } from "../../../../components/volumeMoves/folders";
import type { Folder } from "../../../../operations/apps/removed/folders";
import { ownersIn, relationOf } from "../../../../operations/apps/removed/owners";
import { tagOfClaim } from "../../../../operations/apps/removed/tags";
import type { Kubectl } from "../../../../operations/lib/kubectl/kubectl";
import { recordsOf } from "../../../../operations/lib/records/records";
import { ownCluster } from "../../../support/program";

const app = (path = "/data", more = {}, volume = {}) => ({
  image: "acme/app:1",
  volumes: { [path]: { size: "1Gi", ...volume } },
  ...more,
});

const configOf = (apps: object) =>
  configSchema.parse({
    ...ownCluster,
    media: { enabled: false },
    apps: { other: app(), ...apps },
    storage: { nfs: { server: "nas.lan", path: "/export" } },
    ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
  });

const historyOf = (earlier: readonly unknown[]) =>
  earlier.map((apps) => ({ config: { "bramble:apps": { value: JSON.stringify(apps) } } }));

const ledgerPath = "/api/v1/namespaces/restorer/configmaps/ledger";

let directory: string;

interface Step {
  readonly command: string[];
  readonly env?: { name: string; value: string }[];
}

/** A stand-in for a cluster, its hosts, an export and the backups. It only stores and deletes. */
function home(apps: object, ...earlier: object[]) {
  const config = configOf(apps);
  const objects = new Map<string, object>();
  const state = {
    folders: new Array<Folder>(),
    exported: new Array<string>(),
    tags: new Array<string>(),
    unread: new Array<string>(),
    silent: new Map<string, string>(),
    printed: "",
    changesLeft: Infinity,
  };
  const changing = () => {
    if (state.changesLeft-- <= 0) throw new Error("cut off");
  };
  const api: Api = (url, method = "GET", body = {}) => {
    const [path = ""] = url.split("?");
    if (method !== "GET") changing();
    if (method === "PUT") objects.set(path, body);
    if (method === "DELETE") objects.delete(path);
    const items = [...objects].flatMap(([at, one]) =>
      at.split("/").at(-2) === path.split("/").at(-1) ? one : [],
    );
    return Promise.resolve(JSON.stringify(items.length > 0 ? { items } : objects.get(path)));
  };
  const answerOf = ({ command: [, , , verb, folder = ""], env = [] }: Step) => {
    if (verb === "delete")
      state.exported = state.exported.filter((one) => `/export/apps/${one}` !== folder);
    if (verb)
      return {
        bytes: 1,
        names: state.exported.filter((one) => `/export/apps/${one}`.split(".")[0] === folder),
      };
    const { ACTION, TAGS = "" } = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    if (ACTION === "forget") {
      changing();
      state.tags = state.tags.filter((tag) => !TAGS.split(" ").includes(tag));
    }
    const snapshots = state.tags.map((tag) => ({
      tag,
      generation: 1,
      bytes: 1,
      repository: "sftp:host.pi-2:/store",
      isOwn: true,
    }));
    return { snapshots, unread: state.unread, problems: state.unread };
  };
  let log = {};
  const kubectl: Kubectl = ([verb, kind], input = "{}") => {
    const { spec } = JSON.parse(input) as { spec?: { template: { spec: { containers: [Step] } } } };
    if (spec) log = answerOf(spec.template.spec.containers[0]);
    const completed = {
      items: [],
      metadata: {},
      status: { conditions: [{ type: "Complete", status: "True" }] },
    };
    const object = kind === "cronjob" ? dataNamespaces(config).map(renderVerify)[0] : completed;
    return Promise.resolve(JSON.stringify(verb === "logs" ? log : object));
  };
  const put = (kind: string, name: string, more: object = {}, labels = {}) => {
    const above = kind === "persistentvolumes" ? "" : "/namespaces/apps";
    objects.set(`/api/v1${above}/${kind}/${name}`, {
      metadata: { name, namespace: "apps", labels },
      ...more,
    });
  };
  const folder = (name: string, namespace = "apps", databases: string[] = []) => {
    const path = `${storageFolder}/pvc-1_${namespace}_${name}`;
    const remove = () => {
      changing();
      return Promise.resolve((state.folders = state.folders.filter((one) => one.path !== path)));
    };
    const tag = tagOfClaim(config, namespace, name.split(".")[0]);
    state.folders.push({
      tag,
      host: "pi-1",
      path,
      databases,
      measure: () => Promise.resolve(2048),
      remove,
    });
    return path;
  };
  /** Without an owner, it has no claim, as after a rebuild. */
  const volume = (name: string, owner?: string, namespace = "apps", databases: string[] = []) => {
    const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["pi-1"] }];
    const spec = {
      claimRef: { namespace, name },
      local: { path: folder(name.replace(".unused", "$&-1"), namespace, databases) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    };
    const status = { phase: owner ? "Bound" : "Available" };
    put("persistentvolumes", name, { spec, status });
    const labels = { "app.kubernetes.io/name": owner, "app.kubernetes.io/part-of": "apps" };
    if (owner) put("persistentvolumeclaims", name, { spec: { volumeName: name }, status }, labels);
  };
  const run = (name: string, { backups = true, agrees = (): boolean => true } = {}) => {
    const print = (text: string) => void (state.printed += text);
    const options = { app: name, backups, confirm: () => Promise.resolve(agrees()) };
    const context = { stack: "home", directory, config, kubectl, api, print };
    return deleteLeftovers(context, options, ownersIn(config, historyOf(earlier)), { ...state });
  };
  const left = () => state.folders.map(({ path }) => path.split("_").at(-1));
  const ledger = () => (objects.get(ledgerPath) as { data: Ledger }).data;
  return { state, objects, api, put, folder, volume, run, left, ledger };
}

function removedNotes() {
  const site = home({}, { notes: app() });
  site.volume("notes-data", "notes");
  site.folder("notes-data.unused-1");
  site.state.tags = ["", "-before-update", "+draft"].map((end) => `apps.notes-data${end}`);
  site.put("configmaps", "unrelated");
  const data = {
    "saved.apps.notes-data": "2020",
    "generation.apps.notes-data": "1",
    "saved.apps.other-data": "2020",
  };
  site.objects.set(ledgerPath, { metadata: { name: "ledger" }, data });
  return site;
}

const mounting = (volume: object) => ({ spec: { template: { spec: { volumes: [volume] } } } });

describe("bramble apps delete", () => {
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "bramble-delete-"))));
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });
  const verdict = (ledger: Ledger) =>
    judge("apps.notes-data", ledger, { newest: {}, states: ["open"], problem: "" }, false);

  it("shows sizes, asks, deletes, ends the warning and keeps the backups", async () => {
    const { run, left, state, api, ledger } = removedNotes();
    const warnings = async () => (await compareData(api, [], [])).warnings.join();
    assert.equal(await run("notes", { agrees: () => false }), 1);
    assert.match(
      state.printed,
      /^volume notes-data +pi-1 +2.0 KiB\nfolder .*unused-1 .*\n2 backups of volume notes-data +pi-2 /m,
    );
    assert.match(await warnings(), /bramble apps delete notes$/);
    assert.equal(await run("notes", { backups: false }), 0);
    assert.deepEqual(
      [left(), await warnings(), state.tags.length, verdict(ledger())],
      [[], "", 3, "lost"],
    );
    assert.deepEqual(
      recordsOf("run", "home", directory).map(({ outcome }) => outcome),
      ["succeeded"],
    );
  });

  it("goes on after an interruption at any step, and never lets an app wait for deleted backups", async () => {
    for (let step = 0; step < 10; step++) {
      const { run, left, state, ledger, objects } = removedNotes();
      state.changesLeft = step;
      await assert.rejects(run("notes"), /cut off/);
      assert.ok(state.tags.length > 0 || verdict(ledger()) === "new");
      state.changesLeft = Infinity;
      await run("notes");
      assert.deepEqual(
        [left(), state.tags, objects.size, Object.keys(ledger())],
        [[], [], 2, ["saved.apps.other-data", "forgotten"]],
      );
    }
  });

  it("fails with each place that does not answer, and keeps the volumes of such a host", async () => {
    const { run, state, objects } = removedNotes();
    Object.assign(state, { folders: [], unread: ["sftp:host.pi-3:/store: it cannot be read"] });
    state.silent.set("pi-1", "pi-1 does not answer SSH");
    await assert.rejects(
      run("notes"),
      /pi-1 does not answer SSH\npi-3: it cannot be read\n[^]*run this again$/,
    );
    assert.deepEqual([objects.size, state.tags], [4, []]);
  });

  const sharing = app("/files", {}, { name: "notes-data" });
  for (const [who, apps, ...earlier] of [
    ["an app that shares it", { wiki: sharing }],
    ["a disabled app that shares it", { wiki: { ...sharing, enabled: false } }],
    ["an app that was removed later", {}, { wiki: sharing }],
    ["the app itself, if it is disabled", { notes: app("/data", { enabled: false }) }],
    [
      "the app itself, if it has no backups any more",
      { notes: app("/data", {}, { backup: false }) },
    ],
  ] as const) {
    it(`keeps a volume and its backups for ${who}`, async () => {
      const { volume, run, left, state } = home(apps, ...earlier, { notes: app() });
      volume("notes-data", "notes");
      state.tags = ["apps.notes-data-before-update"];
      await run("notes");
      assert.deepEqual([left(), state.tags.length], [["notes-data"], 1]);
      assert.match(state.printed, /^volume notes-data stays: /);
    });
  }

  it("keeps what anything in the cluster mounts, by its claim or by its path", async () => {
    const { put, run, left, state } = removedNotes();
    put("deployments", "mine", mounting({ persistentVolumeClaim: { claimName: "notes-data" } }));
    await run("notes");
    assert.equal(left().length, 2);
    put(
      "deployments",
      "mine",
      mounting({ hostPath: { path: `${state.folders[0]?.path ?? ""}/photos` } }),
    );
    await run("notes");
    assert.deepEqual(left(), ["notes-data"]);
  });

  it("refuses a typo, a former name, and an app that is deployed while it asks", async () => {
    await assert.rejects(
      home({ diary: app("/data", { formerly: "notes" }) }).run("notes"),
      /notes is now diary/,
    );
    const { put, run, left } = removedNotes();
    await assert.rejects(run("note"), /found nothing of an app note.*notes/);
    const agrees = () => {
      put("deployments", "notes", mounting({}), { "app.kubernetes.io/name": "notes" });
      return true;
    };
    await assert.rejects(run("notes", { agrees }), /notes is still deployed/);
    assert.equal(left().length, 2);
  });

  it("tells notes from notes-db after a rebuild, and does not guess without the history", async () => {
    for (const [earlier, stays] of [
      [{ notes: app(), "notes-db": app() }, ["notes-db-data"]],
      [{ notes: app("/db/data") }, []],
      [{}, ["notes-db-data"]],
    ] as const) {
      const { volume, run, left } = home({}, earlier);
      volume("notes-data");
      volume("notes-db-data");
      await run("notes");
      assert.deepEqual(left(), stays);
      for (const name of stays) await run(name);
      assert.deepEqual(left(), []);
    }
  });

  it("offers a present app its old copies and dropped volumes, but none during a move", async () => {
    const { volume, run, left, put, objects, api } = home(
      { diary: app("/data", { formerly: "notes" }) },
      { notes: app("/var/cache") },
    );
    volume("notes-data", "diary");
    volume("notes-data.unused");
    volume("notes-var-cache", "notes");
    put("configmaps", "notes-data.moving");
    await run("diary");
    assert.deepEqual(left(), ["notes-data", "notes-data.unused-1"]);
    assert.match(
      (await compareData(api, [], [])).warnings.join(),
      /old copy of notes-data .* bramble apps delete/,
    );
    objects.delete("/api/v1/namespaces/apps/configmaps/notes-data.moving");
    await run("diary");
    assert.deepEqual([left(), objects.size], [["notes-data"], 2]);
  });

  it("offers a present app the unfinished copy of a move from before a rebuild", async () => {
    const [rebuilt, moving] = [home({ notes: app() }), home({ notes: app() })];
    for (const site of [rebuilt, moving]) {
      site.volume("notes-data", "notes");
      site.folder("notes-data.incoming");
    }
    moving.put("persistentvolumeclaims", "notes-data.incoming");
    for (const site of [rebuilt, moving]) await site.run("notes");
    assert.deepEqual(rebuilt.left(), ["notes-data"]);
    assert.deepEqual(moving.left(), ["notes-data", "notes-data.incoming"]);
  });

  it("finds the folders of a shared volume on the NFS server after a rebuild", async () => {
    const notes = app("/data", {}, { shared: true });
    const { run, state } = home({}, { notes, wiki: notes });
    state.exported = ["notes-data", "notes-data.unused-1", "wiki-data"];
    await run("notes");
    assert.deepEqual(state.exported, ["wiki-data"]);
  });

  it("deletes the volume of a stopped MariaDB only if it has no other app's database", async () => {
    const blog = app("/data", { uses: ["mariadb"] });
    const [alone, both] = [home({}, { blog }), home({}, { blog, wiki: blog })];
    alone.volume("mariadb", undefined, "mariadb", ["blog", "blog_before_2026"]);
    both.volume("mariadb", undefined, "mariadb", ["blog", "wiki"]);
    await alone.run("blog");
    await assert.rejects(both.run("blog"), /bramble apps delete mariadb/);
    assert.deepEqual([alone.left(), both.left()], [[], ["mariadb"]]);
    await both.run("mariadb");
    assert.deepEqual(both.left(), []);
  });
});

describe("the owner of a database", () => {
  const user = (name?: string) => app("/data", { uses: ["postgres"], database: { name } });

  it("is the app that has used it last, whatever else the history has", () => {
    const earlier = [
      null,
      "text",
      [1],
      { notes: 7 },
      { notes: user("memos"), shop: user(), broken: {} },
    ];
    const owners = ownersIn(configOf({ worker: user("shop") }), [{}, ...historyOf(earlier)]);
    const pairs = [
      ["notes", "memos"],
      ["shop", "shop"],
      ["notes", "notes-db"],
      ["notes", "shop"],
    ] as const;
    assert.deepEqual(
      pairs.map(([name, database]) => relationOf(owners, name, `postgres-${database}`)),
      ["owner", "former", "possible", undefined],
    );
  });

  it("is not an app that is only named like the shared server", () => {
    const owners = ownersIn(configOf({}), historyOf([{ postgres: app() }]));
    assert.equal(relationOf(owners, "postgres", "postgres"), undefined);
  });
});
