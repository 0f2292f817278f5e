import assert from "node:assert/strict";
import * as fc from "fast-check";
import { renderAwaitContainer } from "../../../components/backup/awaitContainer";
import { NfsGuest } from "../support/nfs";
import { Seaweed } from "../support/seaweed";
import { on } from "./bench";
import { GuestJobs, installJobs } from "./guestJobs";
import {
  byNfs,
  bySsh,
  exportAsBramble,
  inBucket,
  mountVolume,
  startSshd,
  type Store,
  type VolumeKind,
} from "./guestStorage";
import { fill, listing, untidyVolume } from "./untidyVolume";

describe("the backup jobs with real servers", () => {
  let guest: NfsGuest;
  let seaweed: Seaweed | undefined;
  /** What a pod was told when it wrote through its fsGroup, before nfs-export.sh had run. */
  let refusal: string;

  const writeThroughGroup =
    "setpriv --reuid=65532 --regid=1000 --groups=65532 touch /backup/config/file";

  before(async () => {
    guest = await NfsGuest.boot();
    installJobs(guest);
    startSshd(guest);
    // The export of an earlier release is in use when the host is updated.
    guest.sh(`mkdir /srv/own
      echo '/srv/own 127.0.0.1(rw,sync,no_subtree_check,no_root_squash)' >/etc/exports.d/bramble.exports
      exportfs -ra`);
    mountVolume(guest, "Bramble's export", 65532);
    refusal = guest.run(writeThroughGroup).stderr;
    // An app writes just after the restart of mountd, and must not hang.
    guest.sh(`mkfifo /run/written; old=$(</run/mountd.pid)
      (while kill -0 $old; do sleep 2; done
        setpriv --reuid=4000 --regid=65532 --clear-groups touch /backup/config/early; echo >/run/written) &>/dev/null &`);
    exportAsBramble(guest);
    guest.sh("read -r </run/written; umount /backup/config");
  });

  afterEach(() => {
    guest.sh("for at in /backup/config /repository; do ! mountpoint -q $at || umount $at; done");
  });

  after(async () => {
    await seaweed?.stop();
    await guest.stop();
  });

  it("Bramble's export honours fsGroup, also on a host that was set up before", () => {
    assert.match(refusal, /Permission denied/);
    mountVolume(guest, "Bramble's export", 65532);
    guest.sh(writeThroughGroup);
  });

  /** Whether the init container lets an app start. */
  function starts(): boolean {
    const names = { app: "notes", name: "notes", tag: "notes", claim: "notes" };
    const volume = { ...names, user: 1000, fsGroup: 1000, users: { app: "notes" } };
    const [, , script = ""] = renderAwaitContainer(volume, "data", 1000).container.command;
    const waits = 7;
    const { status, stderr } = guest.run(
      `setpriv --reuid=1000 --regid=1000 --clear-groups /tools/sh -c "$GATE" gate /backup/config /dev/null`,
      { GATE: `sleep() { exit ${waits}; }; ${script}` },
    );
    assert.ok(status === 0 || status === waits, stderr);
    return status === 0;
  }

  it("an app waits at an empty folder that only all_squash lets it read", () => {
    const folder = mountVolume(guest, "all_squash", 1000);
    guest.sh("chmod 770 /backup/config");
    assert.deepEqual([guest.sh(`stat -c %a:%u ${folder}`), starts()], ["770:1024", false]);
    guest.sh("touch /backup/config/file");
    assert.equal(starts(), true);
  });

  it("an app waits while the NAS answers with errors", () => {
    const folder = mountVolume(guest, "root_squash", 1000);
    guest.sh(`exportfs -u 127.0.0.1:${folder}; exportfs -f`);
    const [listed, isStarted] = [guest.run("ls /backup/config"), starts()];
    guest.sh("exportfs -ra");
    assert.notEqual(listed.status, 0);
    assert.equal(isStarted, false, listed.stderr);
  });

  it("an app waits only for a restore if the folder's owner has closed it to the app", () => {
    mountVolume(guest, "Bramble's export", 2000);
    guest.sh("touch /backup/config/file; chmod 700 /backup/config");
    assert.equal(starts(), true);
    guest.sh("chmod 711 /backup/config");
    assert.equal(starts(), true);
    guest.sh("touch /backup/config/.restoring");
    assert.equal(starts(), false);
  });

  /** Makes the repositories as `up` does. */
  function proven(store: Store, user: number): GuestJobs {
    const jobs = new GuestJobs(guest, store.places, user);
    jobs.succeeds("prove");
    store.quicken(jobs.inEachRepository("restic -q --no-lock cat masterkey").split(/(?<=^\})/m));
    return jobs;
  }

  /** A database always comes from its copy in the backup, so it is left out here. */
  const keptAside = (folder: string) =>
    guest.sh(
      `find ${folder} -path '*/.before-restore-*' -type f ! -name .bramble ! -name db -printf '%f\\n' | sort`,
    );

  const destinations = {
    keepers: () => bySsh(guest, ["one", "two"]),
    SSH: () => bySsh(guest, [undefined]),
    "NFS with root_squash": () => byNfs(guest, "root_squash"),
    "NFS with all_squash": () => byNfs(guest, "all_squash"),
    S3: async () => inBucket(guest, (seaweed ??= await Seaweed.start())),
  };

  /** Each case has NFS on one side. Other slots test local volumes, without the emulator. */
  const combinations: [keyof typeof destinations, VolumeKind, number][] = [
    ["NFS with root_squash", "a local disk", 0],
    ["NFS with all_squash", "all_squash", 65532],
    ["S3", "all_squash", 0],
    ["SSH", "root_squash", 33],
    ["keepers", "Bramble's export", 1001],
  ];

  for (const [destination, kind, user] of combinations) {
    it(`to ${destination}, from ${kind}, as user ${user}: prove, save, list, restore, prune, check, fill`, async () => {
      const store = await destinations[destination]();
      const folder = mountVolume(guest, kind, user);
      const asApp = (COMMANDS: string) =>
        guest.sh(
          `cd /backup/config; setpriv --reuid=${user} --regid=${user} --clear-groups sh -ec "$COMMANDS"`,
          { COMMANDS },
        );
      const files = () =>
        guest.sh(
          `cd ${folder}; find * -printf '%p %U:%G %m %T@ %l\\n' -type f -exec md5sum {} + | sort`,
        );
      asApp(`mkdir -m 700 photos; head -c 100k /dev/urandom >photos/1; ln -s photos/1 link
        mkdir shelf; /opt/conda/bin/python3 -Sc 'import _sqlite3; _sqlite3.connect("shelf/db").execute("CREATE TABLE t (a)")'
        chmod 555 shelf; umask 077; echo saved >note; echo saved >deleted`);
      const wanted = files();
      const jobs = proven(store, user);

      // The photo lies in the packs of an old backup, beside data that only this backup has.
      jobs.inEachRepository(`cd /scratch; cp /backup/config/photos/1 photo; head -c 100k /dev/urandom >old
        restic -q backup --host home --tag notes,format=3,stack=home --time '2020-01-01 00:00:00' photo old`);
      const oldPacks = store.packs();
      jobs.succeeds("save");
      assert.match(jobs.succeeds("list"), /"newest":\{"notes":"(?!2020).*"problem":""/);

      asApp("echo live >note; rm deleted; echo live >added");
      const giveBack = store.withhold(oldPacks);
      jobs.succeeds("restore");
      giveBack();
      assert.equal(files(), wanted);
      assert.equal(keptAside(folder), "added\nnote");

      assert.match(jobs.succeeds("verify"), /notes: 4 file\(s\) of .* restored and compared/);
      assert.deepEqual(
        store.packs().filter((one) => oldPacks.includes(one)),
        [],
      );

      asApp("chmod u+w shelf .before-restore-*/shelf; find . -mindepth 1 -delete");
      jobs.succeeds("fill");
      assert.equal(files(), wanted);
      if (kind !== "a local disk")
        assert.match(jobs.succeeds("sample"), /was restored onto the volume/);
    });
  }

  it("a proof names what to change on an export that it may not write to", () => {
    const { places } = byNfs(guest, "root_squash");
    guest.sh("chmod 755 $(findmnt -no SOURCE /repository | cut -d : -f 2)");
    const { isDone, log } = new GuestJobs(guest, places, 0).run("prove");
    assert.equal(isDone, false);
    assert.match(log, /on the NAS, .* group 1000/);
  });

  it("a job ends and names the NAS when that stops answering", () => {
    const jobs = new GuestJobs(guest, byNfs(guest, "root_squash").places, 1000);
    guest.sh("/tools/ifconfig lo down");
    const { isDone, log } = jobs.run("prove", { BRAMBLE_IDLE_SECONDS: "5" });
    guest.sh("/tools/ifconfig lo up");
    assert.equal(isDone, false);
    assert.match(log, /is on 127\.0\.0\.1:\/srv.* does not answer/);
  });

  for (const user of [undefined, 1000] as const) {
    const seed = Number(process.env["BRAMBLE_SEED"]?.split(",")[0] ?? (user ? 2 : 1));
    it(
      `an untidy volume on NFS comes back over its files and after their loss, as user ${user ?? 0}, seed ${seed}`,
      on(async (bench) => {
        // The files are made and compared outside the guest. Sockets do not travel in an archive.
        const [outside, archive] = [bench.path("backup/config"), `${guest.shared}/volume.tar`];
        const tar = `tar --format=posix --numeric-owner --sparse -f ${archive}`;
        const entries = (await fc.sample(untidyVolume, { seed, numRuns: 2 })).flatMap(
          (one) => one.entries,
        );
        bench.leave("$V", 1_000_000);
        const { unreadable, device, socket } = fill(bench, { entries, user });
        bench.sh(
          `echo same >$V/unchanged; chown ${user ?? 0}:${user ?? 0} $V/unchanged; ${tar} -cC $V .`,
        );
        const wanted = listing(outside, [...unreadable, ...device, ...socket]);
        const folder = mountVolume(guest, "Bramble's export", user ?? 0);
        guest.sh(`${tar} --no-overwrite-dir -xC /backup/config`);
        const inode = guest.sh(`stat -c %i ${folder}/unchanged`);
        const restored = () => {
          guest.sh(`${tar} -cC ${folder} .`);
          bench.lose();
          // tar would leave an inherited setgid bit on a folder with mode 0.
          bench.sh(`chmod g-s $V; ${tar} -xC $V`);
          return listing(outside);
        };
        const jobs = proven(byNfs(guest, "root_squash"), user ?? 0);
        const { isDone, log } = jobs.run("save");
        assert.equal(isDone, unreadable.length === 0, log);
        jobs.succeeds("restore");
        assert.deepEqual(restored(), wanted);
        assert.equal(guest.sh(`stat -c '%i %h' ${folder}/unchanged`), `${inode} 1`);
        guest.sh("find /backup/config -mindepth 1 -delete");
        jobs.succeeds("fill");
        assert.deepEqual(restored(), wanted);
      }),
    );
  }
});
