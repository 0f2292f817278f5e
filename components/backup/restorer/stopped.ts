import type { Api } from "../../cluster/client.ts";
import { actionLabel, endOf, failed, outcomeOf, podOf, restoreJobName, wasCutOff } from "./jobs.ts";
import { type Ledger, ledgerName } from "./objects.ts";
import {
  type CronJob,
  type Job,
  type Kinds,
  pathOf,
  type Pod,
  variableOf,
} from "../../cluster/kinds.ts";
import { advance, jobOf, notesOf, type Restoring, type Step } from "./restoring.ts";

/** The fields that let a scale, a CronJob or an Application of Argo CD run. */
export interface Running {
  readonly replicas?: number;
  readonly suspend?: boolean;
  readonly syncPolicy?: { readonly automated?: object | null | undefined };
}

/** A key `stopped.<id>` of the ledger: apps that a run has stopped. Earlier releases wrote `stopped`. */
export interface Stopped {
  /** Changes every few seconds while that run lasts. */
  readonly heartbeat: number;
  /** How long they stay stopped without one. */
  readonly seconds: number;
  /** By API path. Empty for an app that the run has started again. */
  readonly apps: Readonly<Record<string, Running>>;
  /** What must be done before they start. */
  readonly restoring?: Restoring | undefined;
  /**
   * The apps whose `before` may have begun, as `<namespace>/<name>`. Each has to succeed first. The
   * value is the app that has the checkpoint from before it.
   */
  readonly migrating?: Readonly<Record<string, string>> | undefined;
  /** The apps go back to the checkpoint of `app`. `isReverted`: they have its versions already. */
  readonly undo?: { readonly app: string; readonly isReverted: boolean } | undefined;
  /** Entries that the ledger gets in the same write that records the success of the restore. */
  readonly onRestored?: Readonly<Record<string, string>> | undefined;
  /** What the restorer last got from {@link holdOf}. */
  readonly hold?: Hold | undefined;
}

/** Why stopped apps wait for the user. A rollback of `app` ends it. */
export interface Hold {
  readonly app: string;
  readonly reason: string;
  /** A `before` still runs, and the apps start if it succeeds. */
  readonly isRunning?: boolean;
}

export const stoppedIn = (ledger: Ledger = {}): [key: string, Stopped][] =>
  Object.entries(ledger).flatMap(([key, text]) =>
    /^stopped(\.|$)/.test(key) && text ? [[key, JSON.parse(text) as Stopped]] : [],
  );

/** The `onRestored` of a record, once its apps have all the data and versions that were asked for. */
export const restoredEntries = ({ restoring, undo, onRestored }: Stopped) =>
  restoring?.state === "replacing" && restoring.steps.length === 0 && undo?.isReverted !== false
    ? onRestored
    : undefined;

/** The namespace and name of each app of a record. */
export const appsIn = ({ apps }: Stopped) =>
  Object.keys(apps).flatMap((path) => {
    const [, namespace = "", kind, name = ""] =
      /namespaces\/(.+?)\/(\w+)\/([^/]+)/.exec(path) ?? [];
    return kind === "applications" ? [] : { namespace, name };
  });

/** The pods that run the `before` of an app. No version of the app may start beside them. */
export async function migrating(api: Api, namespace: string, app: string): Promise<Pod[]> {
  const text = await api(`${pathOf("pods", namespace)}?labelSelector=job-name%3D${app}-before`);
  const { items = [] } = JSON.parse(text ?? "{}") as { items?: Pod[] };
  return items.filter((pod) => pod.status.phase === "Running");
}

/** The restorer has no rights in a namespace whose last app was removed. */
function refused(error: unknown): undefined {
  if (!String(error).includes(": 403 ")) throw error;
  return undefined;
}

/** Whether the controller of a stopped app is still in the cluster. */
async function exists(api: Api, { apps }: Stopped, name: string): Promise<boolean> {
  const path = Object.keys(apps).find((one) => one.replace(/\/scale$/, "").endsWith(`/${name}`));
  return path === undefined || (await api(path).catch(refused)) !== undefined;
}

/** Why the apps of a run that has ended must not start on their data as it is. */
export async function holdOf(api: Api, record: Stopped): Promise<Hold | undefined> {
  const { undo, restoring, migrating: begun = {} } = record;
  // Only a run can change versions, and the data has to fit them.
  if (undo && !undo.isReverted && (await exists(api, record, undo.app)))
    return { app: undo.app, reason: "the return to its earlier version was interrupted" };
  // A restore replaces what a migration has left.
  for (const [key, app] of restoring?.state === "replacing" ? [] : Object.entries(begun)) {
    const [namespace = "", name = ""] = key.split("/");
    if (!(await exists(api, record, app))) continue;
    const text = await api(pathOf("jobs", namespace, `${name}-before`));
    const end = text === undefined ? "Deleted" : endOf(JSON.parse(text) as Job)?.type;
    if (end === "Complete") continue;
    const how = end === undefined ? "has not ended" : "has failed or was cut off";
    const reason = `the migration in Job ${key}-before ${how}`;
    return { app, reason, isRunning: end === undefined };
  }
  return undefined;
}

