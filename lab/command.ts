import { join } from "node:path";
import { stackFolder } from "./folders";
import { runInside, sshKeyPath } from "./hosts";
import { pulumiEnvironment } from "./pulumi/stack";
import { labStack, stackOf } from "./settings";
import { projectDirectory } from "../operations/lib/ownPackage";

/** Returns the environment that selects the stack, hosts and engine of the lab. */
export async function labEnvironment(lab: string): Promise<NodeJS.ProcessEnv> {
  return {
    ...process.env,
    ...pulumiEnvironment(await stackOf(lab)),
    BRAMBLE_LAB: lab,
    BRAMBLE_HOST_COMMAND: join(__dirname, "hostCommand.sh"),
    BRAMBLE_STACK: labStack,
    BRAMBLE_CWD: stackFolder(lab),
    BRAMBLE_IDENTITY: sshKeyPath(lab),
  };
}

/**
 * Runs a `bramble` command, `pulumi` or `curl` against the lab's hosts, inside the lab's network.
 *
 * @param words the command, such as `cluster drift`.
 * @returns its exit code.
 * @throws Error with one line if the lab is not running.
 */
export async function runCommandInLab(lab: string, words: readonly string[]): Promise<number> {
  const environment = await labEnvironment(lab);
  const start =
    words[0] === "pulumi"
      ? ["env", "--chdir", stackFolder(lab)]
      : words[0] === "curl"
        ? []
        : [join(projectDirectory, "bramble")];
  return runInside(lab, [...start, ...words], () => environment);
}
