import { type ChartRow, charts } from "./charts";

/** Pods that a network policy selects. */
export interface Pods {
  /** Name of their policy, unique in the namespace. */
  readonly name: string;
  readonly namespace: string;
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
 * - `<address>/32`: one address outside the cluster.
 */
export type Other = "anywhere" | "outside" | "apiServer" | "nodes" | "pods" | `${string}/32`;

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
  readonly why: string;
}

const name = "app.kubernetes.io/name";

const component = "app.kubernetes.io/component";

/** Pods of a chart, selected by name and, if several components share the name, by component. */
export function of({ namespace }: Pick<ChartRow, "namespace">, app: string, role?: string): Pods {
  return {
    name: role ?? app,
    namespace,
    labels: { [name]: app, ...(role !== undefined && { [component]: role }) },
  };
}

const { kubePrometheusStack } = charts;

/** The backup jobs of a namespace. */
function backupsIn(namespace: string, name: string): Pods {
  return { name, namespace, labels: { "app.kubernetes.io/part-of": "app-backups" } };
}

const ops = { namespace: "ops" };

/**
 * Pods that code outside their chart's folder refers to. All others are defined in the chart's
 * `part.ts`.
 */
export const pods = {
  traefik: of(charts.traefik, "traefik"),
  prometheus: of(kubePrometheusStack, "prometheus"),
  alertmanager: of(kubePrometheusStack, "alertmanager"),
  grafana: of(kubePrometheusStack, "grafana"),
  loki: of(charts.loki, "loki"),
  argoController: of(charts.argoCd, "argocd-application-controller"),
  argoServer: of(charts.argoCd, "argocd-server"),
  argoRepository: of(charts.argoCd, "argocd-repo-server"),
  argoNotifications: of(charts.argoCd, "argocd-notifications-controller"),
  // The instances, and the Jobs that create them.
  postgres: {
    name: "postgres",
    namespace: "postgres",
    labels: { "cnpg.io/cluster": "postgres" },
  },
  databaseBackups: backupsIn("postgres", "database-backups"),
  // The Jobs that back up the objects of a cluster that Bramble did not create.
  objectBackups: backupsIn("backups", "object-backups"),
  valkey: of(charts.valkey, "valkey"),
  valkeyBackups: backupsIn(charts.valkey.namespace, "valkey-backups"),
  mariadb: of({ namespace: "mariadb" }, "mariadb"),
  mariadbAccounts: {
    name: "accounts",
    namespace: "mariadb",
    labels: { [component]: "account" },
  },
  mariadbBackups: backupsIn("mariadb", "mariadb-backups"),
  hydra: of(charts.hydra, "hydra"),
  oathkeeper: of(charts.oathkeeper, "oathkeeper"),
  // The user's apps. Each has a policy of its own.
  apps: { name: "apps", namespace: "apps", labels: { "app.kubernetes.io/part-of": "apps" } },
  jaeger: of({ namespace: "tracing" }, "jaeger"),
  blackbox: of(ops, "blackbox-exporter"),
  statusPage: of(ops, "status-page"),
} as const satisfies Record<string, Pods>;

/** Pods that check the availability of every app and therefore need access to them. */
export const appProbers: readonly Pods[] = [pods.blackbox, pods.statusPage];

export function flow(from: Party, to: Party, ports: readonly FlowPort[], why: string): Flow {
  return { from, to, ports, why };
}

/** Lets the API server call a webhook. */
export const webhook = (to: Pods, port: number): Flow =>
  flow("anywhere", to, [port], "the API server's webhook calls");

/** Lets pods open the web interfaces of their own cluster by name. */
export const toIngress = (from: Pods): Flow =>
  flow(from, pods.traefik, [8000, 8443], "addresses of this cluster's own ingress");

/** The connections of the backup jobs in the platform's namespaces. */
export const backupFlows: readonly Flow[] = [
  flow(pods.databaseBackups, pods.postgres, [5432], "dumps"),
  flow(pods.mariadbBackups, pods.mariadb, [3306], "dumps"),
  flow(pods.valkeyBackups, pods.valkey, [6379], "to have it write its data"),
  flow(pods.objectBackups, "apiServer", [], "objects of the cluster"),
  ...[pods.databaseBackups, pods.mariadbBackups, pods.valkeyBackups, pods.objectBackups].map(
    (from) => flow(from, "anywhere", [], "the place of the backups"),
  ),
];

/** Namespace of the user's own apps. */
export const appsNamespace = pods.apps.namespace;

/** Label `app.kubernetes.io/part-of` of everything in the media stack. */
export const mediaStackName = "media-stack";

/** A port of an app's Service. */
export interface AppPort {
  /** Port name, at most 15 characters. */
  readonly name: string;
  readonly number: number;
  /** The container's port. Default: the same as `number`. */
  readonly target?: number;
  /** Default: TCP. */
  readonly protocol?: "TCP" | "UDP";
}

/** The namespace that holds the names of an apps' network, and nothing else. */
export const networkNamespace = (network: string): string => `network-${network}`;

/** The namespaces of the platform, installed or not, and that of the user's apps. */
export const ownedNamespaces: readonly string[] = [
  ...new Set(
    [
      ...Object.values(charts),
      pods.postgres,
      pods.mariadb,
      pods.jaeger,
      pods.blackbox,
      pods.apps,
    ].map(({ namespace }) => namespace),
  ),
];
