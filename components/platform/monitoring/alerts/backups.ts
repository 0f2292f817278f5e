import type { AlertRow } from "./types";

/** Maximum age in hours of the newest copies. Unset if there are none. */
export interface BackupAges {
  readonly snapshots?: number | undefined;
  readonly apps?: number | undefined;
}

/** What a thing without any copy is measured by: the time since it exists. */
const ages = {
  snapshots:
    'label_replace(time() - (max(bramble_snapshot_last_success_timestamp_seconds) or min(kube_node_created)), "what", "the cluster (etcd)", "", "")',
  apps: 'label_join(time() - max by (namespace, cronjob) (kube_cronjob_status_last_successful_time{cronjob=~"backup-.*"} or kube_cronjob_created{cronjob=~"backup-.*"}), "what", "/", "namespace", "cronjob")',
} as const;

/** The alert for everything that has a backup. */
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
  ];
}
