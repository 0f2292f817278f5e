import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ssh } from "../../components/remote/openSsh";
import { withPrivateFolder } from "../../components/remote/privateFolder";
import { connectionProblem } from "../lib/ssh/connectionProblem";
import { noSession } from "../lib/ssh/run";
import { sshTarget } from "../lib/ssh/options";
import { hostNamed, readHostConfig } from "../lib/stackFile/read";
import type { StackTargetWithIdentity } from "../lib/pulumi/stackTarget";
import { fullStackName } from "../lib/pulumi/stackName";

export interface ConnectOptions extends Omit<StackTargetWithIdentity, "print"> {
  readonly host: string;
  /** Default: an interactive shell. */
  readonly command: readonly string[];
}

/**
 * Opens a shell or runs a command on a host, and verifies the pinned host key.
 *
 * @returns the exit code of ssh.
 * @throws Error if the host does not exist or its key is not pinned.
 */
export async function connect(options: ConnectOptions): Promise<number> {
  const { stack, directory, command, identity } = options;
  const config = readHostConfig(stack, directory);
  const host = hostNamed(config, options.host, stack);
  if (host.hostKey === undefined && config.ssh.requireHostKeys) {
    throw new Error(
      `${host.name} has no pinned host key: run bramble hosts trust -s ${fullStackName(stack)}`,
    );
  }
  const target = sshTarget(config, host);
  return withPrivateFolder(async (folder) => {
    // With `-E`, ssh writes its own errors to this file, so they do not mix with those of the
    // command.
    const log = join(folder, "log");
    const { code } = await ssh(target, command, { identity, terminal: true, flags: ["-E", log] });
    const sshErrors = existsSync(log) ? readFileSync(log, "utf8") : "";
    const isLost = code === noSession && sshErrors !== "";
    const destination = { ...target, name: host.name };
    process.stderr.write(isLost ? `${connectionProblem(sshErrors, destination)}\n` : sshErrors);
    return code;
  });
}
