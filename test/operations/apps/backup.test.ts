import assert from "node:assert/strict";
import { configSchema } from "../../../config/schema";
import {
  type AppConfigsContext,
  backupAppConfigs,
  verifyAppConfigs,
} from "../../../operations/apps/backup";
import type { Kubectl } from "../../../operations/lib/kubectl";
import { withFolder } from "../../support/folders";
import { ownCluster } from "../../support/program";
import { recordsOf } from "../../../operations/lib/records";
import { restoreAppConfig } from "../../../operations/apps/restore";
import { renderBackups } from "../../../components/backup/renderJobs";
import { dataPlaces } from "../../../stacks/appBackups";

const config = configSchema.parse({
  ...ownCluster,
  ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
});

const backend = {
  image: "acme/backend:1",
  uses: ["postgres"],
  volumes: { "/data": { size: "1Gi" } },
};
const own = configSchema.parse({ ...config, apps: { backend } });
const cronJobs = dataPlaces(own).flatMap(renderBackups);

const deployment = {
  kind: "Deployment",
  metadata: { name: "radarr", uid: "1" },
  spec: { replicas: 1, syncPolicy: { automated: { selfHeal: true } } },
  status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 },
};

/** A cluster whose jobs end as told; notes what it was asked. */
function cluster(failing = /^$/, lists: Record<string, () => object[]> = {}) {
  const asked: string[] = [];
  const created: string[] = [];
  const kubectl: Kubectl = (args, input) => {
    asked.push(args.filter((word) => !/^(--namespace|media|--output|json)$/.test(word)).join(" "));
    if (input !== undefined) created.push(input);
    const [verb, kind] = args;
    const job = created.at(-1) ?? "a backup";
    const outcome = failing.test(job) ? "Failed" : "Complete";
    if (kind === "nodes" || kind === "persistentvolumes")
      return Promise.resolve(JSON.stringify({ items: lists[kind]?.() ?? [] }));
    if (kind === "cronjob")
      return Promise.resolve(
        JSON.stringify(cronJobs.find(({ metadata }) => metadata.name === args[2])),
      );
    if (kind === "pods" && args.includes("--selector")) {
      const told = {
        result: job.includes('"safety"') ? "saved" : "restored",
        time: "2026-01-31T03:00:00Z",
      };
      const terminated =
        outcome === "Failed"
          ? { exitCode: 1, reason: "Error", message: "noise\nno backup can be read\n" }
          : { exitCode: 0, message: JSON.stringify(told) };
      return Promise.resolve(
        JSON.stringify({ items: [{ status: { containerStatuses: [{ state: { terminated } }] } }] }),
      );
    }
    if (verb === "get" && kind === "job") {
      const conditions = [{ type: outcome, status: "True" }];
      return Promise.resolve(JSON.stringify({ ...deployment, status: { conditions } }));
    }
    if (verb === "get" && kind === "pods") return Promise.resolve('{"items":[]}');
    if (verb === "get") return Promise.resolve(JSON.stringify(deployment));
    return Promise.resolve(verb === "logs" ? "radarr: 2 file(s) restored\n" : "");
  };
  return { asked, created, kubectl };
}

function run<T>(
  kubectl: Kubectl,
  act: (context: AppConfigsContext, said: string[]) => Promise<T>,
  of = config,
): Promise<T> {
  return withFolder((directory) => {
    const said: string[] = [];
    const print = (text: string) => said.push(text);
    return act({ stack: "home", config: of, kubectl, print, directory }, said);
  });
}

const agreed = () => Promise.resolve(true);

