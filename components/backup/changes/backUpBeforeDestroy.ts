import { join, relative } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { outside, valueOf } from "../../engine/outside";
import { shellQuote } from "../../remote/render";
import type { Destroyed } from "./beforeDestroy";
import { skipVariable } from "./lastBackup";

const name = "backup-before-destroy";

/**
 * The resource that `pulumi destroy` deletes first. A hook would make `--run-program` a must.
 *
 * @param stack unset if it has no backups.
 * @param others all resources of the program. The list may still grow.
 */
export function backUpBeforeDestroy(
  stack: pulumi.Output<Destroyed> | undefined,
  hasData: boolean,
  others: readonly pulumi.Resource[],
  parent: pulumi.Resource,
): void {
  // To leave the program, it would have to run its `delete`.
  if (!hasData && !outside()?.recorded("command:local:Command", name)) return;
  // A plan may be made in any folder, so it shows the loader's path inside Bramble.
  const inside = "cli/load.cjs";
  const fromProject = relative(process.cwd(), join(__dirname, "../../..", inside));
  const loader = shellQuote(outside() ? fromProject : inside);
  const backUp = `[ "$${skipVariable}" = true ] || node ${loader} components/backup/changes/beforeDestroy`;
  const warn = hasData
    ? "echo 'warning: this stack has no backups, so none is made now' >&2"
    : "true";
  // To depend on the stack is to depend on all that is registered before. If it named those resources,
  // none of them could be removed with `--target`.
  const everything = async () => {
    const [project, own] = [pulumi.getProject(), pulumi.getStack()];
    const root = await valueOf(pulumi.createUrn(`${project}-${own}`, "pulumi:pulumi:Stack"));
    for (const one of others) if (one !== command) await valueOf(one.urn);
    return new pulumi.DependencyResource(root ?? "");
  };
  const command: pulumi.Resource = new local.Command(
    name,
    {
      delete: stack ? backUp : warn,
      stdin: stack && pulumi.secret(pulumi.jsonStringify(stack)),
      logging: stack && local.Logging.None,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      dependsOn: outside() ? [everything()] : [],
      additionalSecretOutputs: stack && ["stdout", "stderr"],
    },
  );
}
