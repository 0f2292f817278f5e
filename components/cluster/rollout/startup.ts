// The startup probe limits how long an app may take to start. The waits read their limit from it.
import type { Wait } from "../waiting";
import { awaitVariable, containersOf, patience, type Pod, type Trouble } from "./pods";

/** Seconds for what a startup probe does not count, such as the end of the old pod. */
const margin = 300;

/** How many seconds to wait for an app whose startup probes allow this many. */
export const waitSeconds = (allowed: number): number => Math.max(patience.slow, allowed + margin);

/** Gives the waits for something that is only slow the limit of their app. */
export const extended = (waits: readonly Wait[], seconds: number = patience.slow): Wait[] =>
  waits.map((wait) => (wait.patience === patience.slow ? { ...wait, patience: seconds } : wait));

/** The limit of each startup probe of a pod in seconds, with the defaults of Kubernetes. */
function limitsOf({ initContainers = [], containers = [] }: Pod["spec"] = {}) {
  return [...initContainers, ...containers].flatMap(({ name, startupProbe, env = [] }) => {
    // The probe of a container that waits for its data is meant never to run out.
    if (!startupProbe || env.some((variable) => variable.name === awaitVariable)) return [];
    const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = startupProbe;
    return { name, periodSeconds, seconds: initialDelaySeconds + periodSeconds * failureThreshold };
  });
}

/** The seconds that all startup probes of a pod allow. They add up, because sidecars start in turn. */
export const allowedSeconds = (spec: Pod["spec"]): number =>
  limitsOf(spec).reduce((sum, { seconds }) => sum + seconds, 0);

/** Whether a container runs, and has not passed its startup probe yet. */
export function isStartingUp({ spec, status }: Pod): boolean {
  const probed = limitsOf(spec).map(({ name }) => name);
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ name, started, state }) => probed.includes(name) && !started && state?.running,
  );
}

/**
 * The trouble of a pod that has never been ready, if a startup probe has ended one of its
 * containers. The status does not name the probe, and the exit code is up to the app. So this goes
 * by how long the container ran.
 */
export function startupTimeout(pod: Pod): Trouble | undefined {
  const grace = pod.spec?.terminationGracePeriodSeconds ?? 30;
  for (const { name = "", seconds, periodSeconds } of limitsOf(pod.spec)) {
    const { ready, last } = containersOf(pod).find((one) => one.name === name) ?? {};
    if (ready || last === undefined || last.reason === "OOMKilled") continue;
    const ran = (Date.parse(last.finishedAt ?? "") - Date.parse(last.startedAt ?? "")) / 1000;
    // The first check may come at once, which ends the container one period early.
    const hasRunOut = ran >= seconds - periodSeconds && ran <= seconds + grace + margin;
    if (!hasRunOut) continue;
    const limit = seconds < 120 ? `${seconds} seconds` : `${Math.round(seconds / 60)} minutes`;
    return {
      line: `${name} did not pass its health check within ${limit}, so Kubernetes ended it and starts it again`,
      patience: 0,
      ended: { container: name, isLooping: false },
      isSlowStart: true,
    };
  }
  return undefined;
}
