import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { dataFolder } from "./k3s";

const teardown = (host: Host) =>
  host.script("k3s-teardown.sh", ["teardown", "--another-cluster", "yes"]);

const disk = (path: string) => `mkdir -p '${path}'; mount -t tmpfs disk '${path}'`;

/** Mounts /srv/films, which is on the same file system as k3s's folders. */
const films = (path: string) => `mkdir -p '${path}'; mount --bind /srv/films '${path}'`;

const podVolume = "/var/lib/kubelet/pods/1/volumes/my films";

const etcdFile = `${dataFolder}/server/db/etcd/member/wal/0.wal`;

/** A server with a volume, a snapshot, and a pod that mounts the owner's films. */
function plant(host: Host): void {
  host.sh(`for file in ${etcdFile} ${dataFolder}/{server/token,server/db/snapshots/last} \\
      ${dataFolder}/{agent/containerd/layer,storage/pvc-1/data} /var/lib/kubelet/config.json \\
      /srv/films/film /usr/local/bin/k3s; do
      mkdir -p "$(dirname $file)"; echo kept >$file
    done
    ${films(podVolume)}
    ${disk("/run/k3s/containerd/task/rootfs")}`);
}

function assertGoneButData(host: Host): void {
  assert.equal(host.read("/srv/films/film"), "kept\n");
  assert.equal(host.read(`${dataFolder}/storage/pvc-1/data`), "kept\n");
  assert.equal(host.sh("ls /var/lib/bramble/kept/snapshots"), "last\ntoken\n");
  for (const path of [etcdFile, `${dataFolder}/agent/containerd/layer`, podVolume, "/run/k3s"]) {
    assert.ok(!host.exists(path), path);
  }
  assert.ok(!host.exists("/var/lib/kubelet/config.json"));
  assert.equal(host.script("k3s-teardown.sh", ["check"]).code, 0);
}

describe("k3s-teardown.sh", () => {
  it(
    "empties the disks at k3s's folders, and leaves them mounted with their volumes",
    onHost((host) => {
      const disks = ["", "/storage", "/server/db", "/agent/containerd"]
        .map((path) => dataFolder + path)
        .concat("/var/lib/kubelet");
      host.sh(disks.map(disk).join("\n"));
      plant(host);
      succeeded(teardown(host));
      assertGoneButData(host);
      for (const path of disks) host.sh(`mountpoint ${path}`);
    }),
  );

  it(
    "finds etcd and the mounts of pods behind links, and leaves what else is there",
    onHost((host) => {
      host.sh(`mkdir -p '/mnt/my ssd'/{k3s,pods} /var/lib/{rancher,kubelet}
        ln -s '/mnt/my ssd/k3s' ${dataFolder}
        ln -s '/mnt/my ssd/pods' /var/lib/kubelet/pods
        echo mine >${dataFolder}/notes`);
      plant(host);
      succeeded(teardown(host));
      assertGoneButData(host);
      assert.equal(host.read(`${dataFolder}/notes`), "mine\n");
      assert.doesNotMatch(host.read("/proc/mounts"), /ssd/);
    }),
  );

  it(
    "leaves no log, slice or CNI result of a pod, and keeps the results of Podman",
    onHost((host) => {
      plant(host);
      host.sh(`mkdir -p /var/log/{pods/apps_notes_1/notes,containers} /var/lib/cni/results
        echo secret >/var/log/pods/apps_notes_1/notes/0.log
        ln -s /var/log/pods/apps_notes_1/notes/0.log /var/log/containers/notes.log
        touch /var/lib/cni/results/{cbr0-a1-eth0,podman-b2-eth0,cni-loopback-{a1,b2,c3}-lo}
        echo active >/run/stand-in/units/kubepods.slice`);
      succeeded(teardown(host));
      assert.equal(host.sh("find /var/log -name pods -o -name containers"), "");
      assert.equal(host.try("systemctl is-active kubepods.slice").stdout, "inactive\n");
      assert.equal(host.sh("ls /var/lib/cni/results"), "cni-loopback-b2-lo\npodman-b2-eth0\n");
    }),
  );

  it(
    "destroys the address sets of k3s with the ipset that k3s has unpacked",
    onHost((host) => {
      plant(host);
      const sets = "KUBE-SRC-A kube-router-local-pods blocklist";
      host.standIn(`${dataFolder}/data/0123/bin/ipset`, `[ $1 != list ] || printf '%s\\n' ${sets}`);
      succeeded(teardown(host));
      assert.deepEqual(
        host.calls().filter((call) => call.startsWith("ipset destroy")),
        ["ipset destroy KUBE-SRC-A", "ipset destroy kube-router-local-pods"],
      );
    }),
  );

  it(
    "deletes the tables of kube-proxy with the nft that k3s has unpacked",
    onHost((host) => {
      plant(host);
      const tables = "'table ip kube-proxy' 'table inet firewalld' 'table ip6 kube-proxy'";
      const nft = `${dataFolder}/data/0123/bin/aux/nft`;
      host.standIn(nft, `[ $1 != list ] || printf '%s\\n' ${tables}`);
      succeeded(teardown(host));
      assert.deepEqual(
        host.calls().filter((call) => call.startsWith("nft delete")),
        ["nft delete table ip kube-proxy", "nft delete table ip6 kube-proxy"],
      );
    }),
  );

  it(
    "deletes nothing of what the owner has mounted among k3s's files",
    onHost((host) => {
      plant(host);
      host.sh(films(`${dataFolder}/agent/images/my films`));
      succeeded(teardown(host));
      assertGoneButData(host);
      assert.equal(host.read(`${dataFolder}/agent/images/my films/film`), "kept\n");
    }),
  );

  it(
    "deletes nothing while a volume cannot be unmounted, and goes on once it can",
    onHost((host) => {
      plant(host);
      host.standIn("umount", '[[ $* != *films ]] && /usr/bin/umount "$@"');
      const { code, stderr } = teardown(host);
      assert.equal(host.read("/srv/films/film"), "kept\n");
      assert.equal(code, 1);
      assert.match(stderr, /my films cannot be unmounted, so nothing was deleted/);
      assert.ok(host.exists(etcdFile));
      host.sh("rm /usr/local/sbin/umount");
      succeeded(teardown(host));
      assertGoneButData(host);
    }),
  );
});
