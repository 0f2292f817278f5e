import type { core } from "@pulumi/kubernetes/types/output";
import { storageOf, type Template } from "../../../components/backup/changes/deployed";
import { tagOf } from "../../../components/backup/restorer/jobs.ts";
import type { PodSpec } from "../../../components/backup/restorer/objects.ts";
import { awakeClock, starter, stoppedIn } from "../../../components/backup/restorer/stopped.ts";
import { Unavailable } from "../../../components/cluster/patience.ts";
import { FakeApi, specText, type Stored } from "./FakeApi";
import type { Sparse } from "../../../components/shared/sparse";

type Pod = Stored & { spec: NonNullable<Template["spec"]>; status: Sparse<core.v1.PodStatus> };

export type Workload = Stored & {
  spec: {
    replicas?: number;
    template: Template;
    backoffLimit?: number;
    suspend?: boolean;
    strategy?: { type: string };
  };
  status?: { conditions?: { type: string; status?: string; reason?: string }[] };
};

/** What a volume or a database holds. */
export interface Content {
  readonly writes: readonly number[];
  /** The restore that it last came from. */
  readonly moment: string;
}

interface Backup extends Content {
  readonly tag: string;
  readonly generation: number;
  readonly reason: string;
}

export const restorer = "restorer";

/** Seconds after which Kubernetes notices a dead host, and after which it evicts the pods there. */
const [noticeSeconds, evictSeconds] = [40, 340];

const variable = ({ spec }: Pod, name: string) =>
  spec.containers?.[0]?.env?.find((one) => one.name === name)?.value;

/**
 * Stands in for Kubernetes' controllers, kubelets and Argo CD's self-heal, and for the backup jobs. The
 * restorer's part in a stop is real.
 *
 * The tag of an image says what it does. `typo` does not exist; `crash` empties its data and exits;
 * `late` does so after it has been ready for less than a second; `slow` is ready after five minutes and `stuck` never. A `before`
 * takes as many seconds as it says, and with `fail` empties the data and fails. All apps and their
 * volumes are on pi-2; the database servers are on pi-1.
 */
export class FakeCluster extends FakeApi {
  readonly data = new Map<string, Content>();
  readonly backups: Backup[] = [];
  /** The writes that an app has acknowledged. */
  readonly acknowledged: number[] = [];
  /** Whether the app `shop` gets a write each second. */
  isWritten = false;
  /** The second at which pi-2 has died. */
  diedAt: number | undefined;
  /** Backup jobs for which `<action> <tag>` matches fail. */
  failing = /^$/;
  /** The tag of a volume with a file that its jobs cannot read. */
  unreadable: string | undefined;
  /** `<action> <tag>` of each backup job, and `before <image>`, as they ended. */
  readonly done: string[] = [];
  /** What must never happen, and has. */
  readonly faults: string[] = [];
  private readonly born = new Map<Pod, number>();
  private readonly steps = new Map<Pod, number>();
  /** The data that a pod uses. Each write asks for it, and a stored spec does not change. */
  private readonly tags = new WeakMap<Pod["spec"], readonly string[]>();

  constructor() {
    super();
    const [start, awake] = [starter(this.process().api, restorer), awakeClock()];
    let round: Promise<unknown> | undefined;
    this.put("configmaps", { metadata: { name: "ledger", namespace: restorer }, data: {} });
    this.loops.push(() => {
      if (!this.outage) this.control();
      const [pods, jobs, cronJobs] = ["pods", "jobs", "cronjobs"].map((kind) => this.all(kind));
      round ??= start({ ledger: this.ledger, pods, jobs, cronJobs } as never, awake(this.now))
        .catch((error: unknown) => error instanceof Unavailable || this.faults.push(String(error)))
        .finally(() => (round = undefined));
    });
  }

  get ledger(): Stored {
    return this.get("configmaps", restorer, "ledger") ?? { metadata: { name: "" } };
  }

  contentOf(tag: string): Content {
    return this.data.get(tag) ?? { writes: [], moment: "" };
  }

