import assert from "node:assert/strict";
import type { Registration } from "../../../operations/lib/program/inProcess";
import { existingCluster, runProgram } from "../../support/program";

const adopted = { media: ["Namespace"], radarr: ["Deployment", "Service"] };

describe("adopted objects", () => {
  let registrations: readonly Registration[];
  const inputs = (kind: string, name: string) =>
    registrations.find(
      ({ inputs: { kind: found, metadata } }) =>
        found === kind &&
        (metadata as { name: string; namespace?: string }).name === name &&
        ["media", undefined].includes((metadata as { namespace?: string }).namespace),
    ) ?? assert.fail(`no ${kind} ${name}`);

  before(async () => {
    ({ registrations } = await runProgram({ ...existingCluster, media: { adopted } }));
  });

  it("are asked for by name, so that server-side apply keeps their pods", () => {
    for (const kind of ["Deployment", "Service"]) {
      const { inputs: found } = inputs(kind, "radarr");
      assert.deepEqual(Object.keys(found).sort(), ["apiVersion", "kind", "metadata"], kind);
      assert.deepEqual(Object.keys(found["metadata"] as object).sort(), [
        "labels",
        "name",
        "namespace",
      ]);
    }
    assert.ok("spec" in inputs("Deployment", "sonarr").inputs);
  });

  it("stay when the stack goes, with their namespace and secrets", () => {
    assert.ok(inputs("Namespace", "media").retainOnDelete);
    assert.ok(inputs("Secret", "media-stack-secrets").retainOnDelete);
  });

  it("lose no connection to new policies", () => {
    for (const name of ["default-deny", "radarr", "sonarr"]) {
      const { podSelector } = inputs("NetworkPolicy", name).inputs["spec"] as {
        podSelector: unknown;
      };
      assert.deepEqual(podSelector, { matchLabels: { "bramble.dev/adopted": "never" } }, name);
    }
  });

  it("are Bramble's own once their lines are gone", async () => {
    const { registrations: after } = await runProgram(existingCluster);
    const deployment = after.find(
      ({ name, type }) => name === "radarr" && type.endsWith(":Deployment"),
    );
    assert.ok("spec" in (deployment?.inputs ?? {}));
  });
});
