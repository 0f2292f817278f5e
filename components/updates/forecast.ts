import { type App, namesOf, tagsOf } from "./deployed";
import type { Group } from "./Group";
import type { Terms } from "./obstacle";
import type { Member } from "./ProgramApps";
import { existingData, staysUp } from "./checkpoints";

/** A canary is no update of its app: the old version stays, so there is nothing to undo. */
export const canaryForecast = (app: string): string =>
  `${app}: the canary runs beside the old version. To take it back, remove apps.${app}.canary`;

/**
 * Tells the user what the update of an app stops, and whether its crash would be undone.
 *
 * @param readers the apps outside the group that read its volumes.
 * @param untried why the run does not judge the new version.
 */
export function forecastOf(
  group: Group,
  app: Member,
  terms: Terms,
  readers: readonly App[],
  untried: string | undefined,
): string {
  const running = group.members.filter(({ controllers }) => controllers.length > 0);
  const start = `${app.name}: the update stops ${terms.isArmed ? namesOf(running) : "no other app"}. A crash would`;
  if (untried !== undefined) return `${start} not be undone, because ${untried}`;
  const { why, fix } = group.forecast(app, terms) ?? {};
  if (why !== undefined)
    return `${start} not be undone, because ${why}${fix ? `. To change that, ${fix}` : ""}`;
  if (!terms.isArmed) return `${start} be undone${app.data.length > 0 ? " without its data" : ""}`;
  const stopped = group.members.filter(
    ({ name, role }) => app.reaches.includes(name) && role !== "database" && role !== "task",
  );
  const stores = group.outsideStores(app);
  return [
    `${start} be undone with its data`,
    stopped.length > 0
      ? `, unless it seems to wait for ${namesOf(stopped).replaceAll(", ", " or ")}`
      : "",
    readers.length > 0 ? `. That would briefly stop ${namesOf(readers)}` : "",
    stores.length > 0 ? `. The data of ${namesOf(stores)} would stay as it is` : "",
  ].join("");
}

export const noBackupNotice = (what: string, why: string): string =>
  `no backup of ${what} before this change, because ${why}`;

/**
 * Tells the user what is backed up for these apps, and what that stops. Undefined without any data.
 *
 * @param server the shared database server that is updated, if the apps themselves are not.
 */
export function backupForecast(apps: readonly App[], server?: string): string | undefined {
  const [data, running] = [existingData(apps), apps.filter((app) => app.controllers.length > 0)];
  if (data.length === 0) return undefined;
  const stop = staysUp(apps) ? "this does not stop" : "this briefly stops";
  const cost = running.length > 0 ? `; ${stop} ${namesOf(running)}` : "";
  return `backup before the update${server ? ` of ${server}` : ""}: ${tagsOf(data)}${cost}`;
}

/** Tells the user of an update that an interrupted run has left open. */
export function openUpdateNotice(name: string, age: string, hasBackup: boolean): string {
  const back = `bramble apps rollback ${name}${hasBackup ? " --data" : ""}`;
  return `the last update of ${name} has never ended, and this run goes on with the data as it is. The checkpoint from before that update is ${age} old. To go back, one update at a time: ${back}`;
}
