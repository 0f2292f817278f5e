import assert from "node:assert/strict";
import { boot, powerCut } from "../../../lab/hosts";
import { eventually } from "../support/eventually";
import { hostsOf } from "../support/hosts";
import { inTurn } from "../support/order";
import { counter, counterUrl, counts } from "./support/counter";
import { answer, callWhile, deploy, lab, up, writeApps } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const web = (VERSION: string) => ({ ...counter, environment: { VERSION } });

let acknowledged = 0;

/** Runs a `pulumi up` that has to fail, while a client writes. Returns its summary. */
async function failedUp(apps: Record<string, unknown>): Promise<string> {
  writeApps(apps);
  let said = "";
  const run = () => assert.rejects(up(), ({ message }: Error) => Boolean((said = message)));
  acknowledged += (await callWhile(`${counterUrl}write`, run, 5000)).answered;
  return said.slice(said.lastIndexOf("Diagnostics:"));
}

/** Asserts that a version serves with every acknowledged write, and shows what the run has said. */
async function assertWhole(version: string, said: string): Promise<void> {
  console.log(
    said
      .match(/^ *(error: |The |(warning: )?\w+: (undone|left|updated|not begun)).*/gm)
      ?.join("\n"),
  );
  assert.equal(await answer(counterUrl), version);
  const found = await eventually(counts);
  console.log(`    volume and database have ${found.join(" and ")} of ${acknowledged} writes`);
  for (const count of found) assert.ok(count >= acknowledged && acknowledged > 0);
}

// The variants are on the fake cluster, in the slots `stories` and `every-step`.
describe("the writes that an app has acknowledged", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await deploy({ counter: web("1") });
    await answer(counterUrl);
  });

  it("come back if its new version destroys them and crashes", async () => {
    const said = await failedUp({ counter: web("crash") });
    await assertWhole("1", said);
    assert.match(said, /counter: undone/);
  });

  it("come back if the power is cut during the undo", async () => {
    const hosts = ["bramble-1", "bramble-4"];
    const restoring =
      "k3s kubectl get pods -n apps --selector bramble.dev/action=restore 2>&1 | grep -q Running";
    const cut = hostsOf(lab)
      .when("bramble-1", `{ sleep 0.3; ${restoring}; }`)
      .then(() => Promise.all(hosts.map((host) => powerCut(lab, host))));
    const [said] = await Promise.all([failedUp({ counter: web("crash") }), cut]);
    await Promise.all(hosts.map((host) => boot(lab, host)));
    await assertWhole("1", said);
    assert.match(said, /The restorer finishes the undo/);
    assert.doesNotMatch(said, /restic: Unknown/);
    writeApps({ counter: web("1") });
    assert.doesNotMatch(await up(), /has never ended/);
  });
});
