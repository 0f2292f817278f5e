import assert from "node:assert/strict";
import { checkDisk, neededDisk } from "../../lab/disk";
import { keysTrouble } from "../../lab/hosts";

describe("the lab's check of the disk", () => {
  const folders = { cache: "/cache", hosts: "/labs" };
  const kind = { small: true, ownImages: true, full: false };
  const check = (free: number, isBuilt: boolean, isShared = true) => {
    checkDisk(neededDisk(kind, isBuilt), folders, (folder) => ({
      device: isShared ? 0 : folder.length,
      free,
    }));
  };

  it("names the folder, its room and what cache and hosts need together", () => {
    assert.throws(() => {
      check(13.99, false);
    }, /about 14 GiB of disk space, and only 13\.9 GiB are free \(\/cache\): make room/);
  });

  it("counts neither what is built nor what goes to another disk", () => {
    check(4, true);
    assert.equal(neededDisk({ ...kind, full: true }, true).cache, 0);
    check(10, false, false);
    assert.throws(() => {
      check(3, true, false);
    }, /about 4 GiB .* only 3 GiB are free \(\/labs/);
  });
});

describe("the machine's keys of Debian", () => {
  const keys = (...releases: string[]) =>
    releases.map((one) => `\xb4Debian Archive Automatic Signing Key (${one}) <…>`).join("");

  it("are refused with the reason as Ubuntu 22.04 has them", () => {
    assert.match(keysTrouble(keys("10/buster", "11/bullseye")) ?? "", /too old .*Ubuntu 24\.04/);
  });

  it("are enough as Ubuntu 24.04 and later releases have them", () => {
    for (const newest of ["12/bookworm", "14/forky"])
      assert.equal(keysTrouble(keys("11/bullseye", newest)), undefined);
  });
});
