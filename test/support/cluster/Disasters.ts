// What happens to a `StorageCluster` outside a run of Pulumi. The scripts that do it for real need
// hosts, so each method here stands in for one, and names it. The tier `scripts` tests those scripts.
import { posix } from "node:path";
import { hostsOf } from "../../../components/cluster/nodes";
import { storageFolder } from "../../../components/volumeMoves/folders";
import { affinityTo, type Workload } from "./FakeCluster";
import { isEmpty } from "./MoveJobs";
import { claimsOf, type Pod } from "./pods";
import { placeOf, type StorageCluster, type Volume } from "./StorageCluster";

export class Disasters {
  /** Puts back the objects of a cluster in which nothing is deployed. */
  readonly blank: () => void;

  constructor(private readonly cluster: StorageCluster) {
    this.blank = cluster.snapshot();
  }

  /** Erases the disk of a host or of an NFS server. */
  wipe(place: string): void {
    const { data, moveJobs } = this.cluster;
    for (const all of [data, moveJobs.hadApps])
      for (const key of all.keys()) if (key.startsWith(`${place}:`)) all.delete(key);
  }

  /** The CronJobs of the backups, as their schedule runs them. */
  async backUp(): Promise<void> {
    const { cluster } = this;
    type CronJob = Workload & { spec: { jobTemplate: Pick<Workload, "spec"> } };
    const jobs = cluster
      .all<CronJob>("cronjobs")
      .filter(({ metadata }) => metadata.name.startsWith("backup-"))
      .map(({ metadata, spec }) => ({
        metadata: { name: `${metadata.name}-${cluster.second}`, namespace: "apps" },
        spec: { ...spec.jobTemplate.spec, backoffLimit: 0 },
      }));
    for (const job of jobs) cluster.put("jobs", job);
    await cluster.run(() => false, 8);
    for (const job of jobs) cluster.remove("jobs", job);
  }

  /** `volumes` in restored.sh, after the objects of a snapshot are back. */
  afterRestore(): void {
    const metadata = { name: "bramble-restored", namespace: "kube-system" };
    this.cluster.put("configmaps", { metadata });
  }

  /**
   * `reassign` in k3s-node.sh for a dead host, or its `lost` for a host with a new disk, which is its
   * own target: each volume gets an empty folder under its path.
   */
  reassign(host: string, target: string): void {
    const { cluster } = this;
    const lost = cluster.volumes.filter((one) => hostsOf(one).includes(host));
    for (const volume of lost.filter(({ spec }) => !spec.claimRef?.name?.includes("."))) {
      const moved = { ...volume, spec: { ...volume.spec, nodeAffinity: affinityTo(target) } };
      this.putAside(placeOf(moved));
      cluster.remove("persistentvolumes", volume, true);
      cluster.put("persistentvolumes", moved);
      cluster.change([placeOf(moved)], {});
    }
    for (const pod of cluster.all<Pod>("pods"))
      if (pod.spec.nodeName === host && claimsOf(pod).length > 0) cluster.remove("pods", pod, true);
  }

  /** found-volumes.sh in a new cluster, whose hosts all have the same epoch. */
  findVolumes(): void {
    const { cluster } = this;
    const folders = [...cluster.data]
      .filter(([key, content]) => /:.*\/pvc-[^/.]+$/.test(key) && !isEmpty(content))
      .sort(([, one], [, other]) => (other.writtenAt ?? 0) - (one.writtenAt ?? 0));
    for (const [key] of folders) {
      const [host = "", path = ""] = key.split(":");
      const [name = "", namespace, claim = ""] = posix.basename(path).split("_");
      if (cluster.volumes.some(({ spec }) => spec.claimRef?.name === claim)) {
        this.putAside(key);
        continue;
      }
      cluster.put<Volume>("persistentvolumes", {
        metadata: { name },
        spec: {
          accessModes: ["ReadWriteOnce"],
          capacity: { storage: "1Pi" },
          claimRef: { namespace, name: claim },
          storageClassName: "local-path",
          persistentVolumeReclaimPolicy: "Delete",
          local: { path: `${storageFolder}/${posix.basename(path)}` },
          nodeAffinity: affinityTo(host),
        },
      });
      cluster.change([key], { isHeld: true });
    }
  }

  /** `put_aside` in volumes.sh, which prints the new name. */
  private putAside(key: string): void {
    const [{ data, fills, second }, content] = [this.cluster, this.cluster.data.get(key)];
    if (content === undefined) return;
    data.delete(key);
    data.set(`${key}.unused-${second}`, content);
    fills.push(`renamed ${key} -> ${key}.unused-${second}`);
  }
}
