import type { ComponentResourceOptions } from "@pulumi/pulumi";
import { componentOptions } from "../shared/options";

/**
 * Options of a component that gives `dependsOn` and `deletedWith` to its objects in the cluster
 * itself. Its generated passwords must inherit neither: they exist before the cluster does.
 */
export function groupOptions(given: ComponentResourceOptions): ComponentResourceOptions {
  return { ...componentOptions(given), deletedWith: undefined };
}
