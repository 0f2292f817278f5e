import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withFolder } from "./support/folders";
import { runFiles } from "./tiers/runFiles";
import { slots, slotsNamed } from "./tiers/slots";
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
    for (const slot of slots) assert.deepEqual(slotsNamed(slot.name), [slot]);
  });

  it("still run by each name that a release had", () => {
    const names = `adoption alerts argocd backups bastion broken-change charts cluster-faults compose core
      cuts-authorities cuts-hosts cuts-install cuts-restore cuts-rotation dead-host doctor
      dump-scripts dumps edge-hosts edits everything existing expiry failed-updates failures
      faults-told first-cluster first-contact first-installs first-release found-data gitops
      going-back homelab homelab-dead-host hosts-told imported-data imports interruptions lab
      leaving-servers lost-servers media migration monitoring older-release package platform
      power programs rebuilding rebuilt-host registry removal replica rollouts routes run-faults
      scripts secrets-key servers shared-updates signatures snapshots targets third-release timeline traffic
      untidy-data updates vm volumes waiting`;
    assert.deepEqual(
      names.split(/\s+/).filter((name) => slotsNamed(name).length === 0),
      [],
    );
    const filesOf = (name: string) => slotsNamed(name).flatMap(({ files }) => files);
    for (const file of ["power", "upkeep"]) assert.ok(filesOf("power").includes(file), file);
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

  it("take at most 75 minutes on a new machine, with their set-up", () => {
    const minutes = plannedRuns().map(plannedMinutes);
    assert.ok(Math.max(...minutes) <= 75, `minutes of the turns: ${minutes.join(", ")}`);
  });

  it("have each slot but the emulated hosts within 27 commits", () => {
    const runs = plannedRuns();
    assert.ok(runs.length <= 27, `${runs.length} commits`);
    // .ci/run runs the tier `slow` at every commit.
    const planned = [...slotsNamed("slow"), ...runs.flat()];
    const never = slots.filter((slot) => !planned.includes(slot)).map(({ name }) => name);
    assert.deepEqual(never, ["vm", "laptop"]);
    assert.equal(planned.length, slots.length - never.length);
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
      const rules = { signal: stop.signal, maySkip: [/^planned$/], log: [] };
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
