import assert from "node:assert/strict";
import { basename, dirname } from "node:path";
import type { Template } from "../../../components/updates/deployed";
import { renderBackups } from "../../../components/backup/renderJobs";
import { jobFrom } from "../../../components/backup/restorer/jobs.ts";
import { type Examined, newestOf } from "../../../components/volumeMoves/copies";
import {
  type Copy,
  type Measures,
  onSource,
  onTarget,
  withScript,
} from "../../../components/volumeMoves/jobs";
import { NfsGuest, quoted } from "../support/nfs";
import { GuestJobs, installJobs } from "./guestJobs";
import { bySsh, exportAsBramble, mountVolume, startSshd, type VolumeKind } from "./guestStorage";

describe("the jobs of a volume's move", () => {
  let guest: NfsGuest;
  let places: ReturnType<typeof bySsh>["places"];
  let jobs: GuestJobs;

  before(async () => {
    guest = await NfsGuest.boot();
    installJobs(guest);
    startSshd(guest);
    exportAsBramble(guest);
    const store = bySsh(guest, ["one"]);
    jobs = new GuestJobs(guest, (places = store.places), 0);
    jobs.succeeds("prove");
    store.quicken(jobs.inEachRepository("restic -q --no-lock cat masterkey").split(/(?<=^\})/m));
  });

  beforeEach(() => {
    for (const place of places)
      if (place.kind === "ssh") guest.sh(`rm -f ${place.path}/app-configs/home/snapshots/*`);
  });

  after(() => guest.stop());

  /** Returns where a new disk or export is mounted. */
  function storage(kind: VolumeKind, group = 0): string {
    const at = mountVolume(guest, kind, group).replace(/.*\//, "/srv/mounted-");
    guest.sh(`mkdir ${at}; mount --bind /backup/config ${at}; umount /backup/config`);
    return at;
  }

  /** Runs a pod with a folder as its volume. Returns its result, or the last line of its log. */
  function run(folder: string, { metadata, spec }: Template): Measures | string {
    const containers = spec?.containers?.map(({ command = [], ...one }) => ({
      ...one,
      command: [
        ...(one.workingDir ? ["/usr/bin/env -C /backup/config"] : []),
        ...command.map(quoted),
      ],
    }));
    guest.sh(
      `mount --bind ${folder} /backup/config; sed -i /^backup:/d /etc/passwd
      echo "\${USERS:-$(</scripts/users)}" | cat - /etc/passwd >/run/passwd; cp /run/passwd /etc/passwd`,
      { USERS: metadata?.annotations?.["bramble.dev/passwd"] ?? "" },
    );
    const { isDone, log } = jobs.runSpec({ ...spec, containers });
    const result = guest.sh("umount /backup/config; cat /dev/termination-log");
    return isDone ? (JSON.parse(result || "{}") as Measures) : log.trim().replace(/[^]*\n/, "");
  }

  function succeeds(folder: string, pod: Template): Measures {
    const result = run(folder, pod);
    return typeof result === "string" ? assert.fail(result) : result;
  }

  const script = (user: number, ...words: string[]) =>
    withScript({ spec: { securityContext: { runAsUser: user, runAsGroup: user } } }, ...words);

  const as = (user: number, folder: string, COMMANDS: string) =>
    guest.sh(
      `cd ${folder}; setpriv --reuid=${user} --regid=${user} --clear-groups sh -ec "$COMMANDS"`,
      { COMMANDS },
    );

  describe("move.sh", () => {
    it("measures what a backup has, and names a file that it cannot read", () => {
      const folder = storage("a local disk");
      as(0, folder, "mkdir -m 700 lost+found .before-restore-1; seq 99999 >.before-restore-1/old");
      const empty = { result: "empty", kilobytes: 0, hasOwners: false, hasCaches: false };
      assert.deepEqual(run(folder, script(33, "measure")), empty);
      as(33, folder, "head -c 100k /dev/urandom >'./-a b'");
      as(0, folder, "umask 077; touch .ash_history; umask 022; touch CACHEDIR.TAG");
      const { kilobytes = 0, ...rest } = succeeds(folder, script(33, "measure"));
      assert.deepEqual(rest, { result: "unchanged", hasOwners: true, hasCaches: true });
      assert.ok(kilobytes >= 100 && kilobytes < 120, `${kilobytes} KiB`);
      for (const make of ["touch", "mkdir"]) {
        as(0, folder, `rm -rf 'my key'; umask 077; ${make} 'my key'`);
        const line = "user 33 cannot read my key: give it to that user, or delete it";
        assert.equal(run(folder, script(33, "measure")), line);
      }
    });

    it("keeps the reserve free, and counts an earlier copy as room", () => {
      const folder = "/srv/small";
      guest.sh(`mkdir ${folder}; mount -t tmpfs -o size=10m none ${folder}`);
      as(0, folder, "head -c 5M /dev/zero >copied");
      succeeds(folder, script(0, "check", "9000", "10", "true"));
      succeeds(folder, script(0, "check", "9500", "0", "true"));
      const refusal = run(folder, script(0, "check", "9500", "10", "true"));
      assert.match(JSON.stringify(refusal), /it needs 10 MiB, and there is room for 9 MiB/);
      assert.equal(guest.sh(`ls -A ${folder}`), "copied");
    });

    it("refuses an export that would change the owners, or that is closed to the app", () => {
      const folder = storage("root_squash");
      const check = (user: number, owners: string) =>
        JSON.stringify(run(folder, script(user, "check", "1", "0", owners)));
      assert.match(check(0, "true"), /would lose their owners/);
      assert.deepEqual([check(0, "false"), check(33, "true")], ["{}", "{}"]);
      as(0, folder, "chmod 755 .");
      assert.match(check(33, "true"), /user 33 cannot write there/);
    });

    it("renames a folder once, and never into another", () => {
      const folder = storage("Bramble's export");
      as(0, folder, "mkdir a.incoming b; touch a.incoming/new b/old");
      const works = (words: string) =>
        typeof run(folder, script(0, ...words.split(" "))) !== "string";
      const good = ["rename a.incoming a", "rename a.incoming a", "aside c d"];
      assert.deepEqual([...good, "rename c d", "rename a b", "aside a b"].filter(works), good);
      assert.equal(as(0, folder, "find * -type f"), "a/new\nb/old");
    });

    it("lists the folders of claims, and tells a missing folder from an empty one", () => {
      const folder = storage("Bramble's export");
      const list = (...words: string[]) => succeeds(folder, script(0, "list", ...words));
      assert.deepEqual(list("apps", "a"), { result: "empty", names: [] });
      succeeds(folder, script(0, "make", "apps/a", "apps/a.unused-1", "apps/b", "pvc-1_apps_a"));
      assert.equal(as(33, folder, "touch apps/a/file; ls apps/a"), "file");
      assert.deepEqual(list("apps", "a", "c", "b").names, ["a", "b"]);
      assert.deepEqual(list(".", "pvc-*_apps_a").names, ["pvc-1_apps_a"]);
      assert.deepEqual(list("apps", "c"), { result: "unchanged", names: [] });
      as(0, folder, "chmod 700 apps");
      assert.equal(run(folder, script(33, "list", "apps", "a")), "the folder apps cannot be read");
    });

    it("marks an export for the first stack alone, and takes no error for a missing mark", () => {
      const folder = storage("Bramble's export");
      const own = (user: number, id: string) => run(folder, script(user, "own", ".mark", id, "a"));
      assert.match(JSON.stringify(own(33, "1")), /user 33 cannot write there/);
      const first = { result: "unchanged", names: ["1", "a"] };
      assert.deepEqual([own(0, "1"), own(0, "2")], [first, first]);
      assert.equal(as(0, folder, "chmod 600 .mark; ls -A"), ".mark");
      assert.equal(own(33, "2"), "user 33 cannot read .mark");
    });

    it("sees each kind of write since the last backup, and takes no error for a rest", () => {
      const folder = storage("a local disk");
      const changes = {
        true: false,
        "touch -d 2099-01-01 old/file; sleep 1; echo 2b >>.bramble": false,
        "mkdir .before-restore-1; sleep 1; echo 2b >>.bramble; sleep 1; touch .before-restore-1/x": false,
        "echo more >>old/file": true,
        "rm old/file": true,
        "rm top": true,
        "touch -d 2020-01-01 dated": true,
        "chmod 700 old": true,
        "rm .bramble": true,
        "mkdir -p .restoring/ready; sleep 1; echo 2b >>.bramble": true,
      };
      const names = Object.keys(changes).map((_, index) => `v${index}`);
      const start = "mkdir old; touch old/file top; echo 1a >.bramble";
      as(0, folder, `for v in ${names.join(" ")}; do mkdir $v; (cd $v; ${start}); done; sleep 1`);
      const seen = Object.keys(changes).map((change, index) => {
        as(0, `${folder}/v${index}`, change);
        return [change, succeeds(folder, script(33, "examine", `v${index}`)).isWritten];
      });
      assert.deepEqual(Object.fromEntries(seen), changes);
      assert.deepEqual(succeeds(folder, script(33, "marks", "v1", "2b", "3c", "1a")).names, [
        "2b",
        "1a",
      ]);
      as(0, folder, "mkdir none; mkdir -m 700 closed");
      succeeds(folder, script(0, "hold", "none"));
      assert.equal(as(0, folder, "ls none/.restoring"), "found");
      const examine = (name: string) => run(folder, script(33, "examine", name));
      assert.deepEqual(["none", "gone", "closed"].map(examine), [
        { result: "empty", isWritten: false },
        { result: "empty", isWritten: false, isMissing: true },
        "user 33 cannot read closed",
      ]);
    });

    it("deletes read-only folders, and changes no file that is linked to theirs", () => {
      const folder = storage("a local disk");
      as(
        33,
        folder,
        `mkdir -p .before-restore-1/shelf lost+found; touch kept .hidden; chmod 444 kept
        ln kept .before-restore-1/shelf; chmod 555 .before-restore-1/shelf`,
      );
      succeeds(folder, script(33, "delete", ".before-restore-*"));
      assert.equal(as(0, folder, "stat -c '%a %h' kept"), "444 1");
      succeeds(folder, script(33, "delete", "*"));
      assert.equal(as(0, folder, "ls -A"), "lost+found");
    });
  });

  const sqlite = (sql: string) =>
    `/opt/conda/bin/python3 -Sc 'import _sqlite3, os; c = _sqlite3.connect("db"); c.executescript("${sql}"); os._exit(0)'`;

  const files = `mkdir -m 700 photos; mkdir empty cache shelf; head -c 100k /dev/urandom >photos/1
    ln photos/1 twin; ln -s photos/1 link; ln -s nowhere dangling; mkfifo pipe; truncate -s 5M sparse
    echo 'Signature: 8a477f597d28d172789f06886806bc55' >cache/CACHEDIR.TAG; echo small >cache/thumbnail
    echo read >'shelf/a [book]'; chmod 555 shelf; echo 0 >note; touch -d 2020-01-01 note; touch deleted
    ${sqlite("PRAGMA journal_mode=wal; CREATE TABLE t (a)")}`;

  /** The note keeps its size and its time, and the new row is only in the database's log. */
  const writes = `echo $(($(cat note) + 1)) >note; touch -d 2020-01-01 note; rm deleted*
    touch deleted-$(cat note); ${sqlite("INSERT INTO t VALUES (1)")}`;

  /**
   * The steps of `Incoming`, with the pods that it makes. Returns the new folder.
   *
   * @param users of the app, and of the backup jobs before and after the move.
   */
  function move(from: string, kind: VolumeKind, [app, user, owner]: [number, number, number]) {
    jobs = new GuestJobs(guest, places, user);
    const wanted = { name: "notes", ...(owner && { owner: { user: owner, group: owner } }) };
    const data = { cronJob: renderBackups(jobs.settings)[0], hosts: [] };
    const copy = JSON.parse(JSON.stringify({ wanted, data })) as Copy;
    const parent = storage(kind, owner);
    const [incoming, to] = [`${parent}/notes.incoming`, `${parent}/notes`];
    guest.sh(`mkdir -m 777 ${incoming}`);
    const pass = (TAG: string, keepers: readonly string[] = []) => {
      const variables = { KEEPER: keepers.join(" "), WITH_CACHES: "yes" };
      const job = jobFrom(copy.data.cronJob, "checkpoint", { variables });
      const backup = succeeds(from, job.spec.template);
      const restore = onTarget(copy, { TAG, COPY: `@${String(backup.generation)}` });
      assert.equal(succeeds(incoming, restore).result, "restored");
      succeeds(incoming, withScript(onTarget(copy), "delete", ".before-restore-*"));
      return backup.places;
    };
    const { kilobytes, hasOwners } = succeeds(from, withScript(onSource(copy), "measure"));
    succeeds(
      incoming,
      withScript(onTarget(copy), "check", ...[kilobytes, 0, hasOwners].map(String)),
    );
    const keepers = pass("notes+draft");
    as(app, from, writes);
    pass("notes", keepers);
    succeeds(parent, script(0, "rename", "notes.incoming", "notes"));
    return to;
  }

  /** A restore repeats the newest mark. */
  const tree = (user: number, folder: string) =>
    as(
      user,
      folder,
      `sort -u .bramble; find . -mindepth 1 ! -name .bramble \\
      -printf '%p %y %U:%G %m %T@ %l\\n' -type f -printf '%p %n\\n' -exec md5sum {} + | sort`,
    );

  /** What `examine` in search.ts finds out about two copies. */
  function compared(user: number, ...paths: [string, string]): Examined[] {
    const look = (path: string, verb: string, ...args: string[]) =>
      succeeds(dirname(path), script(user, verb, basename(path), ...args));
    const copies = paths.map((path) => ({
      isWritten: true,
      ...look(path, "examine"),
      folder: { path },
    }));
    const asked = copies.map(({ mark = "" }) => mark);
    return copies.map((one) => ({ ...one, marks: look(one.folder.path, "marks", ...asked).names }));
  }

  const exports: [VolumeKind, number][] = [
    ["Bramble's export", 0],
    ["root_squash", 33],
  ];

  for (const [kind, user] of exports)
    it(`copy all files from a disk to ${kind} and back, for user ${user}`, () => {
      const disk = storage("a local disk");
      as(user, disk, user === 0 ? `${files}; chown -R 999:998 photos` : files);
      const nas = move(disk, kind, [user, 0, user]);
      assert.equal(tree(user, nas), tree(user, disk));
      const back = move(nas, "a local disk", [user, user, 0]);
      assert.equal(tree(user, back), tree(user, nas));
      // Right after a move, either copy will do. Then the one that is written to is the newer.
      const copies = compared(user, nas, back);
      assert.deepEqual([newestOf(copies), newestOf(copies.toReversed())], copies);
      as(user, back, "sleep 1; touch later");
      assert.equal(newestOf(compared(user, nas, back))?.folder.path, back);
      assert.equal(as(user, back, "cat note cache/thumbnail"), "2\nsmall");
      jobs = new GuestJobs(guest, places, 0);
      guest.sh(`mount --bind ${back} /backup/config`);
      jobs.succeeds("save");
      guest.sh("umount /backup/config");
    });
});
