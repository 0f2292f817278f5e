import {
  closingEntries,
  withUpdateClosed,
  readHistory,
  writeHistory,
} from "../../components/updates/checkpoints";
import {
  type App,
  type Cluster,
  type Data,
  dataOf,
  groupsOf,
  namesOf,
  savedFolder,
} from "../../components/updates/deployed";
import { type ChosenBackups, replaceData } from "../../components/updates/replaceData";
import { runJob } from "../../components/backup/runJobs";
import { awaitStarted, Stops } from "../../components/updates/Stops";
import {
  type Action,
  failed,
  jobFrom,
  type Outcome,
} from "../../components/backup/restorer/jobs.ts";
import { isDatabaseTag } from "../../components/backup/restorer/objects.ts";
import type { CronJob } from "../../components/cluster/kinds.ts";
import { backupJobName } from "../../components/backup/settings";
import { Unavailable } from "../../components/cluster/patience.ts";
import { findObject, type Kubectl } from "../lib/kubectl/kubectl";
import { recordRun } from "../lib/records/records";
import { recoveryKey } from "../lib/pulumi/recoveryKey";
import { presentServers, runOnHost } from "../lib/ssh/run";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { renderTable } from "../lib/table";
import { confirmUnless, typedWord } from "../lib/terminal";
import {
  type AppDataContext,
  type BackedUp,
  backedUpOf,
  backUp,
  labelOf,
  lacksJob,
  withApps,
} from "./backup";
import { isBackupId, listBackups, refuseUnknownCopy } from "./backups";
import { chooseById, chooseByTime, describeChoice } from "./moments";
import { deployedIn, restorerFinishes } from "./whileStopped";
import { messageOf } from "../lib/messageOf";

interface RestoreChoice {
  /** Default: all apps. */
  readonly app?: string | undefined;
  /** restic snapshot ID, a day or a time, or the name of an archive of format 1. Default: the newest. */
  readonly snapshot?: string | undefined;
  /** Give the app's data up, and start it empty. */
  readonly empty?: boolean | undefined;
  /**
   * The outcomes of the restores that the restorer has just made, by tag. They are not repeated.
   * The other data is then replaced only if it is not newer than its backup.
   */
  readonly filled?: ReadonlyMap<string, Outcome>;
}

export interface RestoreAppOptions extends AppDataContext, RestoreChoice {
  readonly confirm: typeof typedWord;
  /** Asks instead of `confirm` if the backups are not of one moment. Unset: nobody can be asked. */
  readonly confirmMixture?: typeof typedWord | undefined;
}

/** The backup that each volume and database of a group of apps gets. */
interface Chosen {
  readonly backups: ChosenBackups;
  /** They are not of one moment. */
  readonly isMixed?: boolean;
  /** A newer backup was passed over. */
  readonly isOlder?: boolean;
}

const failure = (error: unknown) => failed(messageOf(error).split("\n")[0] ?? "");

/** The Job for an action, made from the backup job as it is deployed. */
export async function renderAction(
  kubectl: Kubectl,
  { settings, item }: BackedUp,
  action: Action,
  variables: Record<string, string>,
) {
  const name = backupJobName(item.name);
  const cronJob = await findObject<CronJob>(
    kubectl,
    "cronjob",
    name,
    "--namespace",
    settings.namespace,
  );
  if (cronJob?.metadata.labels?.["bramble.dev/format"] === undefined)
    throw new Error(lacksJob(item.name));
  return jobFrom(cronJob, action, { variables });
}

