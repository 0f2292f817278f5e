import assert from "node:assert/strict";
import { shellQuote } from "../../../components/remote/render";
import { scriptDirectory } from "../../../components/remote/scripts";
import { emptyVolume } from "../../../config/apps/container";
import { hostFolderOf, linkedPath } from "../../../config/hostFolders";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { background, until } from "./k3s";

function linking(host: Host, verb: string, ...folders: string[]) {
  const args = folders.flatMap((hostPath) => {
    const { link = "", path } = hostFolderOf({ ...emptyVolume, hostPath });
    return [`--${link}`, path];
  });
  return host.script("folders.sh", [verb, ...args]);
}

const inPod = (hostPath: string) => shellQuote(linkedPath({ ...emptyVolume, hostPath }));

/** The kubelet's check of a `hostPath` of the type Directory. */
const isThere = (folder: string) => `test -d ${inPod(folder)}`;

const plugIn = (at: string) => `mount --mkdir -t tmpfs disk ${shellQuote(at)}`;

/** Runs the command of the service, as a boot does: with nothing of an earlier boot in /run. */
function boot(host: Host): void {
  const unit = host.read("/etc/systemd/system/bramble-folders.service");
  const [, command = ""] = /^ExecStart=(.*)/m.exec(unit) ?? [];
  assert.equal(host.sh("systemctl is-enabled bramble-folders"), "enabled\n");
  host.sh(`rm -rf /run/bramble; ${background(command)}`);
}

describe("folders.sh and disks.sh", () => {
  it(
    "keeps pods from a mount point after a boot without its disk, until the disk is back",
    onHost((host) => {
      const [disk, local] = ["/mnt/my Bär\\n", "/srv/scans"];
      host.sh(`${plugIn(disk)}; mkdir ${local}; touch ${shellQuote(disk)}/film`);
      succeeded(linking(host, "converge", disk, local));
      assert.equal(host.sh(`ls ${inPod(disk)}`), "film\n");
      assert.equal(succeeded(linking(host, "converge", disk, local)), "unchanged\n");
      assert.equal(linking(host, "check", disk, local).code, 0);

      host.sh(`umount ${shellQuote(disk)}`);
      boot(host);
      host.sh(until(isThere(local)));
      assert.equal(host.try(isThere(disk)).code, 1);
      // containerd does this when it restarts a container.
      assert.equal(host.try(`mkdir -p ${inPod(disk)}`).code, 1);
      assert.match(succeeded(linking(host, "converge", disk)), /note: .* which is not mounted/);
      assert.equal(host.try(isThere(disk)).code, 1);

      host.sh(`${plugIn(disk)}; ${until(isThere(disk))}`);
      host.sh(`umount ${shellQuote(disk)}; ${until(`! ${isThere(disk)}`)}`);
    }),
  );

  it(
    "knows a disk of /etc/fstab that it has never seen, also behind a link and once that line is gone",
    onHost((host) => {
      host.sh("mkdir -p /mnt/usb/films /mnt/usb2; ln -s /mnt/usb/films /srv/films");
      host.write("/etc/fstab", "LABEL=a / ext4 defaults\nLABEL=b /mnt/usb/ ext4 nofail\n");
      const folders = ["/srv/films", "/mnt/usb2"];
      const found = () => {
        succeeded(linking(host, "converge", ...folders));
        return folders.filter((folder) => host.try(isThere(folder)).code === 0);
      };
      assert.equal(linking(host, "check", ...folders).code, 10);
      assert.equal(host.exists("/var/lib/bramble/disks"), false);
      assert.deepEqual(found(), ["/mnt/usb2"]);
      host.write("/etc/fstab", "");
      assert.deepEqual(found(), ["/mnt/usb2"]);
      // The manual's way to give the disk up.
      host.sh("sed -i '\\|^/mnt/usb$|d' /var/lib/bramble/disks");
      boot(host);
      host.sh(until(isThere("/srv/films")));
    }),
  );

  it(
    "keeps the link of a folder that an earlier version of an app has, and ends with k3s",
    onHost((host) => {
      host.sh("mkdir /srv/old /srv/new");
      succeeded(linking(host, "converge", "/srv/old"));
      succeeded(linking(host, "converge", "/srv/new"));
      host.sh(`${isThere("/srv/old")}; ${isThere("/srv/new")}`);
      host.sh(`${scriptDirectory}/k3s-teardown.sh teardown --another-cluster yes`);
      assert.equal(host.exists("/etc/systemd/system/bramble-folders.service"), false);
    }),
  );
});
