// The procedure of an update. Pulumi applies the new version itself, so the procedure has two halves:
// `run` goes before that step, and `follow` after it.
import { ageOf } from "../backup/observe";
import { unwatchedSeconds } from "../backup/settings";
import { read } from "../cluster/api";
import type { Failure } from "../cluster/rollout/Rollouts";
import type { Workload } from "../cluster/rollout/workloads";
import { runError } from "../engine/runError";
import { type Wait, waitUntil } from "../cluster/waiting";
import { valueOf } from "../engine/outside";
import { existingData, readHistory } from "./checkpoints";
import {
  appNameIn,
  type Controller,
  controllerPath,
  isCanary,
  keyOf,
  podTemplate,
} from "./deployed";
import {
  backupForecast,
  canaryForecast,
  forecastOf,
  noBackupNotice,
  openUpdateNotice,
} from "./forecast";
import type { GuardedRun } from "./GuardedRun";
import type { Step } from "./Order";
import { type Found, isNewVersion, isUpdate, planUpdate, whyNoBackup } from "./plan";
import type { Pulls } from "./Pulls";
import { awaitRelease } from "./Stops";
import { type Run, Update } from "./Update";
import { differs } from "./version";
import { requireWholeVersion } from "./wholeVersion";

/** The update that an app or a canary has joined, and its controller as it was before. */
interface Begun {
  readonly update: Update;
  readonly live: Controller;
}

/** The updates of one run of Pulumi: an {@link Update} for each group of apps that share data. */
export class Updates {
  private readonly all: Update[] = [];
  private readonly begun = new Map<string, Begun>();
  /** The work of hooks that is under way. */
  private readonly working = new Set<Promise<unknown>>();
  /** The run has failed, so no further update begins. */
  private isClosed = false;

  constructor(
    private readonly guarded: GuardedRun,
    private readonly pulls: Pulls,
  ) {}

  /** Runs before Pulumi changes a part of an app. */
  before(step: Step): Promise<void> {
    const refusal = `${appNameIn(step.key)} is not updated`;
    step.isTaken = true;
    return this.counted(this.guarded.beforeChange(refusal, (cluster) => this.run(cluster, step)));
  }

  private async run(cluster: Run, step: Step): Promise<void> {
    const { isPreview } = this.guarded.outside;
    const found = await this.find(cluster, step);
    if (!found || !isUpdate(found, isPreview)) return;
    if (isNewVersion(found)) await requireWholeVersion(cluster.api, this.guarded, found);
    const update = await this.joinOrPlan(cluster, found);
    await this.announce(update, found);
    if (isPreview) return;
    await this.endOnError(update, found, async () => {
      await this.pullImages(cluster, update, found);
      await this.recordVersion(update, found);
      await this.stopAndBackUp(update, found);
    });
  }

  /**
   * Runs after Pulumi has applied a `before` or a new version. It reports a failure through the wait
   * for its app: a hook that threw would cancel the updates of other apps.
   */
  async follow(step: Step): Promise<void> {
    const begun = this.begun.get(step.key);
    if (begun === undefined) return;
    const error = await this.counted(this.tryOrUndo(step, begun));
    if (error === undefined) return;
    await this.close();
    const { rollouts, outside } = this.guarded;
    if (!(await rollouts?.fail(error))) await outside.announce(error, "error");
  }

  /** Backs up the apps of a shared database server, before that server gets another image. */
  beforeServer(server: string): Promise<void> {
    const { guarded } = this;
    return guarded.beforeChange(`${server} is not updated`, async (cluster) => {
      const why = whyNoBackup(guarded.backups);
      if (why !== undefined) return this.warn(noBackupNotice(server, why));
      const apps = await guarded.remainingApps(cluster);
      const users = apps.filter((app) =>
        existingData([app]).some(({ cronJob }) => cronJob.metadata.namespace === server),
      );
      for (const group of await guarded.groups()) {
        const members = apps.filter(({ name }) => group.member(name));
        if (!members.some((app) => users.includes(app))) continue;
        await this.warn(backupForecast(members, server));
        if (!guarded.outside.isPreview)
          await new Update(cluster, group, members, "version").saveOnly();
      }
    });
  }

  hasBegun(key: string): boolean {
    return this.begun.has(key);
  }

  /** Resolves when Pulumi is done with all apps, and their updates have ended. */
  async finished(): Promise<void> {
    const { order } = this.guarded;
    await order.ended(order.steps);
    const reports = await Promise.all(this.all.map((update) => update.end()));
    await this.announceVerdicts();
    // A failure of a step has been reported, and ends the run through its own wait.
    for (const report of this.isClosed ? [] : reports) if (report) throw runError(report);
  }

