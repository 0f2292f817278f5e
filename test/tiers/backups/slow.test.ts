import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { type Bench, on, saved } from "./bench";

const KEEP = "1 0 0";

/** Puts a script before restic, in which `$real` is restic. */
function wrapRestic(bench: Bench, script: string): void {
  const text = `#!/bin/sh\nreal=${bench.sh("command -v restic")}\n${script}\nexec $real "$@"`;
  writeFileSync(bench.path("tools/restic"), text, { mode: 0o755 });
}

const megabytes = (bench: Bench) => Math.floor(Number(bench.sh("du -sk a | cut -f 1")) / 1024);

/** A test whose jobs have a system disk of 100 MiB, with that many MiB free. */
const onSmallDisk = (test: (bench: Bench, leave: (free: number) => void) => void) =>
  on((bench) => {
    bench.sh("mkdir system; mount -t tmpfs -o size=100m tmpfs system");
    bench.sh(`mkdir -p system/backup/config; mount --bind $V system/backup/config
      mount --rbind system/backup backup`);
    try {
      test(bench, (free) =>
        bench.sh(
          `rm -f system/rest; find backup -xdev -type f -delete; fallocate -l ${100 - free}M system/rest`,
        ),
      );
    } finally {
      bench.sh("umount --lazy backup system");
    }
  });

describe("a job on a slow line", () => {
  it(
    "goes on while it makes progress, and tells its bytes and the time left",
    on((bench) => {
      // restic reads some 20 MiB ahead at once, and tells no time left while it expects less than a second.
      bench.sh("for disk in $V a; do mount -o remount,size=128m $disk; done");
      bench.sh("for n in $(seq 48); do head -c 1M /dev/urandom >$V/$n; done");
      const files = bench.files();
      wrapRestic(bench, 'set -- --limit-upload 3000 --limit-download 3000 --pack-size 4 "$@"');
      for (const action of ["save", "fill"]) {
        if (action === "fill") bench.lose();
        const { log } = bench.succeeds(action, {
          BRAMBLE_IDLE_SECONDS: "4",
          RESTIC_PROGRESS_FPS: "2",
        });
        assert.match(log, /^progress: \d+ MiB of 48 MiB, about \d+ min left$/m);
        assert.doesNotMatch(log, /\{|Killed/);
      }
      assert.equal(bench.files(), files);
    }),
  );

  it(
    "ends with the name of a destination that hangs",
    on((bench) => {
      bench.useBoth();
      saved(bench, "echo one >file");
      // To open a pipe without a writer blocks as a dead mount does.
      bench.sh("for file in $MIRROR/index/*; do rm $file; mkfifo $file; done");
      bench.fails(
        "save",
        /minutes: \S+\/b\/app-configs\/home or the volume's storage does not answer\n$/,
        {
          BRAMBLE_IDLE_SECONDS: "3",
          RESERVE_PERCENT: "10",
        },
      );
    }),
  );

  it(
    "keeps its upload through a prune, until a backup has ended",
    on((bench) => {
      saved(bench, "echo one >file");
      bench.sh("head -c 4M /dev/urandom >$V/large");
      // This leaves what a power cut leaves: packs and an index without a snapshot.
      wrapRestic(
        bench,
        `case "$*" in *"--json backup"*)
          rm $RESTIC_REPOSITORY/snapshots/$($real "$@" | jq -r '.snapshot_id // empty')
          for n in $(seq 30); do $real --no-lock snapshots | grep -q unfinished && [ -z "$(ls $RESTIC_REPOSITORY/locks)" ] && break; sleep 1; done
          exit 1
        esac`,
      );
      bench.fails("save", /the backup failed/, { NOTICE_SECONDS: "0" });
      bench.sh("rm tools/restic");
      assert.match(bench.succeeds("verify", { KEEP }).log, /the upload of notes is unfinished/);
      assert.equal(megabytes(bench), 4);
      saved(bench, "rm large");
      bench.succeeds("verify", { KEEP });
      assert.deepEqual([megabytes(bench), bench.snapshots().length], [0, 2]);
    }),
  );

  it(
    "does not stop the pruning for ever",
    on((bench) => {
      saved(bench, "echo one >file");
      for (const [tag, days] of [
        ["removed", 15],
        ["hopeless", 91],
        ["hopeless", 1],
      ] as const)
        bench.sh(
          `restic backup --host home+unfinished --tag ${tag},1 --time "$(date -d '${days} days ago' '+%F %T')" former`,
        );
      bench.succeeds("verify", { KEEP });
      assert.equal(bench.snapshots().length, 1);
    }),
  );

  it(
    "names a missing right to delete",
    on((bench) => {
      saved(bench, "echo one >file");
      bench.sh("restic backup --host home+unfinished --tag notes,1 former");
      bench.runAs(1000);
      bench.sh("chmod 555 $RESTIC_REPOSITORY/snapshots");
      bench.fails(
        "verify",
        /home: it does not let old backups be deleted, .* right to delete: .*denied\n$/,
        {
          KEEP,
        },
      );
    }),
  );
});

describe("a job on a system disk that is nearly full", () => {
  it(
    "saves a database without a copy if it holds still, and else the rest of the volume",
    onSmallDisk((bench, leave) => {
      const file = "$V/'a [$b].db'";
      bench.sql(file, "CREATE TABLE t AS SELECT 'kept' AS word, zeroblob(8000000)");
      leave(12);
      saved(bench, "echo one >file");
      assert.equal(bench.sh("ls backup/databases"), "");
      bench.sh("echo two >$V/file");
      wrapRestic(bench, `case "$*" in *"--json backup"*) echo torn >${file} ;; esac`);
      bench.fails("save", /saved without a \[\$b\]\.db, which is in use and too large for a copy/);
      bench.lose();
      assert.match(bench.succeeds("fill").notes.join(), /came from that of/);
      assert.deepEqual(
        [bench.sql(file, "SELECT word FROM t"), bench.sh("cat $V/file")],
        ["kept", "two"],
      );
    }),
  );

  it(
    "checks only the files that fit",
    onSmallDisk((bench, leave) => {
      saved(bench, "yes | head -c 20M >large; echo one >file");
      leave(12);
      assert.match(bench.succeeds("verify").log, /notes: 1 file\(s\)/);
    }),
  );

  it(
    "ends a dump that does not fit",
    onSmallDisk((bench, leave) => {
      bench.sh("echo one >$V/file; echo 'while head -c 1M /dev/zero; do sleep 1; done' >endless");
      const folder = bench.path("backup/config");
      Object.assign(bench.environment, { DUMP_MOUNT: folder, DUMP_FOLDER: folder });
      leave(12);
      bench.fails("save", /not enough space: the job was ended .*\n$/, {
        SAVE: "sh endless",
        BRAMBLE_BACKUP: bench.path("backup"),
      });
    }),
  );
});
