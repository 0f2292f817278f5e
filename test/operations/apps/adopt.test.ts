import assert from "node:assert/strict";
import { requestManagerOf, runSameProgram } from "../../../operations/apps/adopt";
import { mediaConfig } from "../../support/media";

const deployment = (name: string, image: string) => ({
  kind: "Deployment",
  metadata: { name },
  spec: { template: { spec: { containers: [{ image }] } } },
});

describe("the adoption of a request manager", () => {
  const overseerr = deployment("overseerr", "sctx/overseerr:1.35.0");
  const seerr = deployment("overseerr", "ghcr.io/seerr-team/seerr:v3.5.2");
  const radarr = deployment("radarr", "linuxserver/radarr:7");

  it("writes the program that runs into the stack file, unless that names one", () => {
    const written = (live: typeof seerr, settings = {}) =>
      requestManagerOf([radarr, live], mediaConfig(settings));
    assert.deepEqual(written(overseerr), { "media.requestManager": "overseerr" });
    assert.deepEqual(written(seerr), { "media.requestManager": "seerr" });
    assert.deepEqual(written(overseerr, { requestManager: "seerr" }), {});
    assert.deepEqual(written(radarr), {});
  });

  it("notices an Overseerr under another name, beside which Seerr must not start", () => {
    assert.ok(runSameProgram(deployment("requests", "linuxserver/overseerr:1"), seerr));
    assert.ok(!runSameProgram(radarr, seerr));
  });
});
