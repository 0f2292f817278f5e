import assert from "node:assert/strict";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Resource } from "@pulumi/pulumi";
import { holdsData, Objects } from "../../../../components/cluster/resume/objects";
import { Outside } from "../../../../components/engine/outside";
import { findRepairs } from "../../../../components/cluster/resume/repair";
import { Resumption } from "../../../../components/cluster/resume/Resumption";
import {
  isIncomplete,
  keyOf,
  type Past,
  type Recorded,
  releaseType,
} from "../../../../components/engine/past";

const object = (kind: string, more: Partial<Recorded> = {}): Recorded => ({
  urn: `urn::${kind}`,
  type: `kubernetes:core/v1:${kind}`,
  inputs: { apiVersion: "v1", kind, metadata: { name: "notes", namespace: "apps" } },
  ...more,
});

const writtenBy = (manager: string, time = "10:00") => ({
  metadata: {
    resourceVersion: "7",
    managedFields: [
      { manager, time },
      { manager: "k3s", subresource: "status", time: "12:00" },
    ],
  },
});
const ours = writtenBy("pulumi-kubernetes-1a2b");

const release = (values: object): Recorded => ({
  urn: "urn::valkey",
  type: releaseType,
  inputs: { name: "valkey", namespace: "apps", version: "1.0.0", values },
  outputs: { status: { revision: 1 } },
});

const manifest = ["Service", "PersistentVolumeClaim"]
  .map((kind) => `---\napiVersion: v1\nkind: ${kind}\nmetadata: { name: valkey }\n`)
  .join("");

function helmSecret(version: number, status: string, config: object) {
  const chart = { metadata: { version: "1.0.0" } };
  const text = JSON.stringify({
    version,
    namespace: "apps",
    info: { status },
    chart,
    config,
    manifest,
  });
  return {
    metadata: { name: `v${version}`, labels: { version: String(version), status } },
    data: { release: btoa(gzipSync(text).toString("base64")) },
  };
}

const resources = ["Service", "PersistentVolumeClaim"].map((kind) => ({
  kind,
  name: `${kind.toLowerCase()}s`,
  namespaced: true,
}));

interface Scene extends Partial<Past> {
  readonly wanted?: readonly Recorded[];
  /** What the stand-in for the API answers, by the end of a path. */
  readonly live: Record<string, object>;
  /** The engine runs no step, as in a preview or outside `--target`. */
  readonly isLeftOut?: boolean;
  /** The engine creates what the state had before a refresh. */
  readonly isRefreshed?: boolean;
  readonly isDown?: boolean;
}

/** Finds the repairs, and does one pass of each as its hook would. */
async function repaired({ wanted = [], live, isLeftOut, isRefreshed, isDown, ...past }: Scene) {
  const changes: string[] = [];
  const bodies: unknown[] = [];
  const api = (path: string, method = "GET", body?: object) => {
    const end = path.replace(/\?.*/, "").replace(/^\/api\/v1(\/namespaces\/apps\/)?/, "");
    if (method !== "GET") {
      changes.push(`${method} ${end}`);
      bodies.push(body);
      return Promise.resolve(method === "DELETE" && !(end in live) ? undefined : "{}");
    }
    const answer = end === "" ? { resources } : live[end];
    return Promise.resolve(answer && JSON.stringify(answer));
  };
  const program = new Map(wanted.map((one) => [keyOf(one) ?? "", one.inputs ?? {}]));
  const repairs = await findRepairs({
    past: { resources: [], pending: [], isIncomplete: false, ...past },
    wanted: program,
    objects: new Objects(api),
    isDown: () => Promise.resolve(isDown === true),
  });
  assert.deepEqual(changes, [], "looking changes nothing");
  const waits = [];
  for (const [key, { fix, marker }] of isLeftOut ? [] : repairs) {
    const step = { inputs: program.get(key), isUpdate: marker !== undefined && !isRefreshed };
    waits.push(...((await fix?.(step)) ?? []));
  }
  const all = [...repairs];
  return {
    waits,
    changes,
    bodies,
    leftovers: all.flatMap(([key, { isLeftover }]) => (isLeftover ? key : [])),
    marks: Object.fromEntries(all.flatMap(([key, { marker }]) => (marker ? [[key, marker]] : []))),
  };
}

