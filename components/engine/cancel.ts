// Ends the run of the Pulumi CLI from inside a local command, which has no connection to the engine.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly program: string;
  readonly args: string;
}

/** macOS has no `/proc`, and a small container has no `ps`. */
function processOf(pid: number): Process {
  if (existsSync("/proc/self/status")) {
    const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, "utf8");
    const [program = "", ...args] = read("cmdline").split("\0");
    const parent = Number(/^PPid:\s*(\d+)/m.exec(read("status"))?.[1]);
    return { pid, parent, program, args: args.join(" ") };
  }
  const ask = (field: string) =>
    execFileSync("ps", ["-ww", "-o", `${field}=`, "-p", String(pid)], { encoding: "utf8" }).trim();
  return { pid, parent: Number(ask("ppid")), program: ask("comm"), args: ask("args") };
}

/** The CLI that has started this process: its nearest ancestor of that name. */
function ownCli(): Process | undefined {
  for (let pid = process.ppid; pid > 0;) {
    const one = processOf(pid);
    if (basename(one.program) === "pulumi") return one;
    pid = one.parent;
  }
  return undefined;
}

/** Whether the CLI may go on after a step has failed. */
const mayContinue = ({ args }: Process): boolean =>
  args.includes("--continue-on-error") ||
  ["PULUMI_CONTINUE_ON_ERROR", "PULUMI_OPTION_CONTINUE_ON_ERROR"].some((name) =>
    /^(1|t|true|yes|on)$/i.test(process.env[name] ?? ""),
  );

/**
 * Makes the failure of this command the end of the run, also with `--continue-on-error`. With that
 * flag, the engine spares only the resources that the failed one names as its dependencies. So this
 * cancels the run as Ctrl+C does: the engine saves its state, and begins no further step.
 *
 * @see https://github.com/pulumi/pulumi/blob/v3.280.0/pkg/resource/deploy/deployment_executor.go
 *   (performPostSteps)
 */
export async function cancelIfRunContinues(): Promise<void> {
  const cli = ownCli();
  if (cli === undefined || !mayContinue(cli)) return;
  console.error("→ --continue-on-error does not apply to this step, so the run is cancelled");
  process.kill(cli.pid, "SIGINT");
  // The CLI confirms no signal, and it must have seen this one before the step ends.
  await sleep(5000);
}
