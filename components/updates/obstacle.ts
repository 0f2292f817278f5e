// Decides whether a failed update may be undone. The preview asks with the stages that it expects,
// and the run with those that it has seen.
import { namesOf } from "./deployed";
import type { Member } from "./ProgramApps";

/** What the decision reads of a group; see Group.ts. */
interface Group {
  readonly members: readonly Member[];
  member(name: string): Member | undefined;
  isWorker(app: Member): boolean;
  outsideCallers(app: Member): Member[];
  leavingCallers(app: Member): Member[];
}

/**
 * What an update changes.
 *
 * - `version`: the apps' version, after a backup of their data, if they have any.
 * - `versionWithoutBackup`: their version, although their data gets no backup.
 * - `pod`: only limits, probes and the like, which need neither a backup nor a checkpoint.
 */
export type Scope = "version" | "versionWithoutBackup" | "pod";

export interface Terms {
  /** The setting `ops.undoFailedUpdates`. */
  readonly undoes: boolean;
  readonly scope: Scope;
  /** The group is stopped for its backup, so an undo would put that data back. */
  readonly isArmed: boolean;
}

/**
 * How far an app has come since the backup. An app without a stage is still stopped.
 *
 * - `applying`: Pulumi is changing it, and nobody watches its pods yet.
 * - `applied`: its pods are watched, and none has run a container.
 * - `started`: a container of the new version has run.
 * - `ready`: the new version has passed its health check.
 * - `resumed`: it runs again as it did before.
 * - `added`: this run has created it, so it was never stopped.
 */
export const stages = ["applying", "applied", "started", "ready", "resumed", "added"] as const;

export type Stage = (typeof stages)[number];

export interface Obstacle {
  /** Follows the word "because". */
  readonly why: string;
  /** The change of the stack file that removes the obstacle. */
  readonly fix?: string | undefined;
}

export const besideCanary = "its app serves beside a canary";

/** The ways by which work reaches an app that is not ready. */
function* waysPastReadiness(group: Group, app: Member): Generator<Obstacle> {
  const { name, activeSidecar, broker, directCallers } = app;
  if (app.door === "hostNetwork")
    yield {
      why: "with hostNetwork, clients reach it before it is ready",
      fix: `remove apps.${name}.hostNetwork, if a \`host\` or an \`address\` will do`,
    };
  if (group.isWorker(app))
    yield {
      why: "a worker takes work as soon as it runs",
      fix: app.role ? undefined : `set apps.${name}.port, if it only answers requests`,
    };
  else if (!app.hasProbe) yield { why: "it has no health check", fix: `set apps.${name}.health` };
  if (broker !== undefined) yield { why: `it can take messages from ${broker} before it is ready` };
  if (activeSidecar !== undefined)
    yield {
      why: `its sidecar ${activeSidecar} works before the pod is ready`,
      fix: `make ${activeSidecar} an app of its own`,
    };
  if (directCallers === undefined) return;
  const callers = group
    .outsideCallers(app)
    .filter((one) => directCallers.includes(one.name))
    .concat(group.leavingCallers(app));
  if (callers.length > 0)
    yield {
      why: `${namesOf(callers)} can call it before it is ready`,
      fix: `list its ports in apps.${name}.expose`,
    };
}

/** The ways by which others can write to a database server while its clients are stopped. */
function* waysToServer(group: Group, server: Member): Generator<Obstacle> {
  const { name, door } = server;
  const [callers, leaving] = [group.outsideCallers(server), group.leavingCallers(server)];
  if (door) yield { why: `it is open through its \`${door}\``, fix: `remove apps.${name}.${door}` };
  // Without any `uses`, a client would seem to need the apps that join its group.
  const clients = group.members.filter(
    (app) => app.servers.includes(name) && !app.uses.includes(name),
  );
  if (callers.length > 0)
    yield {
      why: `${namesOf(callers)} can write to it`,
      fix: `add ${name} to the \`uses\` of ${namesOf([...callers, ...clients])}, or give ${name} and its clients a network of their own`,
    };
  if (leaving.length > 0)
    yield {
      why: `${namesOf(leaving)} can write to it until the end of this run`,
      fix: `remove ${namesOf(leaving)} in a run of its own`,
    };
}

/** The reasons why an app may have acknowledged a write at this stage. */
function servingOf(group: Group, { isArmed }: Terms, app: Member, stage: Stage): Obstacle[] {
  if (stage === "applying") return [{ why: "Pulumi was still changing it" }];
  if (stage === "added")
    return [{ why: "this run adds it", fix: `add ${app.name} in a run of its own` }];
  // A task migrates data, like a `before`.
  if (app.role === "task") return [];
  const reasons: Obstacle[] = [];
  if (stage === "resumed") reasons.push({ why: "it has to run beside the new version" });
  else if (stage === "ready") reasons.push({ why: "it is past its health check" });
  else if (isArmed) reasons.push(...waysPastReadiness(group, app));
  return reasons.length > 0 && app.role === "database" ? [...waysToServer(group, app)] : reasons;
}

/** The setting with which `app` would stay stopped while `tried` starts. */
function holdingBack(tried: Member, app: Member): string | undefined {
  if (tried.uses.includes(app.name))
    return `remove ${app.name} from apps.${tried.name}.uses, if ${tried.name} works without it`;
  if (app.change !== "none") return `update ${tried.name} in a run of its own`;
  return tried.reaches.includes(app.name)
    ? `add ${tried.name} to apps.${app.name}.uses, if ${tried.name} can start first`
    : undefined;
}

/**
 * Why an update must not be undone.
 *
 * @param reached by app, with the one that has failed first.
 */
export function obstacleOf(
  group: Group,
  terms: Terms,
  reached: ReadonlyMap<string, Stage>,
): Obstacle | undefined {
  if (!terms.undoes)
    return { why: "ops.undoFailedUpdates is false", fix: "remove ops.undoFailedUpdates" };
  if (terms.scope === "versionWithoutBackup")
    return { why: "its data got no backup", fix: "keep its data in a volume that is backed up" };
  const tried = group.member([...reached.keys()][0] ?? "");
  const found = [...reached].flatMap(([name, stage]) => {
    const app = group.member(name);
    if (app === undefined) return [];
    const holding = tried && tried !== app ? holdingBack(tried, app) : undefined;
    return servingOf(group, terms, app, stage).map(({ why, fix = holding }) => ({
      name,
      why,
      fix,
    }));
  });
  const [first] = found;
  if (first === undefined) return undefined;
  const more = group.members.filter(
    (app) => app.name !== first.name && found.some(({ name }) => name === app.name),
  );
  const others = more.length > 0 ? `; ${namesOf(more)} may have served too` : "";
  const fixes = new Set(found.map(({ fix }) => fix));
  return {
    why: `${first.name} may have served meanwhile: ${first.why}${others}`,
    // Removing only some of the obstacles would change nothing.
    fix: fixes.has(undefined) ? undefined : [...fixes].join("; "),
  };
}
