import { heldAnnotation } from "./alerts/backups";
import {
  controlPlaneTargets,
  extraScrapes,
  podMonitors,
  type ScrapedService,
  tokenOfThePod,
} from "./scrapeTargets";
import type { ChartRow } from "../../../catalogue/charts";
import { mebibytesOf } from "../../../config/values/quantity";
import {
  type AlertingSettings,
  alertmanagerConfigSecret,
  alertRules,
  receiverSecretName,
  secretKeys,
} from "./alertmanagerConfig";
import { resources } from "../../shared/resources";
import { patientLiveness, slowAnswer } from "../probes";
import { leastPrivilege, runtimeSeccomp } from "../../shared/podSecurity";
import { type GrafanaSettings, grafanaValues } from "./grafana";
import { prometheusWatcher } from "./watchPrometheus";
import type { AlertGroup } from "./alerts/types";
import { operatorCallValues, type WebCalls } from "../webCalls";

export interface MonitoringSettings extends GrafanaSettings {
  /** How long metrics are kept, such as `10d`. */
  readonly retention: string;
  /** Size of Prometheus' volume. */
  readonly storage: string;
  /**
   * Addresses of the servers that expose etcd metrics; empty if the cluster does not expose them.
   */
  readonly etcdEndpoints: readonly string[];
  /** Services that are not part of a release and expose metrics. */
  readonly scrapedServices?: readonly ScrapedService[];
  /** Releases to scrape in addition to the chart's own components. */
  readonly scraped: readonly ChartRow[];
  /** Whether Bramble manages the hosts, so that its scripts write metrics there. */
  readonly ownHosts: boolean;
  /** Whether more than one host can run the platform's pods. */
  readonly hasSpareHost?: boolean;
  /** Whether the user's values turn Prometheus off. */
  readonly lacksPrometheus?: boolean;
  /** Values that restrict the hosts on which node-exporter runs. */
  readonly exporterPlacement?: object;
  /** Name of the cluster, added to every alert as a label. */
  readonly cluster: string;
  /** Bramble's own alerts. */
  readonly alerts: readonly AlertGroup[];
  /** Base URL of the repository's files, for links to runbooks. */
  readonly runbookBase?: string | undefined;
  readonly alerting: AlertingSettings;
  /** The web names of the stack that each program calls. Default: none. */
  readonly calls?: Readonly<
    Record<"alertmanager" | "prometheus" | "grafana", WebCalls | undefined>
  >;
}

/** Directory in which host scripts write metrics; see host-metrics.sh and k3s-snapshot.sh. */
const metricsFolder = "/var/lib/bramble/metrics";

/**
 * Keeps the monitoring pods running on a full disk, so that they can report it. The kubelet evicts
 * all other pods.
 */
function notEvicted({ ownHosts }: Pick<MonitoringSettings, "ownHosts">) {
  // An existing cluster may reserve this class for its own pods.
  return ownHosts ? { priorityClassName: "system-cluster-critical" } : {};
}

function nodeExporter({ ownHosts, exporterPlacement }: MonitoringSettings) {
  const usual = {
    ...exporterPlacement,
    ...notEvicted({ ownHosts }),
    resources: resources("10m", "16Mi", "64Mi"),
    securityContext: runtimeSeccomp,
    containerSecurityContext: leastPrivilege,
    livenessProbe: patientLiveness,
    prometheus: {
      monitor: {
        // Show host names instead of addresses.
        relabelings: [
          {
            action: "replace",
            sourceLabels: ["__meta_kubernetes_pod_node_name"],
            targetLabel: "node",
          },
        ],
      },
    },
  };
  if (!ownHosts) return usual;
  return {
    ...usual,
    extraArgs: [`--collector.textfile.directory=${metricsFolder}`],
    extraHostVolumeMounts: [
      {
        name: "bramble-metrics",
        hostPath: metricsFolder,
        // node-exporter must also start on a host that has no such directory yet.
        type: "DirectoryOrCreate",
        mountPath: metricsFolder,
        readOnly: true,
      },
    ],
  };
}

/**
 * Maximum size of the metrics on a volume, because local-path volumes have no size limit. The
 * remainder is for the write-ahead log and for compaction.
 */
export function retentionSize(storage: string): string {
  return `${String(Math.floor(mebibytesOf(storage) * 0.85))}MiB`;
}

