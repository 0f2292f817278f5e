import type { core } from "@pulumi/kubernetes/types/output";
import { type Api, list } from "../api";
import { transientIn } from "../goErrors";
import { conditionOf } from "../objects";
import type { Wait } from "../waiting";
import type { Sparse } from "../../shared/sparse";
import { hostFault } from "./hosts";
import { aboutExports, exportsOf, failedProvisioning } from "./nfs";

export type Pod = Sparse<core.v1.Pod>;

/** The variable by which a container names the volume or database that it waits for. */
export const awaitVariable = "WAITS_FOR";

/** How many seconds each kind of trouble may last before a wait fails. */
export const patience = {
  /**
   * Only a change of the stack file helps. It is not 0, because the pod may be about to be
   * replaced.
   */
  certain: 5,
  /** It takes a controller a moment to provide what is missing. */
  settling: 45,
  /** It takes a new cluster a moment to set up its network. */
  starting: 75,
  /** A host or a registry may come back. */
  away: 300,
  /** A first start unpacks and migrates data, perhaps on an SD card. */
  slow: 900,
  /** Time to pull 9 GB at 10 Mbit/s. containerd itself ends a pull that makes no progress. */
  pulling: 7200,
} as const;

/** After three restarts, Kubernetes has started a container four times in half a minute. */
const hopelessRestarts = 3;

/** Why a pod is not ready, in the words of Kubernetes. */
export interface Trouble extends Wait {
  /** The container that has ended, whose log tells more. */
  readonly ended?: { readonly container: string; readonly isLooping: boolean };
  /** Its startup probe has ended that container, which might have started with more time. */
  readonly isSlowStart?: true;
}

const hopelessPull =
  /not found|manifest unknown|no match for platform|unauthorized|denied|not signed by|\b40[13] /i;

/** The kubelet's words for a runtime or an API server that was too slow. The kubelet tries again. */
const overloaded =
  /deadline ?exceeded|context canceled|timed out|failed to reserve \w+ name|failed to sync \w+ cache/i;

/** The patience with a trouble, unless its message blames a busy host and not the app. */
export const unlessOverloaded = (message: string, seconds: number): number =>
  overloaded.test(message) || transientIn(message) ? patience.slow : seconds;

/** The kubelet and each layer of containerd name the image again. This keeps the last of them. */
const withImageOnce = (message: string): string =>
  message.replaceAll(
    /(?:Back-off pulling image|failed to (?:pull and unpack image|resolve reference)) "([^"]+)": (?=.*\1)|ErrImagePull: |rpc error: code = \w+ desc = /g,
    "",
  );

/** What Kubernetes says of each container of a pod, in the order in which they start. */
export function containersOf({ status }: Pod) {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].map(
    ({ name = "", ready = false, restartCount = 0, state = {}, lastState }) => ({
      name,
      ready,
      restartCount,
      state,
      /** Why the container waits; empty if it does not. */
      reason: state.waiting?.reason ?? "",
      message: state.waiting?.message ?? "",
      /** How the container has ended, now or before its last restart. */
      last: state.terminated ?? lastState?.terminated,
    }),
  );
}

export type Container = ReturnType<typeof containersOf>[number];

function containerTrouble(container: Container): Trouble[] {
  const { name, ready, restartCount, state, reason, message, last } = container;
  if (ready) return [];
  const line = `${reason}: ${withImageOnce(message)}`;
  if (/InvalidImageName|ErrImageNeverPull/.test(reason))
    return [{ line, patience: patience.certain }];
  if (reason.includes("ImagePull"))
    return [{ line, patience: hopelessPull.test(message) ? patience.certain : patience.away }];
  if (reason.startsWith("CreateContainer"))
    return [{ line, patience: unlessOverloaded(message, patience.settling) }];
  if (last === undefined) return [];
  const isLooping = restartCount >= hopelessRestarts && state.running === undefined;
  // A container that could not be started has no log, so quote the runtime's message.
  const why = last.reason === "StartError" ? `: ${last.message ?? ""}` : "";
  return [
    {
      line: `${name} ended with exit code ${last.exitCode ?? 0} (${last.reason ?? ""})${why}`,
      patience: isLooping ? unlessOverloaded(why, 0) : patience.slow,
      ended: { container: name, isLooping },
    },
  ];
}

/** Whether a pod runs or is meant to. Kubernetes keeps evicted pods long after their end. */
export const isLive = ({ metadata, status }: Pod): boolean =>
  !metadata?.deletionTimestamp && !/Failed|Succeeded/.test(status?.phase ?? "");

/** Why Kubernetes has ended a pod. Its containers' exit codes then say nothing about the app. */
export function evictionOf(pod: Pod): string | undefined {
  const { reason, message } = pod.status ?? {};
  const disruption = conditionOf(pod, "DisruptionTarget");
  if (reason !== "Evicted" && disruption?.status !== "True") return undefined;
  return `its pod was evicted: ${(message ?? disruption?.message ?? "").trim()}`;
}

/**
 * What keeps a pod from being ready; undefined while it is only slow.
 *
 * @param isRoomComing other pods are ending, which frees memory.
 */
