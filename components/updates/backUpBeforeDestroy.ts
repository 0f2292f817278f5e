import { join, relative } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { outside, valueOf } from "../engine/outside";
import { shellQuote } from "../remote/render";
import type { DestroyedStack } from "./beforeDestroy";
import { skipVariable } from "../backup/settings";

const name = "backup-before-destroy";

/**
 * Creates the resource that `pulumi destroy` deletes first, and whose `delete` backs all apps up. A
 * hook would run only with `--run-program`.
 *
 * @param stack unset if the stack has no backups.
 * @param others all resources of the program. The list may still grow.
 * @param existing set on a cluster that Bramble did not create. The script then always runs, because
 *   it first checks that this is still the stack's cluster.
 */
export function backUpBeforeDestroy(
  stack: pulumi.Output<DestroyedStack> | undefined,
  hasData: boolean,
  others: readonly pulumi.Resource[],
  parent: pulumi.Resource,
  existing?: pulumi.Output<DestroyedStack>,
): void {
  // Once the state has this Command, it stays in the program: removing it would run its `delete`,
  // which stops and backs up all apps, in an ordinary `pulumi up`.
  if (!hasData && !existing && !outside()?.recorded("command:local:Command", name)) return;
  // `bramble plan` must print the same in every folder, so it shows the path inside the package.
  const loaderInPackage = "cli/load.cjs";
  const fromProject = relative(process.cwd(), join(__dirname, "../..", loaderInPackage));
  const loader = shellQuote(outside() ? fromProject : loaderInPackage);
  // Every release loads the script by this path, so the state also works after going back to one.
  const script = `node ${loader} components/backup/changes/beforeDestroy`;
  const backUp = existing ? script : `[ "$${skipVariable}" = true ] || ${script}`;
  const input = stack ?? existing;
  const warn = hasData
    ? "echo 'warning: this stack has no backups, so none is made now' >&2"
    : "true";
  // Depend on the stack's root, which stands for every resource that is registered before. If the
  // Command named those resources, none of them could be removed with `--target`.
  const stackRoot = async () => {
    const [project, stackName] = [pulumi.getProject(), pulumi.getStack()];
    const root = await valueOf(pulumi.createUrn(`${project}-${stackName}`, "pulumi:pulumi:Stack"));
    for (const one of others) if (one !== command) await valueOf(one.urn);
    return new pulumi.DependencyResource(root ?? "");
  };
  const command: pulumi.Resource = new local.Command(
    name,
    {
      delete: input ? backUp : warn,
      stdin: input && pulumi.secret(pulumi.jsonStringify(input)),
      logging: input && local.Logging.None,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      dependsOn: outside() ? [stackRoot()] : [],
      additionalSecretOutputs: input && ["stdout", "stderr"],
    },
  );
}
