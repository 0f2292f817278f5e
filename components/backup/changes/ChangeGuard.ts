import * as pulumi from "@pulumi/pulumi";
import { change, read } from "../../cluster/api";
import { readinessOf } from "../../cluster/ClusterProvider";
import { deadHost } from "../../cluster/nodes";
import type { Failure, Rollouts } from "../../cluster/rollout/Rollouts";
import { runError } from "../../cluster/runError";
import { until, type Watch } from "../../cluster/waiting";
import { type Outside, valueOf, withHook } from "../../engine/outside";
import { readLedger, stoppedWaits } from "../observe";
import { backupJobSeconds, maintenanceJobName, sharedName } from "../settings";
import { deleteHistory, existingData, staysUp } from "./checkpoints";
import {
  type App,
  type Controller,
  controllerPath,
  controllersOf,
  dataOf,
  type DeclaredStack,
  groupOf,
  groupsOf,
  keyOf,
  appNameIn,
  namesOf,
  podTemplate,
  readDeployed,
  tagsOf,
} from "./deployed";
import { lastBackup, notBackedUp, skipVariable } from "./lastBackup";
import { hasStorage, isController, lacksFiles, ownerOf, ProgramApps } from "./ProgramApps";
import { clientImage, pullClient, pullImages } from "./pullImages";
import { Stops } from "./Stops";
import { type Run, type Scope, Update } from "./Update";
import { differs } from "./version";

export interface GuardedStack extends Required<DeclaredStack> {
  /** The user's own apps and the media apps, as `<namespace>/<name>`. */
  readonly apps: readonly string[];
  readonly restorer: string;
  readonly hasBackups: boolean;
  readonly undoes: boolean;
}

/** The fields of a resource's inputs that this file reads. */
type Inputs = Partial<Controller> & { readonly spec?: { readonly imageName?: string } };

/**
 * The part of an app that Pulumi is about to change: its ConfigMap or Secret (`config`), its
 * `before` Job, or its Deployment or CronJob (`pod`).
 */
type AppPart = "config" | "before" | "pod";

const serverImage = ({ spec = {} }: Inputs) =>
  spec.imageName ?? podTemplate({ spec }).spec?.containers?.[0]?.image;

/**
 * Hooks into Pulumi's steps on apps and database servers, and backs the data up before an app is
 * updated or removed. An {@link Update} does the work for each group of apps that share data.
 */
export class ChangeGuard {
  readonly apps: ProgramApps;
  private readonly isNew: boolean;
  private readonly backupJobs: pulumi.Resource[] = [];
  private readonly updates: Update[] = [];
  /** By the key of an app or canary: its update, and its controller as it was before. */
  private readonly begun = new Map<string, { update: Update; live: Controller }>();
  private readonly pulls = new Map<string, Promise<void>>();
  private readonly isSkipped = process.env[skipVariable] === "true";
  private queue: Promise<unknown> = Promise.resolve();
  /** The keys of the controllers that this run has stopped in order to remove them. */
  private stoppedForRemoval: readonly string[] = [];
  private run: Run | undefined;
  private rollouts: Rollouts | undefined;

  constructor(
    private readonly outside: Pick<Outside, "past" | "hook" | "announce" | "isPreview">,
    private readonly stack: GuardedStack,
  ) {
    this.isNew = outside.past?.resources.some(({ type }) => isController(type)) === false;
    this.apps = new ProgramApps(outside.past, stack.apps);
  }

  /**
   * Gives the guard its cluster. Call it before anything in the cluster changes.
   *
   * @param rollouts unset if the run does not wait for apps to start.
   */
  connect(watch: Watch | undefined, rollouts?: Rollouts): void {
    this.rollouts = rollouts;
    this.run = watch && {
      ...watch,
      restorer: this.stack.restorer,
      undoes: this.stack.undoes,
      inTurn: (work) => (this.queue = this.queue.then(work, work)),
      beforeOf: (key) => this.apps.beforeOf(key),
    };
  }

