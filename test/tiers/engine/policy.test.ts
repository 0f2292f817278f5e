import { strict as assert } from "node:assert";
import { readStackFile } from "../../../operations/lib/stackFile/read";
import { hostRow } from "../../support/program";
import { createWorkspace, type Finished, type Workspace } from "./pulumi";
import { join } from "node:path";
import { placeholderCharts } from "../support/charts";
import { projectDirectory } from "../../../operations/lib/ownPackage";

describe("the engine asks the policy pack", () => {
  let workspace: Workspace;
  let first: Finished;
  const preview = (): Promise<Finished> =>
    workspace.tryRun(
      ["preview", "--policy-pack", join(projectDirectory, "policy"), "--suppress-outputs"],
      {
        outside: true,
      },
    );

  before(async function () {
    const { config } = readStackFile("production");
    workspace = await createWorkspace({
      config: {
        ...config,
        "bramble:hosts": JSON.stringify([hostRow(1, "server")]),
        "bramble:charts": JSON.stringify({ mirror: await placeholderCharts() }),
        "bramble:media": '{"enabled":false}',
        "bramble:sshPrivateKey": "canary",
      },
      secretKeys: ["bramble:sshPrivateKey"],
    });
    first = await preview();
  });

  after(() => {
    workspace.remove();
  });

  it("finds nothing against what the program makes", () => {
    assert.equal(first.code, 0, first.said);
    assert.match(first.said, /✅ bramble@v/);
  });

  it("refuses what breaks a rule, of one resource or of the whole stack, and says what to do", async () => {
    workspace.configure({
      "bramble:platform": { namespaces: { networkPolicies: false } },
      "bramble:ssh": { user: "pi", requireHostKeys: false },
      "bramble:hosts": [hostRow(1, "server", { hostKey: undefined })],
    });
    const { code, said } = await preview();
    assert.notEqual(code, 0, said);
    assert.match(said, /\[mandatory\] {2}host-key {2}\(command:remote:Command: pi-1-scripts\)/);
    assert.match(said, /Command\/pi-1-scripts accepts any host key\. Run `bramble hosts trust`/);
    assert.match(
      said,
      /\[mandatory\] {2}default-deny {2}\(kubernetes:core\/v1:Namespace: traefik\)/,
    );
  });
});
