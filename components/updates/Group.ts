import { isPassive } from "../../config/apps/programs";
import { programOf } from "../../catalogue/databases";
import { networkLabel } from "../app/renderNetwork";
import { existingData, staysUp } from "./checkpoints";
import { type App, groupsOf, hasProbe, mayWriteTo, podTemplate, reachable } from "./deployed";
import { type Obstacle, obstacleOf, type Stage, type Terms } from "./obstacle";
import type { Change, Member, ProgramApps } from "./ProgramApps";
import { imageOf } from "./version";

/** Apps that write the same data. They are stopped, backed up and restored together. */
export class Group {
  /** The members whose crash can be undone as long as the others stay stopped. They start first. */
  readonly early: readonly Member[];
  readonly terms: Terms;

  /** @param others the apps outside the group. They keep running. */
  constructor(
    readonly members: readonly Member[],
    private readonly others: readonly Member[],
    { undoes, backsUp }: { readonly undoes: boolean; readonly backsUp: boolean },
  ) {
    const isArmed = backsUp && existingData(members).length > 0 && !staysUp(members);
    this.terms = { undoes, isArmed, scope: "version" };
    const undoable = members.filter(
      (app) =>
        app.change === "version" &&
        app.role !== "database" &&
        (app.role === "task" || (app.hasProbe && !this.isWorker(app))) &&
        !obstacleOf(this, this.terms, this.stagesAtCrash(app, this.terms, [])),
    );
    // The first app that is ready ends the chance of all others, so the main app starts alone.
    const weightOf = ({ door, tags }: Member) => tags.length + (door ? 1000 : 0);
    const [main] = undoable
      .filter(({ role }) => role !== "task")
      .sort((one, other) => weightOf(other) - weightOf(one));
    this.early = undoable.filter((app) => app === main || app.role === "task");
  }

  member(name: string): Member | undefined {
    return this.members.find((app) => app.name === name);
  }

  has(change: Change): boolean {
    return this.members.some((app) => app.change === change);
  }

  get servers(): Member[] {
    return this.members.filter(({ role }) => role === "database");
  }

  /** Whether a member fetches its work itself, so that its health check holds nothing back. */
  isWorker({ name, role, hasNoPort }: Member): boolean {
    const isCalled = [...this.members, ...this.others].some(({ calls }) => calls.includes(name));
    return role === "worker" || (role === undefined && hasNoPort === true && !isCalled);
  }

  /** The apps that keep running, and that may call a member. */
  outsideCallers({ name, role }: Member): Member[] {
    const isCalledBy = (apps: readonly Member[], app: Member) =>
      apps.some(({ calls }) => calls.includes(app.name));
    return this.others.filter((app) => {
      const runs = app.controllers.length > 0 || app.change === "added";
      if (!runs || app.role === "passive" || !app.reaches.includes(name)) return false;
      if (app.calls.includes(name)) return true;
      if (role === "database" && app.role === "proxy") return false;
      if (app.role === "task" && app.change === "none") return false;
      if (app.door !== undefined || app.hasSecretSettings) return true;
      // A converter is idle while its only callers are stopped.
      const isIdle = isCalledBy(this.members, app) && !isCalledBy(this.others, app);
      if (isIdle && app.role !== "worker") return false;
      // The stack file has all settings of a helper, and they name only other members.
      return app.hasVolumes === true || !app.calls.some((one) => this.member(one));
    });
  }

  /** The apps that run until their removal, and may call a member. Their rows are gone. */
  leavingCallers(member: Member): Member[] {
    const networksOf = ({ controllers }: Member) =>
      controllers
        .flatMap((one) => Object.keys(podTemplate(one).metadata?.labels ?? {}))
        .filter((label) => label.startsWith(networkLabel("")));
    return this.others.filter(
      (app) =>
        app.change === "removed" &&
        app.namespace === member.namespace &&
        app.controllers.some(
          (one) => !isPassive(programOf(imageOf({ template: podTemplate(one) }))),
        ) &&
        (member.role === "database" ||
          networksOf(app).some((label) => networksOf(member).includes(label))),
    );
  }

  /** The apps outside the group to whose data a member may write. An undo leaves that data alone. */
  outsideStores({ calls }: Member): Member[] {
    return this.others.filter(
      ({ name, role, data }) => calls.includes(name) && !role && data.length > 0,
    );
  }