  /**
   * Adds the hooks. It reads plain inputs, so register it before any transformation that turns
   * inputs into promises.
   */
  readonly transformation: pulumi.ResourceTransformation = ({ type, resource, props, opts }) => {
    const inputs = props as Inputs;
    const { kind = "", metadata: { name, namespace = "" } = {} } = inputs;
    if (typeof name !== "string" || !this.stack.namespaces.includes(namespace)) return undefined;
    const [key, owner] = [keyOf(inputs), ownerOf(inputs)];
    if (name === maintenanceJobName) this.backupJobs.push(resource);
    this.apps.add(type, inputs);
    // A cluster without apps has no data to lose.
    if (this.isNew) return undefined;
    const hooked = (before: pulumi.ResourceHookFunction, after?: () => Promise<void>) => {
      const first = this.outside.hook(`prepare ${kind} ${key}`, before, {
        onDryRun: true,
      });
      const guarded = withHook(this.afterBackupJobs(opts), "before", first);
      if (after === undefined) return { props, opts: guarded };
      const last = `follow ${kind} ${key}`;
      const followed = readinessOf(opts)?.follow({ resource, opts: guarded }, last, after);
      return {
        props,
        opts: followed ?? withHook(guarded, "after", this.outside.hook(last, after)),
      };
    };
    if (/^(Cluster postgres\/postgres|Deployment mariadb\/mariadb)$/.test(`${kind} ${key}`))
      return hooked((step) => this.beforeServer(namespace, step));
    if (this.isDumpJob(inputs)) {
      const pull = this.outside.hook(`pull for ${key}`, (step) => this.beforeJob(step));
      return { props, opts: withHook(opts, "before", pull) };
    }
    if (!this.apps.isOfApp(inputs)) return undefined;
    const before = (part: AppPart) => () => this.beforeUpdate(owner, part);
    if (kind === "Secret") return hooked(before("config"));
    if (kind === "ConfigMap") {
      const files = { areOutdated: false };
      const first = async () => {
        await this.beforeUpdate(owner, "config");
        const api = this.outside.isPreview || this.begun.has(owner) ? undefined : this.run?.api;
        files.areOutdated = api !== undefined && (await lacksFiles(api, inputs));
      };
      return hooked(first, async () => (files.areOutdated ? this.restart(owner) : undefined));
    }
    if (kind === "Job") return hooked(before("before"), () => this.afterMigration(owner));
    // An adopted app has no `spec`: Pulumi never changes its pod, so it needs no hook.
    return inputs.spec && hooked(before("pod"), () => this.afterUpdate(owner));
  };

  async beforeRemoval(): Promise<void> {
    const removed = this.apps.removed();
    if (removed.length === 0) return;
    const names = namesOf(removed.map(({ metadata }) => metadata));
    await this.whenConnected(`${names} is not removed`, async (run) => {
      const isRemoved = (app: Controller) => removed.map(keyOf).includes(keyOf(app));
      if (!(await this.skipsBackup(names))) {
        const namespaces = [
          ...this.stack.namespaces,
          ...removed.map((one) => one.metadata.namespace),
        ];
        const { apps } = await readDeployed(run.api, { ...this.stack, namespaces });
        const data = existingData(apps.filter(({ controllers }) => controllers.some(isRemoved)));
        const users = apps.filter(
          (app) => app.controllers.length > 0 && app.data.some((one) => data.includes(one)),
        );
        if (data.length === 0) return;
        await this.outside.announce(
          `backup before the removal: ${tagsOf(data)}; this stops ${namesOf(users)}`,
        );
        this.stoppedForRemoval = removed.map(keyOf);
        if (this.outside.isPreview) return;
        const stops = new Stops(run);
        await lastBackup(run, stops, users, data);
        await stops.start(controllersOf(users).filter((one) => !isRemoved(one)));
      }
      for (const { metadata } of this.outside.isPreview ? [] : removed)
        await deleteHistory(run.api, run.restorer, metadata.name);
    });
  }

