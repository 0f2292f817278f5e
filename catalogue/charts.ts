import { images } from "./images";

export type PodSecurityLevel = "privileged" | "baseline" | "restricted";

/**
 * How a chart ships its CRDs, and how they are upgraded. Helm installs a chart's `crds/` directory
 * once and never upgrades it. Bramble never deletes CRDs from `crds/`, because that would delete
 * all objects of their kinds.
 *
 * - `none`: no CRDs, or none that Bramble uses.
 * - `chart`: in the chart's templates, upgraded with the release.
 * - `hook`: a Job of the chart applies them before each install and upgrade, enabled by `values`.
 * - `directory`: only in `crds/`. Before the release, a Job of Bramble applies the listed
 * `definitions` whenever the chart's version changes.
 *
 * @see https://helm.sh/docs/chart_best_practices/custom_resource_definitions/
 */
type ChartCrds =
  | { readonly from: "none" | "chart" }
  | { readonly from: "hook"; readonly values: Readonly<Record<string, unknown>> }
  | { readonly from: "directory"; readonly definitions: readonly string[] };

/** A Helm chart that Bramble installs. */
export interface ChartRow {
  readonly chart: string;
  /** `oci://<registry>/<path>` without the chart's name, or a repository URL. */
  readonly repository: string;
  /** Chart version, in the same format as in its repository. */
  readonly version: string;
  /**
   * The oldest Kubernetes that the chart accepts, if that is newer than 1.25, and the newest version
   * of the chart for older clusters, if one works with Bramble.
   */
  readonly kubeVersion?: { readonly minor: number; readonly otherwise?: string };
  /** Namespace of the release. Each release has its own. */
  readonly namespace: string;
  /** Name of the Helm release. Default: `chart`. */
  readonly release?: string;
  readonly crds: ChartCrds;
  /** Strictest Pod Security level that its pods comply with. */
  readonly podSecurity: PodSecurityLevel;
  /** Name of the container port that serves metrics without authentication, if there is one. */
  readonly metricsPort?: string;
  /** Whether the namespace and its data stay in the cluster when the chart is uninstalled. */
  readonly keepsData?: true;
  /**
   * Paths of values that Kubernetes cannot change in place. Changing one reinstalls the release.
   */
  readonly fixedValues?: readonly string[];
  /** The stack's own values, merged over Bramble's. */
  readonly values?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * The chart's own CRD hook with pinned images. The CRDs are 4 MB, which kubectl keeps in memory.
 */
const prometheusCrdJob = {
  enabled: true,
  image: {
    busybox: { tag: images.busybox.tag },
    kubectl: { tag: images.kubectl.tag },
  },
  resources: { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "512Mi" } },
};

/**
 * The CRDs of Traefik Proxy; the chart also contains those of Traefik Hub. The separate chart
 * `traefik-crds` was discontinued with version 40.
 */
const traefikDefinitions = [
  "ingressroutes",
  "ingressroutetcps",
  "ingressrouteudps",
  "middlewares",
  "middlewaretcps",
  "serverstransports",
  "serverstransporttcps",
  "tlsoptions",
  "tlsstores",
  "traefikservices",
].map((kind) => `${kind}.traefik.io`);

