import assert from "node:assert/strict";
import { type Bench, checkpoint, on, saved } from "./bench";
import { aroundRestic, costs, fillTo, onExt4, safetyCopyOf, space, tree } from "./smallDisk";

const random = (size: string, file: string) => `head -c ${size} /dev/urandom >${file}`;
const photos = `mkdir photos; for n in $(seq 16); do ${random("1M", "photos/$n")}; done`;

function savedTree(bench: Bench, commands: string): string[] {
  saved(bench, commands);
  return tree(bench);
}

/** Kills a job just before its download, or just after it. */
function killAtDownload(bench: Bench, action: string, when: "before" | "after"): void {
  const kill = 'case "$*" in *--sparse*) kill -9 0 ;; esac';
  aroundRestic(bench, ...(when === "before" ? [kill] : ["", kill]));
  const { isKilled, log } = bench.job(action);
  assert.ok(isKilled, log);
  aroundRestic(bench);
}

function assertHas(bench: Bench, wanted: readonly string[]): void {
  assert.deepEqual(tree(bench), wanted);
  assert.ok(bench.starts());
}

describe("a restore that was killed after it had deleted files for room", () => {
  function interrupted(bench: Bench, percent = 97) {
    const wanted = savedTree(bench, `chmod 700 .; ${random("6M", "file")}`);
    bench.sh("echo spoilt >$V/file");
    fillTo(bench, percent);
    const before = tree(bench);
    killAtDownload(bench, "restore", "before");
    assert.equal(bench.sh("ls $V"), "");
    return { wanted, before };
  }

  for (const action of ["restore", "fill"])
    for (const release of ["this", "an earlier"])
      it(
        `by ${release} release is ended by a ${action}, although what was there does not fit`,
        onExt4((bench) => {
          const { wanted } = interrupted(bench);
          if (release !== "this") bench.sh("sed -i 's/ .*//' $V/.restoring/cleared");
          assert.ok(safetyCopyOf(bench.succeeds(action)));
          assertHas(bench, wanted);
        }),
      );

  it(
    "is taken back if what was there fits, and that is also the safety copy of the next one",
    onExt4((bench) => {
      const { before } = interrupted(bench, 85);
      const COPY = `@${bench.succeeds("safety").generation ?? ""}`;
      assert.equal(bench.succeeds("fill").result, "unchanged");
      assertHas(bench, before);
      bench.lose();
      bench.succeeds("restore", { COPY });
      assertHas(bench, before);
    }),
  );

  it(
    "keeps what an app without a gate has written since",
    onExt4((bench) => {
      const { wanted } = interrupted(bench, 85);
      bench.sh("echo since >$V/file");
      bench.succeeds("restore");
      assertHas(bench, wanted);
      assert.equal(bench.sh("cat $V/.before-restore-*/file"), "since");
    }),
  );

  it(
    "shows itself to a gate that may not read the volume",
    onExt4((bench) => {
      interrupted(bench, 85);
      bench.sh("setpriv --reuid=7 --regid=7 --clear-groups test -e $V/.restoring");
      bench.succeeds("fill");
      assert.equal(bench.sh("stat -c %a $V"), "700");
    }),
  );
});

