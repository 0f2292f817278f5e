import * as pulumi from "@pulumi/pulumi";
import { skipVariable } from "../backup/settings";
import type { Rollouts } from "../cluster/rollout/Rollouts";
import type { Watch } from "../cluster/waiting";
import type { Outside } from "../engine/outside";
import { type App, asWriter, type DeclaredStack, keyOf, readSettled } from "./deployed";
import { type Group, groupApps } from "./Group";
import { notBackedUp } from "./lastBackup";
import { Order, Signal } from "./Order";
import type { Backups } from "./plan";
import { ProgramApps } from "./ProgramApps";
import type { Run } from "./Update";

export interface GuardedStack extends Required<DeclaredStack> {
  /** The user's own apps and the media apps, as `<namespace>/<name>`. */
  readonly apps: readonly string[];
  /** The names of the releases that have `backup: false`. */
  readonly chartsWithoutBackups: readonly string[];
  readonly restorer: string;
  /** Whether data gets backups. That still holds in the run that removes the last data. */
  readonly hasBackups: boolean;
  readonly undoes: boolean;
}

/** What the updates and removals of one run of Pulumi share: its apps, their groups and its cluster. */
export class GuardedRun {
  readonly apps: ProgramApps;
  readonly backups: Backups;
  readonly order = new Order(() => this.groups());
  /** The names of the apps that this run has begun to create. */
  readonly added = new Set<string>();
  /** The keys of the controllers that this run has stopped in order to remove them. */
  readonly leaving = new Set<string>();
  /** Unset until {@link connect}, and in a run without a cluster. */
  cluster: Run | undefined;
  /** Unset if the run does not wait for apps to start. */
  rollouts: Rollouts | undefined;
  /** The result of {@link groups}, once they are read. */
  knownGroups: readonly Group[] = [];
  private readonly connected = new Signal();
  private grouping: Promise<Group[]> | undefined;

  constructor(
    readonly outside: Pick<Outside, "past" | "hook" | "announce" | "isPreview">,
    readonly stack: GuardedStack,
  ) {
    this.apps = new ProgramApps(outside.past, stack.apps, stack.restorer);
    this.backups = {
      isSkipped: process.env[skipVariable] === "true",
      hasBackups: stack.hasBackups,
    };
  }

  connect(watch: Watch | undefined, rollouts: Rollouts | undefined): void {
    let queue: Promise<unknown> = Promise.resolve();
    this.rollouts = rollouts;
    this.cluster = watch && {
      ...watch,
      restorer: this.stack.restorer,
      undoes: this.stack.undoes,
      inTurn: (work) => (queue = queue.then(work, work)),
      beforeOf: (key) => this.apps.beforeOf(key),
      order: this.order,
      added: this.added,
    };
    this.connected.give();
  }

  /** The groups of this run. They are read once, before the first step of any app. */
  groups(): Promise<Group[]> {
    const { hasBackups, isSkipped } = this.backups;
    const settings = { undoes: this.stack.undoes, backsUp: hasBackups && !isSkipped };
    return (this.grouping ??= this.connected.given.then(async () => {
      const remaining = this.cluster ? await this.remainingApps(this.cluster) : [];
      return (this.knownGroups = await groupApps(remaining, this.apps, settings));
    }));
  }

  async groupOf(name: string): Promise<Group | undefined> {
    return (await this.groups()).find((group) => group.member(name));
  }

  /** The apps in the cluster with the data that they write, except those stopped for a removal. */
  async remainingApps(cluster: Run): Promise<App[]> {
    const { apps } = await readSettled(cluster, this.stack);
    return apps
      .map(asWriter)
      .filter(({ controllers }) => !controllers.some((one) => this.leaving.has(keyOf(one))));
  }

  /**
   * Does the work before a change, if the run has a cluster. An error refuses the change, but in a
   * preview it is only a warning.
   *
   * @param refusal such as "notes is not updated".
   */
  async beforeChange(refusal: string, work: (cluster: Run) => Promise<void>): Promise<void> {
    if (this.cluster === undefined) return;
    await work(this.cluster).catch((error: unknown) => {
      if (pulumi.RunError.isInstance(error)) throw error;
      if (!this.outside.isPreview) throw new Error(notBackedUp(refusal, error));
      return this.outside.announce(
        `what is backed up before this change is unknown, because ${(error as Error).message}`,
      );
    });
  }
}
