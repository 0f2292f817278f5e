import assert from "node:assert/strict";
import { boot, powerCut } from "../../../lab/hosts";
import { fault } from "../support/faults";
import { failure } from "../support/run";
import { skipBecause } from "../support/skip";
import { changeK3s, clusterStack, clusterUp, takesChanges, wholeAgain } from "./cluster";
import { asRoot, converge, lab, when } from "./lab";
import { laterRelease } from "./releases";

describe("the quorum of three servers", () => {
  beforeEach(clusterUp);

  it("stays, because no server is restarted while another is down", async () => {
    const since = () => asRoot("bramble-1", "systemctl show k3s --property ExecMainPID");
    const before = await since();
    await asRoot("bramble-3", "systemctl stop k3s");
    changeK3s({ snapshots: { retention: 20 } });
    const { message } = await failure(converge(clusterStack()));
    assert.match(message, /would lose quorum: of 3 servers only 2 are healthy/);
    assert.equal(await since(), before);
    await asRoot("bramble-3", "systemctl start k3s");
  });

  it(
    fault("power cut during an upgrade", "the next run goes on, one server after the other"),
    async function () {
      const release = await laterRelease(lab);
      if (typeof release === "string") skipBecause(this, release);
      let cutting: Promise<void> | undefined;
      const cut = async () => {
        await when("bramble-2", `k3s --version | grep -qF ${release.version}`);
        await powerCut(lab, "bramble-2");
        await takesChanges("bramble-1");
        await boot(lab, "bramble-2");
      };
      const hooks = {
        "bramble-2-k3s": () => {
          cutting = cut();
        },
      };
      changeK3s(release);
      const upgrade = clusterStack();
      const failed = await failure(converge(upgrade, hooks));
      assert.match(failed.message, /bramble-2-k3s/);
      await cutting;
      await wholeAgain();
      await converge(upgrade);
      const versions =
        "k3s kubectl get nodes --output 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'";
      const running = (await asRoot("bramble-1", versions)).split(" ");
      assert.deepEqual([...new Set(running)], [release.version]);
      await wholeAgain();
    },
  );
});
