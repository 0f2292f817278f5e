// The steps of the backup jobs against plain restic, with the same limits, on this machine's disk.
// Usage: npm run benchmark:backups [-- large|many|changed [GIGABYTES]]
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { memoryLimit, resticLimits } from "../../components/backup/renderPod";
import { runMain } from "../../operations/lib/terminal";
import { withFolder } from "../support/folders";
import { installJobPrograms, jobsPrefix } from "../tiers/backups/programs";
import { projectDirectory } from "../../operations/lib/ownPackage";

const scripts = join(projectDirectory, "components/backup/container");
const save = `python3 ${scripts}/databases.py copy $BACKUP; ACTION=save sh ${scripts}/restic.sh`;
const fill = `ACTION=fill sh ${scripts}/restic.sh`;
const lose = "rm -rf backup cache; mkdir -p backup/config; sync";

/** Runs its argument, and prints the most memory that one of its processes had, in MiB. */
const measuring = `import resource, subprocess, sys
subprocess.run(["bash", "--norc", "-ec", sys.argv[1]], check=True, stdout=subprocess.DEVNULL)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024)`;

type Run = (command: string) => { seconds: number; mebibytes: number };

const median = (rounds: number[][], column: number) =>
  rounds.map((round) => round[column] ?? NaN).sort((a, b) => a - b)[1] ?? NaN;

function compare(what: string, own: number, plain: number): void {
  console.log(
    `${what}: ${own.toFixed(1)} s, plain restic ${plain.toFixed(1)} s: ${(own / plain).toFixed(2)} times`,
  );
}

function large(run: Run): void {
  run(`${lose}; for n in {1..500}; do head -c 4000000 /dev/urandom >backup/config/$n; done`);
  const ways = [
    [
      "restic backup $BACKUP/config",
      "restic restore latest:$BACKUP/config --target backup/config; sync -f backup",
    ],
    [save, fill],
  ] as const;
  const rounds = [1, 2, 3].map(() =>
    ways.flatMap(([there, back]) => {
      run("rm -rf repository cache; restic init; sync");
      const backup = run(there).seconds;
      run(lose);
      return [backup, run(back).seconds];
    }),
  );
  for (const [column, name] of ["backup", "restore"].entries())
    compare(`${name} of 2 GB`, median(rounds, column + 2), median(rounds, column));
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
    const run: Run = (command) => {
      const began = performance.now();
      const mebibytes = Number(
        execFileSync("python3", ["-c", measuring, command], { cwd, env, encoding: "utf8" }),
      );
      return { seconds: (performance.now() - began) / 1000, mebibytes };
    };
    run("echo example >password; : >former");
    for (const [name, measure] of Object.entries({ large, changed, many }))
      if (name === (only ?? name)) measure(run, Number(gigabytes));
  }),
);
