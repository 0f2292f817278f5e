import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectDirectory } from "../operations/lib/ownPackage";
import { withFolder } from "./support/folders";
import { claimOf, needsClaim, slotsFor } from "./tiers/changed";
import { claims } from "./tiers/claims";
import { changedPaths, recentPaths } from "./tiers/history";
import { releaseSlots } from "./tiers/release";
import { type Slot, slots, slotsNamed } from "./tiers/slots";
import { choose, plannedMinutes } from "./tiers/turns";

const namesOf = (some: readonly Slot[]) => some.map(({ name }) => name);
const namesFor = (...paths: string[]) => namesOf(slotsFor(paths));

describe("the claims of the slots", () => {
  const listed = (...options: string[]) =>
    execFileSync("git", ["ls-files", "-z", ...options], { cwd: projectDirectory, encoding: "utf8" })
      .split("\0")
      .filter(Boolean);
  const paths = () => [...listed(), ...listed("--others", "--exclude-standard", "*.ts", "*.sh")];

  it("cover every source file", () => {
    const unclaimed = paths().filter((path) => needsClaim(path) && !claimOf(path));
    assert.deepEqual(unclaimed, [], `add to test/tiers/claims.ts: ${unclaimed.join(" ")}`);
  });

  it("do not cover a new folder by accident", () => {
    for (const path of ["new/a.ts", "components/new/a.ts", "operations/new/a.sh"])
      assert.ok(needsClaim(path) && !claimOf(path), path);
  });

  it("name only paths that exist", () => {
    const all = paths();
    const stale = Object.keys(claims).filter((one) => !all.some((path) => path.startsWith(one)));
    assert.deepEqual(stale, []);
  });

  it("name every slot, and nothing else", () => {
    const named = new Set(Object.values(claims).join(" ").split(" ").filter(Boolean));
    assert.deepEqual([...named].sort(), namesOf(slots).sort());
  });

  it("reach all code of the tiers but their runner", () => {
    const code = paths().filter((path) => /^test\/tiers\/.+\/.+\.ts$/.test(path));
    assert.deepEqual(
      code.filter((path) => namesFor(path).length === 0),
      [],
    );
  });
});

describe("the slots of a change", () => {
  it("are those of the closest claim, also for a file that is deleted", () => {
    assert.deepEqual(namesFor("components/registry/gone.ts"), ["registry"]);
    assert.deepEqual(namesFor("docs/tutorial.md"), ["tutorial"]);
  });

  it("are none for prose and unit tests", () => {
    assert.deepEqual(namesFor("README.md", "docs/glossary.md", "test/slots.test.ts"), []);
  });

  it("are those that run or import a changed test", () => {
    assert.deepEqual(namesFor("test/tiers/pods/targets.test.ts"), ["interruptions"]);
    const names = namesFor("test/tiers/pods/support/release.ts");
    assert.ok(names.includes("from-2ccd8a2") && !names.includes("alerts"), names.join());
  });

  it("begin with the closest test of each file", () => {
    const names = namesFor("components/gitops/pause.ts", "operations/import/input.ts");
    assert.deepEqual(names.slice(0, 2), ["compose", "gitops"]);
  });
});

describe("the choice of .ci/run", () => {
  it("has the change first, and names what does not fit", () => {
    const wanted = ["access", "plans", "replica", "core", "traffic"].flatMap(slotsNamed);
    const { concerned, inTurn, leftOut } = choose(wanted, 0);
    assert.deepEqual([concerned, leftOut].map(namesOf), [
      ["access", "replica", "traffic"],
      ["core"],
    ]);
    assert.notEqual(inTurn.length, 0);
  });

  it("fills its time from the set for a release, and has each of its slots in turn", () => {
    const taken = releaseSlots.flatMap((_, commits) => choose([], commits).inTurn);
    assert.deepEqual(new Set(taken), new Set(releaseSlots.filter(({ tier }) => tier !== "slow")));
  });

  it("fits in 75 minutes for a change of any part, and leaves out nothing that would fit", () => {
    for (const [commits, path] of Object.keys(claims).entries()) {
      const { concerned, inTurn, leftOut } = choose(slotsFor([path]), commits);
      assert.ok(plannedMinutes([...concerned, ...inTurn]) <= 75, path);
      for (const slot of leftOut) assert.ok(plannedMinutes([...concerned, slot]) > 75, path);
    }
  });
});

describe("the paths of a change", () => {
  function repositoryIn(folder: string) {
    let hour = 10;
    const git = (...args: string[]) =>
      execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.org", ...args], {
        cwd: folder,
        stdio: "pipe",
        env: {
          PATH: process.env["PATH"],
          GIT_COMMITTER_DATE: `2027-01-01T${String(hour)}:00:00Z`,
        },
      });
    const commit = (name: string) => {
      hour += 2;
      writeFileSync(join(folder, name), name);
      git("add", name);
      git("commit", "--message", name);
    };
    git("init", "--initial-branch", "main");
    commit("first");
    return { git, commit };
  }

  it("are what is not committed, or else the last commit", () =>
    withFolder((folder) => {
      const { git, commit } = repositoryIn(folder);
      assert.deepEqual(changedPaths(folder), ["first"]);
      commit("second");
      assert.deepEqual(changedPaths(folder), ["second"]);
      git("mv", "first", "moved");
      writeFileSync(join(folder, "new ø"), "");
      assert.deepEqual(changedPaths(folder), ["first", "moved", "new ø"]);
    }));

  it("are all commits of a branch, and not those that its upstream has gained", () =>
    withFolder((folder) => {
      const { git, commit } = repositoryIn(folder);
      git("branch", "--track", "work", "main");
      commit("theirs");
      git("switch", "work");
      for (const name of ["one", "two"]) commit(name);
      assert.deepEqual(changedPaths(folder), ["one", "two"]);
      assert.deepEqual(changedPaths(folder, "HEAD~"), ["two"]);
      assert.deepEqual(recentPaths(folder), []);
      assert.throws(() => changedPaths(folder, "mian"), /mian: this clone has no such commit/);
    }));

  it("include the last hours of commits where nothing says where a series begins", () =>
    withFolder((folder) => {
      const { commit } = repositoryIn(folder);
      for (const name of ["one", "two"]) commit(name);
      assert.deepEqual(recentPaths(folder), ["two", "one"]);
    }));
});
