import assert from "node:assert/strict";
import * as fc from "fast-check";
import { levelOf } from "../../../components/namespace/rights";
import { changesBy, podWith } from "../../support/pods";

describe("the Pod Security level of a pod", () => {
  for (const [level, changes] of Object.entries(changesBy)) {
    it(`is ${level} for what only that admits`, () => {
      assert.deepEqual(
        changes.filter((one) => levelOf([podWith(), podWith(one)]) !== level),
        [],
      );
    });
  }

  it("is found whatever a patch puts into a field", async () => {
    const field = fc.constantFrom("volumes", "initContainers", "securityContext", "hostPID");
    const check = fc.property(field, fc.jsonValue(), (key, value) => {
      assert.equal(levelOf([podWith({ hostIPC: true, [key]: value })]), "privileged");
    });
    await fc.assert(check, { seed: 29 });
  });
});
