import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { inTurn } from "../support/order";
import { guestbookPage } from "./support/diary";
import { interruptUp } from "./support/interrupt";
import { answer, deploy, folder, kubectl, pulumi, server, up, writeApps } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer/lab";
import { address, notes, setValkey, stuck, valkey } from "./support/stuck";

const version = async () => (await answer(`http://${address}:8080/`)).split(" ")[0];
const isSettled = () => pulumi(["preview", "--expect-no-changes"]);

describe("`up` after an interrupted one", () => {
  const takesUpgradeBack = (signal: "SIGINT" | "SIGKILL") => async () => {
    setValkey(stuck);
    await interruptUp(signal, "get deployment --namespace valkey --output yaml | grep -q stuck");
    setValkey();
    await up();
    assert.doesNotMatch(await valkey(), /stuck/);
    assert.match(await guestbookPage(), /counts visit/);
  };
  const takesVersionBack = (signal: "SIGINT" | "SIGKILL") => async () => {
    writeApps({ notes: notes("bad", { health: "/never", port: 8081 }) });
    await interruptUp(signal, "get pods --namespace apps --output yaml | grep -q 'value: bad'");
    await deploy({ notes: notes("1") });
    assert.doesNotMatch(await kubectl("get deployments -n apps --output yaml"), /value: bad/);
    assert.equal(await version(), "1");
  };

  inTurn();
  before(async () => {
    await oneServerIsUp();
    setValkey();
    await deploy({ notes: notes("1") });
  });

  it("takes a bad version of an app back after Ctrl+C", takesVersionBack("SIGINT"));
  it("takes a bad version of an app back after kill -9", takesVersionBack("SIGKILL"));
  it("takes an upgrade of a release back after kill -9", takesUpgradeBack("SIGKILL"));
  it("takes an upgrade of a release back after Ctrl+C", takesUpgradeBack("SIGINT"));

  it("takes back what reached the cluster but not the state, and is quiet afterwards", async () => {
    // The moment between the two is too short for a signal, so the state is set back to it.
    const state = JSON.parse(await pulumi(["stack", "export"])) as {
      deployment: { resources: { urn: string }[]; pending_operations?: object[] };
    };
    await deploy({ notes: notes("2"), extra: server("1") });
    const after = JSON.parse(await pulumi(["stack", "export"])) as typeof state;
    const steps = (type: string, name: RegExp) =>
      after.deployment.resources.flatMap((resource) =>
        name.test(resource.urn) ? [{ type, resource }] : [],
      );
    state.deployment.pending_operations = [
      ...steps("updating", /:Deployment::notes$|::bramble-4-prepare$/),
      ...steps("creating", /kubernetes:\S+::extra$/),
    ];
    // `pulumi stack import` would drop the pending steps.
    const file = join(folder(), "state/.pulumi/stacks/bramble/local.json");
    writeFileSync(
      file,
      JSON.stringify({
        version: 3,
        checkpoint: { stack: "organization/bramble/local", latest: state.deployment },
      }),
    );
    writeApps({ notes: notes("1") });
    const said = await up();
    assert.match(said, /Deployment apps\/notes was changed by a run that did not finish/);
    assert.match(said, /bramble-4-prepare updated/);
    assert.equal(await version(), "1");
    assert.doesNotMatch(await kubectl("get all,serviceaccounts --namespace apps"), /extra/);
    await isSettled();
  });

  it("brings an app back whose removal was killed and taken back", async () => {
    writeApps({});
    await interruptUp(
      "SIGKILL",
      "get deployment --namespace apps notes --output yaml | grep -q deletionTimestamp",
    );
    await deploy({ notes: notes("1") });
    assert.equal(await version(), "1");
  });
});
