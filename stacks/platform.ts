import type { Output, Resource } from "@pulumi/pulumi";
import type { ChartRow } from "../catalogue/charts";
import { pods } from "../catalogue/network";
import { services } from "../catalogue/services";
import { createDnsRecord } from "../components/ingress/dnsRecord";
import type { StackIngress } from "../components/ingress/Routes";
import { appsNamespace } from "../components/app/ownAppSpec";
import { lokiUrl } from "../components/platform/loki/values";
import type { MonitoringSettings } from "../components/platform/monitoring/values";
import type { GuardSettings } from "../components/namespace/renderGuard";
import { Platform, type PlatformSettings } from "../components/platform/Platform";
import type { ClusterScope } from "../components/options";
import type { ArgoCdSettings } from "../components/platform/argocd/values";
import type { CsiDriverNfsSettings } from "../components/platform/csi-driver-nfs/values";
import { postgresScrape } from "../components/platform/postgres/renderPostgres";
import {
  jaegerScrape,
  tracingAddresses,
  tracingNamespace,
} from "../components/platform/tracing/jaeger";
import { opsNamespace } from "../components/ops/blackbox";
import type { Secrets } from "../config/load";
import { serverOf } from "../config/addresses";
import { chartRows, usedServices, wantedCharts } from "../config/derived";
import { gatedMediaApps } from "../config/gate";
import { localPath } from "../config/localFiles";
import type { Config } from "../config/schema";
import { alertingSettings, alertSecrets, stackAlerts, stackDashboards } from "./alerting";
import { guardSettings } from "./guards";
import { appRoutes, ingressSettings, platformRoutes, urlsOf } from "./ingress";

/** What the platform needs from a cluster. */
export interface PlatformCluster extends ClusterScope {
  /** Resources that must be ready before anything is installed. */
  readonly ready: readonly Resource[];
  /** Addresses of the k3s servers; empty on an existing cluster. */
  readonly serverAddresses: readonly string[];
  /** Address of the host that exports `storage.nfs.path`, if one of the stack's hosts does. */
  readonly nfsServer?: string | undefined;
}

/** Outputs of the platform that the rest of the program uses. */
export interface PlatformHandle {
  /** Ready when Prometheus accepts probes and rules from other releases. */
  readonly monitoring: Resource | undefined;
  /** Ready when LoadBalancer Services get addresses. */
  readonly loadBalancer: Resource | undefined;
  /** Ready when claims of class `nfs-client` bind. */
  readonly sharedStorage: Resource | undefined;
  /** See {@link Platform.largeDefinitions}. */
  readonly largeDefinitions: readonly Resource[];
  /** The installed releases, in the order of the catalogue. */
  readonly releases: readonly ChartRow[];
  /** Password of Grafana's `admin` user; secret. */
  readonly grafanaPassword: Output<string> | undefined;
  /** Ready when Argo CD accepts Applications. */
  readonly argoCd: Resource | undefined;
  /** Password of Argo CD's `admin` user; secret. */
  readonly argoCdPassword: Output<string> | undefined;
  /** Ingress for app stacks; `undefined` without an ingress controller. */
  readonly ingress: StackIngress | undefined;
  /** Network policies and quotas for each namespace. */
  readonly guards: GuardSettings;
  /** URL of each web interface, by name. */
  readonly urls: Readonly<Record<string, string>>;
  /** Basic auth password for web interfaces without a login of their own; secret. */
  readonly ingressPassword: Output<string> | undefined;
  /** Passwords of the users of the login page, by name; secret. */
  readonly loginPasswords: Output<Record<string, string>> | undefined;
}

/** Secrets that the platform can use. */
type PlatformSecrets = Partial<
  Pick<
    Secrets,
    | "cloudflareApiToken"
    | "alertReceivers"
    | "heartbeatUrl"
    | "gitopsNotificationUrl"
    | "gitopsNotificationToken"
  >
>;

/** Installs the platform on a k3s cluster of Bramble or on an existing cluster. */
export function platform(
  config: Config,
  cluster: PlatformCluster,
  secrets: PlatformSecrets = {},
): PlatformHandle {
  const { provider, anchor, ready } = cluster;
  const settings = platformSettings(config, cluster, secrets);
  const served = ingressSettings(config);
  const own = platformRoutes(settings);
  const others = appRoutes(config);
  const guards = guardSettings(config, {
    namespaces: new Set([
      ...wantedCharts(config).map(({ namespace }) => namespace),
      ...usedServices(config).flatMap((name) => [services[name].pods.namespace, appsNamespace]),
      ...[...own, ...others].map(({ namespace }) => namespace),
      ...(settings.tracing ? [tracingNamespace] : []),
      opsNamespace,
      ...(config.cluster.source === "existing" ? [pods.objectBackups.namespace] : []),
    ]),
    ingress: served,
    routes: served === undefined ? [] : [...own, ...others],
    apiServers: cluster.serverAddresses,
  });
  const { domain, ingressAddress: address, dnsRecord } = config.network;
  if (dnsRecord && address !== undefined && secrets.cloudflareApiToken !== undefined) {
    createDnsRecord({ domain, address, cluster: config.cluster.name }, secrets.cloudflareApiToken);
  }
  const installed = new Platform("platform", {
    settings,
    rows: chartRows(config),
    mirror: config.charts.mirror && localPath(config.charts.mirror),
    guards,
    cluster: { provider, anchor },
    ready,
    ingress: served && { settings: served, routes: own, others },
    dnsToken: secrets.cloudflareApiToken,
    alertSecrets: alertSecrets(secrets),
    dashboards: stackDashboards(config, settings),
    argoCdNotifications: {
      url: secrets.gitopsNotificationUrl,
      token: secrets.gitopsNotificationToken,
    },
  });
  return {
    monitoring: installed.monitoring,
    loadBalancer: installed.metallb,
    sharedStorage: installed.nfsClass,
    largeDefinitions: installed.largeDefinitions,
    releases: wantedCharts(config),
    grafanaPassword: installed.monitoring?.adminPassword,
    argoCd: installed.argoCd,
    argoCdPassword: installed.argoCd?.adminPassword,
    ingress: served && {
      settings: served,
      users: installed.gate?.users,
      ready: installed.ingressReady,
    },
    guards,
    urls: served === undefined ? {} : urlsOf([...own, ...others], served),
    ingressPassword: installed.gate?.password,
    loginPasswords: installed.login?.passwords,
  };
}

