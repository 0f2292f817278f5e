import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { renderVerify } from "../../../components/backup/renderJobs";
import { configSchema } from "../../../config/schema";
import { listBackups } from "../../../operations/apps/backups";
import { download } from "../../../operations/apps/download";
import { type Kubectl, kubectlWith } from "../../../operations/lib/kubectl/kubectl";
import { ownCluster } from "../../support/program";
import { type Bench, checkpoint, killedApp, on, saved, scripts } from "./bench";
import { dataNamespaces } from "../../../components/workloads/backups";

const config = configSchema.parse({
  ...ownCluster,
  media: { enabled: false },
  apps: {
    notes: { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } }, uses: ["postgres"] },
  },
  ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
});

const TAG = "apps.notes-data";

const deployment = {
  metadata: { name: "notes" },
  spec: {
    template: {
      spec: {
        volumes: [{ name: "v", persistentVolumeClaim: { claimName: "notes-data" } }],
        containers: [
          {
            volumeMounts: [
              { name: "v", mountPath: "/data" },
              { name: "v", mountPath: "/data/pictures", subPath: "photos" },
            ],
          },
        ],
      },
    },
  },
};

/** The commands with a cluster whose `kubectl exec` runs the real script on the bench. */
function cluster(bench: Bench) {
  bench.environment["TAG"] = TAG;
  const variables = Object.entries(bench.environment).map(([name, value]) => `${name}='${value}'`);
  // With the file `cut`, the connection ends after a part of the data, and with exit code 0.
  const exec = `#!/bin/bash
    while [ "$1" != -- ]; do shift; done; shift
    export ${variables.join(" ")}; PATH=${bench.path("tools")}:$PATH
    set -- "\${@/#\\/scripts/${scripts}}"
    [[ -e ${bench.path("cut")} && $* == *=stream* ]] || exec "$@"
    "$@" </dev/null 2>/dev/null | head -c "$(cat ${bench.path("cut")})"`;
  bench.sh("mkdir -p bin");
  writeFileSync(bench.path("bin/kubectl"), exec, { mode: 0o755 });
  process.env["PATH"] = `${bench.path("bin")}:${process.env["PATH"] ?? ""}`;
  const [calls, printed] = [new Array<string>(), new Array<string>()];
  const conditions = ["Complete", "ContainersReady"].map((type) => ({ type, status: "True" }));
  const answers: Record<string, unknown> = {
    cronjob: dataNamespaces(config).map(renderVerify)[0],
    "--raw": { metadata: {}, status: { conditions } },
    pods: { items: [{ status: { conditions } }] },
    "deployments,statefulsets,cronjobs": { items: [deployment] },
  };
  const kubectl: Kubectl = (args, ...more) => {
    const [verb = "", kind = ""] = args;
    if (verb === "exec") return kubectlWith("none")(args, ...more);
    if (verb === "logs") return Promise.resolve(bench.succeeds("backups").log);
    if (verb !== "get") calls.push(verb);
    return Promise.resolve(JSON.stringify(answers[kind] ?? {}));
  };
  const print = (text: string) => void printed.push(text);
  const context = { stack: "home", directory: bench.root, config, kubectl, cluster: [], print };
  const fetch = (to: string, more: { copy?: string; path?: string } = {}) =>
    download(context, { app: "notes", to: bench.path(to), ...more });
  return { context, fetch, calls, printed };
}

const filesIn = (bench: Bench, folder: string) =>
  bench.sh(`cd ${folder}; find . ! -type d -printf '%P\\n' | sort`).split("\n");

function savedDatabase(bench: Bench, text: string, CLOCK = "now"): void {
  bench.sh(`mkdir -p dump; mount --bind dump $V; echo ${text} >$V/database.dump`);
  bench.succeeds("save", { TAG: "postgres-notes", CLOCK });
  bench.sh("umount $V");
}

