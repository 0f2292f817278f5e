import type { ComponentResourceOptions } from "@pulumi/pulumi";
import { componentOptions } from "../shared/options";

/**
 * Options for a component that passes `dependsOn` and `deletedWith` only to its Kubernetes objects.
 * Its generated passwords must inherit neither, because they exist before the cluster does.
 */
export function groupOptions(given: ComponentResourceOptions): ComponentResourceOptions {
  return { ...componentOptions(given), deletedWith: undefined };
}
