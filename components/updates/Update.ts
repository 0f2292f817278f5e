import { read } from "../cluster/api";
import type { Failure } from "../cluster/rollout/Rollouts";
import { runError } from "../engine/runError";
import {
  beginBackup,
  type Checkpoint,
  closingEntries,
  editHistory,
  existingData,
  readHistory,
  staysUp,
  withUpdateClosed,
  withUpdateSucceeded,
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
} from "./deployed";
import type { Group } from "./Group";
import { regularJob } from "./lastBackup";
import { besideCanary, obstacleOf, type Scope, type Terms } from "./obstacle";
import type { Order } from "./Order";
import { checkpointBackups, planReverts, type Revert, revertApps } from "./replaceData";
import { runJobs } from "../backup/runJobs";
import { Starts } from "./Starts";
import { awaitStarted, endMigrations, runningOf, Stops } from "./Stops";
import {
  type ConfigMapOrSecret,
  differs,
  dropSecrets,
  imageOf,
  keepSecrets,
  leavingSecrets,
  readVersion,
  revertTo,
  type Version,
} from "./version";

/** What the updates of one `pulumi up` share. */
export interface Run extends Cluster {
  /** The setting `ops.undoFailedUpdates`. */
  readonly undoes: boolean;
  /** Runs backups one at a time, so that they do not slow each other while their apps are down. */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
  /** An app's `before` command, as Pulumi has recorded it. */
  readonly beforeOf: (key: string) => readonly string[] | undefined;
  readonly order: Order;
  /** The names of the apps that this run has begun to create. */
  readonly added: ReadonlySet<string>;
}

/**
 * - `preparing`: the earlier versions run, while images are pulled and the data is backed up.
 * - `trying`: the `before` commands run, and the new versions start.
 * - `ending`: Pulumi may take no further step. The last four states are the verdicts.
 */
type State = "preparing" | "trying" | "ending" | "updated" | "undone" | "left" | "not begun";

const transitions: Readonly<Partial<Record<State, readonly State[]>>> = {
  preparing: ["trying", "not begun"],
  trying: ["ending"],
  ending: ["updated", "undone", "left"],
};

/**
 * The update of a group of apps that share data; see docs/updates.md. Only this object puts its
 * checkpoint back unasked, and only while {@link obstacleOf} finds nothing and its stop is in the ledger.
 */
export class Update {
  state: State = "preparing";
  /** It has ended without a failure, so another update of its apps may follow in this run. */
  isSettled = false;
  readonly terms: Terms;
  readonly starts: Starts;
  private readonly stops: Stops;
  /** By key, the apps that this run changes. */
  private readonly changes = new Map<
    string,
    { live: Controller; earlier: Promise<Version>; secret: ConfigMapOrSecret | undefined }
  >();
  /** The apps whose `before` has begun, by the name of their controller. */
  private readonly migrations = new Set<string>();
  /** The controllers that Pulumi has begun to change, by name. */
  private readonly applied = new Set<string>();
  private draft: ReturnType<typeof beginBackup> | undefined;
  private checkpoint: Promise<Checkpoint> | undefined;
  private report: Promise<string> | undefined;

  /**
   * @param apps the members of the group that it concerns, as the cluster has them now.
   * @param readers the other apps that read their volumes.
   */
  constructor(
    private readonly run: Run,
    readonly group: Group,
    readonly apps: readonly App[],
    readonly scope: Scope,
    readonly readers: readonly App[] = [],
  ) {
    this.terms = { undoes: run.undoes, scope, isArmed: this.hasBackup && !staysUp(apps) };
    this.stops = new Stops(run);
    this.starts = new Starts(run, this, this.stops);
  }

  get isOpen(): boolean {
    return this.state === "preparing" || this.state === "trying";
  }

  get hasEnded(): boolean {
    return transitions[this.state] === undefined;
  }

  has(app: string): boolean {
    return this.apps.some(({ name }) => name === app);
  }

  verdictOf(key: string): State | undefined {
    const name = this.changes.get(key)?.live.metadata.name;
    if (name === undefined) return undefined;
    if (this.applied.has(name)) return this.state;
    if (!this.migrations.has(name)) return "not begun";
    // With `--target`, a `before` may run without its version.
    return this.state === "updated" && this.group.member(name)?.change === "version"
      ? "left"
      : this.state;
  }

