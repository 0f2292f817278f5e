import { charts } from "../../../catalogue/charts";
import { flow, of, pods, toIngress, webhook } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";
import type { RouteRow } from "../../../catalogue/routes";

const chart = charts.kubePrometheusStack;
const { namespace } = chart;
const { prometheus, alertmanager, grafana } = pods;
const stateMetrics = of(chart, "kube-state-metrics");
const operatorName = "kube-prometheus-stack-prometheus-operator";
const operator = of(chart, operatorName, "prometheus-operator");
const certificates = of(chart, operatorName, "prometheus-operator-webhook");
const job = "kube-prometheus-stack-crds-upgrade";
// The hook's pods have only the labels that Kubernetes gives to those of every Job.
const definitions = { name: job, namespace, labels: { "batch.kubernetes.io/job-name": job } };
const coreDns = { name: "coredns", namespace: "kube-system", labels: { "k8s-app": "kube-dns" } };

export const monitoring: Part = {
  chart,
  isInstalled: ({ platform }) => platform.monitoring.enabled,
  sectionPath: "platform.monitoring",
  quotas: { [namespace]: quota(50, "16Gi") },
  apiClients: [prometheus, grafana, stateMetrics, operator, certificates, definitions],
  scraped: [
    [alertmanager, 9093, 8080],
    [prometheus, 9090, 8080],
    [grafana, 3000],
    [stateMetrics, 8080],
    [operator, 10250],
  ],
  flows: [
    flow(prometheus, coreDns, [9153], "metrics"),
    // kubelet, node-exporter, etcd, and MetalLB's speaker.
    flow(prometheus, "nodes", [10250, 9100, 2381, 9120], "metrics of the hosts"),
    flow(prometheus, pods.apps, [], "metrics, if the app has some"),
    webhook(operator, 10250),
    toIngress(alertmanager),
    flow(prometheus, alertmanager, [9093], "firing alerts"),
    flow(alertmanager, prometheus, [9090], "whether it runs"),
    flow(alertmanager, alertmanager, [9094, { number: 9094, protocol: "UDP" }], "what was sent"),
    flow(alertmanager, "outside", [], "receivers, wherever they are"),
    flow(grafana, prometheus, [9090], "dashboards"),
    flow(grafana, alertmanager, [9093], "alerts and silences"),
    flow(grafana, pods.loki, [3100], "logs"),
    flow(grafana, pods.jaeger, [16686], "traces"),
  ],
  routes: [
    {
      host: "grafana",
      namespace,
      backend: { service: "kube-prometheus-stack-grafana", port: 80 },
      pods: { labels: grafana.labels, port: 3000 },
      authentication: "own",
      description: "Dashboards and logs",
    },
    gated(prometheus, 9090, "Metrics, rules and targets"),
    gated(alertmanager, 9093, "Firing alerts and silences"),
  ],
};

function gated({ name, labels }: typeof prometheus, port: number, description: string): RouteRow {
  return {
    host: name,
    namespace,
    backend: { service: `kube-prometheus-stack-${name}`, port },
    pods: { labels, port },
    authentication: "gate",
    needsNoCookies: true,
    health: "/-/ready",
    description,
  };
}
