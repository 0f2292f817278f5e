// The steps of the backup jobs against plain restic, with the same limits, on this machine's disk.
// Usage: npm run benchmark:backups [-- large|many]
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
  const median = (column: number) =>
    rounds.map((round) => round[column] ?? NaN).sort((a, b) => a - b)[1] ?? NaN;
  for (const [column, name] of ["backup", "restore"].entries()) {
    const [plain, own] = [median(column), median(column + 2)];
    console.log(
      `${name} of 2 GB: ${own.toFixed(1)} s, plain restic ${plain.toFixed(1)} s: ${(own / plain).toFixed(2)} times`,
    );
  }
}

function many(run: Run): void {
  run(
    `${lose}; rm -rf repository; cd backup/config; for d in {1..1000}; do mkdir $d; for n in {1..1000}; do echo $d $n >$d/$n; done; done`,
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

runMain(([only]) =>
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
    if (only !== "many") large(run);
    if (only !== "large") many(run);
  }),
);