  refuseIfEnded(app: string): void {
    if (!this.isOpen)
      throw runError(
        `${app} is not updated, because the update of ${namesOf(this.apps)} has ended`,
      );
  }

  /**
   * Records the version that runs, before its files or secrets change, and begins the backup.
   *
   * @param live the app's controller. For a new canary, the controller of its app.
   * @param secret the Secret that the app is about to get.
   */
  async prepare(live: Controller, secret: ConfigMapOrSecret | undefined): Promise<void> {
    this.refuseIfEnded(appNameIn(keyOf(live)));
    const known = this.changes.get(keyOf(live));
    const earlier = known?.earlier ?? this.recordVersion(live, secret);
    this.changes.set(keyOf(live), { live, earlier, secret: known?.secret ?? secret });
    await earlier;
    if (this.hasBackup) await this.saveDraft();
  }

  /** Stops and backs up the group. Afterwards Pulumi may run this app's `before`, or apply the app. */
  async begin(key: string, live: Controller, part: "before" | "pod"): Promise<void> {
    const [{ name }, app] = [live.metadata, appNameIn(key)];
    const update = { ...(await (this.checkpoint ??= this.stopAndSave())), state: "tried" as const };
    if (this.scope !== "pod")
      await editHistory(this.run, this.ownerFor(key), (history) => ({ ...history, update }));
    await this.starts.prepare(app, part);
    this.refuseIfEnded(app);
    if (part === "before") this.stops.migrating.set(key, this.ownerFor(key));
    await this.stops.save();
    this.refuseIfEnded(app);
    (part === "pod" ? this.applied : this.migrations).add(name);
    if (part === "pod") this.starts.reach(name, "applying");
  }

  /** Records that an app's `before` has succeeded. */
  async migrated(key: string): Promise<void> {
    if (this.state === "trying" && this.stops.migrating.delete(key)) await this.stops.save();
  }

  /** Starts an app that Pulumi has applied. `trial` waits until it is ready, or has failed. */
  async start(live: Controller, wanted: Controller, trial: () => Promise<Failure | undefined>) {
    const { name } = live.metadata;
    this.starts.reach(name, "applied");
    if (!this.isOpen) return undefined;
    // Pulumi's step neither scales up an app that has an autoscaler, nor resumes a CronJob.
    if (controllerPath(live) === controllerPath(wanted))
      await this.stops.resume([live], runningOf(wanted));
    // An app has become a CronJob, or the reverse. Its old controller stays until the run ends.
    else if (keyOf(live) === keyOf(wanted)) await this.stops.leave(live);
    // An app serves beside its new canary.
    else await this.stops.resume([live]);
    this.starts.releaseNeeds(appNameIn(keyOf(live)));
    const failure = await trial();
    if (failure === undefined && this.state === "trying") this.starts.reach(name, "ready");
    return failure;
  }

  /** Backs the apps up for a change of their database server, and starts them again. */
  async saveOnly(): Promise<void> {
    const checkpoint = await this.stopAndSave();
    await this.stops.start();
    for (const { name } of this.apps)
      await editHistory(this.run, name, (history) => ({
        checkpoints: [checkpoint, ...withUpdateClosed(history).checkpoints],
      }));
  }

  /**
   * Ends the update, once. Returns what the user has to know after a failure.
   *
   * @param failed the app that has failed, and why that is no reason to undo the update.
   */
  end(failed?: { readonly key: string; readonly doubt?: string | undefined }): Promise<string> {
    const conclude = async () => {
      // The hook that has begun the backup reports its error.
      const [saved] = await Promise.allSettled([this.checkpoint]);
      this.moveTo(this.state === "preparing" ? "not begun" : "ending");
      this.isSettled = failed === undefined;
      if (saved.status === "rejected") return "";
      // Without a failure, `--target` has taken the files or secrets and left out the pod.
      if (saved.value === undefined) return this.withdraw();
      try {
        await this.starts.settled();
        if (failed === undefined) return await this.succeed();
        const obstacle = failed.doubt ?? this.whyNotUndone(failed.key);
        return await (obstacle
          ? this.leave(failed.key, obstacle)
          : this.undo(failed.key, saved.value));
      } catch (error) {
        this.isSettled = false;
        this.stops.abandon();
        const isUndone = this.stops.undo?.isReverted === true;
        this.moveTo(isUndone ? "undone" : "left");
        const end = isUndone ? "The restorer finishes the undo" : "The update is left as it is";
        return `${end}: ${(error as Error).message}`;
      }
    };
    return (this.report ??= conclude());
  }

