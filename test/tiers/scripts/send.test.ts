import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HostTarget } from "../../../components/remote/connection";
import { renderInstall, renderInstalled } from "../../../components/remote/render";
import { scriptBundle, scriptDirectory } from "../../../components/remote/scripts";
import { deliver } from "../../../components/remote/send";
import { withFolder } from "../../support/folders";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { projectDirectory } from "../../../operations/lib/ownPackage";

type Send = (changes?: Partial<HostTarget>) => Promise<string | undefined>;

/** A host with Debian's sshd and a user pi. This machine's `ssh` runs in the host's network. */
function withSshd(test: (host: Host, send: Send, target: HostTarget) => Promise<void>) {
  return onHost((host) =>
    withFolder(async (folder) => {
      host.sh(`useradd -m -p '*' pi; echo 'pi ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/010_pi
        for key in /run/host-key /run/login; do ssh-keygen -qt ed25519 -N '' -f $key; done
        install -D -m 644 /run/login.pub /home/pi/.ssh/authorized_keys
        mkdir /run/sshd; /usr/sbin/sshd -h /run/host-key -o ListenAddress=127.0.0.1`);
      const hostKey = host.read("/run/host-key.pub");
      const end = { address: "127.0.0.1", port: 22, user: "pi", hostKey };
      const target = { ...end, name: "pi-1", generation: 1 };
      const path = process.env["PATH"] ?? "";
      const ssh = `#!/bin/sh\nPATH='${path}' exec nsenter --target ${host.pid} --net ssh "$@"\n`;
      writeFileSync(join(folder, "ssh"), ssh, { mode: 0o755 });
      process.env["PATH"] = `${folder}:${path}`;
      try {
        const key = host.read("/run/login").trim();
        const parcel = { command: renderInstall("pi", "pi-1"), stdin: scriptBundle() };
        await test(host, (changes) => deliver({ ...target, ...changes }, parcel, key), target);
      } finally {
        process.env["PATH"] = path;
      }
    }),
  );
}

function check(host: Host) {
  host.write("/home/command", renderInstalled("pi", "pi-1"));
  return host.try("runuser -u pi -- sh /home/command");
}

describe("sending the scripts with OpenSSH", () => {
  it(
    "installs them on a blank host, and through a bastion on one that has lost a script",
    withSshd(async (host, send, target) => {
      for (const [damage, bastion] of [
        [`rm -r ${scriptDirectory}`, undefined],
        [`: >${scriptDirectory}/k3s.sh; mkdir ${scriptDirectory}.new`, target],
      ] as const) {
        host.sh(damage);
        const { code, stderr } = check(host);
        assert.equal(code, 1);
        assert.match(stderr, /^bramble: pi-1: the scripts have not arrived: .*\n$/);
        assert.equal(await send({ bastion }), undefined);
        succeeded(check(host));
      }
    }),
  );

  it(
    "updates a host whose sudo is limited, by the bundle.sh of an earlier release",
    withSshd(async (host, send) => {
      succeeded(host.script("sudoers.sh", ["converge", "--user", "pi"]));
      host.standIn("logger");
      for (const name of ["bundle.sh", "lib.sh"]) {
        const show = ["show", `3d67fa1:components/remote/scripts/${name}`];
        const text = execFileSync("git", show, { cwd: projectDirectory, encoding: "utf8" });
        host.write(`${scriptDirectory}/${name}`, text, "755");
      }
      assert.match(check(host).stderr, /have not arrived/);
      assert.equal(await send(), undefined);
      succeeded(check(host));
      assert.match(host.calls().join("\n"), /pi: installs scripts/);
    }),
  );

  it(
    "sends nothing to a machine with another key, and names a missing sudo",
    withSshd(async (host, send) => {
      host.sh(`rm -r ${scriptDirectory}`);
      const hostKey = host.read("/run/login.pub");
      assert.match((await send({ hostKey })) ?? "", /Host key verification failed/);
      host.sh("rm /etc/sudoers.d/010_pi");
      assert.match((await send()) ?? "", /user pi needs passwordless sudo/);
      assert.match(check(host).stderr, /^bramble: pi-1: user pi needs passwordless sudo.*\n$/);
      assert.ok(!host.exists(scriptDirectory));
    }),
  );
});