  /** Lets the updates that have begun come to their end, before a failure ends the run. */
  async close(): Promise<void> {
    if (this.guarded.outside.isPreview) return;
    // An update that Pulumi has not touched for a minute waits for something that has failed.
    const poll = () => {
      const [isWorking, isOpen] = [this.working.size > 0, this.all.some((one) => one.isOpen)];
      return Promise.resolve(
        isWorking || isOpen ? [{ line: "", patience: isWorking ? Infinity : 60 }] : [],
      );
    };
    if (!this.isClosed) await waitUntil(poll, this.guarded.cluster?.clock);
    this.isClosed = true;
    for (const [key, { update }] of this.begun) {
      const wasOpen = update.isOpen;
      const report = await update.end({ key, doubt: "the run has ended" });
      if (wasOpen && report) await this.warn(report);
    }
    await this.announceVerdicts();
  }

  /** The apps that a workload may call, and that an update has yet to start again. */
  async absentPeers({ name, namespace }: Workload): Promise<Wait[]> {
    const caller = this.all.length > 0 && (await this.guarded.groupOf(name))?.member(name);
    if (!caller || caller.namespace !== namespace) return [];
    const isCrashing = (app: string) => this.guarded.rollouts?.isCrashing(app) === true;
    const waits = this.all.map(({ starts }) => starts.absentFor(caller, isCrashing));
    return (await Promise.all(waits)).flat();
  }

  /** Reads the app of a step, once no earlier run holds its group. Undefined if it does not run yet. */
  private async find(cluster: Run, step: Step): Promise<Found | undefined> {
    const { apps, stack, outside } = this.guarded;
    const [name, wanted] = [appNameIn(step.key), apps.wanted.get(step.key)];
    const group = await this.guarded.groupOf(name);
    if (!wanted?.spec || !group) return undefined;
    this.updateOf(name)?.refuseIfEnded(name);
    if (!this.updateOf(name)) await awaitRelease(cluster, stack, group.members, outside.isPreview);
    const live = await apps.liveOf(cluster.api, wanted);
    if (live === undefined) {
      await this.addApp(step, wanted);
      return undefined;
    }
    if (!this.begun.has(step.key)) await this.announceOpenUpdate(cluster, name);
    const template = (await valueOf<object>(podTemplate(wanted))) ?? {};
    return { name, step, group, live, wanted, template };
  }

  /** A new app needs no update of its own. Its `before` migrates the data of its group like any other. */
  private async addApp({ key, part }: Step, wanted: Controller): Promise<void> {
    const name = appNameIn(key);
    const update = part === "before" && !this.guarded.outside.isPreview && this.updateOf(name);
    if (update) {
      this.begun.set(key, { update, live: wanted });
      return update.begin(key, wanted, "before");
    }
    this.begun.delete(key);
    if (part !== "config") this.guarded.added.add(name);
  }

  /** The update of the app's group, which the first of its steps plans. */
  private async joinOrPlan(cluster: Run, found: Found): Promise<Update> {
    const [{ name, group, step }, { backups, order, outside }] = [found, this.guarded];
    if (this.isClosed) throw runError(`${name} is not updated, because the run has failed`);
    const apps = this.updateOf(name)?.apps ?? (await this.guarded.remainingApps(cluster));
    const { scope, members, readers, whyNoBackup: why } = planUpdate(found, apps, backups);
    if (why !== undefined) await this.warn(noBackupNotice(name, why));
    // The steps of a group run at once, so another one may have begun the update meanwhile.
    const begun = this.updateOf(name);
    if (begun) return begun;
    const update = new Update(cluster, group, members, scope, readers);
    this.all.push(update);
    if (!outside.isPreview) order.endUpdate(group, members, step, () => update.end());
    return update;
  }

  /** Says what a new version backs up and stops, and whether its crash would be undone. */
  private async announce(
    { group, terms, readers, scope, apps }: Update,
    found: Found,
  ): Promise<void> {
    const { name, step, wanted } = found;
    if (!isNewVersion(found)) return;
    if (scope === "version") await this.warn(backupForecast(apps));
    if (isCanary(step.key)) return this.guarded.outside.announce(canaryForecast(name), "info");
    const untried = [
      wanted.spec.jobTemplate !== undefined && "it runs only on its `schedule`",
      this.guarded.rollouts === undefined && "BRAMBLE_SKIP_AWAIT is set",
    ].find((why) => why !== false);
    const app = group.member(name);
    if (app) await this.warn(forecastOf(group, app, terms, readers, untried));
  }

  /** Makes the app a part of the update. If the work fails, the update ends and starts what it has stopped. */
  private async endOnError(
    update: Update,
    { name, step: { key }, live }: Found,
    work: () => Promise<void>,
  ) {
    this.begun.set(key, { update, live });
    try {
      await work();
    } catch (error) {
      const report = await update.end({ key, doubt: `${name} could not be changed` });
      throw report ? runError(`${(error as Error).message}\n${report}`) : error;
    }
  }

