import assert from "node:assert/strict";
import { failureReport } from "../../../lab/pulumi/failure";

const refusal = `before hook "is-new" failed: Secret apps/a is not created, because the cluster is off
    → switch it on`;

const output = `Updating (local):
 +  kubernetes:core/v1:Secret a **creating failed** error: ${refusal}
Diagnostics:
  pulumi:pulumi:Stack (bramble-local):
    warning: using pulumi-language-nodejs from $PATH
    error: update failed

  kubernetes:core/v1:Secret (a):
    error: ${refusal}

Resources:
    + 265 created
`;

describe("the report of a failed `lab up`", () => {
  it("has the error once, and says that the command can be run again", () => {
    assert.deepEqual(failureReport(output, "up.log").split("\n"), [
      "pulumi up has failed: Secret apps/a is not created, because the cluster is off",
      "→ switch it on",
      "Fix the cause, and run the same command again: it continues where it stopped. Pulumi's whole output is in up.log",
    ]);
  });

  it("has the last words of a Pulumi that has ended without an error", () => {
    assert.match(
      failureReport("Killed\n", "up.log"),
      /^pulumi up has failed: Killed\nFix the cause, /,
    );
  });
});
