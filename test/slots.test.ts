import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withFolder } from "./support/folders";
import { runFiles } from "./tiers/runFiles";
import { type Slot, slots } from "./tiers/slots";
import { eventually } from "./tiers/support/eventually";
import { plannedMinutes, plannedRuns } from "./tiers/turns";

const testsIn = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".test.ts"),
  );

describe("the slots", () => {
  it("have every test file of the deeper tiers, once", () => {
    const listed = slots.flatMap(({ tier, files }) => files.map((one) => `${tier}/${one}.test.ts`));
    assert.deepEqual(listed.sort(), testsIn(join(__dirname, "tiers")).sort());
  });

  it("have names of their own", () => {
    assert.equal(new Set(slots.map(({ name }) => name)).size, slots.length);
  });
});

describe("the slots of a commit", () => {
  const named = (...names: string[]) => slots.filter(({ name }) => names.includes(name));
  let runs: Slot[][];

  before(() => {
    runs = plannedRuns(3000);
  });

  it("pay once for a saved cluster or a build, and for each different one", () => {
    const added = (...names: string[]) => plannedMinutes(named(...names)) - plannedMinutes([]);
    const [argocd, monitoring, alerts] = named("argocd", "monitoring", "alerts");
    assert.ok(argocd?.saved && argocd.builds && monitoring && alerts);
    const setUp = argocd.saved.minutes + argocd.builds.minutes;
    assert.equal(added("argocd", "monitoring"), setUp + argocd.minutes + monitoring.minutes);
    assert.equal(added("argocd", "dumps"), added("argocd") + added("dumps"));
    assert.ok(added("alerts") > alerts.minutes, "its tier compiles Prometheus");
  });

  it("fit the 90 minutes of CI on a new machine, with their set-up", () => {
    const longest = Math.max(...runs.map(plannedMinutes));
    assert.ok(longest < 90, `${longest} minutes`);
  });

  it("begin with the core story, and interrupted and targeted runs", () => {
    for (const run of runs) {
      const names = run.slice(0, 3).map(({ name }) => name);
      assert.deepEqual(names, ["core", "interruptions", "targets"]);
    }
  });

  it("have each slot within 28 commits, and those that guard data within 21 and most often", () => {
    const turnsOf = (slot: Slot) => runs.flatMap((run, at) => (run.includes(slot) ? at : []));
    const inTurn = slots.filter(({ always, onRequest }) => !always && !onRequest);
    for (const slot of inTurn) {
      const turns = [-1, ...turnsOf(slot), runs.length];
      const wait = Math.max(...turns.slice(1).map((at, index) => at - (turns[index] ?? 0)));
      assert.ok(wait <= (slot.guardsData ? 21 : 28), `${slot.name} waits for ${wait} commits`);
    }
    const counts = (guardsData?: true) =>
      inTurn.filter((slot) => slot.guardsData === guardsData).map((slot) => turnsOf(slot).length);
    assert.ok(Math.min(...counts(true)) > Math.max(...counts()), String(counts(true)));
  });

  it("leave only the emulated host out of the turns", () => {
    const chosen = new Set(runs.flat());
    const never = slots.filter((slot) => !chosen.has(slot)).map(({ name }) => name);
    assert.deepEqual(never, ["vm"]);
  });
});

describe("a slot", () => {
  const skip = JSON.stringify(join(__dirname, "tiers/support/skip.ts"));
  const run = (
    tests: string,
    stop = new AbortController(),
    meanwhile?: (folder: string) => unknown,
  ) =>
    withFolder(async (folder) => {
      const file = join(folder, "one.cjs");
      writeFileSync(file, `const { skipBecause } = require(${skip});\n${tests}`);
      const rules = { signal: stop.signal, maySkip: [/^planned$/], silent: true };
      const [outcome] = await Promise.all([
        runFiles({ files: [file], texts: [] }, rules),
        meanwhile?.(folder),
      ]);
      return outcome;
    });

  it("fails for a test that fails, and for any skip that it has not planned", async () => {
    const outcome = await run(`
      it("passes", () => {});
      it("fails", () => { throw new Error(); });
      it("has a reason", function () { skipBecause(this, "planned"); });
      it("lacks a tool", function () { skipBecause(this, "no tool"); });
      it("is silent", function () { this.skip(); });
      describe("all", () => { before(function () { skipBecause(this, "planned"); }); it("of it", () => {}); });`);
    assert.deepEqual(outcome, {
      passed: 1,
      skipped: 2,
      failures: [
        "fails",
        "lacks a tool (skipped: no tool)",
        "is silent (skipped: no reason was given)",
      ],
    });
  });

  it("fails if it hangs", async () => {
    const stop = new AbortController();
    const { failures } = await run(
      `it("hangs", () => { require("fs").writeFileSync(__dirname + "/hangs", ""); for (;;); });`,
      stop,
      async (folder) => {
        await eventually(() => readdirSync(folder).includes("hangs"));
        stop.abort("too late");
      },
    );
    assert.deepEqual(failures, ["too late"]);
  });

  it("fails if its process ends early, even with exit code 0", async () => {
    const { failures } = await run(`it("leaves", () => process.exit(0));`);
    assert.deepEqual(failures, ["its process ended early"]);
  });
});