describe("backup app-configs", () => {
  it("runs each app's own job, or the one that is named", async () => {
    const { asked, kubectl } = cluster();
    await run(kubectl, (context) => backupAppConfigs(context, "radarr"));
    assert.match(asked[1] ?? "", /^create job backup-radarr-\d{12} --from=cronjob\/backup-radarr$/);
    const all = cluster();
    await run(all.kubectl, (context) => backupAppConfigs(context, undefined));
    assert.equal(all.asked.filter((call) => call.startsWith("create job")).length, 8);
  });

  const onHost = (namespace: string, name: string, host: string) => {
    const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    return { spec: { claimRef: { namespace, name }, nodeAffinity }, status: { phase: "Bound" } };
  };
  const node = (name: string, status: string) => ({
    metadata: { name },
    status: { conditions: [{ type: "Ready", status }] },
  });
  const persistentvolumes = () => [
    onHost("apps", "backend-data", "pi-4"),
    onHost("postgres", "postgres-1", "pi-4"),
    onHost("postgres", "postgres-2", "pi-1"),
  ];

  it("makes no job for data that is only on a dead host, and saves the rest", async () => {
    const nodes = () => [node("pi-1", "True"), node("pi-4", "Unknown")];
    const { asked, kubectl } = cluster(/^$/, { nodes, persistentvolumes });
    await assert.rejects(
      run(kubectl, (context) => backupAppConfigs(context, "backend"), own),
      /^Error: backend-data is not backed up: its host pi-4 is down\. [^\n]*$/,
    );
    assert.deepEqual(
      asked.flatMap((call) => /cronjob\/(\S+)/.exec(call)?.[1] ?? []),
      ["backup-backend"],
    );
  });

  it("stops waiting for a job when its host turns out to be dead", async () => {
    const made = () => asked.some((call) => call.includes("cronjob/backup-backend-data"));
    const nodes = () => [node("pi-4", made() ? "Unknown" : "True")];
    const { asked, kubectl } = cluster(/^$/, { nodes, persistentvolumes });
    const pending: Kubectl = (args) =>
      args[1] === "job" && args[0] === "get" && args[2]?.includes("-data-")
        ? Promise.resolve("{}")
        : kubectl(args);
    await assert.rejects(
      run(pending, (context) => backupAppConfigs(context, "backend"), own),
      /backend-data is not backed up: its host pi-4 is down/,
    );
  });

  it("goes on with the others when one fails, tells what the job said, and records both", async () => {
    const { asked, kubectl } = cluster(/^/);
    await run(kubectl, async (context) => {
      await assert.rejects(
        backupAppConfigs(context, undefined),
        /job backup-prowlarr-.* failed: radarr: 2/,
      );
      const [record] = recordsOf("run", "home", context.directory);
      assert.equal(record?.outcome, "failed");
    });
    assert.equal(asked.filter((call) => call.startsWith("create job")).length, 8);
  });

  it("names the fix where nothing is backed up, and the apps where one is unknown", async () => {
    const [host] = ownCluster.hosts;
    const nowhere = configSchema.parse({ ...ownCluster, hosts: [host] });
    const { kubectl } = cluster();
    await assert.rejects(
      run(kubectl, (context) => backupAppConfigs(context, undefined), nowhere),
      /set a destination at ops\.appBackups/,
    );
    await assert.rejects(
      run(kubectl, (context) => backupAppConfigs(context, "jellyfin")),
      /jellyfin is not an app with backups: choose one of prowlarr, /,
    );
  });

  it("shows what the trial restore found", async () => {
    const { asked, kubectl } = cluster();
    await run(kubectl, async (context, said) => {
      assert.equal(await verifyAppConfigs(context), 0);
      assert.match(said.join(""), /2 file\(s\) restored/);
    });
    assert.match(asked[0] ?? "", /--from=cronjob\/app-configs-verify$/);
  });
});

