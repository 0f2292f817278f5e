import { appsNamespace } from "../../catalogue/network";
import { manualPage } from "../../config/problems/manual";
import { change } from "../cluster/api";
import { Unavailable } from "../cluster/patience.ts";
import { isServerImage } from "../backup/dataServers";
import { templateOf } from "../backup/restorer/jobs.ts";
import { isDatabaseTag, ledgerName } from "../backup/restorer/objects.ts";
import { type Container, type Kinds, pathOf } from "../cluster/kinds.ts";
import {
  type App,
  type Cluster,
  type Controller,
  controllersOf,
  type Data,
  livePods,
  podTemplate,
  storageOf,
} from "./deployed";
import { runJobs } from "../backup/runJobs";
import type { Stops } from "./Stops";
import { imageOf } from "./version";
import { skipVariable } from "../backup/settings";

/** Faults of a backup that stay until somebody fixes them. Only these justify going without one. */
const lasting = /denied|wrong password|damaged|read-only|no space left|saved without/i;

/** The error message for a change that has not begun, with one fix. */
export function notBackedUp(what: string, error: unknown): string {
  const { message } = error as Error;
  if (error instanceof Unavailable) return `${what}, because ${message}`;
  const fix = lasting.test(message)
    ? `fix that, or go on without a backup: ${skipVariable}=true`
    : `fix that, and run this again; see ${manualPage("updates.md#the-backup-before-a-change")}`;
  const line = `${what}, because the backup before it has failed: ${message}`;
  return message.includes("\n→ ") ? line : `${line}\n→ ${fix}`;
}

/** Whether Pulumi deletes this controller. Adopted apps and those of Argo CD outlast the stack. */
const isDeployedByPulumi = ({ metadata: { labels, annotations } }: Controller) =>
  labels?.["app.kubernetes.io/managed-by"] === "pulumi" &&
  !annotations?.["argocd.argoproj.io/tracking-id"];

interface JobOptions {
  readonly name?: string;
  /** The apps are stopped: the Job has no pod to run beside, and no database server to dump. */
  readonly isStopped?: boolean;
  /** Keep the CronJob's retries. Default: one try. */
  readonly isRetried?: boolean;
}

/** A Job like those that the backup's CronJob starts. The CronJob owns it, and cleans it up. */
export function regularJob(
  { cronJob }: Data,
  { name: jobName, isStopped, isRetried }: JobOptions = {},
) {
  const { name, namespace, uid, labels } = cronJob.metadata;
  const pod = templateOf(cronJob);
  const withStoppedVariable = (step: Container) => ({
    ...step,
    env: [...(step.env ?? []), { name: "STOPPED", value: "yes" }],
  });
  const stopped = {
    affinity: undefined,
    initContainers: pod.initContainers?.map(withStoppedVariable),
    containers: pod.containers.map(withStoppedVariable),
  };
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true },
  ];
  const { spec } = cronJob.spec.jobTemplate;
  const template = { ...spec.template, spec: { ...pod, ...(isStopped && stopped) } };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: jobName ?? `${name}-last`, namespace, labels, ownerReferences },
    spec: { ...spec, ...(!isRetried && { backoffLimit: 0 }), template },
  };
}

/** Whether an app is a database server or a queue. The job that dumps a server has its image. */
function isServer({ controllers, data }: App): boolean {
  const steps = data.flatMap(({ cronJob }) => templateOf(cronJob).initContainers ?? []);
  const dumped = steps.flatMap((step) =>
    step.name === "dump" && "image" in step ? [step.image] : [],
  );
  return controllers
    .map((one) => imageOf({ template: podTemplate(one) }))
    .some((image) => isServerImage(image) || dumped.includes(image));
}

/**
 * Whether the apps of a volume ask for a host that does not have it. The volume of a dead host is
 * made again on another one, and stays empty until its app runs there. Its backups are all its data.
 */
async function isOutOfReach({ api }: Cluster, data: Data, apps: readonly App[]): Promise<boolean> {
  const users = controllersOf(apps.filter((app) => app.data.includes(data)));
  if (isDatabaseTag(data.tag) || data.hosts.length === 0 || users.length === 0) return false;
  for (const user of users) {
    const host = podTemplate(user).spec?.nodeSelector?.["kubernetes.io/hostname"];
    if (host === undefined || data.hosts.includes(host)) return false;
    if ((await livePods(api, user)).some(({ spec }) => spec.nodeName)) return false;
  }
  return true;
}

/**
 * Stops apps that are about to be deleted, and makes the backups that would restore them.
 *
 * @param clients more apps to stop, because they may write to a server that is backed up.
 */
export async function lastBackup(
  cluster: Cluster,
  stops: Stops,
  apps: readonly App[],
  data: readonly Data[],
  clients: readonly App[] = [],
) {
  const existing: Data[] = [];
  for (const one of data)
    if (one.exists && !(await isOutOfReach(cluster, one, apps))) existing.push(one);
  const stopped = apps.filter(
    (app) =>
      app.controllers.every(isDeployedByPulumi) && app.data.some((one) => existing.includes(one)),
  );
  const isStopped = (one: Data) => stopped.some((app) => app.data.includes(one));
  const ending = clients.filter((app) => app.controllers.every(isDeployedByPulumi));
  const all = [...new Set([...stopped, ...ending])];
  // No stack file says any more which of these apps calls which, so `Stops` cannot order them.
  if (all.some(isServer))
    await stops.during(
      all.filter((app) => !isServer(app)),
      () => Promise.resolve(),
    );
  await stops.during(all, async () => {
    const jobOf = (one: Data) => regularJob(one, { isStopped: isStopped(one) });
    // An incomplete backup will do for an update, which keeps the volume. Here the files that it
    // lacks may be deleted.
    for (const [tag, { isIncomplete, notes }] of await runJobs(cluster, existing, jobOf))
      if (isIncomplete) throw new Error(`${tag}: ${notes.join("; ")}`);
  });
}

/**
 * Notes in the ledger when these apps could last write to their data. Its backups end then, and
 * scripts/unsaved.sh must not take them for outdated.
 */
export async function noteRemoval(cluster: Cluster, apps: readonly Controller[]): Promise<void> {
  const tags = apps.flatMap((app) => {
    const [{ name, namespace }, { databases, folders }] = [
      app.metadata,
      storageOf(podTemplate(app)),
    ];
    const claims = folders.map(({ claim }) => claim);
    if (namespace === appsNamespace)
      return [...databases, ...claims.map((claim) => `${appsNamespace}.${claim}`)];
    const added = claims.filter((claim) => !claim.startsWith("media-"));
    return [...databases, name, ...added.map((claim) => `releases.${namespace}.${claim}`)];
  });
  const time = new Date(cluster.clock.now()).toISOString();
  const entries = Object.fromEntries(tags.map((tag) => [`removed.${tag}`, time]));
  const path = pathOf("configmaps", cluster.restorer, ledgerName);
  await change<Kinds["configmaps"]>(cluster, path, (live) => ({
    ...live,
    data: { ...live.data, ...entries },
  }));
}
