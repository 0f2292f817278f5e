import assert from "node:assert/strict";
import { renderBackups, renderVerify } from "../../../components/backup/renderJobs";
import { type Action, jobFrom } from "../../../components/backup/restorer/jobs.ts";
import type { Ledger } from "../../../components/backup/restorer/objects.ts";
import type { CronJob, Pod } from "../../../components/cluster/kinds.ts";
import { judge, type Listing, reconciler } from "../../../components/backup/restorer/reconcile.ts";
import { configSchema } from "../../../config/schema";
import { needsOf, ownCluster, runProgram } from "../../support/program";
import { dataNamespaces } from "../../../components/workloads/backups";

const notes = {
  image: "acme/notes:1",
  uses: ["postgres"],
  volumes: { "/data": { size: "1Gi" } },
  before: ["migrate"],
};
const sections = {
  ...ownCluster,
  media: { enabled: false },
  apps: { notes },
  ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
};
const rendered = dataNamespaces(configSchema.parse(sections)).flatMap((one) => [
  ...renderBackups(one),
  renderVerify(one),
]);
const cronJobs = JSON.parse(JSON.stringify(rendered)) as CronJob[];

const answer = (state: Listing["states"][number], newest = {}): Listing => ({
  newest,
  states: [state],
  problem: ["open", "missing"].includes(state) ? "" : state,
});

