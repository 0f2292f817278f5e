import assert from "node:assert/strict";
import type { Config } from "../../../config/schema";
import type { Finding } from "../../../operations/drift/finding";
import { bandOf, scoreOf, totalOf } from "../../../operations/gitops/score";
import type { Registration } from "../../../operations/lib/program/inProcess";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { stackRegistrations } from "../../../operations/plan/plan";

describe("the readiness score", () => {
  let config: Config;
  let registrations: readonly Registration[];

  before(async () => {
    config = readStackConfig("production");
    registrations = await stackRegistrations("production");
  });

  it("weighs the categories: 9, 5, 2, 6, 3 and 7 give 5.0", () => {
    const total = totalOf({
      infrastructure: 9,
      manifests: 5,
      secrets: 2,
      configuration: 6,
      gitops: 3,
      metadata: 7,
    });
    assert.equal(total, 5);
  });

  it("has bands from 8, 6 and 4 on", () => {
    assert.deepEqual([8, 7.9, 6, 5.9, 4, 3.9].map(bandOf), [
      "ready",
      "conditional",
      "conditional",
      "not ready",
      "not ready",
      "blockers",
    ]);
  });

  it("gives all points for manifests, secrets and metadata where production is as planned", () => {
    const { scores } = scoreOf(config, registrations, { findings: [], checks: 100 });
    assert.deepEqual([scores.manifests, scores.secrets, scores.metadata], [10, 10, 10]);
  });

  it("gives none for what is not deployed, and names it", () => {
    const findings = registrations
      .filter(({ custom, type }) => custom && type.startsWith("kubernetes:"))
      .map(({ urn, name }): Finding => ({
        where: "cluster",
        what: name,
        found: "missing",
        wanted: "there",
        fix: "",
        heal: { urn, by: "again" },
      }));
    const { scores, criteria } = scoreOf(config, registrations, { findings, checks: 100 });
    assert.deepEqual([scores.manifests, scores.gitops, scores.metadata], [0, 0, 0]);
    const workloads = criteria.find(({ wanted }) => wanted === "workloads keep the policy");
    assert.ok(workloads?.lacking.includes("plex"));
  });

  it("gives no points for a category with nothing to rate", () => {
    const { scores, total } = scoreOf(config, [], { findings: [], checks: 100 });
    assert.deepEqual(Object.keys(scores), ["infrastructure", "gitops"]);
    assert.equal(bandOf(total), "blockers");
  });

  it("loses points where a workload breaks the policy", () => {
    const broken = registrations.map((one) => {
      if (one.name !== "plex" || !one.type.endsWith(":Deployment")) return one;
      const text = JSON.stringify(one.inputs).replaceAll('"livenessProbe"', '"other"');
      return { ...one, inputs: JSON.parse(text) as Registration["inputs"] };
    });
    const { scores, criteria } = scoreOf(config, broken, { findings: [], checks: 100 });
    assert.ok((scores.manifests ?? 10) < 10);
    assert.deepEqual(
      criteria.flatMap(({ lacking }) => lacking),
      ["plex"],
    );
  });
});
