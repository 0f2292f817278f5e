import type { Template } from "../../../components/updates/deployed";
import { awakeClock, starter } from "../../../components/backup/restorer/stopped.ts";
import { Transient, Unavailable } from "../../../components/cluster/patience.ts";
import type { Config } from "../../../config/schema";
import { specText, type Stored } from "./FakeApi";
import { restorer } from "./FakeData";
import { isOfJob, isReady, type Pod } from "./pods";
import { PodWorker } from "./PodWorker";
import { FakeServices } from "./Service";

export type Workload = Stored & {
  spec: {
    replicas?: number;
    template: Template;
    backoffLimit?: number;
    activeDeadlineSeconds?: number;
    minReadySeconds?: number;
    suspend?: boolean;
    strategy?: { type: string };
  };
  status?: {
    startTime?: string;
    active?: number;
    conditions?: { type: string; status?: string; reason?: string }[];
  };
};

/** Seconds after which Kubernetes notices a dead host, and after which it evicts the pods there. */
const [noticeSeconds, evictSeconds] = [40, 340];

export function affinityTo(host: string) {
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }];
  return { required: { nodeSelectorTerms: [{ matchExpressions }] } };
}

/**
 * Stands in for Kubernetes' controllers and Argo CD's self-heal. The restorer's part in a stop is
 * real. programs.ts says what each image does. All apps and their volumes are on pi-2; the shared
 * database servers are on pi-1. StorageCluster has volumes that can be elsewhere.
 */
export class FakeCluster extends FakeServices {
  hosts = ["pi-1", "pi-2"];
  /** The host that can die, and the second at which it has. */
  mortal = "pi-2";
  diedAt: number | undefined;
  private bootsAt: number | undefined;
  private readonly workers = new WeakMap<Pod, PodWorker>();
  private restorer = this.startRestorer();

  constructor() {
    super();
    this.put("configmaps", { metadata: { name: "ledger", namespace: restorer }, data: {} });
    this.loops.push(() => {
      if (this.second === this.bootsAt) this.boot();
      if (!this.outage) this.control();
      this.restorer.round();
    });
  }

  /** Switches all hosts off. Whatever runs stays half done. */
  cutPower(seconds = Infinity): void {
    this.outage = new Transient("connect EHOSTUNREACH", { isOff: true });
    this.bootsAt = this.second + seconds;
    this.restorer.process.lives = -1;
  }

  /** Ends a power cut, if there is one. */
  boot(): void {
    if (this.bootsAt === undefined) return;
    this.outage = this.bootsAt = undefined;
    this.restorer = this.startRestorer();
    for (const pod of this.all<Pod>("pods")) this.workers.get(pod)?.reboot();
  }

  /** The image and the file of each ready pod of an app. */
  serving(app: string): string[] {
    return this.all<Pod>("pods")
      .filter((pod) => pod.metadata.labels?.["app.kubernetes.io/name"] === app && isReady(pod))
      .map(({ spec, metadata }) =>
        `${spec.containers?.[0]?.image ?? ""} ${metadata.annotations?.["file"] ?? ""}`.trim(),
      );
  }

  applyClaim(inputs: Stored): Stored {
    this.addVolume(inputs, "pi-2");
    return this.put("persistentvolumeclaims", inputs);
  }

  addVolume({ metadata }: Stored, host: string): void {
    this.put("persistentvolumes", {
      metadata: { name: metadata.name },
      spec: { claimRef: metadata, nodeAffinity: affinityTo(host) },
      status: { phase: "Bound" },
    });
  }

  /** The host for a pod that names none. Undefined: it has to wait. */
  protected schedule({ metadata }: Pod): string | undefined {
    return ["postgres", "mariadb"].includes(metadata.namespace ?? "") ? "pi-1" : "pi-2";
  }

  protected canMount?(pod: Pod): boolean;

  /** Whether a pod neither works nor ends, because its NFS server does not answer. */
  protected hangs?(pod: Pod): boolean;

  /** Does what Pulumi does to the storage classes, which comes before all apps. */
  applyStorage?(config: Config): void;

  protected isDead(host: string | undefined): boolean {
    return this.diedAt !== undefined && host === this.mortal;
  }

