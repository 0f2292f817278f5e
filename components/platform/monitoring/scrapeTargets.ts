import { type ChartRow, charts, releaseName } from "../../../catalogue/charts";

/** Pods in a namespace that serve metrics on a named port. */
export interface ScrapedService {
  readonly name: string;
  readonly namespace: string;
  readonly port: string;
}

/** Drops the series whose name, followed by the values of the given labels, matches. */
function drop(regex: string, ...labels: string[]) {
  return { action: "drop", sourceLabels: ["__name__", ...labels], regex };
}

/** The chart's default relabelings, repeated here because a custom list replaces them. */
const chartDefaults = {
  kubelet: drop(
    "(csi_operations|storage_operation_duration)_seconds_bucket;(0.25|2.5|15|25|120|600)(\\.0)?",
    "le",
  ),
  apiServer: drop(
    "(etcd_request|apiserver_request_slo|apiserver_request_sli|apiserver_request)_duration_seconds_bucket;(0\\.15|0\\.2|0\\.3|0\\.35|0\\.4|0\\.45|0\\.6|0\\.7|0\\.8|0\\.9|1\\.25|1\\.5|1\\.75|2|3|3\\.5|4|4\\.5|6|7|8|9|15|20|40|45|50)(\\.0)?",
    "le",
  ),
};

/**
 * Drops duplicate metrics. A k3s server is a single process, so each of its endpoints returns the
 * metrics of all its components. Otherwise every series of the API server, etcd and the scheduler
 * would be stored twice, tens of thousands per server.
 *
 * @see https://github.com/k3s-io/k3s/issues/12917
 */
const duplicates = {
  kubelet: drop(
    "(aggregator|apiextensions|apiserver|attachdetach|authentication|authorization|cronjob|endpoint_slice|etcd|job_controller|k3s|kubernetes_feature|loadbalancer|node_authorizer|node_collector|node_ipam|pod_gc|pod_scheduling|pv_collector|replicaset|root_ca|scheduler|service_controller|taint_eviction|ttl_after|watch_cache|workqueue)_.+",
  ),
  apiServer: drop(
    "(attachdetach|container|cronjob|csi|endpoint_slice|job_controller|k3s|kubelet|kubeproxy|loadbalancer|node_collector|node_ipam|pod_gc|prober|pv_collector|replicaset|root_ca|scheduler|service_controller|storage_operation|taint_eviction|ttl_after|volume_manager)_.+|etcd_(debugging|disk|mvcc|network|server|snap|grpc)_.+",
  ),
} as const;

/** API server metrics that no rule or dashboard of the chart uses, mostly large histograms. */
const unusedMetrics = drop(
  "apiserver_(request_duration_seconds|request_body_size_bytes|response_sizes|watch_events_sizes|watch_list_duration_seconds|watch_cache_.+|storage_list_duration_seconds|admission_.+|flowcontrol_.+|cel_.+)_bucket|etcd_request_duration_seconds_bucket|workqueue_work_duration_seconds_bucket|kubernetes_feature_enabled",
);

/**
 * Scrape settings for the kubelet, including cAdvisor, and for the API server.
 *
 * @param lacksPrometheus whether the user's values turn Prometheus off. The chart then has no token
 *   for these targets, and fails unless their `authorization` is turned off or is the user's.
 */
export function controlPlaneTargets(lacksPrometheus = false) {
  const token = lacksPrometheus && { authorization: false };
  return {
    kubelet: {
      serviceMonitor: {
        ...token,
        interval: "60s",
        // The default is 10 seconds, and cAdvisor returns more series than any other target.
        cAdvisorInterval: "60s",
        metricRelabelings: [chartDefaults.kubelet, duplicates.kubelet],
      },
    },
    kubeApiServer: {
      serviceMonitor: {
        ...token,
        metricRelabelings: [chartDefaults.apiServer, duplicates.apiServer, unusedMetrics],
      },
    },
  };
}

/**
 * Prometheus shows the control plane the token of its pod, which the kubelet renews. By default the
 * chart would put a token that never expires into a Secret, which Grafana's sidecars may read.
 */
export const tokenOfThePod = {
  controlPlaneScrapeClass: { enabled: true },
  serviceAccount: { createTokenSecret: false },
} as const;

/**
 * PodMonitors for every release and service with a metrics port. They are part of the release that
 * installs their CRDs, so that no other release has to wait for it.
 */
export function podMonitors(rows: readonly ChartRow[], services: readonly ScrapedService[]) {
  const releases = rows.flatMap((row) =>
    row.metricsPort === undefined
      ? []
      : [{ name: releaseName(row), namespace: row.namespace, port: row.metricsPort }],
  );
  return [...releases, ...services].map(({ name, namespace, port }) => ({
    name,
    namespaceSelector: { matchNames: [namespace] },
    selector: {},
    // Keep the `namespace` label that Argo CD and cert-manager set: it names the namespace of the
    // object, not that of the pod.
    podMetricsEndpoints: [{ port, honorLabels: true }],
  }));
}

/**
 * Scrape configuration for MetalLB. Its metrics need a token and use a self-signed certificate,
 * which only a scrape configuration supports.
 *
 * @see https://metallb.io/prometheus-metrics/
 */
function metallbScrape() {
  const keep = (sourceLabels: readonly string[], regex: string) => ({
    action: "keep",
    source_labels: sourceLabels,
    regex,
  });
  const copy = (from: string, to: string) => ({
    action: "replace",
    source_labels: [from],
    target_label: to,
  });
  return {
    job_name: "metallb",
    scheme: "https",
    authorization: { credentials_file: "/var/run/secrets/kubernetes.io/serviceaccount/token" },
    tls_config: { insecure_skip_verify: true },
    kubernetes_sd_configs: [{ role: "pod", namespaces: { names: [charts.metallb.namespace] } }],
    relabel_configs: [
      keep(["__meta_kubernetes_pod_container_port_name"], "metricshttps"),
      copy("__meta_kubernetes_namespace", "namespace"),
      copy("__meta_kubernetes_pod_name", "pod"),
      copy("__meta_kubernetes_pod_node_name", "node"),
    ],
  };
}

/** Scrape configurations for targets that the operator's custom resources do not support. */
export function extraScrapes(rows: readonly ChartRow[]) {
  return rows.some(({ chart }) => chart === charts.metallb.chart) ? [metallbScrape()] : [];
}
