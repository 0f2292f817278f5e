// Follows pv_controller.go, pvc_protection_controller.go and the scheduler's volume binding in
// Kubernetes, and the provisioners of local-path and csi-driver-nfs.
import { isDeepStrictEqual } from "node:util";
import { hostsOf } from "../../../components/cluster/nodes";
import { renderRetainingClass } from "../../../components/k3s/storageClass";
import { renderNfsClass } from "../../../components/platform/csi-driver-nfs/values";
import type * as claims from "../../../components/volumeMoves/claims";
import { mebibytesOf } from "../../../config/values/quantity";
import type { Stored } from "./FakeApi";
import { affinityTo, FakeCluster, type Workload } from "./FakeCluster";
import type { Content, Exit } from "./FakeData";
import { claimsOf, hasEnded, type Pod } from "./pods";
import { MoveJobs } from "./MoveJobs";

export type Claim = Stored & { spec: NonNullable<claims.Claim["spec"]> };
export type Volume = Stored & {
  spec: NonNullable<claims.Volume["spec"]>;
  status?: { phase: string };
};
type StorageClass = Stored & {
  provisioner: string;
  reclaimPolicy: string;
  parameters?: { server: string; share: string };
};

const [claimKind, volumeKind] = ["persistentvolumeclaims", "persistentvolumes"];
const bindCompleted = "pv.kubernetes.io/bind-completed";
const selectedNode = "volume.kubernetes.io/selected-node";

const classes = [
  {
    metadata: {
      name: "local-path",
      annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
    },
    provisioner: "rancher.io/local-path",
    reclaimPolicy: "Delete",
  },
  renderRetainingClass(),
  renderNfsClass({ server: "nas", path: "/export", mountOptions: [] }),
] as StorageClass[];

/** The key of a volume's folder in `data`: `<host or server>:<path>`. */
export function placeOf(volume: Volume): string {
  const { local, csi } = volume.spec;
  const { server = "", share = "", subDir = "" } = csi?.volumeAttributes ?? {};
  return local ? `${hostsOf(volume).join()}:${local.path ?? ""}` : `${server}:${share}/${subDir}`;
}

const satisfies = ({ spec, metadata }: Volume, { spec: wanted }: Claim) =>
  !metadata.deletionTimestamp &&
  spec.storageClassName === wanted.storageClassName &&
  wanted.accessModes?.every((mode) => spec.accessModes?.includes(mode)) &&
  mebibytesOf(spec.capacity?.["storage"] ?? "") >=
    mebibytesOf(wanted.resources?.requests?.["storage"] ?? "");

/** A {@link FakeCluster} with three hosts and a NAS, in which the apps' data lies in folders. */
export class StorageCluster extends FakeCluster {
  /** The scheduler takes the first that fits. */
  override hosts = ["pi-2", "pi-3", "pi-1"];
  readonly moveJobs = new MoveJobs(this);

  constructor() {
    super();
    for (const one of classes) this.put("storageclasses", one);
    this.loops.push(() => {
      if (this.outage) return;
      // A provisioner may see a volume before the binder does, which is the order that does harm.
      for (const volume of this.volumes) this.syncVolume(volume);
      for (const claim of this.all<Claim>(claimKind)) this.syncClaim(claim);
    });
  }

  get volumes(): Volume[] {
    return this.all<Volume>(volumeKind).filter(({ spec }) => spec.claimRef?.namespace === "apps");
  }

  claim(name: string): Claim | undefined {
    return this.get<Claim>(claimKind, "apps", name);
  }

  /** The volume to which a claim is bound. */
  volume(claim: string): Volume | undefined {
    const { spec, metadata } = this.claim(claim) ?? {};
    const volume = this.get<Volume>(volumeKind, undefined, spec?.volumeName ?? "");
    return volume?.spec.claimRef?.uid === metadata?.uid ? volume : undefined;
  }

  /** The folder that a claim has now. */
  folder(claim: string): string {
    const volume = this.volume(claim);
    return volume ? placeOf(volume) : "";
  }

