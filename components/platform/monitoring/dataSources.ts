import { stringify } from "yaml";
import { charts } from "../../../catalogue/charts";
import { type Problem, valueAt, when } from "../../../config/problems/problems";
import { shippedSources } from "../../../config/sections/grafana";
import { addedEntries, isList } from "../../helm/joinValues";
import type { Values } from "../../../config/values/mergeValues";
import { valueWarnings } from "../../helm/valueWarnings";
import { labelsOf } from "../../shared/metadata";

/** URLs of Grafana's data sources for logs and traces. The chart configures Prometheus itself. */
export interface SignalAddresses {
  readonly lokiUrl?: string | undefined;
  /** Base URL of Jaeger's query service. */
  readonly tracesUrl?: string | undefined;
}

/** Matches a trace ID in a log line: `traceID=…`, `"trace_id":"…"` and similar. */
const traceIdInLine = '[Tt]race_?[Ii][Dd]["=: ]+([0-9a-f]{16,32})';

const loki = { ...shippedSources.loki, access: "proxy" };

const jaeger = { ...shippedSources.jaeger, access: "proxy" };

/**
 * Links a log line with a trace ID to the trace. `$$` escapes a `$` from Grafana's variable
 * expansion.
 */
const lineToTrace = {
  name: "TraceID",
  matcherRegex: traceIdInLine,
  url: "$${__value.raw}",
  urlDisplayLabel: "Trace",
  datasourceUid: jaeger.uid,
};

/**
 * Links a span to its app's logs from around that time, and to the CPU usage of its pods. The app
 * name is in `service.name` for spans, in `app` for logs and in `container` for kubelet metrics.
 */
const spanToLogs = {
  datasourceUid: loki.uid,
  spanStartTimeShift: "-5m",
  spanEndTimeShift: "5m",
  filterByTraceID: true,
  tags: [{ key: "service.name", value: "app" }],
};

const spanToMetrics = {
  datasourceUid: shippedSources.prometheus.uid,
  spanStartTimeShift: "-30m",
  spanEndTimeShift: "30m",
  tags: [{ key: "service.name", value: "container" }],
  queries: [
    {
      name: "Processor time",
      query: "sum(rate(container_cpu_usage_seconds_total{$$__tags}[5m])) by (pod)",
    },
    {
      name: "Memory",
      query: "sum(container_memory_working_set_bytes{$$__tags}) by (pod)",
    },
  ],
};

/**
 * Grafana's data sources for logs and traces, linked to each other if both are installed.
 *
 * @see https://grafana.com/docs/grafana/latest/datasources/jaeger/
 */
export function dataSources({ lokiUrl, tracesUrl }: SignalAddresses) {
  const derivedFields = tracesUrl === undefined ? [] : [lineToTrace];
  const links = {
    nodeGraph: { enabled: true },
    tracesToMetrics: spanToMetrics,
    ...(lokiUrl === undefined ? {} : { tracesToLogsV2: spanToLogs }),
  };
  return [
    ...(lokiUrl === undefined ? [] : [{ ...loki, url: lokiUrl, jsonData: { derivedFields } }]),
    ...(tracesUrl === undefined ? [] : [{ ...jaeger, url: tracesUrl, jsonData: links }]),
  ];
}

/**
 * The ConfigMap from which Grafana's sidecar reads Bramble's data sources. It leaves out those that
 * the user's `additionalDataSources` replace, because Grafana refuses two with one UID. It is
 * undefined if none is left.
 *
 * @param values the user's values of kube-prometheus-stack.
 */
export function dataSourcesConfigMap(addresses: SignalAddresses, values: Values = {}) {
  const own = valueAt(values, ["grafana", "additionalDataSources"]);
  const all = dataSources(addresses);
  const datasources = own === undefined ? all : addedEntries(all, isList(own) ? own : []);
  if (datasources.length === 0) return undefined;
  // The chart's own ConfigMap follows a changed label too.
  const ofSidecar = (key: string, usual: string) => {
    const given = valueAt(values, ["grafana", "sidecar", "datasources", key]);
    return typeof given === "string" || typeof given === "number" ? String(given) : usual;
  };
  const name = "bramble-data-sources";
  return {
    metadata: {
      name,
      namespace: charts.kubePrometheusStack.namespace,
      labels: {
        [ofSidecar("label", "grafana_datasource")]: ofSidecar("labelValue", "1"),
        ...labelsOf(name, "data-sources", "platform"),
      },
    },
    // Grafana reads the files in the order of their names. This one comes after the chart's
    // `datasource.yaml`, which may delete data sources, and before a user's `datasources.yaml`.
    data: { "datasource_bramble.yaml": stringify({ apiVersion: 1, prune: true, datasources }) },
  };
}

/** Grafana allows one default data source in an organization, and knows data sources by name. */
function prometheusClashes(own: readonly unknown[], values: Values): Problem[] {
  const ofChart = (key: string) => valueAt(values, ["grafana", "sidecar", "datasources", key]);
  if (ofChart("defaultDatasourceEnabled") === false) return [];
  return own.flatMap((source, index) => {
    if ((valueAt(source, ["orgId"]) ?? 1) !== 1) return [];
    const path = `platform.monitoring.values.grafana.additionalDataSources[${String(index)}]`;
    return [
      ...when(
        valueAt(source, ["isDefault"]) === true && ofChart("isDefaultDatasource") !== false,
        `${path}.isDefault`,
        "Bramble's Prometheus is the default too, and with two defaults Grafana loads no data source: remove the key, or set grafana.sidecar.datasources.isDefaultDatasource: false",
      ),
      ...when(
        valueAt(source, ["name"]) === (ofChart("name") ?? shippedSources.prometheus.name),
        `${path}.name`,
        "replaces the data source that Bramble's dashboards read: choose another name",
      ),
    ];
  });
}

/** Warns if the user's `additionalDataSources` replace or remove one of Bramble's. */
export function dataSourceWarnings(addresses: SignalAddresses, values: Values = {}): Problem[] {
  const section = { path: "platform.monitoring.values", assumptions: [] };
  const own = valueAt(values, ["grafana", "additionalDataSources"]);
  if (own === undefined || valueAt(values, ["grafana", "enabled"]) === false) return [];
  const inValues = (additionalDataSources: unknown) => ({ grafana: { additionalDataSources } });
  return [
    ...valueWarnings(inValues(dataSources(addresses)), inValues(own), section),
    ...prometheusClashes(isList(own) ? own : [], values),
  ];
}
