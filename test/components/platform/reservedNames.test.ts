import assert from "node:assert/strict";
import { ownedNamespaces } from "../../../catalogue/network";
import { platformHosts } from "../../../catalogue/routes";
import { quotas, routes } from "../../../components/platform/parts";

describe("the names that the stack file may not take", () => {
  it("are those of the platform's web interfaces", () => {
    assert.deepEqual(platformHosts.toSorted(), routes.map(({ host }) => host).sort());
  });

  it("are those of the platform's namespaces", () => {
    assert.deepEqual(ownedNamespaces.toSorted(), Object.keys(quotas).sort());
  });
});
