import assert from "node:assert/strict";
import { planMoves } from "../../../components/volumeMoves/plan";
import { wantedVolumes } from "../../../components/volumeMoves/wanted";
import {
  type Apps,
  type Household,
  interruptMove,
  shapes,
  shopWith,
  withHousehold,
} from "../../support/cluster/moves";

const [onOld, onNew] = shapes["to another host"];
const [local, shared] = shapes["to the NAS"];
const [two, twoMoved] = shapes["of two volumes"];

describe("a move is refused before any app stops", () => {
  async function refuses(home: Household, apps: Apps, why: RegExp): Promise<void> {
    const { error, process } = await home.up(apps);
    assert.match(error, /^bramble:apps\.shop\.\S+: the volume shop-\w+ cannot move: .+$/);
    assert.match(error, why);
    assert.doesNotMatch(process.writes.join(), /scale/);
  }

  for (const job of ["measure", "check", "aside", "draft", "copy"])
    it(`if the job \`${job}\` of its second volume fails, and leaves nothing when taken back`, () =>
      withHousehold(two, async (home) => {
        home.cluster.failing = new RegExp(`^${job} .*shop-photos`);
        await refuses(home, twoMoved, /node: .*shop-photos.*(has failed|cannot be read)/);
        await home.deploy(two);
        assert.deepEqual([home.folders(), home.folders("shop-photos")], [["pi-2"], ["pi-2"]]);
      }));

  it("without a backup job", () =>
    withHousehold(shopWith({}, { backup: false }), (home) =>
      refuses(home, onNew, /has no backup job/),
    ));

  it("to a class that the cluster lacks", () =>
    withHousehold(local, (home) => {
      home.cluster.remove("storageclasses", { metadata: { name: "nfs-client" } });
      return refuses(home, shared, /\/data\.shared: .* no storage class nfs-client/);
    }));

  it("while a pod of no app uses the volume", () =>
    withHousehold(onOld, (home) => {
      const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "shop-data" } }];
      home.cluster.put("pods", {
        metadata: { name: "shell", namespace: "apps" },
        spec: { nodeName: "pi-2", volumes, containers: [] },
        status: { phase: "Running" },
      });
      return refuses(home, onNew, /pod shell uses it too/);
    }));

  for (const host of ["pi-2", "pi-3"])
    it(`while ${host} is down`, () =>
      withHousehold(onOld, async (home) => {
        Object.assign(home.cluster, { mortal: host, diedAt: home.cluster.second });
        await home.cluster.run(() => false, 45);
        await refuses(home, onNew, new RegExp(`${host} is down`));
      }));

  it("until the old copy from the move before is put aside", () =>
    withHousehold(onOld, async (home) => {
      home.cluster.failing = new RegExp(
        `aside ${home.cluster.volume("shop-data")?.metadata.name ?? ""}_`,
      );
      const { said, error } = await home.up(onNew);
      assert.equal(error, "");
      assert.match(said, /the next run has to put the old copy of shop-data aside/);
      await refuses(home, onOld, /not put aside yet/);
      home.cluster.failing = /^$/;
      await home.deploy(onOld);
    }));
});

describe("a volume on another host than `node`", () => {
  async function plan(home: Household, apps: Apps, ...gone: string[]) {
    home.stack.file = { apps };
    const { api } = home.cluster.process();
    const { moves, errors } = await planMoves(api, wantedVolumes(home.stack.config), gone);
    return [...moves.map(({ from, to }) => `${from} to ${to}`), ...errors].join();
  }

  it("needs no move if its host is gone, and can change its class only later", () =>
    withHousehold(onOld, async (home) => {
      assert.deepEqual(
        [await plan(home, onOld), await plan(home, onNew), await plan(home, onNew, "pi-2")],
        ["", "pi-2 to pi-3", ""],
      );
      assert.match(await plan(home, shared, "pi-2"), /its data has to come back first/);
    }));

  it("is refused while it has no claim, as after a rebuild", () =>
    withHousehold(onOld, async (home) => {
      const { cluster } = home;
      cluster.remove("persistentvolumeclaims", cluster.claim("shop-data") ?? assert.fail(), true);
      assert.match(await plan(home, onNew), /^bramble:apps\.shop\.node: .* is on pi-2, and can/);
      assert.deepEqual([await plan(home, onOld), await plan(home, onNew, "pi-2")], ["", ""]);
    }));
});

describe("a move that fails while its app is stopped", () => {
  for (const job of ["checkpoint", "rename"])
    it(`starts the app on both old volumes if \`${job}\` fails for one`, () =>
      withHousehold(two, async (home) => {
        home.cluster.failing = new RegExp(`^${job} .*shop-photos`);
        assert.match((await home.up(twoMoved)).error, /shop-photos/);
        await home.stack.settle();
        assert.deepEqual(home.cluster.serving("shop"), ["acme/shop:1 1"]);
        home.cluster.failing = /^$/;
        await home.deploy(twoMoved);
      }));

  it("keeps the old volume if its backup lacks a file", () =>
    withHousehold(onOld, async (home) => {
      home.cluster.unreadable = "apps.shop-data";
      assert.match((await home.up(onNew)).error, /cannot move: saved without: key/);
      await home.deploy(onOld);
      assert.deepEqual(home.folders(), ["pi-2"]);
    }));

  it("gives the claim a new volume if the old host has left before the next run", () =>
    withHousehold(onOld, async (home) => {
      const { cluster } = home;
      const volume = cluster.volume("shop-data") ?? assert.fail();
      await home.up(onNew, { interrupted: { by: "kill", step: /PUT .*\.moving/ } });
      cluster.hosts = ["pi-3"];
      cluster.remove("nodes", { metadata: { name: "pi-2" } });
      cluster.remove("persistentvolumes", volume, true);
      await home.stack.settle();
      cluster.diedAt = cluster.second;
      assert.equal((await home.up(onNew)).error, "");
      assert.match(cluster.folder("shop-data"), /^pi-3:/);
      // The restorer fills that volume from this backup.
      const saved = cluster.backups[0]?.writes ?? [];
      assert.deepEqual(saved, cluster.contentOf(`pi-2:${volume.spec.local?.path ?? ""}`).writes);
    }));
});

// tiers/model/moves.test.ts interrupts every step.
describe("an interrupted move loses nothing", () => {
  const takenBack = { by: "kill", isTakenBack: true } as const;

  it("when it is taken back after the first copy", () =>
    interruptMove("to the NAS", takenBack, /scale/));

  it("when it is taken back between the records of two volumes", () =>
    interruptMove("of two volumes", takenBack, /PUT .*shop-photos\.moving/));

  it("when the next run comes before the restorer has started the app", () =>
    interruptMove(
      "to another host",
      { by: "kill", isHurried: true },
      /DELETE .*claims\/shop-data$/,
    ));

  it("if the new host dies before the app has started there", () =>
    interruptMove("to another host", { by: "dead host", host: "pi-3" }, /POST .*volumes\?/));

  it("in a power cut while it has no claim", () =>
    interruptMove("from the NAS", { by: "power cut" }, /POST .*persistentvolumes\?/));

  it("if the restorer starts the app just before its claim is deleted", () =>
    interruptMove("to another host", { by: "sleep" }, /DELETE .*claims\/shop-data$/));
});
