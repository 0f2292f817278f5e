import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { change, list, read } from "../cluster/api";
import { deadHost } from "../cluster/nodes";
import { Unavailable } from "../cluster/patience.ts";
import { patience } from "../cluster/rollout/pods";
import { Rollouts } from "../cluster/rollout/Rollouts";
import { runError } from "../engine/runError";
import { every, timeoutOf, until } from "../cluster/waiting";
import { automatedNote } from "../gitops/renderApplication";
import { readLedger, waitOf, watchedWait } from "../backup/observe";
import { closedGates as awaitingContainers, ledgerName } from "../backup/restorer/objects.ts";
import { type Job, type Kinds, pathOf, type Pod, type Stored } from "../cluster/kinds.ts";
import { endOf } from "../backup/restorer/jobs.ts";
import type { Restoring } from "../backup/restorer/restoring.ts";
import {
  appsIn,
  holdOf,
  migrating,
  restoredEntries,
  type Running,
  type Stopped,
  stoppedIn,
} from "../backup/restorer/stopped.ts";
import { unwatchedSeconds, sharedName } from "../backup/settings";
import {
  type App,
  type Cluster,
  type Controller,
  controllerPath,
  controllersOf,
  dataOf,
  type DeclaredApp,
  type DeclaredStack,
  isCanary,
  livePods,
  mayWriteTo,
  namesOf,
  reachable,
  readDeployed,
  savedFolder,
  storageOf,
} from "./deployed";

/** An object through which an app is stopped: a Deployment's scale, a CronJob or an Application. */
interface Stoppable extends Stored {
  readonly spec: Running;
}

interface WorkOptions {
  /** The work replaces the apps' data, so it ends an unfinished migration or restore. */
  readonly isRestore?: boolean;
  /** Runs if the work fails, before the apps start again. */
  readonly onFailure?: (() => Promise<void>) | undefined;
}

/** In a cluster without a ledger, this annotation keeps a stopped workload's number of replicas. */
const replicasAnnotation = "bramble.dev/replicas-before-copy";

/** How long apps wait for their deletion. If the run fails before that, they start again. */
export const deletionSeconds = 300;

/** Seconds without a heartbeat after which another run counts as ended. */
const silentSeconds = 15;

/** The entry of an app that runs again: the restorer has no field of it to set back. */
const resumed: Running = {};

const stopPathOf = (app: Controller) =>
  controllerPath(app) + (app.spec.jobTemplate ? "" : "/scale");

export const runningOf = ({ spec }: Controller): Running =>
  spec.jobTemplate ? { suspend: spec.suspend ?? false } : { replicas: spec.replicas ?? 1 };

const isScheduled = ({ spec }: Controller) => spec.jobTemplate !== undefined;

/** The order in which apps stop: each can still save what it has buffered to those after it. */
function callersFirst(apps: readonly App[]): App[][] {
  if (apps.length === 0) return [];
  const behind = new Map(
    apps.map((app) => [app, reachable(app, (by) => apps.filter((one) => mayWriteTo(by, one)))]),
  );
  const precedes = (one: App, other: App) =>
    behind.get(one)?.includes(other) === true &&
    (!behind.get(other)?.includes(one) || (other.role === "database" && one.role !== "database"));
  const later = apps.filter((app) => apps.some((other) => precedes(other, app)));
  return [apps.filter((app) => !later.includes(app)), ...callersFirst(later)];
}

/**
 * Stops apps, and pauses Argo CD for them, for as long as this process lives. It records the
 * stopped apps in the ledger, with a heartbeat. After Ctrl+C or a power cut the heartbeat ends, and
 * the restorer starts the apps again; see restorer/stopped.ts.
 */
export class Stops {
  /** The restore that has to end before the apps may start. {@link save} records it. */
  restoring: Restoring | undefined;
  /** See `Stopped` for these two. */
  readonly migrating = new Map<string, string>();
  undo: Stopped["undo"];
  onRestored: Stopped["onRestored"];
  /** By API path, how each app ran before it was stopped. */
  private readonly apps = new Map<string, Running>();
  private readonly key = `stopped.${randomBytes(4).toString("hex")}`;
  private readonly ledger: string;
  private isRecorded = false;
  private isBeating = false;
  private saving: Promise<unknown> = Promise.resolve();
  private endHeartbeat: (() => void) | undefined;

