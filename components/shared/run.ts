import { spawn } from "node:child_process";
import { pipeline, Readable, type Writable } from "node:stream";
import { isAgentStale } from "./sshAgent";

export interface RunOptions {
  readonly cwd?: string;
  /** Environment variables to add to those of this process. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** The environment to start from. Default: that of this process. */
  readonly inherited?: NodeJS.ProcessEnv;
  /** Standard input, as a string or a stream. Pass secrets only here. */
  readonly input?: string | Buffer | AsyncIterable<string> | undefined;
  /** Gets standard output as bytes; it is then not returned. */
  readonly output?: Writable;
  /** Attaches the program to the terminal; its output is then not returned. */
  readonly terminal?: boolean;
  /** Timeout in seconds. Default: none. */
  readonly timeoutSeconds?: number;
  /** Called with each chunk of standard output. */
  readonly onOutput?: (text: string) => void;
}

export interface Finished {
  /** Exit code; 255 if the program was ended by a signal. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Installation instructions for programs that may be missing. */
const installation: Readonly<Record<string, string>> = {
  pulumi: "https://www.pulumi.com/docs/install/",
  kubectl: "https://kubernetes.io/docs/tasks/tools/",
  helm: "https://helm.sh/docs/intro/install/",
  ssh: "the OpenSSH client",
  "ssh-keyscan": "the OpenSSH client",
  "ssh-keygen": "the OpenSSH client",
};

/** Variables that decrypt a stack's secrets. Only the Pulumi CLI needs them. */
const stackKeys = /^PULUMI_(CONFIG_PASSPHRASE|ACCESS_TOKEN)/;

/**
 * Returns the environment for a program. Only the Pulumi CLI gets the variables that decrypt
 * secrets. The CLI does not get `SSH_AUTH_SOCK` if that agent has ended; see {@link isAgentStale}.
 */
export function environmentOf(
  program: string,
  added: RunOptions["environment"] = {},
  inherited: NodeJS.ProcessEnv = process.env,
): NodeJS.ProcessEnv {
  const isCli = program === "pulumi" || program === inherited["BRAMBLE_ENGINE"];
  const passed = Object.entries(inherited).filter(([name]) =>
    isCli ? name !== "SSH_AUTH_SOCK" || !isAgentStale(inherited) : !stackKeys.test(name),
  );
  return { ...Object.fromEntries(passed), ...added };
}

/**
 * Runs a program and waits for it to exit, with any exit code.
 *
 * @throws Error with one line if the program is missing.
 */
export function run(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Finished> {
  const { cwd, environment, input, terminal = false, timeoutSeconds, onOutput } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(program, [...args], {
      cwd,
      env: environmentOf(program, environment, options.inherited),
      stdio: terminal ? [input === undefined ? "inherit" : "pipe", "inherit", "inherit"] : "pipe",
      timeout: timeoutSeconds === undefined ? undefined : timeoutSeconds * 1000,
    });
    let stdout = "";
    let stderr = "";
    if (options.output && child.stdout) pipeline(child.stdout, options.output, () => undefined);
    else
      child.stdout?.setEncoding("utf8").on("data", (text: string) => {
        stdout += text;
        onOutput?.(text);
      });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", (error: NodeJS.ErrnoException) => {
      const source = installation[program];
      const missing = `${program} is not on PATH${source === undefined ? "" : `: install ${source}`}`;
      reject(error.code === "ENOENT" ? new Error(missing) : error);
    });
    // After a timeout, a child of the program, such as the proxy of ssh, may hold the pipes open.
    child.on("exit", () => {
      if (child.killed) for (const pipe of [child.stdout, child.stderr]) pipe?.destroy();
    });
    child.on("close", (code) => {
      resolve({ code: code ?? 255, stdout, stderr });
    });
    // A program that exits early does not read all of its input. Its exit code reports the reason.
    child.stdin?.on("error", () => undefined);
    if (typeof input !== "object") child.stdin?.end(input ?? "");
    else if (child.stdin) pipeline(Readable.from(input), child.stdin, () => undefined);
  });
}

/**
 * Runs a program and returns its standard output.
 *
 * @throws Error with its name and the last line of standard error if it fails.
 */
export async function outputOf(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const { code, stdout, stderr } = await run(program, args, options);
  if (code === 0) return stdout;
  const last = stderr.trim().split("\n").at(-1) ?? "";
  const reason = last === "" ? `ended with code ${String(code)}` : last;
  const [verb = ""] = args;
  throw new Error(`${program}${verb.startsWith("-") ? "" : ` ${verb}`}: ${reason}`);
}
