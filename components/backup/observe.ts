import { type Api, list } from "../cluster/api";
import { showProgress } from "../cluster/progress";
import { diagnose } from "../cluster/rollout/pods";
import type { Wait, Watch } from "../cluster/waiting";
import { actionLabel, type Restored, tagOf } from "./restorer/jobs.ts";
import {
  closedGates as awaitingContainers,
  databaseTag,
  isDatabaseTag,
  type Ledger,
  ledgerName,
  missingDatabase,
} from "./restorer/objects.ts";
import { type Database, pathOf, type Pod, statusesOf, type Stored } from "../cluster/kinds.ts";
import { hostOf } from "./repository";
import { appsIn, type Hold, type Stopped, stoppedIn } from "./restorer/stopped.ts";
import { backupJobSeconds, unwatchedSeconds } from "./settings";
import { isTrue } from "../cluster/objects";

// Reads the state of volumes, databases and restores for `pulumi preview` and `pulumi up`.

export async function readLedger(api: Api, namespace: string): Promise<Ledger | undefined> {
  const text = await api(pathOf("configmaps", namespace, ledgerName));
  return (JSON.parse(text ?? "{}") as { data?: Ledger }).data;
}

/** Refuses to remove the last hosts that have the newest backup of one of these tags. */
export async function strandedBackups(
  api: Api,
  restorer: string,
  tags: readonly string[],
  hosts: readonly string[],
) {
  const ledger = tags.length > 0 ? await readLedger(api, restorer) : undefined;
  const leaving = tags
    .map((tag) => ledger?.[`places.${tag}`]?.split(" ").map(hostOf) ?? [undefined])
    .filter((holders) => holders.every((name) => name !== undefined && !hosts.includes(name)));
  // A host that is no longer a node was removed by an earlier run, so it is too late to refuse.
  const nodes = leaving.length > 0 ? await list<Stored>(api, "/api/v1/nodes") : [];
  const names = nodes
    .map(({ metadata }) => metadata.name)
    .filter((name) => leaving.flat().includes(name));
  if (names.length === 0) return [];
  return [
    `bramble:hosts: the newest backups would leave with ${names.join(" and ")}: remove one host at a time, and run bramble apps backup in between; a dead one gets state: gone`,
  ];
}

/**
 * The restorer's restores that have ended since a time, by tag.
 *
 * @param earlier an earlier copy of the ledger. A restore that it lacks counts whatever its time,
 *   because the restorer's clock may be behind.
 */
export function restoredSince(
  ledger: Ledger,
  since: number,
  earlier = ledger,
): Map<string, Restored> {
  const all = Object.entries(ledger).flatMap(([key, text = ""]) =>
    key.startsWith("restored.")
      ? [[key.slice("restored.".length), JSON.parse(text) as Restored] as const]
      : [],
  );
  const isNew = (key: string) => earlier[key] !== ledger[key];
  return new Map(
    all.filter(([tag, { at }]) => Date.parse(at) >= since || isNew(`restored.${tag}`)),
  );
}

