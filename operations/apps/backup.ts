import { read } from "../../components/cluster/api";
import { type Claim, pathOf } from "../../components/cluster/kinds.ts";
import { patience } from "../../components/cluster/rollout/pods";
import { until, type Watch } from "../../components/cluster/waiting";
import { type Data, dataOf, groupOf, savedFolder } from "../../components/updates/deployed";
import { regularJob } from "../../components/updates/lastBackup";
import { runJob, inParallel } from "../../components/backup/runJobs";
import { renderSamples } from "../../components/backup/renderJobs";
import {
  type AppBackupSettings,
  backupJobName,
  backupJobSeconds,
  maintenanceJobName,
  trialJobName,
  triedDumps,
} from "../../components/backup/settings";
import type { Config } from "../../config/schema";
import { freshName, runNow } from "../lib/kubectl/jobs";
import { recordRun } from "../lib/records/records";
import { readStackConfig } from "../lib/stackFile/read";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { withChartClaims } from "./chartClaims";
import { clusterOf, deployedIn, type ReachedCluster } from "./whileStopped";
import { dataNamespaces } from "../../components/workloads/backups";
import { guardedStack } from "../../components/workloads/declaredApps";
import { messageOf } from "../lib/messageOf";
import { withKubectl } from "../lib/kubectl/kubectl";

export type AppDataContext = StackTarget & ReachedCluster;

/** A volume or a database with a backup. */
export interface BackedUp {
  readonly settings: AppBackupSettings;
  readonly item: AppBackupSettings["backedUp"][number];
}

/** How tables name a volume or a database. */
export const labelOf = (item: BackedUp["item"]): string =>
  `${"image" in item ? "database" : "volume"} ${item.name}`;

/**
 * Returns the backup settings of a stack, one for each namespace.
 *
 * @throws Error with one line if nothing is backed up.
 */
export function requiredSettings(config: Config): AppBackupSettings[] {
  const ofApps = dataNamespaces(config);
  if (ofApps.length > 0) return ofApps;
  throw new Error(
    "the stack backs up no data of apps: see ops.appBackups, and each volume's `backup`",
  );
}

/** The backed-up volumes and databases of an app, or of all apps. */
export function backedUpOf(config: Config, app: string | undefined): BackedUp[] {
  const all = requiredSettings(config).flatMap((settings) =>
    settings.backedUp.map((item) => ({ settings, item })),
  );
  const apps = guardedStack(config).declared.filter(({ tags }) => tags.length > 0);
  const tags = apps.flatMap((one) => (app === undefined || one.name === app ? one.tags : []));
  const found = all.filter(({ item }) => tags.includes(item.tag));
  // The only data of the stack may be that of a chart which has no claim.
  if (found.length > 0 || app === undefined) return found;
  const names = apps.filter((one) => all.some(({ item }) => one.tags.includes(item.tag)));
  throw new Error(
    `${app} is not an app with backups${names.length > 0 ? `: choose one of ${names.map(({ name }) => name).join(", ")}` : ""}`,
  );
}

/**
 * Backs up the volumes and databases of an app or of all now.
 *
 * @returns the exit code: 1 if a backup failed.
 */
export async function backUpAppData(
  context: AppDataContext,
  app: string | undefined,
): Promise<number> {
  return backUp(context, backedUpOf(context.config, app));
}

export const lacksJob = (name: string): string =>
  `${name} has no backup job, or one of an earlier Bramble: run pulumi up first`;

/** Adds the message to `errors` if the work fails. */
const noteFailure = (work: Promise<void>, errors: string[]): Promise<void> =>
  work.catch((error: unknown) => {
    errors.push(messageOf(error));
  });

/**
 * Waits for a new volume, which its app or the restorer is about to have made. The Job of a backup
 * would put it on a host of its own choice.
 */
