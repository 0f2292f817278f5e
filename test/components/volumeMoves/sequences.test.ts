import assert from "node:assert/strict";
import { sharedName } from "../../../components/backup/settings";
import { type Household, shapes, shopWith, withHousehold } from "../../support/cluster/moves";

const [onOld, onNew] = shapes["to another host"];
const moved = ["pi-2 unused", "pi-3"];

describe("a move among other changes", () => {
  it("leaves a volume behind that the app gives up in the same run", () => {
    const volumes = { "/data": { size: "1Gi" }, "/cache": { size: "1Gi", backup: false } };
    return withHousehold(shopWith({ volumes }), async (home) => {
      await home.deploy(onNew);
      assert.deepEqual([home.folders(), home.folders("shop-cache")], [moved, ["pi-2"]]);
    });
  });

  it("takes a larger size and a new version along, and stays when `node` is removed", () =>
    withHousehold(onOld, async (home) => {
      await home.deploy(shopWith({ node: "pi-3" }, { size: "5Gi" }, "2"));
      await home.deploy(shopWith({}, { size: "5Gi" }, "2"));
      assert.deepEqual(home.folders(), moved);
    }));

  it("tells an app that comes back with another `node` what to do first", () =>
    withHousehold(onOld, async (home) => {
      await home.deploy({});
      assert.match(home.cluster.ledger.data?.["removed.apps.shop-data"] ?? "", /^2026-/);
      assert.match((await home.up(onNew)).error, /deploy its app once in the old place/);
      await home.deploy(onOld);
      await home.deploy(onNew);
      assert.deepEqual(home.folders(), moved);
    }));

  it("leaves somebody else's claim alone that is named like an unfinished copy", () =>
    withHousehold(onOld, async (home) => {
      const metadata = { name: "mail.incoming", namespace: "apps" };
      const spec = { accessModes: ["ReadWriteMany"], storageClassName: "nfs-client" };
      home.cluster.put("persistentvolumeclaims", { metadata, spec });
      await home.stack.settle();
      assert.equal((await home.up(onOld)).error, "");
      assert.deepEqual(home.folders("mail"), ["nas incoming"]);
    }));
});

describe("a move in the first run after an update of Bramble", () => {
  const deployScript = ({ cluster }: Household, text: string) =>
    cluster.put("configmaps", {
      metadata: { name: sharedName, namespace: "apps" },
      data: { "restic.sh": text },
    });

  it("uses the earlier jobs, unless they would leave a cache out", () =>
    withHousehold(onOld, async (home) => {
      home.cluster.moveJobs.hasCaches = true;
      await home.deploy(onNew);
      deployScript(home, 'save_plain "$TAG+draft"');
      const { error, process } = await home.up(onOld);
      assert.match(error, /cannot move: .* earlier release, which leaves out .*CACHEDIR\.TAG/);
      assert.doesNotMatch(process.writes.join(), /scale/);
      home.cluster.moveJobs.hasCaches = false;
      await home.deploy(onOld);
    }));

  it("is refused if the earlier jobs cannot restore a draft", () =>
    withHousehold(onOld, async (home) => {
      deployScript(home, 'save_plain "$TAG-before-update"');
      assert.match((await home.up(onNew)).error, /earlier release: set it as it was for one run/);
    }));
});
