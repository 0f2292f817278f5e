import assert from "node:assert/strict";
import { checkCreation } from "../../../../components/cluster/resume/Creations";
import { awaitsHandOver, Objects } from "../../../../components/cluster/resume/objects";
import { isRecordedAs } from "../../../../components/engine/past";

const key = "PersistentVolumeClaim media/films";
const labels = { "app.kubernetes.io/part-of": "media-stack" };
const inputs = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "films", namespace: "media", labels },
};
const by = (manager: string, operation = "Apply") => ({
  labels,
  managedFields: [{ manager, operation, time: "10:00" }],
});
const ours = by("pulumi-kubernetes-1a2b");

interface Scene {
  readonly retainOnDelete?: boolean;
  readonly isPreview?: boolean;
  readonly recorded?: string[];
  readonly leftovers?: string[];
  readonly type?: string;
}

/** Checks the claim's creation where the API has this metadata, and returns what was written. */
async function create(live: object | Error | undefined, scene: Scene = {}) {
  const { retainOnDelete = false, isPreview = false, type = inputs.kind } = scene;
  const written: unknown[] = [];
  const resources = [{ kind: inputs.kind, name: "claims", namespaced: true }];
  const objects = new Objects((path, method = "GET", body) => {
    if (live instanceof Error) return Promise.reject(live);
    if (method !== "GET") written.push(body);
    const answer = path === "/api/v1" ? { resources } : live && { metadata: live };
    return Promise.resolve(answer && JSON.stringify(answer));
  });
  const known = {
    isRecorded: scene.recorded?.includes(key) === true,
    isLeftover: scene.leftovers?.includes(key) === true,
  };
  const creation = { type: `kubernetes:core/v1:${type}`, inputs, retainOnDelete, ...known };
  await checkCreation(objects, creation, { isPreview, warn: () => undefined });
  return written;
}

const refusal = {
  message: `${key} exists, and is not of this stack: delete it, or choose another name`,
};

describe("creating an object", () => {
  it("is refused if it exists, also if another stack has made it, and in a preview too", async () => {
    assert.deepEqual(await create(undefined), []);
    for (const isPreview of [true, false]) {
      for (const live of [by("kubectl"), ours])
        await assert.rejects(create(live, { isPreview }), refusal);
    }
  });

  it("takes back what the stack has retained, and nothing else of that name", async () => {
    const retained = { retainOnDelete: true };
    assert.deepEqual(await create(ours, retained), []);
    await assert.rejects(create(by("kubectl"), retained), refusal);
    await assert.rejects(create({ ...ours, labels: {} }, retained), refusal);
    await assert.rejects(create({ ...ours, deletionTimestamp: "now" }, retained), /being deleted/);
  });

  it("passes in the preview of a replacement, but not under a second name in a run", async () => {
    assert.deepEqual(await create(ours, { recorded: [key], isPreview: true }), []);
    await assert.rejects(create(ours, { recorded: [key] }), refusal);
  });

  it("takes over what an interrupted run has left, with its fields; a preview writes nothing", async () => {
    assert.deepEqual(await create(ours, { leftovers: [key], isPreview: true }), []);
    assert.deepEqual(await create(ours, { leftovers: [key] }), [
      { metadata: by("pulumi-kubernetes-1a2b", "Update") },
    ]);
  });

  it("leaves patches alone", async () => {
    assert.deepEqual(await create(by("kubectl"), { type: "PersistentVolumeClaimPatch" }), []);
  });

  it("fails if the API cannot be asked", async () => {
    await assert.rejects(create(new Error("refused")), / is not created, because refused/);
  });
});

describe("fields that the provider has yet to take over", () => {
  it("are those of a POST, of a lost state and of Argo CD, not those of a person", () => {
    const owners = ["pulumi-kubernetes", "pulumi-kubernetes-1a2b", "before-first-apply"];
    const waiting = [...owners, "kubectl-rollout"].filter((one) =>
      awaitsHandOver(by(one, "Update")),
    );
    assert.deepEqual(waiting, owners);
    assert.equal(awaitsHandOver(ours), false);
  });
});

describe("an edit", () => {
  const recorded = { ports: [{ port: 80 }], checksum: { ciphertext: "v1:x" } };
  const wanted = { ports: [{ port: 80, name: undefined }], checksum: "abc", replicas: null };

  it("is not seen in what the state leaves out or has encrypted", () => {
    assert.ok(isRecordedAs(recorded, wanted));
    assert.ok(isRecordedAs(recorded, { ...wanted, annotations: {}, args: [], readOnly: false }));
  });

  it("is seen in what is changed, added or removed, and assumed in an encrypted object", () => {
    const ports = [[{ port: 81 }], [{ port: 80 }, { port: 81 }], [], undefined];
    for (const one of ports) assert.ok(!isRecordedAs(recorded, { ...wanted, ports: one }));
    assert.ok(!isRecordedAs({ ciphertext: "v1:x" }, wanted));
  });
});
