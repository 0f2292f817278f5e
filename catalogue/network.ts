import { type ChartRow, charts } from "./charts";

/** Pods that a network policy selects. */
export interface Pods {
  /** Name of their policy, unique in the namespace. */
  readonly name: string;
  readonly namespace: string;
  /** Pod selector labels. */
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * A peer other than the pods of a known namespace.
 *
 * - `anywhere`: every address. As a source, it includes the API server, which calls webhooks from
 * any address of its host in the pod network, and the LAN, because a load balancer may replace LAN
 * addresses with that of a host.
 * - `outside`: every address outside the cluster, both in the LAN and on the Internet.
 * - `apiServer`: the API servers and the `kubernetes` Service.
 * - `nodes`: the hosts of the cluster.
 * - `pods`: every pod of the cluster.
 */
export type Other = "anywhere" | "outside" | "apiServer" | "nodes" | "pods";

/** One end of a flow. */
export type Party = Pods | Other;

/** A port; TCP by default. */
export type FlowPort = number | { readonly number: number; readonly protocol: "UDP" };

/** An allowed connection. All other connections are blocked. */
export interface Flow {
  readonly from: Party;
  readonly to: Party;
  /** Ports of the pods, not of their Services. Empty: all ports and protocols. */
  readonly ports: readonly FlowPort[];
  /** Purpose of the connection. */
  readonly why: string;
}

const name = "app.kubernetes.io/name";

const component = "app.kubernetes.io/component";

/** Pods of a chart, selected by name and, if several components share the name, by component. */
function of({ namespace }: Pick<ChartRow, "namespace">, app: string, role?: string): Pods {
  return {
    name: role ?? app,
    namespace,
    labels: { [name]: app, ...(role !== undefined && { [component]: role }) },
  };
}

const { argoCd, certManager, kubePrometheusStack, metallb } = charts;

const tracing = { namespace: "tracing" };

const ops = { namespace: "ops" };

const operator = "kube-prometheus-stack-prometheus-operator";

/** All pods with network policies. To add pods, add them here and their connections to `flows`. */
export const pods = {
  traefik: of(charts.traefik, "traefik"),
  // Downloads and applies the chart's CRDs.
  traefikDefinitions: of(charts.traefik, "traefik-definitions", "definitions"),
  metallbController: of(metallb, "metallb", "controller"),
  certManager: of(certManager, "cert-manager"),
  certManagerWebhook: of(certManager, "webhook"),
  certManagerInjector: of(certManager, "cainjector"),
  certManagerCheck: of(certManager, "startupapicheck"),
  prometheus: of(kubePrometheusStack, "prometheus"),
  alertmanager: of(kubePrometheusStack, "alertmanager"),
  grafana: of(kubePrometheusStack, "grafana"),
  kubeStateMetrics: of(kubePrometheusStack, "kube-state-metrics"),
  operator: of(kubePrometheusStack, operator, "prometheus-operator"),
  operatorCertificates: of(kubePrometheusStack, operator, "prometheus-operator-webhook"),
  // Its pods have no labels other than those of every Job.
  operatorDefinitions: {
    name: "kube-prometheus-stack-crds-upgrade",
    namespace: kubePrometheusStack.namespace,
    labels: { "batch.kubernetes.io/job-name": "kube-prometheus-stack-crds-upgrade" },
  },
  loki: of(charts.loki, "loki"),
  alloy: of(charts.alloy, "alloy"),
  argoController: of(argoCd, "argocd-application-controller"),
  argoServer: of(argoCd, "argocd-server"),
  argoRepository: of(argoCd, "argocd-repo-server"),
  argoApplicationSets: of(argoCd, "argocd-applicationset-controller"),
  argoNotifications: of(argoCd, "argocd-notifications-controller"),
  argoRedis: of(argoCd, "argocd-redis"),
  argoRedisSecret: of(argoCd, "argocd-redis-secret-init"),
  cloudNativePg: of(charts.cloudNativePg, "cloudnative-pg"),
  // The instances, and the Jobs that create them.
  postgres: {
    name: "postgres",
    namespace: "postgres",
    labels: { "cnpg.io/cluster": "postgres" },
  },
  databaseBackups: {
    name: "database-backups",
    namespace: "postgres",
    labels: { "app.kubernetes.io/part-of": "app-backups" },
  },
  // The objects of a cluster that Bramble did not create.
  objectBackups: {
    name: "object-backups",
    namespace: "backups",
    labels: { "app.kubernetes.io/part-of": "app-backups" },
  },
  valkey: of(charts.valkey, "valkey"),
  valkeyBackups: {
    name: "valkey-backups",
    namespace: charts.valkey.namespace,
    labels: { "app.kubernetes.io/part-of": "app-backups" },
  },
  hydra: of(charts.hydra, "hydra"),
  hydraMigration: of(charts.hydra, "hydra-automigrate"),
  oathkeeper: of(charts.oathkeeper, "oathkeeper"),
  // The user's apps. Each has a policy of its own.
  apps: { name: "apps", namespace: "apps", labels: { "app.kubernetes.io/part-of": "apps" } },
  jaeger: of(tracing, "jaeger"),
  blackbox: of(ops, "blackbox-exporter"),
  statusPage: of(ops, "status-page"),
  coreDns: { name: "coredns", namespace: "kube-system", labels: { "k8s-app": "kube-dns" } },
} as const satisfies Record<string, Pods>;

/** Pods that check the availability of every app and therefore need access to them. */
export const appProbers: readonly Pods[] = [pods.blackbox, pods.statusPage];

function flow(from: Party, to: Party, ports: readonly FlowPort[], why: string): Flow {
  return { from, to, ports, why };
}

/** Scrape targets with the ports of their pods. */
const scraped: readonly (readonly [Party, readonly FlowPort[]])[] = [
  [pods.traefik, [9100]],
  [pods.metallbController, [9120]],
  [pods.certManager, [9402]],
  [pods.certManagerWebhook, [9402]],
  [pods.certManagerInjector, [9402]],
  [pods.alertmanager, [9093, 8080]],
  [pods.prometheus, [9090, 8080]],
  [pods.grafana, [3000]],
  [pods.kubeStateMetrics, [8080]],
  [pods.operator, [10250]],
  [pods.loki, [3100]],
  [pods.alloy, [12345]],
  [pods.argoController, [8082]],
  [pods.argoServer, [8083]],
  [pods.argoRepository, [8084]],
  [pods.argoApplicationSets, [8080]],
  [pods.argoNotifications, [9001]],
  [pods.cloudNativePg, [8080]],
  [pods.postgres, [9187]],
  [pods.oathkeeper, [9000]],
  [pods.jaeger, [8888]],
  [pods.blackbox, [9115]],
  [pods.statusPage, [8080]],
  [pods.coreDns, [9153]],
];

/** Pods that use the Kubernetes API. */
const clients: readonly Party[] = [
  pods.traefik,
  pods.traefikDefinitions,
  pods.metallbController,
  pods.certManager,
  pods.certManagerWebhook,
  pods.certManagerInjector,
  pods.certManagerCheck,
  pods.prometheus,
  pods.grafana,
  pods.kubeStateMetrics,
  pods.operator,
  pods.operatorCertificates,
  pods.operatorDefinitions,
  pods.alloy,
  pods.argoController,
  pods.argoServer,
  pods.argoRepository,
  pods.argoApplicationSets,
  pods.argoNotifications,
  pods.argoRedisSecret,
  pods.cloudNativePg,
  pods.postgres,
  pods.objectBackups,
];

/** Argo CD components that use Redis. */
const redisClients: readonly Party[] = [pods.argoController, pods.argoServer, pods.argoRepository];

/** Argo CD components that use the repo server. */
const repositoryClients: readonly Party[] = [
  pods.argoController,
  pods.argoServer,
  pods.argoApplicationSets,
  pods.argoNotifications,
];

/**
 * All connections that the platform needs, except DNS, which is allowed for all pods, and the
 * routes of the ingress. kubelet probes come from the pod's own host and are always allowed.
 */
export const flows: readonly Flow[] = [
  ...clients.map((party) => flow(party, "apiServer", [], "objects of the cluster")),
  ...scraped.map(([party, ports]) => flow(pods.prometheus, party, ports, "metrics")),
  // kubelet, node-exporter, etcd, and MetalLB's speaker.
  flow(pods.prometheus, "nodes", [10250, 9100, 2381, 9120], "metrics of the hosts"),

  flow(pods.prometheus, pods.apps, [], "metrics, if the app has some"),

  flow("anywhere", pods.traefik, [8000, 8443], "people and tools on the LAN"),
  flow(pods.traefikDefinitions, "outside", [], "the chart's repository, on whatever port"),

  flow("anywhere", pods.metallbController, [9443], "the API server's webhook calls"),
  flow("anywhere", pods.certManagerWebhook, [10250], "the API server's webhook calls"),
  flow("anywhere", pods.operator, [10250], "the API server's webhook calls"),

  flow(pods.certManager, "outside", [443], "Let's Encrypt, and the DNS provider's API"),
  flow(pods.certManager, "outside", [53, { number: 53, protocol: "UDP" }], "public DNS records"),
  flow(pods.certManager, "outside", [80], "its own look at the answer that proves a name"),
  ...[pods.certManager, pods.alertmanager, pods.argoRepository, pods.argoNotifications].map(
    (from) => flow(from, pods.traefik, [8000, 8443], "addresses of this cluster's own ingress"),
  ),

  flow(pods.prometheus, pods.alertmanager, [9093], "firing alerts"),
  flow(pods.alertmanager, "outside", [], "receivers, wherever they are"),
  flow(pods.grafana, pods.prometheus, [9090], "dashboards"),
  flow(pods.grafana, pods.alertmanager, [9093], "alerts and silences"),
  flow(pods.grafana, pods.loki, [3100], "logs"),
  flow(pods.grafana, pods.jaeger, [16686], "traces"),
  flow(pods.alloy, pods.loki, [3100], "logs"),
  flow(pods.alloy, pods.alloy, [12345], "who of them reads the cluster's events"),
  flow("pods", pods.jaeger, [4317, 4318], "spans of whoever sends some"),

  ...redisClients.map((party) => flow(party, pods.argoRedis, [6379], "cached state")),
  ...repositoryClients.map((party) => flow(party, pods.argoRepository, [8081], "manifests")),
  flow(pods.argoRepository, "outside", [], "Git and chart repositories, on any port"),
  flow(pods.argoApplicationSets, "outside", [443], "Git hosts' APIs"),
  flow(pods.argoNotifications, "outside", [], "receivers, wherever they are"),

  flow("anywhere", pods.cloudNativePg, [9443], "the API server's webhook calls"),
  flow(pods.cloudNativePg, pods.postgres, [5432, 8000], "the state of the instances"),
  flow(pods.postgres, pods.postgres, [5432, 8000], "replication"),
  flow(pods.hydra, pods.postgres, [5432], "its database"),
  flow(pods.hydraMigration, pods.postgres, [5432], "its tables"),
  flow(pods.oathkeeper, pods.hydra, [4444, 4445], "whether a token is valid"),
  flow(pods.oathkeeper, pods.apps, [], "requests, if the app uses it"),
  flow(pods.oathkeeper, "outside", [443], "keys of other login services"),
  flow(pods.databaseBackups, pods.postgres, [5432], "dumps"),
  flow(pods.databaseBackups, "anywhere", [], "the place of the backups"),
  flow(pods.valkeyBackups, pods.valkey, [6379], "to have it write its data"),
  flow(pods.valkeyBackups, "anywhere", [], "the place of the backups"),
  flow(pods.objectBackups, "anywhere", [], "the place of the backups"),

  // These check endpoints anywhere, at the same addresses that users see.
  flow(pods.blackbox, "anywhere", [], "probes"),
  flow(pods.statusPage, "anywhere", [], "probes"),
  ...appProbers.flatMap((from) => [
    flow(from, pods.prometheus, [9090], "probes behind the gate"),
    flow(from, pods.alertmanager, [9093], "probes behind the gate"),
    flow(from, pods.jaeger, [16686], "probes behind the gate"),
  ]),
];
