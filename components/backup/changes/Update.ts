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
  closed,
  type History,
  readHistory,
  savedData,
  staysUp,
  writeHistory,
} from "./checkpoints";
import {
  type App,
  type Cluster,
  type Controller,
  controllerPath,
  controllersOf,
  keyOf,
  nameIn,
  namesOf,
  podTemplate,
} from "./deployed";
import { regularJob } from "./lastBackup";
import { copiesOf, goBack, replaceData, returningTo } from "./replaceData";
import { runJobs } from "./runJobs";
import { awaitStarted, runningOf, Stops } from "./Stops";
import {
  differs,
  dropSecrets,
  imageOf,
  keepSecrets,
  type Keys,
  leavingSecrets,
  readVersion,
  returnTo,
  type Version,
} from "./version";

/** A run of `pulumi up`. */
export interface Run extends Cluster {
  /** The setting `ops.undoFailedUpdates`. */
  readonly undoes: boolean;
  /** Side by side, backups would share disks and cable while their apps are down. */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
  /** An app's `before`, as Pulumi has recorded it. */
  readonly beforeOf: (key: string) => readonly string[] | undefined;
}

/**
 * What an update changes, and what it can go back to.
 *
 * - `version`: the version, after a backup of the data, if there is any.
 * - `unsaved`: the version, without a backup of its data.
 * - `pod`: only limits, probes and the like, which need neither a backup nor a record.
 */
export type Scope = "version" | "unsaved" | "pod";

/**
 * - `serving`: the earlier versions run, while images are pulled and most of the data is saved.
 * - `trying`: they are stopped and backed up, and the new versions start.
 * - `done`: the new versions have been ready.
 * - `undone`: one could not start, and the earlier versions come back.
 * - `left`: one has not started, and stays as it is.
 */
type State = "serving" | "trying" | "done" | "undone" | "left";

