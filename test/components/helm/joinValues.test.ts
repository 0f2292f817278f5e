import assert from "node:assert/strict";
import { output } from "@pulumi/pulumi";
import * as fc from "fast-check";
import { parse } from "yaml";
import { joinValues } from "../../../components/helm/joinValues";
import { valueWarnings } from "../../../components/helm/valueWarnings";

const section = { path: "values", assumptions: [] };

/** Joins one key, and returns its value and the text of the warnings. */
function join(key: string, base: unknown, own: unknown) {
  const [ofBramble, ofUser] = [{ pod: { [key]: base } }, { pod: { [key]: own } }];
  const { pod } = joinValues(ofBramble, ofUser) as { pod: Record<string, unknown> };
  const warnings = valueWarnings(ofBramble, ofUser, section);
  for (const { path } of warnings) assert.equal(path, `values.pod.${key}`);
  return { value: pod[key], warning: warnings.map(({ message }) => message).join("\n") };
}

const variable = (name: string, value = "1") => ({ name, value });
const drop = (regex: string) => ({ action: "drop", regex });
const alias = (ip: unknown, ...hostnames: string[]) => ({ ip, hostnames });

describe("the values of a platform chart", () => {
  const [a, b, mine] = [variable("A"), variable("B"), variable("MINE")];
  const mount = (name: string, mountPath: string) => ({ name, mountPath });
  const role = (kind: string) => ({ kind, metadata: { name: "watch" } });
  const everyTaint = { operator: "Exists", effect: "NoSchedule" };
  const dying = { key: "dying", operator: "Exists", effect: "NoExecute" };

  for (const [key, base, own] of [
    ["env", [a, b], [mine]],
    ["secrets", ["receivers"], ["mine"]],
    ["args", ["--a=1"], ["--mine", "2"]],
    ["volumeMounts", [mount("ca", "/ca")], [mount("ca", "/etc/ca")]],
    ["extraObjects", [role("ClusterRole")], [role("Role"), "kind: {{ .Values.kind }}"]],
    ["metricRelabelings", [drop("a"), drop("b")], [drop("mine")]],
    ["tolerations", [everyTaint], [dying]],
    ["hostAliases", [alias("192.0.2.1", "ntfy")], [alias("192.0.2.2", "nas")]],
    ["containers", [], [{ name: "mine" }]],
  ] as const) {
    it(`get the user's ${key} after Bramble's, without a warning`, () => {
      assert.deepEqual(join(key, base, own), { value: [...base, ...own], warning: "" });
    });
  }

  it("stay as they are if the user has repeated Bramble's entries", () => {
    assert.deepEqual(join("env", [a, b], [mine, b, a]), { value: [mine, b, a], warning: "" });
    assert.deepEqual(join("env", [a, b], [a, mine]), { value: [b, a, mine], warning: "" });
  });

  const gpu = { key: "gpu", operator: "Exists", effect: "NoSchedule" };
  for (const [key, base, own, warning] of [
    ["env", [a], [variable("A", "2")], /^replaces Bramble's entry for A: remove your entry/],
    ["extraArgs", ["--a=1"], ["--a", "2"], /entry for --a:/],
    ["volumeMounts", [mount("ca", "/ca")], [mount("mine", "/ca")], /entry for \/ca:/],
    ["env", [a, b], [], /^removes Bramble's entries \(A, B\): remove the key/],
    ["env", [a], null, /^removes Bramble's entries \(A\)/],
    ["env", [a], "{{ include 'mine' . }}", /^removes Bramble's entries \(A\)/],
    ["env", [a], "- *missing", /^removes Bramble's entries \(A\)/],
    ["metricRelabelings", [drop("a"), drop("b")], [drop("a")], /^repeats only some.*"b"/],
    ["tolerations", [everyTaint], [gpu], /^replaces Bramble's toleration of all taints/],
    ["command", ["env", "/run.sh"], ["/mine.sh"], /cannot be joined.*\["env","\/run.sh"\]/],
    ["args", ["--config", "/a"], ["--config", "/b"], /cannot be joined/],
    ["accessModes", ["ReadWriteOnce"], ["ReadWriteMany"], /cannot be joined/],
    ["configs", [{ from: "2024-04-01" }], [{ from: "2027-01-01" }], /cannot be joined/],
    ["nodeSelectorTerms", [{ matchExpressions: [a] }], [{ matchFields: [b] }], /cannot be joined/],
    ["loadBalancerSourceRanges", ["10.0.0.0/8"], ["10.1.0.0/16"], /cannot be joined/],
    ["content", "one\ntwo\n", "mine\n", /^replaces the whole text/],
    ["config", "maxmemory 1mb\n", "appendonly yes", /add the line `maxmemory 1mb`/],
    ["admin", { existingSecret: "admin", size: 1 }, null, /^removes Bramble's existingSecret:/],
    ["configSecret", "bramble", "mine", /^replaces "bramble"/],
  ] as const) {
    it(`take ${JSON.stringify(own)} in place of Bramble's ${key}, with a warning`, () => {
      const joined = join(key, base, own);
      assert.deepEqual(joined.value, own);
      assert.match(joined.warning, warning);
    });
  }

  it("take a text that keeps Bramble's settings without a warning", () => {
    assert.equal(join("content", "one\ntwo\n", "one\r\ntwo\r\nmine\r\n").warning, "");
    assert.equal(join("config", "maxmemory 1mb\n", "save 60 1\nmaxmemory 9mb").warning, "");
  });

  it("add Bramble's entries to a list that is written as text", () => {
    const { value, warning } = join("jobs", [{ job_name: "lb" }], "# Mine.\n- job_name: nas\n");
    assert.deepEqual(parse(String(value)), [{ job_name: "lb" }, { job_name: "nas" }]);
    assert.equal(warning, "");
  });

  it("have one host alias for each address", () => {
    const own = [alias("192.0.2.1", "wiki"), alias("192.0.2.1", "ntfy", "git")];
    assert.deepEqual(join("hostAliases", [alias("192.0.2.1", "ntfy", "login")], own), {
      value: [alias("192.0.2.1", "login", "wiki", "ntfy", "git")],
      warning: "",
    });
    const twice = { hostAliases: [alias("192.0.2.1", "a"), alias("192.0.2.1", "b")] };
    assert.deepEqual(joinValues(twice, {}), { hostAliases: [alias("192.0.2.1", "a", "b")] });
  });

  it("let the user's address for a name win, with a warning", () => {
    const own = [alias("192.0.2.2", "ntfy")];
    const { value, warning } = join("hostAliases", [alias("192.0.2.1", "ntfy", "git")], own);
    assert.deepEqual(value, [alias("192.0.2.1", "git"), ...own]);
    assert.match(warning, /^gives ntfy another address/);
  });

  it("never lose an entry of Bramble's without a warning, whatever the user writes", async () => {
    const entry = fc.oneof(
      fc.jsonValue({ maxDepth: 2 }),
      fc.constantFrom(a, b, variable("A", "2")),
    );
    const yaml = fc.string().map((text) => `- ${text}`);
    const property = fc.property(fc.oneof(entry, yaml, fc.array(entry)), (own) => {
      const { value, warning } = join("env", [a, b], own);
      if (warning !== "") return;
      const entries = (
        typeof value === "string" ? parse(value, { logLevel: "silent" }) : value
      ) as unknown[];
      const texts = entries.map((kept) => JSON.stringify(kept));
      for (const wanted of [a, b]) assert.ok(texts.includes(JSON.stringify(wanted)));
    });
    await fc.assert(property, { seed: 7, numRuns: 500 });
  });

  it("pass an Output on as it is", () => {
    const address = output("192.0.2.1");
    const own = [alias("192.0.2.2", "nas")];
    const { value, warning } = join("hostAliases", [alias(address, "ntfy")], own);
    assert.equal((value as { ip: unknown }[])[0]?.ip, address);
    assert.equal(warning, "");
    assert.equal(joinValues({ address }, {})["address"], address);
  });
});
