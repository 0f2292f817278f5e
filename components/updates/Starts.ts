import { containersOf, patience, type Pod, troubleOf } from "../cluster/rollout/pods";
import { hasBeenReady, progressOf } from "../cluster/rollout/workloads";
import { timeoutOf, type Wait } from "../cluster/waiting";
import { type App, type Cluster, controllersOf, namesOf } from "./deployed";
import type { Group } from "./Group";
import { MissedPeers } from "./MissedPeers";
import { obstacleOf, type Stage, stages, type Terms } from "./obstacle";
import type { Order } from "./Order";
import { awaitStarted, type Stops } from "./Stops";
import type { Member } from "./ProgramApps";

interface Starting extends Cluster {
  readonly order: Order;
  readonly added: ReadonlySet<string>;
}

interface OfUpdate {
  readonly group: Group;
  readonly apps: readonly App[];
  readonly terms: Terms;
  readonly isOpen: boolean;
  readonly hasEnded: boolean;
}

/** An app starts anyway after waiting this long for what it `uses`, which may be waiting for it. */
const orderSeconds = 120;

/** Starts the apps of an update again, each in its turn, and records how far they have come. */
export class Starts {
  /** By the name of a controller. A stage never goes back. */
  private readonly stages = new Map<string, Stage>();
  private readonly resuming: Promise<void>[] = [];
  private isBegun = false;

  constructor(
    private readonly run: Starting,
    private readonly update: OfUpdate,
    private readonly stops: Stops,
  ) {}

  /** Whether a container may have touched the data since the backup. */
  get hasRun(): boolean {
    return [...this.stages.values()].some((stage) => stage !== "applied");
  }

  /** The stage of each app that is no longer stopped, beginning with the app `first`. */
  reached(first?: string): Map<string, Stage> {
    const names = new Set([first ?? [], this.update.apps.map(({ name }) => name)].flat());
    return new Map(
      [...names].flatMap((name) => {
        const own = [name, `${name}-canary`].map((one) => this.stages.get(one));
        const stage = this.run.added.has(name)
          ? "added"
          : (own.find((one) => one === "applying") ?? stages.findLast((one) => own.includes(one)));
        return stage ? [[name, stage] as const] : [];
      }),
    );
  }

  reach(controller: string, stage: Stage): void {
    const [known, { group, terms }] = [this.stages.get(controller), this.update];
    if (known && stages.indexOf(known) >= stages.indexOf(stage)) return;
    this.stages.set(controller, stage);
    // `applying` is the only obstacle that passes.
    const lasting = new Map([...this.reached()].filter(([, one]) => one !== "applying"));
    if (terms.isArmed && obstacleOf(group, terms, lasting)) this.run.order.release(group).give();
  }

  /** Records how far the pods of a controller have come since the backup. */
  readonly observe = (controller: string, pods: readonly Pod[]): void => {
    for (const pod of pods) {
      const own = containersOf(pod).filter(({ name }) => !name.startsWith("await-"));
      // Somebody else has started an app that has a pod and no stage.
      if (!this.stages.has(controller)) this.reach(controller, "resumed");
      else if (hasBeenReady(pod)) this.reach(controller, "ready");
      else if (own.some(({ state, last }) => state.running ?? last))
        this.reach(controller, "started");
    }
  };

  /** Returns the observer for the trial of an app. It also starts what the app seems to miss. */
  watcherOf(name: string): (pods: readonly Pod[]) => Promise<void> {
    const [{ run }, { group }] = [this, this.update];
    const app = group.member(name);
    const missed = app && new MissedPeers(run, group, app);
    return async (pods) => {
      this.observe(name, pods);
      const held = group.members.filter(
        (one) =>
          one.role !== "database" &&
          !this.stages.has(one.name) &&
          !run.order.release(one).isGiven &&
          (run.order.isPending(one) || this.stops.holds(one)),
      );
      const peers = pods[0] && missed ? await missed.among(held, pods[0]) : [];
      if (peers.length > 0) run.tell(`starting ${namesOf(peers)}, which ${name} may need`);
      for (const peer of peers.flatMap((one) => [one, ...group.needs(one)]))
        run.order.release(peer).give();
    };
  }

  /** After the backup, starts what has to run before a step of an app, and waits for that. */
  async prepare(name: string, part: "before" | "pod"): Promise<void> {
    const { group, terms, apps } = this.update;
    const app = group.member(name);
    if (!terms.isArmed || !app) return;
    // If a start fails here, the end of the update tries it again, and reports the error.
    if (!this.isBegun) void Promise.allSettled(group.members.map((one) => this.resumeInTurn(one)));
    this.isBegun = true;
    if (app.role === "database") return;
    const servers = apps.filter((one) => one.role === "database" && app.reaches.includes(one.name));
    await this.resume(servers);
    if (this.update.isOpen) await awaitStarted(this.run, servers);
    if (part === "pod") await this.awaitUsed(app);
  }