  /** The backup from which lost data would come back. */
  newest(tag: string): Backup | undefined {
    return this.backups.findLast((one) => one.tag === tag && one.reason !== "safety");
  }

  /** The image and the file of each ready pod of an app. */
  serving(app: string): string[] {
    return this.all<Pod>("pods")
      .filter((pod) => pod.metadata.labels?.["app.kubernetes.io/name"] === app && isReady(pod))
      .map(({ spec, metadata }) =>
        `${spec.containers?.[0]?.image ?? ""} ${metadata.annotations?.["file"] ?? ""}`.trim(),
      );
  }

  private control(): void {
    this.nodes();
    this.selfHeal();
    for (const one of this.all<Workload>("deployments")) this.deploy(one);
    for (const one of this.all<Workload>("jobs")) this.runJob(one);
    for (const pod of this.all<Pod>("pods")) this.kubelet(pod);
  }

  private isDown(pod: Pod): boolean {
    return this.diedAt !== undefined && pod.spec.nodeName === "pi-2";
  }

  private nodes(): void {
    const silent = this.second - (this.diedAt ?? Infinity);
    for (const name of ["pi-1", "pi-2"]) {
      const status = name === "pi-2" && silent > noticeSeconds ? "Unknown" : "True";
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

  private podsOf(...owners: Stored[]): Pod[] {
    const uids = owners.map(({ metadata }) => metadata.uid);
    return this.all<Pod>("pods").filter((pod) =>
      uids.includes(pod.metadata.ownerReferences?.[0]?.uid),
    );
  }

  private addPod({ metadata: owner, spec: { template } }: Workload, labels: object): void {
    const isOfServer = ["postgres", "mariadb"].includes(owner.namespace ?? "");
    const pod = this.put("pods", {
      metadata: {
        ...(template.metadata as object),
        name: `${owner.name}-${this.second}`,
        namespace: owner.namespace,
        labels: { ...(template.metadata?.labels as object), ...labels },
        ownerReferences: [{ uid: owner.uid }],
      },
      spec: { ...template.spec, nodeName: isOfServer ? "pi-1" : "pi-2" },
      status: { phase: "Pending", startTime: this.time },
    });
    this.born.set(pod, this.second);
  }

  private deploy(live: Workload): void {
    const { metadata, spec } = live;
    const { replicas = 1, template } = spec;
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
    const available = own.filter(isReady).length;
    for (const pod of [...own.slice(replicas), ...(isRolling && available < replicas ? [] : old)])
      this.remove("pods", pod);
    if (own.length < replicas && (isRolling || old.length === 0))
      this.addPod(current, { "pod-template-hash": current.metadata.name });
    const isComplete = available === replicas && old.length === 0;
    const stays = isNewest && live.status?.conditions?.[0]?.reason === "NewReplicaSetAvailable";
    const reason = isComplete || stays ? "NewReplicaSetAvailable" : "ReplicaSetUpdated";
    live.status = {
      conditions: [{ type: "Progressing", reason }],
      ...{
        observedGeneration: metadata.generation,
        replicas: own.length + old.length,
        updatedReplicas: own.length,
        availableReplicas: [...own, ...old].filter(isReady).length,
      },
    };
  }

  private runJob(job: Workload): void {
    if (job.spec.suspend) return;
    const { uid, name } = job.metadata;
    const pods = this.podsOf(job);
    const count = (phase: string) => pods.filter(({ status }) => status.phase === phase).length;
    const type =
      count("Succeeded") > 0
        ? "Complete"
        : count("Failed") > (job.spec.backoffLimit ?? 6) && "Failed";
    job.status = type ? { conditions: [{ type, status: "True" }] } : ({ active: 1 } as object);
    if (!type && count("Failed") === pods.length)
      this.addPod(job, { "job-name": name, "batch.kubernetes.io/controller-uid": uid });
  }

  private kubelet(pod: Pod): void {
    const { metadata, spec } = pod;
    const owners = [...this.all("replicasets"), ...this.all("jobs")];
    const owner = owners.find((one) => one.metadata.uid === metadata.ownerReferences?.[0]?.uid);
    const isOrphan = (one: Stored) =>
      one.metadata.ownerReferences?.some(
        ({ uid }) => !this.all("deployments").some((live) => live.metadata.uid === uid),
      );
    if (!this.born.has(pod)) return;
    if (!owner || (!metadata.labels?.["job-name"] && isOrphan(owner))) this.remove("pods", pod);
    if (this.isDown(pod)) return;
    if (metadata.deletionTimestamp) {
      this.remove("pods", pod, true);
      return;
    }
    if (pod.status.phase === "Succeeded" || pod.status.phase === "Failed") return;
    const containers = spec.containers ?? [];
    const report = (phase: string, status: object, more: object = {}) => {
      const containerStatuses = containers.map(({ name, image }) => {
        const waiting = { reason: "ErrImagePull", message: `${image ?? ""}: not found` };
        return { name, ...(isTypo(image) ? { state: { waiting } } : status) };
      });
      pod.status = { ...pod.status, phase, containerStatuses, ...more };
    };
    const end = (exitCode: number, message = "") => {
      const terminated = { exitCode, reason: exitCode ? "Error" : "Completed", message };
      report(exitCode ? "Failed" : "Succeeded", { state: { terminated } });
    };
    const age = this.steps.get(pod) ?? 0;
    if (containers.some(({ image }) => isTypo(image))) {
      report("Pending", { state: { terminated: { exitCode: 0 } } });
      return;
    }
    const secret = age === 0 ? this.missingSecret(pod) : undefined;
    if (secret) {
      const message = `couldn't find key ${secret.key ?? ""} in Secret`;
      report("Pending", { state: { waiting: { reason: "CreateContainerConfigError", message } } });
      return;
    }
    this.steps.set(pod, age + 1);
    report("Running", { state: { running: {} } });
    const [image = "", command = []] = [containers[0]?.image, containers[0]?.command];
    if (metadata.labels?.["job-name"] === undefined) this.serve(pod, age, report);
    else if (metadata.name.startsWith("pull-")) end(0);
    else if (command[0] !== "migrate") {
      if (age >= 3) end(...this.backUp(pod));
    } else if (age >= Number(command[1])) {
      this.done.push(`before ${image}`);
      this.logs.set(metadata.name, "the migration has failed\n");
      if (command.includes("fail")) this.change(pod, () => []);
      end(Number(command.includes("fail")));
    }
  }

  private missingSecret({ metadata, spec: { containers = [] } }: Pod) {
    return containers
      .flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []))
      .find(
        ({ name = "", key = "" }) =>
          metadata.namespace === "apps" &&
          this.get("secrets", "apps", name)?.data?.[key] === undefined,
      );
  }

