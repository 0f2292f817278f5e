import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { shellQuote } from "../../../components/remote/render";
import { withPrivateFolder } from "../../../components/remote/privateFolder";
import { type Finished, run } from "../../../components/shared/run";
import { endOptions, knownHostLine, proxyOptions } from "../../../components/remote/openSsh";

/** The `connection` of `command.remote`, with the SDK's defaults filled in. */
export interface Connection {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly hostKey?: string;
  readonly privateKey?: string;
  readonly dialErrorLimit: number;
  readonly proxy?: Connection;
}

/** Delay between connection attempts in milliseconds, as in the real provider. */
const pause = { first: 100, factor: 1.5, longest: 5000 };

const endOf = (connection: Connection) => ({ ...connection, address: connection.host });

/** The real provider dials the agent first and only once, also when it has a private key. */
async function dialAgent(path = process.env["SSH_AUTH_SOCK"]): Promise<void> {
  if (!path) return;
  const socket = connect({ path });
  await once(socket, "connect").catch((error: unknown) => {
    throw new Error(`dial unix ${path}: ${String(error)}`);
  });
  socket.destroy();
}

/**
 * Runs one command, or one batch of SFTP, on a host with the OpenSSH client. Only the connection is
 * retried, never a command that has started.
 *
 * @throws Error with the last message of ssh if the host is unreachable.
 */
export function runOnHost(
  connection: Connection,
  task: { readonly command: string; readonly stdin: string } | { readonly batch: string },
  onOutput?: (text: string) => void,
): Promise<Finished> {
  const { host, port, user, privateKey, dialErrorLimit } = connection;
  const [target, proxy] = [endOf(connection), connection.proxy && endOf(connection.proxy)];
  return withPrivateFolder(async (folder) => {
    await dialAgent();
    const [knownHosts, connected] = [join(folder, "known_hosts"), join(folder, "connected")];
    const identity = privateKey === undefined ? undefined : join(folder, "key");
    if (identity !== undefined) {
      writeFileSync(identity, `${privateKey?.trimEnd() ?? ""}\n`, { mode: 0o600 });
    }
    writeFileSync(knownHosts, (proxy ? [target, proxy] : [target]).map(knownHostLine).join(""));
    const { command, stdin: input } = "batch" in task ? { command: "true", stdin: "" } : task;
    const options = [
      ...["-F", "/dev/null", ...endOptions(target, knownHosts, identity)],
      ...proxyOptions(proxy, knownHosts, identity),
      // What the real provider agrees on with OpenSSH; OpenSSH's own choice costs far more CPU.
      ...["-o", "KexAlgorithms=curve25519-sha256"],
      ...["-o", `Port=${port}`],
    ];
    const sftp = (batch: string) =>
      run("sftp", [...options, "-b", "-", `${user}@${host}`], { input: batch });
    const session = [
      // LocalCommand runs after the login, which tells a failed connection from a failed command.
      ...["-o", "PermitLocalCommand=yes", "-o", `LocalCommand=: >${shellQuote(connected)}`],
      ...[`${user}@${host}`, "--", command],
    ];
    for (let retries = 0, delay = pause.first; ; retries += 1) {
      const attempt = (...first: string[]) =>
        run("ssh", [...first, ...options, ...session], { input, onOutput });
      let result = await attempt();
      // The real provider limits the time of the TCP connection, and waits for the handshake for ever.
      if (!existsSync(connected) && result.stderr.includes("during banner exchange"))
        result = await attempt("-o", "ConnectTimeout=0", "-o", "ServerAliveInterval=0");
      if (existsSync(connected)) return "batch" in task ? sftp(task.batch) : result;
      if (retries === dialErrorLimit)
        throw new Error(`after ${retries} failed attempts: ${result.stderr.trim()}`);
      await sleep(delay);
      delay = Math.min(delay * pause.factor, pause.longest);
    }
  });
}
