import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type Bench, checkpoint, on, saved } from "./bench";

/** Adds rows to a database, twenty at a time, until it is killed. */
const writer = `
import sqlite3, sys, time
connection = sqlite3.connect(sys.argv[1], isolation_level=None)
connection.executescript(sys.argv[2] + '; CREATE TABLE t (a INTEGER, b TEXT)')
for number in range(10 ** 6):
    connection.execute('BEGIN')
    for _ in range(20): connection.execute('INSERT INTO t VALUES (?, ?)', (number, 'x' * 200))
    connection.execute('COMMIT')
    if number == 20: print('writing', flush=True)
    if number > 20: time.sleep(0.05)`;

const rows =
  "CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 200) SELECT hex(randomblob(250)) FROM n";
const damage = (file: string) =>
  `head -c 8192 /dev/urandom | dd of=${file} bs=8192 seek=1 conv=notrunc`;

describe("the gate before an app", () => {
  it(
    "opens for files, and for a new volume only when it is told after its start",
    on((bench) => {
      bench.sh("mkdir $V/lost+found");
      assert.deepEqual(
        [
          bench.starts(),
          bench.starts("new 1"),
          bench.starts("", "no route"),
          bench.starts("new 1", "new 2"),
        ],
        [false, false, false, true],
      );
      bench.sh("touch $V/.hidden");
      assert.equal(bench.starts(), true);
      bench.sh("mkdir $V/.restoring");
      assert.equal(bench.starts("", "new 1"), false);
    }),
  );

  it(
    "is not opened by a restore that keeps failing, only by one that works or by giving up",
    on((bench) => {
      const before = saved(bench, "head -c 8M /dev/urandom >file");
      const failedTwice = () => {
        bench.lose();
        bench.leave("$V", 2000);
        // The gate would open if this folder vanished between its two looks at the volume.
        const folders = [1, 2].map(() => {
          bench.fails("fill", /not enough space/);
          return bench.sh("stat -c %i:%w $V/.restoring");
        });
        assert.deepEqual([new Set(folders).size, bench.starts()], [1, false]);
        bench.leave("$V");
      };
      failedTwice();
      bench.succeeds("fill");
      assert.deepEqual([bench.starts(), bench.files()], [true, before]);
      failedTwice();
      assert.equal(bench.succeeds("create").result, "empty");
      assert.equal(bench.starts("", "new 1"), true);
    }),
  );

  it(
    "stays closed when the kubelet creates the subPath of a dump in a lost volume",
    on((bench) => {
      saved(bench, "mkdir server; echo rows >server/file");
      bench.lose();
      bench.fails("save", /empty although it has backups/, { GETS_SUBPATH: "yes" });
      bench.sh("mkdir $V/server");
      assert.equal(bench.starts(), false);
      bench.fails("save", /older than the backup/, { GETS_SUBPATH: "yes" });
      assert.equal(bench.succeeds("fill").result, "restored");
      assert.deepEqual([bench.starts(), bench.sh("cat $V/server/file")], [true, "rows"]);
    }),
  );

  it(
    "opens for a volume that its app has emptied",
    on((bench) => {
      saved(bench, "echo scan >inbox");
      bench.sh("rm $V/*");
      assert.equal(bench.starts(), true);
    }),
  );
});

describe("a checkpoint", () => {
  const make = (bench: Bench) => ({
    COPY: `@${checkpoint(bench, "echo last >>entries").generation ?? ""}`,
  });

  it(
    "comes back with the last write, also from the other keeper, and fills a lost volume",
    on((bench) => {
      bench.useBoth();
      saved(bench, "echo first >entries");
      const [copy, before] = [make(bench), bench.files()];
      bench.lose();
      bench.succeeds("fill");
      assert.equal(bench.files(), before);
      saved(bench, "echo damaged >entries");
      bench.away("a");
      bench.succeeds("restore", copy);
      assert.equal(bench.files(), before);
      bench.fails("restore", /cannot be read/, { COPY: "@1" });
    }),
  );

  it(
    "needs one keeper, and fails without any",
    on((bench) => {
      bench.useBoth();
      bench.away("a");
      assert.equal(bench.succeeds("restore", make(bench)).result, "restored");
      bench.away("b");
      bench.fails("checkpoint", /cannot be read/);
    }),
  );
});