  /** Pulls the images of the whole group, so that a typo shows before any app is stopped. */
  private async pullImages(cluster: Run, { scope, apps }: Update, { live, wanted }: Found) {
    const nextOf = (one: Controller) =>
      keyOf(one) === keyOf(live) ? wanted : this.guarded.apps.wanted.get(keyOf(one));
    for (const app of scope === "pod" ? [] : apps) await this.pulls.forApp(cluster, app, nextOf);
  }

  private async recordVersion(update: Update, { step, live }: Found): Promise<void> {
    await update.prepare(live, await this.guarded.apps.secretOf(step.key));
  }

  /** New files and secrets need no stop: the pod that runs does not load them. */
  private async stopAndBackUp(update: Update, { step: { key, part }, live }: Found): Promise<void> {
    if (part !== "config") await update.begin(key, live, part);
  }

  /** Waits for a `before` or a new version. If that fails, it ends the update and returns the error. */
  private async tryOrUndo(step: Step, begun: Begun): Promise<string | undefined> {
    const failure = await this.trial(step, begun).catch((error: unknown) => ({
      message: (error as Error).message,
      isCertain: false,
    }));
    if (failure === undefined) return undefined;
    const doubt = failure.isCertain ? undefined : "the new version may still start";
    return `${failure.message}\n${await begun.update.end({ key: step.key, doubt })}`;
  }

  private async trial({ key, part }: Step, { update, live }: Begun): Promise<Failure | undefined> {
    const [{ cluster, stack }, wanted] = [this.guarded, this.guarded.apps.wanted.get(key)];
    if (!cluster || !wanted) return undefined;
    const { namespace, name, annotations } = wanted.metadata;
    const rollouts = annotations?.["pulumi.com/skipAwait"] ? undefined : this.guarded.rollouts;
    const isOver = () => !update.isOpen;
    if (part === "before") {
      const job = {
        kind: "Job",
        namespace,
        name: `${name}-before`,
        timeout: unwatchedSeconds,
      } as const;
      const failure = await rollouts?.trial(job, [], isOver);
      if (!failure) await update.migrated(key);
      return failure;
    }
    return update.start(live, wanted, async () => {
      // A canary gets no trial: its requests show whether it works, and its app serves beside it.
      if (wanted.spec.jobTemplate || live.spec.jobTemplate || isCanary(key)) return undefined;
      const { spec } = (await read<Controller>(cluster.api, controllerPath(wanted))) ?? {};
      const isSame =
        update.scope === "pod" && !differs(podTemplate(live), spec?.template ?? {}, ["pod"]);
      // Such a step is no update, and gets no verdict, unless it can end that of an earlier run.
      if (isSame && (await readHistory(cluster, name)).update?.state !== "tried") {
        this.begun.delete(key);
        return undefined;
      }
      const peers = stack.declared.find((app) => app.name === name)?.reaches ?? [];
      const workload = { kind: "Deployment", namespace, name, wanted: spec } as const;
      return rollouts?.trial(workload, peers, isOver, update.starts.watcherOf(name));
    });
  }

  private async announceOpenUpdate(cluster: Run, name: string): Promise<void> {
    const { update } = await readHistory(cluster, name);
    if (update?.state !== "tried" || this.updateOf(name)?.state === "trying") return;
    const age = ageOf({ time: update.time, at: new Date(cluster.clock.now()).toISOString() });
    await this.warn(openUpdateNotice(name, age, Object.keys(update.backups).length > 0));
  }

  private async announceVerdicts(): Promise<void> {
    const { outside, order, knownGroups } = this.guarded;
    if (outside.isPreview) return;
    // The groups may be waiting for a resource that has failed.
    const members = knownGroups.flatMap((group) => group.members);
    for (const { key, part, work } of order.steps) {
      const { change } = members.find(({ name }) => name === appNameIn(key)) ?? {};
      if (part !== "pod" || isCanary(key)) continue;
      const verdict =
        this.begun.get(key)?.update.verdictOf(key) ??
        (!work && (change === "version" || change === "added") && "not begun");
      if (verdict)
        await outside.announce(
          `${appNameIn(key)}: ${verdict}`,
          verdict === "updated" ? "info" : "warn",
        );
    }
  }

  /** The update of an app's group in this run. */
  private updateOf(name: string): Update | undefined {
    return this.all.find((one) => one.scope !== "pod" && !one.isSettled && one.has(name));
  }

  private async warn(line: string | undefined): Promise<void> {
    if (line !== undefined) await this.guarded.outside.announce(line);
  }

  private counted<T>(work: Promise<T>): Promise<T> {
    this.working.add(work);
    return work.finally(() => this.working.delete(work));
  }
}
