import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";
import type { HostTarget } from "./connection";
import { endOptions, knownHostLine, proxyOptions } from "./openSsh";
import { withPrivateFolder } from "./privateFolder";
import { renderInstall } from "./render";
import { scriptBundle } from "./scripts";

/**
 * Installs the scripts on a host with OpenSSH, which logs in as Pulumi's command provider does.
 *
 * @param key private key. Default: the ssh-agent.
 * @returns why that has failed; undefined if it has not.
 */
export function sendScripts(host: HostTarget, key?: string): Promise<string | undefined> {
  const { name, address, port, user, bastion } = host;
  return withPrivateFolder(async (folder) => {
    const knownHosts = join(folder, "known_hosts");
    writeFileSync(knownHosts, (bastion ? [host, bastion] : [host]).map(knownHostLine).join(""));
    const identity = key && join(folder, "key");
    // OpenSSH refuses a key with other line ends, or without the last one.
    if (identity) writeFileSync(identity, `${key.trim().replaceAll("\r", "")}\n`, { mode: 0o600 });
    const args = [
      ...["-F", "/dev/null", "-o", "ConnectionAttempts=3", "-p", String(port), "-l", user],
      ...endOptions(host, knownHosts, identity),
      ...proxyOptions(bastion, knownHosts, identity),
      ...["--", address, renderInstall(user, name)],
    ];
    // Without the passphrase of the stack.
    const env = { PATH: process.env["PATH"], SSH_AUTH_SOCK: process.env["SSH_AUTH_SOCK"] };
    const running = promisify(execFile)("ssh", args, { env, timeout: 300_000 });
    // An ssh that ends early reads no more; its own words say why.
    running.child.stdin?.on("error", () => undefined).end(scriptBundle());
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

/**
 * Sends the scripts before each run of a command. A failure is only a warning: the command finds
 * out whether the host can be reached and has the scripts.
 *
 * @see https://www.pulumi.com/docs/iac/concepts/options/hooks/
 */
export function sendingHooks(host: HostTarget): pulumi.ResourceHookBinding | undefined {
  // Nothing runs in a preview or under mocks, and hooks need a server of their own.
  if (pulumi.runtime.isDryRun() || getMonitor() instanceof MockMonitor) return undefined;
  const key = new Promise<string | undefined>((resolve) =>
    pulumi.output(host.privateKey).apply(resolve),
  );
  const send = async () => {
    const problem = await sendScripts(host, await key);
    if (problem) await pulumi.log.warn(`ssh has sent no scripts to ${host.name}: ${problem}`);
  };
  return { beforeCreate: [send], beforeUpdate: [send] };
}
