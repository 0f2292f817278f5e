import { run } from "../../../components/shared/run";
import { readState, type State } from "../../../components/engine/state";
import { fullStackName } from "./stackName";

/** The program to run as the Pulumi CLI: `pulumi`, or the value of BRAMBLE_ENGINE. */
export function engineProgram(): string {
  const named = process.env["BRAMBLE_ENGINE"] ?? "";
  return named === "" ? "pulumi" : named;
}

/** Environment that lets the Kubernetes provider take over existing objects instead of failing. */
export const takeOver = { PULUMI_K8S_UPSERT_EXISTING_OBJECTS: "true" } as const;

const quiet = { PULUMI_SKIP_UPDATE_CHECK: "1" };

const withFullName = (args: readonly string[]): string[] =>
  args.map((word, index) => (args[index - 1] === "--stack" ? fullStackName(word) : word));

/**
 * Runs the Pulumi CLI non-interactively and returns its output.
 *
 * @param input standard input. Pass secrets here: arguments are visible in the process list.
 * @throws Error with one line if the CLI is missing or fails.
 */
export async function pulumiCli(
  args: readonly string[],
  directory: string,
  environment: Readonly<Record<string, string>> = {},
  input = "",
): Promise<string> {
  const { code, stdout, stderr } = await run(
    engineProgram(),
    [...withFullName(args), "--non-interactive"],
    {
      cwd: directory,
      environment: { ...quiet, ...environment },
      input,
    },
  );
  if (code === 0) return stdout;
  const reason = lastError(stderr);
  const explained = withFix(reason, { ...process.env, ...environment });
  if (explained !== reason) throw new Error(explained);
  const secret = input.trim();
  const safe = secret === "" ? reason : reason.replaceAll(secret, "[secret]");
  throw new Error(`pulumi ${args.slice(0, 2).join(" ")}: ${safe}`);
}

/**
 * Runs the Pulumi CLI attached to the terminal.
 *
 * @throws Error with one line if it fails.
 */
export async function runPulumi(
  args: readonly string[],
  directory: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { code } = await run(engineProgram(), withFullName(args), {
    cwd: directory,
    environment: { ...quiet, ...environment },
    terminal: true,
  });
  if (code !== 0) {
    throw new Error(`pulumi ${args[0] ?? ""} failed: see the output above, fix it, run it again`);
  }
}

/** Returns the source of the passphrase, in the CLI's order of precedence. */
function passphraseSource(environment: NodeJS.ProcessEnv): string {
  const value = environment["PULUMI_CONFIG_PASSPHRASE"];
  if (value === undefined) {
    return `PULUMI_CONFIG_PASSPHRASE_FILE (${environment["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? ""})`;
  }
  return `PULUMI_CONFIG_PASSPHRASE${value === "" ? ", which is set but empty" : ""}`;
}

/**
 * Adds the fix to the CLI's errors about login, stack and passphrase. Returns other errors
 * unchanged.
 */
export function withFix(reason: string, environment: NodeJS.ProcessEnv): string {
  const name =
    "set PULUMI_CONFIG_PASSPHRASE_FILE to the stack's passphrase file (bramble init puts it in ~/.config/bramble)";
  const source = passphraseSource(environment);
  if (reason.includes("passphrase must be set")) return `no passphrase is set: ${name}`;
  if (reason.includes("unable to read PULUMI_CONFIG_PASSPHRASE_FILE")) {
    return `the passphrase cannot be read from ${source}: ${name}`;
  }
  if (reason.includes("incorrect passphrase")) {
    const unset = environment["PULUMI_CONFIG_PASSPHRASE"] === undefined ? "" : "unset it, and ";
    return `incorrect passphrase in ${source}: ${unset}${name}`;
  }
  if (reason.includes("PULUMI_ACCESS_TOKEN must be set")) {
    return "Pulumi is not logged in: run pulumi login with the backend that has the state, or bramble init for a new one";
  }
  const [found, stack] = /no stack named '(.*)' found$/.exec(reason) ?? [];
  if (found === undefined || stack === undefined) return reason;
  return `${found}: run pulumi login with the backend that has its state, or pulumi stack init ${stack} for a new one`;
}

function lastError(stderr: string): string {
  const lines = stderr.split("\n").filter((line) => line.trim() !== "");
  const line = lines.find((text) => text.startsWith("error:")) ?? lines.at(-1) ?? "failed";
  return line.replace(/^error: /, "");
}

/** URNs of the resources to update; all others are left alone. */
interface EngineTargets {
  /** Commands to run again even if their inputs are unchanged. None of them may have a `delete`. */
  readonly again: readonly string[];
  /** Resources to refresh first. */
  readonly refresh: readonly string[];
}

/** Applies a stack: the Pulumi CLI, or a mock in tests. */
export interface Engine {
  /** Updates the stack, or only the given resources. */
  readonly up: (targets?: EngineTargets) => Promise<void>;
}

/** Reads the state of a stack, with its secrets encrypted. */
export function stackState(stack: string, directory: string, cli = pulumiCli): Promise<State> {
  return readState((args) => cli(args, directory), stack);
}

/**
 * URNs of resources that an interrupted update replaced but did not delete yet. A targeted update
 * fails if it does not include them.
 */
async function pendingDeletes(stack: string, directory: string): Promise<string[]> {
  if (engineProgram() !== "pulumi") return [];
  const { resources } = await stackState(stack, directory);
  const pending = resources.filter((resource) => resource.delete === true);
  return [...new Set(pending.map(({ urn }) => urn))];
}

/**
 * The Pulumi CLI attached to the terminal. It skips the confirmation, because the caller already
 * asked for it.
 */
export function pulumiEngine(stack: string, directory: string): Engine {
  const common = ["--stack", stack, "--yes", "--skip-preview", "--non-interactive"];
  const options = (name: string, urns: readonly string[]) => urns.flatMap((urn) => [name, urn]);
  return {
    up: async (targets) => {
      if (targets === undefined) return runPulumi(["up", ...common], directory);
      const { again, refresh } = targets;
      const selected = ["up", ...common, "--suppress-outputs"];
      const pending = await pendingDeletes(stack, directory);
      if (again.length + pending.length > 0) {
        const urns = [...options("--target-replace", again), ...options("--target", pending)];
        // Do not wait for the apps here: they may stay broken until the refresh below repairs them.
        await runPulumi([...selected, ...urns], directory, { BRAMBLE_SKIP_AWAIT: "true" });
      }
      if (refresh.length > 0) {
        await runPulumi([...selected, "--refresh", ...options("--target", refresh)], directory);
      }
    },
  };
}
