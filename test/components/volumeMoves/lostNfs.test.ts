import assert from "node:assert/strict";
import { compareData } from "../../../components/dataChecks/compareData";
import { lostVolumes } from "../../../components/volumeMoves/lostNfs";
import { VolumeMoves } from "../../../components/volumeMoves/VolumeMoves";
import { guardedStack } from "../../../components/workloads/declaredApps";
import { stackWorkloads, wantedClaims } from "../../../components/workloads/workloads";
import { nas, shopWith, withHousehold } from "../../support/cluster/moves";
import { type Owner, withOwner } from "../../support/cluster/Owner";
import type { Volume } from "../../support/cluster/StorageCluster";

const backedUp = (story: (owner: Owner) => Promise<void>) =>
  withOwner("nas", async (owner) => {
    await owner.disasters.backUp();
    await owner.wait(600);
    await story(owner);
  });

/** Adds a claim on the NAS that a chart has made. */
function addLibrary({ cluster }: Owner): void {
  const { spec } = cluster.volume("shop-data") ?? assert.fail();
  const metadata = { name: "library", namespace: "films" };
  const { uid } = cluster.put("persistentvolumeclaims", {
    metadata: { ...metadata, uid: "" },
    spec: { accessModes: ["ReadWriteMany"], storageClassName: "nfs-client", volumeName: "pv" },
  }).metadata;
  cluster.put("persistentvolumes", {
    metadata: { name: "pv" },
    spec: { ...spec, claimRef: { ...metadata, uid } },
  });
}

const lost =
  /^the volume apps\/shop-data is lost with nas, and has a backup of 2026-\S+Z, 10 min old$/m;

