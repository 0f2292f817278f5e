import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import type { Backups } from "../backup/AppBackups";
import type { GatePlace } from "../ingress/renderIngress";
import { createGate, createGateUsers, type StackIngress } from "../ingress/Routes";
import { inheritOptions } from "../shared/options";
import { keepVolumes, type KubectlPlace } from "../namespace/keepVolumes";
import type { GuardSettings } from "../namespace/renderGuard";

/** What the cluster and the platform offer to the namespace of a workload. */
export interface NamespaceServices {
  /** Where to run kubectl to keep the volumes. */
  readonly kubectl: KubectlPlace;
  /** Network policies and quotas for each namespace. */
  readonly guards: GuardSettings;
  /** Unset: apps are only reachable in the cluster and at their own addresses. */
  readonly ingress: StackIngress | undefined;
  readonly backups: Backups;
}

interface AppNamespace {
  readonly namespace: Resource;
  readonly place: GatePlace;
  /** What becomes of the volumes when the namespace is deleted. Unset: it never is. */
  readonly volumes?: "keep" | "discard";
  /** The ingress, if a route of the namespace may be behind its gate. */
  readonly gate: StackIngress | undefined;
  /** Creates the policies and the quota. Unset: they and the gate are delivered with the apps. */
  readonly guard?: (options: ResourceOptions) => Resource[];
}

/** A namespace whose shared objects have the label `app.kubernetes.io/part-of`. */
export function placeIn(namespace: string, partOf: string): GatePlace {
  return { namespace, labels: { "app.kubernetes.io/part-of": partOf }, annotations: {} };
}

/**
 * Creates what the apps of a namespace need first: their volumes of earlier runs, the guard, the gate
 * and the backups.
 *
 * @param opts the options of `parent`.
 * @returns `options` for other objects in the namespace. Apps depend on `ready`, and on `gate` unless
 * their routes do the waiting.
 */
export function prepareNamespace(
  { namespace, place, volumes, gate: ingress, guard }: AppNamespace,
  { kubectl, backups }: NamespaceServices,
  parent: Resource,
  opts: ResourceOptions,
) {
  const after = (needs: readonly Resource[]) => inheritOptions(parent, opts, [namespace, ...needs]);
  const kept = volumes && [
    keepVolumes(
      { namespace: place.namespace, kubectl, discard: volumes === "discard" },
      { parent, dependsOn: [namespace], deletedWith: opts.deletedWith },
    ),
  ];
  const options = after(kept ?? []);
  const guarded = guard?.(options) ?? [];
  const gate = [
    ...(ingress?.users ? [createGateUsers(place, ingress.users, options)] : []),
    ...(ingress && guard ? [createGate(place, ingress.settings.gate, after(ingress.ready))] : []),
  ];
  // Jobs must be deleted before the volumes are kept. In a namespace that stays, they come last.
  const jobs = backups.protect(place.namespace, [namespace, ...(kept ?? [...guarded, ...gate])]);
  return { options, gate, ready: [namespace, ...(kept ?? []), ...guarded, ...jobs] };
}
