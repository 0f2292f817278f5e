import assert from "node:assert/strict";
import { renderBackups, renderSamples } from "../../../components/backup/renderJobs";
import {
  backupResumer,
  companionsAnnotation,
} from "../../../components/backup/restorer/newVolumes.ts";
import type { CronJob, Job, PodSpec } from "../../../components/cluster/kinds.ts";
import { dataNamespaces } from "../../../components/workloads/backups";
import { configSchema } from "../../../config/schema";
import { ownCluster, runProgram } from "../../support/program";

const ops = { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } };
const volumes = { "/data": { size: "1Gi" }, "/photos": { size: "1Gi", backup: false } };
const notes = { image: "acme/notes:1", volumes };
const yearly = { ...notes, schedule: "0 0 1 1 *" };

const stackWith = (apps: object, more: object = {}) => ({
  ...ownCluster,
  media: { enabled: false },
  apps,
  ops,
  ...more,
});

function cronJobsOf(apps: object, more?: object): CronJob[] {
  const rendered = dataNamespaces(configSchema.parse(stackWith(apps, more))).flatMap((one) => [
    ...renderBackups(one),
    ...renderSamples(one),
  ]);
  return JSON.parse(JSON.stringify(rendered)) as CronJob[];
}

const suspendedOf = (apps: object, more?: object) =>
  cronJobsOf(apps, more).flatMap(({ metadata, spec }) => (spec.suspend ? metadata.name : []));

/** What the restorer does when it has seen the claims of the apps in these phases for some seconds. */
async function round(
  cronJobs: CronJob[],
  phases: Record<string, string>,
  jobs: Job[] = [],
  seconds = 30,
) {
  const claims = Object.entries(phases).map(([name, phase]) => ({
    metadata: { name, namespace: "apps", uid: name },
    status: { phase },
  }));
  const [resumed, deleted]: [unknown[], unknown[]] = [[], []];
  const pods: (PodSpec & { nodeSelector?: object; affinity?: object })[] = [];
  const resume = backupResumer((path, method, body) => {
    if (method === "PATCH") resumed.push([path.split("/").at(-1), body]);
    else if (method === "DELETE") deleted.push(path.split("/").at(-1));
    else pods.push((body as CronJob["spec"]["jobTemplate"]).spec.template.spec);
    return Promise.resolve("");
  });
  await resume({ cronJobs: [], claims, jobs, now: 0 });
  await resume({ cronJobs, claims, jobs, now: seconds * 1000 });
  const placed = pods.map((pod) => pod.volumes?.map((one) => one.persistentVolumeClaim?.claimName));
  return { resumed, deleted, placed, pods };
}

