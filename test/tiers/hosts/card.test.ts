import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { stringify } from "yaml";
import { bootFromCard, sshKeyPath } from "../../../lab/hosts";
import { card } from "../../../operations/hosts/card";
import { readStackConfig, stackFilePath } from "../../../operations/lib/stackFile/read";
import { withFolder } from "../../support/folders";
import { bramble } from "../support/bramble";
import { addressOf, blank, converge, lab, row, tryOn } from "./lab";
import { bootId, readyNodes } from "./observe";

/** The lab's Pi, which the stack file calls by another name. */
const pi = "bramble-4";
const name = "pi-1";

describe("a host that boots from a card", () => {
  before(() => blank());
  after(() => blank(pi));

  it("is ready for `up`, with the host key that the stack file has already", async () => {
    await withFolder(async (directory) => {
      const hosts = [{ name, address: addressOf(pi), role: "server" as const }];
      // This machine may have cgroup v1, which no card can change.
      const config = {
        "bramble:hosts": hosts,
        "bramble:k3s": { kubeletArgs: ["fail-cgroupv1=false"] },
      };
      writeFileSync(stackFilePath("home", directory), stringify({ config }));
      const hostKey = () => readStackConfig("home", directory).hosts[0]?.hostKey ?? "";
      await bootFromCard(lab, pi, async (volume) => {
        const options = { stack: "home", directory, host: name, identity: sshKeyPath(lab) };
        await card({ ...options, volumes: [volume], yes: true, print: () => undefined });
        return hostKey();
      });

      const check = await bramble(lab, "home", directory, ["hosts", "check"]);
      assert.equal(check.code, 0, check.stdout + check.stderr);
      // The key goes at the end of the first boot, when SSH has long answered.
      const wait = "timeout 600 cloud-init status --wait >/dev/null 2>&1";
      const onCard = await tryOn(pi, `${wait}; cat /boot/firmware/user-data`);
      assert.match(onCard.stdout, /hostname: pi-1/);
      assert.doesNotMatch(onCard.stdout, /PRIVATE KEY/);

      const booted = await bootId(pi);
      await converge({ stack: "card", hosts: [{ ...row(pi), ...hosts[0], hostKey: hostKey() }] });
      assert.deepEqual(await readyNodes(pi), [`${name}*`]);
      assert.equal(await bootId(pi), booted, "the memory cgroup is on since the first boot");
    });
  });
});