const creating = (resource: Recorded) => [{ type: "creating", resource }];

describe("objects after an interrupted run", () => {
  const service = object("Service", { outputs: ours });
  const claim = object("PersistentVolumeClaim");
  const recorded = { resources: [service], wanted: [service] };

  it("applies again what Pulumi wrote without recording it, and nothing else", async () => {
    const marksOf = async (live: object, isIncomplete = true) =>
      (await repaired({ ...recorded, isIncomplete, live: { "services/notes": live } })).marks;
    const later = writtenBy("pulumi-kubernetes-1a2b", "11:00");
    assert.deepEqual(await marksOf(later), { "Service apps/notes": "7" });
    assert.deepEqual(await marksOf(ours), {});
    assert.deepEqual(await marksOf(later, false), {});
  });

  it("creates again what was deleted, once it is gone, and only if it is wanted", async () => {
    const scene = { ...recorded, isIncomplete: true, live: {} };
    const gone = await repaired(scene);
    assert.deepEqual([gone.changes, gone.bodies], [["POST services"], [service.inputs]]);
    const going = await repaired({
      ...scene,
      live: { "services/notes": { metadata: { deletionTimestamp: "now" } } },
    });
    assert.deepEqual([going.changes, going.waits.length], [[], 1]);
    assert.deepEqual((await repaired({ ...scene, wanted: [] })).changes, []);
  });

  it("leaves that to Pulumi after `up --refresh` has found it missing", async () => {
    const scene = { ...recorded, isIncomplete: true, isRefreshed: true, live: {} };
    const { changes, waits } = await repaired(scene);
    assert.deepEqual([changes, waits], [[], []]);
  });

  it("applies again what has not started, so that what depends on it waits", async () => {
    const scene = { ...recorded, isDown: true, live: { "services/notes": ours } };
    const { marks } = await repaired({ ...scene, isIncomplete: true });
    assert.deepEqual(marks, { "Service apps/notes": "7" });
    assert.deepEqual((await repaired(scene)).marks, {});
  });

  it("has the provider update what was created again, so that it owns the fields", async () => {
    const withSpec = { ...service, inputs: { ...service.inputs, spec: {} } };
    const scene = { resources: [withSpec], wanted: [withSpec], isIncomplete: true, live: {} };
    assert.deepEqual(Object.keys((await repaired(scene)).marks), ["Service apps/notes"]);
  });

  it("deletes what was created without a record, but only in a step of the engine", async () => {
    const scene = { pending: creating(service), live: { "services/notes": ours } };
    assert.deepEqual((await repaired(scene)).changes, ["DELETE services/notes"]);
    assert.deepEqual((await repaired({ ...scene, isLeftOut: true })).changes, []);
    // Pulumi never forgets such a step, not even when a later run has recorded the object.
    assert.deepEqual((await repaired({ ...scene, ...recorded })).changes, []);
  });

  it("takes over what may hold data, and never deletes it", async () => {
    const scene = { pending: creating(claim), live: { "persistentvolumeclaims/notes": ours } };
    const wanted = await repaired({ ...scene, wanted: [claim] });
    assert.deepEqual(
      [wanted.changes, wanted.leftovers],
      [[], ["PersistentVolumeClaim apps/notes"]],
    );
    const unwanted = await repaired(scene);
    assert.deepEqual([unwanted.changes, unwanted.leftovers], [[], []]);
  });

  it("counts as data what takes volumes with it, and what an unknown operator runs", () => {
    const set = (whenDeleted: string) => ({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted } },
    });
    const of = (apiVersion: string) => ({ apiVersion, kind: "Any" });
    const kept = [
      "k8s.mariadb.com/v1alpha1",
      "postgresql.cnpg.io/v1",
      "snapshot.storage.k8s.io/v1",
    ];
    const others = ["v1", "batch/v1", "networking.k8s.io/v1", "traefik.io/v1alpha1"];
    const withData = [set("Delete"), ...kept.map(of)];
    assert.deepEqual([...withData, set("Retain"), ...others.map(of)].filter(holdsData), withData);
  });

  it("leaves the objects of a user's other provider, which are in another cluster", async () => {
    const provider = "urn:pulumi:home::bramble::pulumi:providers:kubernetes::office::1";
    const pending = creating(object("Service", { provider }));
    assert.deepEqual((await repaired({ pending, live: { "services/notes": ours } })).changes, []);
  });

  it("neither deletes nor takes over what somebody else has made", async () => {
    const live = { "services/notes": writtenBy("kubectl") };
    const { changes, leftovers } = await repaired({
      pending: creating(service),
      wanted: [service],
      live,
    });
    assert.deepEqual([changes, leftovers], [[], []]);
  });
});