  /** @param seconds how long the apps stay stopped after the last heartbeat. */
  constructor(
    private readonly cluster: Cluster,
    public seconds = 30,
  ) {
    this.ledger = pathOf("configmaps", cluster.restorer, ledgerName);
  }

  /**
   * Stops these apps, and does work while none of their pods runs. If the work fails, the apps
   * start again. Otherwise they stay stopped until the caller calls {@link start}.
   */
  async during<T>(
    apps: readonly App[],
    work: () => Promise<T>,
    { isRestore = false, onFailure }: WorkOptions = {},
  ): Promise<T> {
    try {
      if (apps.length > 0) await this.stop(apps, isRestore);
      const result = await work();
      const [pod] = await this.pods(controllersOf(apps));
      if (pod) throw new Error(`pod ${pod.metadata.name} has started meanwhile`);
      return result;
    } catch (error) {
      // Without the API nothing can be started. The restorer does it when the API is back.
      if (error instanceof Unavailable) {
        this.abandon();
        throw error;
      }
      await onFailure?.();
      await this.start();
      throw error;
    }
  }

  /**
   * Starts the stopped apps as they ran before. If a restore or a migration is unfinished, it starts
   * nothing, and leaves the apps to the restorer.
   *
   * @param only the controllers to start. Default: all, and Argo CD resumes too.
   */
  async start(only?: readonly Controller[]): Promise<void> {
    if (this.restoring?.steps.length || this.migrating.size > 0 || this.undo) {
      this.abandon();
      return;
    }
    for (const path of only?.map(stopPathOf) ?? [...this.apps.keys()]) {
      if (this.isStopped(path)) await this.setRunning(path, this.apps.get(path) ?? {});
      this.apps.delete(path);
    }
    await this.save();
  }

  /** Starts some apps, and keeps them in the record: it proves that nobody else has started any. */
  async resume(apps: readonly Controller[], running?: Running): Promise<void> {
    for (const path of apps.map(stopPathOf).filter((one) => this.isStopped(one))) {
      await this.setRunning(path, running ?? this.apps.get(path) ?? {});
      this.apps.set(path, resumed);
    }
  }

  /** Whether this run has stopped an app, and has not started it again. */
  holds({ controllers }: App): boolean {
    return controllers.some((one) => !isScheduled(one) && this.isStopped(stopPathOf(one)));
  }

  private isStopped(path: string): boolean {
    return !isDeepStrictEqual(this.apps.get(path) ?? resumed, resumed);
  }

  /** Drops a controller from the record, so that nothing starts it again. */
  async leave(app: Controller): Promise<void> {
    if (this.apps.delete(stopPathOf(app))) await this.save();
  }

  /** Ends the heartbeat, so that the restorer takes over. */
  abandon(): void {
    this.endHeartbeat?.();
    this.endHeartbeat = undefined;
  }

  /**
   * Writes the record of the stopped apps to the ledger.
   *
   * @param entries other keys of the ledger to write with it. `null` deletes a key.
   * @throws Error if the restorer or another run has taken the apps over.
   */
  async save(entries: Readonly<Record<string, string | null>> = {}): Promise<void> {
    const write = async () => {
      const { clock } = this.cluster;
      const [apps, { seconds, restoring, undo }] = [Object.fromEntries(this.apps), this];
      const record: Stopped = {
        heartbeat: clock.now(),
        seconds,
        apps,
        restoring,
        undo,
        onRestored: this.onRestored,
        migrating: Object.fromEntries(this.migrating),
      };
      const isNeeded = this.apps.size > 0 || Boolean(restoring?.steps.length);
      if (!isNeeded && !this.isRecorded && Object.keys(entries).length === 0) return;
      const outcome = { isTaken: false };
      const hasLedger = await change<Kinds["configmaps"]>(this.cluster, this.ledger, (live) => {
        outcome.isTaken = this.isRecorded && isNeeded && live.data?.[this.key] === undefined;
        const recordText = isNeeded && !outcome.isTaken ? JSON.stringify(record) : null;
        const merged = Object.entries({
          ...live.data,
          ...entries,
          ...restoredEntries(record),
          [this.key]: recordText,
        });
        return {
          ...live,
          data: Object.fromEntries(merged.map(([key, text]) => [key, text ?? undefined])),
        };
      });
      if (outcome.isTaken)
        throw new Error(
          "this run has lost touch with the cluster, and the restorer has taken its stopped apps over\n→ run this again",
        );
      this.isRecorded = hasLedger && isNeeded;
      if (!this.isRecorded) this.abandon();
      else this.endHeartbeat ??= (clock.every ?? every)(5, () => void this.beat());
    };
    await (this.saving = this.saving.then(write, write));
  }