  private startRestorer() {
    const process = this.process();
    const [start, awake] = [starter(process.api, restorer), awakeClock()];
    let running: Promise<unknown> | undefined;
    const round = () => {
      const [pods, jobs, cronJobs] = ["pods", "jobs", "cronjobs"].map((kind) => this.all(kind));
      running ??= start({ ledger: this.ledger, pods, jobs, cronJobs } as never, awake(this.now))
        .catch((error: unknown) => error instanceof Unavailable || this.faults.push(String(error)))
        .finally(() => (running = undefined));
    };
    return { process, round };
  }

  private control(): void {
    for (const app of this.stopped)
      if (!this.get("deployments", "apps", app)) this.stopped.delete(app);
    if (this.second % 15 === 0) this.autoscale();
    this.nodes();
    this.selfHeal();
    for (const one of this.all<Workload>("deployments")) this.deploy(one);
    for (const one of this.all<Workload>("jobs")) this.runJob(one);
    for (const pod of this.all<Pod>("pods")) this.kubelet(pod);
  }

  private isDown(pod: Pod): boolean {
    return this.isDead(pod.spec.nodeName);
  }

  private nodes(): void {
    const silent = this.second - (this.diedAt ?? Infinity);
    for (const name of this.hosts) {
      const status = name === this.mortal && silent > noticeSeconds ? "Unknown" : "True";
      const node =
        this.get("nodes", undefined, name) ?? this.put<Stored>("nodes", { metadata: { name } });
      node.status = { conditions: [{ type: "Ready", status }] };
    }
    for (const pod of silent > evictSeconds ? this.all<Pod>("pods") : [])
      if (this.isDown(pod)) this.remove("pods", pod);
  }

  private selfHeal(): void {
    type Application = Stored & { spec: { syncPolicy: { automated?: object } } };
    for (const { metadata, spec } of this.all<Application>("applications")) {
      const live = this.get<Workload>("deployments", "apps", metadata.labels?.["app"] ?? "");
      if (live?.spec.replicas === 0 && spec.syncPolicy.automated)
        this.put("deployments", { ...live, spec: { ...live.spec, replicas: 1 } });
    }
  }

  /** The load is always high. Like the real autoscaler, this leaves an app with 0 replicas alone. */
  private autoscale(): void {
    type Autoscaler = Stored & { spec: { maxReplicas: number } };
    for (const { metadata, spec } of this.all<Autoscaler>("horizontalpodautoscalers")) {
      const live = this.get<Workload>("deployments", "apps", metadata.name);
      if (live?.spec.replicas && live.spec.replicas !== spec.maxReplicas)
        this.put("deployments", { ...live, spec: { ...live.spec, replicas: spec.maxReplicas } });
    }
  }

  private podsOf(...owners: Stored[]): Pod[] {
    const uids = owners.map(({ metadata }) => metadata.uid);
    return this.all<Pod>("pods").filter((pod) =>
      uids.includes(pod.metadata.ownerReferences?.[0]?.uid),
    );
  }

  private addPod({ metadata: owner, spec: { template } }: Workload, labels: object): void {
    const pod = this.put("pods", {
      metadata: {
        ...(template.metadata as object),
        name: `${owner.name}-${this.second}`,
        namespace: owner.namespace,
        labels: { ...(template.metadata?.labels as object), ...labels },
        ownerReferences: [{ uid: owner.uid }],
      },
      spec: { ...template.spec },
      status: { phase: "Pending", startTime: this.time },
    });
    this.workers.set(pod, new PodWorker(this, pod));
  }

