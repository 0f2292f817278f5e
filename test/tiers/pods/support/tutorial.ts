import assert from "node:assert/strict";
import { join } from "node:path";
import { stackFileOf } from "../../../../lab/pulumi/stack";
import { hasSettings, missingLines, scriptOf, type Step } from "../../../support/tutorial";
import { finish, type Finished } from "../../support/finish";
import { folder, lab, stack } from "./lab";

/**
 * Runs a step of the tutorial. Only the lab's name differs from the page, so that the test leaves a
 * contributor's own lab alone.
 *
 * @param scratch a folder for the shell's variables, and for the folder that the reader makes.
 */
export function runStep({ commands }: Step, scratch: string): Promise<Finished> {
  const named = commands.replaceAll(/\.\/bramble lab \w+/g, `$& --name ${lab}`);
  const script = `mktemp() { TMPDIR=$SCRATCH command mktemp "$@"; }\n${named}`;
  return finish(["bash", "-c", scriptOf(script, join(scratch, "shell"))], "", { SCRATCH: scratch });
}

/** Fails unless a step has ended, printed and changed the stack file as the page says. */
export function assertAsShown(step: Step, { code, stdout }: Finished): void {
  const report = (problem: string) => `${stdout}\n$ ${step.commands}\n${problem}`;
  assert.equal(code !== 0, step.fails, report(`The exit code is ${code}.`));
  const missing = missingLines(step.shown, stdout);
  assert.deepEqual(missing, [], report(`The output lacks these lines:\n${missing.join("\n")}`));
  for (const excerpt of step.settings) {
    const { config } = stackFileOf({ folder: folder(), name: stack });
    assert.ok(
      hasSettings(config, excerpt),
      report(`The stack file lacks ${JSON.stringify(excerpt)}.`),
    );
  }
}
