import { join } from "node:path";
import { stringify } from "yaml";
import { imageReference, images } from "../../../catalogue/images";
import type { Config } from "../../../config/schema";
import type { AppSpec } from "../../app/spec";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { renderSizeLimit } from "../sizeLimitContainer";

export const tracingNamespace = "tracing";

const jaegerName = "jaeger";

/** Addresses for sending spans and reading traces inside the cluster. */
export const tracingAddresses = {
  /** OTLP over gRPC. */
  otlpGrpc: `http://${jaegerName}.${tracingNamespace}.svc:4317`,
  /** OTLP over HTTP. */
  otlpHttp: `http://${jaegerName}.${tracingNamespace}.svc:4318`,
  /** Jaeger's web interface and the API that Grafana uses. */
  query: `http://${jaegerName}.${tracingNamespace}.svc:16686`,
} as const;

export const jaegerScrape = {
  name: jaegerName,
  namespace: tracingNamespace,
  port: "metrics",
} as const;

export type TracingSettings = Pick<Config["platform"]["tracing"], "retention" | "storage">;

const dataPath = "/data";

/** Converts to hours, because Go durations have no unit for days or weeks. */
function hours(retention: string): string {
  const factor = { h: 1, d: 24, w: 168 }[retention.slice(-1)] ?? 1;
  return `${String(Number(retention.slice(0, -1)) * factor)}h`;
}

/**
 * Jaeger's configuration: an OTLP receiver, Badger storage on a volume, and the query service with
 * its web interface. The format is that of the OpenTelemetry Collector with Jaeger's extensions.
 *
 * @see https://www.jaegertracing.io/docs/latest/deployment/configuration/
 */
export function jaegerConfig({ retention }: TracingSettings) {
  const listen = (port: number) => ({ endpoint: `0.0.0.0:${String(port)}` });
  return {
    service: {
      extensions: ["jaeger_storage", "jaeger_query", "healthcheckv2"],
      pipelines: {
        traces: {
          receivers: ["otlp"],
          processors: ["memory_limiter", "batch"],
          exporters: ["jaeger_storage_exporter"],
        },
      },
      telemetry: {
        metrics: {
          level: "basic",
          readers: [{ pull: { exporter: { prometheus: { host: "0.0.0.0", port: 8888 } } } }],
        },
        logs: { level: "info" },
      },
    },
    extensions: {
      healthcheckv2: { use_v2: true, http: listen(13133) },
      jaeger_query: { storage: { traces: "badger" }, http: listen(16686) },
      jaeger_storage: {
        backends: {
          badger: {
            badger: {
              directories: { keys: `${dataPath}/keys`, values: `${dataPath}/values` },
              ephemeral: false,
              ttl: { spans: hours(retention) },
            },
          },
        },
      },
    },
    receivers: { otlp: { protocols: { grpc: listen(4317), http: listen(4318) } } },
    processors: {
      // Rejects spans, which clients retry, before the process is OOM-killed.
      memory_limiter: { check_interval: "1s", limit_percentage: 80, spike_limit_percentage: 20 },
      batch: {},
    },
    exporters: { jaeger_storage_exporter: { trace_storage: "badger" } },
  };
}

const mount = { name: "data", mountPath: dataPath };

/** The sidecar that keeps Jaeger's volume within a size. It goes on while Jaeger crashes. */
export const traceLimitContainer = (size: string) => ({
  ...renderSizeLimit(join(__dirname, "container", "trace-limit.sh"), mount, size),
  restartPolicy: "Always",
  resources: resources("5m", "8Mi", "32Mi"),
});

/** Jaeger with all its components in one pod. */
export function jaegerService(settings: TracingSettings): AppSpec {
  return {
    name: jaegerName,
    namespace: tracingNamespace,
    component: "trace-store",
    partOf: "tracing",
    description: "Takes traces by OTLP, keeps and shows them",
    image: imageReference(images.jaeger),
    args: ["--config=/etc/jaeger/config.yaml"],
    // GOMEMLIMIT leaves room for Badger's memory-mapped files, which count towards the container's
    // memory. Jaeger does not trace its own requests.
    environment: { GOMEMLIMIT: "256MiB", OTEL_TRACES_SAMPLER: "always_off" },
    user: 10001,
    security: leastPrivilege,
    exclusive: true,
    ports: [
      { name: "query", number: 16686 },
      { name: "otlp-grpc", number: 4317 },
      { name: "otlp-http", number: 4318 },
      { name: jaegerScrape.port, number: 8888 },
      { name: "health", number: 13133 },
    ],
    health: { path: "/status", port: "health" },
    files: { "/etc/jaeger/config.yaml": stringify(jaegerConfig(settings)) },
    volumes: [
      {
        volume: { name: mount.name, persistentVolumeClaim: { claimName: jaegerName } },
        mount: { mountPath: dataPath },
      },
    ],
    // The sidecar has to end Jaeger's process.
    pod: { shareProcessNamespace: true, initContainers: [traceLimitContainer(settings.storage)] },
    claims: [{ name: jaegerName, size: settings.storage, accessMode: "ReadWriteOnce" }],
    requests: { cpu: "20m", memory: "96Mi" },
    limits: { memory: "512Mi" },
  };
}
