import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { sshEndpoint } from "../../config/hosts";
import { isMocked } from "../isMocked";
import type { HostTarget } from "./connection";
import { endOptions, knownHostLine, proxyOptions } from "./openSsh";
import { withPrivateFolder } from "./privateFolder";
import { withSudoPassword } from "./render";

/** Text for a host that is no input of a resource, and the command that takes it there. */
export interface Parcel {
  /** What it is, for a warning. */
  readonly what: string;
  readonly command: string;
  readonly stdin: string;
}

/**
 * Runs a command on a host with OpenSSH, which logs in as Pulumi's command provider does.
 *
 * @param key private key. Default: the ssh-agent.
 * @returns why that has failed; undefined if it has not.
 */
export function deliver(
  target: HostTarget,
  { command, stdin }: Omit<Parcel, "what">,
  key?: string,
  { attempts = 3, seconds = 300 } = {},
): Promise<string | undefined> {
  const host = { ...target, ...sshEndpoint(target) };
  const { address, port, user, bastion } = host;
  return withPrivateFolder(async (folder) => {
    const knownHosts = join(folder, "known_hosts");
    writeFileSync(knownHosts, (bastion ? [host, bastion] : [host]).map(knownHostLine).join(""));
    const identity = key && join(folder, "key");
    // OpenSSH refuses a key with other line ends, or without the last one.
    if (identity) writeFileSync(identity, `${key.trim().replaceAll("\r", "")}\n`, { mode: 0o600 });
    const args = [
      ...["-F", "/dev/null", "-o", `ConnectionAttempts=${attempts}`],
      ...["-p", String(port), "-l", user],
      ...endOptions(host, knownHosts, identity),
      ...proxyOptions(bastion, knownHosts, identity),
      ...["--", address, command],
    ];
    // Without the passphrase of the stack.
    const env = { PATH: process.env["PATH"], SSH_AUTH_SOCK: process.env["SSH_AUTH_SOCK"] };
    const running = promisify(execFile)("ssh", args, { env, timeout: seconds * 1000 });
    // An ssh that ends early reads no more; its own words say why.
    running.child.stdin?.on("error", () => undefined).end(stdin);
    try {
      await running;
      return undefined;
    } catch (error) {
      const { code, stderr = "" } = error as { code?: unknown; stderr?: string };
      if (code === "ENOENT") return "it is not on PATH: install the OpenSSH client";
      return stderr.trim() === "" ? "it has not finished" : stderr.trim().split("\n").at(-1);
    }
  });
}

/** Nothing is sent in a preview or under mocks. */
export const isSending = (): boolean => !pulumi.runtime.isDryRun() && !isMocked();

/** Sends a parcel. A failure is only a warning: a command checks that all it needs has arrived. */
export async function send(host: HostTarget, parcel: Parcel): Promise<void> {
  const [key, password] = await new Promise<(string | undefined)[]>((resolve) =>
    pulumi.all([host.privateKey, host.sudoPassword]).apply(resolve),
  );
  const sent =
    password === undefined
      ? parcel
      : { command: withSudoPassword(parcel.command, host), stdin: `${password}\n${parcel.stdin}` };
  const problem = await deliver(host, sent, key);
  if (problem === undefined) return;
  await pulumi.log.warn(
    `${host.name} has not got ${parcel.what} (ssh: ${problem}): the next pulumi up tries again`,
  );
}
