import type { core } from "@pulumi/kubernetes/types/output";
import type { Wait } from "../waiting";

/** The API leaves out what is not set; the SDK's types do not say so. */
export type Sparse<T> = T extends readonly (infer Item)[]
  ? readonly Sparse<Item>[]
  : T extends object
    ? { readonly [Key in keyof T]?: Sparse<T[Key]> }
    : T;

export type Pod = Sparse<core.v1.Pod>;

/** Seconds for which a sign of trouble may last. */
export const patience = {
  /** Nothing but a change of the stack file helps. Not 0: the pod may be on its way out. */
  certain: 5,
  /** It takes a controller a moment to provide what is missing. */
  settling: 45,
  /** A host or a registry may come back. */
  away: 300,
  /** Time to pull 1 GB at 10 Mbit/s. */
  slow: 900,
} as const;

/** Kubernetes has then started it four times in half a minute. */
const hopelessRestarts = 3;

/** Why a pod is not ready, in the words of Kubernetes. */
export interface Trouble extends Wait {
  /** The container that has ended, whose log tells more. */
  readonly ended?: { readonly container: string; readonly isLooping: boolean };
}

const hopelessPull =
  /not found|manifest unknown|no match for platform|unauthorized|denied|not signed by|40[13] /i;

const containersOf = ({ status }: Pod) => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

export const hasRestarted = (pod: Pod): boolean =>
  containersOf(pod).some(({ restartCount = 0 }) => restartCount > 0);

function containerTrouble(status: Sparse<core.v1.ContainerStatus>): Trouble[] {
  const { name = "", ready, restartCount = 0, state = {}, lastState } = status;
  if (ready) return [];
  const { reason = "", message = "" } = state.waiting ?? {};
  const line = `${reason}: ${message}`;
  if (/InvalidImageName|ErrImageNeverPull/.test(reason))
    return [{ line, patience: patience.certain }];
  if (reason.includes("ImagePull"))
    return [{ line, patience: hopelessPull.test(message) ? patience.certain : patience.away }];
  if (reason.startsWith("CreateContainer")) return [{ line, patience: patience.settling }];
  const last = state.terminated ?? lastState?.terminated;
  if (last === undefined) return [];
  const isLooping = restartCount >= hopelessRestarts && state.running === undefined;
  // Only a container that could not be started has no log.
  const why = last.reason === "StartError" ? `: ${last.message ?? ""}` : "";
  return [
    {
      line: `${name} ended with exit code ${last.exitCode ?? 0} (${last.reason ?? ""})${why}`,
      patience: isLooping ? 0 : patience.slow,
      ended: { container: name, isLooping },
    },
  ];
}

/**
 * What keeps a pod from being ready; undefined while it is only slow.
 *
 * @param isRoomComing other pods are ending, which frees memory.
 */
export function troubleOf(pod: Pod, isRoomComing: boolean): Trouble | undefined {
  const unscheduled = pod.status?.conditions?.find(({ reason }) => reason === "Unschedulable");
  if (unscheduled === undefined) return containersOf(pod).flatMap(containerTrouble)[0];
  const { message: line = "" } = unscheduled;
  const isFull = line.includes("Insufficient") && !line.includes("taint") && !isRoomComing;
  return { line, patience: isFull ? patience.settling : patience.away };
}

/** Whether the kubelet has the pod but no sandbox for it yet, as while it mounts the volumes. */
export const isMounting = ({ status }: Pod): boolean =>
  status?.conditions?.some(
    (one) => one.type === "PodReadyToStartContainers" && one.status === "False",
  ) === true;

/** A folder or device that is not there. Only events tell of it. */
export function mountTrouble(events: readonly Sparse<core.v1.Event>[]): Trouble | undefined {
  const lacking = /hostPath type check failed|access denied by server|No such file or directory/;
  const { message } =
    events.find((one) => one.reason === "FailedMount" && lacking.test(one.message ?? "")) ?? {};
  return message === undefined ? undefined : { line: message, patience: patience.settling };
}
