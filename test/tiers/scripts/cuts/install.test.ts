import assert from "node:assert/strict";
import { cutAtEveryStep } from "./cuts";
import { boot, failFirstStart, install, publish, run, stored, varying } from "./server";

describe("a power cut at every step of", () => {
  it("installing k3s", () =>
    cutAtEveryStep({
      before: publish,
      boot,
      commands: install,
      varying,
      afterAll: (host) => {
        host.sh("systemctl is-active k3s; etcdctl put /note first");
        assert.match(host.read("/etc/rancher/node/password"), /^[0-9a-f]{32}\n$/);
      },
    }));

  it("getting over a first start that has failed", () =>
    cutAtEveryStep({
      before: (host) => {
        publish(host);
        boot(host);
        failFirstStart(host);
        run(host, "sed -i /timout/d /etc/{bramble,rancher}/k3s/config.yaml");
        // Else the boot would do all of it, and no cut would fall into it.
        host.sh("systemctl disable k3s");
      },
      boot,
      commands: install.slice(-1),
      varying: new RegExp(`${varying.source}|cred/passwd|k3s\\.service$`),
      afterAll: (host) => {
        assert.equal(stored(host, "/registry/namespaces/default"), "made");
      },
    }));
});
