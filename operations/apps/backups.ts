import { randomBytes } from "node:crypto";
import { nameOf } from "../../components/backup/destination";
import { hostOf } from "../../components/backup/repository";
import { type Action, jobFrom } from "../../components/backup/restorer/jobs.ts";
import type { CronJob } from "../../components/cluster/kinds.ts";
import { type AppBackupSettings, maintenanceJobName } from "../../components/backup/settings";
import { appBackupDestination } from "../../config/derived";
import type { Config } from "../../config/schema";
import { awaitJob, watchOf } from "../lib/kubectl/jobs";
import { withJob } from "../../components/cluster/jobs";
import { findObject } from "../lib/kubectl/kubectl";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { renderTable } from "../lib/table";
import { type AppDataContext, backedUpOf, requiredSettings, withApps } from "./backup";
import { destinationOf } from "../../components/backup/places";
import { dataNamespaces } from "../../components/workloads/backups";
import { guardedStack } from "../../components/workloads/declaredApps";
import { nearest } from "../../config/problems/problems";
import { dataTagOf, readOwners, relationOf } from "./removed/owners";
import { withData, withOwnReader } from "./removed/ownReader";
import { labelOfTag, nameOfTag, withoutReason } from "./removed/tags";

/**
 * The restic snapshots at all places, as `backups` in components/backup/container/restic.sh prints
 * them.
 */
export interface Inventory {
  /** For each place that cannot be read, its location and the reason. */
  readonly unread: readonly string[];
  readonly snapshots: readonly {
    readonly id: string;
    readonly tag: string;
    /** `tag` without `-before-update`, and with `-empty` for such a backup of an empty volume. */
    readonly of: string;
    /** Its sequence number. */
    readonly generation: number;
    readonly time: string;
    readonly version: string;
    readonly bytes: number | null;
    readonly whole: boolean;
    /** False if another stack has made it. The jobs of earlier releases do not say. */
    readonly own?: boolean;
    readonly repository: string;
  }[];
}

/** A backup of a volume or a database. Each place that has it gives it an ID of its own. */
export interface Backup {
  readonly tag: string;
  readonly ids: readonly string[];
  readonly sequence: number;
  readonly time: string;
  readonly reason: "regular" | "before update" | "before restore" | "empty";
  /** The version of the app; empty if it is unknown. */
  readonly version: string;
  readonly bytes: number | undefined;
  /** False if files could not be read. */
  readonly isWhole: boolean;
  /** False if another stack has made it. */
  readonly isOwn: boolean;
  /** The locations of the repositories. */
  readonly places: readonly string[];
}

const reasons = [
  ["", "regular"],
  ["-empty", "empty"],
  ["-before-update", "before update"],
  ["-before-restore", "before restore"],
] as const;

/** The backups of these tags, the newest first. */
export function backupsIn({ snapshots }: Inventory, tags: readonly string[]): Backup[] {
  const known = new Map(
    // One volume's tag may equal another's tag plus a suffix. The plain tags come last, so they
    // win.
    reasons
      .toReversed()
      .flatMap(([suffix, reason]) => tags.map((tag) => [tag + suffix, { tag, reason }] as const)),
  );
  const backups = new Map<string, Backup>();
  for (const snapshot of snapshots) {
    const { id, tag, of, generation: sequence, time, version, bytes, whole, repository } = snapshot;
    const kind = known.get(of.endsWith("-empty") ? of : tag);
    if (kind === undefined) continue;
    const key = `${tag} ${sequence} ${whole}`;
    const { ids = [], places = [] } = backups.get(key) ?? {};
    backups.set(key, {
      tag: kind.tag,
      ids: [...ids, id],
      sequence,
      time,
      reason: kind.reason,
      version,
      bytes: bytes ?? undefined,
      isWhole: whole,
      isOwn: snapshot.own ?? true,
      places: [...new Set([...places, repository])],
    });
  }
  return [...backups.values()].sort((one, other) => other.sequence - one.sequence);
}

export const isBackupId = (copy: string): boolean => /^[0-9a-f]{4,64}$/.test(copy);