  /** Writes a heartbeat, unless the one before still waits for the API. */
  private async beat(): Promise<void> {
    if (this.isBeating) return;
    this.isBeating = true;
    // A failed heartbeat is harmless: the next write notices if the restorer has taken over.
    await this.save().catch(String);
    this.isBeating = false;
  }

  /**
   * Suspends the scheduled apps first, so that the others keep serving until the running Jobs end.
   *
   * @param observe gets the pods of each controller until they have ended.
   */
  async stop(
    apps: readonly App[],
    isRestore: boolean,
    observe?: (name: string, pods: Pod[]) => void,
  ): Promise<void> {
    const { api } = this.cluster;
    const controllers = controllersOf(apps);
    const applications = apps.flatMap(({ application }) => application ?? []);
    const deletions = await this.takeOver(
      apps,
      [...applications, ...controllers.map(stopPathOf)],
      isRestore,
    );
    const paths = [
      ...controllers.map((one) => [controllerPath(one), stopPathOf(one)] as const),
      ...applications.map((path) => [path, path] as const),
    ];
    for (const [path, stopPath] of paths) {
      const live = await read<Controller & Stoppable>(api, path);
      if (live && !this.isStopped(stopPath)) this.apps.set(stopPath, runningBefore(live, path));
    }
    await this.save(deletions);
    for (const one of controllers.filter((one) => !isScheduled(one)))
      await this.annotateReplicas(one);
    for (const path of applications)
      await this.setRunning(path, { syncPolicy: { automated: null } });
    for (const one of controllers.filter(isScheduled))
      await this.setRunning(stopPathOf(one), { suspend: true });
    if (isRestore) await endMigrations(this.cluster, apps);
    await this.awaitPodsEnded(
      `waiting for the jobs of ${namesOf(apps)}`,
      unwatchedSeconds,
      async () => {
        const migrations = apps.map(({ namespace, name }) => migrating(api, namespace, name));
        return [
          ...(await this.pods(controllers.filter(isScheduled))),
          ...(await Promise.all(migrations)).flat(),
        ];
      },
    );
    const look = async (awaited: readonly Controller[]) => {
      const left: Pod[] = [];
      for (const one of observe ? controllers : awaited) {
        const pods = await this.pods([one]);
        observe?.(one.metadata.name, pods);
        if (awaited.includes(one)) left.push(...pods);
      }
      return left;
    };
    await look([]);
    for (const next of callersFirst(apps.filter((app) => app.controllers.length > 0))) {
      for (const one of controllersOf(next))
        if (!isScheduled(one)) await this.setRunning(stopPathOf(one), { replicas: 0 });
      await this.awaitPodsEnded(`stopping ${namesOf(next)}`, 180, () => look(controllersOf(next)));
    }
    // If the restorer has taken over meanwhile, only this run knows that the apps are stopped.
    await this.save();
    for (const app of apps) if (app.isRelease) await refuseOtherPods(this.cluster, app);
  }

