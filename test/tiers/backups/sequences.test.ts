import assert from "node:assert/strict";
import { checkpoint, killedApp, on, saved } from "./bench";

describe("what a restore keeps aside", () => {
  it(
    "is a whole SQLite database, although only its WAL was newer",
    on((bench) => {
      bench.sql("$V/app.db", "PRAGMA journal_mode=WAL; CREATE TABLE first AS SELECT 1");
      checkpoint(bench);
      bench.sh(killedApp);
      bench.succeeds("restore");
      const kept = bench.sh("echo $V/.before-restore-*");
      assert.equal(bench.sql(`${kept}/app.db`, "SELECT * FROM first, last"), "1 7");
    }),
  );

  it(
    "is the whole folder of a database server, and no unchanged file beside it",
    on((bench) => {
      const wanted = saved(
        bench,
        "mkdir -p 'p g/base'; echo saved | tee photo 'p g'/{PG_VERSION,base/{PG_VERSION,1,2}}",
      );
      bench.sh("echo live >$V/'p g/base/2'; cp -a $V/'p g' live");
      bench.succeeds("restore");
      assert.equal(bench.files(), wanted);
      bench.sh("diff -r live $V/.before-restore-*/'p g'");
      assert.equal(bench.sh("ls $V/.before-restore-*"), "p g");
    }),
  );
});

describe("restores in a row", () => {
  it(
    "share no file with each other, and can be backed up",
    on((bench) => {
      const first = saved(bench, "echo 1 | tee same changing");
      const COPY = bench.snapshots()[0]?.id ?? "";
      const second = saved(bench, "echo 2 >changing");
      bench.sh("echo 3 >$V/changing");
      bench.succeeds("restore", { COPY });
      assert.equal(bench.files(), first);
      bench.succeeds("restore");
      assert.equal(bench.files(), second);
      const third = saved(bench, "echo 4 | tee same changing");
      assert.equal(bench.sh("sort $V/.before-restore-*/*"), "1\n3");
      bench.lose();
      bench.succeeds("fill");
      assert.equal(bench.files(), third);
    }),
  );
});

describe("a restore onto a disk without a free block", () => {
  it(
    "succeeds, and has what was there in a backup",
    on((bench) => {
      const wanted = saved(bench, "echo saved >file");
      bench.sh("echo live >$V/file; ! cat /dev/zero >$V/log");
      const before = bench.files();
      const [, COPY = ""] = /is the backup (\w+)/.exec(bench.succeeds("restore").log) ?? [];
      assert.deepEqual([bench.starts(), bench.files()], [true, wanted]);
      bench.leave("$V", 100_000);
      bench.succeeds("restore", { COPY });
      assert.equal(bench.files(), before);
      assert.ok(bench.starts());
    }),
  );
});
