import { join } from "node:path";
import { saveOutputs } from "./cluster";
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
  if (words[0] === "curl") return runInside(lab, words, () => environment);
  const start =
    words[0] === "pulumi"
      ? ["env", "--chdir", stackFolder(lab)]
      : [join(projectDirectory, "bramble")];
  const code = await runInside(lab, [...start, ...words], () => environment);
  // The command may have made a new cluster. The text of an error here could contain secrets.
  await saveOutputs(lab).catch(() => {
    process.stderr.write(
      "warning: the stack's outputs cannot be read, so the start page may be out of date: run bramble lab up\n",
    );
  });
  return code;
}
