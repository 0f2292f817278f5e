import { createHash } from "node:crypto";
import { type Api, read } from "../cluster/api";
import { readLedger } from "../backup/observe";
import { jobFrom, type Outcome } from "../backup/restorer/jobs.ts";
import { isDatabaseTag } from "../backup/restorer/objects.ts";
import { pathOf } from "../cluster/kinds.ts";
import {
  type App,
  type Cluster,
  controllersOf,
  type Data,
  dataOf,
  isCanary,
  runsBesideApp,
} from "./deployed";
import { runJobs } from "../backup/runJobs";
import type { Stops } from "./Stops";
import {
  historyName,
  type ConfigMapOrSecret,
  upsert,
  historyKey,
  secretPath,
  type Version,
} from "./version";

/**
 * The versions of a group of apps, and the backups of their data, from right before an update.
 * Users' clusters store this type as JSON: add fields, but never rename or remove one.
 */
export interface Checkpoint {
  readonly time: string;
  /**
   * The sequence number of each backup, by tag. Empty if the apps have no data, or got no backup.
   */
  readonly backups: Readonly<Record<string, number | undefined>>;
  readonly apps: readonly (Version & { readonly tags: readonly string[] })[];
  /**
   * Unset once the update has succeeded.
   *
   * - `prepared`: only the earlier version is recorded, as its files or secrets are about to
   *   change.
   * - `tried`: the backups are made, and the new version or its `before` may have run.
   */
  readonly state?: "prepared" | "tried" | undefined;
}

/** What the cluster remembers of an app's updates. */
export interface History {
  /** The open update: it has begun, and has neither succeeded nor been undone. */
  readonly update?: Checkpoint | undefined;
  /** Those of earlier updates, the newest first. */
  readonly checkpoints: readonly Checkpoint[];
}

const maxCheckpoints = 5;

/** A ConfigMap holds 1 MiB. */
const maxBytes = 1_000_000;

const historyPath = (restorer: string, app: string) =>
  pathOf("configmaps", restorer, historyName(app));

async function storedHistory(
  { api, restorer }: Pick<Cluster, "api" | "restorer">,
  app: string,
): Promise<History> {
  const { update, checkpoints = "[]" } =
    (await read<ConfigMapOrSecret>(api, historyPath(restorer, app)))?.data ?? {};
  return {
    update: update === undefined ? undefined : (JSON.parse(update) as Checkpoint),
    checkpoints: JSON.parse(checkpoints) as Checkpoint[],
  };
}

/**
 * The key `history.<app>` of the ledger. The restorer may write only the ledger, so this is how a
 * restore changes a history, whoever finishes it.
 */
interface Remainder {
  /** The digest of the stored history. Once that is written again, this entry no longer counts. */
  readonly of: string;
  /** The times of the checkpoints that stay. No update stays open. */
  readonly kept: readonly string[];
}

const digestOf = (history: History) =>
  createHash("sha256").update(JSON.stringify(history)).digest("hex").slice(0, 16);

export async function readHistory(
  cluster: Pick<Cluster, "api" | "restorer">,
  app: string,
): Promise<History> {
  const stored = await storedHistory(cluster, app);
  const targets = rollbackTargets(stored);
  if (targets.length === 0 && !stored.update) return stored;
  const ledger = await readLedger(cluster.api, cluster.restorer);
  const remainder = JSON.parse(ledger?.[`history.${app}`] ?? "null") as Remainder | null;
  if (remainder?.of !== digestOf(stored)) return stored;
  return { checkpoints: targets.filter(({ time }) => remainder.kept.includes(time)) };
}

/**
 * The entries for `onRestored` of `Stops` that close the open updates of these apps.
 *
 * @param keep chooses the checkpoints that stay. If it returns nothing, the history stays as it is.
 */
export async function closingEntries(
  cluster: Cluster,
  apps: readonly string[],
  keep: (history: History) => readonly Checkpoint[] | undefined,
): Promise<Record<string, string>> {
  const entries: Record<string, string> = {};
  for (const app of apps) {
    const of = digestOf(await storedHistory(cluster, app));
    const kept = keep(await readHistory(cluster, app))?.map(({ time }) => time);
    if (kept) entries[`history.${app}`] = JSON.stringify({ of, kept } satisfies Remainder);
  }
  return entries;
}

/** The checkpoints that an app can go back to, the newest first. */
export const rollbackTargets = ({ update, checkpoints }: History): Checkpoint[] =>
  update?.state === "tried" ? [update, ...checkpoints] : [...checkpoints];

/**
 * Closes the open update of a history without counting it as a success. Of several failed updates
 * in a row, only the first keeps its checkpoint: that has the data from before all of them.
 */
export function withUpdateClosed(history: History): History {
  const { checkpoints } = history;
  return { checkpoints: checkpoints[0]?.state ? checkpoints : rollbackTargets(history) };
}

export const withUpdateSucceeded = ({ update, checkpoints }: History): History => ({
  checkpoints:
    update?.state === "tried" ? [{ ...update, state: undefined }, ...checkpoints] : checkpoints,
});

