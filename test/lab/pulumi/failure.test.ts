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

  it("ends with the next step, without traces of gRPC or lines of Bramble's code", () => {
    const noisy = `Diagnostics:
  pulumi:pulumi:Stack (bramble-local):
    failed to deliver log message.
    error: Error: Channel has been shut down
    original message: waiting for apps/notes
     message severity: info

    error: a call of the Kubernetes API has failed (EOF): it is safe to run pulumi up again
    error: Error: 14 UNAVAILABLE: No connection established
        at callErrorFromStatus (/bramble/node_modules/@grpc/grpc-js/src/call.ts:84:17)
    error: update failed

  kubernetes:helm.sh/v3:Release (traefik):
    error: 1 error occurred:
    \t* rpc error: code = Unknown desc = Get "https://pi:6443/version": EOF
    
         index.js:2  module.exports = require("/bramble/index.ts");
         @bramble-k3s/bramble — /bramble/components/helm/ChartRelease.ts:205

Resources:
`;
    assert.deepEqual(failureReport(noisy, "up.log").split("\n").slice(0, -1), [
      'pulumi up has failed: Get "https://pi:6443/version": EOF',
      "a call of the Kubernetes API has failed (EOF): it is safe to run pulumi up again",
    ]);
  });

  it("has the last words of a Pulumi that has ended without an error", () => {
    assert.match(
      failureReport("Killed\n", "up.log"),
      /^pulumi up has failed: Killed\nFix the cause, /,
    );
  });
});
