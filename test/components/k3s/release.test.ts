import assert from "node:assert/strict";
import { k3sDefaults } from "../../../catalogue/k3s";
import { recordedVersion } from "../../../components/k3s/recordedVersion";
import { find, ownCluster, plausibleOutputs, runProgram } from "../../support/program";

const hosts = [{ name: "pi-1" }, { name: "pi-2" }];

/** The resources of a stack with these settings of k3s, as a state would have them. */
const resourcesOf = async (k3s: object) =>
  (await runProgram({ ...ownCluster, k3s }, { outputs: plausibleOutputs })).registrations;

const startOf = async (k3s: object, host = "pi-1") =>
  String(find(await resourcesOf(k3s), `${host}-k3s`).inputs["create"]);

describe("the release of k3s", () => {
  it("is the default for a new cluster, and no host that runs another may change it", async () => {
    const command = await startOf({});
    assert.ok(command.includes(`--version ${k3sDefaults.version} --keep-version yes`), command);
    assert.doesNotMatch(await startOf({ version: k3sDefaults.version }), /--keep-version/);
  });

  it("is found again in the state, for the hosts of that cluster only", async () => {
    const state = await resourcesOf({ version: "v1.36.4+k3s1" });
    assert.equal(recordedVersion(state, hosts), "v1.36.4+k3s1");
    assert.equal(recordedVersion(state, [{ name: "other-1" }]), undefined);
  });

  it("is the newer one after half an upgrade, but not one that was only staged", async () => {
    const before = await resourcesOf({ version: "v1.36.9+k3s1" });
    const after = await resourcesOf({ version: "v1.36.10+k3s1" });
    const until = (name: string) => [
      ...before.filter((one) => one.name !== name),
      find(after, name),
    ];
    assert.equal(recordedVersion(until("pi-1-binary"), hosts), "v1.36.9+k3s1");
    assert.equal(recordedVersion(until("pi-1-k3s"), hosts), "v1.36.10+k3s1");
  });

  it("is installed again on every host when only its checksum changes", async () => {
    const pinned = (digit: string) => ({ checksums: { arm64: digit.repeat(64) } });
    for (const host of ["pi-1", "pi-4"])
      assert.notEqual(await startOf(pinned("a"), host), await startOf(pinned("b"), host));
  });
});