  /** The apps in the cluster, except those that this run has stopped in order to remove them. */
  private async remainingApps({ api }: Run): Promise<App[]> {
    const { apps } = await readDeployed(api, this.stack);
    return apps.filter(
      ({ controllers }) => !controllers.some((one) => this.stoppedForRemoval.includes(keyOf(one))),
    );
  }

  /**
   * Runs before Pulumi changes a part of an app. If that change makes a new version, it pulls the
   * images and backs the data up.
   *
   * @param key the key of the app or of its canary.
   */
  private beforeUpdate(key: string, part: AppPart): Promise<void> {
    const name = appNameIn(key);
    return this.whenConnected(`${name} is not updated`, async (run) => {
      const wanted = this.apps.wanted.get(key);
      if (!wanted?.spec) return;
      if (!this.outside.isPreview) await awaitRestore(run, this.stack, name);
      const live = await this.apps.liveOf(run.api, wanted);
      if (live === undefined) return;
      const template = (await valueOf<object>(podTemplate(wanted))) ?? {};
      const isNewVersion =
        part === "before" ||
        differs(template, podTemplate(live)) ||
        this.begun.get(key)?.update.isDone === false;
      if (!isNewVersion && (part === "config" || this.outside.isPreview)) return;
      const update = await this.updateFor(run, live, isNewVersion);
      if (isNewVersion) await this.announce(update, live);
      if (this.outside.isPreview) return;
      // Pull the images of the whole group, so that a typo shows before any app is stopped.
      for (const app of isNewVersion ? update.group : []) await this.pull(run, app, live, wanted);
      this.begun.set(key, { update, live });
      await update.prepare(live, await this.apps.secretOf(key));
      if (part !== "config") await update.begin(key, live, part === "pod" ? "applying" : "stopped");
    });
  }

  private async updateFor(run: Run, live: Controller, isNewVersion: boolean): Promise<Update> {
    const name = appNameIn(keyOf(live));
    const openUpdate = () =>
      this.updates.find((one) => one.scope !== "pod" && !one.isDone && one.has(name));
    // Wait for a backup that is under way: Pulumi's step would start the app in the middle of it.
    if (!isNewVersion) await openUpdate()?.saved();
    const existing = isNewVersion && openUpdate();
    if (existing) return existing;
    const apps = await this.remainingApps(run);
    const named = apps.filter((app) => app.name === name);
    const group = groupOf(named, apps);
    const hasData = hasStorage(live) || named.some(({ servers }) => servers.length > 0);
    const isWithoutBackup = isNewVersion && hasData && (await this.skipsBackup(name));
    const scope: Scope = isNewVersion
      ? isWithoutBackup
        ? "versionWithoutBackup"
        : "version"
      : "pod";
    const update =
      (isNewVersion ? openUpdate() : undefined) ??
      new Update(run, isWithoutBackup ? named : group, scope);
    if (!this.updates.includes(update)) this.updates.push(update);
    return update;
  }

  /**
   * Pulls an app's new images, once.
   *
   * @param changed the live controller that `wanted` replaces.
   */
  private async pull(run: Run, app: App, changed: Controller, wanted: Controller): Promise<void> {
    for (const live of app.controllers) {
      const next = keyOf(live) === keyOf(changed) ? wanted : this.apps.wanted.get(keyOf(live));
      if (!next?.spec) continue;
      const key = keyOf(next);
      if (!this.pulls.has(key)) this.pulls.set(key, pullImages(run, app, live, podTemplate(next)));
      await this.pulls.get(key);
    }
  }

  /**
   * Restarts an app whose ConfigMap has just been put right. Pods that started after an interrupted
   * update have loaded that update's files, and an unchanged pod template would not replace them.
   */
  private async restart(key: string): Promise<void> {
    const wanted = this.apps.wanted.get(key);
    if (!this.run || !wanted?.spec.template) return;
    const restartedAt = new Date(this.run.clock.now()).toISOString();
    await change<Controller>(this.run, controllerPath(wanted), (live) => {
      const { metadata, spec } = podTemplate(live);
      const annotations = {
        ...metadata?.annotations,
        "kubectl.kubernetes.io/restartedAt": restartedAt,
      };
      return {
        ...live,
        spec: { ...live.spec, template: { metadata: { ...metadata, annotations }, spec } },
      };
    });
  }

