import assert from "node:assert/strict";
import { type Bench, on, saved } from "./bench";

const ungated = { UNGATED: "yes" };

/** What `pulumi up` finds, and how the nightly backup then ends. */
const verdicts = (bench: Bench) => [bench.job("compare").result, bench.job("save", ungated).result];

/** A program sets the volume up, with files that keep the times of its image. Times count in seconds. */
const setUp = (bench: Bench) =>
  bench.sh("sleep 1.1; echo new >$V/pages; touch -d 2001-01-01 $V/pages");

describe("the volume of a chart", () => {
  it(
    "has lost nothing if it is new, or has gone on from its backup",
    on((bench) => {
      setUp(bench);
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
      bench.sh("rm $V/pages");
      setUp(bench);
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
    }),
  );

  it(
    "is not backed up once it has started empty, until it is restored",
    on((bench) => {
      const before = saved(bench, "echo old >pages");
      bench.lose();
      assert.deepEqual(verdicts(bench), ["lost", "failed"]);
      setUp(bench);
      for (const night of [1, 2]) assert.deepEqual(verdicts(bench), ["lost", "failed"], `${night}`);
      bench.succeeds("restore");
      assert.deepEqual(
        [bench.files(), bench.sh("cat $V/.before-restore-*/pages")],
        [before, "new"],
      );
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
    }),
  );

  it(
    "has lost data if it is a folder from before the newest backup",
    on((bench) => {
      saved(bench, "echo old >pages");
      bench.sh("cp $V/.bramble marks");
      saved(bench, "echo newer >other");
      bench.sh("rm $V/other; cp marks $V/.bramble");
      assert.deepEqual(verdicts(bench), ["lost", "failed"]);
    }),
  );

  it(
    "has lost nothing if its program has only deleted the marks",
    on((bench) => {
      saved(bench, "echo old >pages");
      bench.sh("sleep 1.1; rm $V/.bramble; echo newer >$V/other");
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
    }),
  );

  it(
    "stays as it is after its owner has given the data up",
    on((bench) => {
      saved(bench, "echo old >pages");
      bench.succeeds("empty");
      setUp(bench);
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
    }),
  );

  it(
    "keeps its new files if its owner says so, and is guarded again from then on",
    on((bench) => {
      saved(bench, "echo old >pages");
      bench.lose();
      setUp(bench);
      bench.sh("touch $V/.bramble-keep");
      assert.deepEqual(verdicts(bench), ["unchanged", "saved"]);
      bench.lose();
      assert.deepEqual(verdicts(bench), ["lost", "failed"]);
    }),
  );

  it(
    "is not called whole while its backups cannot be read",
    on((bench) => {
      saved(bench, "echo old >pages");
      bench.lose();
      setUp(bench);
      bench.away("a");
      bench.fails("compare", /app-configs/);
    }),
  );

  it(
    "is tried by the weekly check, which knows only the beginning of its tag",
    on((bench) => {
      bench.sh("echo old >$V/pages");
      for (const TAG of ["releases.wiki.data", "releases.wiki2.data"])
        bench.succeeds("save", { TAG });
      const { log } = bench.succeeds("verify", { TAGS: "", TAG_PREFIX: "releases.wiki." });
      assert.deepEqual(log.match(/^\S+(?=: 1 file)/gm), ["releases.wiki.data"]);
    }),
  );
});