  private moveTo(to: State): void {
    if (!transitions[this.state]?.includes(to))
      throw new Error(`an update cannot go from ${this.state} to ${to}`);
    this.state = to;
  }

  /** The app whose history has the checkpoint for a step. An app that this run adds has none. */
  private ownerFor(key: string): string {
    const names = [...this.changes.keys()].map(appNameIn);
    return names.find((name) => name === appNameIn(key)) ?? names[0] ?? "";
  }

  private get hasBackup(): boolean {
    return this.scope === "version" && existingData(this.apps).length > 0;
  }

  private whyNotUndone(key: string): string | undefined {
    if (isCanary(key)) return besideCanary;
    return obstacleOf(this.group, this.terms, this.starts.reached(appNameIn(key)))?.why;
  }

  private saveDraft(): ReturnType<typeof beginBackup> {
    return (this.draft ??= this.run.inTurn(() => beginBackup(this.run, this.apps)));
  }

  /** The version that runs. An interrupted run may have changed its files, and recorded the old. */
  private async versionOf(live: Controller): Promise<Version> {
    const { update } = await readHistory(this.run, appNameIn(keyOf(live)));
    const version = update?.apps.find((one) => keyOf({ metadata: one }) === keyOf(live));
    return version && !differs(version.template, podTemplate(live))
      ? { ...version, template: podTemplate(live) }
      : readVersion(this.run.api, live, this.run.beforeOf(keyOf(live)));
  }

  private async recordVersion(live: Controller, secret: ConfigMapOrSecret | undefined) {
    const [{ run }, version] = [this, await this.versionOf(live)];
    if (this.scope === "pod" || isCanary(version.name)) return version;
    const [time, apps] = [new Date(run.clock.now()).toISOString(), [{ ...version, tags: [] }]];
    const update = { time, backups: {}, apps, state: "prepared" as const };
    const lost = await leavingSecrets(run.api, version, secret);
    await editHistory(run, version.name, (old) => ({ ...withUpdateClosed(old), update }), lost);
    await keepSecrets(run, secret);
    return version;
  }

  private async stopAndSave(): Promise<Checkpoint> {
    const { run, apps, stops } = this;
    const versions: Checkpoint["apps"][number][] = [];
    for (const app of apps) {
      for (const known of app.controllers) {
        const live = (await read<Controller>(run.api, controllerPath(known))) ?? known;
        const version = await (this.changes.get(keyOf(live))?.earlier ?? this.versionOf(live));
        versions.push({ ...version, tags: existingData([app]).map(({ tag }) => tag) });
      }
    }
    const finish = this.hasBackup ? await this.saveDraft() : undefined;
    this.refuseIfEnded(namesOf(apps));
    const backups = finish ? await run.inTurn(() => finish(stops, () => this.revertConfig())) : {};
    this.moveTo("trying");
    return { time: new Date(run.clock.now()).toISOString(), backups, apps: versions };
  }

  /** Gives the apps that Pulumi has not applied their earlier files and secrets again. */
  private async revertConfig(concerns: (name: string) => boolean = () => true): Promise<void> {
    for (const { live, earlier } of this.changes.values()) {
      const { name } = live.metadata;
      if (!this.applied.has(name) && concerns(name)) await revertTo(this.run, await earlier, live);
    }
  }

  /** Ends an update that has stopped nothing. The old version would load the new files at a restart. */
  private withdraw(): Promise<string> {
    return this.revertConfig().then(
      () => "",
      (error: unknown) =>
        `${namesOf(this.apps)} may have the new files until the next pulumi up: ${(error as Error).message}`,
    );
  }

  private async succeed(): Promise<string> {
    // `--exclude` may have left out the pod of a new version.
    await this.revertConfig((name) => this.group.member(name)?.change === "version");
    await this.stops.start();
    for (const [key, { secret }] of this.changes) {
      if (this.verdictOf(key) === "not begun") continue;
      // Without a backup, `apps rollback --data` would take an older checkpoint for this update's.
      const kept = this.scope === "versionWithoutBackup" && { checkpoints: [] };
      await editHistory(
        this.run,
        appNameIn(key),
        (old) => old.update && withUpdateSucceeded({ ...old, ...kept }),
      );
      await dropSecrets(this.run, secret);
    }
    this.moveTo("updated");
    return "";
  }

