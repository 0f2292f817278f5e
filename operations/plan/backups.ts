import { isDeepStrictEqual } from "node:util";
import { nameOf } from "../../components/backup/destination";
import { destinationOf } from "../../components/backup/places";
import { backupsByNamespace } from "../../components/workloads/backups";
import { appBackupDestination } from "../../config/derived";
import { keepers } from "../../config/keepers";
import type { Config } from "../../config/schema";
import type { DestinationConfig } from "../../config/sections/destination";
import { usualCopies } from "../../config/sections/k3s";
import { shortList } from "../lib/shortList";

/** Where one kind of backup goes. */
interface Placed {
  /** The destination, or the hosts that may be keepers. Empty if no place gets such backups. */
  readonly places: readonly string[];
  /** How many backups are kept, by the path of the setting. */
  readonly kept: Readonly<Record<string, number>>;
}

/** What a stack backs up, and where to. */
export interface Backups {
  /** The name under which every place files the backups. */
  readonly cluster: string;
  readonly apps: Placed;
  readonly snapshots: Placed;
  /** The volumes and databases, as `<namespace>/<name>`. */
  readonly data: readonly string[];
  readonly ignoredPlaces: readonly string[];
}

export function backupsIn(config: Config): Backups {
  const { offHost } = config.cluster.source === "k3s" ? config.k3s.snapshots : {};
  const { keep, ignoredPlaces } = config.ops.appBackups;
  const placesOf = (destination: DestinationConfig | undefined) =>
    destination ? [nameOf(destinationOf(destination))] : keepers(config).map(({ name }) => name);
  const data = backupsByNamespace(config).flatMap(({ settings }) => {
    const { namespace, backedUp, charts = [] } = settings;
    return [
      ...backedUp.map(({ name }) => `${namespace}/${name}`),
      ...charts.flatMap(({ name, volume }) => (volume ? `the claims of ${name}` : [])),
    ];
  });
  return {
    cluster: config.cluster.name,
    apps: {
      places: data.length === 0 ? [] : placesOf(appBackupDestination(config)),
      kept: Object.fromEntries(
        Object.entries(keep).map(([period, count]) => [`ops.appBackups.keep.${period}`, count]),
      ),
    },
    snapshots: {
      places: placesOf(offHost),
      kept: { "k3s.snapshots.offHost.retention": (offHost ?? usualCopies).retention },
    },
    data,
    ignoredPlaces,
  };
}

const kinds = ["apps", "snapshots"] as const;

type Kind = (typeof kinds)[number];

const titles = { apps: "the apps' backups", snapshots: "the cluster's snapshots" };

/** Only the running cluster knows which of several hosts are the keepers. */
function targetOf(kind: Kind, { [kind]: { places } }: Backups): string {
  if (places.length <= 2) return places.join(" and ");
  return `${kind === "apps" ? "two" : "some"} of the hosts ${places.join(", ")}`;
}

function moveLine(kind: Kind, before: Backups, after: Backups): string {
  const [from, to] = [before[kind].places, after[kind].places];
  const nowhere = kind === "apps" ? "stop" : "are no longer copied off the servers";
  const now = to.length > 0 ? `go to ${targetOf(kind, after)} from now on` : nowhere;
  const left = from.filter((place) => !to.includes(place));
  if (left.length === 0) return `${titles[kind]} ${now}`;
  const isIgnored = kind === "apps" && left.some((place) => after.ignoredPlaces.includes(place));
  const earlier = isIgnored
    ? "neither deletes nor reads the earlier ones (ops.appBackups.ignoredPlaces)"
    : "does not delete the earlier ones";
  return `${titles[kind]} ${now}, and no new ones go to ${left.join(", ")}; Bramble ${earlier}`;
}

/** Names both kinds if one moves, because the setting that was edited may cover only one of them. */
function placeLines(before: Backups, after: Backups): string[] {
  const moved = kinds.filter((kind) => !isDeepStrictEqual(before[kind].places, after[kind].places));
  if (moved.length === 0) return [];
  const staying = kinds.filter((kind) => !moved.includes(kind) && after[kind].places.length > 0);
  return [
    ...moved.map((kind) => moveLine(kind, before, after)),
    ...staying.map((kind) => `${titles[kind]} still go to ${targetOf(kind, after)}`),
  ];
}

function fewerLines(before: Placed, after: Placed): string[] {
  return Object.entries(after.kept).flatMap(([path, count]) => {
    const former = before.kept[path] ?? count;
    return count < former
      ? `${path}: ${former} becomes ${count}, so older backups are deleted`
      : [];
  });
}

/**
 * Describes what changes for the backups.
 *
 * @param before unset for a new stack, and for a stack file that this version cannot read.
 * @param room the characters that a list of volumes may take. Default: all that it needs.
 */
export function backupChanges(
  before: Backups | undefined,
  after: Backups | undefined,
  room = Infinity,
): string[] {
  if (after === undefined) return [];
  const made = kinds.filter((kind) => after[kind].places.length > 0);
  if (before === undefined)
    return made.map(
      (kind) => `${titles[kind]} go to ${targetOf(kind, after)}; no earlier place is known`,
    );
  const continued = made.filter((kind) => before[kind].places.length > 0);
  const dropped = before.data.filter((name) => !after.data.includes(name));
  return [
    ...placeLines(before, after),
    ...(dropped.length > 0 ? [`no longer backed up: ${shortList(dropped, room)}`] : []),
    ...(before.cluster !== after.cluster && continued.length > 0
      ? [
          `cluster.name: backups are filed under ${after.cluster} from now on, and those under ${before.cluster} are no longer read`,
        ]
      : []),
    ...continued.flatMap((kind) => fewerLines(before[kind], after[kind])),
  ];
}