/** @throws Error with one line unless `--copy` has the form of a day, a time or an ID. */
export function refuseUnknownCopy(copy: string): void {
  const isDay = /^\d{4}-\d\d-\d\d(T\d\d:\d\d(:\d\dZ?)?)?$/.test(copy) && !isNaN(Date.parse(copy));
  if (isDay || isBackupId(copy) || copy === "latest") return;
  throw new Error(
    `--copy: ${copy} names no backup: write a day (2026-01-31), a time in UTC (2026-01-31T14:00) or its ID`,
  );
}

type Variables = Record<string, string>;

function namedJob(template: CronJob, action: Action, variables: Variables) {
  const job = jobFrom(template, action, { variables });
  // A random name, because several commands may read the backups at once.
  const name = `${job.metadata.name}-${randomBytes(3).toString("hex")}`;
  return { ...job, metadata: { ...job.metadata, name } };
}

/** A Job that reaches the backups of all apps. It mounts no volume, so any host can run it. */
export async function readerJob(
  { config, kubectl }: AppDataContext,
  action: Action,
  variables: Variables = {},
) {
  for (const { namespace } of requiredSettings(config)) {
    const verify = await findObject<CronJob>(
      kubectl,
      "cronjob",
      maintenanceJobName,
      "--namespace",
      namespace,
    );
    if (verify !== undefined) return namedJob(verify, action, variables);
  }
  throw new Error("the cluster has no backup jobs yet: run pulumi up");
}

/** Runs such a Job during `work`, also in a stack whose last app with data has been removed. */
export async function withReader<T>(
  context: AppDataContext,
  action: Action,
  work: (job: ReturnType<typeof namedJob>) => Promise<T>,
  variables: Variables = {},
): Promise<T> {
  const watch = watchOf(context.kubectl, context.clock);
  const run: typeof work = (job) => withJob(watch, job, () => work(job));
  return dataNamespaces(context.config).length > 0
    ? run(await readerJob(context, action, variables))
    : withOwnReader(context, (template) => run(namedJob(template, action, variables)));
}

/** Reads the one line of JSON among the warnings of ssh and restic. */
export const jsonIn = (output: string): unknown =>
  JSON.parse(output.split("\n").findLast((line) => line.startsWith("{")) ?? output);

/** Runs an action of container/restic.sh on the backups of all apps, and returns its JSON. */
export function askPlaces(
  context: AppDataContext,
  action: Action,
  variables?: Variables,
): Promise<unknown> {
  const { kubectl, clock } = context;
  const answerOf = async ({ metadata: { name, namespace }, spec }: ReturnType<typeof namedJob>) => {
    await awaitJob(kubectl, namespace, name, spec.activeDeadlineSeconds, undefined, clock);
    // Read the log again: `awaitJob` returns only its end.
    return jsonIn(await kubectl(["logs", `job/${name}`, "--namespace", namespace, "--tail=-1"]));
  };
  return withReader(context, action, answerOf, variables);
}

/** Whether the stack file backs up data of an app. */
export const isBackedUp = (config: Config, app: string): boolean =>
  dataNamespaces(config).length > 0 &&
  guardedStack(config).declared.some(({ name, tags }) => name === app && tags.length > 0);

/**
 * The tags of the backups that an app has left.
 *
 * @throws Error with one line if there are none, or with one for each place that may have some.
 */
export async function leftTags(
  context: AppDataContext,
  { snapshots, unread }: Inventory,
  app: string,
) {
  const owners = await readOwners(context);
  const all = [...new Set(snapshots.map(({ tag }) => dataTagOf(owners, tag)))].sort();
  const tags = all.filter((tag) => relationOf(owners, app, tag) !== undefined);
  if (tags.length > 0) return tags;
  if (unread.length > 0) throw new Error(unreadLines(context.config, unread).trimEnd());
  const names = all.flatMap((tag) => owners.last.get(tag) ?? nameOfTag(tag));
  throw new Error(
    `${app} has no backups${owners.names.has(app) ? "" : nearest(app, [...new Set(names)])}`,
  );
}

const tagsOf = (config: Config) =>
  dataNamespaces(config).flatMap(({ backedUp }) => backedUp.map(({ tag }) => tag));

