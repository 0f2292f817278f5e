import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Finished, run, type RunOptions } from "../shared/run";
import { withPrivateFolder } from "./privateFolder";
import { shellQuote } from "./render";

/** One end of a connection: a host or its bastion. */
export interface SshEnd {
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** Pinned host key. If unset, any key is accepted. */
  readonly hostKey?: string | undefined;
}

/** A host, and the bastion in front of it. */
export interface SshTarget extends SshEnd {
  readonly bastion?: SshEnd | undefined;
}

/** How to log in, and how to run ssh. Without a key, it tries the ssh-agent and the default keys. */
export interface SshOptions extends RunOptions {
  /** File of the private key. */
  readonly identity?: string | undefined;
  /** The private key itself. */
  readonly key?: string | undefined;
  /** Arguments for ssh. They come first, so their options win. */
  readonly flags?: readonly string[];
}

/** Type and body of a pinned key, without its comment. */
const wordsOf = (hostKey: string): string[] => hostKey.trim().split(/\s+/, 2);

/** An option that names a file. ssh splits it like a line of its config, and then expands `%`. */
export function fileOption(name: string, path: string): string {
  const word = /^[\w./-]+$/.test(path) ? path : `"${path.replaceAll(/["\\]/g, "\\$&")}"`;
  return `${name}=${word.replaceAll("%", "%%")}`;
}

/** Returns the options of a non-interactive connection that accepts only the pinned key. */
export function endOptions(
  { hostKey }: SshEnd,
  knownHosts: string,
  identity: string | undefined,
): string[] {
  const options = [
    "BatchMode=yes",
    "ConnectTimeout=10",
    "ServerAliveInterval=15",
    fileOption("UserKnownHostsFile", knownHosts),
    "GlobalKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
    ...(hostKey === undefined
      ? ["StrictHostKeyChecking=no"]
      : ["StrictHostKeyChecking=yes", `HostKeyAlgorithms=${wordsOf(hostKey)[0] ?? ""}`]),
    ...(identity === undefined ? [] : [fileOption("IdentityFile", identity), "IdentitiesOnly=yes"]),
  ];
  return options.flatMap((option) => ["-o", option]);
}

/**
 * Returns the ssh arguments for a connection through a bastion; they also verify the bastion's key.
 */
export function proxyOptions(
  bastion: SshEnd | undefined,
  knownHosts: string,
  identity: string | undefined,
): string[] {
  if (bastion === undefined) return [];
  const words = [
    "ssh",
    ...endOptions(bastion, knownHosts, identity),
    ...["-p", String(bastion.port), "-W", "%h:%p", `${bastion.user}@${bastion.address}`],
  ];
  // ssh expands %h and %p. Escape any other %.
  const quote = (word: string) => shellQuote(word).replaceAll("%", "%%");
  const command = words.map((word) => (word === "%h:%p" ? word : quote(word))).join(" ");
  return ["-o", `ProxyCommand=${command}`];
}

/** Returns the `known_hosts` line for a pinned key; empty if no key is pinned. */
export function knownHostLine({ address, port, hostKey }: SshEnd): string {
  if (hostKey === undefined) return "";
  const name = port === 22 ? address : `[${address}]:${port}`;
  return `${name} ${wordsOf(hostKey).join(" ")}\n`;
}

/**
 * Runs a command on a host with OpenSSH, which verifies the pinned keys of host and bastion.
 *
 * @param command empty for an interactive shell.
 * @returns the result, also of a failed command. The exit code is 255 if ssh itself fails.
 * @throws Error with one line if ssh is not installed.
 */
export function ssh(
  target: SshTarget,
  command: readonly string[],
  { identity, key, flags = [], ...options }: SshOptions = {},
): Promise<Finished> {
  const { address, port, user, bastion } = target;
  return withPrivateFolder((folder) => {
    const knownHosts = join(folder, "known_hosts");
    const ends = bastion ? [target, bastion] : [target];
    writeFileSync(knownHosts, ends.map(knownHostLine).join(""));
    let keyFile = identity;
    if (key) {
      keyFile = join(folder, "key");
      // OpenSSH refuses a key with CRLF line endings, or without a final newline.
      writeFileSync(keyFile, `${key.trim().replaceAll("\r", "")}\n`, { mode: 0o600 });
    }
    const args = [
      ...flags,
      ...endOptions(target, knownHosts, keyFile),
      ...proxyOptions(bastion, knownHosts, keyFile),
      ...["-p", String(port), "--", `${user}@${address}`, ...command],
    ];
    return run("ssh", args, options);
  });
}