  /**
   * Takes over the records of other runs that have stopped one of these paths, once those runs have
   * ended. Returns the ledger entries that delete their records.
   */
  private async takeOver(apps: readonly App[], paths: readonly string[], isRestore: boolean) {
    const { clock } = this.cluster;
    const heartbeats = new Map<string, { heartbeat: number; since: number }>();
    let others: [string, Stopped][] = [];
    await until(this.cluster, `waiting for the run that has stopped ${namesOf(apps)}`, async () => {
      const asked = clock.now();
      others = (await stoppedWithHolds(this.cluster)).filter(
        ([key, record]) => key !== this.key && paths.some((path) => path in record.apps),
      );
      // While the API is slow, the other run cannot write its heartbeat either.
      if (clock.now() - asked > 5000) heartbeats.clear();
      return others.flatMap(([key, record]) => {
        const { heartbeat, restoring, hold } = record;
        if ((hold ?? restoring?.steps.length) && !isRestore) return waitOf(record, namesOf(apps));
        if (heartbeats.get(key)?.heartbeat !== heartbeat)
          heartbeats.set(key, { heartbeat, since: clock.now() });
        if (clock.now() - (heartbeats.get(key)?.since ?? 0) >= silentSeconds * 1000) return [];
        const line = `another run has stopped ${namesOf(apps)}: repeat when it has ended`;
        return { line, patience: patience.away };
      });
    });
    for (const [, record] of others) {
      for (const [path, running] of Object.entries(record.apps)) this.apps.set(path, running);
      if (!record.hold && !record.restoring?.steps.length) continue;
      this.restoring ??= record.restoring;
      this.undo ??= record.undo;
      for (const entry of Object.entries(record.migrating ?? {})) this.migrating.set(...entry);
    }
    return Object.fromEntries(others.map(([key]) => [key, null]));
  }

  private awaitPodsEnded(
    doing: string,
    seconds: number,
    pods: () => Promise<Pod[]>,
  ): Promise<void> {
    return until(this.cluster, doing, async () => {
      const left = await pods();
      const dead = await deadHost(this.cluster.api, ...left.map(({ spec }) => [spec.nodeName]));
      return left.map(({ metadata }) => ({
        line: `pod ${metadata.name} does not end${dead ? `: ${dead}` : ""}`,
        patience: dead ? 0 : seconds,
      }));
    });
  }

  /**
   * The pods that may write data. Skips pods that wait in an await container: they write nothing,
   * and a Job's pod would never exit.
   */
  private async pods(apps: readonly Controller[]): Promise<Pod[]> {
    const all = await Promise.all(apps.map((app) => livePods(this.cluster.api, app)));
    return all.flat().filter((pod) => !awaitingContainers(pod).some(({ isRunning }) => isRunning));
  }

  /** Sets {@link replicasAnnotation} if the ledger has no record, and removes it otherwise. */
  private async annotateReplicas(app: Controller): Promise<void> {
    const replicas = this.isRecorded ? undefined : this.apps.get(stopPathOf(app))?.replicas;
    if (app.metadata.annotations?.[replicasAnnotation] === replicas?.toString()) return;
    await change<Controller>(this.cluster, controllerPath(app), (live) =>
      annotated(live, replicasAnnotation, replicas?.toString()),
    );
  }

  private async setRunning(path: string, running: Running): Promise<void> {
    await change<Stoppable>(this.cluster, path, (live) => {
      // Pulumi has started the app meanwhile: keep the stack file's number of replicas.
      if (running.replicas && live.spec.replicas) return live;
      if (!running.syncPolicy) return { ...live, spec: { ...live.spec, ...running } };
      const automated = running.syncPolicy.automated ?? undefined;
      const spec = { ...live.spec, syncPolicy: { ...live.spec.syncPolicy, automated } };
      return { ...annotated(live, automatedNote, undefined), spec };
    });
  }
}

/** The records of stopped apps, each with the reason why it waits for the user. */
export async function stoppedWithHolds({ api, restorer }: Cluster): Promise<[string, Stopped][]> {
  const records = stoppedIn(await readLedger(api, restorer));
  return Promise.all(
    records.map(async ([key, one]) => [key, { ...one, hold: await holdOf(api, one) }]),
  );
}

/**
 * Waits until no restore or migration of an earlier run keeps a group stopped: Pulumi's step would
 * start it. A preview waits only for a migration, whose Job the run would delete before any hook.
 */
