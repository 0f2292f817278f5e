import assert from "node:assert/strict";
import { boot, powerCut } from "../../../lab/hosts";
import { hostsOf } from "../support/hosts";
import { lab, up, writeApps } from "./support/lab";
import { assertWhole, counterIsUp, failedUp, web } from "./support/undo";

describe("the writes that an app has acknowledged", () => {
  before(counterIsUp);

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
