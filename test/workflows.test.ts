import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { projectDirectory } from "../operations/lib/ownPackage";

interface Step {
  readonly run?: string;
  readonly shell?: string;
}

interface Workflow {
  readonly defaults?: { readonly run: { readonly shell: string } };
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

const folder = join(projectDirectory, ".github", "workflows");

describe("the GitHub workflows", () => {
  // GitHub sets pipefail only where the shell is named.
  it("fail when a command fails whose output goes to tee", () => {
    for (const file of readdirSync(folder)) {
      const { defaults, jobs } = parse(readFileSync(join(folder, file), "utf8")) as Workflow;
      for (const { run = "", shell } of Object.values(jobs).flatMap(({ steps }) => steps)) {
        if (!/\|\s*tee\b/.test(run)) continue;
        assert.equal(shell ?? defaults?.run.shell, "bash", `${file}: ${run}`);
      }
    }
  });
});
