import { read } from "../../cluster/api";
import { conditionOf } from "../../cluster/objects";
import type { Failure } from "../../cluster/rollout/Rollouts";
import { progressOf, stageOf, type Workload } from "../../cluster/rollout/workloads";
import { runError } from "../../cluster/runError";
import { until } from "../../cluster/waiting";
import { pathOf } from "../restorer/objects.ts";
import { migrating } from "../restorer/stopped.ts";
import {
  beginBackup,
  type Checkpoint,
  withUpdateClosed,
  type History,
  readHistory,
  existingData,
  staysUp,
  writeHistory,
} from "./checkpoints";
import {
  type App,
  appNameIn,
  type Cluster,
  type Controller,
  controllerPath,
  controllersOf,
  isCanary,
  keyOf,
  namesOf,
  podTemplate,
  withoutCanary,
} from "./deployed";
import { regularJob } from "./lastBackup";
import { checkpointBackups, revertApps, replaceData, planReverts } from "./replaceData";
import { runJobs } from "./runJobs";
import { awaitStarted, runningOf, Stops } from "./Stops";
import {
  differs,
  dropSecrets,
  imageOf,
  keepSecrets,
  type ConfigMapOrSecret,
  leavingSecrets,
  readVersion,
  revertTo,
  type Version,
} from "./version";

/** What the updates of one `pulumi up` share. */
export interface Run extends Cluster {
  /** The setting `ops.undoFailedUpdates`. */
  readonly undoes: boolean;
  /**
   * Runs backups one at a time: in parallel they would compete for disks and network while their
   * apps are down.
   */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
  /** An app's `before` command, as Pulumi has recorded it. */
  readonly beforeOf: (key: string) => readonly string[] | undefined;
}

/**
 * What an update changes.
 *
 * - `version`: the apps' version, after a backup of their data, if they have any.
 * - `versionWithoutBackup`: their version, although their data gets no backup.
 * - `pod`: only limits, probes and the like, which need neither a backup nor a checkpoint.
 */
export type Scope = "version" | "versionWithoutBackup" | "pod";

/**
 * - `serving`: the earlier versions run, while images are pulled and most of the data is backed up.
 * - `trying`: the apps are stopped and backed up, and the new versions start.
 * - `done`: all new versions have become ready.
 * - `undone`: a new version could not start, and the earlier versions come back.
 * - `left`: a new version has not started, and the update is not undone.
 */
type State = "serving" | "trying" | "done" | "undone" | "left";

const transitions: Readonly<Record<State, readonly State[]>> = {
  serving: ["trying"],
  trying: ["done", "undone", "left"],
  done: [],
  undone: [],
  left: [],
};

/** How far Pulumi is with the Deployment or CronJob of an app. */
type Step = "stopped" | "applying" | "starting" | "ready";

const workloadOf = ({ metadata: { namespace, name } }: Controller): Workload => ({
  kind: "Deployment",
  namespace,
  name,
});

/**
 * The update of a group of apps that share data, whether a run changes one of them or all. See
 * docs/updates.md.
 */
export class Update {
  private state: State = "serving";
  private readonly stops: Stops;
  /** The earlier version of each app whose files, secrets or pod this run changes. */
  private readonly earlier = new Map<string, Promise<Version>>();
  private readonly changing = new Map<string, { live: Controller; step: Step }>();
  private hasMigrated = false;
  /**
   * The checkpoint of an earlier run whose new version has never been ready. This update then tries
   * again, and goes back to that checkpoint if it fails too.
   */
  private retried: Checkpoint | undefined;
  private backup: ReturnType<typeof beginBackup> | undefined;
  private checkpoint: Promise<Checkpoint> | undefined;
  private ending: Promise<string> | undefined;

  constructor(
    private readonly run: Run,
    readonly group: readonly App[],
    readonly scope: Scope,
  ) {
    this.stops = new Stops(run);
  }

  /**
   * Once an update is done, its apps write data that its backup lacks. A further change needs a new
   * update.
   */
  get isDone(): boolean {
    return this.state === "done";
  }

  get isUndone(): boolean {
    return this.state === "undone";
  }

  has(app: string): boolean {
    return this.group.some(({ name }) => name === app);
  }

  /**
   * Resolves when the backup that needs the apps stopped has ended, or at once if none has begun.
   */
  async saved(): Promise<void> {
    await this.checkpoint;
  }