describe("the volumes of a dead NAS come back from their backups", () => {
  const places = { none: "pi-2", "same address": "nas", "other address": "nas2" } as const;
  for (const [next, place] of Object.entries(places))
    it(`in one run, on ${place}`, () =>
      backedUp(async (owner) => {
        const saved = owner.cluster.newest("apps.shop-data")?.writes ?? [];
        owner.loseNas(next as keyof typeof places);
        const preview = await owner.up({}, true);
        assert.match(preview.said, lost);
        assert.deepEqual([preview.error, preview.process.writes], ["", []]);
        assert.equal((await owner.up()).error, "");
        await owner.home.stack.settle();
        owner.checkComplete();
        assert.ok(
          saved.length > 0 &&
            owner.cluster.contentOf("apps.shop-data").writes.includes(saved[0] ?? 0),
        );
        assert.deepEqual([owner.home.folders(), owner.cluster.volumes.length], [[place], 1]);
        assert.deepEqual((await owner.up()).process.writes, []);
      }));

  it("on the host that `node` names", () =>
    backedUp(async (owner) => {
      owner.loseNas("none");
      owner.place = "pi-3";
      assert.equal((await owner.up()).error, "");
      assert.deepEqual(owner.home.folders(), ["pi-3"]);
      owner.checkComplete();
    }));

  it("when their app is added again, after `apps delete`", () =>
    backedUp(async (owner) => {
      owner.hasShop = false;
      await owner.deploy();
      owner.loseNas("none");
      await owner.deploy();
      assert.equal((await owner.deleteLeftovers()).error, "");
      owner.hasShop = true;
      assert.equal((await owner.up()).error, "");
      assert.equal(
        owner.cluster.writes.owed("apps.shop-data").length,
        owner.cluster.acknowledged.length,
      );
      owner.checkComplete();
    }));

  it("when the run is killed at any write", async () => {
    for (let killedAt = 0, error = "killed"; error === "killed"; killedAt += 1)
      await withOwner("nas", async (owner) => {
        await owner.disasters.backUp();
        owner.loseNas("other address");
        ({ error } = await owner.up({ killedAt }));
        assert.equal((await owner.up()).error, "");
        await owner.home.stack.settle();
        owner.checkComplete();
        assert.deepEqual(owner.home.folders(), ["nas2"]);
      });
  });

  it("with the size that the stack file gives them, and still marked as not backed up", () =>
    withHousehold(shopWith({}, { shared: true, size: "9Gi", backup: false }), async (home) => {
      const [{ cluster, stack }, apps] = [home, shopWith({}, { size: "2Gi", backup: false })];
      const nfs = { ...nas, state: "gone", discardVolumes: ["apps/shop-data"] };
      stack.file = { ...stack.file, storage: { nfs }, apps };
      await stack.command("shop", async ({ config }) => {
        const { api, clock } = cluster.process();
        const wanted = wantedClaims(stackWorkloads(config));
        const { errors } = await compareData(api, wanted, [], await lostVolumes(config, api));
        assert.deepEqual(errors, []);
        const quiet = { isPreview: false, announce: () => Promise.resolve() };
        await new VolumeMoves(quiet, config, guardedStack(config), {
          api,
          clock,
          tell: () => undefined,
        }).run();
      });
      const { metadata, spec } = cluster.claim("shop-data") ?? assert.fail();
      assert.deepEqual(spec.resources, { requests: { storage: "2Gi" } });
      assert.equal(metadata.annotations?.["bramble.dev/backup"], "false");
    }));

  for (const next of [
    { server: "nas3", generation: 2 },
    { server: "nas2", state: "gone" },
  ])
    it(`but not those of the NAS before it, with ${JSON.stringify(next)}`, () =>
      backedUp(async (owner) => {
        const volume = owner.cluster.volume("shop-data");
        owner.nfs = { ...nas, server: "nas2" };
        await owner.deploy();
        owner.home.stack.file = {
          ...owner.home.stack.file,
          apps: shopWith(),
          storage: { nfs: { ...nas, ...next } },
        };
        const isLost = await lostVolumes(owner.home.stack.config, owner.cluster.process().api);
        const csi = { ...volume?.spec.csi, volumeAttributes: { server: "nas2" } };
        const newer = { ...volume, spec: { ...volume?.spec, csi } };
        assert.deepEqual(
          [volume, newer].map((one) => isLost(one as never)),
          [false, true],
        );
      }));

  it("and the owner of a chart hears that its claim needs another class", () =>
    backedUp(async (owner) => {
      addLibrary(owner);
      owner.loseNas("none");
      owner.nfs.discardVolumes = ["films/library"];
      assert.match(
        (await owner.up({}, true)).said,
        /claim films\/library is deleted: give it another class/,
      );
    }));

  it("and those of the media stack and of charts get folders on the new NAS", () =>
    backedUp(async (owner) => {
      const { cluster } = owner;
      addLibrary(owner);
      owner.loseNas("other address");
      assert.match(
        (await owner.up()).error,
        /the volume films\/library is lost with nas, and has no backup: add/,
      );
      owner.nfs.discardVolumes = ["films/library"];
      assert.equal((await owner.up()).error, "");
      const library = cluster
        .all<Volume>("persistentvolumes")
        .find((one) => one.spec.claimRef?.name === "library");
      assert.match(library?.spec.csi?.volumeHandle ?? "", /^nas2#export#films\/library#/);
      assert.ok(cluster.data.has("nas2:/export/films/library"));
    }));
});

describe("what a dead NAS takes along for good is named before anything changes", () => {
  const refusal = (what: string) =>
    `bramble:storage.nfs.discardVolumes: the volume apps/shop-data is lost with nas, and has ${what}: add apps/shop-data here to go on without its data`;

  async function refuses(owner: Owner, what: string): Promise<void> {
    owner.loseNas("other address");
    for (const isPreview of [true, false]) {
      const { error, process } = await owner.up({}, isPreview);
      assert.deepEqual([error, process.writes], [refusal(what), []]);
    }
    await owner.deploy();
  }

  it("a volume that has had no backup yet", () =>
    withOwner("nas", (owner) => refuses(owner, "no backup")));

  it("a volume whose backups were on that NAS too", () =>
    backedUp((owner) => {
      const { cluster } = owner;
      const data = {
        ...cluster.ledger.data,
        "places.apps.shop-data": "/repository/app-configs/home",
      };
      cluster.put("configmaps", { ...cluster.ledger, data });
      cluster.put("persistentvolumes", {
        metadata: { name: "copies" },
        spec: { nfs: { server: "nas" } },
      });
      const metadata = { name: "app-backups", namespace: "apps" };
      cluster.put("persistentvolumeclaims", { metadata, spec: { volumeName: "copies" } });
      return refuses(owner, "its newest backup on that server too");
    }));

  it("a volume whose backups have been off since", () =>
    backedUp(async (owner) => {
      const { cluster, home } = owner;
      const { time = "" } = cluster.newest("apps.shop-data") ?? {};
      await home.deploy(shopWith({}, { shared: true, backup: false }));
      await home.deploy(shopWith({}, { shared: true }));
      const data = { "saved.apps.shop-data": time, "places.apps.shop-data": "nas" };
      cluster.put("configmaps", { ...cluster.ledger, data });
      await refuses(owner, `no backup since ${time}`);
    }));
});

describe("a NAS that is only switched off", () => {
  it("loses no volume, whatever else the stack file asks for", () =>
    backedUp(async (owner) => {
      const [{ cluster }, volume] = [owner, owner.cluster.volume("shop-data")];
      cluster.silent.add("nas");
      for (const change of [{ place: "disk" }, { place: "nas", nfs: { ...nas, server: "nas2" } }]) {
        await Object.assign(owner, change).up();
        assert.equal(cluster.volume("shop-data"), volume);
      }
      cluster.silent.clear();
      owner.nfs = nas;
      await owner.deploy();
      assert.equal(cluster.writes.owed("apps.shop-data").length, cluster.acknowledged.length);
      owner.checkComplete();
    }));

  it("is not searched by a run that has nothing to do with it", () =>
    backedUp(async (owner) => {
      const { cluster } = owner;
      cluster.silent.add("nas");
      for (const pod of cluster.all("pods"))
        if (pod.metadata.name.startsWith("shop")) cluster.remove("pods", pod, true);
      await owner.wait(100);
      assert.doesNotMatch((await owner.up({}, true)).said, /looks for the newest data/);
    }));

  it("keeps its data if the generation is raised by mistake", () =>
    backedUp(async (owner) => {
      owner.nfs = { ...nas, generation: 2 };
      await owner.deploy();
      owner.checkComplete();
    }));

  it("is compared with the restored volume if it was taken for dead", () =>
    backedUp(async (owner) => {
      Object.assign(owner, { place: "disk", nfs: { ...nas, state: "gone" } });
      await owner.up();
      await owner.wait();
      Object.assign(owner, { place: "nas", nfs: nas });
      assert.match((await owner.up()).error, /has 2 copies/);
    }));

  it("is not replaced by one that does not answer", () =>
    withHousehold(shopWith({}, { shared: true }), async (home) => {
      const [{ cluster, stack }, volume] = [home, home.cluster.volume("shop-data")];
      cluster.silent.add("typo");
      const nfs = { ...nas, server: "typo", generation: 2, discardVolumes: ["apps/shop-data"] };
      stack.file = { ...stack.file, storage: { nfs } };
      assert.match((await stack.up()).error, /typo cannot be searched/);
      assert.equal(cluster.volume("shop-data"), volume);
    }));
});
