import assert from "node:assert/strict";
import { everySequence } from "../../support/cluster/lifetimes";
import { nas } from "../../support/cluster/moves";
import { type Owner, type Place, withOwner } from "../../support/cluster/Owner";

/** A snapshot, a move, and writes that no backup has. */
const afterMove = (from: Place, to: Place, story: (owner: Owner) => Promise<void>) =>
  withOwner(from, async (owner) => {
    owner.snapshot();
    owner.place = to;
    await owner.deploy();
    await owner.wait(200);
    await story(owner);
  });

const placeOf = ({ cluster }: Owner) => cluster.folder("shop-data").split(":")[0];

/** Lets the shop go on in its old place from its last backup, as earlier releases did. */
async function goOnFromBackup(owner: Owner, isWritten: boolean): Promise<void> {
  const { cluster, disasters } = owner;
  owner.restore();
  cluster.remove("configmaps", {
    metadata: { name: "bramble-restored", namespace: "kube-system" },
  });
  disasters.reassign("pi-2", "pi-2");
  cluster.isWritten = isWritten;
  await owner.wait(20);
}

describe("a snapshot from before a move gives the app all its writes", () => {
  it("when all hosts are lost, and the volume has moved to the NAS", () =>
    afterMove("pi-2", "nas", async (owner) => {
      owner.restoreEverything();
      await owner.wait(300);
      assert.deepEqual(owner.cluster.serving("shop"), []);
      const { said, error } = await owner.up();
      assert.equal(error, "");
      assert.match(
        said,
        /^the volume shop-data goes on with nas:\/export\/apps\/shop-data \(last written 2026-\S+Z\)$/m,
      );
      await owner.restoreRest();
      assert.deepEqual(owner.home.folders(), ["nas"]);
      assert.equal(
        owner.cluster.writes.owed("apps.shop-data").length,
        owner.cluster.acknowledged.length,
      );
      owner.checkComplete();
      assert.deepEqual((await owner.up()).process.writes, []);
    }));

  const moves = [
    ["pi-2", "pi-3"],
    ["pi-2", "nas"],
    ["nas", "pi-3"],
    ["nas", "disk"],
  ] as const;
  for (const [from, to] of moves) {
    it(`after a move from ${from} to ${to}, without another copy`, () =>
      afterMove(from, to, async (owner) => {
        const folder = owner.cluster.folder("shop-data");
        owner.restore();
        await owner.deploy();
        owner.checkComplete();
        assert.equal(owner.cluster.folder("shop-data"), folder);
      }));

    it(`after a move from ${from} to ${to}, if the stack file is that old too`, () =>
      afterMove(from, to, async (owner) => {
        owner.restore();
        owner.place = from;
        await owner.deploy();
        owner.checkComplete();
        assert.equal(placeOf(owner), from);
      }));
  }

  it("when the snapshot was restored without Bramble", () =>
    afterMove("pi-2", "nas", async (owner) => {
      owner.restore();
      owner.cluster.remove("configmaps", {
        metadata: { name: "bramble-restored", namespace: "kube-system" },
      });
      owner.place = "pi-2";
      await owner.wait(90);
      await owner.deploy();
      owner.checkComplete();
    }));

  it("when the old place has got the last backup, and no write since", () =>
    afterMove("pi-2", "nas", async (owner) => {
      await goOnFromBackup(owner, false);
      assert.match(
        (await owner.up()).said,
        /goes on with nas:.*; pi-2:\S+ \(.*\) stays as an old copy/,
      );
      owner.checkComplete();
    }));

  it("when the snapshot is older than the app", () =>
    withOwner("disk", async (owner) => {
      await owner.wait(60);
      owner.disasters.blank();
      owner.disasters.afterRestore();
      owner.home.stack.refresh();
      await owner.wait();
      await owner.deploy();
      owner.checkComplete();
    }));

  it("when it is older than an app that is added again only later", () =>
    withOwner("disk", async (owner) => {
      await owner.wait(60);
      owner.disasters.blank();
      owner.disasters.afterRestore();
      owner.home.stack.refresh();
      for (const hasShop of [false, true]) await Object.assign(owner, { hasShop }).deploy();
      owner.checkComplete();
    }));

  it("when it has a volume without a claim, whose data has moved since", () =>
    withOwner("disk", async (owner) => {
      await owner.destroy("destroy");
      owner.snapshot();
      for (const place of ["disk", "pi-3"]) await Object.assign(owner, { place }).deploy();
      owner.restore();
      await owner.wait();
      assert.equal((await owner.up()).error, "");
      owner.checkComplete();
    }));

  it("but only says so in a preview", () =>
    afterMove("pi-2", "nas", async (owner) => {
      owner.restore();
      const { said, error, process } = await owner.up({}, true);
      assert.match(said, /^this run first looks for the newest data of shop-data$/m);
      assert.deepEqual([error, process.writes], ["", []]);
    }));

  it("and waits for a NAS that is switched off", () =>
    afterMove("pi-2", "nas", async (owner) => {
      owner.restoreEverything();
      owner.cluster.silent.add("nas");
      owner.place = "pi-2";
      assert.match(
        (await owner.up()).error,
        /^the newest data of shop-data may be elsewhere, because nas cannot be searched/,
      );
      await owner.wait(60);
      assert.deepEqual(owner.cluster.serving("shop"), []);
      owner.cluster.silent.clear();
      await owner.deploy();
      owner.checkComplete();
    }));

  it("or its last backup, where the stack file wants it, if the new place is lost too", () =>
    afterMove("pi-2", "pi-3", async (owner) => {
      owner.restoreEverything();
      assert.equal((await owner.up()).error, "");
      owner.checkComplete();
      assert.deepEqual(owner.home.folders(), ["pi-3"]);
    }));
});