  /** Whether only a version that never became ready has written an app's data since its backup. */
  async hasDataOfFailedVersion(live: Controller): Promise<boolean> {
    return this.hasSingleWriter() && (await this.failedAttempt(live)) !== undefined;
  }

  /**
   * Records the version that runs, before its files or secrets change, and begins the backup.
   *
   * @param secret the Secret that the app is about to get.
   */
  async prepare(live: Controller, secret: ConfigMapOrSecret | undefined): Promise<void> {
    this.refuseIfFailed(live);
    const key = keyOf(live);
    if (!this.earlier.has(key)) this.earlier.set(key, this.recordVersion(live, secret));
    await this.earlier.get(key);
    if (this.needsBackup()) await this.startBackup();
  }

  /**
   * Stops and backs up the group. Afterwards Pulumi may run this app's `before`, or apply the app.
   *
   * @param live the app's controller. For a new canary, the controller of its app.
   */
  async begin(key: string, live: Controller, step: "stopped" | "applying"): Promise<void> {
    this.refuseIfFailed(live);
    this.changing.set(key, { live, step: "stopped" });
    this.hasMigrated ||= step === "stopped";
    const checkpoint = await (this.checkpoint ??= this.stopAndSave());
    const { name } = this.appOf(live);
    if (this.scope !== "pod") {
      const { checkpoints } = await readHistory(this.run, name);
      await writeHistory(this.run, name, {
        update: { ...checkpoint, state: "tried" },
        checkpoints,
      });
    }
    await this.startNeeded(live);
    this.refuseIfFailed(live);
    this.changing.set(key, { live, step });
  }

  /** Backs the apps up for a change of their database server, and starts them again. */
  async saveOnly(): Promise<void> {
    const checkpoint = await this.stopAndSave();
    await this.stops.start();
    for (const { name } of this.group) {
      const { update, checkpoints } = await readHistory(this.run, name);
      await writeHistory(this.run, name, { update, checkpoints: [checkpoint, ...checkpoints] });
    }
  }

  /**
   * Starts an app that Pulumi has applied. Ends the update if no other app is still changing.
   *
   * @param trial waits until the app is ready. If unset, the app counts as ready at once.
   * @returns the error message, if the app does not start.
   */
  async start(
    wanted: Controller,
    secret: ConfigMapOrSecret | undefined,
    trial?: () => Promise<Failure | undefined>,
  ): Promise<string | undefined> {
    const key = keyOf(wanted);
    const change = this.changing.get(key);
    if (change === undefined) return undefined;
    const isReplaced = controllerPath(change.live) !== controllerPath(wanted);
    // An app has become a CronJob, or the reverse. Pulumi deletes the old controller only at the
    // end of the run, and it must not start until then.
    if (isReplaced && keyOf(change.live) === key) await this.stops.leave(change.live);
    // Pulumi's step neither scales up an app that has an autoscaler, nor resumes a CronJob.
    else if (!isReplaced && this.ending === undefined)
      await this.stops.start([change.live], runningOf(wanted));
    change.step = "starting";
    const failure =
      !isReplaced && (await this.needsTrial(change.live)) ? await trial?.() : undefined;
    if (this.isUndone) return this.ending?.then(() => undefined);
    if (failure) return this.fail(key, failure);
    change.step = "ready";
    // An app and its canary share one history. If both change, the app updates it.
    const appKey = withoutCanary(key);
    if (appKey === key || !this.changing.has(appKey))
      await this.recordSuccess(change.live, appKey === key ? secret : undefined);
    if (
      this.state === "trying" &&
      [...this.changing.values()].every(({ step }) => step === "ready")
    ) {
      this.moveTo("done");
      await this.stops.start();
    }
    return undefined;
  }

  /**
   * Ends the update because an app, or its `before`, has not started. Returns the error message.
   */
  async fail(key: string, failure: Failure): Promise<string> {
    this.ending ??= this.undo(key, failure).catch(
      (error: unknown) => `The update could not be undone: ${(error as Error).message}`,
    );
    return `${failure.message}\n${await this.ending}`.trim();
  }

  private moveTo(to: State): void {
    if (!transitions[this.state].includes(to))
      throw new Error(`an update cannot go from ${this.state} to ${to}`);
    this.state = to;
  }

