import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";

/** A host with a running sshd, an authority in /root/ca, and a key that it has signed. */
const withSshd = (test: (host: Host) => void) =>
  onHost((host) => {
    host.sh(`cd /root; mkdir /run/sshd; useradd -p '*' pi
      for key in ca key; do ssh-keygen -q -t ed25519 -N '' -f $key; done
      ssh-keygen -q -s ca -I test -n pi key.pub
      /usr/sbin/sshd
      until [ -s /run/sshd.pid ]; do sleep 0.05; done
      systemctl start ssh
      echo 'kill -HUP $(cat /run/sshd.pid)' >/run/stand-in/units/ssh.service.reload`);
    test(host);
  });

const trust = (host: Host, verb: string) =>
  host.script("ssh-ca.sh", [verb], host.read("/root/ca.pub").trim());

const logsIn = (host: Host) =>
  host.try(
    "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o ConnectionAttempts=10 -i /root/key pi@127.0.0.1 true",
  ).code === 0;

describe("ssh-ca.sh", () => {
  it(
    "lets a certificate log in at once, and no longer after its removal",
    withSshd((host) => {
      assert.equal(trust(host, "check").code, 10);
      assert.ok(!logsIn(host));
      succeeded(trust(host, "converge"));
      assert.ok(logsIn(host));
      assert.equal(succeeded(trust(host, "converge")), "unchanged\n");
      succeeded(trust(host, "remove"));
      assert.ok(!logsIn(host));
    }),
  );

  it(
    "reloads an sshd for which an earlier release only wrote the files",
    withSshd((host) => {
      host.sh(`cd /etc/ssh; cp /root/ca.pub bramble-user-ca.pub
      echo "TrustedUserCAKeys $PWD/bramble-user-ca.pub" >sshd_config.d/50-bramble-user-ca.conf`);
      assert.ok(!logsIn(host));
      succeeded(trust(host, "converge"));
      assert.ok(logsIn(host));
    }),
  );

  for (const [line, problem] of [
    ["TrustedUserCAKeys /etc/ssh/own.pub", /takes its authorities from \/etc\/ssh\/own.pub alone/],
    ["Nonsense yes", /sshd does not take its configuration/],
  ] as const) {
    it(
      `fails each time, and does not reload sshd, beside ${line}`,
      withSshd((host) => {
        host.write("/etc/ssh/sshd_config.d/10-own.conf", `${line}\n`);
        assert.match(trust(host, "converge").stderr, problem);
        assert.match(trust(host, "converge").stderr, problem);
        assert.deepEqual(host.calls(), ["systemctl start ssh"]);
      }),
    );
  }
});
