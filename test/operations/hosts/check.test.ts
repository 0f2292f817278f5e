import assert from "node:assert/strict";
import { hasProblem, renderChecks } from "../../../operations/hosts/check";
import { configOf } from "../doctor/facts";
import { parseFacts } from "../../../operations/lib/inspect/facts";

const [first, second] = configOf().hosts;

describe("operations/hosts/check", () => {
  it("shows for each host whether it can be a node, and what would change", () => {
    assert.ok(first !== undefined && second !== undefined);
    const checks = [
      { code: 1, changes: [], output: `bramble: ${first.name}: 900 MB of memory: too little` },
      { code: 10, changes: [], output: "would change: set kernel.panic = 10 (was 0)" },
      { code: 0, changes: [], output: "unchanged" },
    ];
    const text = JSON.stringify({ started: 1, ended: 2, service: null, checks });
    const checked = { host: first, facts: parseFacts(text) };
    const off = { host: second, problem: `${second.name}: does not answer SSH` };
    const page = renderChecks([checked, off]);
    assert.match(page, /^pi-1 .* server +PROBLEM +would change +ok$/m);
    assert.match(page, /^pi-2 .* server +- +- +-$/m);
    assert.match(page, /^pi-1: 900 MB of memory: too little$/m);
    assert.match(page, /^pi-1: would change: set kernel\.panic = 10 \(was 0\)$/m);
    assert.match(page, /^pi-2: does not answer SSH$/m);
    assert.deepEqual([hasProblem(checked), hasProblem({})], [true, true]);
  });
});