/**
 * Settings of each release that the configuration enables.
 *
 * @throws when `storage.nfs` names no server and none of the stack's hosts exports the path.
 */
export function platformSettings(
  config: Config,
  cluster: Pick<PlatformCluster, "serverAddresses" | "nfsServer">,
  secrets: PlatformSecrets = {},
): PlatformSettings {
  const { network, platform: knobs } = config;
  const { monitoring, logging, tracing } = knobs;
  const { type, users, responseHeaders } = knobs.ingress.authentication;
  const { rotated } = config.secrets;
  const login =
    type === "users"
      ? { domain: network.domain, users, rotated, adminHosts: gatedMediaApps(config) }
      : undefined;
  const settings: PlatformSettings = {
    traefik: knobs.traefik.enabled
      ? {
          address: network.ingressAddress,
          replicas: knobs.traefik.replicas,
          loadBalancer: network.pools.length > 0 || network.ingressAddress !== undefined,
          gateHeaders: responseHeaders,
          externalNames: Object.values(config.apps).some(
            ({ previous }) => previous !== undefined && !serverOf(previous.url).isAddress,
          ),
        }
      : undefined,
    metallb: knobs.metallb.enabled ? { pools: network.pools } : undefined,
    certManager: knobs.certManager.enabled ? knobs.certManager : undefined,
    loki: logging.enabled ? logging : undefined,
    alloy: logging.enabled ? { lokiUrl, ownHosts: config.cluster.source === "k3s" } : undefined,
    tracing: tracing.enabled ? tracing : undefined,
    login,
    argoCd: knobs.argocd.enabled ? { ...argoCdSettings(config, secrets), login } : undefined,
    csiDriverNfs: nfsSettings(config, cluster.nfsServer),
  };
  if (!monitoring.enabled) return settings;
  return {
    ...settings,
    kubePrometheusStack: {
      retention: monitoring.retention ?? "10d",
      storage: monitoring.storage ?? "20Gi",
      passwordSince: rotated.grafanaPassword,
      login,
      etcdEndpoints: cluster.serverAddresses,
      lokiUrl: settings.alloy?.lokiUrl,
      tracesUrl: settings.tracing && tracingAddresses.query,
      scrapedServices: [
        ...(settings.tracing === undefined ? [] : [jaegerScrape]),
        ...(usedServices(config).includes("postgres") ? [postgresScrape] : []),
      ],
      scraped: wantedCharts(config),
      urls: monitoringUrls(config),
      ownHosts: config.cluster.source === "k3s",
      cluster: config.cluster.name,
      alerts: stackAlerts(config, settings),
      alerting: alertingSettings(config),
      runbookBase: monitoring.runbookBase,
    },
  };
}

/** URLs of the monitoring web interfaces, if the ingress serves them. */
function monitoringUrls(config: Config): MonitoringSettings["urls"] {
  const served = ingressSettings(config);
  const url = (host: string): string => `https://${host}.${config.network.domain}/`;
  return (
    served && {
      grafana: url("grafana"),
      prometheus: url("prometheus"),
      alertmanager: url("alertmanager"),
    }
  );
}

function argoCdSettings(config: Config, secrets: PlatformSecrets): ArgoCdSettings {
  const { network, delivery } = config;
  const { by, knownHosts, notifications } = delivery;
  const told = by === "argocd" && notifications !== "none";
  return {
    domain: `argocd.${network.domain}`,
    passwordSince: config.secrets.rotated.argoCdPassword,
    knownHosts,
    delivered: by === "argocd" ? config.media.namespace : undefined,
    notify: told
      ? { kind: notifications, token: secrets.gitopsNotificationToken !== undefined }
      : undefined,
  };
}

function nfsSettings(
  { storage: { nfs } }: Config,
  nfsServer: string | undefined,
): CsiDriverNfsSettings | undefined {
  if (nfs === undefined) return undefined;
  const server = nfs.server ?? nfsServer;
  if (server === undefined) {
    throw new Error("bramble:storage.nfs: set `server`, or `host` to a host of this cluster");
  }
  return { server, path: nfs.path, mountOptions: nfs.mountOptions };
}