/** The name of the host or the destination that has the repository at a location. */
export function placeName(stack: Config, location: string): string {
  const config = withData(stack);
  const destination = appBackupDestination(config);
  const isPresent = ({ repository }: AppBackupSettings) => repository.location === location;
  if (destination && requiredSettings(config).some(isPresent))
    return nameOf(destinationOf(destination));
  // Only the encrypted keyring knows a former destination, so derive its name from the location.
  const former = location.replace(/^(s3:|sftp:former-\w+\.)|\/app-configs\/[^/]+$/g, "");
  return hostOf(location) ?? (former.startsWith("/") ? "a former NFS export" : former);
}

/** A line for each place that cannot be read. */
export const unreadLines = (config: Config, unread: Inventory["unread"]): string =>
  unread
    .map((line) => `${line.replace(/^\S+(?=: )/, (location) => placeName(config, location))}\n`)
    .join("");

const readInventory = async (context: AppDataContext) =>
  (await askPlaces(context, "backups")) as Inventory;

/** The backups of all apps, the newest first. It prints which places cannot be read. */
export async function listBackups(context: AppDataContext) {
  const inventory = await readInventory(context);
  return { backups: readableBackups(context, inventory, []), isAll: inventory.unread.length === 0 };
}

/** @param more the tags of apps that the stack file does not back up. */
function readableBackups(context: AppDataContext, inventory: Inventory, more: readonly string[]) {
  const backups = backupsIn(inventory, [...tagsOf(context.config), ...more]);
  const unread = unreadLines(context.config, inventory.unread);
  if (unread !== "" && backups.length === 0) throw new Error(unread.trimEnd());
  if (unread !== "") context.print(unread);
  return backups;
}

export function sizeOf(bytes: number | undefined): string {
  if (bytes === undefined) return "-";
  const power = Math.min(4, Math.floor(Math.log2(Math.max(bytes, 1)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power && 1)} ${["B", "KiB", "MiB", "GiB", "TiB"][power] ?? ""}`;
}

/** The tags of the data that has backups, and that the stack file no longer gives its app. */
async function givenUpTags(context: AppDataContext, { snapshots }: Inventory, app: string) {
  const present = tagsOf(context.config);
  const others = snapshots.filter(({ tag }) =>
    [tag, withoutReason(tag)].every((one) => !present.includes(one)),
  );
  // Pulumi's history takes seconds to read.
  if (others.length === 0) return [];
  const owners = await readOwners(context);
  return [...new Set(others.map(({ tag }) => dataTagOf(owners, tag)))].filter((tag) =>
    ["owner", "likely"].includes(relationOf(owners, app, tag) ?? ""),
  );
}

/** Prints the table of an app's backups, or of all. */
export async function printBackups(context: AppDataContext, app: string | undefined) {
  const { config, print } = context;
  const isRemoved = app !== undefined && !isBackedUp(config, app);
  const items = isRemoved ? [] : backedUpOf(config, app).map(({ item }) => item);
  const inventory = await readInventory(context);
  const givenUp = app === undefined || isRemoved ? [] : await givenUpTags(context, inventory, app);
  const tags = isRemoved
    ? await leftTags(context, inventory, app)
    : [...items.map(({ tag }) => tag), ...givenUp];
  const rows = readableBackups(context, inventory, tags).flatMap((backup) => {
    if (!tags.includes(backup.tag)) return [];
    const row = [
      app ?? items.find(({ tag }) => tag === backup.tag)?.app ?? "",
      labelOfTag(backup.tag),
      backup.ids[0]?.slice(0, 8) ?? "",
      backup.time,
      backup.isWhole ? backup.reason : `${backup.reason}, incomplete`,
      backup.version || "-",
      sizeOf(backup.bytes),
      backup.places
        .map((location) => placeName(config, location))
        .sort()
        .join(", "),
    ];
    return [row];
  });
  const header = ["APP", "DATA", "ID", "TIME", "REASON", "VERSION", "SIZE", "PLACES"];
  const none = "no backups found: make one with bramble apps backup\n";
  print(rows.length > 0 ? renderTable([header, ...rows]) : none);
  for (const tag of givenUp)
    print(
      `The ${labelOfTag(tag)} gets no more backups, and is not restored with ${app ?? ""}. To download it: bramble apps restore ${nameOfTag(tag)} --to <folder>\n`,
    );
  return 0;
}

/** `bramble apps backups`. */
export function showBackups(options: StackTarget & { readonly app?: string }): Promise<number> {
  return withApps(options, (context) => printBackups(context, options.app));
}
