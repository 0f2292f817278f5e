import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { evenSample } from "./evenSample";
import type { Bench } from "./bench";
import { costs, fillTo, onExt4, safetyCopyOf, space, tree } from "./smallDisk";

/** What an app does in its volume; `$N` is a digit. */
const changes = {
  rewrite: "mkdir -p photos; head -c 900k /dev/urandom >photos/$N",
  large: "head -c 3M /dev/urandom >large; touch -d @0 large",
  delete: "rm -rf photos/$N large",
  rename: "[ ! -d photos ] || { rm -rf album; mv photos album; }",
  mode: "find . -path './[ap]*' -type f -exec chmod 6$N$N {} +",
  owner: "find . -path './[ap]*' -exec chown -h 10$N {} +",
  folders: "mkdir -p repo/refs/$N 'read only'; echo $N >'read only/'$N; chmod 555 'read only'",
  links: "echo $N >first; ln -f first second; ln -sfn photos/$N link",
  type: "if [ -d thing ]; then rm -r thing; echo $N >thing; else rm -f thing; mkdir thing; fi",
  names: "echo $N | tee $'a\\nb' $'\\xe9' ' [x]* ' ./-rf",
};

const step = fc.record({
  changed: fc.subarray(Object.values(changes), { maxLength: 4 }),
  digit: fc.nat(5),
  action: fc.constantFrom("save", "restore", "restore", "restore", "empty", "undo", "undo"),
  killAt: fc.option(fc.integer({ min: 1, max: 45 }), { freq: 2, nil: undefined }),
  /** Unset, the job meets what a killed one has left. */
  startsFirst: fc.boolean(),
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

interface State {
  readonly files: string[];
  readonly kilobytes: number;
}

/** Room for a restore's own folders and for rounding, in kilobytes. */
const slack = 200;

/** One volume, and what the test knows of it. */
class Story {
  /** How many restores have succeeded. */
  restored = 0;
  private readonly backups = new Map<string, State>();
  private readonly safetyCopies = new Map<string, State>();
  /** What the app may find when it starts. */
  private allowed: string[][] = [];
  /** What the disk had free when the app last ran. */
  private firstFree = 0;

  constructor(
    private readonly bench: Bench,
    private readonly percent: number,
  ) {
    for (const N of ["0", "1", "2"]) this.change([changes.rewrite, changes.folders], N);
    this.save();
    fillTo(bench, 40, "disk/other");
  }

  take({ changed, digit, action, killAt, startsFirst }: Step): void {
    const { bench } = this;
    if (startsFirst || action === "save" || bench.starts()) {
      this.start();
      // The log is rotated, so that the app can write.
      bench.sh("rm -f $V/log $V/.before-restore-*/log");
      if (space(bench).free > 4500) this.change(changed, String(digit));
      if (action !== "save") fillTo(bench, this.percent);
      [this.allowed, this.firstFree] = [[tree(bench)], space(bench).free];
    }
    const backup = [...this.backups][digit % this.backups.size] ?? assert.fail();
    if (action === "save") this.save();
    else if (action === "empty") this.replace("empty", ["", { files: [], kilobytes: 0 }], killAt);
    else if (action === "restore") this.replace("restore", backup, killAt);
    else this.replace("restore", [...this.safetyCopies].at(-1) ?? backup, killAt);
  }

  /** The app starts, with the restorer's help if need be. */
  start(): void {
    const { bench } = this;
    if (!bench.starts("", "new 1")) {
      const { result } = bench.succeeds("fill");
      if (result === "restored") this.allowed.push([...this.backups.values()].at(-1)?.files ?? []);
    }
    assert.ok(bench.starts("", "new 1"));
    const files = tree(bench);
    if (!this.allowed.some((one) => isDeepStrictEqual(one, files)))
      assert.deepEqual(files, this.allowed[0]);
  }

  private change(commands: readonly string[], N: string): void {
    const owner = '[ -z "$JOB_USER" ] || chown -hR $JOB_USER:$JOB_USER .';
    this.bench.sh(["cd $V; echo $N >>diary; touch log", ...commands, owner].join("\n"), { N });
  }

  private kilobytes(options = ""): number {
    return parseInt(this.bench.sh(`du -sk ${options} $V`));
  }

  private save(): void {
    const { generation = 0 } = this.bench.succeeds("save");
    const files = tree(this.bench);
    const kilobytes = this.kilobytes("--exclude '.before-restore-*'");
    this.backups.set(`@${generation}`, { files, kilobytes });
    this.allowed = [files];
  }

  private replace(action: string, [COPY, wanted]: [string, State], killAt?: number): void {
    const { bench } = this;
    const [{ size, free }, wasWhole] = [space(bench), bench.starts()];
    const before = { files: tree(bench), kilobytes: this.kilobytes() };
    const asides = bench.sh("ls -A $V");
    const outcome = bench.job(action, { COPY }, killAt);
    const { downloaded, leastFree } = costs(bench);
    const least = Math.min(size / 20, Math.min(free, this.firstFree) / 2);
    assert.ok(leastFree >= least, `only ${leastFree} kB were left`);
    const copy = safetyCopyOf(outcome);
    // A job may be killed after it has read its safety copy back, and before it names it.
    const readBack = copy !== undefined || outcome.isKilled ? before.kilobytes : 0;
    // restic also reads gaps of up to 1 MiB between the blocks that it needs.
    const most = wanted.kilobytes + readBack + 2048;
    assert.ok(downloaded <= most, `${downloaded} kB were downloaded`);
    if (copy && wasWhole) this.safetyCopies.set(copy, before);
    if (outcome.isKilled) {
      this.allowed.push(wanted.files);
    } else if (outcome.result === "failed") {
      assert.match(outcome.log, /not enough space/);
      assert.ok(wanted.kilobytes + slack > free + before.kilobytes - size / 20, outcome.log);
    } else {
      assert.deepEqual(tree(bench), wanted.files);
      assert.ok(bench.starts("", "new 1"));
      if (wasWhole && !copy) this.assertKept(before.files, asides);
      this.allowed = [wanted.files];
      this.restored += Number(action === "restore");
    }
  }

  /** All that was there is still there, or in the new folder beside it. */
  private assertKept(before: readonly string[], earlier: string): void {
    const names = this.bench.sh("ls -A $V").split("\n");
    const aside = names.find((one) => one.startsWith(".before-") && !earlier.includes(one));
    const kept = aside ? tree(this.bench, aside).map((one) => one.replace(`${aside}/`, "")) : [];
    // A folder keeps its time to the second, and a file may lose its other names.
    const plain = (line: string) => line.replace(/\d{9}",false]$|"\d+ (?=\w{32})/, "");
    const all = new Set([...tree(this.bench), ...kept].map(plain));
    assert.deepEqual(
      before.filter((line) => !all.has(plain(line))),
      [],
    );
  }
}

describe("sequences of saves, restores, emptyings, undos and kills on a small ext4", () => {
  const levels = [60, 85, 94, 98, 100];
  for (const seed of process.env["BRAMBLE_SEED"]?.split(",").map(Number) ?? [1, 2, 3, 4, 5]) {
    const [percent = 0, user] = [levels[seed % levels.length], seed % 2 ? 0 : 1000];
    it(
      `leave whole trees and free space, ${percent} % full, as user ${user}, seed ${seed}`,
      onExt4(async (bench) => {
        if (user !== 0) bench.runAs(user);
        const story = new Story(bench, percent);
        const steps = await evenSample(step, seed, 20);
        for (const [index, one] of steps.entries()) {
          try {
            story.take(one);
          } catch (error) {
            console.log(steps.slice(Math.max(0, index - 2), index + 1), bench.sh("ls -lA $V"));
            throw error;
          }
        }
        story.start();
        assert.ok(story.restored > 0);
      }),
    );
  }
});
