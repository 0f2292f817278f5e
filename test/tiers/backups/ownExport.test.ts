import assert from "node:assert/strict";
import { NfsGuest } from "../support/nfs";
import { exportAsBramble } from "./guestStorage";

describe("nfs-export.sh with a real server, whose folder is on a disk of its own", () => {
  let guest: NfsGuest;

  before(async () => {
    guest = await NfsGuest.boot();
  });

  after(() => guest.stop());

  for (const [what, disk, folder] of [
    ["its mount point", "/srv/usb 1,a", "/srv/usb 1,a"],
    ["a folder on it", "/srv/ssd", "/srv/ssd/nfs"],
  ] as const) {
    it(`exports ${what} only while the disk is mounted`, () => {
      const sh = (commands: string) => guest.sh(commands, { DISK: disk, FOLDER: folder });
      const plugIn = 'mount --bind /run/disk "$DISK"';
      sh(`mkdir -p /run/disk "$DISK"; mount -t tmpfs disk /run/disk; ${plugIn}`);
      exportAsBramble(guest, folder);
      const mount = 'mount -t nfs -o nfsvers=4.1,hard,retry=0 "127.0.0.1:$FOLDER" /mnt';
      sh(`${mount}; echo saved >/mnt/file; umount /mnt`);

      // A boot without the disk.
      sh(`exportfs -au; exportfs -f; umount "$DISK"; exportfs -r || true`);
      assert.notEqual(guest.run(mount, { FOLDER: folder }).status, 0);

      sh(plugIn);
      assert.equal(sh(`${mount}; cat /mnt/file; umount /mnt`), "saved");
      sh('exportfs -au; exportfs -f; umount "$DISK"');
    });
  }
});
