import type { apps, batch, core, meta } from "@pulumi/kubernetes/types/output";
import { type Api, list, read } from "../api";
import { conditionOf, isTrue } from "../objects";
import type { Wait } from "../waiting";
import { patience, type Pod, troubleOf, unlessOverloaded } from "./pods";
import { allowedSeconds, waitSeconds } from "./startup";
import type { Sparse } from "../../shared/sparse";

/** An object that runs pods. */
export interface Workload {
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" | "Job";
  readonly namespace: string;
  readonly name: string;
  /** The spec that Pulumi has recorded. Default: whatever the cluster has. */
  readonly wanted?: Spec | undefined;
  /** The API path of the object from which the Prometheus operator makes this workload. */
  readonly source?: string;
  /** How many seconds it may take to become ready. Default: an app's own limit, or 15 minutes. */
  readonly timeout?: number;
}

interface Spec {
  readonly replicas?: number;
  readonly strategy?: { readonly type?: string };
  readonly template?: Sparse<core.v1.PodTemplateSpec>;
}

interface Condition {
  readonly type?: string;
  readonly status?: string;
  readonly message?: string;
  readonly observedGeneration?: number;
}

interface Live {
  readonly metadata: Sparse<meta.v1.ObjectMeta>;
  readonly spec: Spec & Sparse<Pick<apps.v1.StatefulSetSpec, "selector" | "updateStrategy">>;
  readonly status?: { readonly conditions?: readonly Condition[] } & Sparse<
    Omit<apps.v1.StatefulSetStatus & apps.v1.DaemonSetStatus & batch.v1.JobStatus, "conditions">
  >;
}

/** How far the rollout of a workload has come. */
export interface Progress {
  /** Empty when the wanted version is ready, and no other version runs. */
  readonly waits: readonly Wait[];
  /** Reads the pods of the wanted version. */
  readonly pods?: () => Promise<Pod[]>;
  readonly hasFailed?: boolean;
  /** The seconds that an app may take, if its startup probes decide that. */
  readonly startLimit?: number;
}

const pathOf = (kind: Workload["kind"] | "ReplicaSet", namespace: string): string =>
  `/apis/${kind === "Job" ? "batch" : "apps"}/v1/namespaces/${namespace}/${kind.toLowerCase()}s`;

const imagesOf = ({ template }: Spec) =>
  template?.spec?.containers?.map(({ image }) => image).join();

const revisionOf = ({ metadata }: Live) =>
  metadata.annotations?.["deployment.kubernetes.io/revision"];

async function currentPods(api: Api, { kind, namespace }: Workload, live: Live): Promise<Pod[]> {
  const labels = Object.entries(live.spec.selector?.matchLabels ?? {}).map((one) => one.join("="));
  const selected = `?labelSelector=${encodeURIComponent(labels.join())}`;
  const all = await list<Pod>(api, `/api/v1/namespaces/${namespace}/pods${selected}`);
  // Kubernetes keeps evicted pods long after others have taken their place.
  const pods = all.filter(
    ({ status }) => kind === "Job" || !/Failed|Succeeded/.test(status?.phase ?? ""),
  );
  const owns = (owner: Live, { metadata }: Pick<Pod, "metadata">) =>
    metadata?.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true;
  // A StatefulSet does not replace a pod that is not ready: its old pods count as well.
  if (kind !== "Deployment") return pods.filter((pod) => owns(live, pod));
  const sets = await list<Live>(api, pathOf("ReplicaSet", namespace) + selected);
  const current = sets.find(
    (set) => owns(live, set) && revisionOf(set) === revisionOf(live) && set.spec.replicas !== 0,
  );
  return pods.filter((pod) => pod.metadata?.deletionTimestamp ?? (current && owns(current, pod)));
}

/** How somebody has changed a workload outside Pulumi, so that waiting for it is pointless. */
function changedByHand({ wanted }: Workload, live: Live | undefined): string | undefined {
  if (wanted === undefined) return undefined;
  if (live === undefined) return "was deleted";
  if (live.spec.replicas === 0 && wanted.replicas !== 0) return "was scaled to 0";
  const [liveImages, wantedImages] = [imagesOf(live.spec), imagesOf(wanted)];
  return liveImages === wantedImages
    ? undefined
    : `was changed from ${wantedImages ?? ""} to ${liveImages ?? ""}`;
}

/** The same rule as that of `kubectl rollout status`. */
function isRolledOut({ metadata, spec, status = {} }: Live): boolean {
  const { replicas: wanted = 1, updateStrategy } = spec;
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  return (
    status.observedGeneration === metadata.generation &&
    (updatedReplicas === wanted || updateStrategy?.type === "OnDelete") &&
    replicas === wanted &&
    availableReplicas === wanted
  );
}

/** Whether a DaemonSet is rolled out. It does not wait for the pods of nodes that are down. */
async function runsOnEachNode(api: Api, { metadata, spec, status = {} }: Live): Promise<boolean> {
  if (status.observedGeneration !== metadata.generation) return false;
  const { desiredNumberScheduled: wanted = 0, numberAvailable: available = 0 } = status;
  const updated =
    spec.updateStrategy?.type === "OnDelete" ? wanted : (status.updatedNumberScheduled ?? 0);
  if (available === wanted && updated === wanted) return true;
  const nodes = await list<Sparse<core.v1.Node>>(api, "/api/v1/nodes");
  const down = nodes.filter((node) => !isTrue(node, "Ready")).length;
  // Ignore `updated`: the pod of a dead node holds up a rolling update until that node is back.
  return down > 0 && available + down >= wanted;
}

