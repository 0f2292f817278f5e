import { siteKey } from "../../../config/rules/sites";
import type { Api } from "../api";
import { deadHost } from "../nodes";
import { runError } from "../../engine/runError";
import { type Clock, realClock, type Wait, waitUntil } from "../waiting";
import { fixFor, slowStartFix } from "./fixes";
import { awaitVariable, containersOf, diagnose, patience, type Pod, type Trouble } from "./pods";
import { cutOffWarning, isCutOff } from "./sites";
import { extended, isStartingUp, startupTimeout } from "./startup";
import { hasBeenReady, progressOf, restartCrashing, type Workload, workloadsOf } from "./workloads";

/** One workload that is waited for. */
interface Rollout {
  readonly workload: Workload;
  /** The names of the apps that the workload calls. */
  readonly peers: readonly string[];
  /** Set in a trial. It gets the pods of the new version at each poll. */
  readonly observe?: (pods: readonly Pod[]) => Promise<void> | undefined;
  /** An app that has crashed while this run kept a peer down gets a new pod, once. */
  newTry?: "due" | "given";
  /**
   * By pod, the restarts that do not count: those from before this run, or before a peer was ready.
   */
  oldRestarts?: Map<string | undefined, number>;
  host?: { readAt: number; trouble?: string | undefined };
  /** The seconds that it may take, if its startup probes decide that. */
  startLimit?: number;
  /** Whether a startup probe was still waiting for a container at the last poll. */
  isStartingUp?: boolean;
  /** The pod with the most urgent trouble at the last poll. */
  culprit?: { readonly pod: Pod; readonly trouble: Trouble };
}

/** Why a workload does not start. */
export interface Failure {
  readonly message: string;
  /**
   * Waiting longer would not help. False for a slow start, or for a host or registry that is away.
   */
  readonly isCertain: boolean;
}

const pathOf = ({ metadata }: Pod): string =>
  `/api/v1/namespaces/${metadata?.namespace ?? ""}/pods/${metadata?.name ?? ""}`;

const restartsOf = (pod: Pod): number =>
  containersOf(pod).reduce((sum, { restartCount }) => sum + restartCount, 0);

/** Whether another pod's start may end this trouble: a crash, or a missing Secret or ConfigMap. */
const mayNeedPeer = (trouble: Trouble | undefined): boolean =>
  trouble?.ended !== undefined || /(secret|configmap) \S+ not found/.test(trouble?.line ?? "");

/** A workload is not late while its peer pulls an image, or is allowed a longer start. */
function progressOfPeer({ culprit, workload, startLimit = 0 }: Rollout, caller: Rollout): Wait[] {
  if (culprit?.trouble.isProgress) return [culprit.trouble];
  if (startLimit <= (caller.startLimit ?? patience.slow)) return [];
  return [{ line: `${workload.name} has not started`, patience: startLimit, isProgress: true }];
}

/**
 * Waits for the workloads of one `pulumi up`. The provider's own wait will not do:
 * it can mistake the old pods of a `Recreate` for the new ones, and like Helm it waits until its
 * timeout for a pod that can never start.
 */
export class Rollouts {
  /** Why an app waits for its data, which may take longer than any start. */
  dataWaits: (app: string) => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** Why an app is stopped, if Bramble has stopped it. */
  stoppedWaits: (app: string) => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** The peers of an app that this run has stopped, and that are on their way back. */
  absentPeers: (workload: Workload) => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** Why the cluster's DNS does not work. */
  dnsWaits: () => Promise<readonly Wait[]> = () => Promise.resolve([]);
  /** Reports what could not be checked. */
  warn: (line: string) => void = (line) => {
    this.tell(line);
  };
  /** Runs before a failure ends all waits. */
  beforeFailure: () => Promise<void> = () => Promise.resolve();
  private readonly running = new Set<Rollout>();
  private dns: Promise<void> | undefined;
  private failure: Error | undefined;

  /** @param tell prints what is being waited for, each time that changes. */
  constructor(
    readonly api: Api,
    readonly tell: (line: string) => void,
    readonly clock: Clock = realClock,
  ) {}

  /**
   * Resolves when `poll` finds nothing to wait for.
   *
   * @param doing what to print meanwhile.
   * @throws RunError with the waits that have timed out. All other waits then end with the same
   *   error.
   */
  async until(doing: string, poll: () => Promise<readonly Wait[]>): Promise<void> {
    let hasPrinted = false;
    const pollAndPrint = async () => {
      const waits = this.failure ? [] : await poll();
      if (waits.length > 0 && !hasPrinted) this.tell(doing);
      hasPrinted ||= waits.length > 0;
      return waits;
    };
    const late = await waitUntil(pollAndPrint, this.clock);
    if (late.length > 0) await this.fail(late.map(({ line }) => line).join("\n"));
    if (this.failure) throw this.failure;
  }