describe("Helm releases after an interrupted run", () => {
  const [before, after] = [release({ a: 1 }), release({ a: 2 })];
  const upgrading = {
    resources: [before],
    isIncomplete: true,
    live: {
      secrets: {
        items: [helmSecret(1, "deployed", { a: 1 }), helmSecret(2, "pending-upgrade", { a: 2 })],
      },
    },
  };
  const statusIn = (body: unknown) => {
    const { metadata, data } = body as ReturnType<typeof helmSecret>;
    const text = gunzipSync(Buffer.from(atob(data.release), "base64")).toString();
    return [metadata.labels.status, (JSON.parse(text) as { info: { status: string } }).info.status];
  };

  it("upgrades from the revision before when the change stays", async () => {
    const { changes, bodies } = await repaired({ ...upgrading, wanted: [after] });
    assert.deepEqual([changes, statusIn(bodies[0])], [["PUT secrets/v2"], ["failed", "failed"]]);
  });

  it("upgrades from the interrupted revision when the change is taken back", async () => {
    const { changes, bodies, marks } = await repaired({ ...upgrading, wanted: [before] });
    assert.deepEqual(changes, ["PUT secrets/v2", "PUT secrets/v1"]);
    assert.deepEqual(bodies.map(statusIn), [
      ["deployed", "deployed"],
      ["superseded", "superseded"],
    ]);
    assert.deepEqual(marks, { "Release apps/valkey": "Upgrade after revision 2" });
  });

  it("leaves the pending revision as it is if the engine leaves the release out", async () => {
    const scene = { ...upgrading, isIncomplete: false, wanted: [before], isLeftOut: true };
    const { changes, marks } = await repaired(scene);
    assert.deepEqual([changes, Object.keys(marks)], [[], ["Release apps/valkey"]]);
  });

  it("knows its own first install although the state has its values encrypted", async () => {
    const live = { secrets: { items: [helmSecret(1, "deployed", { a: 1, key: "secret" })] } };
    const pending = creating(release({ a: 1, key: { ciphertext: "v1:x" } }));
    const wanted = [release({ a: 1, key: "secret" })];
    assert.deepEqual((await repaired({ live, pending, wanted })).changes, ["DELETE secrets/v1"]);
  });

  it("forgets a first install, after deleting its objects if it is not wanted like that", async () => {
    const secrets = { items: [helmSecret(1, "pending-install", { a: 1 })] };
    const live = { secrets, "services/valkey": ours };
    const changesOf = async (scene: Scene) => (await repaired(scene)).changes;
    const pending = creating(before);
    assert.deepEqual(await changesOf({ live, wanted: [before] }), ["DELETE secrets/v1"]);
    assert.deepEqual(await changesOf({ live, pending, wanted: [after] }), [
      "DELETE services/valkey",
    ]);
    assert.deepEqual(await changesOf({ live: { secrets }, pending }), [
      "DELETE services/valkey",
      "DELETE secrets/v1",
    ]);
  });

  it("forgets each try of a first install that was repeated", async () => {
    const changesOf = async (statuses: string[], pending: Scene["pending"] = []) => {
      const items = statuses.map((status, at) => helmSecret(at + 1, status, { a: 1 }));
      return (await repaired({ live: { secrets: { items } }, pending, wanted: [before] })).changes;
    };
    const both = ["DELETE secrets/v1", "DELETE secrets/v2"];
    assert.deepEqual(await changesOf(["failed", "pending-upgrade"]), both);
    assert.deepEqual(await changesOf(["superseded", "deployed"], creating(before)), both);
    // This release has worked once, and no run of this stack has begun it.
    assert.deepEqual(await changesOf(["deployed", "failed"]), []);
  });

  it("leaves a release that is to stay when it is removed from the program", async () => {
    const live = { secrets: { items: [helmSecret(1, "deployed", { a: 1 })] } };
    const pending = creating({ ...before, retainOnDelete: true });
    assert.deepEqual((await repaired({ live, pending })).changes, []);
  });

  it("asks for a refresh of its own if a release is gone, since `up` saves its refresh too late", async () => {
    const { waits } = await repaired({ ...upgrading, wanted: [before], live: {} });
    assert.match(waits[0]?.line ?? "", /is gone: run pulumi refresh, then pulumi up$/);
  });

  it("leaves a release of the same name that somebody else has installed", async () => {
    const live = { secrets: { items: [helmSecret(1, "deployed", { theirs: true })] } };
    const { changes } = await repaired({
      live,
      isIncomplete: true,
      pending: creating(before),
      wanted: [before],
    });
    assert.deepEqual(changes, []);
  });
});

