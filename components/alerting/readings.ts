import { backupWarning, hasAppBackups } from "../../config/derived";
import { valueAt } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import { backupAges } from "./settings";
import { type AppBackupSettings, appsOf, backupJobName } from "../backup/settings";
import { backupHeading, type Reading } from "../ops/statusPage";
import {
  type BackupQueries,
  cronJobQueries,
  namespaceQueries,
  snapshotQueries,
} from "../platform/monitoring/alerts/backups";
import { backupsByNamespace } from "../workloads/backups";
import { stackWorkloads } from "../workloads/workloads";

/** A query for the text of the first case that has a result. `$1` stands for that result. */
function firstOf(cases: readonly (readonly [query: string | undefined, text: string])[]): string {
  return [...cases, ["vector(0)", "unknown"]]
    .flatMap(([query, text]) =>
      query === undefined
        ? []
        : `label_replace(count_values("value", ${query}), "state", "${text}", "value", "(.*)")`,
    )
    .join(" or on () ");
}

function backup(what: string, queries: BackupQueries, limitHours: number): Reading {
  const { succeededAt, exists, hasFailed, needsNone } = queries;
  const age = `(time() - ${succeededAt})`;
  // The clock of the host that noted the success may be ahead.
  const hours = (seconds: string) => `floor(clamp_min(${seconds}, 0) / 3600)`;
  const query = firstOf([
    [hasFailed && `${hours(age)} and on () (${hasFailed})`, "failed, newest $1 h old"],
    [hasFailed, "failed, no backup yet"],
    [hours(`${age} > ${String(limitHours * 3600)}`), "too old: $1 h"],
    [hours(age), "good, $1 h old"],
    [exists, "no backup yet"],
    [needsNone, "good, no volume"],
  ]);
  return { name: `backup of ${what}`, group: backupHeading, query };
}

/** The apps whose data it is, and which data if that has a name of its own. */
function titleOf(data: AppBackupSettings["backedUp"][number]): string {
  const apps = appsOf(data).join(", ");
  if ("server" in data) return `${apps} (database ${data.name})`;
  return data.name === apps ? apps : `${apps} (volume ${data.name})`;
}

function backups(config: Config): Reading[] {
  const { snapshots, apps } = backupAges(config);
  const ofCluster =
    snapshots === undefined ? [] : [backup("the cluster (etcd)", snapshotQueries, snapshots)];
  if (apps === undefined) return ofCluster;
  const ofApps = backupsByNamespace(config).flatMap(({ settings }) => {
    const { namespace, backedUp, charts = [] } = settings;
    const names = charts.flatMap(({ name, volume }) => (volume ? name : [])).join(", ");
    return [
      ...backedUp.map((data) =>
        backup(titleOf(data), cronJobQueries(namespace, backupJobName(data.name)), apps),
      ),
      ...(names ? [backup(`${names} (all volumes)`, namespaceQueries(namespace), apps)] : []),
    ];
  });
  return [...ofApps, ...ofCluster];
}

function target(name: string): Reading {
  const up = `min(up{job="${name}"})`;
  const query = firstOf([
    [`${up} == 1`, "good"],
    [up, "down"],
  ]);
  return { name, group: "Targets", query };
}

const hasPrometheus = ({ platform: { monitoring } }: Config): boolean =>
  monitoring.enabled && valueAt(monitoring.values, ["prometheus", "enabled"]) !== false;

/** The stack's backups and targets. Empty if there is no Prometheus to ask. */
export function readings(config: Config): Reading[] {
  if (!hasPrometheus(config)) return [];
  return [...backups(config), ...Object.keys(config.platform.monitoring.targets).map(target)];
}

/** What the cards cannot say about the backups, so that a page without red ones does not mislead. */
export function backupNote(config: Config): string | undefined {
  // A relative path: an input must be the same on every machine, and the path of the installed
  // package is not.
  const warning = backupWarning(config, "docs/runbooks/backup.md");
  const hasData = stackWorkloads(config).some(
    ({ backedUp, chart }) => backedUp.length > 0 || chart?.volume,
  );
  const notes = [
    warning,
    hasData && !hasAppBackups(config) && "the apps' data is not backed up",
    !hasPrometheus(config) &&
      backups(config).length > 0 &&
      "without monitoring, this page cannot show the backups: run bramble doctor",
  ].filter((note) => typeof note === "string");
  return notes.length > 0 ? notes.join("; ") : undefined;
}