  /**
   * Waits for DNS before any pod is judged: without DNS, most pods would crash and get the blame.
   */
  dnsReady(): Promise<void> {
    const described = ({ line, ...wait }: Wait) => ({
      ...wait,
      line: `the cluster has no DNS: ${line}\n→ ${fixFor([line]) ?? "check the pod network between the hosts: bramble doctor"}`,
    });
    const poll = async () => (await this.dnsWaits()).map(described);
    return (this.dns ??= this.until("waiting for the cluster's DNS", poll));
  }

  /**
   * Resolves when the wanted version is ready.
   *
   * @throws RunError with the pod's status and log. All other waits then end with the same error.
   */
  async ready(workload: Workload, peers: readonly string[] = []): Promise<void> {
    await this.dnsReady();
    const failure = await this.watch({ workload, peers }, () => this.failure !== undefined);
    if (failure) await this.fail(failure.message);
    if (this.failure) throw this.failure;
  }

  /**
   * Like {@link ready}, for a new version that may be undone. It returns the failure instead of
   * throwing, and the failure of another workload does not end it.
   */
  async trial(
    workload: Workload,
    peers: readonly string[],
    isOver: () => boolean,
    observe: Rollout["observe"] = () => undefined,
  ) {
    const failure = await this.watch({ workload, peers, observe }, isOver);
    if (!failure?.isCertain) return failure;
    return { ...failure, isCertain: (await this.dnsWaits()).length === 0 };
  }

  /** Ends all waits with an error. Returns false if another error has ended them already. */
  async fail(message: string): Promise<boolean> {
    await this.beforeFailure();
    const isFirst = this.failure === undefined;
    this.failure ??= runError(message);
    return isFirst;
  }

  /** Whether the new version of an app is being tried, and has crashed. */
  isCrashing(app: string): boolean {
    return [...this.running].some(
      ({ workload, culprit }) => workload.name === app && mayNeedPeer(culprit?.trouble),
    );
  }

  private async watch(rollout: Rollout, isOver: () => boolean): Promise<Failure | undefined> {
    const name = `${rollout.workload.namespace}/${rollout.workload.name}`;
    let lastPrinted = "";
    const poll = async () => {
      const waits = isOver() ? [] : await this.poll(rollout);
      const status = rollout.host?.trouble ?? rollout.culprit?.trouble.line ?? "it starts";
      if (waits.length > 0 && status !== lastPrinted)
        this.tell(`waiting for ${name}: ${(lastPrinted = status)}`);
      return extended(waits, rollout.startLimit);
    };
    this.running.add(rollout);
    const [late] = await waitUntil(poll, this.clock).finally(() => this.running.delete(rollout));
    if (late === undefined) return undefined;
    const mayBeSound =
      rollout.culprit?.trouble.isSlowStart ?? late.line.endsWith(" outside Pulumi");
    return {
      message: `${name} does not start: ${await this.explain(rollout, late)}`,
      isCertain: late.patience <= patience.settling && !mayBeSound,
    };
  }

  /** Like {@link ready}, for all that a Helm release runs. */
  async releaseReady(namespace: string, release: string, timeout?: number): Promise<void> {
    const workloads = await workloadsOf(this.api, namespace, release);
    const peers = workloads.map(({ name }) => name);
    await Promise.all(workloads.map((one) => this.ready({ ...one, timeout }, peers)));
  }

