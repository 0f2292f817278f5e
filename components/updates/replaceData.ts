// Replaces the data of apps with backups, and reverts the apps to the versions of a checkpoint.
import { read } from "../cluster/api";
import { unfinishedRestore } from "../backup/observe";
import { failed, type Outcome } from "../backup/restorer/jobs.ts";
import { isDatabaseTag } from "../backup/restorer/objects.ts";
import { type CronJob, pathOf } from "../cluster/kinds.ts";
import {
  advance,
  jobOf,
  notesOf,
  type Restoring,
  restoring,
  type Step,
} from "../backup/restorer/restoring.ts";
import type { Checkpoint } from "./checkpoints";
import {
  type App,
  type Cluster,
  type Controller,
  controllerPath,
  controllersOf,
  type Data,
  dataOf,
  keyOf,
  namesOf,
  podTemplate,
} from "./deployed";
import { inParallel, runJob } from "../backup/runJobs";
import type { Stops } from "./Stops";
import { checkRevert, differs, readVersion, revertTo, type Version } from "./version";

/** The backup that each volume or database gets, as `copy` in `Target`. Undefined empties it. */
export type ChosenBackups = ReadonlyMap<Data, string | undefined>;

export interface Replaced {
  /** By tag. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
  /**
   * Why the restore has failed. All data is then as it was before, unless `staysStopped` is set.
   */
  readonly problem: string | undefined;
  readonly staysStopped: boolean;
}

/**
 * Sorts the steps of a restore into queues that run side by side. The order of databases and volumes
 * matters only for the way back. Volumes always take turns, since each counts on its disk's free space.
 */
function queuesOf(isFinal: boolean): ((step: Step) => boolean)[] {
  const isDatabase = ({ tag }: Step) => isDatabaseTag(tag);
  return isFinal ? [isDatabase, (step) => !isDatabase(step)] : [() => true];
}

/**
 * Replaces all of the data of stopped apps, or none of it. If this process ends meanwhile, the
 * restorer finishes the restore.
 *
 * @param begin runs once the restore is recorded in the ledger.
 * @param isFinal never put the present data back.
 */
export async function replaceData(
  cluster: Cluster,
  stops: Stops,
  group: readonly App[],
  chosenBackups: ChosenBackups,
  begin?: () => Promise<void>,
  isFinal = false,
): Promise<Replaced> {
  const targets = [...chosenBackups].map(([{ tag, cronJob, exists }, copy]) => {
    const { name, namespace } = cronJob.metadata;
    return { tag, namespace, cronJob: name, copy, isMissing: !exists };
  });
  const {
    steps: leftoverSteps = [],
    replaced = [],
    isMixed,
    problem: leftoverProblem,
  } = stops.restoring ?? {};
  const planned = restoring(targets);
  let progress: Restoring = (stops.restoring = {
    ...planned,
    // Also take over the other steps of a restore that an earlier run has left unfinished.
    steps: [
      ...planned.steps,
      ...leftoverSteps.filter(({ tag }) => !targets.some((one) => one.tag === tag)),
    ],
    isMixed:
      isFinal ||
      (leftoverSteps.length > 0 &&
        (isMixed === true || replaced.length > 0 || leftoverProblem !== undefined)),
  });
  await stops.save();
  await begin?.();
  const outcomes = new Map<string, Outcome>();
  let problem: string | undefined;
  const take = async (step: Step) => {
    const { tag, namespace, cronJob: name, action } = step;
    const cronJob = await read<CronJob>(cluster.api, pathOf("cronjobs", namespace, name));
    const hosts = dataOf(group).find((one) => one.tag === tag)?.hosts;
    const { isLost, ...outcome } = cronJob
      ? await runJob(cluster, jobOf(cronJob, step, progress), hosts, () => stops.save())
      : { ...failed(`the CronJob ${name} is missing: run pulumi up`), isLost: false };
    const others = progress.steps.filter((one) => one !== step);
    const next = advance({ ...progress, steps: [step, ...others] }, outcome, isLost);
    const earlier = outcomes.get(tag)?.notes ?? [];
    if (next.state !== progress.state || next.problem !== undefined) {
      problem ??= `${tag}: ${outcome.notes.join("; ")}`;
      outcomes.set(tag, outcome);
    } else if (progress.state === "returning") {
      outcomes.set(tag, { result: "unchanged", time: "", notes: ["put back as it was"] });
    } else if (action !== "safety" || outcome.result === "saved") {
      outcomes.set(tag, { ...outcome, notes: [...outcome.notes, ...earlier] });
    }
    // A step that has failed meanwhile stays the next one, and keeps its problem.
    progress = stops.restoring = { ...next, problem: next.problem ?? progress.problem };
    // The present data comes back, which does not fit the earlier versions.
    if (next.state === "returning" && stops.undo) stops.undo = { ...stops.undo, isReverted: false };
    await stops.save(notesOf(step, outcome, cluster.clock.now()));
  };
  await inParallel(queuesOf(isFinal), async (isInQueue) => {
    const nextStep = () => progress.steps.find(isInQueue);
    for (let step = nextStep(); step && progress.problem === undefined; step = nextStep())
      await take(step);
  });
  if (progress.problem !== undefined)
    return {
      outcomes,
      problem: unfinishedRestore(namesOf(group), progress.problem),
      staysStopped: true,
    };
  if (problem === undefined) {
    stops.migrating.clear();
    stops.undo = undefined;
  }
  return { outcomes, problem, staysStopped: false };
}

