import { LimitRange } from "@pulumi/kubernetes/core/v1/limitRange";
import { ResourceQuota } from "@pulumi/kubernetes/core/v1/resourceQuota";
import { NetworkPolicy } from "@pulumi/kubernetes/networking/v1/networkPolicy";
import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import { createNamespace } from "./createNamespace";
import {
  type GuardPlace,
  type GuardSettings,
  type Policy,
  renderFlows,
  renderLimitRange,
  renderPolicies,
  renderQuota,
  solverName,
} from "./renderGuard";

export function createPolicies(policies: readonly Policy[], options: ResourceOptions): Resource[] {
  return policies.map(({ metadata, ...rest }) => {
    const name = `${metadata.namespace}-${metadata.name}`;
    return new NetworkPolicy(name, { ...rest, metadata }, options);
  });
}

/** Creates the LimitRange and, if configured, the ResourceQuota of a namespace. */
export function createBounds(
  place: GuardPlace,
  quotas: GuardSettings["quotas"],
  options: ResourceOptions,
): Resource[] {
  const { namespace } = place;
  const defaults = new LimitRange(`${namespace}-defaults`, renderLimitRange(place), options);
  const quota = quotas[namespace];
  if (quota === undefined) return [defaults];
  const bounded = new ResourceQuota(`${namespace}-quota`, renderQuota(place, quota), {
    ...options,
    // Under a quota, pods without requests and limits are rejected unless there are defaults.
    dependsOn: [defaults],
  });
  return [defaults, bounded];
}

/**
 * Creates the network policies, default limits and quota of a namespace. Workloads must depend on
 * the result.
 *
 * @param options options that include a dependency on the namespace.
 */
export function createGuard(
  namespace: string,
  { network, quotas }: GuardSettings,
  options: ResourceOptions,
): Resource[] {
  const place = { namespace };
  return [
    ...(network === undefined ? [] : createPolicies(renderPolicies(place, network), options)),
    ...createBounds(place, quotas, options),
  ];
}

/**
 * Creates a namespace for pods of Bramble that need no privileges.
 *
 * @param keep see {@link createNamespace}.
 * @returns the namespace, then its network policies, limits and quota.
 */
export function createGuardedNamespace(
  name: string,
  guards: GuardSettings | undefined,
  options: ResourceOptions,
  keep = false,
): [Resource, ...Resource[]] {
  const namespace = createNamespace(name, "restricted", options, keep);
  const within = { ...options, dependsOn: [namespace] };
  return [namespace, ...(guards ? createGuard(name, guards, within) : [])];
}

/**
 * Creates the quota and limits of a namespace whose apps have network policies of their own, and the
 * policy for cert-manager's HTTP-01 solver pods.
 */
export function createStackGuard(
  place: GuardPlace,
  { network, quotas }: GuardSettings,
  options: ResourceOptions,
): Resource[] {
  const solvers =
    network === undefined
      ? []
      : renderFlows(place, network).filter(({ metadata }) => metadata.name === solverName);
  return [...createPolicies(solvers, options), ...createBounds(place, quotas, options)];
}