/** Why the Prometheus operator has not yet made the StatefulSet that its object asks for. */
async function unreconciled(api: Api, source: string): Promise<Wait | undefined> {
  const live = await read<Live>(api, source);
  const { status, message, observedGeneration } = (live && conditionOf(live, "Reconciled")) ?? {};
  if (status === undefined || observedGeneration !== live?.metadata.generation)
    return { line: "the operator has not set it up", patience: patience.away };
  return status === "False" ? { line: message ?? "", patience: patience.settling } : undefined;
}

function startLimitOf({ kind, timeout }: Workload, { metadata, spec }: Live): number | undefined {
  const isOfChart = metadata.annotations?.["meta.helm.sh/release-name"] !== undefined;
  const allowed = allowedSeconds(spec.template?.spec);
  if (kind !== "Deployment" || isOfChart || timeout !== undefined || allowed === 0)
    return undefined;
  // A rolling update starts one pod after the other.
  const starts = spec.strategy?.type === "Recreate" ? 1 : (spec.replicas ?? 1);
  return waitSeconds(allowed * starts);
}

export async function progressOf(api: Api, workload: Workload): Promise<Progress> {
  const { kind, namespace, name, source } = workload;
  const before = source === undefined ? undefined : await unreconciled(api, source);
  if (before !== undefined) return { waits: [before] };
  const live = await read<Live>(api, `${pathOf(kind, namespace)}/${name}`);
  const change = changedByHand(workload, live);
  if (change !== undefined)
    return { waits: [{ line: `its ${kind} ${change} outside Pulumi`, patience: 0 }] };
  if (live === undefined) {
    const isGone = { line: `its ${kind} is missing`, patience: patience.settling };
    // A missing Job counts as done, because people delete finished Jobs.
    return { waits: kind === "Job" ? [] : [isGone] };
  }
  const isDone = async () => {
    if (kind === "Job") return isTrue(live, "Complete");
    return kind === "DaemonSet" ? runsOnEachNode(api, live) : isRolledOut(live);
  };
  if (await isDone()) return { waits: [] };
  const refusal = isTrue(live, "ReplicaFailure") && conditionOf(live, "ReplicaFailure")?.message;
  // Wait longer if old pods still run: they free their share of the quota when they end.
  const seconds = live.status?.replicas ? patience.away : patience.settling;
  const startLimit = startLimitOf(workload, live);
  const timeout = workload.timeout ?? startLimit ?? patience.slow;
  return {
    waits: [
      { line: `it was not ready within ${Math.round(timeout / 60)} minutes`, patience: timeout },
      ...(refusal ? [{ line: refusal, patience: unlessOverloaded(refusal, seconds) }] : []),
    ],
    pods: () => currentPods(api, workload, live),
    hasFailed: isTrue(live, "Failed"),
    startLimit,
  };
}

/**
 * Whether a pod has ever passed its readiness probe. A pod without a probe never counts, because it
 * is ready even between two crashes.
 */
export function hasBeenReady({ spec, status }: Pod): boolean {
  const { status: is, lastTransitionTime = "" } = conditionOf({ status }, "Ready") ?? {};
  // `Ready` is false when a pod starts, so a later transition means that it has been true.
  const hasChanged = Date.parse(lastTransitionTime) > Date.parse(status?.startTime ?? "") + 3000;
  return spec?.containers?.[0]?.readinessProbe !== undefined && (is === "True" || hasChanged);
}

/** Deletes the pods that keep crashing: Kubernetes would try again only after up to five minutes. */
export async function restartCrashing(api: Api, workload: Workload, tell: (line: string) => void) {
  const { pods } = await progressOf(api, workload);
  for (const pod of (await pods?.()) ?? []) {
    const { namespace = "", name = "", deletionTimestamp } = pod.metadata ?? {};
    if (deletionTimestamp || !troubleOf(pod, false)?.ended?.isLooping) continue;
    tell(`Pod ${namespace}/${name} keeps crashing: deleting it, for a new try`);
    await api(`/api/v1/namespaces/${namespace}/pods/${name}`, "DELETE");
  }
}

export const isOfRelease = ({ metadata }: Pick<Live, "metadata">, release: string): boolean =>
  metadata.annotations?.["meta.helm.sh/release-name"] === release;

/** What a Helm release runs, with the StatefulSets that the Prometheus operator makes for it. */
export async function workloadsOf(
  api: Api,
  namespace: string,
  release: string,
): Promise<Workload[]> {
  const names = async (path: string) =>
    (await list<Live>(api, path)).flatMap((one) =>
      isOfRelease(one, release) ? (one.metadata.name ?? []) : [],
    );
  const found: Workload[] = [];
  for (const kind of ["Deployment", "StatefulSet", "DaemonSet", "Job"] as const)
    for (const name of await names(pathOf(kind, namespace))) found.push({ kind, namespace, name });
  for (const [plural, prefix] of [
    ["prometheuses", "prometheus"],
    ["alertmanagers", "alertmanager"],
  ]) {
    const path = `/apis/monitoring.coreos.com/v1/namespaces/${namespace}/${plural}`;
    for (const name of await names(path))
      found.push({
        kind: "StatefulSet",
        namespace,
        name: `${prefix}-${name}`,
        source: `${path}/${name}`,
      });
  }
  return found;
}
