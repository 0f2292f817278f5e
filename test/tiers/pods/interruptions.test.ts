import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { inTurn } from "../support/order";
import { guestbookPage } from "./support/diary";
import { addChart, revisions, setRelease, word } from "./support/hookedChart";
import { interruptUp } from "./support/interrupt";
import {
  answer,
  assertSettled,
  deploy,
  folder,
  kubectl,
  pulumi,
  server,
  up,
  writeApps,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";
import { address, notes, setValkey, stuck, valkey } from "./support/stuck";

const version = async () => (await answer(`http://${address}:8080/`)).split(" ")[0];

describe("`up` after an interrupted one", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await addChart();
    await deploy({ notes: notes("1") });
  });

  it("takes back a bad version of an app and an upgrade of a release after kill -9", async () => {
    writeApps({ notes: notes("bad", { health: "/never", port: 8081 }) });
    setValkey(stuck);
    await interruptUp(
      "SIGKILL",
      "get pods --namespace apps --output yaml | grep -q 'value: bad'",
      "get deployment --namespace valkey --output yaml | grep -q stuck",
    );
    setValkey();
    await deploy({ notes: notes("1") });
    assert.doesNotMatch(await kubectl("get deployments -n apps --output yaml"), /value: bad/);
    assert.equal(await version(), "1");
    assert.doesNotMatch(await valkey(), /stuck/);
    assert.match(await guestbookPage(), /counts visit/);
  });

  it("installs a release whose first install was ended by Ctrl+C", async () => {
    const name = "interrupted";
    setRelease({ word: "bad", hook: "post-install" }, name);
    await interruptUp("SIGINT", `get job --namespace ${name} hook`);
    setRelease({}, name);
    await up();
    assert.match(await revisions(name), /^((failed|superseded) )*deployed$/);
    assert.equal(await word(name), "good");
  });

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
    await assertSettled();
  });
});
