import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { onHost } from "./host";
import { background, publishRelease, until, version } from "./k3s";

const staged = `/var/lib/bramble/k3s/k3s-${version}`;

describe("k3s-install.sh", () => {
  it(
    "lets other scripts change the host while it downloads",
    onHost((host) => {
      publishRelease(host);
      // Real curl, whose download lasts until the test feeds the pipe.
      host.sh(`mkdir /srv/${version}; cd /srv/${version}; cp ../release/sha256sum-* .
        mkfifo k3s; ln -s k3s k3s-arm64`);
      const args = ["converge", "--version", version, "--url", "file:///srv"];
      host.sh(`${background(`/usr/local/lib/bramble/k3s-install.sh ${args.join(" ")}; echo $? >/run/code`)}
        ${until("pgrep -f '^curl .*k3s-v.*part'")}`);
      host.sh("timeout 10 /usr/local/lib/bramble/k3s-teardown.sh mark");
      host.sh(`cat /srv/release/k3s >/srv/${version}/k3s; ${until("[ -s /run/code ]")}`);
      assert.equal(host.read("/run/code"), "0\n");
      assert.equal(host.read(staged), host.read("/srv/release/k3s"));
      assert.equal(succeeded(host.script("k3s-install.sh", args)), "unchanged\n");
    }),
  );

  it(
    "stages nothing with another checksum",
    onHost((host) => {
      publishRelease(host);
      host.sh("echo changed | tee -a /srv/release/k3s{,-arm64}");
      const args = ["converge", "--version", version, "--directory", "/srv/release"];
      assert.match(host.script("k3s-install.sh", args).stderr, /checksum mismatch for k3s/);
      assert.equal(host.sh(`find /var/lib/bramble -name 'k3s-v*'`), "");
    }),
  );
});