describe("a folder that a new cluster has found", () => {
  const found = (bench: Bench) => {
    bench.sh("mkdir $V/.restoring; : >$V/.restoring/found");
    assert.equal(bench.starts(), false);
  };
  const compared = (bench: Bench) => {
    found(bench);
    const { result } = bench.succeeds("fill");
    assert.ok(bench.starts());
    return [result, bench.sh("cat $V/file")];
  };
  /** Leaves the volume as it was before its last backup, on a host whose clock is ahead. */
  const outdated = (bench: Bench) => {
    saved(bench, "echo old >file");
    bench.sh("cp -a $V old");
    saved(bench, "echo new >file");
    bench.lose();
    bench.sh("cp -a old/. $V; touch -d '9 years' $V/file");
  };

  it(
    "stays after an older backup was restored on purpose, or the app was started afresh",
    on((bench) => {
      saved(bench, "echo old >file");
      const COPY = bench.snapshots()[0]?.id ?? "";
      saved(bench, "echo spoilt >file");
      bench.succeeds("restore", { COPY });
      assert.deepEqual(compared(bench), ["kept", "old"]);
      bench.succeeds("empty");
      bench.sh("echo afresh >$V/file");
      assert.deepEqual(compared(bench), ["kept", "afresh"]);
    }),
  );

  it(
    "is saved before it was compared, unless that would bury a newer backup",
    on((bench) => {
      outdated(bench);
      found(bench);
      bench.fails("save", /older than the backup of/);
      bench.succeeds("restore");
      found(bench);
      assert.equal(bench.succeeds("save").result, "saved");
    }),
  );

  it(
    "lets no app start with outdated files, after a power cut at any step",
    on((bench) => {
      outdated(bench);
      for (let [step, isKilled] = [1, true]; isKilled; step++) {
        bench.lose();
        bench.sh("cp -a old/. $V");
        found(bench);
        ({ isKilled } = bench.job("fill", {}, step));
        if (!bench.starts()) bench.succeeds("fill");
        assert.equal(bench.sh("cat $V/file $V/.before-restore-*/file"), "new\nold", `step ${step}`);
      }
    }),
  );

  it(
    "yields to a backup without a mark only if that is of another folder, and later",
    on((bench) => {
      bench.sh(`echo saved >$V/file; mkdir backup/databases
        restic backup --host home --tag notes,format=3,stack=home --time "$(date -d '1 hour' '+%F %T')" $V $BACKUP/databases
        echo later >$V/file`);
      assert.deepEqual(compared(bench), ["kept", "later"]);
      bench.sh(
        "mkdir a/other; mount --bind a/other $V; echo ahead >$V/file; touch -d '2 hours' $V/file",
      );
      assert.deepEqual(compared(bench), ["kept", "ahead"]);
      bench.sh("echo old >$V/file");
      assert.deepEqual(compared(bench), ["restored", "saved"]);
    }),
  );
});

