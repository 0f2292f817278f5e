import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { type Bench, on, saved, sftpServer } from "./bench";

/**
 * Puts the keeper on ext4 behind OpenSSH's SFTP server. The stand-in for ssh cuts its power at the
 * rename or removal with the number `CUT_AT`.
 */
function onExt4(bench: Bench, loss: "data" | "journal") {
  const cut = `#!/bin/bash
cd ${bench.root}; : >off; sleep 600 & victim=$!
bash ${join(projectDirectory, "lab/hosts/cut.sh")} $victim ${loss} $PWD/a:$PWD/disk &
wait $victim; xargs kill -9 <servers; : >servers`;
  const ssh = `#!/bin/bash
cd ${bench.root}; [ ! -e off ] || exit 255
echo $$ >>servers
exec ${sftpServer} -e -l INFO 2> >(exec >/dev/null 2>&1; while read -r verb _; do
  case $verb in *rename | remove) echo >>steps; [ $(wc -l <steps) != "$CUT_AT" ] || { echo >switch; read <switched; } ;; esac
done)`;
  writeFileSync(bench.path("cut"), cut, { mode: 0o755 });
  writeFileSync(bench.path("tools/ssh"), ssh, { mode: 0o755 });
  bench.sh("mkfifo switch switched; mkfs.ext4 -qd a disk 48M; cp disk first; mount -o loop disk a");
  bench.environment["RESTIC_REPOSITORY"] = `sftp:keeper:${bench.repository("a")}`;

  /** Runs a job on the disk as it was at first. Returns whether the job ended before the cut. */
  return (step: number, job: (more: Record<string, string>) => unknown): boolean => {
    // The job has no right to shut a file system down.
    bench.sh(`umount a; cp first disk; mount -o loop disk a; : >steps; : >servers
      (read <switch; ./cut || true; : 3<>switched; : >done) >/dev/null 2>&1 &`);
    job({ CUT_AT: String(step), PATIENCE_SECONDS: "1" });
    const hasEnded = !existsSync(bench.path("off"));
    bench.sh(`echo 1<>switch; timeout 60 sh -c 'until [ -e done ] && umount a; do sleep 0.1; done'
      rm off done; mount -o loop disk a`);
    return hasEnded;
  };
}

function restored(bench: Bench): string {
  bench.sh(`restic -r ${bench.repository("a")} --no-lock --no-cache check --read-data`);
  bench.lose();
  assert.deepEqual(bench.succeeds("fill").notes, []);
  return bench.sh("cat $V/word");
}

const photo = "head -c 300k /dev/urandom";

describe("a server behind SSH that loses power", () => {
  for (const loss of ["data", "journal"] as const)
    it(
      `has a new repository and the backup that it has confirmed, without its ${loss}`,
      on((bench) => {
        bench.sh("rm -r $RESTIC_REPOSITORY");
        onExt4(bench, loss)(0, () => {
          bench.succeeds("prove");
          saved(bench, `${photo} >photo; echo first >word`);
        });
        assert.equal(restored(bench), "first");
      }),
    );

  it(
    "has a whole backup after each step of the next one",
    on((bench) => {
      saved(bench, "echo first >word");
      const cutAt = onExt4(bench, "data");
      const words = [];
      for (let step = 1, hasEnded = false; !hasEnded; step++) {
        bench.sh(`${photo} >$V/photo; echo second >$V/word`);
        hasEnded = cutAt(step, (more) => bench.job("save", more));
        words.push(restored(bench));
      }
      assert.deepEqual([words[0], words.at(-1)], ["first", "second"]);
    }),
  );

  it(
    "keeps the data that a pruning moves to other files, after each step",
    on((bench) => {
      saved(bench, `${photo} >kept; ${photo} >deleted`);
      // Both backups may have the same second as their time, so only its ID tells the first one.
      const first = bench.snapshots()[0]?.id ?? assert.fail("no backup");
      saved(bench, "rm deleted; echo second >word");
      bench.sh(`restic forget ${first}`);
      const packs = () => bench.sh("find a -path '*/data/*' -size +500k");
      assert.notEqual(packs(), "");
      const cutAt = onExt4(bench, "data");
      for (let step = 1, hasEnded = false; !hasEnded; step++) {
        hasEnded = cutAt(step, (more) => bench.job("verify", { ...more, KEEP: "1 0 0" }));
        assert.equal(restored(bench), "second");
      }
      assert.equal(packs(), "");
    }),
  );
});

const rename = (name: string) => String.raw`printf '\0\0\0\17\22\0\0\0\1\0\0\0\1${name}\0\0\0\1z'`;

describe("a server behind SSH that cannot open a file that it has taken", () => {
  it(
    "does not give the file its name",
    on((bench) => {
      const log = bench.sh(`touch x
        ${rename("x")} | busybox ash container/fsync.sh ${sftpServer} -P open 2>&1 >passed || true`);
      assert.match(log, /cannot put the backup on its disk/);
      assert.equal(bench.sh("wc -c <passed"), "0");
    }),
  );
});

describe("a server behind SSH that ends idle connections", () => {
  it(
    "still syncs the files that follow",
    on((bench) => {
      const log = bench.sh(`touch x y passed
        { ${rename("x")}; timeout 30 sh -c 'until [ -s passed ]; do sleep 0.1; done'; kill -9 $(<pid); ${rename("y")}; } |
          busybox ash container/fsync.sh sh -c 'echo $$ >pid; exec ${sftpServer} -e -l VERBOSE' 2>&1 >passed`);
      assert.match(log, /fsync ".*x"[^]*fsync ".*y"/);
      assert.equal(bench.sh("wc -c <passed"), "38");
    }),
  );
});
