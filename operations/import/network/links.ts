import { isProxy } from "../../../config/apps/programs";
import type { Translated } from "./dependencies";
import { leadsTo, type Mentions, needs } from "./mentions";
import { programOf } from "../source";
import { membersOf } from "../translate/pods";

/** The names of the claims that an app may write, and that others may mount too. */
const sharedClaims = ({ row }: Translated): string[] =>
  [row, ...Object.values(row.sidecars ?? {})]
    .flatMap(({ volumes = {} }) => Object.values(volumes))
    .flatMap(({ name, readOnly }) => (name === undefined || readOnly ? [] : name));

/**
 * Takes those apps out of `uses` whose URL an app has only for links, if the entry would keep its
 * failed update from being undone. That is so if the used app writes shared data: it would have to
 * run beside the new version, and might take writes. Any other entry is harmless, and stays in case
 * the app does call that URL.
 *
 * @param linked the apps whose URLs it has only in settings for links.
 */
export function dropLinks(
  caller: Translated,
  linked: readonly string[],
  all: readonly Translated[],
  mentions: Mentions,
): void {
  const { pod, row, app } = caller;
  const calls = (from: Translated, to: Translated) =>
    membersOf(from.pod).some((one) => membersOf(to.pod).some((b) => needs(one, b, mentions)));
  const isInFront = (used: Translated) =>
    leadsTo(used, caller, all, calls) ||
    (isProxy(programOf(used.pod.main)) && row.host !== undefined);
  const sharesData = (used: Translated) =>
    all.some(
      (one) => one !== used && sharedClaims(one).some((c) => sharedClaims(used).includes(c)),
    );
  for (const used of all) {
    if (used === caller || !linked.includes(used.app) || !row.uses?.includes(used.app)) continue;
    if (!isInFront(used) || !sharesData(used) || calls(caller, used)) continue;
    row.uses = row.uses.filter((one) => one !== used.app);
    if (row.uses.length === 0) delete row.uses;
    const fix = `if it calls that URL, add ${used.app} to \`uses\`, but then a failed update of ${app} is not undone`;
    pod.main.note("environment", `seems to have the URL of ${used.app} only for links: ${fix}`);
  }
}
