import { planAt } from "./against";
import { difference, isDifferent } from "./difference";
import { renderDifference } from "./differenceLines";
import { renderMarkdown } from "./markdown";
import { hasPlatform, ownAmong, plannedConfig, planStack, withAccess, withBackups } from "./plan";
import { rightsIn } from "./rights";
import { renderSummary } from "./summary";
import type { StackTarget } from "../lib/pulumi/stackTarget";

export interface PlanOptions extends StackTarget {
  /** A Git revision to compare with. */
  readonly against?: string;
  readonly diff?: true;
  readonly markdown?: true;
  readonly json?: true;
}

/**
 * Prints the plan of a stack, or its differences from another revision.
 *
 * @returns the exit code: 2 if there are differences, and 3 if resources are removed, data is lost
 * or the change needs a new cluster.
 */
export async function showPlan(options: PlanOptions): Promise<number> {
  const { stack, directory, against, json, print } = options;
  const plan = withBackups(withAccess(await planStack(stack, directory), directory), directory);
  if (against === undefined) {
    if (json) print(`${JSON.stringify({ ...plan, rights: rightsIn(plan) }, null, 2)}\n`);
    else {
      const added = await ownAmong(plan.resources, stack, directory);
      const isShipped = added.length < plan.resources.length;
      print(renderSummary(plan, added, isShipped ? plannedConfig(stack, directory) : undefined));
    }
    return 0;
  }
  const config = hasPlatform(plan) ? plannedConfig(stack, directory) : undefined;
  const found = difference(await planAt(stack, against, directory), plan, config);
  if (json) print(`${JSON.stringify(found, null, 2)}\n`);
  else if (options.markdown) print(renderMarkdown(found, against));
  else print(renderDifference(found, against, options.diff));
  if (found.removed.length + found.losses.length + found.refusals.length > 0) return 3;
  return isDifferent(found) ? 2 : 0;
}