describe("the backup of a new volume", () => {
  it("starts suspended, for own apps, media apps and releases", () => {
    assert.deepEqual(suspendedOf({ notes }), ["backup-notes-data"]);
    const media = { enabled: true, storage: { configClass: "local-path" } };
    const ofMedia = suspendedOf({}, { media });
    for (const name of ["backup-radarr", "sample-radarr"]) assert.ok(ofMedia.includes(name), name);
    const wiki = {
      chart: "wiki",
      repository: "oci://ghcr.io/acme",
      version: "1.0.0",
      backup: { claims: ["pages"] },
    };
    assert.deepEqual(suspendedOf({}, { releases: { wiki } }), ["backup-pages"]);
  });

  it("does not wait if it runs beside its app, or if nothing else has a say in the host", () => {
    const onNas = { ...notes, volumes: { "/data": { size: "1Gi", shared: true } } };
    const alone = { volumes: { "/data": { size: "1Gi" }, "/in": { size: "1Gi", shared: true } } };
    const apps = {
      notes: onNas,
      yearly: { ...yearly, ...alone },
      off: { ...notes, ...alone, enabled: false },
    };
    assert.deepEqual(suspendedOf(apps), []);
  });

  it("is not suspended again by a later run", async () => {
    const { registrations } = await runProgram(stackWith({ notes }));
    const ignoring = registrations.filter((one) => one.ignoreChanges.includes("spec.suspend"));
    assert.deepEqual(
      ignoring.map(({ name }) => name),
      ["apps-backup-notes-data"],
    );
  });

  it("is resumed once its app has had the volume made, and no sooner", async () => {
    const cronJobs = cronJobsOf({ notes });
    const nothing = { resumed: [], deleted: [], placed: [], pods: [] };
    assert.deepEqual(await round(cronJobs, {}), nothing);
    assert.deepEqual(
      await round(cronJobs, { "notes-data": "Pending", "notes-photos": "Bound" }),
      nothing,
    );
    assert.deepEqual((await round(cronJobs, { "notes-data": "Bound" })).resumed, [
      ["backup-notes-data", { spec: { suspend: false } }],
    ]);
  });

  it("leaves a scheduled app suspended that is stopped for a restore", async () => {
    const apps = cronJobsOf({ notes }).map((one) => ({
      ...one,
      metadata: { ...one.metadata, labels: { "app.kubernetes.io/part-of": "apps" } },
    }));
    assert.deepEqual((await round(apps, { "notes-data": "Bound" })).resumed, []);
  });

  for (const [kind, row] of Object.entries({
    scheduled: yearly,
    disabled: { ...notes, enabled: false },
  }))
    it(`has all volumes of a ${kind} app made together, by one Job that mounts none`, async () => {
      const cronJobs = cronJobsOf({ notes: row });
      const phases = { "notes-data": "Pending", "notes-photos": "Pending" };
      const { resumed, placed, pods } = await round(cronJobs, phases);
      assert.deepEqual([resumed, placed], [[], [["notes-data", "notes-photos"]]]);
      assert.doesNotMatch(JSON.stringify(pods), /mountPath|secret/i);
    });

  const pending = { "notes-data": "Pending", "notes-photos": "Pending" };

  it("first lets each claim bind to a volume that was found on a host", async () => {
    const cronJobs = cronJobsOf({ notes: yearly });
    assert.deepEqual((await round(cronJobs, pending, [], 29)).placed, []);
    assert.deepEqual((await round(cronJobs, { "notes-data": "Pending" })).placed, []);
  });

  it("replaces a Job that asks for another host than the stack file does now", async () => {
    const [before, after] = ["pi-2", "pi-3"].map((node) =>
      cronJobsOf({ notes: { ...yearly, node } }),
    );
    assert.ok(before && after);
    const text = before[0]?.metadata.annotations?.[companionsAnnotation] ?? "";
    const annotations = { [companionsAnnotation]: text };
    const jobs = [{ metadata: { name: "place-notes-data", namespace: "apps", annotations } }];
    const [same, changed] = [await round(before, pending, jobs), await round(after, pending, jobs)];
    assert.deepEqual([same.deleted, same.placed], [[], []]);
    assert.deepEqual([changed.deleted, changed.placed], [["place-notes-data"], []]);
  });

  it("follows the node affinity in the app's `patch`", async () => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "disk", operator: "Exists" }] }];
    const affinity = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };
    const { pods } = await round(
      cronJobsOf({ notes: { ...yearly, patch: { affinity } } }),
      pending,
    );
    assert.deepEqual(
      pods.map((pod) => pod.affinity),
      [affinity],
    );
  });

  const sharing = { "/out": { size: "1Gi" }, "/data": { name: "common" } };
  const common = { "/data": { name: "common", size: "1Gi" } };

  it("lets a running app choose the host for a scheduled one that shares its volume", async () => {
    const cronJobs = cronJobsOf({
      notes: { ...notes, volumes: common },
      yearly: { ...yearly, volumes: sharing },
    });
    const placedWith = async (phase: string) =>
      (await round(cronJobs, { "yearly-out": "Pending", common: phase })).placed;
    assert.deepEqual(await placedWith("Pending"), []);
    assert.deepEqual(await placedWith("Bound"), [["yearly-out", "common"]]);
  });

  it("follows the `node` of another app that shares a volume", async () => {
    const cronJobs = cronJobsOf({
      notes: { ...yearly, volumes: common, node: "pi-2" },
      yearly: { ...yearly, volumes: sharing },
    });
    const { pods } = await round(cronJobs, { "yearly-out": "Pending", common: "Pending" });
    const onHost = { "kubernetes.io/hostname": "pi-2" };
    assert.deepEqual(
      pods.map(({ nodeSelector }) => nodeSelector),
      [onHost, onHost],
    );
  });
});