function storageOf(size: string) {
  return {
    volumeClaimTemplate: {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: size } } },
    },
  };
}

function prometheusSpec(settings: MonitoringSettings) {
  const { retention, storage, urls, cluster, scraped } = settings;
  return {
    ...(urls && { externalUrl: urls.prometheus }),
    replicas: 1,
    ...notEvicted(settings),
    retention,
    retentionSize: retentionSize(storage),
    scrapeInterval: "30s",
    // On a busy Pi, the API server takes a long time to return its metrics.
    scrapeTimeout: "25s",
    evaluationInterval: "30s",
    externalLabels: { cluster },
    ...operatorCallValues(settings.calls?.prometheus),
    additionalScrapeConfigs: extraScrapes(scraped),
    resources: resources("150m", "384Mi", "1536Mi"),
    storageSpec: storageOf(storage),
    // Without these, Prometheus only uses monitors and rules that have this release's label.
    podMonitorSelectorNilUsesHelmValues: false,
    probeSelectorNilUsesHelmValues: false,
    ruleSelectorNilUsesHelmValues: false,
    scrapeConfigSelectorNilUsesHelmValues: false,
    serviceMonitorSelectorNilUsesHelmValues: false,
  };
}

/**
 * Values of the kube-prometheus-stack chart.
 *
 * k3s runs the control plane in a single process. The kubelet and API server targets already return
 * its metrics, and the chart's targets for the scheduler, the controller manager and kube-proxy
 * would always be down.
 *
 * @see https://github.com/prometheus-community/helm-charts/tree/main/charts/kube-prometheus-stack
 */
export function monitoringValues(settings: MonitoringSettings) {
  const jobResources = resources("10m", "24Mi", "96Mi");
  return {
    ...controlPlaneTargets(settings.lacksPrometheus),
    kubeControllerManager: { enabled: false },
    kubeScheduler: { enabled: false },
    kubeProxy: { enabled: false },
    kubeEtcd:
      settings.etcdEndpoints.length === 0
        ? { enabled: false }
        : { enabled: true, endpoints: [...settings.etcdEndpoints] },
    prometheus: {
      ...tokenOfThePod,
      prometheusSpec: prometheusSpec(settings),
      additionalPodMonitors: podMonitors(settings.scraped, settings.scrapedServices ?? []),
    },
    alertmanager: {
      alertmanagerSpec: {
        ...(settings.urls && { externalUrl: settings.urls.alertmanager }),
        // The chart puts the replicas on different hosts, and they deduplicate notifications.
        replicas: settings.hasSpareHost ? 2 : 1,
        containers: settings.lacksPrometheus
          ? []
          : [prometheusWatcher(settings.cluster, settings.runbookBase)],
        ...notEvicted(settings),
        ...operatorCallValues(settings.calls?.alertmanager),
        useExistingSecret: true,
        configSecret: alertmanagerConfigSecret,
        secrets: secretKeys(settings.alerting).length > 0 ? [receiverSecretName] : [],
        // Keep expired silences for a year: they show who acknowledged an alert.
        retention: "8760h",
        // Keeps silences and the notification log when the pod is replaced.
        storage: storageOf("1Gi"),
        automountServiceAccountToken: false,
        resources: resources("5m", "32Mi", "128Mi"),
      },
    },
    grafana: grafanaValues(settings, settings.calls?.grafana),
    prometheusOperator: {
      livenessProbe: patientLiveness,
      readinessProbe: slowAnswer,
      resources: resources("10m", "48Mi", "192Mi"),
      prometheusConfigReloader: { resources: resources("5m", "16Mi", "64Mi") },
      admissionWebhooks: { patch: { resources: jobResources } },
    },
    "kube-state-metrics": {
      ...notEvicted(settings),
      // The alert BrambleAppStaysStopped reads this annotation. By default, none is exported.
      metricAnnotationsAllowList: [`configmaps=[${heldAnnotation}]`],
      // Its liveness probe asks the Kubernetes API.
      livenessProbe: patientLiveness,
      resources: resources("10m", "40Mi", "192Mi"),
    },
    nodeExporter: { operatingSystems: { aix: { enabled: false }, darwin: { enabled: false } } },
    "prometheus-node-exporter": nodeExporter(settings),
    additionalPrometheusRulesMap: {
      bramble: { groups: alertRules(settings.alerts, settings.runbookBase) },
    },
  };
}
