import assert from "node:assert/strict";
import { needsOf, ownCluster, plausibleOutputs, runProgram } from "../support/program";

describe("a host that exports a folder", () => {
  it("is neither rebooted nor changed by another script meanwhile", async () => {
    const sections = {
      ...ownCluster,
      hosts: ownCluster.hosts.slice(0, 1),
      ssh: { user: "pi", sudo: "scripts" },
      media: { enabled: false },
      storage: { nfs: { host: "pi-1", path: "/srv/nfs" } },
    };
    const { registrations } = await runProgram(sections, { outputs: plausibleOutputs });
    for (const name of ["pi-1-reboot", "pi-1-binary", "pi-1-sudo"])
      assert.ok(needsOf(registrations, name).has("pi-1-nfs-export"), name);
  });
});
