import assert from "node:assert/strict";
import { renderRate } from "../../../operations/drift/rate";
import { driftJson, renderDrift } from "../../../operations/drift/drift";

const time = "2026-03-01T18:04:05.000Z";
const result = {
  type: "drift" as const,
  time,
  operator: "admin",
  hosts: 4,
  checks: 100,
  drifted: 0,
  unseen: 0,
  seconds: 3.2,
};

describe("operations/drift/rate", () => {
  it("counts over all results, and says whether the target is met", () => {
    assert.match(renderRate("home", []), /home has no results yet/);
    const some = [result, { ...result, drifted: 10 }];
    const met = renderRate("home", some);
    assert.match(met, /^drift-free: 95\.0 % of 200 checks \(target 95\.0 %: met\)$/m);
    assert.match(met, /runs: 2 from .*, 1 of them without a difference/);
    assert.match(renderRate("home", [...some, { ...result, drifted: 90 }]), /MISSED/);
  });
});

describe("operations/drift/drift", () => {
  const finding = { where: "pi-1", what: "hostname", found: "x", wanted: "pi-1", fix: "heal" };
  const seen = {
    findings: [finding],
    failures: ["pi-2: off"],
    notCompared: [],
    hosts: ["pi-1"],
    checks: 9,
  };

  it("shows differences, and what was not checked", () => {
    const text = renderDrift(seen, 1.23);
    assert.match(text, /^WHERE +WHAT +FOUND +WANTED +FIX\npi-1 +hostname +x +pi-1 +heal$/m);
    assert.match(text, /NOT CHECKED: pi-2: off/);
    assert.match(
      renderDrift({ ...seen, findings: [] }, 1),
      /^No differences .*; not everything was checked$/m,
    );
  });

  it("is the same text for the same state", () => {
    const document = JSON.parse(driftJson("home", seen)) as Record<string, unknown>;
    assert.deepEqual(Object.keys(document), [
      ...["stack", "clean", "hosts", "checks", "findings", "failures", "notCompared"],
    ]);
    assert.equal(document["clean"], false);
    const { clean } = JSON.parse(driftJson("home", { ...seen, findings: [] })) as {
      clean: boolean;
    };
    assert.equal(clean, false);
  });
});