export function troubleOf(pod: Pod, isRoomComing: boolean): Trouble | undefined {
  const eviction = evictionOf(pod);
  if (eviction !== undefined) return { line: eviction, patience: patience.slow };
  const unscheduled = pod.status?.conditions?.find(({ reason }) => reason === "Unschedulable");
  const troubles = containersOf(pod).flatMap(containerTrouble);
  if (unscheduled === undefined) return troubles.sort((a, b) => a.patience - b.patience)[0];
  const { message: line = "" } = unscheduled;
  const isFull = line.includes("Insufficient") && !line.includes("taint") && !isRoomComing;
  return { line, patience: isFull ? patience.settling : patience.away };
}

type Event = Sparse<core.v1.Event>;

/** The pull that the kubelet has begun for a container, and has not ended. */
function pullIn(events: readonly Event[]): Trouble | undefined {
  const hasEnded = ({ involvedObject: container, lastTimestamp: time = "" }: Event) =>
    events.some(
      ({ reason = "", involvedObject, lastTimestamp = "" }) =>
        /^(Pulled|Failed)$/.test(reason) &&
        involvedObject?.fieldPath === container?.fieldPath &&
        lastTimestamp >= time,
    );
  const pull = events.find((one) => one.reason === "Pulling" && !hasEnded(one));
  return pull && { line: pull.message ?? "", patience: patience.pulling, isProgress: true };
}

/** The NFS server has answered, and said no. */
const refused =
  /access denied by server|No such file or directory|permission denied|not permitted|read-only file system|not supported/i;

/** Why the NFS driver does not create a pod's volume. */
async function claimTrouble(api: Api, pod: Pod): Promise<Trouble | undefined> {
  const { line, tries = 0 } = (await failedProvisioning(api, pod)) ?? {};
  if (line === undefined) return undefined;
  // The driver's pauses double from a second to five minutes. After many tries, the event may be
  // older than the user's fix.
  if (tries > 7) return { line, patience: patience.away + patience.settling };
  return { line, patience: refused.test(line) ? patience.settling : patience.away };
}

/**
 * Why the kubelet has not created a pod's containers: it pulls an image, or cannot mount a volume or
 * create the sandbox. Only events report that.
 */
async function setupTrouble(api: Api, pod: Pod): Promise<Trouble | undefined> {
  const { metadata } = pod;
  const namespacePath = `/api/v1/namespaces/${metadata?.namespace ?? ""}`;
  const selector = `fieldSelector=involvedObject.uid%3D${metadata?.uid ?? ""}`;
  const events = await list<Event>(api, `${namespacePath}/events?${selector}`);
  // A later event about an image means that the kubelet has got past the failure.
  const isOver = ({ lastTimestamp: time = "" }: Event) =>
    events.some(
      ({ reason = "", lastTimestamp = "" }) => reason.startsWith("Pull") && lastTimestamp >= time,
    );
  const lacking = /hostPath type check failed|access denied by server|No such file or directory/;
  let silent: Trouble | undefined;
  for (const { reason, message: line = "" } of events.filter((one) => !isOver(one))) {
    if (reason === "FailedCreatePodSandBox")
      return {
        line,
        patience: line.includes("pull") ? patience.away : unlessOverloaded(line, patience.starting),
      };
    if (reason !== "FailedMount") continue;
    const exports = await exportsOf(api, pod, line);
    if (exports.length > 0) {
      silent = { line: aboutExports(exports, line), patience: patience.away };
      if (refused.test(line)) return { ...silent, patience: patience.settling };
    }
    if (lacking.test(line)) return { line, patience: patience.settling };
    const [, kind, name] = /(secret|configmap) "(.+)" not found/.exec(line) ?? [];
    // The kubelet takes up to two minutes to try again, so the event may be out of date.
    if (kind && name && (await api(`${namespacePath}/${kind}s/${name}`)) === undefined)
      return { line, patience: patience.starting };
  }
  if (events.some(({ reason }) => reason !== "Scheduled" && reason !== "FailedScheduling"))
    return silent ?? pullIn(events);
  // A mount from a server that is off hangs for minutes before its first event.
  const exports = lacksSandbox(pod) ? await exportsOf(api, pod) : [];
  if (exports.length === 0) return undefined;
  return { line: aboutExports(exports, "not mounted yet"), patience: patience.slow };
}

/** Whether a pod waits for an NFS server that has neither mounted its volume nor refused to. */
export async function awaitsNfs(api: Api, pod: Pod): Promise<boolean> {
  if ((await exportsOf(api, pod)).length === 0) return false;
  const trouble = await setupTrouble(api, pod);
  return trouble === undefined || trouble.patience >= patience.away;
}

const lacksSandbox = (pod: Pod) =>
  conditionOf(pod, "PodReadyToStartContainers")?.status === "False";

/** Like {@link troubleOf}, and also reads a pod's events and its host, where those tell more. */
export async function diagnose(
  api: Api,
  pod: Pod,
  isRoomComing: boolean,
): Promise<Trouble | undefined> {
  const isSettingUp =
    lacksSandbox(pod) ||
    containersOf(pod).some(({ reason }) => /^(ContainerCreating|PodInitializing)$/.test(reason));
  const trouble = troubleOf(pod, isRoomComing);
  if (trouble?.line.includes("unbound immediate")) return (await claimTrouble(api, pod)) ?? trouble;
  if (
    trouble &&
    /untolerated taint|evicted: .*(low on resource|had condition)/.test(trouble.line)
  ) {
    // A login that may not read nodes or volumes still gets the words of Kubernetes.
    const line = await hostFault(api, pod).catch(() => undefined);
    if (line !== undefined) return { ...trouble, line };
  }
  return trouble ?? (isSettingUp ? setupTrouble(api, pod) : undefined);
}
