import assert from "node:assert/strict";
import { compareHost } from "../../../operations/drift/hosts";
import type { HostCheck } from "../../../operations/drift/wanted";
import { configOf } from "../doctor/facts";
import { parseFacts } from "../../../operations/lib/inspect/facts";

const { hosts } = configOf();

function check(name: string, more: Partial<HostCheck> = {}): HostCheck {
  return { address: "10.0.0.1", name, urn: `urn:${name}`, check: "", ...more };
}

function inspected(index: number, more: object) {
  const host = hosts[index] ?? assert.fail();
  const facts = parseFacts(JSON.stringify({ started: 1, ended: 2, service: null, ...more }));
  return { host, facts };
}

const change = (what: string) => ({ what, found: "missing", wanted: "present" });

describe("operations/drift/hosts", () => {
  it("names each change with the resource that heals it", () => {
    const checks = [
      { code: 10, changes: [change("sysctl kernel.panic")], output: "would change" },
      { code: 10, changes: [change("node pi-2 labels")], output: "" },
      { code: 0, changes: [], output: "unchanged" },
    ];
    const { findings, failures } = compareHost(inspected(0, { checks }), [
      check("prepare"),
      check("labels", { ofCluster: true }),
      check("k3s"),
    ]);
    assert.deepEqual(
      findings.map(({ where, what, heal }) => [where, what, heal?.urn]),
      [
        ["pi-1", "sysctl kernel.panic", "urn:prepare"],
        ["cluster", "node pi-2 labels", "urn:labels"],
      ],
    );
    assert.deepEqual(failures, []);
  });

  it("names a staged file that differs once, without the copy that follows from it", () => {
    const checks = [
      { code: 10, changes: [change("/etc/bramble/k3s/config.yaml")], output: "" },
      {
        code: 10,
        changes: ["/etc/rancher/k3s/config.yaml", "k3s configuration", "k3s.service"].map(change),
        output: "",
      },
    ];
    const { findings } = compareHost(inspected(0, { checks }), [check("config"), check("k3s")]);
    assert.deepEqual(
      findings.map(({ what }) => what),
      ["/etc/bramble/k3s/config.yaml", "k3s.service"],
    );
  });

  it("reports a check that failed or never ended", () => {
    const checks = [{ code: 1, changes: [], output: "bramble: pi-1: the disk is full" }];
    assert.deepEqual(compareHost(inspected(0, { checks }), [check("a"), check("b")]), {
      findings: [],
      failures: [
        "pi-1: a was not checked: bramble: pi-1: the disk is full",
        "pi-1: b was not checked: no answer",
      ],
    });
  });
});