describe("a volume", () => {
  it(
    "is filled with its owners, modes, links and odd names",
    on((bench) => {
      bench.sh("mkdir $V/db $V/cache; touch $V/cache/poster");
      const odd = ["$V/db/$'\\xe9t\\xe9.db'", "$V/'$HOME [1]*.db '"];
      for (const file of odd) bench.sql(file, rows);
      bench.sh(
        "cd $V; echo dear >diary; echo x >$'a\\nb'; echo y >./-rf; ln -s nowhere link; chmod 600 diary; chown -hR 999:998 .; chmod 2750 .",
      );
      bench.succeeds("save", { EXCLUDED: "cache" });
      bench.sh("rm -r $V/cache");
      const withoutDatabases = () =>
        bench
          .files()
          .replace(/^\w{32} .*\.db ?$\n?/gm, "")
          .trim();
      const before = withoutDatabases();
      bench.lose();
      assert.equal(bench.succeeds("fill").result, "restored");
      assert.equal(withoutDatabases(), before);
      for (const file of odd) assert.equal(bench.sql(file, "SELECT count(*) FROM t"), "200");
    }),
  );

  for (const mode of [
    "PRAGMA journal_mode=WAL",
    "PRAGMA locking_mode=EXCLUSIVE",
    "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL",
  ]) {
    it(
      `has a whole database back that was written meanwhile, with ${mode}`,
      on(async (bench) => {
        const busy = spawn("python3", ["-c", writer, bench.path("backup/config/app.db"), mode]);
        try {
          await once(busy.stdout, "data");
          assert.deepEqual(bench.succeeds("save").notes, []);
        } finally {
          busy.kill("SIGKILL");
        }
        await once(busy, "exit");
        bench.lose();
        bench.succeeds("fill");
        const count = Number(bench.sql("$V/app.db", "SELECT count(*) FROM t"));
        assert.ok(count >= 400 && count % 20 === 0, `${count} rows`);
      }),
    );
  }

  it(
    "is saved despite a damaged database, which comes back from before the damage",
    on((bench) => {
      bench.sql("$V/app.db", rows);
      saved(bench, "echo old >file");
      bench.sh(`echo new >$V/file; ${damage("$V/app.db")}`);
      assert.match(bench.succeeds("save").notes.join(), /app\.db is damaged/);
      bench.fails("verify", /damaged in the volume itself: app\.db/);
      assert.match(bench.succeeds("restore").notes.join(), /app\.db was damaged, and comes from/);
      assert.deepEqual(
        [bench.sh("cat $V/file"), bench.sql("$V/app.db", "PRAGMA integrity_check")],
        ["new", "ok"],
      );
      assert.deepEqual(bench.succeeds("save").notes, []);
    }),
  );

  it(
    "is not saved while it waits for its data",
    on((bench) => {
      saved(bench, "echo data >file");
      bench.lose();
      bench.fails("save", /empty although it has backups/);
      bench.sh("mkdir $V/.restoring; touch $V/half");
      bench.fails("save", /waits for its data/);
      assert.equal(bench.snapshots().length, 1);
    }),
  );

  it(
    "can be saved and restored when it has always been empty, but is never filled so",
    on((bench) => {
      assert.equal(bench.succeeds("save").result, "empty");
      bench.fails("fill", /the destination has none/);
      assert.match(bench.succeeds("verify").log, /had no files/);
      bench.sh("echo later >$V/file");
      bench.succeeds("restore");
      assert.equal(bench.sh("ls $V; cat $V/.before-restore-*/file"), "later");
    }),
  );

  it(
    "stays as it is for a restore of everything, unless a backup is newer",
    on((bench) => {
      const restore = () => bench.succeeds("restore", { COPY: "2999-01-01+unless-newer" }).result;
      bench.sh("echo first >$V/file");
      assert.equal(restore(), "unchanged");
      saved(bench, "echo saved >file");
      bench.sh("echo newer >$V/file; cp -a $V outdated");
      assert.deepEqual([restore(), bench.sh("cat $V/file")], ["unchanged", "newer"]);
      saved(bench, "echo newest >file");
      bench.sh("cp -a outdated/. $V");
      assert.deepEqual([restore(), bench.sh("cat $V/file")], ["restored", "newest"]);
    }),
  );

  it(
    "keeps what each restore replaces, and leaves alone what a backup is not of",
    on((bench) => {
      saved(bench, "echo saved >file");
      for (const word of ["one", "two"]) {
        bench.sh(`echo ${word} >$V/file`);
        bench.succeeds("restore");
      }
      assert.equal(bench.sh("cat $V/file; sort $V/.before-restore-*/file"), "saved\none\ntwo");
      assert.equal(
        bench.succeeds("restore", { TAG: "other", COPY: bench.snapshots()[0]?.id ?? "" }).result,
        "unchanged",
      );
      bench.fails("restore", /no backup from then/, { COPY: "2020-01-31" });
    }),
  );

  it(
    "stays as it is when the backup does not fit",
    on((bench) => {
      saved(bench, "head -c 8M /dev/urandom >file");
      bench.sh("echo small >$V/file");
      const before = bench.files();
      bench.leave("$V", 2000);
      bench.fails("restore", /not enough space: .* needs 9 MiB, and 1 MiB are free/);
      assert.equal(bench.files(), before);
    }),
  );

  it(
    "is restored on a disk that cannot hold it twice",
    on((bench) => {
      const wanted = saved(bench, "head -c 8M /dev/urandom >file; truncate -s 200M sparse");
      bench.sh("head -c 8M /dev/urandom >$V/file");
      const replaced = bench.files();
      bench.leave("$V", 2000);
      const [, COPY = ""] = /is the backup (\w+)/.exec(bench.succeeds("restore").log) ?? [];
      assert.equal(bench.files(), wanted);
      bench.leave("$V", 300_000);
      bench.succeeds("restore", { COPY });
      assert.equal(bench.files(), replaced);
    }),
  );

  it(
    "comes from the backup before if the newest is damaged, and says so",
    on((bench) => {
      const wanted = saved(bench, "echo old >file");
      saved(bench, "head -c 1M /dev/urandom >file");
      bench.sh(damage("$(find a -size +900k)"));
      bench.fails("verify", /notes: the backup of \S+ cannot be restored/);
      bench.lose();
      assert.match(bench.succeeds("fill").notes.join(), /the newer backup of \S+ is damaged/);
      assert.equal(bench.files(), wanted);
    }),
  );

  it(
    "is verified by restoring its files, or a sample of them",
    on((bench) => {
      bench.fails("verify", /notes: it has no backup/);
      saved(bench, 'for n in $(seq 150); do echo $n >"photo é $n"; done');
      assert.match(bench.succeeds("verify").log, /notes: 150 file\(s\)/);
      assert.match(
        bench.succeeds("verify", { SAMPLE_ABOVE_KILOBYTES: "1" }).log,
        /notes: 100 file\(s\)/,
      );
    }),
  );

  for (const [action, room] of [
    ["fill", 32_768],
    ["restore", 32_768],
    ["restore", 500],
  ] as const) {
    it(
      `is whole, old or new, after a power cut at any step of a ${action} with ${room} kB free`,
      on((bench) => {
        const wanted = saved(
          bench,
          "mkdir d; head -c 1M /dev/urandom >d/large; echo saved >file; chmod 750 .",
        );
        let step = 0;
        for (let isKilled = true; isKilled;) {
          bench.lose();
          if (action === "restore")
            bench.sh("cd $V; mkdir d; yes | head -c 1M >d/other; echo live >file");
          bench.leave("$V", room);
          const allowed = action === "fill" ? [wanted] : [wanted, bench.files()];
          ({ isKilled } = bench.job(action, {}, (step += 1)));
          if (!bench.starts()) bench.succeeds("fill");
          assert.ok(
            bench.starts() && allowed.includes(bench.files()),
            `step ${step}: ${bench.files()}`,
          );
        }
        assert.ok(step > 12, String(step));
        assert.equal(bench.files(), wanted);
      }),
    );
  }
});
