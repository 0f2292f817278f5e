import type { Resource } from "@pulumi/pulumi";
import { createDnsRecord } from "../components/ingress/dnsRecord";
import type { NamespaceServices } from "../components/appNamespace/prepareNamespace";
import type { ClusterScope } from "../components/shared/options";
import { Platform } from "../components/platform/Platform";
import { localPath } from "../config/rules/localFiles";
import type { Config } from "../config/schema";
import { alertSecrets, monitoringSettings, stackDashboards } from "../components/alerting/settings";
import { appRoutes, ingressSettings, platformRoutes, urlsOf } from "../components/workloads/routes";
import { guardSettings } from "./namespaces";
import { installedNamespaces } from "../components/workloads/namespaces";
import type { Secrets } from "../config/secrets/given";
import type { Keyring } from "../components/keyring/Keyring";
import type { Api } from "../components/cluster/api";
import { renderOwnObjects } from "../components/platform/monitoring/renderTargets";
import type { OwnDashboard } from "../config/dashboards/read";

/** What the platform needs from a cluster. */
export interface PlatformCluster extends ClusterScope {
  /** Resources that must be ready before anything is installed. */
  readonly ready: readonly Resource[];
  readonly api?: Promise<Api | undefined>;
  /** Addresses of the k3s servers; empty on an existing cluster. */
  readonly serverAddresses: readonly string[];
  /** Address of the host that exports `storage.nfs.path`, if one of the stack's hosts does. */
  readonly nfsServer?: string | undefined;
}

/** Outputs of the platform that the rest of the program uses. */
export type PlatformHandle = ReturnType<typeof platform>;

/** What workloads run on: the cluster, the platform and the backups. */
export type WorkloadBase = PlatformCluster & PlatformHandle & NamespaceServices;

/** Installs the platform on a k3s cluster of Bramble or on an existing cluster. */
export function platform(
  config: Config,
  cluster: PlatformCluster,
  secrets: Partial<Secrets> = {},
  keyring?: Keyring,
  ownDashboards: readonly OwnDashboard[] = [],
) {
  const { provider, anchor, ready } = cluster;
  const served = ingressSettings(config);
  const own = platformRoutes(config);
  const others = appRoutes(config);
  const routes = served === undefined ? [] : [...own, ...others];
  const guards = guardSettings(config, {
    namespaces: installedNamespaces(config),
    ingress: served,
    routes,
    apiServers: cluster.serverAddresses,
  });
  const { domain, ingressAddress: address, dnsRecord } = config.network;
  if (dnsRecord && address !== undefined && secrets.cloudflareApiToken !== undefined) {
    createDnsRecord({ domain, address, cluster: config.cluster.name }, secrets.cloudflareApiToken);
  }
  const mirror = config.charts.mirror && localPath(config.charts.mirror);
  const installed = new Platform("platform", {
    config,
    mirror,
    guards,
    cluster: { provider, anchor },
    ready,
    ingress: served && { settings: served, routes: own, others },
    keyring,
    api: cluster.api,
    dnsToken: secrets.cloudflareApiToken,
    nfsServer: cluster.nfsServer,
    monitoring: {
      settings: monitoringSettings(config, cluster.serverAddresses),
      alertSecrets: alertSecrets(secrets),
      ownObjects: renderOwnObjects(config.platform.monitoring),
      dashboards: stackDashboards(config),
      ownDashboards,
    },
    notifications: { url: secrets.gitopsNotificationUrl, token: secrets.gitopsNotificationToken },
  });
  return {
    /** What workloads need first: nodes, load balancer and storage classes. */
    dependsOn: [ready, installed.metallb ?? [], installed.nfsClass ?? []].flat(),
    mirror,
    monitoring: installed.monitoring,
    loadBalancer: installed.metallb,
    largeDefinitions: installed.largeDefinitions,
    grafanaPassword: installed.monitoring?.adminPassword,
    argoCd: installed.argoCd,
    argoCdPassword: installed.argoCd?.adminPassword,
    ingress: served && {
      settings: served,
      users: installed.gate?.users,
      ready: installed.ingressReady,
    },
    guards,
    routes,
    urls: served === undefined ? {} : urlsOf(routes, served),
    ingressPassword: installed.gate?.password,
    authority: installed.authority,
    login: installed.login,
    loginPasswords: installed.login?.passwords,
  };
}