const next: Readonly<Record<State, readonly State[]>> = {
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

/** The update of apps that share data, however many of them a run changes. See docs/updates.md. */
export class Update {
  private state: State = "serving";
  private readonly stops: Stops;
  /** The earlier version of each app whose files, secrets or pod this run changes. */
  private readonly earlier = new Map<string, Promise<Version>>();
  private readonly changing = new Map<string, { live: Controller; step: Step }>();
  private hasMigrated = false;
  /** The update of an earlier run, if its version has never been ready. It stays the way back. */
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

  /** What an app writes from now on is not in its backup. */
  get isDone(): boolean {
    return this.state === "done";
  }

  get isUndone(): boolean {
    return this.state === "undone";
  }

  has(app: string): boolean {
    return this.group.some(({ name }) => name === app);
  }

  /** Resolves when no backup needs the apps to be stopped. */
  async saved(): Promise<void> {
    await this.checkpoint;
  }

  /** Whether an app's data is only what a failed version has made of it. It only reads. */
  async isSpoilt(live: Controller): Promise<boolean> {
    return this.isAlone() && (await this.failedTry(live)) !== undefined;
  }

  /**
   * Records the version that runs, before its files or secrets change, and begins the backup.
   *
   * @param secret the app's Secret as it is about to be.
   */
  async prepare(live: Controller, secret: Keys | undefined): Promise<void> {
    this.refuseIfFailed(live);
    const key = keyOf(live);
    if (!this.earlier.has(key)) this.earlier.set(key, this.remember(live, secret));
    await this.earlier.get(key);
    if (this.needsBackup()) await this.firstHalf();
  }

  /**
   * Stops and backs up the apps. Then Pulumi may run the `before` of this one, or apply it.
   *
   * @param live for a new canary, the controller of its app.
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
   * Starts an app that Pulumi has applied, and ends the update if it was the last.
   *
   * @param trial waits until it is ready. Unset: nothing tells whether it works.
   * @returns the error, if it does not start.
   */
  async start(
    wanted: Controller,
    secret: Keys | undefined,
    trial?: () => Promise<Failure | undefined>,
  ): Promise<string | undefined> {
    const key = keyOf(wanted);
    const own = this.changing.get(key);
    if (own === undefined) return undefined;
    const isReplaced = controllerPath(own.live) !== controllerPath(wanted);
    // Pulumi deletes a Deployment that has become a CronJob only at the end of the run.
    if (isReplaced && keyOf(own.live) === key) await this.stops.leave(own.live);
    // Pulumi starts neither an app with an autoscaler nor a suspended CronJob.
    else if (!isReplaced && this.ending === undefined)
      await this.stops.start([own.live], runningOf(wanted));
    own.step = "starting";
    const failure = !isReplaced && (await this.isTried(own.live)) ? await trial?.() : undefined;
    if (this.isUndone) return this.ending?.then(() => undefined);
    if (failure) return this.fail(key, failure);
    own.step = "ready";
    // A canary leaves the record to its app, if that changes too.
    const main = key.replace(/-canary$/, "");
    if (main === key || !this.changing.has(main))
      await this.close(own.live, main === key ? secret : undefined);
    if (
      this.state === "trying" &&
      [...this.changing.values()].every(({ step }) => step === "ready")
    ) {
      this.move("done");
      await this.stops.start();
    }
    return undefined;
  }

  /** Ends the update because an app, or its `before`, has not started. Gives the error. */
  async fail(key: string, failure: Failure): Promise<string> {
    this.ending ??= this.undo(key, failure).catch(
      (error: unknown) => `The update could not be undone: ${(error as Error).message}`,
    );
    return `${failure.message}\n${await this.ending}`.trim();
  }

  private move(to: State): void {
    if (!next[this.state].includes(to))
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

  /** Whether only one app writes to the data, and not while its new version is tried. */
  private isAlone(): boolean {
    const servers = this.group.flatMap((app) => app.servers);
    const users = this.group.filter(({ name }) => !servers.includes(name));
    return controllersOf(users).length === 1 && !staysUp(this.group);
  }

  /** What a failed version has left must not become the newest backup. */
  private needsBackup(): boolean {
    return (
      this.scope === "version" &&
      savedData(this.group).length > 0 &&
      !(this.retried && this.isAlone())
    );
  }

  private firstHalf(): ReturnType<typeof beginBackup> {
    return (this.backup ??= this.run.inTurn(() => beginBackup(this.run, this.group)));
  }

  /** The open update of an app, and the version in it. */
  private async openUpdate(live: Controller) {
    const history = await readHistory(this.run, this.appOf(live).name);
    const version = history.update?.apps.find((one) => keyOf({ metadata: one }) === keyOf(live));
    const isApplied = version !== undefined && differs(version.template, podTemplate(live));
    return { history, version, isApplied };
  }

  /** The open update of an app, if the cluster has its version and that has never been ready. */
  private async failedTry(live: Controller): Promise<Checkpoint | undefined> {
    const { history, isApplied } = await this.openUpdate(live);
    if (!isApplied || history.update?.state !== "tried" || live.spec.jobTemplate) return undefined;
    // This reason stays when the pods crash later.
    if (conditionOf(live, "Progressing")?.reason === "NewReplicaSetAvailable") return undefined;
    return (await stageOf(this.run.api, workloadOf(live))) === "ready" ? undefined : history.update;
  }

  /** The version that runs. Its files and secrets may have changed in a run that went no further. */
  private async versionOf(live: Controller): Promise<Version> {
    const { version, isApplied } = await this.openUpdate(live);
    return version && !isApplied
      ? { ...version, template: podTemplate(live) }
      : readVersion(this.run.api, live, this.run.beforeOf(keyOf(live)));
  }

  private async remember(live: Controller, secret: Keys | undefined): Promise<Version> {
    const { name } = this.appOf(live);
    const [{ history, isApplied, ...open }, failed] = [
      await this.openUpdate(live),
      await this.failedTry(live),
    ];
    this.retried ??= failed;
    const version = (failed && open.version) ?? (await this.versionOf(live));
    if (this.scope === "pod" || name !== version.name) return version;
    const { update } = history;
    // A version that became ready after its run had ended.
    const past = isApplied && update?.state === "tried" ? succeeded(history) : closed(history);
    const time = new Date(this.run.clock.now()).toISOString();
    const prepared = {
      time,
      backups: {},
      apps: [{ ...version, tags: [] }],
      state: "prepared" as const,
    };
    const lost = await leavingSecrets(this.run.api, version, secret);
    await writeHistory(this.run, name, failed ? history : { ...past, update: prepared }, lost);
    await keepSecrets(this.run, secret);
    return version;
  }

  private async stopAndSave(): Promise<Checkpoint> {
    const { run, group, stops } = this;
    this.move("trying");
    const apps: Checkpoint["apps"][number][] = [];
    for (const app of group) {
      for (const known of app.controllers) {
        const live = (await read<Controller>(run.api, controllerPath(known))) ?? known;
        const version = await (this.earlier.get(keyOf(live)) ?? this.versionOf(live));
        apps.push({ ...version, tags: savedData([app]).map(({ tag }) => tag) });
      }
    }
    const finish = this.needsBackup() ? await this.firstHalf() : undefined;
    const backups = finish ? await run.inTurn(() => finish(stops, () => this.returnKeys())) : {};
    const copies = this.retried && copiesOf(this.retried, group);
    // The next version must not start on what the failed one has left.
    if (copies?.size && run.undoes && this.scope === "version" && this.isAlone()) {
      await stops.during(group, async () => {
        const { problem } = await replaceData(run, stops, group, copies);
        if (problem !== undefined) throw new Error(problem);
      });
    }
    return this.retried ?? { time: new Date(run.clock.now()).toISOString(), backups, apps };
  }

  /** An app that Pulumi has not applied starts again, and needs its own files and secrets for that. */
  private async returnKeys(): Promise<void> {
    for (const live of this.retried ? [] : controllersOf(this.group)) {
      const { step = "stopped" } = this.changing.get(keyOf(live)) ?? {};
      const version = await this.earlier.get(keyOf(live));
      if (version && step === "stopped") await returnTo(this.run, version, live);
    }
  }

  /** The other apps stay stopped until the update is done: undoing it would lose what they write. */
  private async startNeeded(live: Controller): Promise<void> {
    const own = this.appOf(live);
    const needed = new Set([own]);
    for (const { calls, servers } of needed)
      for (const app of this.group) if ([...calls, ...servers].includes(app.name)) needed.add(app);
    await this.stops.start(
      controllersOf([...needed]).filter((one) => !this.changing.has(keyOf(one))),
    );
    // An app that crashes without its database would count as one that cannot run.
    const servers = controllersOf(this.group.filter(({ name }) => own.servers.includes(name)));
    await until(this.run, `whether the database of ${own.name} has started`, async () => {
      const all = servers.map(async (one) => {
        const wanted = {
          template: podTemplate((await read<Controller>(this.run.api, controllerPath(one))) ?? one),
        };
        return (await progressOf(this.run.api, { ...workloadOf(one), wanted })).waits;
      });
      const isAwaited = this.ending === undefined && (await Promise.all(all)).flat().length > 0;
      return isAwaited ? [{ line: "it has not", patience: 300 }] : [];
    }).catch(String);
  }

  /** Whether the pod is another one than before, or one that an earlier run has left failing. */
  private async isTried(live: Controller): Promise<boolean> {
    if (this.scope !== "pod" || this.retried) return true;
    const now = await read<Controller>(this.run.api, controllerPath(live));
    return now !== undefined && differs(podTemplate(live), podTemplate(now), ["pod"]);
  }

  private async close(live: Controller, secret: Keys | undefined): Promise<void> {
    if (this.scope === "pod" && !this.retried) return;
    const { name } = this.appOf(live);
    const history = await readHistory(this.run, name);
    // A rollback with data must not take an earlier checkpoint for that of an update without a backup.
    const past = this.scope === "unsaved" ? { ...history, checkpoints: [] } : history;
    if (history.update) await writeHistory(this.run, name, succeeded(past));
    await dropSecrets(this.run, secret);
  }

  private async undo(key: string, failure: Failure): Promise<string> {
    const { run, group, stops } = this;
    const name = nameIn(key);
    const members = [...this.changing.values()];
    // A step that the provider refuses never reports back.
    await until(run, "whether Pulumi has applied the other apps", () =>
      Promise.resolve(
        members.some(({ step }) => step === "applying")
          ? [{ line: "it has not", patience: 30 }]
          : [],
      ),
    ).catch(String);
    const started = members.filter(({ step }) => step !== "stopped");
    const stages = await Promise.all(
      started.map(async ({ live, step }) =>
        step === "ready" || live.spec.jobTemplate ? "ready" : stageOf(run.api, workloadOf(live)),
      ),
    );
    const ready = started
      .filter((_, index) => stages[index] === "ready")
      .map(({ live }) => live.metadata);
    const why = key.endsWith("-canary")
      ? "its app serves beside a canary"
      : this.whyLeft(failure, ready);
    this.move(why === undefined ? "undone" : "left");
    const checkpoint = await (this.checkpoint ??= this.stopAndSave());
    const hasBackups = copiesOf(checkpoint, group).size > 0;
    const byHand = `bramble apps rollback ${name}${hasBackups ? " --data" : ""}`;
    if (why !== undefined) {
      await this.returnKeys();
      const isMigrating = await Promise.all(
        group.map((app) => migrating(run.api, app.namespace, app.name)),
      );
      if (isMigrating.flat().length > 0) stops.abandon();
      else await stops.start();
      return `The update is not undone, because ${why}. To go back: ${byHand}`;
    }
    const names = (await Promise.all(this.earlier.values())).map((version) => version.name);
    const all = await returningTo(run, checkpoint, group, names);
    const hasRun = this.hasMigrated || this.retried !== undefined || stages.includes("started");
    // The earlier version has served throughout, and what it has acknowledged must stay.
    const hasServed = hasBackups && staysUp(group);
    const copies = hasRun && !hasServed ? copiesOf(checkpoint, group) : new Map<never, never>();
    for (const { live } of members) await removeIdleMigration(run, live);
    run.tell(`undoing the update of ${namesOf(all.map(({ version }) => version))}`);
    const outcomes = await goBack(run, stops, group, all, copies);
    for (const { version } of hasServed || (this.scope === "pod" && !this.retried) ? [] : all) {
      const { checkpoints } = await readHistory(run, version.name);
      await writeHistory(run, version.name, { checkpoints });
    }
    const versions = all.map(({ version }) => `${version.name} is back at ${imageOf(version)}`);
    const data = copies.size > 0 ? `, with the data of ${checkpoint.time.slice(0, 19)}Z` : "";
    const trouble = (error: unknown) => [`But ${(error as Error).message}`];
    return [
      `The update is undone: ${versions.join(", ")}${data}.`,
      ...[...outcomes].flatMap(([tag, { notes }]) => notes.map((note) => `  ${tag}: ${note}`)),
      ...(hasServed
        ? [`It has served meanwhile, so its data stays. To put that back too: ${byHand}`]
        : []),
      ...(await awaitStarted(run, group).then(() => [], trouble)),
      // A scheduled backup may have saved what the new version has left.
      ...(await runJobs(run, [...copies.keys()], (one) => regularJob(one)).then(() => [], trouble)),
      "→ the stack file still has the new version: correct it, or change it back",
    ].join("\n");
  }

  /** Why a failed update stays as it is; undefined if it is undone. */
  private whyLeft({ isCertain }: Failure, ready: readonly { name: string }[]): string | undefined {
    if (!this.run.undoes) return "ops.undoFailedUpdates is false";
    if (this.scope === "unsaved") return "it got no backup";
    if (ready.length > 0) return `the new version of ${namesOf(ready)} has been ready`;
    if (!isCertain) return "the new version may still start";
    const isShared = this.retried && savedData(this.group).length > 0 && !this.isAlone();
    return isShared ? "other pods have written to its data since its first try" : undefined;
  }
}

/** The history once its open update has succeeded. */
const succeeded = ({ update, checkpoints }: History): History => ({
  checkpoints: update ? [{ ...update, state: undefined }, ...checkpoints] : checkpoints,
});

/** A `before` that has not been able to start must not do so later. One that has failed keeps its log. */
async function removeIdleMigration({ api }: Cluster, { metadata }: Controller): Promise<void> {
  const path = pathOf("jobs", metadata.namespace, `${metadata.name}-before`);
  const job = await read<{ status?: { active?: number } }>(api, path);
  if (job?.status?.active && (await migrating(api, metadata.namespace, metadata.name)).length === 0)
    await api(`${path}?propagationPolicy=Background`, "DELETE");
}