async function awaitVolume(watch: Watch, { cronJob, exists }: Data): Promise<void> {
  const claim = savedFolder(cronJob)?.claim;
  if (claim === undefined || exists || !cronJob.spec.suspend) return;
  const path = pathOf("persistentvolumeclaims", cronJob.metadata.namespace, claim);
  const line = `${claim} has no volume yet: run this again once its app has started`;
  await until(watch, `waiting for the new volume ${claim}`, async () =>
    (await read<Claim>(watch.api, path))?.status?.phase === "Bound"
      ? []
      : [{ line, patience: patience.starting }],
  );
}

/**
 * Backs up these volumes and databases now, with all that is restored together with them. Only then
 * does a restore find a backup of each from this moment.
 *
 * @throws Error with a line for each backup that has failed.
 */
export async function backUp(context: AppDataContext, named: readonly BackedUp[]): Promise<number> {
  const { cluster, apps, data } = await deployedIn(context);
  const tags = named.map(({ item }) => item.tag);
  const users = apps.filter((app) => app.tags.some((tag) => tags.includes(tag)));
  tags.push(...dataOf(groupOf(users, apps)).map(({ tag }) => tag));
  const items = backedUpOf(context.config, undefined).filter(({ item }) => tags.includes(item.tag));
  const errors: string[] = [];
  await recordRun({ ...context, kind: "backup", nodes: [] }, async ({ phase }) => {
    const work = async ({ item: { name, tag } }: BackedUp) => {
      const one = data.find((known) => known.tag === tag);
      const job = async () => {
        if (one === undefined) throw new Error(lacksJob(name));
        await awaitVolume(cluster, one);
        const fresh = regularJob(one, { name: freshName(backupJobName(name)), isRetried: true });
        const { result, notes, time } = await runJob(cluster, fresh, one.hosts);
        const how = time === "" ? " is not backed up" : "";
        if (result === "failed") throw new Error(`${name}${how}: ${notes.join("; ")}`);
        cluster.tell(`${name}: ${["backed up", ...notes].join("; ")}`);
      };
      await noteFailure(phase(`back up ${name}`, job), errors);
    };
    await inParallel(items, work);
    if (errors.length > 0)
      throw new Error([...errors, `${errors.length} of ${items.length} backups failed`].join("\n"));
  });
  return 0;
}

/** Restores the newest backup of every app into a scratch folder or database. */
export async function verifyAppBackups(context: AppDataContext): Promise<number> {
  const { kubectl, clock, print } = context;
  const jobs = requiredSettings(context.config).flatMap((settings) => {
    const trials = triedDumps(settings).map(({ volume }) => trialJobName(volume.name));
    const samples = renderSamples(settings).map(({ metadata }) => metadata.name);
    return [maintenanceJobName, ...trials, ...samples].map((name) => ({
      namespace: settings.namespace,
      name,
    }));
  });
  await recordRun({ ...context, kind: "backup", nodes: [] }, async ({ phase }) => {
    const errors: string[] = [];
    const work = async ({ namespace, name }: (typeof jobs)[number]) => {
      const job = () => runNow(kubectl, namespace, name, backupJobSeconds, clock).then(print);
      await noteFailure(phase(`trial restore by ${namespace}/${name}`, job), errors);
    };
    // The first job runs alone: it prunes, which would delete data that the others are reading.
    for (const some of [jobs.slice(0, 1), jobs.slice(1)]) await inParallel(some, work);
    if (errors.length > 0) throw new Error(errors.join("\n"));
  });
  return 0;
}

export function withApps(
  { stack, directory, print }: StackTarget,
  work: (context: AppDataContext) => Promise<number>,
): Promise<number> {
  const written = readStackConfig(stack, directory);
  return withKubectl(stack, written, directory, async (kubectl) => {
    const config = await withChartClaims(
      written,
      clusterOf({ config: written, kubectl, print }).api,
    );
    return work({ stack, config, kubectl, print, directory });
  });
}

/**
 * `bramble apps backup`: backs up one app or all, then verifies the backups by restoring them into
 * a scratch folder.
 */
export function backupApps(options: StackTarget & { readonly app?: string }): Promise<number> {
  return withApps(options, async (context) => {
    await backUpAppData(context, options.app);
    return options.app === undefined ? verifyAppBackups(context) : 0;
  });
}
