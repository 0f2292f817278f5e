import assert from "node:assert/strict";
import type { Host } from "../host";
import { version } from "../k3s";
import { cutAtEveryStep } from "./cuts";
import { boot, onServer, run, stored } from "./server";

const settings = "/etc/bramble/snapshots";

/** On the second disk, so that no sync of the server's own disk helps the host that keeps the copies. */
const store = "/mnt/disk/store";

function bootWithSshd(host: Host): void {
  boot(host);
  host.sh("mkdir -p /run/sshd; /usr/sbin/sshd -h /root/host-key -o ListenAddress=127.0.0.1");
}

function keepCopies(host: Host): void {
  host.sh(`mkdir -p ${settings}
    for key in ${settings}/ssh-key /root/recovery /root/host-key; do
      ssh-keygen -qt ed25519 -N '' -C '' -f $key
    done
    cp /root/recovery.pub ${settings}/recipient; echo ours >${settings}/owner
    printf '%s\\n' cluster=home retention=1 kind=ssh host=127.0.0.1 port=22 user=bramble-copies \\
      path=${store} "hostKey=$(cat /root/host-key.pub)" >${settings}/destination`);
  run(host, `copies.sh converge <${settings}/ssh-key.pub`, `install -do bramble-copies ${store}`);
  bootWithSshd(host);
  // A copy is named by the second of its snapshot.
  run(host, "k3s-snapshot.sh export", "sleep 1");
}

const copies = (host: Host) => host.sh(`cd ${store}; ls | grep 'age$'`).trim().split("\n");

describe("a power cut at every step of", () => {
  it("a snapshot and its copy", () => {
    const opens = (host: Host) => {
      for (const name of copies(host)) {
        host.sh(`set -o pipefail; age -d -i /root/recovery ${store}/${name} | tar -t`);
      }
      const status = host.read("/var/lib/bramble/snapshot-status");
      const { copy } = JSON.parse(status) as { copy: string };
      assert.ok((copies(host).at(-1) ?? "") >= copy, `${copy} is on record, and gone`);
    };
    return cutAtEveryStep(
      onServer({
        before: keepCopies,
        boot: bootWithSshd,
        commands: ["k3s-snapshot.sh export --fresh yes"],
        varying: /\/db\/|\/store\/|snapshot-status$|\.prom$/,
        afterCut: opens,
        afterAll: (host) => {
          opens(host);
          assert.equal(host.sh("ls -A /var/lib/bramble/offhost"), "");
        },
      }),
    );
  });

  it("a restore", () => {
    const source = `--id 1 --name "$(ls ${store})" --from off-host --version ${version}`;
    return cutAtEveryStep(
      onServer({
        before: (host) => {
          keepCopies(host);
          host.sh("etcdctl put /note damaged");
        },
        boot: bootWithSshd,
        commands: [
          `k3s-restore.sh fetch ${source} </root/recovery`,
          ...["stop", "reset", "start", "finish"].map((verb) => `k3s-restore.sh ${verb} ${source}`),
        ],
        beginsAgain: true,
        // What is left in `offhost` goes with the next copy, as tested above.
        varying: /\/db\/|\/tls\/|cred\/passwd|bramble\/(restore|offhost)\/|10-join/,
        afterCut: (host, recorded) => {
          // Once it has said that it is stopped, the others count on its old data being out of service.
          const runs = host.try("systemctl is-active k3s").code === 0;
          if (runs && recorded >= 2) assert.equal(stored(host), "acknowledged");
        },
      }),
    );
  });

  it("removing k3s", () => {
    const work = onServer({
      before: (host) => run(host, "k3s-snapshot.sh save"),
      commands: ["echo cluster-1 | k3s-teardown.sh teardown"],
    });
    return cutAtEveryStep({
      ...work,
      afterCut: () => undefined,
      afterAll: (host) => {
        assert.equal(host.try("systemctl is-enabled k3s").stdout, "not-found\n");
        assert.match(run(host, "k3s-snapshot.sh list"), /^local bramble-manual.* good\n$/);
      },
    });
  });
});
