// Finds the host behind a pod's trouble. The scheduler only counts "untolerated taint(s)".
import type { core } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../../shared/sparse";
import { type Api, list, read } from "../api";
import { hostsOf } from "../nodes";
import { isTrue, type StoredObject } from "../objects";

type Pod = Sparse<core.v1.Pod>;
type Node = StoredObject<core.v1.Node>;

/** Why a host takes no pods, such as `pi-4 is full`; undefined if nothing is wrong with it. */
export function faultOf(node: Node): string | undefined {
  const { name } = node.metadata;
  if (!isTrue(node, "Ready")) return `${name} is down`;
  if (isTrue(node, "DiskPressure")) return `${name} is full`;
  return isTrue(node, "MemoryPressure") ? `${name} is out of memory` : undefined;
}

/** The hosts to which a pod is tied. Empty if it can run anywhere. */
async function hostsFor(api: Api, pod: Pod): Promise<string[]> {
  const named = pod.spec?.nodeName ?? pod.spec?.nodeSelector?.["kubernetes.io/hostname"];
  return named === undefined ? hostsOfVolumes(api, pod) : [named];
}

/** The hosts on whose disks the volumes of a pod are. */
export async function hostsOfVolumes(api: Api, { metadata, spec }: Pod): Promise<string[]> {
  const claims = `/api/v1/namespaces/${metadata?.namespace ?? ""}/persistentvolumeclaims`;
  const hosts: string[] = [];
  for (const { persistentVolumeClaim: { claimName } = {} } of spec?.volumes ?? []) {
    if (claimName === undefined) continue;
    const claim = await read<Sparse<core.v1.PersistentVolumeClaim>>(api, `${claims}/${claimName}`);
    if (!claim?.spec?.volumeName) continue;
    const path = `/api/v1/persistentvolumes/${claim.spec.volumeName}`;
    hosts.push(...hostsOf((await read<Sparse<core.v1.PersistentVolume>>(api, path)) ?? {}));
  }
  return hosts;
}

/** The fault of a host on which a pod runs, or could run. */
export async function hostFault(api: Api, pod: Pod): Promise<string | undefined> {
  const faulty = (await list<Node>(api, "/api/v1/nodes")).filter(faultOf);
  if (faulty.length === 0) return undefined;
  const hosts = await hostsFor(api, pod);
  const node = faulty.find(({ metadata }) => hosts.length === 0 || hosts.includes(metadata.name));
  return node && faultOf(node);
}