describe("the commands that read backups", () => {
  const path = process.env["PATH"];
  afterEach(() => (process.env["PATH"] = path));

  it(
    "list each backup once, with its reason, version and places, and name a place that is away",
    on(async (bench) => {
      bench.useBoth();
      const { context, printed } = cluster(bench);
      bench.succeeds("save");
      bench.sh("head -c 100k /dev/urandom >$V/file");
      bench.succeeds("save", { APP_VERSION: "1.2" });
      checkpoint(bench, ":", { APP_VERSION: "1.3-rc_1" });
      bench.succeeds("safety");
      bench.succeeds("emptied");
      const { backups } = await listBackups(context);
      assert.deepEqual(
        backups.map(({ reason, version, places, bytes = 0 }) => [
          reason,
          version,
          places.length,
          bytes >> 10,
        ]),
        [
          ["before restore", "", 2, 100],
          ["before update", "1.3-rc_1", 2, 100],
          ["regular", "1.2", 2, 100],
          ["empty", "", 2, 0],
        ],
      );
      bench.away("a");
      assert.equal((await listBackups(context)).backups.length, 4);
      assert.match(printed.join(), /it cannot be read/);
    }),
  );

  it(
    "download an SQLite file with the journal that its killed app has left",
    on(async (bench) => {
      const { fetch } = cluster(bench);
      saved(bench, killedApp);
      await fetch("out", { path: "/data/app.db" });
      assert.equal(bench.sql("out/notes-data/app.db", "SELECT * FROM last"), "7");
    }),
  );

  it(
    "download volume and database into a private folder, with SQLite files in their places",
    on(async (bench) => {
      const { context, fetch, calls } = cluster(bench);
      bench.sh("mkdir $V/db $V/photos");
      for (const file of ["$V/db/app.db", "$V/'odd [1].db'"])
        bench.sql(file, "CREATE TABLE t AS SELECT 7");
      saved(
        bench,
        "head -c 3M /dev/urandom >photos/large; ln -s nowhere link; echo stale >db/app.db-journal; chmod 555 photos",
      );
      savedDatabase(bench, "first");
      const copy = (await listBackups(context)).backups[0]?.ids[0]?.slice(0, 8) ?? "";
      savedDatabase(bench, "second", "1 day");
      bench.sh("mkdir -m 755 out");
      calls.length = 0;
      await fetch("out", { copy });
      assert.deepEqual(filesIn(bench, "out"), [
        "notes-data/db/app.db",
        "notes-data/db/app.db-journal",
        "notes-data/link",
        "notes-data/odd [1].db",
        "notes-data/photos/large",
        "postgres-notes/database.dump",
      ]);
      assert.equal(
        bench.sh("cmp {$V,out/notes-data}/photos/large; stat -c %a out; cat out/p*/*"),
        "700\nfirst",
      );
      assert.equal(bench.sql("out/notes-data/db/app.db", "SELECT * FROM t"), "7");
      assert.deepEqual(calls, ["create", "delete"]);
      await fetch("newest");
      assert.equal(bench.sh("cat newest/p*/*"), "second");
    }),
  );

  it(
    "download one file or folder, by the app's path or the volume's, whatever its name",
    on(async (bench) => {
      const { fetch } = cluster(bench);
      const odd = "photos/$(touch ran) *: 'é\"";
      bench.sh('mkdir $V/photos; echo odd >"$V/$ODD"', { ODD: odd });
      bench.sql("$V/photos/index.db", "CREATE TABLE t AS SELECT 7");
      saved(bench, "echo other >other");
      for (const [index, [wanted, ...files]] of [
        ["/data/photos/", odd, "photos/index.db"],
        ["/data/pictures/index.db", "photos/index.db"],
        [`./${odd}`, odd],
      ].entries()) {
        await fetch(`out${index}`, { path: wanted ?? "" });
        assert.deepEqual(filesIn(bench, `out${index}/notes-data`), files);
      }
      assert.equal(bench.sh("cat out2/notes-data/photos/*"), "odd");
      await assert.rejects(
        fetch("none", { path: "/data/oth*" }),
        /has no file or folder \/data\/oth\*$/,
      );
      await assert.rejects(fetch("none", { copy: "2020-01-31" }), /notes has no backup 2020-01-31/);
      assert.ok(!existsSync(bench.path("none")));
    }),
  );

  it(
    "leave nothing of a download that breaks off, or of a backup that is damaged",
    on(async (bench) => {
      const { fetch } = cluster(bench);
      saved(bench, "head -c 1M /dev/urandom >large");
      for (const [bytes, more] of [
        [0, {}],
        [500_000, {}],
        [500_000, { path: "large" }],
      ] as const) {
        bench.sh(`echo ${bytes} >cut`);
        await assert.rejects(fetch("out", more), /^Error: the download failed: [^\n]+$/);
        assert.equal(bench.sh("ls -A out"), "");
      }
      bench.sh(
        "rm cut; head -c 8k /dev/urandom | dd of=$(find a -size +900k) bs=8k seek=1 conv=notrunc",
      );
      await assert.rejects(fetch("out"), /^Error: the download failed: [^\n]+$/);
      assert.equal(bench.sh("ls -A out"), "");
    }),
  );
});
