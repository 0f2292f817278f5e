import { type Image, images } from "../../catalogue/images";
import { argoCdVersion } from "../conda";
import type { LabImage, LayerName } from "../images/layers";
import { fullPrograms } from "./programs";

function program(replaces: Image, layer: LayerName, entrypoint: string): LabImage {
  return { replaces, layers: ["base", layer], entrypoint: [entrypoint] };
}

function built(repository: string, name: keyof typeof fullPrograms, entrypoint: string): LabImage {
  return program({ repository, tag: fullPrograms[name].version }, name, entrypoint);
}

const operator = "quay.io/prometheus-operator";

/** The images of `lab up --full`. They replace stand-ins of the same name. */
export const fullImages = {
  alertmanager: built("quay.io/prometheus/alertmanager", "alertmanager", "alertmanager"),
  prometheus: program(
    {
      repository: "quay.io/prometheus/prometheus",
      // The module of Prometheus 3.14 is v0.314.
      tag: fullPrograms.prometheus.version.replace(/^v0\.(\d)0?/, "v$1."),
    },
    "prometheus",
    "prometheus",
  ),
  operator: built(`${operator}/prometheus-operator`, "operator", "operator"),
  reloader: built(
    `${operator}/prometheus-config-reloader`,
    "operator",
    "prometheus-config-reloader",
  ),
  stateMetrics: built(
    "registry.k8s.io/kube-state-metrics/kube-state-metrics",
    "stateMetrics",
    "kube-state-metrics",
  ),
  nodeExporter: built("quay.io/prometheus/node-exporter", "nodeExporter", "node_exporter"),
  blackbox: program(images.blackboxExporter, "blackbox", "blackbox_exporter"),
  metricsServer: built(
    "registry.k8s.io/metrics-server/metrics-server",
    "metricsServer",
    "metrics-server",
  ),
  jaeger: program(images.jaeger, "jaeger", "jaeger"),
  gatus: program(images.gatus, "gatus", "gatus"),
  argoCd: {
    replaces: { repository: "quay.io/argoproj/argocd", tag: `v${argoCdVersion}` },
    layers: ["git", "argoCd"],
    entrypoint: [],
    config: { User: "999" },
  },
  redis: program({ repository: "docker.io/library/redis", tag: "8" }, "redis", "redis-server"),
} satisfies Record<string, LabImage>;