  /** The members that `uses` puts before an app. Apps that use each other start together. */
  ahead(app: Member): Member[] {
    const used = (user: Member) =>
      reachable(user, ({ uses }) => this.members.filter(({ name }) => uses.includes(name)));
    return used(app).filter((one) => one.change !== "added" && !used(one).includes(app));
  }

  /**
   * The members that an app cannot be expected to start without. If its `uses` names no app, any
   * member with a port may be one that it calls.
   */
  needs(app: Member): Member[] {
    const all = [...this.members, ...this.others];
    const needed = (user: Member) => {
      const isUndeclared = !all.some(({ name }) => user.uses.includes(name));
      return this.members.filter((one) => {
        if (one.controllers.length === 0 && one.change === "none") return false;
        if (user.uses.includes(one.name)) return true;
        if (!user.reaches.includes(one.name) || one.calls.includes(user.name)) return false;
        if (one.role === "task") return one.change !== "none";
        if (user.calls.includes(one.name) || one.role === "passive") return true;
        return isUndeclared && user.role !== "task" && !one.role && !one.hasNoPort;
      });
    };
    return reachable(app, needed).filter(({ role }) => role !== "database");
  }

  /** The members for which an app is held back, as long as their failure can be undone. */
  heldFor(app: Member): readonly Member[] {
    // A new app must not write while the others are backed up.
    if (app.change === "added")
      return this.members.filter(({ change }) => change === "version" || change === "pod");
    const isFirst = this.early.some((one) => one === app || this.ahead(one).includes(app));
    return isFirst ? [] : this.early;
  }

  /** Why a crash of a member's new version would not be undone. */
  forecast(app: Member, terms: Terms): Obstacle | undefined {
    const earlier = app.role === "database" ? [] : this.heldFor(app);
    return obstacleOf(this, terms, this.stagesAtCrash(app, terms, earlier));
  }

  /** How far the members have come when a new version crashes. That one is the first entry. */
  private stagesAtCrash(app: Member, { isArmed }: Terms, earlier: readonly Member[]) {
    const stages = new Map<string, Stage>([[app.name, "started"]]);
    const needed = app.role === "database" ? [] : this.needs(app);
    for (const { name, change } of [...this.servers, ...needed, ...earlier]) {
      if (name === app.name || (!isArmed && change === "none")) continue;
      stages.set(name, change === "added" ? "added" : change === "none" ? "resumed" : "ready");
    }
    return stages;
  }
}

/** Puts each app into its group. */
export async function groupApps(
  apps: readonly App[],
  program: ProgramApps,
  settings: ConstructorParameters<typeof Group>[2],
): Promise<Group[]> {
  const all: Member[] = [];
  for (const app of apps) {
    const wanted = program.wanted.get(`${app.namespace}/${app.name}`);
    const isProbed = wanted?.spec !== undefined && hasProbe(wanted);
    all.push({ ...app, change: await program.changeOf(app), hasProbe: isProbed });
  }
  return groupsOf(all, all).map((members) => {
    const others = all.filter((app) => !members.includes(app));
    return new Group(members, others, settings);
  });
}

/**
 * For each group, the groups whose update comes first: those that write what it reads, because
 * their undo stops it, and those that it calls. Groups that call each other go together.
 */
export function orderOfGroups(groups: readonly Group[]): Map<Group, Group[]> {
  const first = new Map(groups.map((group) => [group, new Array<Group>()]));
  const isUpdated = (group: Group) => group.has("version") || group.has("pod");
  const changing = groups.filter((group) => isUpdated(group) || group.has("added"));
  const linked = (isLinked: (app: Member, other: Member) => boolean) => (group: Group) =>
    changing.filter(
      (other) =>
        other !== group &&
        group.members.some((app) => other.members.some((one) => isLinked(app, one))),
    );
  const writers = linked(({ reads }, { tags }) => tags.some((tag) => reads.includes(tag)));
  // The clients of a database server are in its group, so its other neighbours need not wait.
  const called = linked((app, other) => other.role !== "database" && mayWriteTo(app, other));
  const add = (group: Group, other: Group) => {
    const isCycle = reachable(other, (one) => first.get(one) ?? []).includes(group);
    if (!isCycle && isUpdated(other)) first.get(group)?.push(other);
  };
  for (const group of groups) for (const other of writers(group)) add(group, other);
  for (const group of groups)
    for (const other of called(group))
      if (!reachable(other, called).includes(group)) add(group, other);
  return first;
}