/** `<cluster>.volume.<host>.<namespace>.<claim>.<time>.age` */
const archiveName =
  /^[\w-]+\.volume\.[\w-]+\.([\w-]+)\.([\w.-]+)\.(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.age$/;

/** Unpacks an archive of format 1 into its volume. */
async function restoreArchive(
  { stack, directory, config }: AppDataContext,
  cluster: Cluster,
  { cronJob, hosts }: Data,
  name: string,
): Promise<Outcome> {
  const host = presentServers(config)[0];
  if (host === undefined) return failed("only a server of Bramble's own cluster reads archives");
  const call = {
    host,
    script: "volume-archive.sh",
    args: ["--name", name, "--claim", name.replace(archiveName, "$1/$2")],
    timeoutSeconds: 86_400,
  };
  const input = await recoveryKey(stack, undefined, directory);
  await runOnHost(
    { stack, directory, config, identity: process.env["BRAMBLE_IDENTITY"] },
    { ...call, input },
  );
  const outcome = await runJob(cluster, jobFrom(cronJob, "settle"), hosts);
  return { ...outcome, time: name.replace(archiveName, "$3-$4-$5T$6:$7:$8Z") };
}

/** Chooses the backups of a group, and prints what the user would not expect of them. */
async function chooseBackups(
  { app, snapshot = "latest", empty, filled, print }: RestoreAppOptions,
  group: readonly App[],
  list: () => ReturnType<typeof listBackups>,
): Promise<Chosen> {
  const all = dataOf(group).filter(({ tag }) => !filled?.has(tag));
  const each = (data: readonly Data[], copy?: string) => ({
    backups: new Map(data.map((one) => [one, copy])),
  });
  if (empty) return each(dataOf(group.filter(({ name }) => name === app)));
  if (archiveName.test(snapshot)) {
    const isArchived = ({ cronJob }: Data) =>
      snapshot.replace(archiveName, "$1/$2") ===
      `${cronJob.metadata.namespace}/${savedFolder(cronJob)?.claim ?? ""}`;
    return each(all.filter(isArchived), snapshot);
  }
  if (filled) return each(all, `${snapshot}+unless-newer`);
  const [tags, isId] = [all.map(({ tag }) => tag), isBackupId(snapshot)];
  if (tags.length === 1 && !isId) return each(all, snapshot);
  const { backups, isAll } = await list();
  const choice = (isId ? chooseById : chooseByTime)(backups, snapshot, tags);
  // An ID restores only the group whose data it is of. Otherwise the Jobs say what is missing.
  if (choice.backups.length === 0) return each(isId ? [] : all, snapshot);
  const notice = describeChoice(namesOf(group), tags, choice);
  if (notice !== "") print(notice);
  const copies = all.flatMap((one) => {
    const backup = choice.backups.find(({ tag }) => tag === one.tag);
    // A place that cannot be read may have a newer one. The Job knows when that is so, and fails then.
    const isInDoubt = !isAll && !isId && !choice.passedOver.some(({ tag }) => tag === one.tag);
    if (isInDoubt) return [[one, snapshot] as const];
    return backup ? [[one, `@${backup.sequence}`] as const] : [];
  });
  return {
    backups: new Map(copies),
    isMixed: !choice.isOneMoment,
    isOlder: choice.passedOver.length > 0,
  };
}

/**
 * Stops a group of apps, replaces their data, and starts them. Returns the outcomes, by tag.
 *
 * @param onRecorded is called once the ledger has the restore, which then outlasts this process.
 */
async function restoreGroup(
  options: RestoreAppOptions,
  cluster: Cluster,
  group: readonly App[],
  chosenBackups: ChosenBackups,
  onRecorded: (stops: Stops) => void,
) {
  const stops = new Stops(cluster);
  const work = async (): Promise<ReadonlyMap<string, Outcome>> => {
    const [[data, copy = ""] = []] = chosenBackups;
    if (data && archiveName.test(copy))
      return new Map([[data.tag, await restoreArchive(options, cluster, data, copy)]]);
    stops.onRestored = await closingEntries(
      cluster,
      group.map(({ name }) => name),
      (history) =>
        history.update?.state === "tried" ? withUpdateClosed(history).checkpoints : undefined,
    );
    const {
      outcomes,
      problem = "",
      staysStopped,
    } = await replaceData(cluster, stops, group, chosenBackups, () =>
      Promise.resolve(stops).then(onRecorded),
    );
    if (staysStopped) cluster.tell(problem);
    return outcomes;
  };
  const outcomes = await stops.during(group, work, { isRestore: true });
  await stops.start();
  // The user has chosen the data, so later runs need not report a failed update any more.
  for (const { name } of group) {
    const history = await readHistory(cluster, name);
    const isReplaced = [...outcomes.values()].every(({ result }) => result !== "failed");
    if (isReplaced && history.update?.state === "tried")
      await writeHistory(cluster, name, withUpdateClosed(history));
  }
  for (const [{ tag, cronJob }, copy] of chosenBackups) {
    if (copy !== undefined || isDatabaseTag(tag) || outcomes.get(tag)?.result !== "empty") continue;
    // Record in the backups that the volume was given up, or they would fail until the app writes a
    // file. This may fail if the destination is gone, which must not fail the command.
    const { result, notes } = await runJob(cluster, jobFrom(cronJob, "emptied"));
    if (result === "failed")
      cluster.tell(`${tag}: its backups do not know that it is empty: ${notes.join("; ")}`);
  }
  return outcomes;
}

/**
 * Restores the volumes and databases of an app, or of all, and ends with a table. Apps that share data
 * are restored together. Those that fail stay as they were, and do not stop the others.
 *
 * @returns the exit code: 1 if the user did not confirm.
 * @throws Error after the table, if something was not restored or does not start.
 */
export async function restoreAppData(options: RestoreAppOptions): Promise<number> {
  const { config, print, app, snapshot = "latest", empty, filled, confirm } = options;
  if (!archiveName.test(snapshot)) refuseUnknownCopy(snapshot);
  if (empty && (app === undefined || snapshot !== "latest"))
    throw new Error("--empty needs the name of one app, and no --copy");
  const wanted = backedUpOf(config, app).map(({ item }) => item);
  const known = backedUpOf(config, undefined);
  const { cluster, apps, data } = await deployedIn(options);
  const lacking = wanted.find(({ tag }) => !data.some((one) => one.tag === tag));
  if (lacking) throw new Error(lacksJob(lacking.name));
  const named = apps.filter((one) => one.tags.length > 0 && (app ?? one.name) === one.name);
  let listed: ReturnType<typeof listBackups> | undefined;
  const choices: Chosen[] = [];
  for (const group of groupsOf(named, apps))
    choices.push(await chooseBackups(options, group, () => (listed ??= listBackups(options))));
  const chosenBackups = new Map(choices.flatMap(({ backups }) => [...backups]));
  const items = (subset: ChosenBackups) =>
    known.filter(({ item }) => [...subset.keys()].some(({ tag }) => tag === item.tag));
  const names = (subset: readonly BackedUp["item"][]) => subset.map(({ name }) => name).join(", ");
  if (wanted.length === 0 && filled) return 0;
  if (chosenBackups.size === 0 && !filled?.size)
    throw new Error(`${snapshot} is no backup of ${names(wanted)}; no changes made`);
  const groups = groupsOf(named, apps).filter((group) =>
    dataOf(group).some((one) => chosenBackups.has(one)),
  );
  const what = names(items(chosenBackups).map(({ item }) => item));
  const consequence = empty
    ? `started again without the data of ${what}`
    : `replaced by backup ${snapshot} of ${what}`;
  const question = `${namesOf(groups.flat())}: stopped, and ${consequence}; what is there now is kept.`;
  const isMixed = choices.some((one) => one.isMixed);
  const ask = isMixed ? options.confirmMixture : confirm;
  if (ask === undefined)
    throw new Error(
      "no changes made: to mix these moments, run this without --yes, and answer with the word mix",
    );
  if (!(await ask(question, isMixed ? "mix" : (app ?? "all")))) return 1;
  const isNewest = snapshot === "latest" && !choices.some(({ isOlder }) => isOlder);
  const rows: (readonly [app: string, data: string, Outcome])[] = [];
  const add = (outcomes: ReadonlyMap<string, Outcome> | undefined) => {
    for (const { item } of known) {
      const outcome = outcomes?.get(item.tag);
      if (outcome) rows.push([item.app, labelOf(item), outcome]);
    }
  };
  const hasFailed = ([, , { result }]: (typeof rows)[number]) => result === "failed";
  add(filled);
  await recordRun({ ...options, kind: "restore", nodes: [] }, async ({ phase }) => {
    const restored: App[][] = [];
    /** The errors of the groups that get their data all the same, by app. */
    const unfinished = new Map<string, string>();
    for (const group of groups) {
      const ofGroup = new Map([...chosenBackups].filter(([one]) => dataOf(group).includes(one)));
      const firstRow = rows.length;
      print(`restoring ${namesOf(group)} …\n`);
      const run: { stops?: Stops; error?: unknown } = {};
      await phase(`restore ${namesOf(group)}`, () =>
        restoreGroup(options, cluster, group, ofGroup, (stops) => (run.stops = stops)),
      ).then(add, (error: unknown) => {
        run.error = error;
        rows.push([group[0]?.name ?? "", "-", failure(error)]);
      });
      const failures = rows.slice(firstRow).filter(hasFailed);
      if (failures.length === 0) restored.push(group);
      const { restoring, undo } = run.stops ?? {};
      const isLeft = Boolean(restoring?.steps.length) || run.error instanceof Unavailable;
      if (restoring?.state !== "replacing" || undo?.isReverted === false || !isLeft) continue;
      const then = isNewest ? "" : ". After that: bramble apps backup";
      const line = `the restore has not ended: ${restorerFinishes(namesOf(group), run.error)}${then}`;
      for (const [name] of failures) unfinished.set(name, line);
    }
    for (const group of restored)
      await awaitStarted(cluster, group).catch((error: unknown) =>
        rows.push([group[0]?.name ?? "", "its start", failure(error)]),
      );
    const lines = rows.map(([name, one, { time, result, notes }]) => [
      name,
      one,
      time || "-",
      [
        result === "failed" ? (unfinished.has(name) ? "UNFINISHED" : "FAILED") : result,
        notes.join("; "),
      ]
        .filter(Boolean)
        .join(": "),
    ]);
    print(renderTable([["APP", "DATA", "BACKUP OF", "RESULT"], ...lines]));
    const failedApps = (what: string, isStart: boolean) => {
      const found = rows
        .filter(hasFailed)
        .flatMap(([name, one]) =>
          !unfinished.has(name) && (one === "its start") === isStart ? name : [],
        );
      return found.length > 0 ? [`${what}: ${[...new Set(found)].join(", ")}`] : [];
    };
    const errors = [
      ...failedApps("not restored", false),
      ...failedApps("restored, but not started", true),
      ...new Set(unfinished.values()),
    ];
    if (errors.length > 0) throw new Error(errors.join("\n"));
  });
  // Back the restored data up. Otherwise the restorer would fill a lost volume from the newest
  // backup, which the user has just rejected.
  return isNewest || filled ? 0 : backUp(options, items(chosenBackups));
}

/** `bramble apps restore`: one app, or all. */
export function restoreApp(
  options: StackTarget & RestoreChoice & { readonly yes: boolean },
): Promise<number> {
  const confirm = confirmUnless(options.yes);
  // With --yes, a script expects no question, and its input may never end.
  const confirmMixture = options.yes && !process.stdin.isTTY ? undefined : typedWord;
  return withApps(options, (context) =>
    restoreAppData({ ...options, ...context, confirm, confirmMixture }),
  );
}