/** Changes an app's history, unless `edit` returns nothing. */
export async function editHistory(
  cluster: Cluster,
  app: string,
  edit: (history: History) => History | undefined,
  lostSecrets?: ConfigMapOrSecret["data"],
): Promise<void> {
  const history = edit(await readHistory(cluster, app));
  if (history) await writeHistory(cluster, app, history, lostSecrets);
}

/**
 * Stores an app's history in the restorer's namespace. A stack without backups lacks that
 * namespace, and then nothing is written.
 *
 * @param lostSecrets the values that the app's Secret is about to lose, by `historyKey`.
 */
export async function writeHistory(
  cluster: Cluster,
  app: string,
  { update, checkpoints: all }: History,
  lostSecrets: ConfigMapOrSecret["data"] = {},
): Promise<void> {
  const checkpoints = all.slice(0, maxCheckpoints);
  const data = { checkpoints: JSON.stringify(checkpoints), update: JSON.stringify(update) };
  if (Buffer.byteLength(Object.values(data).join()) > maxBytes) {
    const targets = rollbackTargets({ update, checkpoints });
    const withoutFiles = (one: Checkpoint) => ({
      ...one,
      apps: one.apps.map((version) => ({ ...version, files: undefined })),
    });
    const smaller =
      targets.length > 1 || (update && checkpoints.length > 0)
        ? { update, checkpoints: checkpoints.slice(0, -1) }
        : { update: update && withoutFiles(update), checkpoints: checkpoints.map(withoutFiles) };
    if (JSON.stringify(smaller) !== JSON.stringify({ update, checkpoints }))
      return writeHistory(cluster, app, smaller, lostSecrets);
  }
  const needed = [...checkpoints, ...(update ? [update] : [])]
    .flatMap(({ apps }) => apps.filter(({ name }) => name === app))
    .flatMap(({ secrets = {} }) => Object.entries(secrets).map((one) => historyKey(...one)));
  const path = secretPath(cluster.restorer, historyName(app));
  if (Object.keys(lostSecrets).length > 0 || (await cluster.api(path)) !== undefined) {
    await upsert(cluster, path, (live) => {
      const values = Object.entries({ ...live.data, ...lostSecrets });
      return { ...live, data: Object.fromEntries(values.filter(([key]) => needed.includes(key))) };
    });
  }
  await upsert(cluster, historyPath(cluster.restorer, app), (live) => ({ ...live, data }));
}

export async function deleteHistory(api: Api, restorer: string, app: string): Promise<void> {
  await api(historyPath(restorer, app), "DELETE");
  await api(secretPath(restorer, historyName(app)), "DELETE");
}

/** The volumes and databases of these apps that exist, and so can be backed up. */
export const existingData = (apps: readonly App[]): Data[] =>
  dataOf(apps).filter(({ exists }) => exists);

/**
 * Whether a group keeps running during its backup. It does if its only data is one database, whose
 * dump is consistent anyway, and an app has several replicas or a canary, which are meant to avoid
 * downtime.
 */
export function staysUp(group: readonly App[]): boolean {
  const [first, ...more] = existingData(group);
  return (
    more.length === 0 &&
    isDatabaseTag(first?.tag ?? "") &&
    controllersOf(group).some(
      ({ spec, metadata }) => (spec.replicas ?? 1) > 1 || isCanary(metadata.name),
    )
  );
}

/** The entries that tell the ledger of backups, by tag. An empty volume's has a tag of its own. */
export const madeEntries = (backups: readonly (readonly [string, Outcome])[]) =>
  Object.fromEntries(
    backups.map(([tag, one]) => [
      `made.${tag}${one.result === "empty" ? "-empty" : ""}`,
      JSON.stringify(one),
    ]),
  );

/**
 * Saves a draft of the apps' data while they run, which takes most of a backup's time.
 *
 * @returns the function that finishes the backup: it stops the apps, saves what they have written
 *   since the draft, and leaves them stopped.
 */
export async function beginBackup(cluster: Cluster, group: readonly App[]) {
  const save = (placesOf: (tag: string) => readonly string[] | undefined) =>
    runJobs(cluster, existingData(group), ({ tag, cronJob, hosts }) =>
      jobFrom(cronJob, "checkpoint", {
        nodeName: runsBesideApp(cronJob) ? hosts[0] : undefined,
        variables: { KEEPER: placesOf(tag)?.join(" ") ?? "" },
      }),
    );
  const drafts = await save(() => undefined);
  return (stops: Stops, onFailure: () => Promise<void>): Promise<Checkpoint["backups"]> =>
    stops.during(
      staysUp(group) ? [] : group,
      async () => {
        const finals = [...(await save((tag) => drafts.get(tag)?.places))];
        await stops.save(madeEntries(finals));
        return Object.fromEntries(finals.map(([tag, { generation: sequence }]) => [tag, sequence]));
      },
      { onFailure },
    );
}
