import type { apps, batch, core, meta, networking } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../shared/sparse";

export type Metadata = Sparse<meta.v1.ObjectMeta> & { readonly name: string };

interface AnyKind {
  readonly apiVersion: string;
  readonly spec: Readonly<Record<string, unknown>>;
  readonly status: Readonly<Record<string, unknown>>;
  readonly data: Readonly<Record<string, string>>;
}

/** An object in the cluster. `Kind` is its type in the SDK, such as `core.v1.Pod`. */
export type StoredObject<Kind = AnyKind> = Sparse<Kind> & {
  readonly kind: string;
  readonly metadata: Metadata;
};

interface Kinds {
  CronJob: batch.v1.CronJob;
  DaemonSet: apps.v1.DaemonSet;
  Deployment: apps.v1.Deployment;
  Event: core.v1.Event;
  Ingress: networking.v1.Ingress;
  Node: core.v1.Node;
  PersistentVolume: core.v1.PersistentVolume;
  PersistentVolumeClaim: core.v1.PersistentVolumeClaim;
  Pod: core.v1.Pod;
  Service: core.v1.Service;
  StatefulSet: apps.v1.StatefulSet;
}

/** Picks the objects of some kinds from a mixed list, with their types. */
export function ofKind<Kind extends keyof Kinds>(
  objects: readonly StoredObject<unknown>[] | undefined,
  ...kinds: readonly Kind[]
): StoredObject<Kinds[Kind]>[] {
  return (objects ?? []).filter((one): one is StoredObject<Kinds[Kind]> =>
    kinds.some((kind) => kind === one.kind),
  );
}

/** `<namespace>/<name>`. */
export const qualifiedName = ({ metadata }: Pick<StoredObject, "metadata">): string =>
  `${metadata.namespace ?? ""}/${metadata.name}`;

interface WithConditions<Condition> {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

interface Condition {
  readonly type?: string;
  readonly status?: string;
}

export function conditionOf<T extends Condition>({ status }: WithConditions<T>, type: string) {
  return status?.conditions?.find((one) => one.type === type);
}

export const isTrue = (object: WithConditions<Condition>, type: string): boolean =>
  conditionOf(object, type)?.status === "True";

export const hasLabels = (
  { metadata }: Pick<StoredObject, "metadata">,
  labels: Readonly<Record<string, string | undefined>>,
): boolean => Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value);

/** How many pods of a Deployment, StatefulSet or DaemonSet are ready, and how many should be. */
export function readiness(one: StoredObject<Kinds["Deployment" | "StatefulSet" | "DaemonSet"]>): {
  ready: number;
  wanted: number;
} {
  return one.kind === "DaemonSet"
    ? { ready: one.status?.numberReady ?? 0, wanted: one.status?.desiredNumberScheduled ?? 0 }
    : { ready: one.status?.readyReplicas ?? 0, wanted: one.spec?.replicas ?? 1 };
}