describe("an unchanged file, which a restore does not read back when it makes room", () => {
  /** The newest backup fits only in the place of `file`. The file `same` has a pack of its own. */
  function crowded(bench: Bench, pack: "whole" | "damaged", { atFirst = ":", change = ":" } = {}) {
    const first = savedTree(bench, `echo oldest >file; ${atFirst}`);
    const oldest = { COPY: bench.snapshots()[0]?.id ?? assert.fail() };
    saved(bench, random("1M", "same"));
    if (pack === "damaged")
      bench.sh("echo rot | dd of=$(find a -size +900k) bs=1k seek=300 conv=notrunc");
    const sum = bench.sh("md5sum <$V/same");
    const wanted = savedTree(bench, random("4M", "file"));
    bench.sh(`cd $V; ${random("4M", "file")}; ${change}`);
    fillTo(bench, 97, "disk/other");
    return { first, oldest, sum, wanted };
  }

  const keptAside = (bench: Bench) => bench.sh("find $V -path '*/.before-restore-*' -type f");

  for (const [what, atFirst] of [
    ["lacks it", ":"],
    ["has other contents", "echo other >same"],
  ] as const)
    it(
      `is kept aside if its pack is damaged, and after a kill comes a backup that ${what}`,
      onExt4((bench) => {
        const { first, oldest, sum } = crowded(bench, "damaged", { atFirst });
        killAtDownload(bench, "restore", "before");
        assert.match(bench.succeeds("restore", oldest).log, /is in \.before-restore-/);
        assertHas(bench, first);
        assert.equal(bench.sh("cat $V/.before-restore-*/same | md5sum"), sum);
      }),
    );

  it(
    "is not emptied after a kill if its pack is damaged",
    onExt4((bench) => {
      const { wanted } = crowded(bench, "damaged");
      killAtDownload(bench, "restore", "before");
      bench.fails("empty", /a restore was interrupted, .* end it with bramble apps restore/);
      bench.succeeds("restore");
      assertHas(bench, wanted);
    }),
  );

  it(
    "outlasts the way back to a damaged safety copy that has it under another name",
    onExt4((bench) => {
      const { wanted } = crowded(bench, "damaged", { change: "mv same renamed" });
      killAtDownload(bench, "restore", "before");
      bench.sh("rm disk/other");
      assert.equal(bench.succeeds("fill").result, "restored");
      assertHas(bench, wanted);
    }),
  );

  for (const action of ["restore", "empty"])
    it(
      `leaves with the next ${action} after a kill if its pack is whole`,
      onExt4((bench) => {
        const { oldest, sum } = crowded(bench, "whole");
        killAtDownload(bench, "restore", "after");
        const COPY = safetyCopyOf(bench.succeeds(action, oldest)) ?? assert.fail();
        assert.deepEqual(
          [bench.sh("ls $V"), keptAside(bench)],
          [action === "empty" ? "" : "file", ""],
        );
        bench.sh("rm disk/other");
        bench.succeeds("restore", { COPY });
        assert.equal(bench.sh("md5sum <$V/same"), sum);
      }),
    );

  for (const pack of ["damaged", "whole"] as const)
    it(
      `outlasts a disk that runs full during the download, if its pack is ${pack}`,
      onExt4((bench) => {
        const { wanted } = crowded(bench, pack);
        aroundRestic(bench, 'case "$*" in *--sparse*) yes >disk/flood ;; esac');
        bench.fails("restore", /the disk ran full/);
        aroundRestic(bench);
        assert.equal(bench.sh("find $V -name same | wc -l"), pack === "damaged" ? "1" : "0");
        bench.sh("rm disk/flood");
        bench.succeeds("restore");
        assertHas(bench, wanted);
      }),
    );
});

