// What Bramble assumes of its charts besides its own lists, texts and Secrets, which need no row
// here. Most of it is a default of the pinned chart.
import { shippedSources } from "../../config/sections/grafana";
import { type ChartName, chartNames, type ChartRow, charts } from "../../catalogue/charts";
import type { Values } from "../../config/values/mergeValues";
import type { Assumption } from "../helm/valueWarnings";

const unset = "";

const renaming =
  "changes the names by which Bramble's routes, network policies and alerts find the chart's objects: remove the key";

const names = (values: Values): Assumption => ({ values, message: renaming, allowsBlank: true });

const ports = (values: Values): Assumption => ({
  values,
  message: "Bramble's routes and network policies name the port $value: remove the key",
});

const losing = (what: string, values: Values, fix = "remove the key"): Assumption => ({
  values,
  message: `with this value, ${what}: ${fix}`,
});

/** The names in the labels of a chart's pods. */
const labelNames = ({ chart, namespace }: Pick<ChartRow, "chart" | "namespace">) => ({
  nameOverride: chart,
  namespaceOverride: namespace,
});

/** The same, and the name with which those of its Services begin. */
const serviceNames = (row: ChartRow) => ({ ...labelNames(row), fullnameOverride: row.chart });

const { namespace } = charts.kubePrometheusStack;

const selectors = ["podMonitor", "rule", "scrapeConfig", "serviceMonitor"].flatMap((kind) => [
  `${kind}Selector`,
  `${kind}NamespaceSelector`,
]);

const monitoring = [
  names({
    ...serviceNames(charts.kubePrometheusStack),
    grafana: {
      ...labelNames({ chart: "grafana", namespace }),
      fullnameOverride: "kube-prometheus-stack-grafana",
    },
    "kube-state-metrics": labelNames({ chart: "kube-state-metrics", namespace }),
  }),
  ports({
    alertmanager: { service: { port: 9093, targetPort: 9093 } },
    prometheus: { service: { port: 9090, targetPort: 9090 } },
    prometheusOperator: { tls: { internalPort: 10250 } },
    grafana: {
      service: { port: 80, targetPort: 3000 },
      "grafana.ini": { server: { http_port: 3000 } },
    },
    "kube-state-metrics": { service: { port: 8080 } },
    "prometheus-node-exporter": { service: { port: 9100, targetPort: 9100 } },
  }),
  losing("Prometheus can miss the monitors and rules of Bramble and of your apps", {
    prometheus: { prometheusSpec: Object.fromEntries(selectors.map((key) => [key, unset])) },
  }),
  losing(
    "Prometheus loses Bramble's scrape jobs",
    { prometheus: { prometheusSpec: { additionalScrapeConfigsSecret: { enabled: false } } } },
    "list your jobs in additionalScrapeConfigs instead",
  ),
  losing("Grafana does not find Bramble's dashboards", {
    grafana: {
      sidecar: { dashboards: { enabled: true, label: "grafana_dashboard", labelValue: "1" } },
    },
  }),
  losing("Grafana or Bramble's dashboards do not find Bramble's data sources", {
    grafana: {
      sidecar: {
        datasources: {
          enabled: true,
          defaultDatasourceEnabled: true,
          uid: shippedSources.prometheus.uid,
        },
      },
    },
  }),
  losing("Grafana does not use the password that `bramble secrets show` prints", {
    grafana: { admin: { userKey: "admin-user", passwordKey: "admin-password" } },
  }),
  {
    values: { grafana: { adminPassword: unset } },
    message:
      "has no effect, because Grafana reads Bramble's Secret: remove the key, and see `bramble secrets show`",
  },
  {
    values: { alertmanager: { config: unset, stringConfig: unset, templateFiles: unset } },
    message:
      "has no effect while Alertmanager reads Bramble's configuration: remove the key, and use platform.monitoring.receivers",
  },
  {
    values: { additionalPrometheusRules: unset },
    message:
      "has no effect, because the chart ignores it beside Bramble's rules: use platform.monitoring.alerts, or a key of your own in additionalPrometheusRulesMap",
  },
];