/** All charts with pinned versions. Renovate reads the comment above each version. */
export const charts = {
  traefik: {
    chart: "traefik",
    repository: "oci://ghcr.io/traefik/helm",
    // renovate: datasource=docker depName=ghcr.io/traefik/helm/traefik
    version: "43.4.0",
    kubeVersion: { minor: 30, otherwise: "41.7.1" },
    namespace: "traefik",
    crds: { from: "directory", definitions: traefikDefinitions },
    podSecurity: "restricted",
    metricsPort: "metrics",
  },
  // The speaker uses the host network for ARP. Its metrics require a token.
  metallb: {
    chart: "metallb",
    repository: "https://metallb.github.io/metallb",
    // renovate: datasource=helm depName=metallb registryUrl=https://metallb.github.io/metallb
    version: "0.16.2",
    namespace: "metallb-system",
    crds: { from: "chart" },
    podSecurity: "privileged",
  },
  certManager: {
    chart: "cert-manager",
    repository: "oci://quay.io/jetstack/charts",
    // renovate: datasource=docker depName=quay.io/jetstack/charts/cert-manager
    version: "v1.22.0",
    namespace: "cert-manager",
    crds: { from: "chart" },
    podSecurity: "restricted",
    metricsPort: "http-metrics",
  },
  // node-exporter reads host metrics. The chart includes its own monitors.
  kubePrometheusStack: {
    chart: "kube-prometheus-stack",
    repository: "oci://ghcr.io/prometheus-community/charts",
    // renovate: datasource=docker depName=ghcr.io/prometheus-community/charts/kube-prometheus-stack
    version: "97.3.1",
    namespace: "monitoring",
    crds: { from: "hook", values: { crds: { upgradeJob: prometheusCrdJob } } },
    podSecurity: "privileged",
  },
  // Since March 2026, grafana/loki's own chart only supports Grafana Enterprise Logs.
  // Stay with charts of Loki 3. In Loki 4 a missing chunk fails the query, and size-limit.sh deletes
  // the oldest chunks.
  loki: {
    chart: "loki",
    repository: "oci://ghcr.io/grafana-community/helm-charts",
    // renovate: datasource=docker depName=ghcr.io/grafana-community/helm-charts/loki
    version: "22.8.4",
    namespace: "loki",
    crds: { from: "none" },
    podSecurity: "restricted",
    metricsPort: "http-metrics",
    fixedValues: ["singleBinary.persistence.size"],
  },
  // Reads the hosts' log files.
  alloy: {
    chart: "alloy",
    repository: "https://grafana.github.io/helm-charts",
    // renovate: datasource=helm depName=alloy registryUrl=https://grafana.github.io/helm-charts
    version: "1.17.0",
    namespace: "alloy",
    crds: { from: "none" },
    podSecurity: "privileged",
    metricsPort: "http-metrics",
  },
  argoCd: {
    chart: "argo-cd",
    repository: "oci://ghcr.io/argoproj/argo-helm",
    // renovate: datasource=docker depName=ghcr.io/argoproj/argo-helm/argo-cd
    version: "10.21.3",
    namespace: "argocd",
    release: "argocd",
    crds: { from: "chart" },
    podSecurity: "restricted",
    metricsPort: "metrics",
  },
  // Mounts volumes on the host.
  csiDriverNfs: {
    chart: "csi-driver-nfs",
    repository: "https://kubernetes-csi.github.io/csi-driver-nfs",
    // renovate: datasource=helm depName=csi-driver-nfs registryUrl=https://kubernetes-csi.github.io/csi-driver-nfs
    version: "4.13.6",
    namespace: "csi-driver-nfs",
    crds: { from: "none" },
    podSecurity: "privileged",
  },
  // Uninstalling it keeps the CRDs, and with them the databases.
  cloudNativePg: {
    chart: "cloudnative-pg",
    repository: "https://cloudnative-pg.github.io/charts",
    // renovate: datasource=helm depName=cloudnative-pg registryUrl=https://cloudnative-pg.github.io/charts
    version: "0.30.0",
    kubeVersion: { minor: 29 },
    namespace: "cnpg-system",
    crds: { from: "chart" },
    podSecurity: "restricted",
    metricsPort: "metrics",
  },
  valkey: {
    chart: "valkey",
    repository: "https://valkey.io/valkey-helm",
    // renovate: datasource=helm depName=valkey registryUrl=https://valkey.io/valkey-helm
    version: "1.1.1",
    namespace: "valkey",
    crds: { from: "none" },
    podSecurity: "restricted",
    keepsData: true,
  },
  hydra: {
    chart: "hydra",
    repository: "https://k8s.ory.com/helm/charts",
    // renovate: datasource=helm depName=hydra registryUrl=https://k8s.ory.com/helm/charts
    version: "0.65.0",
    namespace: "hydra",
    crds: { from: "none" },
    podSecurity: "restricted",
  },
  oathkeeper: {
    chart: "oathkeeper",
    repository: "https://k8s.ory.com/helm/charts",
    // renovate: datasource=helm depName=oathkeeper registryUrl=https://k8s.ory.com/helm/charts
    version: "0.65.0",
    namespace: "oathkeeper",
    crds: { from: "none" },
    podSecurity: "restricted",
    metricsPort: "http-metrics",
  },
} as const satisfies Record<string, ChartRow>;

export type ChartName = keyof typeof charts;

/** The chart keys, in the catalogue's order. */
export const chartNames = Object.keys(charts) as ChartName[];

export function releaseName(row: ChartRow): string {
  return row.release ?? row.chart;
}

/** Where a chart is published. */
export type ChartSource = Pick<ChartRow, "chart" | "repository" | "version">;

/** File name of a chart archive, as created by `helm pull` and `helm package`. */
export function chartArchive({ chart, version }: ChartSource): string {
  return `${chart}-${version}.tgz`;
}

/** Whether a chart mirror is a local directory of archives. */
export function isChartDirectory(mirror: string): boolean {
  return !/^(https?|oci):\/\//.test(mirror);
}