export function ageOf({ time, at }: Pick<Restored, "time" | "at">): string {
  const minutes = Math.max(0, Math.round((Date.parse(at) - Date.parse(time)) / 60_000));
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2880 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / 1440)} days`;
}

/** The volumes and databases that a run reports on and waits for. */
export interface Observed {
  readonly restorer: string;
  readonly backedUp: readonly {
    readonly app: string;
    readonly sharedWith?: readonly string[] | undefined;
    readonly tag: string;
    readonly namespace: string;
    readonly isAwaited: boolean;
  }[];
  readonly since: number;
  /** The ledger as this run first read it. */
  earlier?: Ledger;
  /** Prints a line. It is called with the same line again and again, and must drop the repeats. */
  readonly tell: (line: string) => void;
}

function restoredLine(fill: Restored): string {
  if (fill.result !== "kept") return `restored from the backup of ${fill.time}, ${ageOf(fill)} old`;
  const why = fill.time === "" ? "it has no backup" : `the backup of ${fill.time} is not newer`;
  return `kept the data that was found on the host: ${why}`;
}

/**
 * Advice for the error of a failed run. Warnings omit it: they are still shown when the app has its
 * data.
 */
const advice = (app: string) =>
  `→ A place that is lost for good goes into ops.appBackups.ignoredPlaces. To give the data up: bramble apps restore ${app} --empty`;

/** Whether the restorer still has to check that a database is not older than its newest backup. */
export const isUncompared = (ledger: Ledger | undefined, tag: string): boolean =>
  isDatabaseTag(tag) && ledger?.[`compared.${tag}`] !== "true";

/** Reports which data was restored, and which has had to wait. */
export async function reportData(api: Api, observed: Observed) {
  const { restorer, backedUp, since, tell } = observed;
  const ledger = await readLedger(api, restorer);
  const restored = restoredSince(ledger ?? {}, since, (observed.earlier ??= ledger ?? {}));
  for (const { app, tag } of backedUp) {
    const [fill, why] = [restored.get(tag), ledger?.[`waits.${tag}`]];
    const name = tag === app ? app : `${app} (${tag})`;
    if (fill) tell([`${name}: ${restoredLine(fill)}`, ...fill.notes].join("; "));
    if (why) tell(`${name} has had to wait for its data: ${why}`);
  }
  return { ledger, restored };
}

export const unfinishedRestore = (apps: string, problem: string): string =>
  `${apps} stays stopped, because its data is not restored yet: ${problem}\n→ the restorer keeps trying, and starts it then. To take another backup: bramble apps restore <app> --copy <ID>`;

export const heldLine = (apps: string, { app, reason, isRunning }: Hold): string =>
  `${apps} stays stopped, because ${reason}\n→ ${isRunning ? "run this again when it has ended, or end it and " : ""}go back to the version and the data from before: bramble apps rollback ${app} --data`;

/** The wait for apps that another run has stopped. */
export function waitOf({ restoring, hold }: Stopped, apps: string) {
  const { problem, steps = [] } = restoring ?? {};
  const isRestoring = steps.length > 0;
  if (hold) return { line: heldLine(apps, hold), patience: hold.isRunning ? 300 : 0, isRestoring };
  if (problem) return { line: unfinishedRestore(apps, problem), patience: 240, isRestoring };
  const line = `${apps} is stopped for a backup or a restore that has not ended: see kubectl get jobs --all-namespaces`;
  return { line, patience: isRestoring ? unwatchedSeconds : 900, isRestoring };
}

/** Ignores a terminating pod: after a power cut, it may never disappear. */
const jobPodOf = (pods: readonly Pod[], tag: string) =>
  pods.find(
    ({ metadata, spec }) =>
      metadata.labels?.[actionLabel] && !metadata.deletionTimestamp && tagOf(spec) === tag,
  );

const isWorking = (pod: Pod) => statusesOf(pod).some(({ state }) => state.running);

/** Like {@link waitOf}, but lasts for as long as a job of the restore runs, and shows its progress. */
export async function watchedWait(watch: Watch, record: Stopped, apps: string) {
  const [wait, step] = [waitOf(record, apps), record.restoring?.steps[0]];
  if (!step || record.hold || record.restoring?.problem) return wait;
  const pod = jobPodOf(await list<Pod>(watch.api, pathOf("pods", step.namespace)), step.tag);
  if (!pod || !isWorking(pod)) return wait;
  await showProgress(watch, pod, `restoring ${apps}`);
  return { ...wait, patience: backupJobSeconds };
}

export const stoppedWaits = (watch: Watch, ledger: Ledger | undefined, app: string) =>
  Promise.all(
    stoppedIn(ledger).flatMap(([, record]) => {
      const names = appsIn(record).map(({ name }) => name);
      return names.includes(app) ? [watchedWait(watch, record, names.sort().join(", "))] : [];
    }),
  );

/**
 * A wait for each app that lacks its data, or has not started yet with its restored data.
 *
 * @param watch shows the progress of the restores.
 */
export async function dataWaits(
  api: Api,
  observed: Observed,
  watch?: Watch,
): Promise<(Wait & { readonly app: string })[]> {
  const namespaces = [...new Set(observed.backedUp.map(({ namespace }) => namespace))];
  const pods = (
    await Promise.all(namespaces.map((one) => list<Pod>(api, pathOf("pods", one))))
  ).flat();
  const databases = await list<Database>(api, pathOf("databases", "postgres"));
  const { ledger, restored } = await reportData(api, observed);
  for (const { app, tag } of observed.backedUp) {
    const job = jobPodOf(pods, tag);
    if (watch && job?.metadata.labels?.[actionLabel] === "fill")
      await showProgress(watch, job, `restoring ${app}`);
  }
  const noLedger = `the ConfigMap ${observed.restorer}/${ledgerName} is missing: run pulumi up --refresh`;
  const awaiting = pods.flatMap(awaitingContainers);
  const missing = pods.flatMap(missingDatabase);
  const waits = observed.backedUp.flatMap(({ app, sharedWith = [], tag, isAwaited }) => {
    const why = ledger ? ledger[`waits.${tag}`] : noLedger;
    const job = jobPodOf(pods, tag);
    const lacksData =
      isUncompared(ledger, tag) ||
      awaiting.some(
        (container) => container.tag === tag && (isAwaited || !ledger || `saved.${tag}` in ledger),
      ) ||
      missing.some((one) => one.tag === tag) ||
      databases.some(
        ({ metadata, status }) => databaseTag(metadata.name) === tag && !status?.applied,
      );
    const line = `${app} waits for its data: ${why ?? ""}${ledger ? `\n${advice(app)}` : ""}`;
    if (lacksData && why) return { app, line, patience: 240 };
    const isAtWork = job && isWorking(job);
    const isStarting = pods.some(
      ({ metadata, status }) =>
        [app, ...sharedWith].includes(metadata.labels?.["app.kubernetes.io/name"] ?? "") &&
        metadata.labels?.["pod-template-hash"] &&
        !metadata.deletionTimestamp &&
        !["Failed", "Succeeded"].includes(status.phase ?? "") &&
        !isTrue({ status }, "Ready"),
    );
    if (!lacksData && !job && !(restored.has(tag) && isStarting)) return [];
    return {
      app,
      line: `${app} has not started with its data: see bramble apps debug ${app}`,
      patience: isAtWork ? Infinity : 900,
    };
  });
  if (waits.length === 0 || waits.some(({ patience }) => patience === Infinity)) return waits;
  // On a slow line, the image of the restorer, of its job or of the app may still be on its way.
  const own = await list<Pod>(api, pathOf("pods", observed.restorer));
  const pending = [...own, ...pods].filter(({ status }) => status.phase === "Pending");
  let unmounted = "";
  for (const pod of pending.filter((one) => !isWorking(one))) {
    const trouble = await diagnose(api, pod, false);
    if (trouble?.isProgress) return waits.map(({ app }) => ({ ...trouble, app }));
    if (trouble?.line.startsWith("NFS export ")) unmounted = `\n${trouble.line}`;
  }
  return waits.map((wait) => ({ ...wait, line: wait.line + unmounted }));
}
