import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { inside } from "../../../../lab/hosts";
import { finish } from "../../support/finish";
import { lab } from "./lab";
import { projectDirectory } from "../../../../operations/lib/ownPackage";

interface Step {
  readonly id?: string;
  readonly run?: string;
}

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

const file = join(projectDirectory, ".github", "workflows", "app.yml");
const { jobs } = parse(readFileSync(file, "utf8")) as Workflow;
const steps = Object.values(jobs).flatMap((job) => job.steps);

/**
 * Runs a step of the workflow for apps as GitHub does, in the lab's network.
 *
 * @param id of the step, which must be one that runs a script.
 * @returns its outputs and what it printed.
 */
export async function runStep(
  id: string,
  folder: string,
  environment: Readonly<Record<string, string>>,
): Promise<{ readonly outputs: Readonly<Record<string, string>>; readonly log: string }> {
  const script = steps.find((step) => step.id === id)?.run ?? assert.fail(`no step ${id}`);
  const output = join(folder, "..", "output");
  writeFileSync(output, "");
  const command = ["env", "-C", folder, "bash", "-eo", "pipefail", "-c", script];
  const { code, stdout, stderr } = await finish(inside(lab, command), "", {
    ...environment,
    GITHUB_OUTPUT: output,
    GITHUB_STEP_SUMMARY: join(folder, "..", "summary"),
    RUNNER_TEMP: join(folder, ".."),
  });
  assert.equal(code, 0, `${id}: ${stdout}${stderr}`);
  const lines = readFileSync(output, "utf8").trim().split("\n");
  return {
    outputs: Object.fromEntries(lines.map((line) => line.split("=", 2) as [string, string])),
    log: stdout + stderr,
  };
}
