import assert from "node:assert/strict";
import type { Registration } from "../../operations/lib/program/inProcess";
import { existingCluster, find, ownCluster, runProgram, type Sections } from "../support/program";

const planned = async (sections: Sections, media: object = {}) =>
  (await runProgram({ ...sections, media })).registrations;

/** What has to be there before a resource, directly or not: the engine deletes it later. */
function before(resource: Registration, all: readonly Registration[]): ReadonlySet<string> {
  const found = new Set<string>();
  const add = ({ dependsOn, parent }: Registration): void => {
    for (const urn of [...dependsOn, ...(parent === undefined ? [] : [parent])]) {
      const next = all.find((one) => one.urn === urn);
      if (next === undefined || found.has(urn)) continue;
      found.add(urn);
      add(next);
    }
  };
  add(resource);
  return found;
}

const isInMedia = ({ inputs }: Registration): boolean =>
  (inputs as { metadata?: { namespace?: string } }).metadata?.namespace === "media";

describe("the media stack's volumes", () => {
  for (const [what, sections] of Object.entries({ ownCluster, existingCluster })) {
    it(`are kept between its last object and its namespace: ${what}`, async () => {
      const all = await planned(sections);
      const keeper = find(all, "media-volumes");
      assert.ok(before(keeper, all).has(find(all, "media").urn));
      const objects = all.filter(isInMedia);
      assert.ok(objects.length > 40);
      const early = objects.filter((one) => !before(one, all).has(keeper.urn));
      assert.deepEqual(
        early.map(({ name }) => name),
        [],
      );
    });
  }

  it("are kept by a server; with the whole cluster they stay on its hosts anyway", async () => {
    const all = await planned(ownCluster);
    const { inputs, deletedWith } = find(all, "media-volumes");
    assert.match(String(inputs["delete"]), /\/k3s-volumes\.sh keep --namespace media; fi$/);
    assert.equal(deletedWith, find(all, "cluster-id").urn);
  });

  it("are kept by this machine's kubectl on a cluster without hosts, destroyed or not", async () => {
    const { inputs, deletedWith, secretInputs } = find(
      await planned(existingCluster),
      "media-volumes",
    );
    assert.match(String(inputs["delete"]), /\nkeep_volumes media$/);
    assert.equal(deletedWith, undefined);
    assert.deepEqual(secretInputs, ["stdin"]);
  });

  it("may be lost where the configuration says so", async () => {
    const media = { storage: { discardVolumes: true } };
    const { inputs } = find(await planned(ownCluster, media), "media-volumes");
    assert.match(String(inputs["delete"]), / discard --namespace media; fi$/);
  });

  it("are another namespace's when that is renamed, so that the old ones are kept", async () => {
    const all = await planned(ownCluster, { namespace: "films" });
    assert.match(String(find(all, "films-volumes").inputs["create"]), / rebind --namespace films /);
    assert.ok(!all.some(({ name }) => name === "media-volumes"));
  });
});

describe("the password of the apps' copies", () => {
  it("stays when the media stack is turned off: another one would open none of them", async () => {
    const on = find(await planned(ownCluster), "app-backups-password");
    const off = find(await planned(ownCluster, { enabled: false }), "app-backups-password");
    assert.equal(off.urn, on.urn);
    assert.deepEqual(off.inputs, on.inputs);
  });

  it("can be left out of a destroy, like the recovery key: neither hangs on the cluster", async () => {
    const all = await planned(ownCluster);
    const needs = (name: string) =>
      [...before(find(all, name), all)].map((urn) => all.find((one) => one.urn === urn));
    for (const [name, parent] of [
      ["app-backups-password", "app-backups"],
      ["recovery-key", "home"],
    ] as const) {
      const found = needs(name);
      assert.deepEqual(
        found.map((one) => one?.name),
        [parent],
      );
      assert.equal(found[0]?.deletedWith, undefined);
      assert.equal(found[0]?.provider, undefined);
    }
  });
});