  private async afterMigration(key: string): Promise<void> {
    const [{ update, live } = {}, wanted] = [this.begun.get(key), this.apps.wanted.get(key)];
    if (!update || !live || !wanted) return;
    const [namespace = "", name = ""] = `${key}-before`.split("/");
    const job = { kind: "Job", namespace, name, timeout: backupJobSeconds } as const;
    const failure =
      this.isAwaited(key) && (await this.rollouts?.trial(job, [], () => update.isUndone));
    if (failure) return this.report(await update.fail(key, failure));
    const template = (await valueOf<object>(podTemplate(wanted))) ?? {};
    // If only `before` has changed, Pulumi has no step on the controller, so start the app here.
    if (keyOf(live) === key && !differs(template, podTemplate(live))) await this.afterUpdate(key);
  }

  private async afterUpdate(key: string): Promise<void> {
    const [update, wanted] = [this.begun.get(key)?.update, this.apps.wanted.get(key)];
    const { run, rollouts } = this;
    if (!update || !wanted || !run) return;
    const { namespace, name } = wanted.metadata;
    const trial = async (): Promise<Failure | undefined> => {
      const { spec } = (await read<Controller>(run.api, controllerPath(wanted))) ?? {};
      const peers = this.stack.declared.find((app) => app.name === name)?.calls ?? [];
      const workload = { kind: "Deployment", namespace, name, wanted: spec } as const;
      return rollouts?.trial(workload, peers, () => update.isUndone);
    };
    // A canary gets no trial: its requests show whether it works, and its app serves beside it.
    const isTried = this.isAwaited(key) && !wanted.spec.jobTemplate && name === appNameIn(key);
    const secret = await this.apps.secretOf(key);
    const error = await update.start(wanted, secret, isTried ? trial : undefined);
    if (error !== undefined) await this.report(error);
  }

  private isAwaited(key: string): boolean {
    return this.apps.wanted.get(key)?.metadata.annotations?.["pulumi.com/skipAwait"] === undefined;
  }

  /**
   * Reports a failed update through the wait for its app. A hook that threw would cancel the
   * updates of other apps.
   */
  private async report(error: string): Promise<void> {
    if (this.rollouts?.fail(error) !== true) await this.outside.announce(error, "error");
  }

  private isDumpJob(inputs: Inputs): boolean {
    const partOf = inputs.metadata?.labels?.["app.kubernetes.io/part-of"];
    const isJob = inputs.kind === "CronJob" && partOf === sharedName;
    return isJob && clientImage(inputs as Controller) !== undefined;
  }

  /**
   * Pulls a backup job's new client image. The jobs of all databases on a server share one pull.
   */
  private async beforeJob({ oldInputs, newInputs }: pulumi.ResourceHookArgs): Promise<void> {
    if (!this.run || !oldInputs || !newInputs) return;
    const [old, wanted] = [oldInputs as Controller, newInputs as Controller];
    const key = [old.metadata.namespace, clientImage(old), clientImage(wanted)].join();
    if (!this.pulls.has(key)) this.pulls.set(key, pullClient(this.run, old, wanted));
    await this.pulls.get(key);
  }

  private async beforeServer(server: string, step: pulumi.ResourceHookArgs): Promise<void> {
    const { oldInputs, newInputs = {} } = step;
    if (oldInputs === undefined || serverImage(oldInputs) === serverImage(newInputs)) return;
    await this.whenConnected(`${server} is not updated`, async (run) => {
      if (await this.skipsBackup(server)) return;
      const apps = await this.remainingApps(run);
      const users = apps.filter((app) =>
        existingData([app]).some(({ cronJob }) => cronJob.metadata.namespace === server),
      );
      for (const group of groupsOf(users, apps)) {
        await this.announceBackup(group, ` of ${server}`);
        if (!this.outside.isPreview) await new Update(run, group, "version").saveOnly();
      }
    });
  }

