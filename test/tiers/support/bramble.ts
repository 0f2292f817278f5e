import { join } from "node:path";
import { inside, sshKeyPath } from "../../../lab/hosts";
import { type Finished, finish } from "./finish";
import { stackIn } from "./engine";
import { pulumiEnvironment } from "../../../lab/pulumi/stack";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/**
 * Runs a `bramble` command inside a lab's network, as an operator would.
 *
 * @param directory folder of the stack's file.
 */
export async function bramble(
  lab: string,
  stack: string,
  directory: string,
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<Finished> {
  return finish(inside(lab, [join(projectDirectory, "bramble"), ...words]), "", {
    ...pulumiEnvironment(await stackIn(directory, stack)),
    BRAMBLE_LAB: lab,
    BRAMBLE_HOST_COMMAND: join(projectDirectory, "lab", "hostCommand.sh"),
    ...environment,
    BRAMBLE_STACK: stack,
    BRAMBLE_CWD: directory,
    BRAMBLE_IDENTITY: sshKeyPath(lab),
  });
}
