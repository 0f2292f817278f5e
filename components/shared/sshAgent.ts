import { spawnSync } from "node:child_process";

const connectScript = `require("net").connect({ path: process.argv[1] }, () => process.exit(0))`;

/**
 * Whether SSH_AUTH_SOCK names an agent that has ended, as in a tmux session of an earlier login.
 * Pulumi's command provider then connects to no host, even if it has a private key. The program
 * cannot prevent that: the provider has no such input, and inherits the CLI's environment.
 */
export function isAgentStale({ SSH_AUTH_SOCK: socket }: NodeJS.ProcessEnv): boolean {
  if (socket === undefined || socket === "") return false;
  // A child process makes the check synchronous: the program needs the answer before it registers a
  // resource.
  return spawnSync(process.execPath, ["-e", connectScript, "--", socket], { env: {} }).status !== 0;
}

/** Why the ssh-agent keeps Pulumi from logging in, with the fix; undefined if the agent is fine. */
export function agentProblem(
  auth: "key" | "agent",
  environment: NodeJS.ProcessEnv,
): string | undefined {
  const socket = environment["SSH_AUTH_SOCK"] ?? "";
  const start = 'run eval "$(ssh-agent)" && ssh-add';
  if (socket === "" && auth === "agent") {
    return `SSH_AUTH_SOCK: ssh.auth is agent, but no ssh-agent runs: ${start}`;
  }
  if (!isAgentStale(environment)) return undefined;
  const fix = auth === "key" ? "run unset SSH_AUTH_SOCK" : start;
  return `SSH_AUTH_SOCK: no ssh-agent answers at ${socket}, so Pulumi can reach no host: ${fix}`;
}