/** A controller, and the version that it goes back to. */
export interface Revert {
  readonly live: Controller;
  readonly version: Version;
}

/**
 * Finds the controllers of a group that have to go back to a checkpoint. It changes nothing.
 *
 * @param names the apps that go back even if their pod is the same as in the checkpoint.
 * @throws Error with one line if an earlier version could not start.
 */
export async function planReverts(
  cluster: Cluster,
  { apps }: Checkpoint,
  group: readonly App[],
  names: readonly string[],
): Promise<Revert[]> {
  const reverts: Revert[] = [];
  for (const controller of controllersOf(group)) {
    const version = apps.find((one) => keyOf({ metadata: one }) === keyOf(controller));
    const live = version && (await read<Controller>(cluster.api, controllerPath(controller)));
    if (!version || !live) continue;
    if (!names.includes(version.name) && !differs(version.template, podTemplate(live))) continue;
    await checkRevert(cluster, version, live);
    reverts.push({ live, version });
  }
  return reverts;
}

/** The backups that a checkpoint has for the data of a group. `@<n>` names a sequence number. */
export const checkpointBackups = ({ backups }: Checkpoint, group: readonly App[]): ChosenBackups =>
  new Map(
    dataOf(group).flatMap((one) =>
      one.tag in backups ? [[one, `@${backups[one.tag] ?? ""}`]] : [],
    ),
  );

interface RevertOptions {
  readonly app?: string;
  readonly isFinal?: boolean;
  /** Called when the ledger has the plan, and again when it says that the versions are back. */
  readonly onRecorded?: (what: "plan" | "versions") => void;
}

/**
 * Reverts apps to earlier versions, restores their data, and starts them.
 *
 * @param group the apps to stop meanwhile.
 * @param options `app` has the checkpoint in its history, which others of its group may lack.
 * @throws Error if the data cannot be restored. The apps then keep their present versions, unless
 *   they stay stopped for the restorer to finish.
 */
export async function revertApps(
  cluster: Cluster,
  stops: Stops,
  group: readonly App[],
  reverts: readonly Revert[],
  chosenBackups: ChosenBackups,
  { app = reverts[0]?.version.name ?? "", isFinal = false, onRecorded }: RevertOptions = {},
): Promise<Replaced["outcomes"]> {
  const presentVersions: Revert[] = [];
  for (const { live } of reverts)
    presentVersions.push({ live, version: await readVersion(cluster.api, live) });
  const applyVersions = async (all: readonly Revert[]) => {
    for (const { live, version } of all) await revertTo(cluster, version, live);
  };
  const outcomes = await stops.during(
    group,
    async () => {
      const isBegun = stops.undo !== undefined;
      stops.undo = { app, isReverted: false };
      // Revert the versions first: if this process ends, the restorer can finish only the data.
      const begin = async () => {
        onRecorded?.("plan");
        await applyVersions(reverts);
        stops.undo = { app, isReverted: true };
        await stops.save();
        onRecorded?.("versions");
      };
      const replaced = await replaceData(
        cluster,
        stops,
        group,
        chosenBackups,
        begin,
        isFinal || isBegun,
      );
      if (replaced.problem === undefined) return replaced.outcomes;
      if (!replaced.staysStopped) {
        await applyVersions(presentVersions);
        stops.undo = undefined;
        await stops.save();
      }
      throw new Error(replaced.problem);
    },
    { isRestore: true },
  );
  await stops.start();
  return outcomes;
}