  private tagsOf({ spec }: Pod): readonly string[] {
    const known = this.tags.get(spec);
    if (known !== undefined) return known;
    const { databases, folders } = storageOf({ spec });
    const tags = [...databases, ...folders.map(({ claim }) => `apps.${claim}`)];
    this.tags.set(spec, tags);
    return tags;
  }

  private change(pod: Pod, edit: (writes: readonly number[]) => number[]): void {
    for (const tag of this.tagsOf(pod))
      this.data.set(tag, { ...this.contentOf(tag), writes: edit(this.contentOf(tag).writes) });
  }

  private serve(
    pod: Pod,
    age: number,
    report: (phase: string, status: object, more?: object) => void,
  ): void {
    const { metadata, spec } = pod;
    const [app = "", tag = ""] = [
      metadata.labels?.["app.kubernetes.io/name"],
      spec.containers?.[0]?.image?.split(":")[1],
    ];
    if (age === 0) {
      const [file = ""] = Object.values(this.get("configmaps", "apps", app)?.data ?? {});
      metadata.annotations = { ...metadata.annotations, file: app === "shop" ? file : "" };
      if (new Set(this.tagsOf(pod).map((one) => this.contentOf(one).moment)).size > 1)
        this.faults.push(`${app} has started on data of two moments`);
    }
    const crashesAt = { crash: 0, late: 3 }[tag] ?? Infinity;
    const ready =
      age >= ({ slow: 300, stuck: Infinity, late: Infinity }[tag] ?? 2) && age < crashesAt;
    const before = pod.status.conditions?.[0];
    const status = ready ? "True" : "False";
    const conditions = [
      before?.status === status && age !== crashesAt
        ? before
        : {
            type: "Ready",
            status,
            lastTransitionTime: age
              ? new Date(this.now + 5000).toISOString()
              : pod.status.startTime,
          },
    ];
    if (age < crashesAt) report("Running", { ready, state: { running: {} } }, { conditions });
    else {
      const restartCount = [1, 11, 31, 71].filter((one) => one <= age - crashesAt).length;
      const lastState = { terminated: { exitCode: 1, reason: "Error" } };
      report(
        "Running",
        { restartCount, lastState, state: { waiting: { reason: "CrashLoopBackOff" } } },
        { conditions },
      );
      this.logs.set(metadata.name, "no such table: orders\n");
      this.change(pod, () => []);
    }
    if (ready && app === "shop" && this.isWritten) {
      const write = this.acknowledged.push(this.second);
      this.change(pod, (writes) => [...writes, write]);
    }
  }

