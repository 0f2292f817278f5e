import assert from "node:assert/strict";
import { signedImageFiles } from "../../../components/k3s/signedImages";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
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

  it(
    "stages nothing that is another release than k3s.version",
    onHost((host) => {
      publishRelease(host);
      const args = ["converge", "--version", "v1.35.5+k3s1", "--directory", "/srv/release"];
      assert.match(
        host.script("k3s-install.sh", args).stderr,
        /in the air-gap directory is k3s v1\.36\.4\+k3s1, not v1\.35\.5\+k3s1: set k3s\.version to v1\.36/,
      );
      assert.equal(host.sh(`find /var/lib/bramble -name 'k3s-v*'`), "");
    }),
  );
});

describe("verify-image.sh", () => {
  const folder = "/var/lib/bramble/k3s/cosign";
  const rules = "/etc/rancher/k3s/signed-images";

  /** STAND-IN for cosign: one digest is signed, by the workflows of one repository. */
  const cosign = `#!/bin/bash
[[ $* != *" me/notes ghcr.io/me/notes@sha256:signed" ]] || exit 0
echo 'Error: no signatures found' >&2; exit 10`;

  function install(host: Host): void {
    publishRelease(host);
    host.write("/srv/release/cosign-linux-amd64", cosign);
    host.sh(
      "cd /srv/release; cp cosign-linux-{amd,arm}64; sha256sum cosign-* >cosign_checksums.txt",
    );
    const args = ["--version", version, "--directory", "/srv/release", "--cosign", "v3.0.0"];
    succeeded(host.script("k3s-install.sh", ["converge", ...args]));
    host.write(rules, signedImageFiles([{ images: "ghcr.io/me/*" }])["signed-images"] ?? "");
  }

  /** Asks as containerd does, and returns the code and the reason. */
  function pull(host: Host, image: string, digest: string): string {
    const args = `-name ${image} -digest sha256:${digest} -stdin-media-type application/json`;
    const { code, stdout } = host.try(`${folder}/verifiers/* ${args}`, "{}");
    return `${code} ${stdout.trim()}`;
  }

  it(
    "allows a signed digest and images without a rule, and refuses another digest of the same tag",
    onHost((host) => {
      install(host);
      const whose = "a workflow of github.com/me/notes";
      assert.equal(pull(host, "ghcr.io/me/notes:1", "signed"), `0 signed by ${whose}`);
      assert.equal(
        pull(host, "ghcr.io/me/notes:1", "other"),
        `1 not signed by ${whose}: no signatures found`,
      );
      assert.equal(pull(host, "docker.io/busybox:1", "other"), "0 needs no signature");
    }),
  );

  it(
    "refuses when cosign or the rules are missing",
    onHost((host) => {
      install(host);
      host.sh(`rm ${folder}/cosign`);
      assert.match(pull(host, "ghcr.io/me/notes:1", "signed"), /^1 not signed/);
      host.sh(`rm ${rules}`);
      assert.match(pull(host, "ghcr.io/me/notes:1", "signed"), /^1 .*signed-images is missing/);
    }),
  );
});
