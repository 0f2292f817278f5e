import assert from "node:assert/strict";
import { type Bench, on, saved } from "./bench";

const photos = "mkdir photos; for n in 1 2 3 4; do head -c 2M /dev/urandom >photos/$n; done";
const keptAside = (bench: Bench) =>
  bench.sh("cd $V/.before-restore-2*; find . -type f ! -name .bramble | sort").split("\n");

/** The packs with contents. A test deletes them to show that they are not fetched. */
const largePacks = (bench: Bench) => bench.sh("find a -size +900k -printf '%p '");

describe("a restore onto a volume that has files", () => {
  for (const user of [0, 1000]) {
    it(
      `fetches and keeps aside only what differs, on a nearly full disk, as user ${user}`,
      on((bench) => {
        saved(bench, photos);
        const packs = largePacks(bench);
        bench.sh("cd $V; echo saved >file; echo gone >deleted; echo key >key; chmod 555 photos");
        if (user !== 0) bench.runAs(user);
        const wanted = saved(bench, ":");
        bench.sh(`rm ${packs}; cd $V; echo live >file; rm deleted; chmod 600 key
          mkdir -m 777 new; echo added >new/file`);
        bench.leave("$V", 1000);
        assert.doesNotMatch(bench.succeeds("restore").log, /is the backup|damaged/);
        assert.equal(bench.files(), wanted);
        assert.deepEqual(keptAside(bench), ["./file", "./key", "./new/file"]);
        assert.equal(bench.sh("find $V -type f -links +1"), "");
      }),
    );
  }

  it(
    "repairs a file that has gone bad with the same size and time",
    on((bench) => {
      const wanted = saved(bench, photos);
      bench.sh(`cp -p $V/photos/2 bad; echo rot | dd of=$V/photos/2 conv=notrunc
        touch -r bad $V/photos/2; cp $V/photos/2 bad`);
      bench.succeeds("restore");
      assert.equal(bench.files(), wanted);
      bench.sh("cmp bad $V/.before-restore-*/photos/2");
    }),
  );

  it(
    "copes with odd names, links, and names that have changed their type",
    on((bench) => {
      const names = `$'a\\nb' $'\\xe9' $'\\xef\\xbf\\xbd' ./-rf '[x]* ' one two`;
      const wanted = saved(
        bench,
        `for f in ${names} file first; do echo saved >"$f"; done; ln first second
        mkdir folder linked empty; echo saved | tee folder/x linked/x; ln -s file link`,
      );
      bench.sh(`cd $V; for f in $'a\\nb' $'\\xef\\xbf\\xbd' ./-rf; do echo live >"$f"; done
        ln -f one two; rm -r file folder link second; cp first second; mkdir file; echo live | tee file/x folder link
        mv linked ../../outside; ln -s $PWD/../../outside linked; echo live >linked/x`);
      bench.succeeds("restore");
      assert.equal(bench.files(), wanted);
      assert.equal(bench.sh("cd $V; stat -c %h one two first second"), "1\n1\n2\n2");
      const kept = `cd $V/.before-restore-*; sort -u $'a\\nb' $'\\xef\\xbf\\xbd' ./-rf file/x linked/x`;
      assert.equal(bench.sh(kept), "live");
    }),
  );
});

describe("a download that has failed", () => {
  for (const action of ["fill", "restore"]) {
    it(
      `changes nothing, and the next ${action} fetches only the rest`,
      on((bench) => {
        saved(bench, `${photos}; echo same >file`);
        const first = largePacks(bench);
        bench.sh(`restic forget ${bench.snapshots()[0]?.id ?? ""}`);
        const wanted = saved(bench, "head -c 1M /dev/urandom >photos/5");
        const second = largePacks(bench).replace(first, "");
        if (action === "fill") bench.lose();
        else bench.sh("rm $V/photos/*; chmod 600 $V/file");
        const before = bench.files();
        bench.sh(`mv ${second} pack`);
        assert.equal(bench.job(action).result, "failed");
        assert.equal(bench.starts(), action === "restore");
        if (action === "restore") assert.equal(bench.files(), before);
        bench.sh(`mv pack ${second}; rm ${first}`);
        bench.leave("$V", 2000);
        bench.succeeds(action);
        assert.equal(bench.files(), wanted);
        assert.doesNotMatch(bench.sh("ls -A $V"), /unfinished/);
      }),
    );
  }
});
