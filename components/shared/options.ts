import type { Provider } from "@pulumi/kubernetes/provider";
import type { ComponentResourceOptions, Resource, ResourceOptions } from "@pulumi/pulumi";

/** The cluster that a resource is in. */
export interface ClusterScope {
  readonly provider: Provider;
  /**
   * The resource whose deletion also deletes everything in the cluster. Unset on an existing
   * cluster, where `pulumi destroy` must delete every object.
   */
  readonly anchor?: Resource | undefined;
}

/** A cluster and the resources that must be ready first. */
export interface ChildScope extends ClusterScope {
  readonly dependsOn?: readonly Resource[] | undefined;
}

/**
 * Resource options for everything inside a cluster, including Helm releases and custom resources.
 *
 * `deletedWith` must be set on each resource because children do not inherit it.
 *
 * @param parent parent component. `undefined` places the resource directly under the stack.
 * @see https://www.pulumi.com/docs/iac/concepts/options/deletedwith/
 */
export function childOptions(parent: Resource | undefined, scope: ChildScope): ResourceOptions {
  return {
    provider: scope.provider,
    ...(parent && { parent }),
    ...(scope.anchor && { deletedWith: scope.anchor }),
    ...(scope.dependsOn && { dependsOn: [...scope.dependsOn] }),
  };
}

/**
 * Options for a component that generates passwords. They leave out `dependsOn`, which only its
 * children need: on blank hosts the passwords are created before the cluster exists, and Pulumi
 * refuses to create a component whose dependencies are missing.
 */
export function componentOptions(given: ResourceOptions): ResourceOptions {
  return { ...given, dependsOn: [] };
}

/**
 * Resource options for a component's children, derived from the component's own options.
 *
 * Children do not inherit `dependsOn` either. The first children get the component's `dependsOn`;
 * for the others, pass the siblings they depend on as `after`.
 */
export function inheritOptions(
  component: Resource,
  given: ResourceOptions,
  after?: readonly Resource[],
): ResourceOptions {
  const dependsOn = after ? [...after] : given.dependsOn;
  return {
    parent: component,
    ...(given.provider && { provider: given.provider }),
    ...(given.deletedWith && { deletedWith: given.deletedWith }),
    ...(dependsOn && { dependsOn }),
  };
}

/**
 * Options for a component that passes `dependsOn` and `deletedWith` only to its Kubernetes objects.
 * Its generated passwords must inherit neither, because they exist before the cluster does.
 */
export function groupOptions(given: ComponentResourceOptions): ComponentResourceOptions {
  return { ...componentOptions(given), deletedWith: undefined };
}
