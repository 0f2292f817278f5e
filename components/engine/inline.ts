import { getProject, getStack, RunError, runtime } from "@pulumi/pulumi";
import { version } from "@pulumi/pulumi/version";
import { valueAt } from "../../config/problems/problems";
import { readValue } from "../../config/read/parse";
import { type Outside, outside, valueOf } from "./outside";
import { Task } from "./Task";
import { countInlineRuns, hasOwnConnection, inlineRun, onEachRun, rpcKeepAlive } from "./sdk";

const refusal = (what: string) =>
  new RunError(
    `${what}, because a second run would delete the stack: give the Automation API your folder as workDir, without program; no changes made`,
  );

const onlyOnce = "Bramble runs inline only once in a process";

/**
 * Node runs a module once, so a second inline run of the Automation API would register nothing, and
 * Pulumi would delete everything. This makes `require` throw in that run instead, for the program and
 * for each module of the user that is loading it.
 */
export function refuseSecondRun(program: NodeJS.Module): void {
  const run = inlineRun();
  if (run === undefined || outside() === undefined) return;
  if (program.loaded || require.cache[program.filename] !== program) return;
  let exported: unknown = program.exports;
  Object.defineProperty(program, "exports", {
    set: (value: unknown) => (exported = value),
    get: () => {
      if ((inlineRun() ?? run) === run) return exported;
      throw refusal(onlyOnce);
    },
  });
  const { parent } = program as { parent?: NodeJS.Module | null };
  // A module that `import()` has loaded has no parent.
  if (parent) refuseSecondRun(parent);
  else refuseLaterRuns();
}

/**
 * A second `import()` runs none of Bramble's code, so this stops later runs of Bramble's stacks as
 * they begin. It is too late at the end of a run: the SDK lets the engine delete before it looks at
 * the errors that were logged.
 *
 * @throws RunError if another run could go unnoticed. Node then fails every `import()` of Bramble.
 */
export function refuseLaterRuns(): void {
  const [run, project, stack] = [inlineRun(), getProject(), getStack()];
  const running = countInlineRuns();
  if (running > 1) throw refusal("Bramble cannot be imported while another inline program runs");
  const refuseRun = () => {
    if ((inlineRun() ?? run) === run) return;
    const isSameStack = getProject() === project && getStack() === stack;
    if (isSameStack || hasBrambleSettings()) throw refusal(onlyOnce);
  };
  if (running === 0 || !onEachRun(refuseRun))
    throw refusal("With this Pulumi SDK, an inline program cannot load Bramble with import()");
}

/** Makes the engine end its run, which a program has no call for. */
async function stopEngine(run: Outside, reason: Error): Promise<void> {
  const stop = () =>
    new Task("stop", { isDue: () => true, run: () => Promise.reject(reason), isPreviewed: true });
  await valueOf(stop().urn).catch(() => undefined);
  // The engine has gone on: the task was outside `--target`, or the run continues on errors.
  // No option makes it accept a URN twice.
  await run.finishWork();
  await run.announce(`${reason.message}; a duplicate resource "stop" now ends the run`, "error");
  await valueOf(stop().urn);
}

/**
 * The copies of the SDK in an inline run share one connection to the engine, which takes only the
 * requests of the copy that has started the run.
 */
function refuseOtherSdk(): void {
  if (hasOwnConnection()) return;
  throw new RunError(
    `An inline program must be started by Bramble's copy of the Pulumi SDK: install @pulumi/pulumi@${version}, or give the Automation API your folder as workDir, without program; no changes made`,
  );
}

/**
 * Ends an inline run at its first error. The SDK only logs an error in a resource's input, and then
 * waits for ever for the resources that depend on that one.
 */
export function endInlineRunOnError(): void {
  const run = inlineRun();
  const engine = run === undefined ? undefined : outside();
  if (engine === undefined) return;
  refuseOtherSdk();
  const fail = (error: unknown) => {
    if (inlineRun() !== run) return;
    stopListening();
    const reason = error instanceof Error ? error : new Error(String(error));
    const stopped = rpcKeepAlive();
    // These calls fail once the engine has ended, which is their purpose.
    stopEngine(engine, reason).then(stopped, stopped);
  };
  // A listener that outlasts the run would hide the later errors of the user's process.
  const afterRun = () => {
    if (countInlineRuns() === 0) stopListening();
  };
  const stopListening = () =>
    process.off("removeListener", afterRun).off("unhandledRejection", fail);
  process.on("unhandledRejection", fail).on("removeListener", afterRun);
}

/** Each of Bramble's stacks has hosts, an existing cluster, or included files with those. */
function hasBrambleSettings(): boolean {
  const setting = (key: string) => readValue(runtime.allConfig()[`${getProject()}:${key}`] ?? "");
  return (
    valueAt(setting("include"), [0]) !== undefined ||
    valueAt(setting("hosts"), [0, "address"]) !== undefined ||
    valueAt(setting("cluster"), ["source"]) === "existing"
  );
}
