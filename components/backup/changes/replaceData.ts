// Replaces the data of apps with backups, and reverts the apps to the versions of a checkpoint.
import { read } from "../../cluster/api";
import { unfinishedRestore } from "../observe";
import { failed, type Outcome } from "../restorer/jobs.ts";
import { type CronJob, pathOf } from "../restorer/objects.ts";
import { advance, jobOf, notesOf, type Restoring, restoring } from "../restorer/restoring.ts";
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
import { runJob } from "./runJobs";
import type { Stops } from "./Stops";
import { checkReturn, differs, readVersion, returnTo, type Version } from "./version";

/** The backup that each volume or database gets, as `copy` in `Target`. Undefined empties it. */
export type Copies = ReadonlyMap<Data, string | undefined>;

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
 * Replaces all of the data of stopped apps, or none of it. If this process ends meanwhile, the
 * restorer finishes the restore.
 *
 * @param begin runs once the restore is recorded in the ledger.
 */
export async function replaceData(
  cluster: Cluster,
  stops: Stops,
  group: readonly App[],
  copies: Copies,
  begin?: () => Promise<void>,
): Promise<Replaced> {
  const targets = [...copies].map(([{ tag, cronJob, exists }, copy]) => {
    const { name, namespace } = cronJob.metadata;
    return { tag, namespace, cronJob: name, copy, isMissing: !exists };
  });
  const { steps: left = [], replaced = [], isMixed, problem: stuck } = stops.restoring ?? {};
  const own = restoring(targets);
  let now: Restoring = (stops.restoring = {
    ...own,
    // Also take over the other steps of a restore that an earlier run has left unfinished.
    steps: [...own.steps, ...left.filter(({ tag }) => !targets.some((one) => one.tag === tag))],
    isMixed: left.length > 0 && (isMixed === true || replaced.length > 0 || stuck !== undefined),
  });
  await stops.save();
  await begin?.();
  const outcomes = new Map<string, Outcome>();
  let problem: string | undefined;
  for (let [step] = now.steps; step && now.problem === undefined; [step] = now.steps) {
    const { tag, namespace, cronJob: name, action } = step;
    const cronJob = await read<CronJob>(cluster.api, pathOf("cronjobs", namespace, name));
    const hosts = dataOf(group).find((one) => one.tag === tag)?.hosts;
    const { isLost, ...outcome } = cronJob
      ? await runJob(cluster, jobOf(cronJob, step, now), hosts)
      : { ...failed(`the CronJob ${name} is missing: run pulumi up`), isLost: false };
    const next = advance(now, outcome, isLost);
    const earlier = outcomes.get(tag)?.notes ?? [];
    if (next.state !== now.state || next.problem !== undefined) {
      problem ??= `${tag}: ${outcome.notes.join("; ")}`;
      outcomes.set(tag, outcome);
    } else if (now.state === "returning") {
      outcomes.set(tag, { result: "unchanged", time: "", notes: ["put back as it was"] });
    } else if (action !== "safety" || outcome.result === "saved") {
      outcomes.set(tag, { ...outcome, notes: [...outcome.notes, ...earlier] });
    }
    now = stops.restoring = next;
    await stops.save(notesOf(step, outcome, cluster.clock.now()));
  }
  if (now.problem !== undefined)
    return {
      outcomes,
      problem: unfinishedRestore(namesOf(group), now.problem),
      staysStopped: true,
    };
  return { outcomes, problem, staysStopped: false };
}

/** A controller, and the version that it goes back to. */
export interface Returning {
  readonly live: Controller;
  readonly version: Version;
}

/**
 * Finds the controllers of a group that have to go back to a checkpoint. It changes nothing.
 *
 * @param names the apps that go back even if their pod is the same as in the checkpoint.
 * @throws Error with one line if an earlier version could not start.
 */
export async function returningTo(
  cluster: Cluster,
  { apps }: Checkpoint,
  group: readonly App[],
  names: readonly string[],
): Promise<Returning[]> {
  const returning: Returning[] = [];
  for (const known of controllersOf(group)) {
    const version = apps.find((one) => keyOf({ metadata: one }) === keyOf(known));
    const live = version && (await read<Controller>(cluster.api, controllerPath(known)));
    if (!version || !live) continue;
    if (!names.includes(version.name) && !differs(version.template, podTemplate(live))) continue;
    await checkReturn(cluster, version, live);
    returning.push({ live, version });
  }
  return returning;
}

/** The backups that a checkpoint has for the data of a group. `@<n>` names a sequence number. */
export const copiesOf = ({ backups }: Checkpoint, group: readonly App[]): Copies =>
  new Map(
    dataOf(group).flatMap((one) =>
      one.tag in backups ? [[one, `@${backups[one.tag] ?? ""}`]] : [],
    ),
  );

/**
 * Reverts apps to earlier versions, restores their data, and starts them.
 *
 * @throws Error if the data cannot be restored. The apps then keep their present versions, unless
 *   they stay stopped for the restorer to finish.
 */
export async function goBack(
  cluster: Cluster,
  stops: Stops,
  group: readonly App[],
  returning: readonly Returning[],
  copies: Copies,
): Promise<Replaced["outcomes"]> {
  const present: Returning[] = [];
  for (const { live } of returning)
    present.push({ live, version: await readVersion(cluster.api, live) });
  const give = async (all: readonly Returning[]) => {
    for (const { live, version } of all) await returnTo(cluster, version, live);
  };
  const outcomes = await stops.during(
    copies.size > 0 ? group : [],
    async () => {
      // Revert the versions first: if this process ends, the restorer can finish only the data.
      const ended = await replaceData(cluster, stops, group, copies, () => give(returning));
      if (ended.problem === undefined) return ended.outcomes;
      if (!ended.staysStopped) await give(present);
      throw new Error(ended.problem);
    },
    { isRestore: true },
  );
  await stops.start();
  return outcomes;
}
