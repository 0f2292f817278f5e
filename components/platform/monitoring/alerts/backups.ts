import type { AlertRow } from "./types";

/**
 * Maximum age in hours of the newest backup of each kind. Unset if the stack has none of that kind.
 */
export interface BackupAges {
  readonly snapshots?: number | undefined;
  readonly apps?: number | undefined;
}

const anyBackup = '=~"backup-.*"';

/** When a backup CronJob last succeeded, and when it was made. */
const succeededAt = (labels: string) => `kube_cronjob_status_last_successful_time{${labels}}`;
const createdAt = (labels: string) => `kube_cronjob_created{${labels}}`;

const savedAt = (labels = `cronjob${anyBackup}`) =>
  `max by (namespace, cronjob) (${succeededAt(labels)} or ${createdAt(labels)})`;

const snapshotAt = "max(bramble_snapshot_last_success_timestamp_seconds)";
const clusterAt = "min(kube_node_created)";

/**
 * Age of the newest backup. Before the first backup, the age of the cluster or the CronJob counts.
 */
const ages = {
  snapshots: `label_replace(time() - (${snapshotAt} or ${clusterAt}), "what", "the cluster (etcd)", "", "")`,
  apps: `label_join(time() - ${savedAt()}, "what", "/", "namespace", "cronjob")`,
} as const;

/** Start time of the last failed run of each backup CronJob. */
const failedAt = (labels = `owner_name${anyBackup}`) =>
  `max by (namespace, cronjob) (label_join(kube_job_owner{${labels}}, "cronjob", "", "owner_name") * on (instance, namespace, job_name) group_left () (kube_job_status_start_time and on (namespace, job_name) kube_job_failed{condition="true"} == 1))`;

const failed: AlertRow = {
  name: "BrambleBackupFailed",
  expression: `${failedAt()} >= ${savedAt()}`,
  severity: "warning",
  summary: "A backup has failed.",
  description: "{{ $labels.namespace }}/{{ $labels.cronjob }} has not succeeded since.",
};

/** What the alerts know of one backup, as queries that have at most one result. */
export interface BackupQueries {
  /** The time of its last success. */
  readonly succeededAt: string;
  /** Has a result if the backup is set up, even before its first run. */
  readonly exists: string;
  /** Has a result while BrambleBackupFailed fires for it. Unset: only its age tells. */
  readonly hasFailed?: string;
  /** Has a result if backups are set up, and so only a volume is lacking when `exists` has none. */
  readonly needsNone?: string;
}

export const snapshotQueries: BackupQueries = { succeededAt: snapshotAt, exists: clusterAt };

export function cronJobQueries(namespace: string, name: string): BackupQueries {
  const labels = (nameLabel: string) => `namespace="${namespace}",${nameLabel}="${name}"`;
  return {
    succeededAt: `max(${succeededAt(labels("cronjob"))})`,
    exists: `max(${createdAt(labels("cronjob"))})`,
    hasFailed: `${failedAt(labels("owner_name"))} >= ${savedAt(labels("cronjob"))}`,
  };
}

/** The worst of the backups in a namespace. */
export function namespaceQueries(namespace: string): BackupQueries {
  const labels = (nameLabel: string) => `namespace="${namespace}",${nameLabel}${anyBackup}`;
  return {
    succeededAt: `min(${succeededAt(labels("cronjob"))})`,
    exists: `max(${createdAt(labels("cronjob"))})`,
    hasFailed: `max(${failedAt(labels("owner_name"))} >= ${savedAt(labels("cronjob"))})`,
    needsNone: `max(${createdAt(`namespace="${namespace}"`)})`,
  };
}

/** The restorer sets this annotation on its ledger; see backup/restorer/held.ts. */
export const heldAnnotation = "bramble.dev/held-apps";

/** The label under which kube-state-metrics exports it. */
const heldLabel = `annotation_${heldAnnotation.replaceAll(/\W/g, "_")}`;

const staysStopped: AlertRow = {
  name: "BrambleAppStaysStopped",
  expression: `max by (apps) (label_join(kube_configmap_annotations{${heldLabel}!=""}, "apps", "", "${heldLabel}"))`,
  // The restorer repeats a failed restore after a minute, which may end the problem.
  holds: "5m",
  severity: "critical",
  summary: "Bramble keeps an app stopped to protect its data.",
  description: "{{ $labels.apps }}: bramble doctor says why, and how to end it.",
};

/** The alerts for everything that has a backup. */
export function backupAlerts({ snapshots, apps }: BackupAges = {}): readonly AlertRow[] {
  const tooOld = [
    ...(snapshots === undefined ? [] : [`${ages.snapshots} > ${String(snapshots * 3600)}`]),
    ...(apps === undefined ? [] : [`${ages.apps} > ${String(apps * 3600)}`]),
  ];
  if (tooOld.length === 0) return [];
  return [
    {
      name: "BrambleBackupTooOld",
      expression: tooOld.join(" or "),
      holds: "10m",
      severity: "critical",
      summary: "Something has no fresh backup.",
      description: "{{ $labels.what }}: the newest is from {{ $value | humanizeDuration }} ago.",
    },
    ...(apps === undefined ? [] : [failed, staysStopped]),
  ];
}
