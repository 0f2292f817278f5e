import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";

const exporting = (host: Host, verb: string, path = "/srv/media", clients = "192.0.2.12") =>
  host.script("nfs-export.sh", [verb, "--path", path, "--clients", clients]);

/** Path and client of each export, from the table that the NFS server reads. */
const exported = (host: Host): string[] =>
  host.sh("cat /var/lib/nfs/etab 2>/dev/null || :").match(/^[^(\n]+/gm) ?? [];

describe("nfs-export.sh", () => {
  it(
    "exports the folder to each client, while the server runs already",
    onHost((host) => {
      host.sh("systemctl start nfs-server");
      succeeded(exporting(host, "converge", "/srv/media", "192.0.2.12 192.0.2.13"));
      assert.deepEqual([...exported(host)].sort(), [
        "/srv/media\t192.0.2.12",
        "/srv/media\t192.0.2.13",
      ]);
      succeeded(exporting(host, "converge"));
      assert.deepEqual(exported(host), ["/srv/media\t192.0.2.12"]);
      assert.equal(succeeded(exporting(host, "converge")), "unchanged\n");
    }),
  );

  it(
    "exports what an earlier release wrote and never exported",
    onHost((host) => {
      host.sh("mkdir /srv/media; systemctl start nfs-server");
      const line = "/srv/media 192.0.2.12(rw,sync,no_subtree_check,no_root_squash)\n";
      host.write("/etc/exports.d/bramble.exports", line);
      assert.equal(exporting(host, "check").code, 10);
      assert.deepEqual(exported(host), []);
      succeeded(exporting(host, "converge"));
      assert.deepEqual(exported(host), ["/srv/media\t192.0.2.12"]);
      assert.equal(exporting(host, "check").code, 0);
    }),
  );

  it(
    "lets the server take the groups of pods, with one restart, also after one that has failed",
    onHost((host) => {
      host.write("/run/stand-in/units/nfs-mountd.service.restart", "rm $0; exit 1");
      assert.match(exporting(host, "converge").stderr, /nfs-mountd does not start/);
      succeeded(exporting(host, "converge"));
      assert.equal(host.sh("nfsconf --get mountd manage-gids"), "n\n");
      succeeded(exporting(host, "converge", "/srv/media", "192.0.2.12 192.0.2.13"));
      assert.equal(host.sh("grep -c 'restart nfs-mountd' /run/stand-in/calls"), "2\n");
    }),
  );

  it(
    "exports again what was withdrawn by hand, and has the server start at boot",
    onHost((host) => {
      succeeded(exporting(host, "converge"));
      host.sh("exportfs -au; systemctl disable nfs-server");
      succeeded(exporting(host, "converge"));
      assert.deepEqual(exported(host), ["/srv/media\t192.0.2.12"]);
      assert.equal(host.sh("systemctl is-enabled nfs-server"), "enabled\n");
    }),
  );

  it(
    "exports a folder whatever its name, also behind a link",
    onHost((host) => {
      host.sh("mkdir /mnt/disk; ln -s /mnt/disk /srv/link");
      for (const [path, real = path] of [
        ["/srv/my 1st disk"],
        ['/srv/#1 "Bär" a\\n'],
        ["/srv/link/media/", "/mnt/disk/media"],
      ]) {
        succeeded(exporting(host, "converge", path));
        assert.equal(host.sh("exportfs").replace(/\s+192.0.2.12\n$/, ""), real);
        assert.equal(exporting(host, "check", path).code, 0);
      }
    }),
  );

  it(
    "makes no folder on the system disk while the disk that holds it is away",
    onHost((host) => {
      host.sh("mount --mkdir -t tmpfs disk /mnt/ssd");
      succeeded(exporting(host, "converge", "/mnt/ssd/nfs"));
      host.sh("umount /mnt/ssd");
      const { code, stderr } = exporting(host, "converge", "/mnt/ssd/nfs");
      assert.deepEqual([code, host.exists("/mnt/ssd/nfs")], [1, false]);
      assert.match(
        stderr,
        /storage\.nfs\.path: \S+ is on the disk at \/mnt\/ssd, which is not mounted/,
      );
    }),
  );

  it(
    "is not held up by a broken export of somebody else, but fails without its own",
    onHost((host) => {
      host.write("/etc/exports", "/mnt/unplugged 192.0.2.99(rw,no_subtree_check)\n");
      succeeded(exporting(host, "converge"));
      assert.ok(exported(host).includes("/srv/media\t192.0.2.12"));
      const { code, stderr } = exporting(host, "converge", "/srv/media", "nowhere.invalid(");
      assert.equal(code, 1);
      assert.match(stderr, /\/srv\/media is not exported: see why/);
    }),
  );
});
