import assert from "node:assert/strict";
import { find, hostRow, needsOf, ownCluster, runProgram } from "../../../support/program";

describe("roles for people", () => {
  it("are bound to groups of their own, after the namespaces are there", async () => {
    const people = [{ role: "view" }, { role: "edit", namespaces: ["media"] }];
    const { registrations } = await runProgram({
      ...ownCluster,
      cluster: { name: "home", people },
    });
    const whole = find(registrations, "people-view");
    assert.equal(whole.type, "kubernetes:rbac.authorization.k8s.io/v1:ClusterRoleBinding");
    const one = find(registrations, "people-edit-media");
    assert.deepEqual(one.inputs["subjects"], [
      { kind: "Group", apiGroup: "rbac.authorization.k8s.io", name: "bramble:edit:media" },
    ]);
    assert.equal((one.inputs["metadata"] as { namespace: string }).namespace, "media");
    assert.ok(needsOf(registrations, "people-edit-media").has("media"));
    assert.ok(one.deletedWith !== undefined, "a drill would walk object by object");
  });

  it("are none by default", async () => {
    const { registrations } = await runProgram(ownCluster);
    assert.ok(!registrations.some(({ name }) => name.startsWith("people-")));
  });
});

describe("users of hosts", () => {
  it("are limited once the host is prepared, and free again when that goes", async () => {
    const { registrations } = await runProgram({
      ...ownCluster,
      hosts: [hostRow(1, "server"), hostRow(2, "agent", { user: "edge" })],
      ssh: { sudo: "scripts" },
    });
    const { inputs } = find(registrations, "pi-2-sudo");
    assert.match(String(inputs["create"]), /sudoers\.sh converge --user edge # /);
    assert.match(String(inputs["delete"]), /sudoers\.sh remove; fi$/);
    assert.ok(needsOf(registrations, "pi-1-sudo").has("pi-1-prepare"));
    const all = (await runProgram(ownCluster)).registrations;
    assert.ok(!all.some(({ name }) => name.endsWith("-sudo")));
  });
});