describe("a restore with little room", () => {
  for (const trouble of ["missing", "damaged"])
    it(
      `counts the room of a ${trouble} database that comes from an older backup`,
      onExt4((bench) => {
        bench.sql("$V/app.db", "CREATE TABLE t AS SELECT randomblob(8000000) AS a");
        bench.runAs(1000);
        bench.succeeds("save");
        bench.sh(trouble === "missing" ? "chmod 0 $V/app.db" : "truncate -s 8192 $V/app.db");
        bench.job("save");
        bench.lose();
        fillTo(bench, 80, "disk/other");
        const { free } = space(bench);
        bench.fails("fill", /not enough space: .* needs 8 MiB/);
        assert.ok(costs(bench).leastFree > free - 100);
        bench.sh("truncate -s -6M disk/other");
        bench.succeeds("fill");
        assert.equal(bench.sql("$V/app.db", "SELECT length(a) FROM t"), "8000000");
      }),
    );

  for (const [what, change, least, most] of [
    ["nothing for a renamed folder", "mv photos pictures", 0, 100],
    ["nothing for other owners", "chown -R 7 photos", 0, 100],
    ["only the old and the new contents of changed files", random("3M", "$V/film"), 6144, 6300],
  ] as const)
    it(
      `downloads ${what}, and can be undone`,
      onExt4((bench) => {
        // restic also reads small gaps between the blocks that it needs, so this file has its own packs.
        saved(bench, random("3M", "film"));
        const wanted = savedTree(bench, photos);
        bench.sh(`cd $V; ${change}`);
        fillTo(bench, 90, "disk/other");
        const before = tree(bench);
        const COPY = safetyCopyOf(bench.succeeds("restore")) ?? assert.fail("no safety copy");
        const { downloaded } = costs(bench);
        assert.ok(downloaded >= least && downloaded <= most, `${downloaded} kB`);
        assertHas(bench, wanted);
        bench.succeeds("restore", { COPY });
        assertHas(bench, before);
      }),
    );

  for (const [percent, file] of [
    [97, "disk/other"],
    [100, "$V/log"],
  ] as const)
    it(
      `succeeds on a disk that is ${percent} % full`,
      onExt4((bench) => {
        const wanted = savedTree(bench, "echo saved >file");
        bench.sh("echo live >$V/file");
        fillTo(bench, percent, file);
        bench.succeeds("restore");
        assertHas(bench, wanted);
      }),
    );

  for (const [what, change, reason] of [
    ["the backup", random("4M", "$V/file"), /is damaged, and the volume has its files back/],
    ["the safety copy", "mv $V/file $V/other; touch $V/other", /what is there cannot be read/],
  ] as const)
    it(
      `leaves the volume as it was if ${what} is damaged`,
      onExt4((bench) => {
        saved(bench, `echo same >same; ${random("4M", "file")}`);
        bench.sh(`for pack in $(find a -size +400k); do echo rot | dd of=$pack bs=1k seek=300 conv=notrunc; done
          ${change}`);
        fillTo(bench, 97, "disk/other");
        const before = tree(bench);
        bench.fails("restore", reason);
        assertHas(bench, before);
      }),
    );

  it(
    "ends when another program takes the disk's reserve",
    onExt4((bench) => {
      saved(bench, random("500k", "file"));
      const before = savedTree(bench, "rm file");
      const fill = `fallocate -l ${space(bench).free - 800}k disk/other`;
      const slowly = `exec ${bench.sh("command -v restic")} --limit-download 30 "$@"`;
      aroundRestic(bench, `case "$*" in *--sparse*) ${fill}; ${slowly} ;; esac`);
      bench.fails("restore", /the disk ran full/, { COPY: bench.snapshots()[0]?.id ?? "" });
      assertHas(bench, before);
      assert.ok(space(bench).free > 700);
    }),
  );
});

describe("what a restore has kept aside", () => {
  it(
    "is not in the way of a safety copy that has it too",
    onExt4((bench) => {
      const wanted = savedTree(bench, "echo saved >file");
      bench.sh("echo live >$V/file");
      bench.succeeds("restore");
      const COPY = safetyCopyOf(bench.succeeds("empty")) ?? assert.fail();
      bench.succeeds("restore", { COPY });
      bench.succeeds("restore", { COPY });
      assertHas(bench, wanted);
      assert.equal(bench.sh("find $V/.before-restore-* -name file -exec cat {} +"), "live");
    }),
  );

  it(
    "does not block a volume in which an earlier release has got stuck on it",
    onExt4((bench) => {
      bench.sh(`cd $V; mkdir -p {.,.restoring/moving}/.before-restore-1 .restoring/old
        echo 1 >.before-restore-1/file; cd .restoring/moving; echo 2 >.before-restore-1/file; echo 3 >file`);
      bench.succeeds("fill");
      assert.equal(bench.sh("sort $V/.before-restore-*/file $V/file"), "1\n2\n3");
      assert.ok(bench.starts());
    }),
  );

  it(
    "has empty folders, and changed owners, modes and times",
    onExt4((bench) => {
      const wanted = savedTree(bench, "mkdir d e; echo 1 | tee owner mode time d/same e/same");
      bench.sh(`cd $V; git init -q --bare new.git; chown 7:8 owner; chmod 4700 mode
        touch -d @5 time d; chmod 500 d`);
      const before = tree(bench);
      bench.succeeds("restore");
      assertHas(bench, wanted);
      bench.sh("git --git-dir $V/.before-restore-*/new.git fsck");
      assert.equal(bench.sh("find $V/.before-restore-* -name same -o -name e"), "");
      bench.sh("cp -a $V/.before-restore-*/. $V");
      assertHas(bench, before);
    }),
  );
});

