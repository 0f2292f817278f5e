import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as fc from "fast-check";
import { evenSample } from "./evenSample";
import { type Bench, on } from "./bench";

const keeper = fc.constantFrom("a", "b");

/** One day of an app: it writes, is backed up, and may lose its volume; each with something wrong. */
const day = fc.record({
  writes: fc.array(
    fc.record({ name: fc.constantFrom("a", "b c", "d/e", ".f"), kilobytes: fc.nat(300) }),
    { minLength: 1, maxLength: 3 },
  ),
  keeper,
  trouble: fc.constantFrom("none", "none", "away", "full", "killed", "killed", "rebuilt"),
  prunes: fc.boolean(),
  loss: fc.constantFrom("none", "plain", "away", "full", "killed"),
  absent: keeper,
  killAt: fc.integer({ min: 1, max: 14 }),
});

type Day = typeof day extends fc.Arbitrary<infer T> ? T : never;

/** Runs a backup, and returns whether it was acknowledged. */
function backUp(bench: Bench, { keeper: name, trouble, killAt, prunes }: Day): boolean {
  if (trouble === "away") bench.away(name);
  if (trouble === "full") bench.leave(name, 0);
  if (trouble === "rebuilt") bench.sh(`rm -r ${name}/app-configs`);
  const { result, log } = bench.job(
    "save",
    { RESERVE_PERCENT: "10" },
    trouble === "killed" ? killAt : undefined,
  );
  if (trouble === "away") bench.back(name);
  bench.leave(name);
  if (trouble !== "killed")
    assert.equal(result, trouble === "away" || trouble === "full" ? "failed" : "saved", log);
  if (trouble === "rebuilt" && existsSync(bench.repository(name))) bench.quicken(name);
  if (prunes) bench.job("verify", { KEEP: "1 0 0" }, killAt);
  return result === "saved";
}

function loseAndFill(bench: Bench, { loss, absent, killAt }: Day): void {
  bench.lose();
  assert.equal(bench.job("save").result, "failed");
  if (loss === "away") bench.away(absent);
  if (loss === "full") bench.leave("$V", 0);
  bench.job("fill", {}, loss === "killed" ? killAt : undefined);
  bench.leave("$V");
  if (!bench.starts()) {
    assert.ok(loss === "full" || loss === "killed");
    assert.equal(bench.job("save").result, "failed");
    bench.succeeds("fill");
  }
  if (loss === "away") bench.back(absent);
}

describe("a model of writes, backups, lost volumes, absent keepers, full disks and kills", () => {
  const given = process.env["BRAMBLE_SEED"];
  for (const seed of given ? [Number(given)] : [1, 2, 3]) {
    it(
      `always gets the last acknowledged backup back, seed ${seed}`,
      on(async (bench) => {
        bench.useBoth();
        bench.sh("mkdir $V/d; head -c 100k /dev/urandom >$V/first");
        bench.succeeds("save");
        // A backup that was not acknowledged may have arrived all the same.
        let allowed = [bench.files()];
        const days = await evenSample(day, seed, 20);
        for (const [index, one] of days.entries()) {
          for (const { name, kilobytes } of one.writes)
            bench.sh(`head -c ${kilobytes}k /dev/urandom >"$V/${name}"`);
          allowed = [...(backUp(bench, one) ? [] : allowed), bench.files()];
          if (one.loss === "none") continue;
          loseAndFill(bench, one);
          assert.ok(
            bench.starts() && allowed.includes(bench.files()),
            `day ${index}: ${JSON.stringify(one)}`,
          );
        }
      }),
    );
  }
});
