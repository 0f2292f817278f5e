import { strict as assert } from "node:assert";
import { boot, powerCut } from "../../../lab/hosts";
import { eventually } from "../support/eventually";
import { fault } from "../support/faults";
import { remains } from "../support/hosts";
import { inTurn } from "../support/order";
import { failure } from "../support/run";
import {
  clusterRows,
  clusterStack,
  clusterUp,
  raiseGeneration,
  settledNodes,
  whole,
} from "./cluster";
import { asRoot, converge, lab, tryOn } from "./lab";
import { readyNodes } from "./observe";

/** The members of etcd, also those that are no node. */
async function members(through: string): Promise<string[]> {
  const list = "cd /usr/local/lib/bramble; source ./lib.sh; source ./etcd.sh; etcd_members";
  const rows = (await asRoot(through, list)).trim().split("\n");
  return rows.map((line) => line.split(" ")[1] ?? "").sort();
}

/** Cuts a host's power, and tells whether k3s runs once it has booted. */
async function runsAfterPowerCut(name: string): Promise<boolean> {
  await powerCut(lab, name);
  await boot(lab, name);
  await tryOn(name, "sudo -n timeout 120 systemctl is-system-running --wait");
  return (await tryOn(name, "systemctl is-active k3s")).stdout.startsWith("activ");
}

describe("a server that leaves etcd", () => {
  inTurn();
  before(clusterUp);

  it("begins no second cluster when its node is deleted by hand, and joins again when asked", async () => {
    await asRoot("bramble-2", "k3s kubectl delete node bramble-1 --wait=false");
    await eventually(
      () => readyNodes("bramble-2"),
      (names) => !names.includes("bramble-1*"),
    );
    await eventually(
      () => tryOn("bramble-1", "sudo -n journalctl --unit k3s --output cat"),
      ({ stdout }) => /has been removed from the cluster/i.test(stdout),
    );
    assert.equal(await runsAfterPowerCut("bramble-1"), false);
    raiseGeneration("bramble-1");
    await converge(clusterStack());
    assert.deepEqual(await settledNodes("bramble-2"), whole);
    assert.deepEqual(await members("bramble-1"), ["bramble-1", "bramble-2", "bramble-3"]);
  });

  const removals = [
    ["bramble-3", ["bramble-1", "bramble-2"], "one of three is stopped first"],
    ["bramble-2", ["bramble-1"], "one of two votes for its own removal"],
  ] as const;
  for (const [leaving, staying, how] of removals) {
    it(fault("power cut during a removal", `${how}, and does not come back`), async () => {
      const without = clusterStack(
        clusterRows().filter(
          ({ role, name }) => role === "agent" || staying.some((one) => one === name),
        ),
      );
      const teardown = "/usr/local/lib/bramble/k3s-teardown.sh";
      await asRoot(leaving, `mv ${teardown} /root; ln -s /bin/false ${teardown}; sync`);
      const { message } = await failure(converge(without));
      assert.match(message, new RegExp(`^${leaving}-teardown`));
      assert.equal(await runsAfterPowerCut(leaving), false);
      assert.deepEqual(await members("bramble-1"), staying);
      const atBoot = await asRoot(leaving, "systemctl is-enabled k3s || true");
      assert.equal(atBoot, staying.length > 1 ? "disabled\n" : "enabled\n");

      await asRoot(leaving, `mv /root/k3s-teardown.sh ${teardown}`);
      await converge(without);
      assert.equal(await asRoot(leaving, remains), "");
      const nodes = [...staying.map((name) => `${name}*`), "bramble-4"];
      assert.deepEqual(await readyNodes("bramble-1"), nodes);
      assert.deepEqual(await members("bramble-1"), staying);
    });
  }
});