describe("an app that is removed in the run that gives up its `node`", () => {
  it("keeps its last backup, and gets that when it is added again", () =>
    withOwner("pi-3", async (owner) => {
      await owner.disasters.backUp();
      const saved = owner.cluster.newest("apps.shop-data");
      owner.hasShop = false;
      owner.loseHost("pi-3", "pi-1");
      assert.equal((await owner.up()).error, "");
      assert.equal(owner.cluster.newest("apps.shop-data"), saved);
      owner.hasShop = true;
      await owner.deploy();
      owner.checkComplete();
    }));
});

describe("two copies that have both been written to", () => {
  it("stop the run, which names both with their times and changes nothing", () =>
    afterMove("pi-2", "nas", async (owner) => {
      await goOnFromBackup(owner, true);
      const { error, process } = await owner.up();
      assert.match(error, /^ {2}pi-2:\S+_apps_shop-data \(last written 2026-\S+Z\), in use$/m);
      assert.match(error, /^ {2}nas:\/export\/apps\/shop-data \(last written 2026-\S+Z\)$/m);
      assert.deepEqual(
        process.writes.filter((one) => !one.includes("/kube-system/jobs")),
        [],
      );
      await owner.deleteLeftovers();
      assert.ok(owner.home.folders().includes("nas"));
    }));

  for (const prefers of ["first", "last"] as const)
    it(`go on with the ${prefers} on request, and \`apps delete\` keeps the other until it is named`, () =>
      afterMove("pi-2", "nas", async (owner) => {
        const [early] = owner.cluster.contentOf("apps.shop-data").writes.slice(-1);
        await goOnFromBackup(owner, true);
        await owner.deploy(prefers);
        assert.equal(
          owner.cluster.contentOf("apps.shop-data").writes.includes(early ?? 0),
          prefers === "last",
        );
        const { said } = await owner.deleteLeftovers();
        assert.match(
          said,
          /\.unused-\w+ stays: it has writes that no backup has \(last written .* apps delete shop-data$/m,
        );
        owner.check();
        assert.match(
          (await owner.deleteLeftovers("shop-data")).said,
          /, which has writes that no backup has/,
        );
        assert.deepEqual(owner.home.folders(), ["nas"]);
      }));

  it("stay both if the one that was not chosen has had a backup since its last write", () =>
    withOwner("nas", async (owner) => {
      await owner.disasters.backUp();
      await owner.wait(30);
      Object.assign(owner, { place: "disk", nfs: { ...nas, state: "gone" } });
      await owner.up();
      await owner.wait(100);
      owner.cluster.isWritten = false;
      await owner.disasters.backUp();
      Object.assign(owner, { place: "nas", nfs: nas });
      await owner.deploy("last");
      const { said } = await owner.deleteLeftovers();
      assert.match(said, /^pi-2:\S+ stays: it has writes that the volume may lack \(last written/m);
      assert.deepEqual(owner.home.folders().sort(), ["nas", "pi-2 unused"]);
    }));

  it("are noticed if the app writes between the comparison and its stop", () =>
    afterMove("pi-2", "nas", async (owner) => {
      const { cluster } = owner;
      await goOnFromBackup(owner, false);
      cluster.loops.push(
        () =>
          (cluster.isWritten ||= cluster.contentOf("nas:/export/apps/shop-data").isHeld === true),
      );
      assert.match(
        (await owner.up()).error,
        /shop-data has just been written to, and stays as it is/,
      );
      assert.deepEqual([placeOf(owner), owner.home.folders().includes("nas")], ["pi-2", true]);
    }));
});

describe("`apps delete` after the restore of a snapshot", () => {
  it("offers nothing until `pulumi up` has found the newest data", () =>
    afterMove("pi-2", "pi-3", async (owner) => {
      owner.restore();
      assert.match((await owner.deleteLeftovers()).said, /stays: the cluster is from a snapshot/);
      assert.deepEqual(owner.home.folders(), ["pi-2 unused", "pi-3"]);
      await owner.deploy();
      await owner.deleteLeftovers();
      assert.deepEqual(owner.home.folders(), ["pi-3"]);
    }));
});

describe("a rebuild", () => {
  it("with a stack file from before a move names the place of the newest data", () =>
    afterMove("disk", "nas", async (owner) => {
      await owner.destroy("hosts lost");
      owner.place = "disk";
      assert.match(
        (await owner.up()).error,
        /^bramble:apps\.shop\.volumes\.\/data: the newest data of shop-data is in nas:.* set `shared: true` for one run$/,
      );
      await owner.deploy();
      owner.checkComplete();
    }));

  it("gives an outdated folder on the NAS the newer backup", () =>
    withOwner("nas", async (owner) => {
      const { cluster } = owner;
      await owner.disasters.backUp();
      const outdated = cluster.contentOf("apps.shop-data");
      await owner.wait(30);
      await owner.destroy("destroy");
      cluster.data.set("nas:/export/apps/shop-data", outdated);
      await owner.deploy();
      owner.checkComplete();
    }));
});

// The slot `every-lifetime` draws many more.
describe("some sequences of moves, snapshots, restores, removals, rebuilds and lost hardware", () => {
  everySequence([0], 6);
});