const assumptions: Readonly<Record<ChartName, readonly Assumption[]>> = {
  traefik: [
    names(labelNames(charts.traefik)),
    ports({
      ports: {
        traefik: { port: 8080 },
        web: { port: 8000, exposedPort: 80 },
        websecure: { port: 8443, exposedPort: 443 },
        metrics: { port: 9100 },
      },
    }),
    losing("Traefik ignores Bramble's routes", {
      providers: { kubernetesCRD: { enabled: true, namespaces: unset, labelSelector: unset } },
    }),
  ],
  metallb: [
    names({ nameOverride: charts.metallb.chart }),
    ports({ prometheus: { metricsPort: 9120 } }),
  ],
  certManager: [
    names({ nameOverride: charts.certManager.chart, namespace: charts.certManager.namespace }),
    ports({ webhook: { securePort: 10250 } }),
    losing("cert-manager's CRDs can be deleted, and all certificates with them", {
      crds: { enabled: true, keep: true },
    }),
  ],
  kubePrometheusStack: monitoring,
  loki: [
    names(serviceNames(charts.loki)),
    ports({ loki: { server: { http_listen_port: 3100 } } }),
    losing("Alloy and Grafana cannot use Loki", {
      deploymentMode: "Monolithic",
      loki: { auth_enabled: false },
    }),
    losing("Loki never deletes old logs", { loki: { compactor: { retention_enabled: true } } }),
    losing(
      "Loki loses Bramble's retention, limits and storage settings",
      { loki: { config: unset } },
      "put your changes into loki.structuredConfig instead",
    ),
  ],
  alloy: [
    names(labelNames(charts.alloy)),
    ports({ alloy: { listenPort: 12345 } }),
    losing("Alloy does not send the pods' logs as Bramble has set it up", {
      alloy: { configMap: { create: true }, mounts: { varlog: true } },
    }),
  ],
  argoCd: [
    names({ fullnameOverride: "argocd", namespaceOverride: charts.argoCd.namespace }),
    { values: { nameOverride: "argocd" }, message: renaming },
    ports({
      controller: { containerPorts: { metrics: 8082 } },
      server: {
        containerPorts: { server: 8080, metrics: 8083 },
        service: { servicePortHttp: 80 },
      },
      repoServer: { containerPorts: { server: 8081, metrics: 8084 } },
      applicationSet: { containerPorts: { metrics: 8080 } },
      notifications: { containerPorts: { metrics: 9001 } },
      redis: { containerPorts: { redis: 6379 } },
      dex: { containerPorts: { http: 5556, grpc: 5557 } },
    }),
    losing("Argo CD redirects Traefik's requests without end", {
      configs: { params: { "server.insecure": true } },
    }),
    losing("Argo CD loses Bramble's settings", {
      configs: { cm: { create: true }, params: { create: true }, rbac: { create: true } },
    }),
  ],
  csiDriverNfs: [names({ driver: { name: "nfs.csi.k8s.io" } })],
  cloudNativePg: [names(labelNames(charts.cloudNativePg)), ports({ webhook: { port: 9443 } })],
  valkey: [
    names(serviceNames(charts.valkey)),
    ports({ service: { port: 6379 } }),
    losing("the apps' password does not fit", { auth: { enabled: true } }),
    losing("Valkey's data can be lost, or is not backed up", {
      persistence: { enabled: true, keepOnUninstall: true, existingClaim: unset },
    }),
  ],
  hydra: [
    names(serviceNames(charts.hydra)),
    ports({
      service: { public: { port: 4444 }, admin: { port: 4445 } },
      hydra: { config: { serve: { public: { port: 4444 }, admin: { port: 4445 } } } },
    }),
  ],
  oathkeeper: [
    names(serviceNames(charts.oathkeeper)),
    ports({
      service: { proxy: { port: 4455 }, api: { port: 4456 } },
      oathkeeper: {
        config: {
          serve: { proxy: { port: 4455 }, api: { port: 4456 }, prometheus: { port: 9000 } },
        },
      },
    }),
    losing("Oathkeeper ignores services.oathkeeper.rules", {
      oathkeeper: { managedAccessRules: true },
    }),
  ],
};

/** What Bramble assumes of a chart of the catalogue. */
export const assumptionsOf = (chart: ChartRow): readonly Assumption[] =>
  chartNames.flatMap((name) => (charts[name] === chart ? assumptions[name] : []));
