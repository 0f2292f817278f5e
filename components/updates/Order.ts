import type * as pulumi from "@pulumi/pulumi";
import { valueOf } from "../engine/outside";
import { appNameIn, type Controller, isCanary } from "./deployed";
import { type Group, orderOfGroups } from "./Group";
import type { Member } from "./ProgramApps";

/** A resource of an app: its ConfigMap or Secret, its `before` Job, or its Deployment or CronJob. */
export interface Step {
  /** The key of the app or of its canary. */
  readonly key: string;
  readonly part: "config" | "before" | "pod";
  readonly resource: pulumi.Resource;
  readonly inputs: Partial<Controller>;
  /** Pulumi has begun to change the resource. */
  isTaken?: boolean;
  /** Resolves when what depends on the resource may go on. */
  readonly ready: () => Promise<unknown> | undefined;
  /** What follows Pulumi's step, once that has begun. */
  work?: Promise<unknown>;
}

const registered = (all: readonly pulumi.Resource[]) => valueOf(all.map(({ urn }) => urn));

/** Something that happens once, and that can be awaited before. */
export class Signal {
  isGiven = false;
  give: () => void = () => undefined;
  readonly given = new Promise<void>((resolve) => {
    this.give = () => {
      this.isGiven = true;
      resolve();
    };
  });
}

/**
 * Gives the apps their turns, since Pulumi would take all steps at once. In a group, files and
 * secrets come first, then the database servers, every `before`, the new versions whose crash can
 * be undone, and the rest in the order of `uses`.
 */
export class Order {
  readonly steps: Step[] = [];
  /** Pulumi updates these first, so that each backup runs with this release's scripts. */
  readonly backupJobs: pulumi.Resource[] = [];
  /** The shared database servers. Their update stops a group too. */
  readonly servers: pulumi.Resource[] = [];
  private readonly releases = new Map<Group | Member, Signal>();
  private readonly endings = new Map<Group, Promise<unknown>[]>();
  private first: Map<Group, Group[]> | undefined;

  constructor(private readonly groups: () => Promise<readonly Group[]>) {}

  /**
   * For a group, this signal says that nobody is held back for an undo any more. For an app, it
   * says that a new version needs the app now, whatever its `uses` says.
   */
  release(of: Group | Member): Signal {
    const signal = this.releases.get(of) ?? new Signal();
    this.releases.set(of, signal);
    return signal;
  }

  /** Resolves when Pulumi is done with these steps, whether or not it has changed anything. */
  async ended(steps: readonly Step[]): Promise<void> {
    await registered(steps.map(({ resource }) => resource));
    for (const { work } of steps) await work;
  }

  /** Calls `end` when Pulumi is done with the update of these apps, which `first` has begun. */
  endUpdate(group: Group, apps: readonly { name: string }[], first: Step, end: () => unknown) {
    const isLast = comesLast(group, first);
    const steps = this.stepsOf(apps).filter((step) => isLast || !comesLast(group, step));
    // A step that fails ends the update, or else the run, and reports its own error.
    const ending = Promise.allSettled([this.ended(steps).then(end)]);
    if (!isLast) this.endings.set(group, [...(this.endings.get(group) ?? []), ending]);
  }

  /**
   * Holds a resource back until it is its turn. It repeats an existing dependency as a promise, which
   * adds none to the state. A hook must not do the waiting: it could occupy the engine's last worker.
   */
  heldBack(opts: pulumi.ResourceOptions, step?: Step): pulumi.ResourceOptions {
    const [first, ...others] = [opts.dependsOn ?? []].flat() as pulumi.Resource[];
    if (first === undefined) return opts;
    const turn = Promise.resolve().then(async () => {
      await registered(this.backupJobs);
      if (step) await this.turnOfStep(step);
      return first;
    });
    return { ...opts, dependsOn: [first, ...others, turn] };
  }

  /** Whether Pulumi has yet to change or create the pod of an app. */
  isPending(app: Member): boolean {
    const steps = this.stepsOf([app]).filter(({ key, part }) => part === "pod" && !isCanary(key));
    return app.change !== "none" && steps.some(({ work }) => work === undefined);
  }

  /** Resolves when a stopped app may run again, and no step of Pulumi is going to start it. */
  async free(group: Group, app: Member): Promise<void> {
    await this.turnOf(group, app, "pod");
    await this.done(this.stepsOf([app]).filter((step) => !comesLast(group, step)));
  }

  private async turnOfStep(step: Step): Promise<void> {
    // If the groups cannot be read, the hook of each step fails with that error.
    const groups = await this.groups().catch(() => []);
    const name = appNameIn(step.key);
    const group = groups.find((one) => one.member(name));
    const app = group?.member(name);
    // A canary has no turn, because its app may wait for it.
    if (!group || !app || isCanary(step.key)) return;
    // New apps have no data to lose, and a new version in another group may need them.
    if (group.members.every(({ change }) => change === "added")) return;
    for (const other of (this.first ??= orderOfGroups(groups)).get(group) ?? [])
      await this.updated(other);
    if (step.part === "config") return;
    await (comesLast(group, step) ? this.updated(group) : this.turnOf(group, app, step.part));
  }

  private async turnOf(group: Group, app: Member, part: "before" | "pod"): Promise<void> {
    const of = (apps: readonly Member[], wanted: Step["part"]) =>
      this.done(
        this.stepsOf(apps).filter((step) => step.part === wanted && !comesLast(group, step)),
      );
    await Promise.all([registered(this.servers), of(group.members, "config")]);
    if (app.role === "database") return part === "pod" ? of(group.servers, "before") : undefined;
    await Promise.all([of(group.servers, "before"), of(group.servers, "pod")]);
    if (part === "before") return;
    await of(group.members, "before");
    const isUnheld = Promise.race([of(group.heldFor(app), "pod"), this.release(group).given]);
    const isNext = Promise.all([isUnheld, of(group.ahead(app), "pod")]);
    await Promise.race([isNext, this.release(app).given]);
  }

  private async updated(group: Group): Promise<void> {
    await this.done(this.stepsOf(group.members).filter((step) => !comesLast(group, step)));
    await Promise.all(this.endings.get(group) ?? []);
  }

  private async done(steps: readonly Step[]): Promise<void> {
    if (steps.length > 0) await this.ended(steps);
    for (const { ready } of steps) await ready();
  }

  private stepsOf(apps: readonly { name: string }[]): Step[] {
    return this.steps.filter(({ key }) => apps.some(({ name }) => name === appNameIn(key)));
  }
}

/**
 * Whether a step leaves its app's pod as it is. It may try a version again that has failed in an
 * earlier run, so it is no part of its group's update, and nobody waits for it.
 */
const comesLast = (group: Group, { key, part }: Step): boolean =>
  part === "pod" && !isCanary(key) && group.member(appNameIn(key))?.change === "none";
