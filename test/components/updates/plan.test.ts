import assert from "node:assert/strict";
import { type Controller, type Data, unrelated } from "../../../components/updates/deployed";
import { Group } from "../../../components/updates/Group";
import { type Backups, type Found, planUpdate } from "../../../components/updates/plan";
import type { Change, Member } from "../../../components/updates/ProgramApps";

const templateOf = (image: string) => ({
  spec: {
    containers: [{ name: "app", image, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "shop-data" } }],
  },
});

const volume = { tag: "shop-data", hosts: [], exists: true, cronJob: {} as never } satisfies Data;

function appOf(name: string, change: Change, more: Partial<Member> = {}): Member {
  const live = { metadata: { name, namespace: "apps" }, spec: { template: templateOf("a:1") } };
  const data = { tags: [volume.tag], reads: [], data: [volume] };
  const app = { ...unrelated, name, namespace: "apps", controllers: [live], hasProbe: true };
  return { ...app, change, ...data, ...more };
}

const viewer = appOf("viewer", "none", { reads: [volume.tag], data: [] });
const usual: Backups = { isSkipped: false, hasBackups: true };

/** Plans the step of `shop`, which writes one volume with `worker`. Returns the plan by names. */
function planned(ofShop: Change, ofWorker: Change, backups = usual) {
  const [shop, worker] = [appOf("shop", ofShop), appOf("worker", ofWorker)];
  const [live] = shop.controllers as [Controller];
  const found: Found = {
    name: "shop",
    step: { key: "apps/shop", part: "pod" } as Found["step"],
    group: new Group([shop, worker], [viewer], { undoes: true, backsUp: true }),
    live,
    wanted: live,
    template: templateOf(ofShop === "version" ? "a:2" : "a:1"),
  };
  const plan = planUpdate(found, [shop, worker, viewer], backups);
  const names = (apps: typeof plan.members) => apps.map(({ name }) => name).join();
  return [plan.scope, names(plan.members), names(plan.readers), plan.whyNoBackup];
}

describe("the plan of an update", () => {
  const wholeGroup = ["version", "shop,worker", "viewer", undefined];

  it("backs up all writers of the data before a new version, and names its readers", () => {
    assert.deepEqual(planned("version", "none"), wholeGroup);
  });

  it("stops no other app for new limits, unless the group gets a new version in the same run", () => {
    assert.deepEqual(planned("pod", "none"), ["pod", "shop", "viewer", undefined]);
    assert.deepEqual(planned("pod", "version"), wholeGroup);
  });

  it("stops no other app without a backup, and says why there is none", () => {
    for (const [backups, why] of [
      [{ ...usual, isSkipped: true }, "BRAMBLE_SKIP_BACKUP is set"],
      [{ ...usual, hasBackups: false }, "the stack has no backups: see ops.appBackups"],
    ] as const)
      assert.deepEqual(planned("version", "none", backups), [
        "versionWithoutBackup",
        "shop",
        "viewer",
        why,
      ]);
  });
});