  private async leave(key: string, obstacle: string): Promise<string> {
    const [{ run, apps, stops }, name] = [this, this.ownerFor(key)];
    await this.revertConfig();
    await stops.start();
    const lines = [`The update is not undone, because ${obstacle}. The data stays as it is.`];
    for (const known of controllersOf(apps)) {
      const live = (await read<Controller>(run.api, controllerPath(known))) ?? known;
      const is = live.spec.replicas === 0 || live.spec.suspend ? "stays stopped" : "is";
      lines.push(`  ${known.metadata.name} ${is} at ${imageOf({ template: podTemplate(live) })}`);
    }
    const back = `bramble apps rollback ${name}`;
    const choices = [
      stops.migrating.size > 0 && this.terms.isArmed
        ? []
        : "→ correct the stack file, and run pulumi up",
      `→ the earlier version with the data as it is: ${back}`,
      this.hasBackup
        ? `→ with the data from before the update, and without the writes since: ${back} --data`
        : [],
    ];
    this.moveTo("left");
    return [...lines, ...choices.flat()].join("\n");
  }

  private async undo(key: string, checkpoint: Checkpoint): Promise<string> {
    const [{ run, apps, stops, starts }, { isArmed }] = [this, this.terms];
    const names = [...this.changes.values()].map(({ live }) => live.metadata.name);
    const reverts = await planReverts(run, checkpoint, apps, names);
    const isSame = ({ live, version }: Revert) =>
      !differs(version.template, podTemplate(live), ["pod"]);
    if (this.scope === "pod" && reverts.every(isSame))
      return this.leave(key, "this run has not changed the pod");
    // A pod may become ready until it has ended, so the decision follows the stop.
    if (isArmed) await stops.stop(apps, true, starts.observe);
    else await endMigrations(run, apps);
    const obstacle = this.whyNotUndone(key);
    if (obstacle) return this.leave(key, obstacle);
    run.tell(`undoing the update of ${names.join(", ")}`);
    const hasRun = isArmed && (this.migrations.size > 0 || starts.hasRun);
    const backups = hasRun ? checkpointBackups(checkpoint, apps) : new Map<never, never>();
    const options = { app: this.ownerFor(key), isFinal: true };
    stops.onRestored = await closingEntries(run, names, (old) => old.checkpoints);
    const readers = hasRun ? this.readers : [];
    const stopped = isArmed ? [...apps, ...readers] : [];
    const revert = () => revertApps(run, stops, stopped, reverts, backups, options);
    // An app may read the volumes of two groups, and only one undo can stop it at a time.
    const outcomes = await (readers.length > 0 ? run.inTurn(revert) : revert());
    const hasServed = this.hasBackup && !isArmed;
    for (const name of this.scope === "pod" ? [] : names)
      await editHistory(run, name, (old) =>
        hasServed ? withUpdateSucceeded(old) : { checkpoints: old.checkpoints },
      );
    const versions = reverts.map(({ version }) => `${version.name} is back at ${imageOf(version)}`);
    const data = hasRun ? `, with the data of ${checkpoint.time.slice(0, 19)}Z` : "";
    const lines = [
      `The update is undone: ${versions.join(", ")}${data}.`,
      ...[...outcomes].flatMap(([tag, { notes }]) => notes.map((note) => `  ${tag}: ${note}`)),
    ];
    if (hasServed)
      lines.push(
        `It has served meanwhile, so its data stays. To put that back too: bramble apps rollback ${options.app} --data`,
      );
    const but = (error: unknown) => lines.push(`But ${(error as Error).message}`);
    await awaitStarted(run, [...apps, ...readers]).catch(but);
    // Back the restored data up: a scheduled backup may have saved what the new version has left.
    await runJobs(run, [...backups.keys()], (one) => regularJob(one)).catch(but);
    this.moveTo("undone");
    return [
      ...lines,
      ...starts.lackedPeers(appNameIn(key)),
      "→ the stack file still has the new version: correct it, or change it back",
    ].join("\n");
  }
}