describe("the restorer", () => {
  const cases: [string, Ledger, Listing | undefined, ReturnType<typeof judge>, hasRun?: true][] = [
    [
      "before the destination has answered",
      { first: "true", listed: "true" },
      undefined,
      "unknown",
    ],
    ["in a rebuilt cluster whose destination has it", {}, answer("open", { t: "2026" }), "lost"],
    ["in a rebuilt cluster whose destination has others", {}, answer("open", { u: "2026" }), "new"],
    ["in a rebuilt cluster whose destination is away", {}, answer("away"), "unknown"],
    [
      "that was saved, although the destination is empty",
      { "saved.t": "2026" },
      answer("missing"),
      "lost",
    ],
    ["of a new app while the destination is away", { listed: "true" }, answer("away"), "new"],
    ["of a new stack while the destination is away", { first: "true" }, answer("away"), "new"],
    [
      "that an earlier release has saved, while the destination is away",
      { first: "true" },
      answer("away"),
      "unknown",
      true,
    ],
    ["beside backups under another key", { first: "true" }, answer("foreign"), "unknown"],
    [
      "that somebody has emptied",
      { "saved.t": "2025", "emptied.t": "2026" },
      answer("foreign"),
      "new",
    ],
    [
      "that was saved after it was emptied",
      { "saved.t": "2027", "emptied.t": "2026" },
      answer("open"),
      "lost",
    ],
    [
      "that was emptied after a backup whose clock was ahead",
      { "saved.t": "2035", "generation.t": "1", "emptied.t": "2026" },
      answer("open", { t: "2035" }),
      "new",
    ],
  ];
  for (const [when, ledger, listing, verdict, hasRun = false] of cases) {
    it(`takes an empty volume ${when} for ${verdict}`, () => {
      assert.equal(judge("t", ledger, listing, hasRun), verdict);
    });
  }

  it("has a new role tried again every five seconds, and leaves other roles alone", async () => {
    const role = (name: string, applied: boolean, time: number) => ({
      metadata: { name, namespace: "postgres", creationTimestamp: new Date(time).toISOString() },
      status: { applied },
    });
    const roles = [role("new", false, 0), role("done", true, 0), role("broken", false, -3_600_000)];
    const touched: unknown[] = [];
    const reconcile = reconciler((path) => {
      touched.push(path.split("/databaseroles/")[1]);
      return Promise.resolve(undefined);
    }, "restorer");
    const seen = { pods: [], jobs: [], cronJobs: [], databases: [], roles, ledger: {} };
    for (const now of [0, 500, 5000]) await reconcile({ ...seen, now });
    assert.deepEqual(touched, ["new", "new"]);
  });

  it("fills a lost volume once, on the node where its app waits, and holds the app back", async () => {
    const name = "await-data-0";
    const pod: Pod = {
      metadata: { name: "notes-1", namespace: "apps" },
      spec: {
        nodeName: "pi-4",
        containers: [],
        initContainers: [{ name, env: [{ name: "WAITS_FOR", value: "apps.notes-data" }] }],
      },
      status: { initContainerStatuses: [{ name, state: { running: { startedAt: "" } } }] },
    };
    const calls: string[] = [];
    const reconcile = reconciler((path, method = "", body) => {
      calls.push(`${method} ${path} ${JSON.stringify(body)}`);
      return Promise.resolve(undefined);
    }, "restorer");
    const seen = {
      pods: [pod],
      jobs: [],
      cronJobs,
      databases: [],
      roles: [],
      ledger: { "saved.apps.notes-data": "2026" },
    };
    for (const now of [0, 500]) await reconcile({ ...seen, now });
    assert.equal(
      calls.filter((call) =>
        /^POST \S+apps\/jobs .*"ACTION","value":"fill".*"nodeName":"pi-4"/.test(call),
      ).length,
      1,
    );
    assert.doesNotMatch(calls.join(), /pods\/notes-1/);
  });

  it("takes an emptied volume for lost again after its next backup, whatever the clock said", async () => {
    const tag = "apps.notes-data";
    const backup = (generation: number): Pod => {
      const message = JSON.stringify({ result: "saved", time: "1970-01-02T00:00:00Z", generation });
      return {
        metadata: { name: "backup", namespace: "apps" },
        spec: { containers: [{ name: "restic", env: [{ name: "TAG", value: tag }] }] },
        status: { containerStatuses: [{ state: { terminated: { exitCode: 0, message } } }] },
      };
    };
    const verdictAfter = async (generation: number) => {
      const ledger: Record<string, string | undefined> = {
        [`saved.${tag}`]: "2025",
        [`generation.${tag}`]: "7",
        [`emptied.${tag}`]: "2026",
      };
      await reconciler((_path, _method, body) => {
        for (const [key, value] of Object.entries(
          (body as { data: Record<string, string | null> }).data,
        ))
          ledger[key] = value ?? undefined;
        return Promise.resolve(undefined);
      }, "restorer")({
        pods: [backup(generation)],
        jobs: [],
        cronJobs: [],
        databases: [],
        roles: [],
        ledger,
        now: 0,
      });
      return judge(tag, ledger, answer("open"), true);
    };
    assert.deepEqual([await verdictAfter(7), await verdictAfter(8)], ["new", "lost"]);
  });

  it("takes a volume for lost whose only backup is one before an update", async () => {
    const tag = "apps.notes-data";
    const made = {
      result: "saved",
      time: "2026-01-31T10:00:00Z",
      generation: 8,
      places: ["a", "b"],
    };
    const ledger = { [`made.${tag}`]: JSON.stringify(made), [`emptied.${tag}`]: "2025" };
    const patches: unknown[] = [];
    await reconciler((_path, _method, body) => {
      patches.push(body);
      return Promise.resolve(undefined);
    }, "restorer")({ pods: [], jobs: [], cronJobs: [], databases: [], roles: [], ledger, now: 0 });
    const data = {
      [`made.${tag}`]: null,
      [`emptied.${tag}`]: null,
      [`saved.${tag}`]: made.time,
      [`generation.${tag}`]: "8",
      [`places.${tag}`]: "a b",
    };
    assert.deepEqual(patches, [{ data }]);
  });

  it("saves a volume at rest with restic alone, and records its emptying without mounting it", () => {
    const volume =
      cronJobs.find(({ metadata }) => metadata.name === "backup-notes-data") ?? assert.fail();
    assert.deepEqual(jobFrom(volume, "safety").spec.template.spec.initContainers, []);
    const { activeDeadlineSeconds, template } = jobFrom(volume, "emptied").spec;
    assert.deepEqual([activeDeadlineSeconds, template.spec.initContainers], [180, []]);
    assert.ok(!template.spec.volumes.some(({ name }) => name === "config"));
  });

  it("tells the backups of an app the version that works, once, and passes it to their Jobs", async () => {
    const pod = (version: string, status: Pod["status"], job?: string): Pod => ({
      metadata: {
        name: version,
        namespace: "apps",
        creationTimestamp: version,
        labels: {
          "app.kubernetes.io/name": "notes",
          "app.kubernetes.io/version": version,
          ...(job && { "batch.kubernetes.io/job-name": job }),
        },
      },
      spec: { containers: [] },
      status,
    });
    const ready = { conditions: [{ type: "Ready", status: "True" }] };
    const told = async (pods: Pod[], all = cronJobs) => {
      const patches: string[] = [];
      await reconciler((path, _method, body) => {
        const version = /app-version":"(\w+)/.exec(JSON.stringify(body))?.[1];
        if (version) patches.push(`${path.split("/").at(-1) ?? ""} ${version}`);
        return Promise.resolve(undefined);
      }, "restorer")({
        pods,
        jobs: [],
        cronJobs: all,
        databases: [],
        roles: [],
        ledger: {},
        now: 0,
      });
      return patches;
    };
    const failing = [pod("3", {}), pod("4", { phase: "Succeeded" }, "notes-before-1a2b")];
    const both = ["backup-notes 2", "backup-notes-data 2"];
    assert.deepEqual(await told([pod("1", ready), pod("2", ready), ...failing]), both);
    assert.deepEqual(await told([pod("2", { phase: "Succeeded" }, "notes-29000000")]), both);
    assert.deepEqual(await told(failing), []);
    const [first = assert.fail()] = cronJobs;
    const annotations = { "bramble.dev/app-version": "2" };
    const template = { metadata: { annotations }, spec: first.spec.jobTemplate.spec.template.spec };
    const patched = { ...first, spec: { jobTemplate: { spec: { template } } } };
    assert.deepEqual(await told([pod("2", ready)], [patched]), []);
    assert.deepEqual(
      jobFrom(patched, "checkpoint").spec.template.metadata.annotations,
      annotations,
    );
  });

  it("has a volume compared with its backups only if the step of a dump mounts a subPath", () => {
    const warns = (more: object) =>
      JSON.stringify(
        planned({
          db: {
            image: "postgres:17",
            dump: "postgres",
            volumes: { "/var/lib/postgresql/data": { size: "1Gi", ...more } },
          },
        }),
      ).includes("GETS_SUBPATH");
    assert.deepEqual([warns({}), warns({ subPath: "server" })], [false, true]);
  });

  it("compares a database that runs with its backups only if it may come from an earlier cluster", async () => {
    const databases = [
      { metadata: { name: "notes", namespace: "postgres" }, status: { applied: true } },
    ];
    const isFilled = async (more: Ledger) => {
      const calls: string[] = [];
      const ledger = { "saved.postgres-notes": "2026", ...more };
      await reconciler((_path, _method, body) => {
        calls.push(JSON.stringify(body));
        return Promise.resolve(undefined);
      }, "restorer")({ pods: [], jobs: [], cronJobs, databases, roles: [], ledger, now: 0 });
      return calls.join().includes('"value":"fill"');
    };
    assert.deepEqual(
      [await isFilled({}), await isFilled({ "compared.postgres-notes": "false" })],
      [false, true],
    );
  });

  it("gives up a fill that never starts, as for an NFS server that was replaced since", async () => {
    const annotations = { "bramble.dev/by-restorer": "true" };
    const jobs = [
      {
        metadata: {
          name: "restore-notes-data",
          namespace: "apps",
          annotations,
          creationTimestamp: new Date(0).toISOString(),
        },
      },
    ];
    const deleted: string[] = [];
    const reconcile = reconciler((path, method) => {
      if (method === "DELETE") deleted.push(path);
      return Promise.resolve(undefined);
    }, "restorer");
    for (const minutes of [3, 11])
      await reconcile({
        pods: [],
        jobs,
        cronJobs,
        databases: [],
        roles: [],
        ledger: {},
        now: minutes * 60_000,
      });
    assert.deepEqual(deleted, ["/apis/batch/v1/namespaces/apps/jobs/restore-notes-data"]);
  });

  it("downloads before it loads, and creates a new database without the destination", () => {
    const pod = (action: Action) =>
      jobFrom(cronJobs[0] ?? assert.fail(), action).spec.template.spec;
    assert.deepEqual(
      [...pod("fill").initContainers, ...pod("fill").containers].map(({ name }) => name),
      ["restic", "postgres"],
    );
    assert.deepEqual(
      pod("create").volumes.map(({ name }) => name),
      ["copies", "scripts", "tmp"],
    );
  });

  it("stands before every pod of an app, none of which has the keys or the destination", async () => {
    const { registrations } = await runProgram(sections);
    const workloads = registrations.filter(
      ({ name, type }) => name.startsWith("notes") && /:(Job|Deployment)$/.test(type),
    );
    assert.equal(workloads.length, 2);
    for (const { inputs } of workloads) {
      const { initContainers } = (inputs["spec"] as { template: Pod }).template.spec;
      assert.equal(initContainers?.[0]?.name, "await-data-0");
      assert.doesNotMatch(JSON.stringify(inputs), /app-backups/);
    }
    assert.ok(needsOf(registrations, "notes-data").has("apps-backup-notes-data"));
  });

  it("watches the pods of an app whose only data is a database", async () => {
    const apps = { notes: { image: "acme/notes:1", uses: ["postgres"] } };
    const { registrations } = await runProgram({ ...sections, apps });
    const named = (wanted: string) => registrations.filter(({ name }) => name === wanted);
    assert.match(
      JSON.stringify(named("restorer")),
      /main\.ts","restorer","postgres","apps","monitoring"\]/,
    );
    assert.equal(named("apps-restorer").length, 2);
  });

  it("lets finished jobs go before the claim of the export can be replaced", async () => {
    const { registrations } = await runProgram(sections);
    const claim = registrations.find(
      ({ name, type }) => name === "apps-app-backups" && type.endsWith("Claim"),
    );
    const release = registrations.find(
      ({ urn }) => claim?.dependsOn.includes(urn) && urn.endsWith("-release"),
    );
    assert.match(
      String(release?.inputs["create"]),
      /release --namespace apps.*apps-app-backups-\w{6}/s,
    );
  });

  const planned = (apps: object) =>
    JSON.parse(
      JSON.stringify(
        dataNamespaces(configSchema.parse({ ...sections, apps })).flatMap(renderBackups),
      ),
    ) as CronJob[];

  it("fills a database of MariaDB whose pod has looked for it in vain", async () => {
    const blog = planned({ blog: { image: "acme/blog:1", uses: ["mariadb"] } });
    const started = async (isFound: boolean, now: number) => {
      const jobs: string[] = [];
      const state = { running: { startedAt: new Date(0).toISOString() } };
      const pod: Pod = {
        metadata: { name: "mariadb-blog-1", namespace: "mariadb" },
        spec: {
          containers: [{ name: "watch", env: [{ name: "WAITS_FOR", value: "mariadb-blog" }] }],
        },
        status: { containerStatuses: [{ name: "watch", started: isFound, state }] },
      };
      const ledger = { "saved.mariadb-blog": "2026" };
      await reconciler((_path, method, body) => {
        if (method === "POST") jobs.push(/action":"(\w+)/.exec(JSON.stringify(body))?.[1] ?? "");
        return Promise.resolve(undefined);
      }, "restorer")({
        pods: [pod],
        jobs: [],
        cronJobs: blog,
        databases: [],
        roles: [],
        ledger,
        now,
      });
      return jobs;
    };
    assert.deepEqual(
      [await started(false, 2000), await started(true, 60_000), await started(false, 60_000)],
      [[], [], ["fill"]],
    );
  });

  it("runs the jobs of a volume where all its apps may run", () => {
    const tolerations = [{ key: "slow", operator: "Exists" }];
    const [backup = assert.fail()] = planned({
      notes: { image: "acme/notes:1", volumes: { "/data": { size: "1Gi", name: "common" } } },
      scan: {
        image: "acme/scan:1",
        volumes: { "/in": { name: "common" } },
        node: "pi-2",
        patch: { tolerations },
      },
    });
    const pod = JSON.stringify(jobFrom(backup, "restore"));
    assert.ok(
      pod.includes(
        `"nodeSelector":{"kubernetes.io/hostname":"pi-2"},"tolerations":${JSON.stringify(tolerations)}`,
      ),
      pod,
    );
  });
});
