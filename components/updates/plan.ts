// Decides what a step of Pulumi means for an app, and what its update stops and backs up. Nothing
// here reads or changes the cluster.
import { skipVariable } from "../backup/settings";
import { existingData } from "./checkpoints";
import {
  type App,
  type Controller,
  dataOf,
  podTemplate,
  storageOf,
  type Template,
} from "./deployed";
import type { Group } from "./Group";
import type { Scope } from "./obstacle";
import type { Step } from "./Order";
import { writesFiles } from "./ProgramApps";
import { needsBackup } from "./version";

/** An app that runs, as a step of Pulumi finds it. */
export interface Found {
  readonly name: string;
  readonly step: Step;
  readonly group: Group;
  /** Its controller in the cluster, and in the program. */
  readonly live: Controller;
  readonly wanted: Controller;
  /** The pod template of `wanted`, as far as its outputs are known. */
  readonly template: Template;
}

/** The settings that decide whether data gets a backup before a change. */
export interface Backups {
  /** The user has set {@link skipVariable}. */
  readonly isSkipped: boolean;
  readonly hasBackups: boolean;
}

/** What an update consists of. */
export interface Plan {
  readonly scope: Scope;
  /** The apps that are stopped and backed up together. */
  readonly members: readonly App[];
  /** The other apps that read their volumes. */
  readonly readers: readonly App[];
  /** Why their data gets no backup, if it should have one. */
  readonly whyNoBackup: string | undefined;
}

/** Whether a step migrates the app's data, or gives it another version or other volumes. */
export const isNewVersion = ({ step, template, live }: Found): boolean =>
  step.part === "before" || needsBackup(template, podTemplate(live));

/** Whether a step belongs to an update. Other changes of a pod do too, but a preview leaves them out. */
export const isUpdate = (found: Found, isPreview: boolean): boolean =>
  isNewVersion(found) || (found.step.part !== "config" && !isPreview);

/**
 * Whether a step that changes only limits or the like must join the update of its group. On its own,
 * it could start its app during the group's backup.
 */
function joinsGroup({ name, group }: Found): boolean {
  const changesOnlyPod = group.member(name)?.change === "pod";
  const isGroupStopped = group.has("version") && group.terms.isArmed;
  return changesOnlyPod && isGroupStopped;
}

/**
 * Why data gets no backup before a change; undefined if it gets one.
 *
 * @param hasJobs whether any of that data has a backup job.
 */
export function whyNoBackup(
  { isSkipped, hasBackups }: Backups,
  hasJobs = true,
): string | undefined {
  if (isSkipped) return `${skipVariable} is set`;
  if (!hasBackups) return "the stack has no backups: see ops.appBackups";
  return hasJobs ? undefined : "none of its volumes is backed up";
}

/**
 * Plans the update that a step begins.
 *
 * @param apps the apps in the cluster, with the data that they write.
 */
export function planUpdate(found: Found, apps: readonly App[], backups: Backups): Plan {
  const { name, group, live } = found;
  const named = apps.filter((app) => app.name === name);
  const needsCheckpoint = isNewVersion(found) || joinsGroup(found);
  const hasData =
    storageOf(podTemplate(live)).databases.length > 0 ||
    writesFiles(live) ||
    named.some(({ servers }) => servers.length > 0);
  const why =
    needsCheckpoint && hasData ? whyNoBackup(backups, dataOf(named).length > 0) : undefined;
  const scope = why ? "versionWithoutBackup" : needsCheckpoint ? "version" : "pod";
  const members = scope === "version" ? apps.filter((app) => group.member(app.name)) : named;
  const readers = apps.filter(
    (app) =>
      !members.includes(app) &&
      app.controllers.length > 0 &&
      existingData(members).some(({ tag }) => app.reads.includes(tag)),
  );
  return { scope, members, readers, whyNoBackup: why };
}
