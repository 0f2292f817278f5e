import { ssh } from "../../../components/remote/openSsh";
import {
  renderTransient,
  transientInput,
  withSudoPassword,
} from "../../../components/remote/render";
import { scriptBundle } from "../../../components/remote/scripts";
import type { Config, HostConfig } from "../../../config/schema";
import { sudoPasswordOf } from "../../../config/secrets/values";
import { readConfigSecret } from "../secrets/read";
import { connectionProblem } from "./connectionProblem";
import { sshTarget } from "./options";

export interface HostAccess {
  readonly stack: string;
  readonly config: Config;
  /** Folder of the stack file, for the sudo password. Default: the project's. */
  readonly directory?: string | undefined;
  /** Private key file. Default: the ssh-agent and your default keys. */
  readonly identity?: string | undefined;
  /** Scripts to add to those of `components/remote/scripts.ts`, by file name. */
  readonly scripts?: Readonly<Record<string, string>>;
}

/** What the commands that back up, restore, stop and start hosts are given. */
export interface HostContext {
  readonly access: HostAccess;
  /** Folder of the stack file. */
  readonly directory: string;
  readonly print: (text: string) => void;
}

/** A script to run as root on one host, in one SSH session. */
export interface HostCall {
  readonly host: HostConfig;
  /** File name of a script in the bundle, such as `k3s.sh`. */
  readonly script: string;
  /** Arguments. Never secret: they are visible in the host's process list. */
  readonly args: readonly string[];
  /** Standard input of the script. Pass secrets only here. */
  readonly input?: string;
  /** Timeout in seconds. Default: 600. */
  readonly timeoutSeconds?: number;
}

export interface HostAnswer {
  readonly host: HostConfig;
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /**
   * Set if the host is unreachable and the script did not run: one line with the problem and the
   * fix.
   */
  readonly unreachable?: string;
}

/** The exit code of ssh if the connection failed. */
export const noSession = 255;

const decrypted = new Map<string, Promise<string>>();

/** The password for sudo on a host; undefined if it needs none. It is decrypted once per command. */
export async function sudoPassword(
  { stack, directory, config }: HostAccess,
  name: string,
  user: string,
) {
  if (config.ssh.sudo !== "password" || user === "root") return undefined;
  const key = JSON.stringify([directory, stack]);
  const secret =
    decrypted.get(key) ?? readConfigSecret("sudoPassword", { stack, directory, reason: "sudo" });
  decrypted.set(key, secret);
  return sudoPasswordOf((await secret).replace(/\n$/, ""), name);
}

/** The problem and its fix, if the stack requires a key of a host or its bastion that is not pinned. */
export function missingHostKey(config: Config, host: HostConfig): string | undefined {
  const { bastion } = sshTarget(config, host);
  for (const [what, end] of Object.entries({ "": host, "the bastion ": bastion })) {
    if (end === undefined || end.hostKey !== undefined || !config.ssh.requireHostKeys) continue;
    return `${host.name}: ${what}has no pinned host key: run \`bramble hosts trust\``;
  }
  return undefined;
}

/** Like {@link runOnHosts}, for one host. */
export async function askHost(access: HostAccess, call: HostCall): Promise<HostAnswer> {
  const { config, identity } = access;
  const { host, script, args, input, timeoutSeconds } = call;
  const nothing = { host, code: noSession, stdout: "", stderr: "" };
  const target = sshTarget(config, host);
  const { address, user, bastion } = target;
  const untrusted = missingHostKey(config, host);
  if (untrusted !== undefined) return { ...nothing, unreachable: untrusted };
  const { name } = host;
  const password = await sudoPassword(access, name, user);
  const command = renderTransient(user, script, args, timeoutSeconds);
  const bundle = scriptBundle({
    ...access.scripts,
    ...(input === undefined ? {} : { [transientInput]: input }),
  });
  const finished = await ssh(
    target,
    [password === undefined ? command : withSudoPassword(command, { name, user })],
    { identity, input: password === undefined ? bundle : `${password}\n${bundle}` },
  );
  const refused = /^sudo(-rs)?: /m.test(finished.stderr) && finished.stdout === "";
  if (finished.code !== noSession && !refused) return { host, ...finished };
  const unreachable = connectionProblem(finished.stderr, { name, address, user, bastion });
  return { host, ...finished, unreachable };
}

/**
 * Runs scripts as root on several hosts in parallel, in one SSH session each. The scripts are
 * copied for each call and deleted afterwards, so this also works on hosts that Bramble has never
 * configured.
 *
 * @returns the results in the order of the calls. Failed scripts and unreachable hosts are returned
 * as results and do not throw.
 */
export function runOnHosts(access: HostAccess, calls: readonly HostCall[]): Promise<HostAnswer[]> {
  return Promise.all(calls.map((call) => askHost(access, call)));
}

/** Returns the output of a script on one host; throws one line if it fails or cannot run. */
export async function runOnHost(access: HostAccess, call: HostCall): Promise<string> {
  const answer = await askHost(access, call);
  const problem = problemOf(answer);
  if (problem !== undefined) throw new Error(problem);
  return answer.stdout;
}

/** Runs scripts on several hosts in parallel; throws one line for each host where that fails. */
export async function runOnAll(access: HostAccess, calls: readonly HostCall[]): Promise<void> {
  const problems = (await runOnHosts(access, calls)).flatMap((answer) => problemOf(answer) ?? []);
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

/** Why a script has failed or could not run; undefined if it has succeeded. */
export function problemOf(answer: HostAnswer): string | undefined {
  return answer.unreachable ?? (answer.code === 0 ? undefined : failureOf(answer));
}

/** Returns the last line of a failed script, which names the host and the fix. */
export function failureOf({ host, code, stderr, stdout }: HostAnswer): string {
  const lines = `${stdout}\n${stderr}`.split("\n").filter((line) => line.trim() !== "");
  const last = lines.filter((line) => line.startsWith("bramble: ")).at(-1) ?? lines.at(-1);
  if (code === 124)
    return `${host.name}: did not finish in its time${last === undefined ? "" : `: ${last}`}`;
  return (last ?? `${host.name}: ended with code ${code}`).replace(/^bramble: /, "");
}

/** The names of hosts, for a message. */
export const namesOf = (hosts: readonly { readonly name: string }[]): string =>
  hosts.map(({ name }) => name).join(", ");

/** The hosts with `state: present`. */
export function presentHosts({ hosts }: Config): HostConfig[] {
  return hosts.filter(({ state }) => state === "present");
}

export function presentServers(config: Config): HostConfig[] {
  return presentHosts(config).filter(({ role }) => role === "server");
}