  /** Ends the wait of all that a new version needs. */
  releaseNeeds(name: string): void {
    const { group } = this.update;
    const app = group.member(name);
    for (const one of app ? group.needs(app) : []) this.run.order.release(one).give();
  }

  /** Resolves when no start is under way. None begins once the update is closed. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.resuming);
  }

  /**
   * The apps of this update that `caller` may call, and that are on their way back.
   *
   * @param isCrashing whether the new version of an app crashes. Two such apps excuse neither.
   */
  async absentFor(caller: Member, isCrashing: (app: string) => boolean): Promise<Wait[]> {
    const { group, terms, isOpen, hasEnded } = this.update;
    const isStuck = hasEnded || group.members.some(({ name }) => isCrashing(name));
    const waits: Wait[] = [];
    for (const peer of group.members.filter(({ name }) => caller.reaches.includes(name))) {
      if (isCrashing(peer.name)) continue;
      const isNeeded = this.run.order.release(peer).isGiven;
      // Such a peer may be waiting for the caller in turn.
      if (!isNeeded && peer.calls.includes(caller.name) && !caller.calls.includes(peer.name))
        continue;
      const line = `${peer.name} has not started`;
      const isDue = isNeeded || (this.run.order.release(group).isGiven && !isStuck);
      if (!this.stops.holds(peer)) {
        const isConcerned = peer.change === "added" ? isOpen && isNeeded : terms.isArmed;
        if (isConcerned && (await this.isStarting(peer)))
          waits.push({ line, patience: patience.slow });
      } else if (isDue) waits.push({ line, patience: patience.slow });
      // The backup or the trial for which the peer is stopped has a limit of its own.
      else if (!isStuck) waits.push({ line, patience: Infinity });
    }
    return waits;
  }

  /** Advice for an app that has failed without a sign that it missed the stopped apps. */
  lackedPeers(name: string): string[] {
    const { group, terms } = this.update;
    const kept = group.members.filter(
      (app) =>
        group.member(name)?.reaches.includes(app.name) &&
        app.role !== "worker" &&
        !app.uses.includes(name) &&
        !this.stages.has(app.name),
    );
    if (!terms.isArmed || !this.stages.has(name) || kept.length === 0) return [];
    return [
      `→ if ${name} cannot start while ${namesOf(kept).replaceAll(", ", " or ")} is stopped, name that in its \`uses\``,
    ];
  }

  private async resumeInTurn(app: Member): Promise<void> {
    const { group, apps } = this.update;
    await this.run.order.free(group, app);
    if (this.stages.has(app.name)) return;
    if (app.role !== "database") {
      await this.awaitPeers(app, () => group.servers, patience.slow);
      await this.awaitUsed(app);
    }
    await this.resume(apps.filter(({ name }) => name === app.name));
  }

  private async resume(apps: readonly App[]): Promise<void> {
    if (!this.update.isOpen) return;
    const stopped = controllersOf(apps).filter(({ metadata }) => !this.stages.has(metadata.name));
    for (const { metadata } of stopped) this.reach(metadata.name, "resumed");
    this.resuming.push(this.stops.resume(stopped));
    await Promise.all(this.resuming);
  }

  /** Waits for the apps in `uses` that worked before the update. Pulumi has waited for changed ones. */
  private awaitUsed(app: Member): Promise<void> {
    const used = this.update.group
      .ahead(app)
      .filter(
        ({ change, controllers }) => change === "none" && controllers[0]?.status?.availableReplicas,
      );
    const awaited = () => (this.run.order.release(app).isGiven ? [] : used);
    return this.awaitPeers(app, awaited, orderSeconds);
  }

  private async awaitPeers(app: Member, peers: () => readonly Member[], seconds: number) {
    await timeoutOf(this.run, `waiting for ${namesOf(peers())} before ${app.name}`, async () => {
      const waits: Wait[] = [];
      for (const peer of this.update.isOpen ? peers() : [])
        if (this.stops.holds(peer) || (await this.isStarting(peer)))
          waits.push({ line: peer.name, patience: seconds });
      return waits;
    });
  }

  /** Whether an app is not ready, and may still become so. */
  private async isStarting({ namespace, name, controllers, change }: Member): Promise<boolean> {
    const [was] = controllers;
    if (was?.spec.jobTemplate || (change === "none" && !was?.status?.availableReplicas))
      return false;
    const { waits, pods } = await progressOf(this.run.api, { kind: "Deployment", namespace, name });
    const isLooping = (pod: Pod) => troubleOf(pod, false)?.ended?.isLooping;
    return waits.length > 0 && !(await pods?.())?.some(isLooping);
  }
}