  private async poll(rollout: Rollout): Promise<readonly Wait[]> {
    const { waits, pods, hasFailed, startLimit } = await progressOf(this.api, rollout.workload);
    rollout.startLimit = startLimit;
    if (pods === undefined) {
      const isStopped = waits.some(({ line }) => line.includes(" was scaled to 0 "));
      const stopped = isStopped ? await this.stoppedWaits(rollout.workload.name) : [];
      return stopped.length > 0 ? stopped : waits;
    }
    if (await this.isAtCutOffSite(rollout.workload)) return [];
    const all = await pods();
    const staying = all.filter(({ metadata }) => !metadata?.deletionTimestamp);
    await rollout.observe?.(staying);
    rollout.isStartingUp = startLimit !== undefined && staying.some(isStartingUp);
    const oldRestarts = (rollout.oldRestarts ??= new Map(
      staying.map((pod) => [pod.metadata?.uid, restartsOf(pod)]),
    ));
    const troubles = await Promise.all(
      staying.map(async (pod) => {
        const timeout =
          startLimit === undefined || hasBeenReady(pod) ? undefined : startupTimeout(pod);
        const trouble = timeout ?? (await diagnose(this.api, pod, staying.length < all.length));
        return trouble ? [{ pod, trouble }] : [];
      }),
    );
    const [culprit] = troubles.flat().sort((a, b) => a.trouble.patience - b.trouble.patience);
    rollout.culprit = culprit;
    if (hasFailed) return [{ line: culprit?.trouble.line ?? "its Job has failed", patience: 0 }];
    const dead = await this.deadHostOf(rollout, staying.length > 0 ? staying : all);
    // Allow for a move: after half a minute, Kubernetes moves a pod off a dead host if it can.
    if (dead && rollout.observe) return [{ line: dead, patience: patience.starting }];
    if (culprit === undefined) {
      const isInitialising = staying.some(
        ({ spec, status }) =>
          spec?.containers?.[0]?.env?.some(({ name }) => name === awaitVariable) === true ||
          status?.initContainerStatuses?.some(({ state }) => state?.running),
      );
      return isInitialising ? [...waits, ...(await this.dataWaits(rollout.workload.name))] : waits;
    }
    const { pod, trouble } = culprit;
    const absent = mayNeedPeer(trouble) ? await this.absentPeers(rollout.workload) : [];
    if (absent.length > 0) {
      oldRestarts.set(pod.metadata?.uid, restartsOf(pod));
      rollout.newTry ??= "due";
      return [...waits, ...absent];
    }
    if (mayNeedPeer(trouble) && this.awaitedPeers(rollout).length > 0) {
      oldRestarts.set(pod.metadata?.uid, restartsOf(pod));
      return [
        ...waits,
        ...this.awaitedPeers(rollout).flatMap((peer) => progressOfPeer(peer, rollout)),
      ];
    }
    if (rollout.newTry === "due") {
      rollout.newTry = "given";
      oldRestarts.set(pod.metadata?.uid, restartsOf(pod));
      await restartCrashing(this.api, rollout.workload, this.tell);
    }
    // This crash does not count, and the container has not been restarted since.
    if (trouble.ended && oldRestarts.get(pod.metadata?.uid) === restartsOf(pod)) return waits;
    return [trouble, ...waits];
  }

  /** Reads the nodes only every ten seconds, because a run may wait for dozens of workloads. */
  private async deadHostOf(rollout: Rollout, pods: readonly Pod[]): Promise<string | undefined> {
    const host = (rollout.host ??= { readAt: this.clock.now() });
    if (this.clock.now() - host.readAt < 10_000) return host.trouble;
    host.readAt = this.clock.now();
    return (host.trouble = await deadHost(this.api, ...pods.map(({ spec }) => [spec?.nodeName])));
  }

  /**
   * Whether a workload runs at a site that is cut off, and is not waited for. A Job has no
   * `wanted`, so it is always waited for: what depends on it must not start before it has ended.
   */
  private async isAtCutOffSite({ namespace, name, wanted }: Workload): Promise<boolean> {
    const { tolerations = [], nodeSelector } = wanted?.template?.spec ?? {};
    const node = nodeSelector?.["kubernetes.io/hostname"];
    if (!tolerations.some(({ key }) => key === siteKey) || !(await isCutOff(this.api, node)))
      return false;
    this.warn(cutOffWarning(`${namespace}/${name}`, node));
    return true;
  }

  private awaitedPeers({ workload, peers }: Rollout): Rollout[] {
    return [...this.running].filter(
      ({ workload: other, culprit }) =>
        peers.includes(
          other.namespace === workload.namespace ? other.name : `${other.namespace}/${other.name}`,
        ) && !mayNeedPeer(culprit?.trouble),
    );
  }

  /** The error message for a wait that has timed out, with the pod's last log lines and a fix. */
  private async explain(rollout: Rollout, { line }: Wait): Promise<string> {
    const { culprit, workload, host } = rollout;
    const container = culprit?.trouble.ended?.container;
    const output =
      culprit && container !== undefined
        ? await this.api(
            `${pathOf(culprit.pod)}/log?container=${container}&tailLines=10&limitBytes=4000`,
          )
            // The pod's host may be down. The message is then still right, only without the log.
            .catch(() => undefined)
        : undefined;
    const reasons = [...new Set([line, host?.trouble ?? line, culprit?.trouble.line ?? line])];
    const lines = [...reasons, ...(output ?? "").split("\n").filter((one) => one.trim() !== "")];
    const fallback = `see kubectl describe pods --namespace ${workload.namespace} ${culprit?.pod.metadata?.name ?? workload.name}`;
    const isOnlySlow = culprit
      ? culprit.trouble.isSlowStart
      : rollout.isStartingUp && !host?.trouble && fixFor(lines) === undefined;
    const fix = isOnlySlow ? slowStartFix : fixFor(lines);
    return `${lines.join("\n  ")}\n→ ${fix ?? fallback}`;
  }
}
