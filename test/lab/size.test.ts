import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { labHostSpecs } from "../../lab/settings";
import { hasOneServer } from "../../lab/size";
import { withFolder } from "../support/folders";
import { withVariables } from "../support/variables";

const withHosts = (hosts: readonly { name: string }[], work: () => void) =>
  withFolder((folder) => {
    for (const { name } of hosts) mkdirSync(join(folder, "lab/hosts", name), { recursive: true });
    return withVariables({ BRAMBLE_LAB_HOME: folder }, work);
  });

describe("the size of a lab", () => {
  it("is as asked for in a new one", () =>
    withHosts([], () => {
      assert.equal(hasOneServer("lab", true), true);
      assert.equal(hasOneServer("lab", undefined), undefined);
    }));

  it("stays small without --small", () =>
    withHosts(labHostSpecs(true), () => {
      assert.equal(hasOneServer("lab", undefined), true);
    }));

  it("does not shrink", () =>
    withHosts(labHostSpecs(), () => {
      assert.equal(hasOneServer("lab", undefined), undefined);
      assert.throws(() => hasOneServer("lab", true), /already has 4 hosts: run bramble lab down/);
    }));
});
