import type { Dashboard } from "./types";
import { curve, list, row } from "./panels";

/** Availability of the services, and the state of backups. */
export const checksDashboard: Dashboard = {
  uid: "bramble-checks",
  title: "Probes and backups",
  rows: [
    row("Addresses", [
      list("Answers", {
        query: "min by (instance) (probe_success)",
        words: { "0": "NO", "1": "yes" },
        from: { red: 0, green: 1 },
      }),
      list("Answered, of the last month", {
        query: "min by (instance) (avg_over_time(probe_success[30d]))",
        unit: "percentunit",
        from: { red: 0, orange: 0.95, green: 0.99 },
      }),
      curve("Takes", {
        query: "max by (instance) (probe_duration_seconds)",
        unit: "s",
      }),
      list("Its certificate is good for", {
        query: "min by (instance) (probe_ssl_earliest_cert_expiry) - time()",
        unit: "dtdurations",
        from: { red: -1e9, orange: 604800, green: 1209600 },
      }),
    ]),
    row("Backups", [
      list("Newest copy of an etcd snapshot", {
        query: "time() - max by (node) (bramble_snapshot_last_success_timestamp_seconds)",
        unit: "dtdurations",
        from: { green: 0, orange: 43200, red: 86400 },
      }),
      curve("Size of that copy", {
        query: "max by (node) (bramble_snapshot_bytes)",
        unit: "bytes",
      }),
      list("Last success of each job", {
        query: "time() - max by (namespace, cronjob) (kube_cronjob_status_last_successful_time)",
        legend: "{{namespace}}/{{cronjob}}",
        unit: "dtdurations",
      }),
      list("Jobs that failed", {
        query: "sum by (namespace, job_name) (kube_job_status_failed) > 0",
        legend: "{{namespace}}/{{job_name}}",
        from: { green: 0, red: 1 },
      }),
    ]),
    row("Delivery", [
      list("Applications", {
        query: "max by (name, sync_status, health_status) (argocd_app_info)",
        legend: "{{name}}: {{sync_status}}, {{health_status}}",
        width: 24,
      }),
    ]),
  ],
};