  override contentOf(tag: string): Content {
    return super.contentOf(this.keyOf(tag));
  }

  override change(tags: readonly string[], change: Partial<Content>): void {
    for (const tag of tags) super.change([this.keyOf(tag)], change);
  }

  override backupJob(pod: Pod, age: number): Exit | undefined {
    return pod.metadata.name.startsWith("move-")
      ? this.moveJobs.run(pod, age)
      : super.backupJob(pod, age);
  }

  /** A server-side apply keeps the fields of others, and removes those that it no longer sets. */
  override applyClaim(inputs: Stored): Stored {
    const [{ metadata, spec }, old] = [inputs as Claim, this.claim(inputs.metadata.name)];
    const wasNamed = JSON.stringify(old?.metadata.managedFields ?? []).includes("storageClassName");
    const fieldsV1 = { "f:spec": spec.storageClassName ? { "f:storageClassName": {} } : {} };
    return this.put(claimKind, {
      ...inputs,
      metadata: {
        ...old?.metadata,
        ...metadata,
        annotations: { ...old?.metadata.annotations, ...metadata.annotations },
        managedFields: [{ manager: "pulumi-kubernetes", operation: "Apply", fieldsV1 }],
      },
      spec: {
        ...(old?.spec ?? { storageClassName: "local-path" }),
        ...(wasNamed && { storageClassName: undefined }),
        ...spec,
      },
    });
  }

  override put<T extends Stored>(plural: string, given: T): T {
    const { namespace, name } = given.metadata;
    const fixed = {
      [claimKind]: ["accessModes", "storageClassName", "volumeName"],
      [volumeKind]: ["local", "csi", "nodeAffinity"],
    }[plural];
    const next = new Map(Object.entries(given.spec ?? {}));
    for (const [key, value] of Object.entries(this.get(plural, namespace, name)?.spec ?? {}))
      if (fixed?.includes(key) && !isDeepStrictEqual(value, next.get(key)))
        throw new Error(`${plural}/${name}: 422 spec.${key} is immutable`);
    return super.put(plural, given);
  }

  /** Claims and volumes have a finalizer. A pod that no kubelet runs needs no grace period. */
  override remove(plural: string, object: Stored, isForced?: boolean): void {
    const pod = plural === "pods" ? (object as Pod) : undefined;
    // A pod has a finalizer too, until its Job has counted it.
    const { namespace, labels } = object.metadata;
    const job = this.get<Workload>("jobs", namespace, labels?.["job-name"] ?? "");
    const isAtOnce = pod
      ? (hasEnded(pod) && !job?.status?.active) || !pod.spec.nodeName
      : ![claimKind, volumeKind].includes(plural);
    super.remove(plural, object, isForced ?? isAtOnce);
  }

  protected override schedule(pod: Pod): string | undefined {
    if (pod.metadata.namespace === "postgres") return super.schedule(pod);
    const names = this.claimsOf(pod);
    const claims = names.flatMap((name) => this.claim(name) ?? []);
    if (claims.filter(({ metadata }) => !metadata.deletionTimestamp).length < names.length)
      return undefined;
    const required = [
      pod.spec.nodeSelector?.["kubernetes.io/hostname"] ?? [],
      names.flatMap((name) => hostsOf(this.volume(name) ?? {})),
    ].flat();
    const host = this.hosts.find((one) => !this.isDead(one) && required.every((is) => is === one));
    const cause = required.some((one) => this.isDead(one))
      ? "had untolerated taint(s)"
      : "didn't match PersistentVolume's node affinity";
    const message = `0/3 nodes are available: 1 node(s) ${cause}.`;
    const refusal = { type: "PodScheduled", status: "False", reason: "Unschedulable", message };
    pod.status = { ...pod.status, conditions: host ? [] : [refusal] };
    const unbound = claims.filter(({ metadata }) => !this.volume(metadata.name));
    for (const { metadata } of unbound)
      if (host) metadata.annotations = { [selectedNode]: host, ...metadata.annotations };
    return unbound.length === 0 ? host : undefined;
  }