  /** Follows components/backup/container/restic.sh. */
  private backUp(pod: Pod): [exitCode: number, message: string] {
    const [tag, action = "", copy = ""] = [
      tagOf(pod.spec as PodSpec) ?? `postgres-${variable(pod, "DATABASE") ?? ""}`,
      variable(pod, "ACTION"),
      variable(pod, "COPY"),
    ];
    const isDraft = action === "checkpoint" && !variable(pod, "KEEPER");
    const name = `${isDraft ? "draft" : action} ${tag}`;
    this.done.push(name);
    if (this.failing.test(name)) return [1, "noise\nthe destination cannot be read\n"];
    const generation = this.second * 10 + (this.backups.length % 10);
    const lacks = this.unreadable === tag && { isIncomplete: true, notes: ["saved without: key"] };
    const told = { time: this.time, generation, places: ["nas"], ...lacks };
    if (action === "create" || action === "emptied") return [0, '{"result":"unchanged"}'];
    if (action !== "restore" && action !== "empty") {
      if (!isDraft) this.backups.push({ ...this.contentOf(tag), tag, generation, reason: action });
      const hasFailed = lacks !== false && action === "save";
      return [
        Number(hasFailed),
        JSON.stringify({ result: hasFailed ? "failed" : "saved", ...told }),
      ];
    }
    const writer = this.all<Pod>("pods").find(
      (one) =>
        one !== pod &&
        one.status.phase === "Running" &&
        !one.metadata.labels?.["bramble.dev/format"] &&
        this.tagsOf(one).includes(tag),
    );
    if (writer) this.faults.push(`${tag} was replaced below ${writer.metadata.name}`);
    const found = copy.startsWith("@")
      ? this.backups.find((one) => one.tag === tag && `@${one.generation}` === copy)
      : this.newest(tag);
    if (action === "restore" && found === undefined) return [1, "it has no backup"];
    const [moment = ""] =
      stoppedIn(this.ledger.data).find(([, one]) => one.restoring?.steps[0]?.tag === tag) ?? [];
    const writes = action === "empty" ? [] : (found?.writes ?? []);
    this.data.set(tag, { writes, moment: found?.reason === "safety" ? found.moment : moment });
    return [
      0,
      JSON.stringify({ result: action === "empty" ? action : "restored", time: this.time }),
    ];
  }
}

const isTypo = (image = "") => image.endsWith("typo");

const isReady = ({ status, metadata }: Pod) =>
  status.conditions?.[0]?.status === "True" && !metadata.deletionTimestamp;
