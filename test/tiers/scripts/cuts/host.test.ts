import assert from "node:assert/strict";
import { renderInstall } from "../../../../components/remote/render";
import { scriptBundle, scriptDirectory } from "../../../../components/remote/scripts";
import type { Host } from "../host";
import { cutAtEveryStep } from "./cuts";

describe("a power cut at every step of", () => {
  /** Two of the scripts are those of another release. */
  const older = (host: Host) => {
    host.write("/srv/bundle", scriptBundle());
    host.sh(`cd ${scriptDirectory}; echo '# older' | tee -a lib.sh k3s.sh`);
  };

  it("installing the scripts", () =>
    cutAtEveryStep({
      before: older,
      commands: [`ba${renderInstall("root", "pi-1")} </srv/bundle`],
    }));

  it("installing the scripts where sudo is limited", () =>
    cutAtEveryStep({ before: older, commands: ["bundle.sh install </srv/bundle"] }));

  it("linking the folders of apps", () =>
    cutAtEveryStep({
      before: (host) => host.sh("mkdir /mnt/disk/films"),
      commands: ["folders.sh converge --films /mnt/disk/films"],
      afterAll: (host) => host.sh("grep -x /mnt/disk /var/lib/bramble/disks"),
    }));

  it("prepare", () =>
    cutAtEveryStep({
      before: (host) => {
        host.write("/boot/firmware/cmdline.txt", "console=tty1 rootwait\n", "755");
        host.write("/etc/fstab", "/dev/sda2 / ext4 defaults 0 1\n/swapfile none swap sw 0 0\n");
        host.sh(`mkdir -p /srv/probe/{DEBIAN,usr/share}; cd /srv; echo probe >probe/usr/share/probe
          printf 'Package: probe\\nVersion: 1\\nArchitecture: all\\nMaintainer: nobody\\nDescription: probe\\n' >probe/DEBIAN/control
          dpkg-deb --build probe probe.deb
          { cat probe/DEBIAN/control; echo Filename: ./probe.deb; stat -c 'Size: %s' probe.deb
            echo "SHA256: $(sha256sum probe.deb | cut -c -64)"; } >Packages
          echo 'deb [trusted=yes] copy:/srv ./' >/etc/apt/sources.list`);
      },
      boot: (host) =>
        host.sh(`hostname -F /etc/hostname
          if grep -q ^/swapfile /etc/fstab && [ ! -L /etc/systemd/system/swap.target ]; then
            echo '/swapfile file 1024 0 -2' >>/proc/swaps
          fi`),
      commands: ["prepare.sh converge --name pi-2 --packages probe"],
      varying: /^\/var\/(log|cache|lib\/apt|lib\/dpkg)\//,
      afterAll: (host) => {
        assert.match(
          host.sh("dpkg-query --status probe; apt-cache policy probe"),
          /ok installed[^]*copy:/,
        );
        assert.equal(host.sh("tail -n +2 /proc/swaps"), "");
      },
    }));
});