  private refuseIfFailed({ metadata }: Controller): void {
    if (this.ending === undefined) return;
    throw runError(
      `${metadata.name} is not updated, because the update of ${namesOf(this.group)} has failed`,
    );
  }

  private appOf(live: Controller): App {
    const app = this.group.find(({ controllers }) => controllers.map(keyOf).includes(keyOf(live)));
    if (app === undefined)
      throw new Error(`${keyOf(live)} was created meanwhile: run pulumi up again`);
    return app;
  }

  /**
   * Whether a single controller writes the data, and its old pods stop before the new ones start.
   */
  private hasSingleWriter(): boolean {
    const servers = this.group.flatMap((app) => app.servers);
    const users = this.group.filter(({ name }) => !servers.includes(name));
    return controllersOf(users).length === 1 && !staysUp(this.group);
  }

  /**
   * A retry makes no backup: the data that a failed version has left must not become the newest
   * backup. If other apps have written to that data too, their writes need one after all.
   */
  private needsBackup(): boolean {
    return (
      this.scope === "version" &&
      existingData(this.group).length > 0 &&
      !(this.retried && this.hasSingleWriter())
    );
  }

  private startBackup(): ReturnType<typeof beginBackup> {
    return (this.backup ??= this.run.inTurn(() => beginBackup(this.run, this.group)));
  }

  /**
   * Reads an app's open update: the earlier version that it records, and whether the cluster has
   * another version by now (`isApplied`).
   */
  private async openUpdate(live: Controller) {
    const history = await readHistory(this.run, this.appOf(live).name);
    const version = history.update?.apps.find((one) => keyOf({ metadata: one }) === keyOf(live));
    const isApplied = version !== undefined && differs(version.template, podTemplate(live));
    return { history, version, isApplied };
  }

  /** An app's open update, if its new version is in the cluster and has never been ready. */
  private async failedAttempt(live: Controller): Promise<Checkpoint | undefined> {
    const { history, isApplied } = await this.openUpdate(live);
    if (!isApplied || history.update?.state !== "tried" || live.spec.jobTemplate) return undefined;
    // The version has been ready: Kubernetes keeps this reason even if the pods crash later.
    if (conditionOf(live, "Progressing")?.reason === "NewReplicaSetAvailable") return undefined;
    return (await stageOf(this.run.api, workloadOf(live))) === "ready" ? undefined : history.update;
  }

  /**
   * The version that runs. An interrupted run may have changed the app's files and secrets but not
   * its pod, so those come from the open update, if there is one.
   */
  private async versionOf(live: Controller): Promise<Version> {
    const { version, isApplied } = await this.openUpdate(live);
    return version && !isApplied
      ? { ...version, template: podTemplate(live) }
      : readVersion(this.run.api, live, this.run.beforeOf(keyOf(live)));
  }

  private async recordVersion(
    live: Controller,
    secret: ConfigMapOrSecret | undefined,
  ): Promise<Version> {
    const { name } = this.appOf(live);
    const [{ history, isApplied, ...open }, failed] = [
      await this.openUpdate(live),
      await this.failedAttempt(live),
    ];
    this.retried ??= failed;
    const version = (failed && open.version) ?? (await this.versionOf(live));
    if (this.scope === "pod" || name !== version.name) return version;
    const { update } = history;
    // The open update has succeeded if its version became ready after its run had ended.
    const closedHistory =
      isApplied && update?.state === "tried" ? succeeded(history) : withUpdateClosed(history);
    const time = new Date(this.run.clock.now()).toISOString();
    const prepared = {
      time,
      backups: {},
      apps: [{ ...version, tags: [] }],
      state: "prepared" as const,
    };
    const lost = await leavingSecrets(this.run.api, version, secret);
    await writeHistory(
      this.run,
      name,
      failed ? history : { ...closedHistory, update: prepared },
      lost,
    );
    await keepSecrets(this.run, secret);
    return version;
  }

