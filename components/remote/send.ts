import * as pulumi from "@pulumi/pulumi";
import { sshEndpoint } from "../../config/sections/hosts";
import { valueOf } from "../engine/outside";
import type { HostTarget } from "./connection";
import { ssh } from "./openSsh";
import { withSudoPassword } from "./render";

/** Text to send to a host without making it a resource's input, and the command that reads it. */
export interface Upload {
  /** Description of the text, for the warning about a failed upload. */
  readonly what: string;
  readonly command: string;
  readonly stdin: string;
}

interface Delivery {
  readonly attempts?: number;
  readonly seconds?: number;
  readonly onOutput?: (text: string) => void;
}

/**
 * Runs a command on a host with OpenSSH, which logs in as Pulumi's command provider does.
 *
 * @param key private key. Default: the ssh-agent.
 * @returns the reason of a failure; undefined on success.
 */
export async function deliver(
  target: HostTarget,
  { command, stdin }: Omit<Upload, "what">,
  key?: string,
  { attempts = 3, seconds = 300, onOutput }: Delivery = {},
): Promise<string | undefined> {
  try {
    const { code, stderr } = await ssh({ ...target, ...sshEndpoint(target) }, [command], {
      key,
      flags: ["-F", "/dev/null", "-o", `ConnectionAttempts=${attempts}`],
      // Keep the stack's secrets, which are in the environment of a Pulumi program, from ssh.
      inherited: { PATH: process.env["PATH"], SSH_AUTH_SOCK: process.env["SSH_AUTH_SOCK"] },
      input: stdin,
      timeoutSeconds: seconds,
      onOutput,
    });
    if (code === 0) return undefined;
    if (stderr.trim() === "") return "it has not finished";
    // The provider reads some keys that OpenSSH cannot, and ssh then ends with a refused login.
    return /^Load key .*/m.exec(stderr)?.[0] ?? stderr.trim().split("\n").at(-1);
  } catch (error) {
    return (error as Error).message;
  }
}

/** Like {@link deliver}, with the host's key and sudo password. */
async function withSecrets(host: HostTarget, upload: Omit<Upload, "what">, options?: Delivery) {
  const [key, password] = await Promise.all([valueOf(host.privateKey), valueOf(host.sudoPassword)]);
  const sent =
    password === undefined
      ? upload
      : { command: withSudoPassword(upload.command, host), stdin: `${password}\n${upload.stdin}` };
  return deliver(host, sent, key, options);
}

/**
 * Returns the output of a short command on a host; undefined if it fails. Outside a hook, the
 * command must not change the host.
 */
export async function ask(host: HostTarget, command: string): Promise<string | undefined> {
  let text = "";
  const options = { attempts: 1, seconds: 60, onOutput: (part: string) => (text += part) };
  return (await withSecrets(host, { command, stdin: "" }, options)) === undefined
    ? text
    : undefined;
}

/**
 * Sends text to a host. Call it only in a hook.
 *
 * @returns whether the text has arrived. A failure is only a warning, because the command that
 *   needs the text checks for it.
 */
export async function send(host: HostTarget, upload: Upload): Promise<boolean> {
  const problem = await withSecrets(host, upload);
  if (problem === undefined) return true;
  await pulumi.log.warn(
    `could not send ${upload.what} to ${host.name} (ssh: ${problem}): the next pulumi up tries again`,
  );
  return false;
}
