import { historyName, secretPath } from "../../../components/updates/version";
import { databaseTag } from "../../../components/backup/restorer/objects.ts";
import { pathOf } from "../../../components/cluster/kinds.ts";
import { hasAppBackups } from "../../../config/derived";
import { nearest } from "../../../config/problems/problems";
import { messageOf } from "../../lib/messageOf";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { recordRun, recordsOf } from "../../lib/records/records";
import { renderTable } from "../../lib/table";
import { confirmUnless, type typedWord } from "../../lib/terminal";
import { type AppDataContext, withApps } from "../backup";
import { clusterOf } from "../whileStopped";
import { findDatabases, titleOf } from "./databases";
import { type Disks, searchHosts } from "./folders";
import { findBackups } from "./forget";
import { type Owners, readOwners } from "./owners";
import { withData } from "./ownReader";
import { type Leftover, type Row, type Search, searchFor } from "./search";
import { readUsage } from "./usage";
import { findVolumes } from "./volumes";

interface DeleteOptions {
  readonly app: string;
  /** Whether to delete its backups too. */
  readonly backups: boolean;
  readonly confirm: typeof typedWord;
}

/** The tags of the databases in the volume of MariaDB. */
const databasesOn = ({ folders }: Disks) =>
  folders
    .flatMap(({ databases = [] }) => databases)
    .map((name) => databaseTag(name.replace(/_before_\d+$/, ""), "mariadb"));

/** MariaDB stops with its last app. If it has no other database, its volume is that app's. */
function withStoppedMariadb(search: Search, disks: Disks): Search {
  const [{ offers, usage }, tags] = [search, databasesOn(disks)];
  if (usage.users.has("mariadb") || tags.length === 0 || !tags.every((tag) => offers(tag)))
    return search;
  // An outdated folder may have the databases of others.
  return {
    ...search,
    offers: (tag, isCopy) => (tag === "mariadb" && !isCopy) || offers(tag, isCopy),
  };
}

async function findData(context: AppDataContext, disks: Disks, search: Search) {
  const { owners, usage, problems, offers } = search;
  problems.push(...disks.silent.values());
  const found = await findVolumes(context, disks, search);
  for (const server of ["postgres", "mariadb"] as const) {
    const hasVolume = usage.volumes.some(
      ({ spec }) => spec?.claimRef?.namespace === server && spec.claimRef.name?.startsWith(server),
    );
    if (!hasVolume || offers(server)) continue;
    if (usage.users.has(server)) {
      await findDatabases(context.kubectl, server, search).then(
        (databases) => found.push(...databases),
        (error: unknown) =>
          problems.push(`${titleOf(server)} does not answer: ${messageOf(error)}`),
      );
      continue;
    }
    const isSeen = server === "mariadb" && disks.folders.some(({ tag }) => tag === server);
    const tags = isSeen ? databasesOn(disks) : [...owners.last.keys()];
    if (tags.some((tag) => tag.startsWith(`${server}-`) && offers(tag)))
      problems.push(
        `${titleOf(server)} runs only while an app uses it, so it cannot drop a database now. To delete all its databases: bramble apps delete ${server}`,
      );
  }
  return found;
}

function show({ print }: AppDataContext, search: Search, rows: readonly Row[]): void {
  const lines = rows.map(({ tag, what, where, size }) => {
    const note = search.noteOn(tag);
    return [note === "" ? what : `${what} (${note})`, where, size];
  });
  if (lines.length > 0) print(renderTable([["TO DELETE", "WHERE", "SIZE"], ...lines]));
  for (const line of search.kept.values()) print(`${line}\n`);
}

const unfinished = ({ problems }: Search) =>
  new Error(
    [...new Set(problems), "something may be left: fix that, and run this again"].join("\n"),
  );

/** Runs all steps, also after one has failed, and records them in the log. */
function carryOut(
  context: AppDataContext,
  search: Search,
  steps: readonly Pick<Leftover, "what" | "remove">[],
) {
  const { app, isPresent, problems } = search;
  const { api, restorer, tell } = clusterOf(context);
  return recordRun(
    { ...context, kind: "deletion", nodes: [], measured: { app } },
    async ({ phase }) => {
      // The versions and secrets for `apps rollback` are of no use to a new app of this name.
      for (const name of isPresent ? [] : [historyName(app)]) {
        await api(secretPath(restorer, name), "DELETE");
        await api(pathOf("configmaps", restorer, name), "DELETE");
      }
      for (const { what, remove } of steps) {
        tell(`deleting ${what} …`);
        await phase(`delete ${what}`, remove).catch((error: unknown) =>
          problems.push(`${what}: ${messageOf(error)}`),
        );
      }
      if (problems.length > 0) throw unfinished(search);
    },
  );
}

/**
 * Shows what an app has left, asks, and deletes it.
 *
 * @returns the exit code: 1 if the user did not confirm.
 * @throws Error with a line for each place that could not be searched, and each failed deletion.
 */
export async function deleteLeftovers(
  context: AppDataContext,
  { app, backups: wantsBackups, confirm }: DeleteOptions,
  owners: Owners,
  disks: Disks,
): Promise<number> {
  const { stack, directory, config, print } = context;
  const look = async () =>
    withStoppedMariadb(
      searchFor(app, config, owners, await readUsage(clusterOf(context).api, config)),
      disks,
    );
  const search = await look();
  const data = await findData(context, disks, search);
  const lastRun = recordsOf("run", stack, directory).findLast(
    ({ kind, measured }) => kind === "deletion" && measured["app"] === app,
  );
  const isResumed = lastRun !== undefined && lastRun.outcome !== "succeeded";
  const hasPlaces = hasAppBackups(withData(config));
  const backups =
    wantsBackups && hasPlaces ? await findBackups(context, search, isResumed) : undefined;
  const rows = [...data, ...(backups?.rows ?? [])];
  show(context, search, rows);
  if (wantsBackups && !hasPlaces)
    print("The stack names no place for backups, so none were searched.\n");
  if (!wantsBackups && hasPlaces)
    print("Its backups, if it has any, stay unless you add --backups.\n");
  if (rows.length === 0 && backups === undefined) {
    if (search.problems.length > 0) throw unfinished(search);
    if (!search.isPresent && !owners.names.has(app) && !lastRun && search.kept.size === 0)
      throw new Error(
        `found nothing of an app ${app}${nearest(app, [...search.owners.names].sort())}`,
      );
    print(`${app} has nothing to delete.\n`);
    return 0;
  }
  for (const line of search.problems) print(`NOT SEARCHED: ${line}\n`);
  if (rows.length > 0 && !(await confirm("This cannot be undone.", app))) return 1;
  // The question may have been open for long.
  const { offers } = await look();
  const taken = rows.find(({ tag, isCopy }) => !offers(tag, isCopy));
  if (taken) throw new Error(`${taken.what} has just come into use; no changes made`);
  await carryOut(context, search, [
    ...data,
    ...(backups ? [{ what: "the backups", remove: backups.remove }] : []),
  ]);
  print("Deleted.\n");
  return 0;
}

/** `bramble apps delete`. */
export function deleteApp(
  options: StackTarget & Omit<DeleteOptions, "confirm"> & { readonly yes: boolean },
): Promise<number> {
  return withApps(options, async (context) => {
    const found = await Promise.all([readOwners(context), searchHosts(context)]);
    return deleteLeftovers(context, { ...options, confirm: confirmUnless(options.yes) }, ...found);
  });
}