  private async stopAndSave(): Promise<Checkpoint> {
    const { run, group, stops } = this;
    this.moveTo("trying");
    const apps: Checkpoint["apps"][number][] = [];
    for (const app of group) {
      for (const known of app.controllers) {
        const live = (await read<Controller>(run.api, controllerPath(known))) ?? known;
        const version = await (this.earlier.get(keyOf(live)) ?? this.versionOf(live));
        apps.push({ ...version, tags: existingData([app]).map(({ tag }) => tag) });
      }
    }
    const finish = this.needsBackup() ? await this.startBackup() : undefined;
    const backups = finish
      ? await run.inTurn(() => finish(stops, () => this.revertUnappliedConfig()))
      : {};
    const backupsToRestore = this.retried && checkpointBackups(this.retried, group);
    // Restore the checkpoint: the next version must not start on data that the failed one has left.
    if (
      backupsToRestore?.size &&
      run.undoes &&
      this.scope === "version" &&
      this.hasSingleWriter()
    ) {
      await stops.during(group, async () => {
        const { problem } = await replaceData(run, stops, group, backupsToRestore);
        if (problem !== undefined) throw new Error(problem);
      });
    }
    return this.retried ?? { time: new Date(run.clock.now()).toISOString(), backups, apps };
  }

  /**
   * Gives the apps that Pulumi has not applied their earlier files and secrets, so that they can
   * start again.
   */
  private async revertUnappliedConfig(): Promise<void> {
    for (const live of this.retried ? [] : controllersOf(this.group)) {
      const { step = "stopped" } = this.changing.get(keyOf(live)) ?? {};
      const version = await this.earlier.get(keyOf(live));
      if (version && step === "stopped") await revertTo(this.run, version, live);
    }
  }

  /**
   * Starts the apps that this app calls, and its database servers. The rest of the group stays
   * stopped until the update is done, because undoing it would lose what they write.
   */
  private async startNeeded(live: Controller): Promise<void> {
    const changed = this.appOf(live);
    const needed = new Set([changed]);
    for (const { calls, servers } of needed)
      for (const app of this.group) if ([...calls, ...servers].includes(app.name)) needed.add(app);
    await this.stops.start(
      controllersOf([...needed]).filter((one) => !this.changing.has(keyOf(one))),
    );
    // Wait for the servers: an app that crashes without its database would count as a failed
    // update.
    const servers = controllersOf(this.group.filter(({ name }) => changed.servers.includes(name)));
    await until(this.run, `starting the database of ${changed.name}`, async () => {
      const waits = servers.map(async (one) => {
        const wanted = {
          template: podTemplate((await read<Controller>(this.run.api, controllerPath(one))) ?? one),
        };
        return (await progressOf(this.run.api, { ...workloadOf(one), wanted })).waits;
      });
      const isAwaited = this.ending === undefined && (await Promise.all(waits)).flat().length > 0;
      return isAwaited ? [{ line: "it has not", patience: 300 }] : [];
    }).catch(String);
  }

  /**
   * Whether to wait for the app's start, and undo the update if it fails: yes for a new version, a
   * changed pod, or a pod that an earlier run has left failing.
   */
  private async needsTrial(live: Controller): Promise<boolean> {
    if (this.scope !== "pod" || this.retried) return true;
    const current = await read<Controller>(this.run.api, controllerPath(live));
    return current !== undefined && differs(podTemplate(live), podTemplate(current), ["pod"]);
  }

  private async recordSuccess(
    live: Controller,
    secret: ConfigMapOrSecret | undefined,
  ): Promise<void> {
    if (this.scope === "pod" && !this.retried) return;
    const { name } = this.appOf(live);
    const history = await readHistory(this.run, name);
    // This update has no backup, so drop the older checkpoints: `apps rollback --data` would
    // mistake the newest for this update's.
    const remaining =
      this.scope === "versionWithoutBackup" ? { ...history, checkpoints: [] } : history;
    if (history.update) await writeHistory(this.run, name, succeeded(remaining));
    await dropSecrets(this.run, secret);
  }

