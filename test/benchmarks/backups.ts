// The steps of the backup jobs against plain restic, with the same limits. `large` needs root for its sshd.
// Usage: npm run benchmark:backups [-- large|many|changed [GIGABYTES]]
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { memoryLimit, resticLimits } from "../../components/backup/renderPod";
import { shellQuote } from "../../components/remote/render";
import { runMain } from "../../operations/lib/terminal";
import { withFolder } from "../support/folders";
import { installJobPrograms, jobsPrefix } from "../tiers/backups/programs";
import { sshdCommands } from "../tiers/backups/sshd";
import { freePort } from "../../operations/apps/podCommands";
import { projectDirectory } from "../../operations/lib/ownPackage";

const scripts = join(projectDirectory, "components/backup/container");
const save = `python3 ${scripts}/databases.py copy $BACKUP; ACTION=save sh ${scripts}/restic.sh`;
const fill = `ACTION=fill sh ${scripts}/restic.sh`;
const lose = "rm -rf backup cache; mkdir -p backup/config; sync";

const measuring = join(__dirname, "measure.py");

/** Wall time, CPU time, and the most memory that one process had. */
type Cost = Record<"seconds" | "cpu" | "mebibytes", number>;

type Run = (command: string) => Cost;

const median = (rounds: number[][], column: number) =>
  rounds.map((round) => round[column] ?? NaN).sort((a, b) => a - b)[1] ?? NaN;

function compare(what: string, own: number, plain: number): void {
  console.log(
    `${what}: ${own.toFixed(1)} s, plain restic ${plain.toFixed(1)} s: ${(own / plain).toFixed(2)} times`,
  );
}

const times = ["CPU time", "CPU time of the client", "CPU time of the server", "wall time"];

/** Sets up a keeper. Its sshd starts anew for each command, of which the result has the `times`. */
async function keeper(run: Run, folder: string): Promise<(command: string) => number[]> {
  const port = await freePort();
  const { prepare, start } = sshdCommands(jobsPrefix, port, "LogLevel QUIET");
  run(`mkdir tools; busybox --install -s tools; ${prepare}
    echo 'restrict,command="internal-sftp"' "$(cat user.pub)" >allowed`);
  const costOf = (side: string) => JSON.parse(readFileSync(join(folder, side), "utf8")) as Cost;
  return (command) => {
    const client = `export PATH=$PWD/tools:$PATH RESERVE_PERCENT=1
      export RESTIC_REPOSITORY=sftp:127.0.0.1:$RESTIC_REPOSITORY; ${command}`;
    // The server runs until its input ends.
    run(`set -o pipefail; {
      timeout 20 bash -c 'until : </dev/tcp/127.0.0.1/${port}; do sleep 0.1; done' 2>/dev/null
      python3 ${measuring} ${shellQuote(client)} >client
    } | python3 ${measuring} ${shellQuote(`${start} & cat`)} >server`);
    const [{ cpu, seconds }, server] = [costOf("client"), costOf("server")];
    return [cpu + server.cpu, cpu, server.cpu, seconds];
  };
}

/** A first backup to one keeper, and its restore onto an empty volume. */
async function large(run: Run, gigabytes: number, folder: string): Promise<void> {
  const withKeeper = await keeper(run, folder);
  // restic times its key derivation when it makes a repository, so all rounds share one key.
  run(`${lose}; restic init --repo blank
    for n in {1..${Math.ceil(gigabytes * 250)}}; do head -c 4000000 /dev/urandom >backup/config/$n; done
    cksum backup/config/* >sums`);
  const thereAndBack = (there: string, back: string) => {
    run("rm -rf repository cache; cp -a blank repository; sync");
    const backup = withKeeper(there);
    run(lose);
    const restore = withKeeper(back);
    run("cksum backup/config/* | cmp - sums");
    return { backup, restore };
  };
  const rounds = [1, 2, 3].map(() => ({
    plain: thereAndBack(
      "restic backup $BACKUP/config",
      "restic restore latest:$BACKUP/config --target backup/config; sync -f backup",
    ),
    own: thereAndBack(save, fill),
  }));
  for (const step of ["backup", "restore"] as const) {
    const own = rounds.map((round) => round.own[step]);
    const plain = rounds.map((round) => round.plain[step]);
    for (const [column, time] of times.entries())
      compare(`${step} of ${gigabytes} GB, ${time}`, median(own, column), median(plain, column));
  }
}

/** A restore onto a volume of which 20 MB have changed. */
function changed(run: Run, gigabytes: number): void {
  run(`${lose}; rm -rf repository; restic init
    head -c ${gigabytes}000000000 /dev/zero | openssl enc -aes-128-ctr -K 1 -iv 1 2>/dev/null | split -d -a 5 -b 4000000 - backup/config/
    ${save}`);
  const change = `rm -rf cache backup/config/.before-restore-*
    for n in {1..5}; do head -c 4000000 /dev/urandom >backup/config/0000$n; done; sync`;
  const ways = [
    "restic restore --host home latest:$BACKUP/config --target backup/config --delete; sync -f backup",
    `ACTION=restore COPY=latest sh ${scripts}/restic.sh`,
  ];
  const rounds = [1, 2, 3].map(() =>
    ways.map((way) => {
      run(change);
      return run(way).seconds;
    }),
  );
  compare(`restore of 20 MB in ${gigabytes} GB`, median(rounds, 1), median(rounds, 0));
  run('echo "extra room: $(du -sB 1000000 backup/config/.before-restore-* | cut -f 1) MB" >&2');
}

function many(run: Run): void {
  run(
    `${lose}; rm -rf repository; restic init; cd backup/config; for d in {1..1000}; do mkdir $d; for n in {1..1000}; do echo $d $n >$d/$n; done; done`,
  );
  const backup = run(save);
  run(lose);
  const restore = run(fill);
  run("[ $(find backup/config -mindepth 2 -type f | wc -l) = 1000000 ]");
  for (const [name, { seconds, mebibytes }] of Object.entries({ backup, restore })) {
    console.log(
      `${name} of a million files: ${seconds.toFixed(0)} s, ${mebibytes} MiB of ${memoryLimit}`,
    );
  }
}

runMain(([only, gigabytes = "2"]) =>
  withFolder(async (cwd) => {
    await installJobPrograms();
    const paths = {
      BACKUP: "backup",
      RESULT_FILE: "result",
      RESTIC_REPOSITORY: "repository",
      RESTIC_PASSWORD_FILE: "password",
      RESTIC_CACHE_DIR: "cache",
      TMPDIR: "",
    };
    const env = {
      ...Object.fromEntries(Object.entries(paths).map(([name, path]) => [name, join(cwd, path)])),
      ...resticLimits,
      PATH: `${jobsPrefix}/bin:${process.env["PATH"] ?? ""}`,
      CLUSTER: "home",
      STACK: "home",
      KIND: "volume",
      TAG: "notes",
    };
    const run: Run = (command) =>
      JSON.parse(
        execFileSync("python3", [measuring, command], { cwd, env, encoding: "utf8" }),
      ) as Cost;
    run("echo example >password; : >former");
    for (const [name, measure] of Object.entries({ large, changed, many }))
      if (name === (only ?? name)) await measure(run, Number(gigabytes), cwd);
  }),
);