describe("a download that was killed", () => {
  it(
    "is continued for a file whose time is 0",
    onExt4((bench) => {
      const wanted = savedTree(bench, `${random("2M", "file")}; touch -d @0 file`);
      bench.lose();
      killAtDownload(bench, "fill", "after");
      bench.sh(`cd $V/.restoring/fetched/config; echo lost | dd of=file conv=notrunc
        touch -d @0 file`);
      bench.succeeds("fill");
      assertHas(bench, wanted);
    }),
  );
});

describe("a volume with 300,000 hard links", () => {
  it(
    "is measured within seconds, with each file once",
    on((bench) => {
      bench.sh(`cd $V; mkdir one; (cd one; seq 300000 | xargs touch; ${random("1M", "1")})
        cp -al one two`);
      const SCRIPT = "ulimit -t 8; . container/room.sh; kilobytes_in $V";
      assert.equal(bench.sh('PATH=$PWD/tools sh -ec "$SCRIPT"', { SCRIPT }), "1024");
    }),
  );
});

describe("a volume that is emptied", () => {
  it(
    "gets its newest backup after a kill, if what it had no longer fits",
    onExt4((bench) => {
      const wanted = savedTree(bench, "echo saved >file");
      fillTo(bench, 50);
      const KILL = "#!/bin/sh\n[ -e $V/log ] || kill -9 0";
      bench.sh('rm tools/sync; echo "$KILL" >tools/sync; chmod 755 tools/sync', { KILL });
      // With a step to be killed at, the job takes its programs from the PATH.
      assert.ok(bench.job("empty", {}, 1000).isKilled);
      bench.sh("ln -sf /bin/sync tools/sync");
      fillTo(bench, 70, "disk/other");
      assert.equal(bench.succeeds("fill").result, "restored");
      assertHas(bench, wanted);
    }),
  );

  it(
    "is not blocked by a folder that its job may not delete",
    onExt4((bench) => {
      bench.runAs(1000);
      bench.sh("mkdir $V/of-root; echo data >$V/of-root/file");
      bench.succeeds("empty");
      assert.deepEqual([bench.sh("ls $V"), bench.starts("", "new 1")], ["", true]);
    }),
  );
});

describe("the checkpoint of a volume that moves", () => {
  it(
    "is as large as a regular backup reports, although that leaves the caches out",
    onExt4((bench) => {
      bench.sh(`cd $V; mkdir cache; ${random("2M", "cache/file")}
        echo 'Signature: 8a477f597d28d172789f06886806bc55' >cache/CACHEDIR.TAG`);
      bench.succeeds("save");
      assert.equal(bench.sh("jq '.bytes / 1048576 | round' tmp/result"), "2");
    }),
  );

  it(
    "has its caches, and is restored over its draft",
    onExt4((bench) => {
      bench.sh(`cd $V; mkdir cache; ${random("2M", "cache/file")}
        echo 'Signature: 8a477f597d28d172789f06886806bc55' >cache/CACHEDIR.TAG`);
      const more = { WITH_CACHES: "yes" };
      const { generation = 0 } = bench.succeeds("checkpoint", more);
      checkpoint(bench, "echo last >entries", more);
      const wanted = tree(bench);
      bench.lose();
      bench.succeeds("restore", { TAG: "notes+draft", COPY: `@${generation}` });
      bench.succeeds("restore");
      assertHas(bench, wanted);
      assert.ok(costs(bench).downloaded < 100);
    }),
  );
});