  private async undo(key: string, failure: Failure): Promise<string> {
    const { run, group, stops } = this;
    const name = appNameIn(key);
    const changes = [...this.changing.values()];
    // Wait for the steps under way, but not for ever: a step that the provider refuses runs no
    // hook.
    await until(run, "waiting for Pulumi to apply the other apps", () =>
      Promise.resolve(
        changes.some(({ step }) => step === "applying")
          ? [{ line: "it has not", patience: 30 }]
          : [],
      ),
    ).catch(String);
    const started = changes.filter(({ step }) => step !== "stopped");
    const stages = await Promise.all(
      started.map(async ({ live, step }) =>
        step === "ready" || live.spec.jobTemplate ? "ready" : stageOf(run.api, workloadOf(live)),
      ),
    );
    const ready = started
      .filter((_, index) => stages[index] === "ready")
      .map(({ live }) => live.metadata);
    const obstacle = isCanary(key)
      ? "its app serves beside a canary"
      : this.whyNotUndone(failure, ready);
    this.moveTo(obstacle === undefined ? "undone" : "left");
    const checkpoint = await (this.checkpoint ??= this.stopAndSave());
    const hasBackups = checkpointBackups(checkpoint, group).size > 0;
    const byHand = `bramble apps rollback ${name}${hasBackups ? " --data" : ""}`;
    if (obstacle !== undefined) {
      await this.revertUnappliedConfig();
      const isMigrating = await Promise.all(
        group.map((app) => migrating(run.api, app.namespace, app.name)),
      );
      if (isMigrating.flat().length > 0) stops.abandon();
      else await stops.start();
      return `The update is not undone, because ${obstacle}. To go back: ${byHand}`;
    }
    const names = (await Promise.all(this.earlier.values())).map((version) => version.name);
    const reverts = await planReverts(run, checkpoint, group, names);
    const hasRun = this.hasMigrated || this.retried !== undefined || stages.includes("started");
    // If the earlier version has served throughout, keep the data: it has acknowledged writes
    // since.
    const hasServed = hasBackups && staysUp(group);
    const backupsToRestore =
      hasRun && !hasServed ? checkpointBackups(checkpoint, group) : new Map<never, never>();
    for (const { live } of changes) await removeIdleMigration(run, live);
    run.tell(`undoing the update of ${namesOf(reverts.map(({ version }) => version))}`);
    const outcomes = await revertApps(run, stops, group, reverts, backupsToRestore);
    for (const { version } of hasServed || (this.scope === "pod" && !this.retried) ? [] : reverts) {
      const { checkpoints } = await readHistory(run, version.name);
      await writeHistory(run, version.name, { checkpoints });
    }
    const versions = reverts.map(({ version }) => `${version.name} is back at ${imageOf(version)}`);
    const data =
      backupsToRestore.size > 0 ? `, with the data of ${checkpoint.time.slice(0, 19)}Z` : "";
    const asWarning = (error: unknown) => [`But ${(error as Error).message}`];
    return [
      `The update is undone: ${versions.join(", ")}${data}.`,
      ...[...outcomes].flatMap(([tag, { notes }]) => notes.map((note) => `  ${tag}: ${note}`)),
      ...(hasServed
        ? [`It has served meanwhile, so its data stays. To put that back too: ${byHand}`]
        : []),
      ...(await awaitStarted(run, group).then(() => [], asWarning)),
      // Back the restored data up: a scheduled backup may have saved what the new version has left.
      ...(await runJobs(run, [...backupsToRestore.keys()], (one) => regularJob(one)).then(
        () => [],
        asWarning,
      )),
      "→ the stack file still has the new version: correct it, or change it back",
    ].join("\n");
  }

  /** Why a failed update cannot be undone; undefined if it can. */
  private whyNotUndone(
    { isCertain }: Failure,
    ready: readonly { name: string }[],
  ): string | undefined {
    if (!this.run.undoes) return "ops.undoFailedUpdates is false";
    if (this.scope === "versionWithoutBackup") return "it got no backup";
    if (ready.length > 0) return `the new version of ${namesOf(ready)} has been ready`;
    if (!isCertain) return "the new version may still start";
    const isShared = this.retried && existingData(this.group).length > 0 && !this.hasSingleWriter();
    return isShared ? "other pods have written to its data since its first try" : undefined;
  }
}

/** The history once its open update has succeeded. */
const succeeded = ({ update, checkpoints }: History): History => ({
  checkpoints: update ? [{ ...update, state: undefined }, ...checkpoints] : checkpoints,
});

/**
 * Deletes a `before` Job whose pod has not started, so that it cannot migrate the restored data
 * later. A Job that has failed stays, for its log.
 */
async function removeIdleMigration({ api }: Cluster, { metadata }: Controller): Promise<void> {
  const path = pathOf("jobs", metadata.namespace, `${metadata.name}-before`);
  const job = await read<{ status?: { active?: number } }>(api, path);
  if (job?.status?.active && (await migrating(api, metadata.namespace, metadata.name)).length === 0)
    await api(`${path}?propagationPolicy=Background`, "DELETE");
}
