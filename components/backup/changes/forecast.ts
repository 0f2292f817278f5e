import { type App, namesOf } from "./deployed";
import type { Group, Member } from "./Group";
import type { Terms } from "./obstacle";

/** What can still keep a crash from being undone, and is not known before the run. */
function conditionsOf(group: Group, app: Member, { isArmed }: Terms): string[] {
  const peers = group.members.filter(
    (one) => one !== app && one.role !== "database" && one.role !== "task",
  );
  const rivals = group.early.includes(app) ? peers.filter((one) => group.early.includes(one)) : [];
  const stopped = peers.filter(
    (one) => isArmed && app.reaches.includes(one.name) && !rivals.includes(one),
  );
  const oneOf = (apps: readonly Member[]) => namesOf(apps).replaceAll(", ", " or ");
  return [
    ...(rivals.length > 0 ? [`${oneOf(rivals)} is ready first`] : []),
    ...(stopped.length > 0 ? [`it seems to wait for ${oneOf(stopped)}`] : []),
  ];
}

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
  const conditions = conditionsOf(group, app, terms).join(", or ");
  return [
    `${start} be undone`,
    terms.isArmed ? " with its data" : app.data.length > 0 ? " without its data" : "",
    conditions && `, unless ${conditions}`,
    terms.isArmed && readers.length > 0 ? `. That would briefly stop ${namesOf(readers)}` : "",
  ].join("");
}