export async function awaitRelease(
  cluster: Cluster,
  stack: DeclaredStack,
  group: readonly DeclaredApp[],
  isPreview: boolean,
): Promise<void> {
  const [names, isMember] = [
    namesOf(group),
    (app: { name: string }) => group.some(({ name }) => name === app.name),
  ];
  let deployed: ReturnType<typeof readDeployed> | undefined;
  const line = await timeoutOf(
    cluster,
    `waiting for the restore or the migration of ${names}`,
    async () => {
      const [, record] =
        (await stoppedWithHolds(cluster)).find(([, one]) => appsIn(one).some(isMember)) ?? [];
      if (
        !record ||
        !(isPreview ? record.hold?.isRunning : (record.hold ?? record.restoring?.steps.length))
      )
        return [];
      const { apps } = await (deployed ??= readDeployed(cluster.api, stack));
      const dead = await deadHost(
        cluster.api,
        ...dataOf(apps.filter(isMember)).map(({ hosts }) => hosts),
      );
      if (dead) return isPreview ? [] : [{ line: `${names} stays stopped: ${dead}`, patience: 0 }];
      return [await watchedWait(cluster, record, names)];
    },
  );
  if (line !== undefined) throw runError(line);
}

/** Deletes the `before` Jobs that have not ended. One that has failed stays, for its log. */
export async function endMigrations({ api, tell }: Cluster, apps: readonly App[]): Promise<void> {
  for (const { namespace, name } of apps) {
    const path = pathOf("jobs", namespace, `${name}-before`);
    const job = await read<Job>(api, path);
    if (job === undefined || endOf(job)) continue;
    tell(`ending the migration in Job ${namespace}/${name}-before`);
    await api(`${path}?propagationPolicy=Background`, "DELETE");
  }
}

export function annotated<T extends Stored>(object: T, key: string, value: string | undefined): T {
  const { metadata } = object;
  const annotations = { ...metadata.annotations, [key]: value };
  return { ...object, metadata: { ...metadata, annotations } };
}

/**
 * How an object ran before it was stopped. If an interrupted run has stopped it without a record in
 * the ledger, as earlier releases did, an annotation says how.
 */
function runningBefore(live: Controller & Stoppable, path: string): Running {
  const { [replicasAnnotation]: replicas, [automatedNote]: annotatedPolicy = "null" } =
    live.metadata.annotations ?? {};
  if (path.includes("/applications/")) {
    const automated =
      live.spec.syncPolicy?.automated ?? (JSON.parse(annotatedPolicy) as object | null);
    return { syncPolicy: { automated } };
  }
  return replicas && live.spec.replicas === 0 ? { replicas: Number(replicas) } : runningOf(live);
}

/**
 * Fails if a pod still uses a release's volume. A chart may run pods that Bramble cannot stop, such
 * as those of a DaemonSet or an operator.
 */
async function refuseOtherPods({ api }: Cluster, { namespace, data }: App): Promise<void> {
  const claims = data.map(({ cronJob }) => savedFolder(cronJob)?.claim);
  const user = (await list<Pod>(api, pathOf("pods", namespace))).find(
    (pod) =>
      pod.status.phase === "Running" &&
      pod.metadata.labels?.["app.kubernetes.io/part-of"] !== sharedName &&
      storageOf(pod).folders.some(({ claim }) => claims.includes(claim)),
  );
  if (user === undefined) return;
  throw new Error(`pod ${user.metadata.name} still uses the volume: stop what runs it, and repeat`);
}

/** Waits until apps are ready again. Skips canaries, which may have been failing before. */
export async function awaitStarted({ api, tell, clock }: Cluster, apps: readonly App[]) {
  const rollouts = new Rollouts(api, tell, clock);
  const awaited = controllersOf(apps).filter(
    (one) => !isScheduled(one) && !isCanary(one.metadata.name),
  );
  const peers = awaited.map(({ metadata }) => metadata.name);
  const ready = ({ kind, metadata: { namespace, name } }: Controller) =>
    rollouts.ready({ kind: kind === "StatefulSet" ? kind : "Deployment", namespace, name }, peers);
  await Promise.all(awaited.map(ready));
}
