import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withFolder } from "./support/folders";
import { recordOf, releaseSlots } from "./tiers/release";
import { runFiles } from "./tiers/runFiles";
import { slots, slotsNamed } from "./tiers/slots";
import { eventually } from "./tiers/support/eventually";
import { plannedMinutes, warmMinutes } from "./tiers/turns";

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
    for (const slot of slots) assert.deepEqual(slotsNamed(slot.name), [slot]);
  });
});

describe("the slots of a commit", () => {
  const named = (...names: string[]) => slots.filter(({ name }) => names.includes(name));
  const added = (...names: string[]) => plannedMinutes(named(...names)) - plannedMinutes([]);

  it("pay once for a saved cluster or a build, and for each different one", () => {
    const [imports, dumps, alerts] = ["imports", "dumps", "alerts"].flatMap((name) => named(name));
    assert.ok(imports?.saved && imports.builds && dumps && alerts);
    const setUp = imports.saved.minutes + imports.builds.minutes;
    assert.equal(added("imports", "dumps"), setUp + imports.minutes + dumps.minutes);
    assert.equal(added("imports", "core"), added("imports") + added("core"));
    assert.ok(added("alerts") > alerts.minutes, "its tier compiles Prometheus");
  });

  it("run two at a time if they have no lab", () => {
    assert.equal(added("backup-jobs", "timeline"), added("backup-jobs"));
    assert.equal(added("backup-jobs", "core"), added("backup-jobs") + added("core"));
  });
});

describe("the set for a release", () => {
  const [main = assert.fail()] = releaseSlots;

  it("is planned for at most 120 minutes, and its main story for 20", () => {
    assert.ok(warmMinutes(releaseSlots) <= 120, String(warmMinutes(releaseSlots)));
    assert.ok(main.minutes <= 20);
  });

  it("forgets a slot's result when the product or its own test changes, and only then", () =>
    withFolder((clone) => {
      execFileSync("git", ["init", "--quiet", clone]);
      const changes = (path: string) => {
        const before = recordOf(main, clone);
        mkdirSync(dirname(join(clone, path)), { recursive: true });
        writeFileSync(join(clone, path), "new");
        return recordOf(main, clone) !== before;
      };
      const own = ["operations/log/log.ts", "package-lock.json", "test/tiers/pods/support/lab.ts"];
      const others = ["CHANGELOG.md", "docs/tutorial.md", "test/tiers/pods/undo.test.ts"];
      assert.deepEqual([...own, ...others].filter(changes), own);
    }));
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
      const rules = { signal: stop.signal, maySkip: [/^planned$/], log: [] };
      const [outcome] = await Promise.all([
        runFiles({ files: [file], texts: [] }, rules),
        meanwhile?.(folder),
      ]);
      return outcome;
    });

  it("fails for a test that fails, and for any skip that it has not planned", async () => {
    const { seconds, ...outcome } = await run(`
      it("passes", () => {});
      it("fails", () => { throw new Error(); });
      it("has a reason", function () { skipBecause(this, "planned"); });
      it("lacks a tool", function () { skipBecause(this, "no tool"); });
      it("is silent", function () { this.skip(); });
      describe("all", () => { before(function () { skipBecause(this, "planned"); }); it("of it", () => {}); });`);
    assert.equal(Object.keys(seconds).length, 6);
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
