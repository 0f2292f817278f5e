import { strict as assert } from "node:assert";
import { lab, update, type Workspace } from "./pulumi";
import { hostsOf } from "../support/hosts";
import { runningLab } from "./blankLab";

const { asRoot } = hostsOf(lab);

describe("a setting that k3s cannot start with", () => {
  let workspace: Workspace;
  let values: Record<string, unknown>;

  before(async () => {
    ({ workspace, values } = await runningLab());
  });

  it("puts a host back once a change that broke it is taken back", async () => {
    const k3s = JSON.parse(String(values["bramble:k3s"])) as { kubeletArgs: string[] };
    const kubeletArgs = [...k3s.kubeletArgs, "no-such-flag=1"];
    workspace.configure({ "bramble:k3s": { ...k3s, kubeletArgs } });
    const { code, said } = await workspace.tryRun(update);
    assert.notEqual(code, 0, said);
    // Its state tells nothing: after each start it is active until kubelet has read its flags.
    const look = "cat /etc/rancher/k3s/config.yaml; systemctl show k3s --property NRestarts";
    assert.match(await asRoot("bramble-1", look), /no-such-flag[^]*^NRestarts=[1-9]/m);
    assert.doesNotMatch(await asRoot("bramble-3", look), /no-such-flag/, said);
    workspace.configure({ "bramble:k3s": k3s });
    await workspace.run(update);
    const found = await asRoot("bramble-1", `${look}; systemctl is-active k3s`);
    assert.doesNotMatch(found, /no-such-flag/);
    assert.match(found, /^active$/m);
  });
});