  protected override canMount(pod: Pod): boolean {
    return this.claimsOf(pod).every(
      (name) =>
        !this.claim(name)?.metadata.deletionTimestamp &&
        this.data.has(this.folder(name)) &&
        hostsOf(this.volume(name) ?? {}).every((host) => host === pod.spec.nodeName),
    );
  }

  /** The backups' own destination is not modelled. */
  private claimsOf({ spec }: Pod): string[] {
    return claimsOf({
      spec: { volumes: spec.volumes?.filter((one) => one.name !== "repository") },
    });
  }

  private keyOf(tag: string): string {
    return tag.startsWith("apps.") ? this.folder(tag.slice("apps.".length)) : tag;
  }

  private syncVolume(volume: Volume): void {
    const { metadata, spec, status } = volume;
    const isReclaimed =
      status?.phase === "Released" &&
      spec.persistentVolumeReclaimPolicy === "Delete" &&
      !hostsOf(volume).some((host) => this.isDead(host));
    // The NFS class has `onDelete: retain`.
    if (isReclaimed && spec.local) this.data.delete(placeOf(volume));
    if (isReclaimed || (metadata.deletionTimestamp && status?.phase !== "Bound"))
      this.remove(volumeKind, volume, true);
    const { uid, name = "" } = spec.claimRef ?? {};
    const phase = this.claim(name)?.metadata.uid === uid ? "Bound" : "Released";
    volume.status = { phase: uid ? phase : "Available" };
  }

  private syncClaim(claim: Claim): void {
    const { metadata, spec } = claim;
    const { name, namespace, uid, annotations } = metadata;
    if (metadata.deletionTimestamp) {
      const holds = (pod: Pod) => pod.spec.nodeName && claimsOf(pod).includes(name);
      if (!this.all<Pod>("pods").some(holds)) this.remove(claimKind, claim, true);
      return;
    }
    if (annotations?.[bindCompleted] || namespace !== "apps") return;
    const reserved = this.volumes.find(
      (one) =>
        (spec.volumeName ?? one.metadata.name) === one.metadata.name &&
        one.spec.claimRef?.name === name &&
        !one.spec.claimRef.uid &&
        satisfies(one, claim),
    );
    const volume = reserved ?? (spec.volumeName ? undefined : this.provision(claim));
    if (volume === undefined) return;
    const claimRef = { namespace, name, uid };
    const pair: Stored[] = [
      this.put(volumeKind, { ...volume, spec: { ...volume.spec, claimRef } }),
      this.put(claimKind, {
        ...claim,
        metadata: { ...metadata, annotations: { ...annotations, [bindCompleted]: "yes" } },
        spec: { ...spec, volumeName: volume.metadata.name },
      }),
    ];
    for (const one of pair) one.status = { phase: "Bound" };
  }

  private provision({ metadata, spec }: Claim): Volume | undefined {
    const { accessModes, storageClassName = "", resources } = spec;
    const found = this.get<StorageClass>("storageclasses", undefined, storageClassName);
    const [name, host = ""] = [`pvc-${metadata.uid ?? ""}`, metadata.annotations?.[selectedNode]];
    const nfs = found?.parameters;
    if (!found || (!nfs && (!host || this.isDead(host) || accessModes?.[0] !== "ReadWriteOnce")))
      return undefined;
    const subDir = `apps/${metadata.name}`;
    const source = nfs
      ? {
          csi: {
            driver: found.provisioner,
            volumeHandle: [nfs.server, nfs.share.slice(1), subDir, name, "retain"].join("#"),
            volumeAttributes: { ...nfs, subDir },
          },
        }
      : {
          local: { path: `/storage/${name}_apps_${metadata.name}` },
          nodeAffinity: affinityTo(host),
        };
    const volume = {
      metadata: { name },
      spec: {
        ...source,
        accessModes,
        storageClassName,
        capacity: resources?.requests,
        persistentVolumeReclaimPolicy: found.reclaimPolicy,
      },
    };
    this.change([placeOf(volume)], {});
    return volume;
  }
}
