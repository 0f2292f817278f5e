import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import { withNewKeys } from "../../../config/read/renamedKeys";

const table = [
  { from: "network.lan", to: "ssh.jump.range", since: "2.0.0" },
  { from: "cluster.access", since: "0.1.0" },
];

describe("config/read/renamedKeys", () => {
  it("reads a value under its old name, and says how to change the file", () => {
    const { values, warnings } = withNewKeys(
      { network: { lan: [1], domain: "a.b" }, ssh: { user: "pi" }, cluster: { access: {} } },
      table,
    );
    assert.deepEqual(values, {
      network: { domain: "a.b" },
      ssh: { user: "pi", jump: { range: [1] } },
      cluster: {},
    });
    assert.deepEqual(warnings, [
      {
        path: "network.lan",
        message: "is called ssh.jump.range since 2.0.0: run bramble migrate --stack <stack>",
      },
      {
        path: "cluster.access",
        message: "was removed in 0.1.0: run bramble migrate --stack <stack>",
      },
    ]);
  });

  it("leaves an old key alone whose new one is set too", () => {
    const given = { network: { lan: [1] }, ssh: { jump: { range: [2] } } };
    assert.deepEqual(withNewKeys(given, table), { values: given, warnings: [] });
  });

  it("tells a stack of the deployer that it runs as admin", () => {
    const warningFor = (access: string) =>
      withNewKeys({ cluster: { access } }).warnings[0]?.message;
    assert.match(warningFor("deployer") ?? "", /this stack now runs as admin, with all rights/);
    assert.doesNotMatch(warningFor("admin") ?? "", /now runs/);
  });

  it("accepts a stack file of before with its removed keys", () => {
    const { problems, warnings } = parseConfig({ cluster: { access: { mode: "x" } }, policy: {} });
    assert.deepEqual(
      problems.filter(({ message }) => message.includes("unknown")),
      [],
    );
    assert.deepEqual(warnings.map(({ path }) => path).slice(0, 2), ["cluster.access", "policy"]);
  });
});
