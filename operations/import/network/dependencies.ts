import { serviceNames } from "../../../catalogue/services";
import type { Config } from "../../../config/schema";
import { leadsTo } from "./mentions";
import { membersOf, type Pod } from "../translate/pods";
import type { Row } from "../translate/row";

/** A pod with the app that it has become. */
export interface Translated {
  readonly pod: Pod;
  readonly app: string;
  readonly row: Row;
}

const awaitedIn = (caller: Pod, other: Pod) =>
  membersOf(other).filter(({ name }) =>
    membersOf(caller).some((one) => Object.hasOwn(one.depends_on, name)),
  );

const needsRunning = (caller: Pod, other: Pod) =>
  awaitedIn(caller, other).some((one) => !other.tasks.includes(one));

/**
 * Whether an entry of `uses` would do no more than order two apps. The rows in the stack file count
 * too, because the user's changes to them outlast the import.
 */
function onlyOrders(caller: Translated, used: Translated, before: Config["apps"]): boolean {
  const rowsOf = ({ app, row }: Translated) => [
    row,
    ...(Object.hasOwn(before, app) && before[app] ? [before[app]] : []),
  ];
  const [own, other] = [rowsOf(caller), rowsOf(used)];
  // Tunnels and apps with `hostNetwork` are in no network.
  const isNeighbour = (caller.row.networks ?? []).some((network) =>
    [...own, ...other].every(({ networks }) => networks?.includes(network)),
  );
  // Using an app with a `host` opens Traefik, which would be a way around a VPN or an internal network.
  const wouldEscape =
    own.some(({ internet = true }) => internet !== true) &&
    other.some(({ host }) => host !== undefined);
  return (
    isNeighbour &&
    !wouldEscape &&
    other.every(({ enabled }) => enabled !== false) &&
    !serviceNames.some((service) => service === used.app)
  );
}

/** The apps for `uses` that stand for the `depends_on` of a pod's containers. */
export function dependenciesOf(
  caller: Translated,
  all: readonly Translated[],
  before: Config["apps"],
): string[] {
  const pods = all.map(({ pod }) => pod);
  // A one-off task stands for the app in whose pod it runs, unless that app needs the caller.
  const isNeeded = (pod: Pod) =>
    needsRunning(caller.pod, pod) ||
    (awaitedIn(caller.pod, pod).length > 0 && !leadsTo(pod, caller.pod, pods, needsRunning));
  return all
    .filter((one) => one !== caller && isNeeded(one.pod) && onlyOrders(caller, one, before))
    .map(({ app }) => app);
}