interface Seen {
  readonly ledger: Kinds["configmaps"];
  readonly pods: readonly Pod[];
  readonly jobs: readonly Job[];
  readonly cronJobs: readonly CronJob[];
}

/**
 * Returns a clock for {@link starter} that leaves out the gaps between its readings. In such a gap
 * the restorer has waited for the API, and no run could write its heartbeat.
 */
export function awakeClock(): (now: number) => number {
  let [awake, last] = [0, 0];
  return (now) => {
    [awake, last] = [awake + Math.min(now - last, 2000), now];
    return awake;
  };
}

/**
 * Returns the function that takes over from a run that has failed or was killed: it finishes the
 * restore of that run, and starts its apps again.
 */
export function starter(api: Api, home: string): (seen: Seen, now: number) => Promise<void> {
  /** For each record, its last heartbeat and when to act on it. */
  const due = new Map<string, { heartbeat: number; at: number }>();
  const collected = new Set<string | undefined>();
  const write = ({ ledger }: Seen, data: object) =>
    api(pathOf("configmaps", home, ledgerName), "PATCH", {
      // A command may have taken the record over.
      metadata: { resourceVersion: ledger.metadata.resourceVersion },
      data,
    });

  /** @returns whether the step has failed, and has to wait before its next try. */
  async function work(seen: Seen, key: string, record: Stopped, now: Restoring, step: Step) {
    const { namespace, cronJob: name } = step;
    const find = <T extends Job | CronJob>(all: readonly T[], wanted: string) =>
      all.find(({ metadata }) => metadata.namespace === namespace && metadata.name === wanted);
    const [cronJob, job] = [find(seen.cronJobs, name), find(seen.jobs, restoreJobName(name))];
    if (job === undefined) {
      if (cronJob) await api(pathOf("jobs", namespace), "POST", jobOf(cronJob, step, now));
      return false;
    }
    const pod = podOf(job, seen.pods);
    // The run has ended before it let its Job begin; see `runJob`.
    const isIdle = job.spec?.suspend === true;
    const isLost =
      pod === undefined
        ? isIdle || endOf(job) !== undefined
        : "deletionTimestamp" in pod.metadata || wasCutOff(pod);
    const { uid, labels } = job.metadata;
    if (collected.has(uid) || (!isLost && !endOf(job))) return false;
    const copy = pod?.spec.containers[0] && variableOf(pod.spec.containers[0], "COPY");
    const isIt =
      !isIdle && labels?.[actionLabel] === step.action && (copy ?? "") === (step.copy ?? "");
    // A fill, which `reconcile` collects.
    if (labels?.[actionLabel] === "fill") return false;
    const outcome =
      pod && (!isLost || wasCutOff(pod))
        ? outcomeOf(pod)
        : failed(`job ${job.metadata.name} was cut off on ${pod?.spec.nodeName ?? "its host"}`);
    const next = isIt
      ? advance(record.undo ? { ...now, isMixed: true } : now, outcome, isLost)
      : now;
    const notes = isIt && notesOf(step, outcome, Date.now());
    const advanced = { ...record, restoring: next };
    const data = { ...notes, ...restoredEntries(advanced), [key]: JSON.stringify(advanced) };
    if ((await write(seen, data)) === undefined) return false;
    collected.add(uid);
    const options = { propagationPolicy: "Background", preconditions: { uid } };
    await api(pathOf("jobs", namespace, job.metadata.name), "DELETE", options);
    // A first cut is no sign of a fault that lasts. A second may be the Job's own doing, as without memory.
    return isIt && next.problem !== undefined && (!isLost || now.problem !== undefined);
  }

  async function start(seen: Seen, key: string, record: Stopped): Promise<void> {
    for (const { namespace, name } of appsIn(record))
      if ((await migrating(api, namespace, name).catch(refused))?.length) return;
    for (const [path, spec] of Object.entries(record.apps))
      await api(path, "PATCH", { spec }).catch(refused);
    await write(seen, { [key]: null });
  }

  return async (seen, now) => {
    for (const [key, record] of stoppedIn(seen.ledger.data)) {
      const { heartbeat, seconds, restoring } = record;
      if (due.get(key)?.heartbeat !== heartbeat)
        due.set(key, { heartbeat, at: now + seconds * 1000 });
      const left = (due.get(key)?.at ?? 0) - now;
      // A watch is just as silent if the API hangs. This read then waits, which stops the clock.
      if (left > 2000 && left < 20_000 && !record.hold)
        await api(pathOf("configmaps", home, ledgerName));
      if (left > 0) continue;
      const [step] = restoring?.steps ?? [];
      due.set(key, { heartbeat, at: now + 2000 });
      const hold = await holdOf(api, record);
      const isReturning = restoring?.state === "returning" && step !== undefined;
      if (hold?.reason !== record.hold?.reason)
        await write(seen, { [key]: JSON.stringify({ ...record, hold }) });
      // A hold may last for days, and each read goes into the audit log.
      else if (hold && !isReturning)
        due.set(key, { heartbeat, at: now + (hold.isRunning ? 2000 : 300_000) });
      else if (!restoring || !step) await start(seen, key, record);
      else if (await work(seen, key, record, restoring, step))
        due.set(key, { heartbeat, at: now + 60_000 });
    }
  };
}
