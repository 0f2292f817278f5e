import assert from "node:assert/strict";
import type { Listing } from "../../../components/backup/restorer/reconcile.ts";
import { type Bench, checkpoint, on, saved } from "./bench";

const listed = (bench: Bench) => JSON.parse(bench.succeeds("list").log) as Listing;

/** What a lost volume gets. */
function refilled(bench: Bench): string {
  bench.lose();
  bench.succeeds("fill");
  return bench.sh("cat $V/file");
}

/** A backup before an update without a mark, as earlier releases made it. */
const earlier = (
  generation: number,
) => `rm -rf backup/databases; mkdir backup/databases; : >backup/.bramble-${generation}-
  restic backup --host home --tag notes-before-update,format=3,stack=home $V $BACKUP/databases $BACKUP/.bramble-${generation}-`;

describe("the timeline of backups", () => {
  it(
    "counts a backup before an update like any other, and never its draft",
    on((bench) => {
      bench.useBoth();
      bench.sh("echo first >$V/file; truncate -s 200M $V/sparse");
      const { generation, places, time } = checkpoint(bench, "echo last >file");
      assert.deepEqual(places, [bench.repository("a"), bench.repository("b")]);
      // The backup and its draft may have the same second, and then restic lists them in any order.
      const { id } =
        bench.snapshots("b").find(({ tags }) => tags.includes("notes-before-update")) ??
        assert.fail("keeper b lacks the backup");
      bench.sh("echo torn >$V/file");
      const draft = bench.succeeds("checkpoint");
      const { newest, heads = {} } = listed(bench);
      assert.deepEqual([newest["notes"], heads["notes"]?.generation], [time, generation]);
      assert.doesNotMatch(Object.keys(newest).join(), /draft/);
      bench.fails("restore", /no backup from then/, { COPY: `@${draft.generation ?? ""}` });
      for (const COPY of ["latest", "2999-01-01", id.slice(0, 8)])
        assert.equal(bench.succeeds("restore", { COPY }).time, time, COPY);
      assert.equal(refilled(bench), "last");
    }),
  );

  it(
    "waits for the keeper that alone has the backup before an update",
    on((bench) => {
      bench.useBoth();
      saved(bench, "echo nightly >file");
      bench.away("a");
      const NEWEST = String(checkpoint(bench, "echo last >file").generation);
      bench.back("a");
      bench.lose();
      bench.away("b");
      bench.fails("fill", /cannot be read/, { NEWEST });
      bench.back("b");
      bench.away("a");
      bench.succeeds("fill", { NEWEST });
      assert.equal(bench.sh("cat $V/file"), "last");
    }),
  );

  it(
    "replaces a found folder that is older than the backup before an update, and does not save it",
    on((bench) => {
      saved(bench, "echo old >file");
      bench.sh("cp -a $V old");
      checkpoint(bench, "echo new >file");
      bench.lose();
      bench.sh("cp -a old/. $V; mkdir $V/.restoring; : >$V/.restoring/found");
      bench.fails("checkpoint", /older than the backup of/, { KEEPER: bench.repository("a") });
      assert.equal(bench.succeeds("fill").result, "restored");
      assert.equal(bench.sh("cat $V/file"), "new");
    }),
  );

  it(
    "restores an empty volume from before an update only by its generation",
    on((bench) => {
      saved(bench, "echo data >file");
      bench.lose();
      const { result, generation, places } = checkpoint(bench);
      assert.deepEqual([result, places], ["empty", [bench.repository("a")]]);
      assert.equal(refilled(bench), "data");
      bench.succeeds("restore", { COPY: `@${generation ?? ""}` });
      assert.equal(bench.sh("ls $V"), "");
    }),
  );

  it(
    "counts the backups before updates of earlier releases, unless they are empty",
    on((bench) => {
      saved(bench, "echo nightly >file");
      bench.sh(`echo last >$V/file; ${earlier(9e9)}`);
      bench.lose();
      bench.sh(earlier(9e9 + 1));
      assert.equal(listed(bench).heads?.["notes"]?.generation, 9e9);
      assert.equal(refilled(bench), "last");
      bench.succeeds("restore", { COPY: `@${9e9 + 1}` });
      assert.equal(bench.sh("ls $V"), "");
    }),
  );

  it(
    "takes a restore back with the safety copy of a volume at rest, which is never the newest",
    on((bench) => {
      saved(bench, "echo saved >file");
      bench.succeeds("restore");
      bench.sh("echo live >$V/file");
      const { result, generation } = bench.succeeds("safety");
      assert.equal(result, "saved");
      bench.succeeds("restore");
      bench.succeeds("restore", { COPY: `@${generation ?? ""}` });
      assert.equal(bench.sh("cat $V/file"), "live");
      bench.lose();
      assert.ok(bench.succeeds("safety").generation);
      bench.fails("save", /empty although it has backups/);
      assert.equal(refilled(bench), "saved");
      bench.away("a");
      bench.fails("safety", /cannot be read/);
    }),
  );

  it(
    "goes on with a volume that was emptied on purpose, until it has data again",
    on((bench) => {
      saved(bench, "echo data >file");
      bench.succeeds("empty");
      for (const night of [1, 2]) assert.equal(bench.succeeds("save").result, "empty", `${night}`);
      checkpoint(bench, "echo afresh >file");
      bench.lose();
      bench.fails("save", /empty although it has backups/);
      bench.succeeds("emptied");
      assert.equal(bench.succeeds("save").result, "empty");
      bench.succeeds("safety");
      bench.succeeds("restore");
      bench.lose();
      bench.fails("save", /empty although it has backups/);
    }),
  );

  it(
    "keeps only the newest draft when it is pruned",
    on((bench) => {
      for (const word of ["one", "two"]) checkpoint(bench, `echo ${word} >file`);
      bench.succeeds("verify", { KEEP: "1 0 0" });
      assert.deepEqual(
        bench
          .snapshots()
          .map(({ tags }) => tags[0])
          .sort(),
        ["notes+draft", "notes-before-update", "notes-before-update"],
      );
    }),
  );
});