describe("restore app-configs", () => {
  it("stops the app, puts the copy back, and starts the app", async () => {
    const { asked, created, kubectl } = cluster();
    await run(kubectl, (context) =>
      restoreAppConfig({ ...context, app: "radarr", confirm: agreed }),
    );
    const scaled = asked.filter((call) => call.startsWith("scale"));
    assert.deepEqual(scaled, [
      "scale deployment/radarr --replicas=0",
      "scale deployment/radarr --replicas=1",
    ]);
    const job = asked.findIndex((call) => call.startsWith("replace"));
    assert.ok(job > asked.indexOf("scale deployment/radarr --replicas=0"));
    assert.ok(job < asked.indexOf("scale deployment/radarr --replicas=1"));
    assert.match(
      created.join(""),
      /"TAG","value":"radarr".*"COPY","value":"latest".*"ACTION","value":"restore"/,
    );
  });

  it("starts the app again when the copy is damaged", async () => {
    const { asked, kubectl } = cluster(/^/);
    await assert.rejects(
      run(kubectl, (context) =>
        restoreAppConfig({ ...context, app: "radarr", snapshot: "4b1d", confirm: agreed }),
      ),
      /not restored: radarr/,
    );
    assert.equal(
      asked.filter((call) => call.startsWith("scale")).at(-1),
      "scale deployment/radarr --replicas=1",
    );
  });

  it("goes on after a failure, and ends with a table (D10)", () =>
    run(cluster(/restore-prowlarr/).kubectl, async (context, said) => {
      await assert.rejects(
        restoreAppConfig({ ...context, confirm: agreed }),
        /^Error: not restored: prowlarr$/,
      );
      assert.match(
        said.at(-1) ?? "",
        /^APP +DATA +BACKUP OF +RESULT\nprowlarr +volume prowlarr +- +FAILED: no backup can be read\n(.* 2026-01-31T03:00:00Z +restored\n){7}$/,
      );
    }));

  for (const isSaved of [true, false]) {
    it(`restores a database whose present state ${isSaved ? "is" : "cannot be"} saved first (D12)`, async () => {
      const { asked, created, kubectl } = cluster(isSaved ? undefined : /"safety"/);
      await run(
        kubectl,
        (context) => restoreAppConfig({ ...context, app: "backend", confirm: agreed }),
        own,
      );
      assert.equal(
        asked.filter((call) => call.startsWith("scale deployment/backend apps")).length,
        2,
        "it stops once",
      );
      assert.deepEqual(
        created.map((job) => /action":"(\w+)/.exec(job)?.[1]),
        ["safety", "restore", "restore"],
      );
      assert.equal(created[1]?.includes("HAS_SAFETY_COPY"), isSaved);
    });
  }

  it("stops all apps that share a database, for as long as any of their data is replaced", async () => {
    const { asked, created, kubectl } = cluster();
    const worker = { image: "acme/backend:1", uses: ["postgres"], database: { name: "backend" } };
    const shared = configSchema.parse({ ...config, apps: { backend, worker } });
    await run(
      kubectl,
      (context) => restoreAppConfig({ ...context, app: "worker", confirm: agreed }),
      shared,
    );
    const steps = asked.flatMap(
      (call) => /^replace|(backend|worker) apps --replicas=\d/.exec(call)?.[0] ?? [],
    );
    assert.deepEqual(steps, [
      "backend apps --replicas=0",
      "worker apps --replicas=0",
      "replace",
      "replace",
      "worker apps --replicas=1",
      "backend apps --replicas=1",
    ]);
    assert.match(created.join(), /"TAG","value":"postgres-backend"/);
  });

  it("pauses Argo CD for as long as the app is stopped (D15)", async () => {
    const { asked, kubectl } = cluster();
    const delivered = { ...config, delivery: { ...config.delivery, by: "argocd" as const } };
    await run(
      kubectl,
      (context) => restoreAppConfig({ ...context, app: "radarr", confirm: agreed }),
      delivered,
    );
    const steps = asked.flatMap((call) => /"automated":[^}]*|--replicas=\d/.exec(call) ?? []);
    assert.deepEqual(steps, [
      '"automated":null',
      "--replicas=0",
      "--replicas=1",
      '"automated":{"selfHeal":true',
    ]);
  });

  it("stops nothing for a wish that cannot be met", async () => {
    const { asked, kubectl } = cluster();
    for (const wish of [{ snapshot: "31-01-2026" }, { snapshot: "yesterday" }, { empty: true }]) {
      await assert.rejects(
        run(kubectl, (context) => restoreAppConfig({ ...context, ...wish, confirm: agreed })),
        /^Error: --(copy|empty)/,
      );
    }
    assert.deepEqual(asked, []);
  });

  it("touches nothing without a person's word", async () => {
    const { asked, kubectl } = cluster();
    const code = await run(kubectl, (context) =>
      restoreAppConfig({ ...context, app: "radarr", confirm: () => Promise.resolve(false) }),
    );
    assert.equal(code, 1);
    assert.deepEqual(asked, []);
  });
});
