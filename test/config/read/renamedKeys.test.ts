import assert from "node:assert/strict";
import { problemLine } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { oldKeyProblems } from "../../../config/read/renamedKeys";
import { ownCluster } from "../../support/program";

const table = [
  { from: "network.lan", to: "ssh.jump.range", since: "2.0.0" },
  { from: "cluster.access", since: "0.1.0" },
];

describe("config/read/renamedKeys", () => {
  it("says what has become of an old key, and names the command that changes the file", () => {
    const values = { network: { lan: [1], domain: "a.b" }, cluster: { access: {} } };
    assert.deepEqual(oldKeyProblems(values, table).map(problemLine), [
      "bramble:network.lan: is called ssh.jump.range since 2.0.0: run bramble migrate --stack <stack>",
      "bramble:cluster.access: was removed in 0.1.0: run bramble migrate --stack <stack>",
    ]);
  });

  it("tells a stack of the deployer that it runs as admin", () => {
    const lineFor = (access: string) => oldKeyProblems({ cluster: { access } })[0]?.message ?? "";
    assert.match(lineFor("deployer"), /this stack now runs as admin, with all rights/);
    assert.doesNotMatch(lineFor("admin"), /now runs/);
  });

  it("refuses a stack file with old keys, and calls none of them unknown", () => {
    const old = { ...ownCluster, media: { timeZone: "Asia/Tokyo" }, policy: {} };
    const { config, problems } = parseConfig(old);
    assert.equal(config, undefined);
    assert.deepEqual(
      problems.map(({ path, message }) => [path, message.includes("bramble migrate")]),
      [
        ["policy", true],
        ["media.timeZone", true],
      ],
    );
  });
});
