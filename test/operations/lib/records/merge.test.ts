import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  addRecord,
  logEvent,
  type ProvisioningRun,
  recordChange,
  recordsOf,
} from "../../../../operations/lib/records/records";
import { interruptedRotation, recordSecrets } from "../../../../operations/lib/secrets/record";
import { withFolder } from "../../../support/folders";

const env = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };
const identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
const git = (cwd: string, ...args: string[]) =>
  execFileSync("git", [...identity, ...args], { cwd, env, encoding: "utf8", stdio: "pipe" });

function commit(folder: string): void {
  git(folder, "add", "--all");
  git(folder, "commit", "--message", `work in ${folder}`);
}

/** Two clones of one repository. The stack's folder is not at its root. */
function clones(root: string, earlierRecords?: string) {
  const [ours, theirs] = [join(root, "ours", "home"), join(root, "theirs", "home")];
  mkdirSync(theirs, { recursive: true });
  writeFileSync(join(theirs, "Pulumi.home.yaml"), "config: {}\n");
  if (earlierRecords !== undefined) {
    mkdirSync(join(theirs, "records"));
    writeFileSync(join(theirs, "records", "home.jsonl"), earlierRecords);
  }
  git(root, "init", "theirs");
  commit(theirs);
  git(root, "clone", "theirs", "ours");
  const pull = (how: string) => {
    for (const folder of [ours, theirs]) commit(folder);
    git(ours, "pull", how);
  };
  return { ours, theirs, pull };
}

const at = (hour: number) => new Date(Date.UTC(2027, 0, 1, hour));

const earlier = `{"type":"change","time":"2026-01-01T00:00:00Z","operator":"admin","kind":"update","outcome":"running"}`;

describe("the records of two people", () => {
  for (const how of ["--no-rebase", "--rebase"]) {
    for (const [kind, records, count] of [
      ["a new folder", undefined, 2],
      ["a folder of an earlier release", `${earlier}\n`, 3],
      ["a folder whose last record has no line end", earlier, 3],
    ] as const) {
      it(`merge with git pull ${how} after both have run up in ${kind}`, () =>
        withFolder((root) => {
          const { ours, theirs, pull } = clones(root, records);
          recordChange("home", ours);
          // Git would take two records of the same millisecond for one line.
          for (const now = Date.now(); Date.now() === now;);
          recordChange("home", theirs);
          pull(how);
          assert.equal(recordsOf("change", "home", ours).length, count);
        }));
    }

    it(`are read in the order of their times after git pull ${how}`, () =>
      withFolder((root) => {
        const { ours, theirs, pull } = clones(root);
        const use = (directory: string) => ({ stack: "home", directory, reason: "due" });
        recordSecrets(use(ours), "rotate", ["first"], at(1));
        recordSecrets(use(theirs), "rotated", ["first"], at(2));
        recordSecrets(use(theirs), "rotate", ["second", "third"], at(3));
        recordSecrets(use(ours), "rotated", ["second"], at(4));
        pull(how);
        assert.deepEqual(
          ["first", "second", "third"].map((name) => interruptedRotation("home", ours, name)),
          [undefined, undefined, at(3)],
        );
      }));
  }

  it("keep the end of a run if a merge has put its start after it", () =>
    withFolder((folder) => {
      const run: ProvisioningRun = {
        type: "run",
        time: at(1).toISOString(),
        operator: "admin",
        id: crypto.randomUUID(),
        kind: "deletion",
        outcome: "running",
        nodes: [],
        phases: [],
        measured: {},
      };
      const ended = { ...run, outcome: "succeeded" } as const;
      for (const record of [run, ended, run]) addRecord("home", record, folder);
      assert.deepEqual(recordsOf("run", "home", folder), [ended]);
    }));

  it("leave the user's own attributes as they are", () =>
    withFolder((directory) => {
      const file = join(directory, "records", ".gitattributes");
      mkdirSync(join(directory, "records"));
      writeFileSync(file, "*.jsonl merge=mine\n");
      logEvent({ stack: "home", directory }, { type: "note", text: "checked" });
      assert.equal(readFileSync(file, "utf8"), "*.jsonl merge=mine\n");
    }));
});
