import type { core } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../../components/cluster/rollout/pods";
import { fixFor } from "../../components/cluster/rollout/fixes";
import type { Kubectl } from "../lib/kubectl";
import { nameLabel, type RunningApp } from "./findApp";

/** The fields of pods, claims and events that tell why an app does not run. */
type ObjectStatus = Sparse<
  { kind: string } & Pick<core.v1.Pod, "metadata" | "status"> &
    Pick<core.v1.Event, "type" | "reason" | "message" | "involvedObject">
>;

const isTrue = ({ status }: ObjectStatus, type: string): boolean =>
  status?.conditions?.some((one) => one.type === type && one.status === "True") === true;

/** Events that only repeat what the pod's status says. */
const repeating = ["BackOff", "Failed", "FailedScheduling"];

/** Returns what a container says of itself: why it waits, how it ended. */
function containerMessages(status: Sparse<core.v1.ContainerStatus>): string[] {
  const { name = "", restartCount = 0, state = {}, lastState } = status;
  const { reason = "", message = "" } = state.waiting ?? {};
  const { terminated: ended = lastState?.terminated } = state;
  return [
    ...(/^(|CrashLoopBackOff|PodInitializing)$/.test(reason) ? [] : [`${reason} ${message}`]),
    ...(ended === undefined || ended.reason === "Completed"
      ? []
      : [
          `${name} ended ${String(restartCount + 1)} times: ${ended.reason ?? ""}, exit code ${String(ended.exitCode)}`,
        ]),
  ];
}

/** Returns why a pod is not ready, as Kubernetes tells it, and the last lines of its log. */
async function messagesOf(
  { status = {}, metadata: { name = "" } = {} }: ObjectStatus,
  kubectl: Kubectl,
  namespace: string,
): Promise<string[]> {
  const { initContainerStatuses = [], containerStatuses = [], conditions = [] } = status;
  const containers = [...initContainerStatuses, ...containerStatuses];
  const culprit = containers.find(
    ({ ready, state }) => !ready && state?.terminated?.exitCode !== 0,
  );
  const which = [name, "--namespace", namespace, "--container", culprit?.name ?? ""];
  const previous = culprit?.state?.waiting && culprit.restartCount ? ["--previous"] : [];
  const said =
    culprit === undefined
      ? ""
      : await kubectl(["logs", ...which, "--tail=5", ...previous]).catch(() => "");
  return [
    status.message ?? "",
    ...conditions.flatMap((one) => (one.type === "PodScheduled" ? (one.message ?? "") : "")),
    ...containers.flatMap(containerMessages),
    ...said.split("\n"),
  ];
}

/**
 * Prints why an app does not run, and the fix.
 *
 * @returns the exit code: 1 if a pod is not ready.
 */
export async function explainApp(context: RunningApp): Promise<number> {
  const { app, kubectl, namespace, print } = context;
  const kinds = "pods,persistentvolumeclaims,events";
  const text = await kubectl(["get", kinds, "--namespace", namespace, "--output", "json"]);
  const all = (JSON.parse(text) as { items: ObjectStatus[] }).items.filter(
    // Its objects, the Job that runs before it, and events about all of them.
    ({ metadata, involvedObject }) =>
      [app, `${app}-before`].includes(metadata?.labels?.[nameLabel] ?? "") ||
      involvedObject?.name?.startsWith(`${context.workload.metadata.name}-`),
  );
  const created = ({ metadata }: ObjectStatus) => metadata?.creationTimestamp ?? "";
  const pods = all
    .filter(({ kind }) => kind === "Pod")
    .sort((a, b) => created(b).localeCompare(created(a)));
  // Kubernetes keeps failed pods long after others have taken their place.
  const broken = pods.filter(({ status }, index) => status?.phase !== "Failed" || index === 0);
  const [pod] = broken.filter((one) => !isTrue(one, "Ready") && one.status?.phase !== "Succeeded");
  if (pod === undefined && (pods.length > 0 || context.workload.kind === "CronJob")) {
    print(`${app}: nothing is wrong with its pods\n`);
    return 0;
  }
  const pending = all.filter(
    ({ kind, status }) => kind === "PersistentVolumeClaim" && status?.phase === "Pending",
  );
  const about = [pod, ...pending].map((one) => one?.metadata?.name);
  const events = all.filter(
    ({ type, reason = "", involvedObject }) =>
      type === "Warning" &&
      !repeating.includes(reason) &&
      (about.includes(involvedObject?.name) || reason === "FailedCreate"),
  );
  const messages = [
    ...(pod === undefined ? [] : await messagesOf(pod, kubectl, namespace)),
    ...pending.map(({ metadata }) => `volume ${metadata?.name ?? ""} is pending`),
    ...events.slice(-3).map(({ message = "" }) => message),
  ].filter((line) => line.trim() !== "");
  const fix = fixFor(messages);
  const lines = [...new Set(messages)].map((line) => `  ${line.trim()}\n`).join("");
  print(`${pod?.metadata?.name ?? `${app} has no pods`}\n${lines}`);
  print(`→ ${fix ?? `see more with bramble apps logs ${app}`}\n`);
  return 1;
}
