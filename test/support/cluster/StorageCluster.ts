// Follows pv_controller.go, pvc_protection_controller.go and the scheduler's volume binding in
// Kubernetes, and the provisioners of local-path and csi-driver-nfs.
import { isDeepStrictEqual } from "node:util";
import { tagOf } from "../../../components/backup/restorer/jobs.ts";
import type { PodSpec } from "../../../components/cluster/kinds.ts";
import { hostsOf } from "../../../components/cluster/nodes";
import { renderRetainingClass } from "../../../components/k3s/storageClass";
import { renderNfsClass } from "../../../components/platform/csi-driver-nfs/values";
import type * as claims from "../../../components/volumeMoves/claims";
import { storageFolder } from "../../../components/volumeMoves/folders";
import type { Config } from "../../../config/schema";
import { mebibytesOf } from "../../../config/values/quantity";
import type { Stored } from "./FakeApi";
import { affinityTo, FakeCluster, type Workload } from "./FakeCluster";
import type { Backup, Content, Exit } from "./FakeData";
import { claimsOf, hasEnded, type Pod, variable } from "./pods";
import { isEmpty, MoveJobs } from "./MoveJobs";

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

/** The database servers' volumes are those of `FakeCluster`. */
const isBoundHere = (namespace = "postgres") => namespace !== "postgres";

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
  /** The NFS servers that do not answer. */
  readonly silent = new Set<string>();
  /** What the stand-in for the restorer has done, in the words of `pulumi up`. */
  readonly fills: string[] = [];
  /** The pods whose folder was erased below them. A new folder of that name is another one. */
  private readonly stale = new WeakSet<Pod>();
  private readonly waitsSince = new WeakMap<Pod, number>();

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
    return this.all<Volume>(volumeKind).filter(({ spec }) => isBoundHere(spec.claimRef?.namespace));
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
    const written = change.writes && { isWritten: true, writtenAt: this.now / 1000 };
    for (const tag of tags) super.change([this.keyOf(tag)], { ...written, ...change });
  }

  /** Whether the newest backup has what a folder lacks; see `is_outdated` in restic.sh. */
  lacksData(tag: string): boolean {
    const [content, mark] = [this.contentOf(tag), this.newest(tag)?.generation];
    if (mark === undefined) return false;
    return isEmpty(content) || (content.isHeld === true && !content.marks?.includes(mark));
  }

  override backupJob(pod: Pod, age: number): Exit | undefined {
    if (pod.metadata.name.startsWith("move-")) return this.moveJobs.run(pod, age);
    const [tag = "", action] = [tagOf(pod.spec as PodSpec), variable(pod, "ACTION")];
    // See `spare_newer` in restic.sh.
    const [content, mark] = [this.contentOf(tag), this.newest(tag)?.generation];
    const isNewer = mark === undefined ? !isEmpty(content) : content.marks?.includes(mark);
    if (isNewer && action === "restore" && variable(pod, "COPY")?.endsWith("+unless-newer"))
      return [0, '{"result":"unchanged"}'];
    if (!["save", "checkpoint"].includes(action ?? "") || !this.lacksData(tag))
      return super.backupJob(pod, age);
    return action === "checkpoint" && isEmpty(this.contentOf(tag))
      ? [0, JSON.stringify({ result: "empty", time: this.time, places: ["nas"] })]
      : [1, "not saved: the volume waits for its data"];
  }

  /** Stands in for the await container, the restorer, and `fill` in restic.sh, which takes 4 seconds. */
  override awaitsData(pod: Pod): boolean {
    const variables = (pod.spec.initContainers ?? []).flatMap(({ env = [] }) => env);
    const tags = variables.flatMap(({ name, value = "" }) => (name === "WAITS_FOR" ? value : []));
    const awaited = tags.filter((tag) => this.lacksData(tag) || this.contentOf(tag).isHeld);
    const since = this.waitsSince.get(pod) ?? this.second;
    this.waitsSince.set(pod, since);
    for (const tag of this.second - since < 4 ? [] : awaited) this.fill(tag);
    return awaited.length > 0;
  }

  override applyStorage({ storage: { nfs } }: Config): void {
    if (nfs && this.get("storageclasses", undefined, "nfs-client"))
      this.put("storageclasses", renderNfsClass(nfs));
  }

  protected override leaveMark(tag: string, generation: number): void {
    const { marks = [] } = this.contentOf(tag);
    this.change([tag], { marks: [...marks, generation], isWritten: false });
    // The restorer reads this from the pod of the backup.
    const data = { ...this.ledger.data, [`saved.${tag}`]: this.time, [`places.${tag}`]: "nas" };
    this.put("configmaps", { ...this.ledger, data });
  }

  /** See `put_back` in restic.sh. */
  override bringMarks(folder: string, backup: Backup | undefined): void {
    const newest = backup && this.newest(backup.tag.replace("+draft", ""));
    const marks = [...(backup?.marks ?? []), ...(newest ? [newest.generation] : [])];
    this.change([folder], { marks, isWritten: false, writtenAt: backup?.writtenAt });
  }

  private fill(tag: string): void {
    const [backup, content] = [this.newest(tag), this.contentOf(tag)];
    if (backup && this.lacksData(tag)) {
      const kept = `${this.keyOf(tag)}/.before-restore-${this.second}`;
      if (!isEmpty(content)) this.data.set(kept, content);
      const note = isEmpty(content) ? "" : `; what was there is in ${kept}`;
      this.fills.push(`${tag}: restored from the backup of ${backup.time}${note}`);
      this.change([tag], { writes: backup.writes, moment: backup.moment });
      this.bringMarks(tag, backup);
    }
    this.change([tag], { isHeld: false });
  }

  protected override hangs(pod: Pod): boolean {
    const servers = this.claimsOf(pod).map((name) => this.folder(name).split(":")[0] ?? "");
    const isStale = this.claimsOf(pod).some((name) => !this.data.has(this.folder(name)));
    if (pod.status.phase === "Running" && isStale) this.stale.add(pod);
    const waits = pod.status.phase === "Running" && servers.some((one) => this.silent.has(one));
    return waits || this.stale.has(pod);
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
    if (pod.spec.volumes?.some(({ nfs }) => this.silent.has(nfs?.server ?? ""))) return false;
    return this.claimsOf(pod).every(
      (name) =>
        !this.silent.has(this.folder(name).split(":")[0] ?? "") &&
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
    const { uid, namespace, name = "" } = spec.claimRef ?? {};
    const phase = this.get(claimKind, namespace, name)?.metadata.uid === uid ? "Bound" : "Released";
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
    if (annotations?.[bindCompleted] || !isBoundHere(namespace)) return;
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
    if (this.silent.has(nfs?.server ?? "")) return undefined;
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
          local: { path: `${storageFolder}/${name}_apps_${metadata.name}` },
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