describe("the last run", () => {
  const whole = { kind: "update", result: "succeeded", environment: { "pulumi.flag.yes": "true" } };

  it("settles what went before only if it was a whole `up` that succeeded", () => {
    assert.equal(isIncomplete([]), false);
    assert.equal(isIncomplete([{ ...whole, result: "in-progress" }, whole]), false);
    for (const last of [
      { ...whole, result: "failed" },
      { ...whole, kind: "refresh" },
      ...["target", "target-replace", "exclude"].map((flag) => ({
        ...whole,
        environment: { [`pulumi.flag.${flag}`]: "set" },
      })),
    ])
      assert.equal(isIncomplete([last, whole]), true, JSON.stringify(last));
  });
});

describe("scripts on hosts after an interrupted run", () => {
  const type = "command:remote:Command";
  const script = "/usr/local/lib/bramble/prepare.sh";
  const textAfter = (create: string, step?: string, wanted = script) => {
    const resource = { urn: "urn::pi-1-prepare", type, inputs: { create } };
    const pending = step === undefined ? [] : [{ type: step, resource }];
    const past = { resources: [resource], pending, isIncomplete: false };
    const args = { type, name: "pi-1-prepare", props: { create: wanted }, opts: {} };
    const { transformation } = new Resumption(new Outside(), past, false);
    return transformation({ ...args, resource: {} as Resource })?.props["create"] as string;
  };

  it("run once more if the CLI was killed while they ran, and not after that", () => {
    assert.equal(textAfter(script), script);
    const again = textAfter(script, "updating");
    assert.equal(again, `${script} # again 1`);
    assert.equal(textAfter(again), again);
    assert.equal(textAfter(again, "updating"), `${script} # again 2`);
  });

  it("do not include a user's own commands, which may not bear it", () => {
    assert.equal(textAfter("echo >>log", "updating", "echo >>log"), "echo >>log");
  });
});
