import assert from "node:assert/strict";
import { cutAtEveryStep } from "./cuts";
import { boot, install, publish, varying } from "./server";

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
});
