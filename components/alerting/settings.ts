import { awayFromSites } from "../app/sitePlacement";
import { alertGroups } from "./alerts";
import { dashboards } from "./dashboards";
import type { BackupAges } from "../platform/monitoring/alerts/backups";
import type { Dashboard } from "../platform/monitoring/dashboards/types";
import type { AlertingSettings } from "../platform/monitoring/alertmanagerConfig";
import type { AlertSecrets } from "../platform/monitoring/Monitoring";
import type { MonitoringSettings } from "../platform/monitoring/values";
import { loginSettings } from "../platform/login/renderLogin";
import { lokiUrl } from "../platform/loki/values";
import { installedParts, wantedCharts } from "../platform/parts";
import { postgresScrape } from "../platform/postgres/renderPostgres";
import { jaegerScrape, tracingAddresses } from "../platform/tracing/jaeger";
import { hasAppBackups, usedServices } from "../../config/derived";
import { hasSnapshotCopies } from "../../config/keepers";
import { grafanaVolume } from "../platform/monitoring/grafanaStorage";
import { usualCopies } from "../../config/sections/k3s";
import { valueAt } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import { readReceiverSecrets } from "../../config/secrets/values";
import { isTainted } from "../../config/rules/sites";
import { secretAges } from "./secretAges";
import type { AlertGroup } from "../platform/monitoring/alerts/types";
import type { Secrets } from "../../config/secrets/given";
import { webCallsOf } from "../platform/webCalls";

export function alertingSettings({ platform: { monitoring } }: Config): AlertingSettings {
  return { receivers: monitoring.receivers, heartbeat: monitoring.heartbeat };
}

/** The ages at which the stack's backups count as too old. */
export function backupAges(config: Config): BackupAges {
  return {
    snapshots: hasSnapshotCopies(config)
      ? (config.k3s.snapshots.offHost ?? usualCopies).alertAfterHours
      : undefined,
    apps: hasAppBackups(config) ? config.ops.appBackups.alertAfterHours : undefined,
  };
}

/** Alert rules for the components that this stack installs. */
export function stackAlerts(config: Config): readonly AlertGroup[] {
  const ownHosts = config.cluster.source === "k3s";
  return alertGroups({
    ownHosts,
    backups: backupAges(config),
    mediaNamespace: config.media.enabled ? config.media.namespace : undefined,
    parts: installedParts(config),
    probes: config.ops.probes.enabled,
    targets: Object.keys(config.platform.monitoring.targets),
    secrets: secretAges(config),
  });
}

/** Dashboards for the components that this stack installs. */
export function stackDashboards(config: Config): readonly Dashboard[] {
  const { enabled, namespace } = config.media;
  return dashboards(installedParts(config), enabled ? namespace : undefined);
}

/** @param etcdEndpoints addresses of the k3s servers; empty on an existing cluster. */
export function monitoringSettings(
  config: Config,
  etcdEndpoints: readonly string[],
): MonitoringSettings {
  const { monitoring, logging, tracing, traefik } = config.platform;
  const url = (host: string): string => `https://${host}.${config.network.domain}/`;
  return {
    retention: monitoring.retention ?? "10d",
    storage: monitoring.storage ?? "20Gi",
    passwordSince: config.secrets.rotated.grafanaPassword,
    grafanaStorage: { volume: grafanaVolume(config.platform), isBackedUp: hasAppBackups(config) },
    login: loginSettings(config),
    etcdEndpoints,
    lokiUrl: logging.enabled ? lokiUrl : undefined,
    tracesUrl: tracing.enabled ? tracingAddresses.query : undefined,
    scrapedServices: [
      ...(tracing.enabled ? [jaegerScrape] : []),
      ...(usedServices(config).includes("postgres") ? [postgresScrape] : []),
    ],
    scraped: wantedCharts(config),
    urls: traefik.enabled
      ? {
          grafana: url("grafana"),
          prometheus: url("prometheus"),
          alertmanager: url("alertmanager"),
        }
      : undefined,
    ownHosts: config.cluster.source === "k3s",
    hasSpareHost:
      config.hosts.filter((host) => host.state === "present" && !isTainted(host)).length > 1,
    lacksPrometheus: valueAt(monitoring.values, ["prometheus", "enabled"]) === false,
    exporterPlacement: awayFromSites(config),
    cluster: config.cluster.name,
    alerts: stackAlerts(config),
    alerting: alertingSettings(config),
    runbookBase: monitoring.runbookBase,
    calls: {
      alertmanager: webCallsOf(config, "alertmanager"),
      prometheus: webCallsOf(config, "prometheus"),
      grafana: webCallsOf(config, "grafana"),
    },
  };
}

export function alertSecrets(
  secrets: Partial<Pick<Secrets, "alertReceivers" | "heartbeatUrl">>,
): AlertSecrets {
  const receivers = secrets.alertReceivers?.apply(readReceiverSecrets);
  return { receivers, heartbeatUrl: secrets.heartbeatUrl };
}
