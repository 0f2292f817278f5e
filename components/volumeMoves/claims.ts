// Binds claims to volumes, and releases them, in such a way that no provisioner deletes any data.
import { isDeepStrictEqual } from "node:util";
import type { core } from "@pulumi/kubernetes/types/output";
import { appsNamespace } from "../../catalogue/network";
import type { Template } from "../updates/deployed";
import { pathOf, type Pod } from "../cluster/kinds.ts";
import { isOfBackups } from "../backup/restorer/jobs.ts";
import { type Api, change, list, read } from "../cluster/api";
import { deadHost, hostsOf } from "../cluster/nodes";
import type { Metadata } from "../cluster/objects";
import { until, type Watch } from "../cluster/waiting";
import type { Sparse } from "../shared/sparse";

type Stored<Kind> = Sparse<Omit<Kind, "metadata">> & { readonly metadata: Metadata };
export type Claim = Stored<core.v1.PersistentVolumeClaim>;
export type Volume = Stored<core.v1.PersistentVolume>;

const claimsIn = (namespace: string) => `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
export const claimsPath = claimsIn(appsNamespace);
export const volumesPath = "/api/v1/persistentvolumes";

/** A name in the stack file has no dot, so no app has a claim with one of these endings. */
export const [incomingSuffix, unusedSuffix] = [".incoming", ".unused"];

/** Pulumi's provider would take over the fields of the manager `kubectl`, and remove `volumeName`. */
const asBramble = "?fieldManager=bramble";

export const namespaceOf = ({ metadata }: Claim): string => metadata.namespace ?? appsNamespace;

export const readClaim = (api: Api, name: string, namespace: string = appsNamespace) =>
  read<Claim>(api, `${claimsIn(namespace)}/${name}`);

/** The scheduler sets it to have a volume made on a host. */
export const selectedNode = "volume.kubernetes.io/selected-node";

export async function volumeOf(api: Api, claim: Claim | undefined): Promise<Volume | undefined> {
  const name = claim?.spec?.volumeName;
  return name ? read<Volume>(api, `${volumesPath}/${name}`) : undefined;
}

/** The volumes that a claim of the apps has, has had, or gets once it is made. */
export const reservedFor = (claim: string, volumes: readonly Volume[]): Volume[] =>
  volumes.filter(
    ({ spec: { claimRef } = {} }) =>
      claimRef?.namespace === appsNamespace && claimRef.name === claim,
  );

/** Whether a volume is on a host that has left the cluster. */
export async function hasLostHost(api: Api, volume: Volume): Promise<boolean> {
  const [host] = hostsOf(volume);
  return host !== undefined && (await api(`/api/v1/nodes/${host}`)) === undefined;
}

/**
 * Creates a claim unless it exists, without what Kubernetes has noted about an earlier binding.
 *
 * @param host where a new volume is made for it. Default: where its first pod runs.
 */
export async function createClaim(api: Api, claim: Claim, host?: string): Promise<void> {
  const [{ metadata, spec }, namespace] = [claim, namespaceOf(claim)];
  const { name, labels } = metadata;
  const annotations = Object.fromEntries(
    Object.entries(metadata.annotations ?? {}).filter(([key]) => !/^(pv|volume)\./.test(key)),
  );
  await api(claimsIn(namespace) + asBramble, "POST", {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace, labels, annotations: { ...annotations, [selectedNode]: host } },
    spec,
  });
}

export const setPolicy = (watch: Watch, { metadata }: Volume, policy = "Retain") =>
  change<Volume>(watch, `${volumesPath}/${metadata.name}`, (live) => ({
    ...live,
    spec: { ...live.spec, persistentVolumeReclaimPolicy: policy },
  }));

/** Deletes a PersistentVolume, and keeps its data. */
export async function forgetVolume(watch: Watch, volume: Volume): Promise<void> {
  const { name } = volume.metadata;
  await setPolicy(watch, volume);
  await watch.api(`${volumesPath}/${name}`, "DELETE");
  const line = `the PersistentVolume ${name} is still being deleted`;
  await until(watch, `waiting for the PersistentVolume ${name}`, async () =>
    (await watch.api(`${volumesPath}/${name}`)) ? [{ line, patience: 300 }] : [],
  );
}

const sourceOf = ({ spec }: Volume) => spec?.local ?? spec?.hostPath ?? spec?.csi;

/**
 * Writes a PersistentVolume that no claim holds. It gets the policy Retain: Kubernetes reports it
 * as released for a moment longer, and its provisioner would delete it.
 */
export async function putVolume(watch: Watch, wanted: Volume): Promise<void> {
  const { name, labels, annotations } = wanted.metadata;
  const path = `${volumesPath}/${name}`;
  const spec = { ...wanted.spec, persistentVolumeReclaimPolicy: "Retain" };
  const live = await read<Volume>(watch.api, path);
  // Kubernetes cannot change the folder of a volume.
  const isReplaced = live && !isDeepStrictEqual(sourceOf(live), sourceOf(wanted));
  if (isReplaced || live?.metadata.deletionTimestamp) await forgetVolume(watch, wanted);
  const edit = (one: Volume) => ({ ...one, metadata: { ...one.metadata, labels }, spec });
  if (await change(watch, path, edit)) return;
  const metadata = { name, labels, annotations };
  const created = { apiVersion: "v1", kind: "PersistentVolume", metadata, spec };
  await watch.api(volumesPath + asBramble, "POST", created);
}

export const mounts = ({ spec }: Template, claim: string): boolean =>
  spec?.volumes?.some((one) => one.persistentVolumeClaim?.claimName === claim) === true;

export const hasEnded = ({ status }: Pod): boolean =>
  status.phase === "Succeeded" || status.phase === "Failed";

/** The pods that keep a claim from being deleted. One that has ended does that too. */
export async function holdersOf(
  api: Api,
  claim: string,
  namespace: string = appsNamespace,
): Promise<Pod[]> {
  const pods = await list<Pod>(api, pathOf("pods", namespace));
  return pods.filter((pod) => pod.spec.nodeName !== undefined && mounts(pod, claim));
}

interface Vacating {
  readonly namespace?: string;
  /** Throws if the apps may run again. Their pods would come back for ever. */
  readonly confirm?: () => Promise<void>;
  /** The volume's NFS server or host is gone, so a pod may never be reported as ended. */
  readonly isLost?: boolean | undefined;
}

/** A kubelet kills a pod at its `deletionTimestamp`. It gets this many milliseconds to report that. */
const reporting = 30_000;

/**
 * Deletes the pods that hold a claim. If the claim is being deleted, it waits until that is gone.
 *
 * @returns the name of one of those pods that was no backup job, and so may have written.
 */
export async function vacate(
  watch: Watch,
  claim: string,
  { namespace = appsNamespace, confirm, isLost }: Vacating = {},
): Promise<string | undefined> {
  const { api, clock } = watch;
  let writer: string | undefined;
  await until(watch, `releasing the volume ${claim}`, async () => {
    const isDeleted = Boolean((await readClaim(api, claim, namespace))?.metadata.deletionTimestamp);
    const pods = await holdersOf(api, claim, namespace);
    if (pods.length > 0) await confirm?.();
    for (const pod of pods) {
      const { name, labels, deletionTimestamp } = pod.metadata;
      const job = labels?.["job-name"];
      if (!isOfBackups(pod)) writer = name;
      if (isLost && clock.now() > Date.parse(deletionTimestamp ?? "") + reporting)
        await api(`${pathOf("pods", namespace, name)}?gracePeriodSeconds=0`, "DELETE");
      if (deletionTimestamp) continue;
      if (!isDeleted && !isOfBackups(pod) && !hasEnded(pod))
        throw new Error(`pod ${name} has started meanwhile\n→ run this again`);
      // The Job of a running backup would start another pod.
      if (job && isOfBackups(pod) && !hasEnded(pod))
        await api(`${pathOf("jobs", namespace, job)}?propagationPolicy=Background`, "DELETE");
      await api(pathOf("pods", namespace, name), "DELETE");
    }
    const running = pods.filter((pod) => !isLost && !hasEnded(pod));
    const dead = await deadHost(api, ...running.map(({ spec }) => [spec.nodeName]));
    if (dead) return [{ line: `a pod still uses ${claim}: ${dead}`, patience: 0 }];
    const lines = pods.map(({ metadata }) => `pod ${metadata.name} still uses ${claim}`);
    if (isDeleted) lines.push(`the claim ${claim} is still being deleted`);
    return lines.map((line) => ({ line, patience: 300 }));
  });
  return writer;
}

/** Deletes a claim, and keeps its volume. Returns the same as {@link vacate}. */
export async function release(
  watch: Watch,
  claim: string,
  how: Vacating = {},
): Promise<string | undefined> {
  const { namespace = appsNamespace } = how;
  const volume = await volumeOf(watch.api, await readClaim(watch.api, claim, namespace));
  if (volume) await setPolicy(watch, volume);
  await watch.api(`${claimsIn(namespace)}/${claim}`, "DELETE");
  return vacate(watch, claim, how);
}