  private deploy(live: Workload): void {
    const { metadata, spec } = live;
    const { replicas = 1, template, minReadySeconds = 0 } = spec;
    if (replicas === 0) this.stopped.add(metadata.name);
    const isAvailable = (pod: Pod) =>
      isReady(pod) && (this.workers.get(pod)?.readySeconds ?? 0) > minReadySeconds;
    const sets = this.all<Workload>("replicasets").filter(
      (set) => set.metadata.ownerReferences?.[0]?.uid === metadata.uid,
    );
    const revision = "deployment.kubernetes.io/revision";
    const newest = Math.max(0, ...sets.map((set) => Number(set.metadata.annotations?.[revision])));
    const current =
      sets.find((set) => specText(set.spec.template) === specText(template)) ??
      this.put<Workload>("replicasets", {
        metadata: {
          name: `${metadata.name}-${newest}`,
          namespace: metadata.namespace,
          labels: template.metadata?.labels as Record<string, string>,
          ownerReferences: [{ uid: metadata.uid }],
        },
        spec: { template },
      });
    const isNewest = Number(current.metadata.annotations?.[revision]) === newest;
    current.metadata.annotations = { [revision]: String(isNewest ? newest : newest + 1) };
    metadata.annotations = { ...metadata.annotations, ...current.metadata.annotations };
    const own = this.podsOf(current).filter((pod) => !pod.metadata.deletionTimestamp);
    const old = this.podsOf(...sets).filter((pod) => !own.includes(pod));
    const isRolling = spec.strategy?.type === "RollingUpdate";
    const available = own.filter(isAvailable).length;
    const kept = isRolling
      ? old
          .filter((pod) => !pod.metadata.deletionTimestamp)
          .slice(0, Math.max(0, replicas - available))
      : [];
    for (const pod of [...own.slice(replicas), ...old.filter((one) => !kept.includes(one))])
      this.remove("pods", pod);
    if (own.length < replicas && (isRolling || old.length === 0))
      this.addPod(current, { "pod-template-hash": current.metadata.name });
    // A ReplicaSet does not count a pod that is being deleted; see IsPodActive in Kubernetes.
    const active = old.filter((pod) => !pod.metadata.deletionTimestamp);
    const isComplete = available === replicas && active.length === 0;
    const stays = isNewest && live.status?.conditions?.[0]?.reason === "NewReplicaSetAvailable";
    const reason = isComplete || stays ? "NewReplicaSetAvailable" : "ReplicaSetUpdated";
    live.status = {
      conditions: [{ type: "Progressing", reason }],
      ...{
        observedGeneration: metadata.generation,
        replicas: own.length + active.length,
        updatedReplicas: own.length,
        availableReplicas: [...own, ...old].filter(isAvailable).length,
      },
    };
  }

  private runJob(job: Workload): void {
    const { suspend, backoffLimit = 6, activeDeadlineSeconds = Infinity } = job.spec;
    const { startTime = this.time, conditions } = job.status ?? {};
    if (suspend || conditions) return;
    const { uid, name } = job.metadata;
    const pods = this.podsOf(job);
    const count = (phase: string) => pods.filter(({ status }) => status.phase === phase).length;
    const isLate = this.now - Date.parse(startTime) >= activeDeadlineSeconds * 1000;
    const type =
      count("Succeeded") > 0 ? "Complete" : (isLate || count("Failed") > backoffLimit) && "Failed";
    job.status = type ? { conditions: [{ type, status: "True" }] } : { startTime, active: 1 };
    if (isLate && type === "Failed") for (const pod of pods) this.remove("pods", pod);
    if (!type && count("Failed") === pods.length)
      this.addPod(job, { "job-name": name, "batch.kubernetes.io/controller-uid": uid });
  }

  private kubelet(pod: Pod): void {
    const { metadata } = pod;
    const owners = [...this.all("replicasets"), ...this.all("jobs")];
    const owner = owners.find((one) => one.metadata.uid === metadata.ownerReferences?.[0]?.uid);
    const isOrphan = (one: Stored) =>
      one.metadata.ownerReferences?.some(
        ({ uid }) => !this.all("deployments").some((live) => live.metadata.uid === uid),
      );
    if (!this.workers.has(pod)) return;
    if (!owner || (!isOfJob(pod) && isOrphan(owner))) this.remove("pods", pod);
    if (!pod.spec.nodeName) pod.spec = { ...pod.spec, nodeName: this.schedule(pod) };
    if (!pod.spec.nodeName || this.isDown(pod) || this.hangs?.(pod)) return;
    if (metadata.deletionTimestamp) {
      if (this.workers.get(pod)?.terminate()) this.remove("pods", pod, true);
    } else if (pod.status.phase !== "Pending" || this.canMount?.(pod) !== false)
      this.workers.get(pod)?.sync();
  }
}
