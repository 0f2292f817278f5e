import { images } from "../../catalogue/images";
import type { GoModule } from "../goModules";

const operator = "github.com/prometheus-operator/prometheus-operator";

/** The Go programs of `lab up --full`, as near to the versions that users run as modules go. */
export const fullPrograms = {
  alertmanager: {
    path: "github.com/prometheus/alertmanager",
    // renovate: datasource=go depName=github.com/prometheus/alertmanager
    version: "v0.34.0",
    programs: ["amtool", "alertmanager"],
    standsIn: "ui/app/dist/index.html",
  },
  prometheus: {
    path: "github.com/prometheus/prometheus",
    // renovate: datasource=go depName=github.com/prometheus/prometheus
    version: "v0.314.0",
    programs: ["promtool", "prometheus"],
    tags: "remove_all_sd,enable_kubernetes_sd",
  },
  operator: {
    path: operator,
    // renovate: datasource=go depName=github.com/prometheus-operator/prometheus-operator
    version: "v0.93.0",
    programs: ["operator", "prometheus-config-reloader"],
    nested: [`${operator}/pkg/apis/monitoring`, `${operator}/pkg/client`],
  },
  stateMetrics: {
    path: "k8s.io/kube-state-metrics/v2",
    // renovate: datasource=go depName=k8s.io/kube-state-metrics/v2
    version: "v2.20.0",
    programs: ["kube-state-metrics"],
    isProgram: true,
  },
  nodeExporter: {
    path: "github.com/prometheus/node_exporter",
    // renovate: datasource=go depName=github.com/prometheus/node_exporter
    version: "v1.12.1",
    programs: ["node_exporter"],
    isProgram: true,
  },
  blackbox: {
    path: "github.com/prometheus/blackbox_exporter",
    version: images.blackboxExporter.tag,
    programs: ["blackbox_exporter"],
    isProgram: true,
  },
  metricsServer: {
    path: "sigs.k8s.io/metrics-server",
    // renovate: datasource=go depName=sigs.k8s.io/metrics-server
    version: "v0.8.1",
    programs: ["metrics-server"],
  },
  gatus: {
    path: "github.com/TwiN/gatus/v5",
    version: images.gatus.tag,
    programs: ["gatus"],
    isProgram: true,
  },
  // Jaeger 2.12. Its module has the numbers of Jaeger 1.
  jaeger: { path: "github.com/jaegertracing/jaeger", version: "v1.75.0", programs: ["jaeger"] },
} as const satisfies Record<string, GoModule>;
