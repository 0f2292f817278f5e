import type { AlertCase } from "./types";

const alert = "BrambleBackupTooOld";
const day = 24 * 6;
const copied = "bramble_snapshot_last_success_timestamp_seconds";
const job = '{namespace="media",cronjob="backup-radarr"}';

const run = 'namespace="media",job_name="backup-radarr-1"';
const failedRun = {
  [`kube_cronjob_created${job}`]: "0x5",
  [`kube_job_owner{${run},owner_name="backup-radarr"}`]: "1x5",
  [`kube_job_status_start_time{${run}}`]: "20x5",
  [`kube_job_failed{${run},condition="true"}`]: "1x5",
};

const ledger = 'namespace="restorer",configmap="ledger"';
const held = `kube_configmap_annotations{${ledger},annotation_bramble_dev_held_apps="apps/notes"}`;

/** Copies of the cluster's state, and of volumes and databases. */
export const backupsCases: readonly AlertCase[] = [
  {
    alert: "BrambleAppStaysStopped",
    when: "the restorer holds an app",
    series: { [held]: "1x10" },
    at: "6m",
    fires: {
      labels: { apps: "apps/notes" },
      says: "apps/notes: bramble doctor says why, and how to end it.",
    },
  },
  {
    alert: "BrambleAppStaysStopped",
    when: "a restore succeeds at its next try",
    series: { [held]: "1x3 stale" },
    at: "3m",
  },
  {
    alert: "BrambleAppStaysStopped",
    when: "an update keeps an app stopped for an hour",
    series: {
      [`kube_configmap_annotations{${ledger}}`]: "1x60",
      'kube_deployment_spec_replicas{namespace="apps",deployment="notes"}': "0x60",
    },
    at: "1h",
  },
  {
    alert: "BrambleBackupFailed",
    when: "the first run has failed",
    series: failedRun,
    at: "1m",
    fires: {
      labels: { namespace: "media", cronjob: "backup-radarr" },
      says: "media/backup-radarr has not succeeded since.",
    },
  },
  {
    alert: "BrambleBackupFailed",
    when: "a later one has succeeded",
    series: { ...failedRun, [`kube_cronjob_status_last_successful_time${job}`]: "50x5" },
    at: "1m",
  },
  {
    alert,
    when: "the newest copy of any server is older than a day",
    every: "10m",
    series: {
      [`${copied}{node="pi-1"}`]: `0x${String(2 * day)}`,
      [`${copied}{node="pi-2"}`]: `0x${String(2 * day)}`,
    },
    at: "30h",
    fires: {
      labels: { what: "the cluster (etcd)" },
      says: "the cluster (etcd): the newest is from 1d 6h 0m 0s ago.",
    },
  },
  {
    alert,
    when: "one server still makes them",
    every: "10m",
    series: {
      [`${copied}{node="pi-1"}`]: `0x${String(2 * day)}`,
      [`${copied}{node="pi-2"}`]: `0+600x${String(2 * day)}`,
    },
    at: "30h",
  },
  {
    alert,
    when: "no server has ever made one",
    every: "10m",
    series: { 'kube_node_created{node="pi-1"}': `0x${String(2 * day)}` },
    at: "30h",
    fires: {
      labels: { what: "the cluster (etcd)" },
      says: "the cluster (etcd): the newest is from 1d 6h 0m 0s ago.",
    },
  },
  {
    alert,
    when: "the last copy of an app is three days old",
    every: "1h",
    series: {
      [`kube_cronjob_status_last_successful_time${job}`]: "0x96",
      [`kube_cronjob_created${job}`]: "0x96",
    },
    at: "72h",
    fires: {
      labels: { namespace: "media", cronjob: "backup-radarr", what: "media/backup-radarr" },
      says: "media/backup-radarr: the newest is from 3d 0h 0m 0s ago.",
    },
  },
  {
    alert,
    when: "an app is new, and its job has not run",
    every: "1h",
    series: { [`kube_cronjob_created${job}`]: "0x96" },
    at: "24h",
  },
];
