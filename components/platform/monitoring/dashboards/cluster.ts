import type { Dashboard } from "./types";
import { curve, figure, list, curves, row } from "./panels";

/** Nodes, pods, etcd and firing alerts. */
export const clusterDashboard: Dashboard = {
  uid: "bramble-cluster",
  title: "Cluster",
  rows: [
    row("Now", [
      figure("Nodes that answer", {
        query: 'sum(kube_node_status_condition{condition="Ready",status="true"})',
        legend: "ready",
      }),
      figure("Nodes that do not", {
        query:
          'count(kube_node_status_condition{condition="Ready",status="true"} == 0) or vector(0)',
        legend: "not ready",
        from: { green: 0, red: 1 },
      }),
      figure("Pods that are not ready", {
        query:
          'sum(kube_pod_status_ready{condition="false"} * on (namespace, pod) group_left () (kube_pod_status_phase{phase=~"Running|Pending"} == 1)) or vector(0)',
        legend: "not ready",
        from: { green: 0, orange: 1, red: 5 },
      }),
      figure("Restarts in a day", {
        query: "sum(increase(kube_pod_container_status_restarts_total[1d]))",
        legend: "restarts",
        from: { green: 0, orange: 5, red: 20 },
      }),
      figure("etcd members with a leader", {
        query: "sum(etcd_server_has_leader)",
        legend: "members",
      }),
      figure("Memory asked for, of all there is", {
        query:
          'sum(kube_pod_container_resource_requests{resource="memory"}) / sum(kube_node_status_allocatable{resource="memory"})',
        legend: "asked for",
        unit: "percentunit",
        from: { green: 0, orange: 0.8, red: 0.95 },
      }),
      list("Alerts that fire", {
        query:
          'sum by (alertname, severity, namespace, node) (ALERTS{alertstate="firing",severity!="none"})',
        legend: "{{severity}} {{alertname}} {{namespace}} {{node}}",
        width: 24,
      }),
    ]),
    row("Nodes", [
      curve("Processor", {
        query: '1 - avg by (node) (rate(node_cpu_seconds_total{mode="idle"}[$__rate_interval]))',
        unit: "percentunit",
      }),
      curve("Memory", {
        query:
          "1 - max by (node) (node_memory_MemAvailable_bytes) / max by (node) (node_memory_MemTotal_bytes)",
        unit: "percentunit",
      }),
      curves("Network in and out", "Bps", {
        "{{node}} in":
          'sum by (node) (rate(node_network_receive_bytes_total{device!~"lo|veth.*|cni.*|flannel.*"}[$__rate_interval]))',
        "{{node}} out":
          '-sum by (node) (rate(node_network_transmit_bytes_total{device!~"lo|veth.*|cni.*|flannel.*"}[$__rate_interval]))',
      }),
    ]),
    row("Pods", [
      curve("Processor by namespace", {
        query:
          'sum by (namespace) (rate(container_cpu_usage_seconds_total{container!=""}[$__rate_interval]))',
        unit: "cores",
      }),
      curve("Memory by namespace", {
        query: 'sum by (namespace) (container_memory_working_set_bytes{container!=""})',
        unit: "bytes",
      }),
      list("Restarts in an hour", {
        query:
          "sum by (namespace, pod) (increase(kube_pod_container_status_restarts_total[1h])) > 0",
        legend: "{{namespace}}/{{pod}}",
        from: { green: 0, orange: 1, red: 3 },
      }),
    ]),
    row("etcd", [
      curve("Slowest of a hundred writes of its log", {
        query:
          "histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[$__rate_interval])))",
        legend: "{{instance}}",
        unit: "s",
        hint: "Above 10 ms on a quiet cluster the disk is slow; above half a second leaders are lost.",
      }),
      curve("Size of the database", {
        query: "etcd_mvcc_db_total_size_in_bytes",
        legend: "{{instance}}",
        unit: "bytes",
      }),
      curve("Changes of the leader in an hour", {
        query: "increase(etcd_server_leader_changes_seen_total[1h])",
        legend: "{{instance}}",
      }),
    ]),
  ],
};
