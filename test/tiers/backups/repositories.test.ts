import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { freePort } from "../../../operations/apps/podCommands";
import { eventually } from "../support/eventually";
import { type Bench, on, sftpServer } from "./bench";
import { sshdCommands } from "./sshd";
import { projectDirectory } from "../../../operations/lib/ownPackage";

function save(bench: Bench, word: string, more = {}) {
  bench.sh(`echo ${word} >$V/file`);
  return bench.job("save", more);
}

function filled(bench: Bench): string {
  bench.lose();
  bench.succeeds("fill");
  return bench.sh("cat $V/file");
}

const byHand = (bench: Bench, tags: string, when = "now") =>
  bench.sh(
    `restic backup --host home --tag ${tags} --time "$(date -d '${when}' '+%F %T')" $V $BACKUP/databases`,
  );

const KEEP = "1 0 0";

describe("two keepers", () => {
  it(
    "give the newest backup of each app, whichever was away",
    on((bench) => {
      bench.useBoth();
      save(bench, "first");
      bench.away("a");
      assert.match(
        save(bench, "second").notes.join(),
        /^saved, but not everywhere: .*a\/app-configs/,
      );
      assert.equal(filled(bench), "second");
      bench.succeeds("safety");
      bench.back("a");
      save(bench, "other", { TAG: "other" });
      assert.equal(filled(bench), "second");
    }),
  );

  it(
    "get the history back after a rebuild",
    on((bench) => {
      bench.useBoth();
      save(bench, "first");
      save(bench, "other", { TAG: "other" });
      bench.sh("rm -r a/app-configs");
      bench.succeeds("sync");
      bench.succeeds("sync");
      assert.equal(bench.snapshots("a").length, 2);
      bench.away("b");
      assert.equal(filled(bench), "first");
    }),
  );

  it(
    "tell a repository that is missing from one that is away",
    on((bench) => {
      bench.useBoth();
      bench.sh("rm -r a/app-configs");
      bench.away("b");
      assert.match(
        bench.succeeds("list").log,
        /^\{"newest":\{\},"states":\["missing","away"\],"problem":".*not a directory/,
      );
    }),
  );
});

describe("a repository", () => {
  it(
    "keeps all of the last 7 days, and all that another stack wrote",
    on((bench) => {
      save(bench, "now");
      for (const tags of [
        "notes,format=3,stack=home",
        "notes-before-restore,format=3,stack=home",
        "notes,format=3,stack=other",
      ]) {
        for (const hours of [1, 160, 161, 400, 401]) byHand(bench, tags, `${hours} hours ago`);
      }
      bench.succeeds("verify", { KEEP });
      const count = (tag: string, stack: string) =>
        bench.snapshots().filter(({ tags }) => tags[0] === tag && tags.includes(`stack=${stack}`))
          .length;
      assert.deepEqual(
        [count("notes", "home"), count("notes-before-restore", "home"), count("notes", "other")],
        [4, 3, 5],
      );
      save(bench, "theirs", { STACK: "other" });
      assert.equal(filled(bench), "now");
    }),
  );

  it(
    "gives the last backup, and does not prune it, when the clock has gone back",
    on((bench) => {
      save(bench, "ahead", { CLOCK: "9 years" });
      for (const word of ["right", "wrong", "last"])
        save(bench, word, { CLOCK: word === "right" ? "now" : "2001-02-03 04:05:06" });
      byHand(bench, "notes,format=3,stack=home", "2000-01-01");
      bench.succeeds("verify", { KEEP });
      assert.ok(bench.snapshots().length < 5);
      assert.equal(filled(bench), "last");
    }),
  );

  it(
    "in a former bucket is asked with that bucket's keys",
    on((bench) => {
      bench.sh(`echo s3:old dns north old-id old-key >buckets
        printf '#!/bin/sh\\necho $RESTIC_REPOSITORY $2 $AWS_DEFAULT_REGION $AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY >>asked; exit 10' >tools/restic
        chmod 755 tools/restic`);
      const keys = {
        AWS_DEFAULT_REGION: "south",
        AWS_ACCESS_KEY_ID: "id",
        AWS_SECRET_ACCESS_KEY: "key",
      };
      bench.succeeds("list", {
        RESTIC_REPOSITORY: "s3:new",
        BUCKET_LOOKUP: "path",
        FORMER: "s3:old",
        ...keys,
      });
      assert.equal(
        bench.sh("cat asked"),
        "s3:new s3.bucket-lookup=path south id key\ns3:old s3.bucket-lookup=dns north old-id old-key",
      );
    }),
  );

  it(
    "is not touched with another password",
    on((bench) => {
      save(bench, "data");
      const state = () => bench.sh("find a -type f | sort");
      const before = state();
      bench.sh("echo another >password");
      for (const action of ["save", "sync", "restore", "verify"])
        bench.fails(
          action,
          /another password: set that one \(pulumi config set --secret appBackupPassword\)/,
          { KEEP },
        );
      assert.equal(state(), before);
    }),
  );

  it(
    "is read on a full disk, and past the lock of a killed check",
    on((bench) => {
      save(bench, "data");
      bench.sh(
        'restic check & until ls $RESTIC_REPOSITORY/locks | grep -Eqx "\\w{64}"; do :; done; kill -9 $!; ! cat /dev/zero >a/filler',
      );
      assert.equal(filled(bench), "data");
    }),
  );

  it(
    "gets a safety copy past a stale lock, and names a fresh one",
    on(async (bench) => {
      save(bench, "data");
      const { root: cwd, environment: env } = bench;
      const check = spawn("restic", ["check"], { cwd, env, stdio: "ignore" });
      bench.sh(
        `until ls $RESTIC_REPOSITORY/locks | grep -Eqx "\\w{64}"; do :; done; kill -STOP ${check.pid ?? ""}`,
      );
      try {
        bench.fails("safety", /another job has locked it: try again/);
      } finally {
        check.kill("SIGKILL");
        await once(check, "exit");
      }
      assert.equal(bench.succeeds("safety").result, "saved");
      assert.equal(bench.succeeds("empty").result, "empty");
    }),
  );

  it(
    "leaves a share of a host's disk free, also when a backup is under way",
    on((bench) => {
      const RESERVE_PERCENT = "70";
      assert.equal(save(bench, "data", { RESERVE_PERCENT }).result, "saved");
      // As slow as a network.
      bench.sh(
        `head -c 30M /dev/urandom >$V/large; printf '#!/bin/sh\\nexec %s --limit-upload 2000 "$@"' $(command -v restic) >tools/restic; chmod +x tools/restic`,
      );
      bench.fails("save", /its disk has less than 70 % free/, {
        RESERVE_PERCENT,
        RESTIC_PACK_SIZE: "4",
      });
      assert.equal(bench.snapshots().length, 1);
      assert.equal(filled(bench), "data");
    }),
  );

  it(
    "gets its backup whenever an earlier watcher of its disk ends",
    on((bench) => {
      // The job's shell leads its session, and gets the signal of a child that ends all the time.
      const restic = `#!/bin/bash
read -r _ _ _ _ _ shell _ </proc/$$/stat
bash -c 'mkdir "$TMPDIR/signals" && while kill -CHLD "$0"; do :; done' "$shell" >/dev/null 2>&1 &
exec ${bench.sh("command -v restic")} "$@"`;
      writeFileSync(bench.path("tools/restic"), restic, { mode: 0o755 });
      bench.useBoth();
      for (const word of ["first", "second", "third"]) {
        const { result, log } = save(bench, word, { RESERVE_PERCENT: "10" });
        assert.equal(result, "saved", log);
      }
      assert.deepEqual([bench.snapshots("a").length, bench.snapshots("b").length], [3, 3]);
      assert.equal(filled(bench), "third");
      bench.succeeds("verify", { KEEP });
    }),
  );

  it(
    "takes a new password, also if that is interrupted, and loses the former one",
    on((bench) => {
      save(bench, "before");
      bench.sh("(echo unused; cat password) >former; echo new >password");
      assert.equal(filled(bench), "before");
      // After three tries of a password, and `key add`.
      assert.ok(bench.job("sync", {}, 4).isKilled);
      assert.equal(bench.sh("ls $RESTIC_REPOSITORY/keys | wc -l"), "2");
      bench.succeeds("sync");
      assert.equal(bench.sh(": >former; ls $RESTIC_REPOSITORY/keys | wc -l"), "1");
      assert.equal(filled(bench), "before");
    }),
  );

  it(
    "is tried after a new password, without any of restic's progress in the log",
    on((bench) => {
      save(bench, "before");
      bench.sh("cp password former; echo new >password");
      assert.match(
        bench.succeeds("verify", { KEEP }).log,
        /^notes: 1 file\(s\) of \S+ restored and compared\n$/,
      );
    }),
  );

  it(
    "does not claim that a former password is gone while the keys cannot be listed",
    on((bench) => {
      bench.sh(`echo unused >former
        printf '#!/bin/sh\\ncase "$*" in *"key list") exit 1 ;; esac\\nexec %s "$@"' "$(command -v restic)" >tools/restic
        chmod 755 tools/restic`);
      assert.match(bench.job("sync").log, /its keys cannot be listed/);
    }),
  );

  it(
    "is refused where a newer Bramble has written",
    on((bench) => {
      save(bench, "data");
      byHand(bench, "notes,format=4,stack=home", "1 minute");
      bench.fails("restore", /has format 4, and this Bramble reads up to 3: update Bramble/);
    }),
  );

  for (const [commit, folder] of [
    ["2ccd8a2", "components/ops/backups/container"],
    ["3d67fa1", "components/ops/container"],
  ] as const) {
    it(
      `opens as the scripts of commit ${commit} wrote it, and loses nothing of that`,
      on((bench) => {
        bench.sql("$V/app.db", "CREATE TABLE t AS SELECT 'row'");
        bench.sh(`git -C ${projectDirectory} archive ${commit}:${folder} | tar -x
        echo released >$V/file; : >backup/patterns
        python3 databases.py copy $V $BACKUP/databases $BACKUP/excluded
        sh app-configs.sh save notes home 7 4 6`);
        assert.equal(filled(bench), "released");
        assert.equal(bench.sql("$V/app.db", "SELECT * FROM t"), "row");
        save(bench, "today");
        bench.succeeds("verify", { KEEP });
        assert.equal(bench.snapshots().length, 2);
      }),
    );
  }
});

describe("a backup of a release with marks or generations", () => {
  for (const commit of ["16f079b", "6031f2a", "aac42e6"])
    it(
      `restores as the scripts of commit ${commit} wrote it, also one that lacks a file`,
      on((bench) => {
        const folder = bench.sh(
          `git -C ${projectDirectory} ls-tree -r --name-only ${commit} | sed -n 's,/restic.sh$,,p'`,
        );
        bench.sql("$V/app.db", "CREATE TABLE t AS SELECT 'row'");
        bench.sh(
          `mv container today; mkdir container; git -C ${projectDirectory} archive ${commit}:${folder} | tar -xC container`,
        );
        bench.runAs(1000);
        assert.equal(save(bench, "whole").result, "saved");
        bench.sh("echo ls >$V/.bash_history; chmod 600 $V/.bash_history; sleep 1");
        assert.equal(save(bench, "released").result, "failed");
        bench.sh("rm -r container; mv today container");
        bench.lose();
        assert.match(bench.succeeds("fill").notes.join(), /lacks files that could not be read/);
        assert.deepEqual(
          [bench.sh("cat $V/file"), bench.sql("$V/app.db", "SELECT * FROM t")],
          ["released", "row"],
        );
      }),
    );
});

describe("a keeper behind SSH", () => {
  const refused = "ssh: connect to host keeper port 22: Connection refused";

  /** A stand-in for ssh, which fails as OpenSSH does in the calls that match a pattern of the shell. */
  function behindSsh(bench: Bench, calls: string, why = refused) {
    const ssh = `#!/bin/sh
echo >>${bench.path("calls")}
case $(wc -l <${bench.path("calls")}) in
  ${calls}) echo "${why}" >&2 && exit 255 ;;
esac
exec ${sftpServer}`;
    writeFileSync(bench.path("tools/ssh"), ssh, { mode: 0o755 });
    return { RESTIC_REPOSITORY: `sftp:keeper:${bench.repository("a")}`, RESERVE_PERCENT: "10" };
  }

  it(
    "gets its backup although the network policies refuse a new pod at first",
    on((bench) => {
      // The list of backups, the free space, the backup and its syncs each have a connection.
      const { result, log } = save(bench, "first", behindSsh(bench, "1 | 2 | 4 | 6 | 8"));
      assert.equal(result, "saved", log);
      assert.equal(bench.sh("wc -l <calls"), "9");
      assert.equal(filled(bench), "first");
    }),
  );

  for (const way of ["SFTP", "NFS"])
    it(
      `has nothing left over ${way} of jobs that raced to make the repository, or were killed at it`,
      on((bench) => {
        const place = way === "SFTP" ? behindSsh(bench, "never") : {};
        // Another job is through while this one makes its own.
        const restic = `#!/bin/sh
${bench.sh("command -v restic")} "$@" || exit
case "$*" in *" init") mv ${bench.path("a/winner")} ${bench.repository("a")} ;; esac`;
        bench.sh("mv $RESTIC_REPOSITORY a/winner");
        writeFileSync(bench.path("tools/restic"), restic, { mode: 0o755 });
        bench.succeeds("prove", place);
        const { result, log } = save(bench, "first", place);
        assert.deepEqual([result, bench.sh("ls a/app-configs")], ["saved", "home"], log);
        bench.sh("restic -r $RESTIC_REPOSITORY.new-killed init; mkdir a/app-configs/other.new-1");
        bench.succeeds("verify", { ...place, KEEP });
        assert.equal(bench.sh("ls a/app-configs"), "home\nother.new-1");
        assert.equal(filled(bench), "first");
      }),
    );

  for (const way of ["SFTP", "NFS"])
    it(
      `takes no files over ${way} from a job that is still making the repository`,
      on((bench) => {
        const place = way === "SFTP" ? behindSsh(bench, "never") : {};
        bench.sh("mv $RESTIC_REPOSITORY $RESTIC_REPOSITORY.new-slower");
        bench.succeeds("prove", place);
        assert.equal(bench.sh("ls a/app-configs"), "home\nhome.new-slower");
      }),
    );

  it(
    "says why a NAS refuses, not what its banner or a warning says",
    on(async (bench) => {
      const [port, programs] = [await freePort(), bench.path("programs")];
      // As old as a NAS: it has no post-quantum key exchange.
      const settings = ["KexAlgorithms curve25519-sha256", "Banner $PWD/banner"];
      const { prepare, start } = sshdCommands(programs, port, ...settings);
      bench.sh(`echo 'Welcome to the NAS' >banner; ${prepare}`);
      const sshd = spawn("sh", ["-c", start], {
        cwd: bench.root,
        stdio: "ignore",
      });
      try {
        await eventually(() => bench.sh(`: </dev/tcp/127.0.0.1/${port}; echo up`), Boolean, 20);
        assert.match(bench.sh("! tools/ssh 127.0.0.1 true 2>&1"), /post-quantum[^]*Welcome/);
        const nas = { RESTIC_REPOSITORY: `sftp:127.0.0.1:${bench.repository("a")}` };
        bench.fails("save", /it cannot be read: [^\n]*Permission denied \(publickey/, nas);
        bench.sh("cp user.pub allowed");
        const { result, log } = save(bench, "first", nas);
        assert.equal(result, "saved", log);
        assert.doesNotMatch(log, /post-quantum|Welcome/);
      } finally {
        sshd.kill();
      }
    }),
  );

  it(
    "is named with the reason of ssh, also when restic has lost that line",
    on((bench) => {
      const restic = `#!/bin/bash
set -o pipefail
{ ${bench.sh("command -v restic")} "$@" 2>&1 >&3 | sed '/subprocess ssh/d' >&2; } 3>&1`;
      writeFileSync(bench.path("tools/restic"), restic, { mode: 0o755 });
      const dead = behindSsh(bench, "*", "ssh: connect to host keeper port 22: No route to host");
      bench.fails("save", /cannot be read: ssh: connect to .*: No route to host/, dead);
    }),
  );

  for (const [why, calls] of [
    [refused, "16"],
    ["ssh: connect to host keeper port 22: No route to host", "1"],
    // As Debian 13's sshd drops an address after failed logins.
    ["kex_exchange_identification: read: Connection reset by peer", "31"],
  ] as const)
    it(
      `is given up after ${calls} of "${why}"`,
      on((bench) => {
        bench.fails("save", new RegExp(`cannot be read: .*${why}`), behindSsh(bench, "*", why));
        assert.equal(bench.sh("wc -l <calls"), calls);
      }),
    );
});