  private async announce(update: Update, live: Controller): Promise<void> {
    const { outside, stack } = this;
    if (update.scope === "versionWithoutBackup") return;
    if (dataOf(update.group).length > 0 && (await update.hasDataOfFailedVersion(live))) {
      const data = stack.undoes ? "starts from the backup before that" : "gets no new backup";
      await outside.announce(
        `${live.metadata.name} has not started since its last update, and ${data}`,
      );
    } else await this.announceBackup(update.group);
    await outside.announce(
      stack.undoes
        ? "if a new version cannot start, its app goes back to the earlier version and data; see ops.undoFailedUpdates"
        : "if a new version cannot start, it stays, because ops.undoFailedUpdates is false",
    );
  }

  private async announceBackup(group: readonly App[], ofServer = ""): Promise<void> {
    const [data, running] = [
      existingData(group),
      group.filter((app) => app.controllers.length > 0),
    ];
    if (data.length === 0) return;
    const stop = staysUp(group) ? "this does not stop" : "this briefly stops";
    const cost = running.length > 0 ? `; ${stop} ${namesOf(running)}` : "";
    await this.outside.announce(`backup before the update${ofServer}: ${tagsOf(data)}${cost}`);
  }

  private async skipsBackup(what: string): Promise<boolean> {
    if (this.stack.hasBackups && !this.isSkipped) return false;
    const why = this.isSkipped
      ? `${skipVariable} is set`
      : "the stack has no backups: see ops.appBackups";
    await this.outside.announce(`no backup of ${what} before this change, because ${why}`);
    return true;
  }

  private async whenConnected(refusal: string, work: (run: Run) => Promise<void>) {
    if (this.run === undefined) return;
    await work(this.run).catch((error: unknown) => {
      if (pulumi.RunError.isInstance(error)) throw error;
      if (!this.outside.isPreview) throw new Error(notBackedUp(refusal, error));
      return this.outside.announce(
        `what is backed up before this change is unknown, because ${(error as Error).message}`,
      );
    });
  }

  /**
   * Holds a resource back until Pulumi has updated the backup jobs, so that the backup runs with
   * this release's scripts. It repeats an existing dependency as a promise, which adds none to the
   * state. A hook must not do the waiting: it could occupy the engine's last worker.
   */
  private afterBackupJobs(opts: pulumi.ResourceOptions): pulumi.ResourceOptions {
    const [first, ...others] = [opts.dependsOn ?? []].flat() as pulumi.Resource[];
    if (first === undefined) return opts;
    const jobsUpdated = Promise.resolve().then(() =>
      valueOf(this.backupJobs.map(({ urn }) => urn)),
    );
    return { ...opts, dependsOn: [first, ...others, jobsUpdated.then(() => first)] };
  }
}

/** Waits for an unfinished restore: Pulumi's step would start the app on half of its data. */
function awaitRestore(run: Run, stack: DeclaredStack, app: string): Promise<void> {
  let deployed: ReturnType<typeof readDeployed> | undefined;
  const poll = async () => {
    const waits = stoppedWaits(await readLedger(run.api, run.restorer), app);
    if (!waits.some(({ isRestoring }) => isRestoring)) return [];
    const { apps } = await (deployed ??= readDeployed(run.api, stack));
    const data = dataOf(
      groupOf(
        apps.filter(({ name }) => name === app),
        apps,
      ),
    );
    const dead = await deadHost(run.api, ...data.map(({ hosts }) => hosts));
    return dead ? [{ line: `${app} stays stopped for its restore: ${dead}`, patience: 0 }] : waits;
  };
  return until(run, `waiting for the restore of ${app}`, poll).catch((error: unknown) => {
    throw runError((error as Error).message);
  });
}
