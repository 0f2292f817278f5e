/** A pinned container image. It must support amd64 and arm64. */
export interface Image {
  /** Registry and name, such as `lscr.io/linuxserver/radarr`. */
  readonly repository: string;
  /** An immutable tag, never `latest`. Also used as the app's version label. */
  readonly tag: string;
  /**
   * Digest of the multi-architecture index, `sha256:…`. Optional. Only use a digest read from the
   * registry itself, not one copied from elsewhere.
   */
  readonly digest?: string;
}

/** The images that belong neither to a chart nor to one media app. */
export const images = {
  // Does nothing. k3s runs it in every pod, so it is already on every node.
  pause: {
    // renovate: datasource=docker depName=docker.io/rancher/mirrored-pause
    repository: "docker.io/rancher/mirrored-pause",
    tag: "3.10.2",
  },
  // The image that k3s runs for the cluster's DNS, so the servers already have it.
  coreDns: {
    // renovate: datasource=docker depName=docker.io/rancher/mirrored-coredns-coredns
    repository: "docker.io/rancher/mirrored-coredns-coredns",
    tag: "1.15.0",
  },
  // Not every release of Tailscale gets an image, so take the tag from the registry.
  tailscale: {
    // renovate: datasource=docker depName=ghcr.io/tailscale/tailscale
    repository: "ghcr.io/tailscale/tailscale",
    tag: "v1.106.6",
  },
  // A new major version upgrades the databases of every stack, and there is no way back. Backup
  // Jobs use this image too, because pg_dump must not be older than the server.
  postgres: {
    // renovate: datasource=docker depName=ghcr.io/cloudnative-pg/postgresql
    repository: "ghcr.io/cloudnative-pg/postgresql",
    tag: "18.7-minimal-trixie",
  },
  // A long-term release, which backup Jobs use too. There is no way back from a new major version.
  mariadb: {
    // renovate: datasource=docker depName=docker.io/library/mariadb
    repository: "docker.io/library/mariadb",
    tag: "11.8.10-noble",
  },
  // For applying CRDs: Bramble's Job uses helm and kubectl, the hook of kube-prometheus-stack uses
  // busybox and kubectl.
  helm: {
    // The image follows Helm's releases with a delay, so its tag may be behind Helm's.
    // renovate: datasource=docker depName=docker.io/alpine/helm
    repository: "docker.io/alpine/helm",
    tag: "4.3.2",
  },
  busybox: {
    // renovate: datasource=docker depName=docker.io/busybox
    repository: "docker.io/busybox",
    tag: "1.38.0",
  },
  kubectl: {
    // renovate: datasource=docker depName=registry.k8s.io/kubectl
    repository: "registry.k8s.io/kubectl",
    tag: "v1.37.4",
  },
  // Trace storage: accepts OTLP and includes storage, query API and web interface. It stays at 2.20:
  // 2.21 has removed `/api/services` and the search in `/api/traces`, which Grafana's data source calls.
  jaeger: {
    // renovate: datasource=docker depName=docker.io/jaegertracing/jaeger
    repository: "docker.io/jaegertracing/jaeger",
    tag: "2.20.0",
  },
  blackboxExporter: {
    // renovate: datasource=docker depName=quay.io/prometheus/blackbox-exporter
    repository: "quay.io/prometheus/blackbox-exporter",
    tag: "v0.30.0",
  },
  gatus: {
    // renovate: datasource=docker depName=ghcr.io/twin/gatus
    repository: "ghcr.io/twin/gatus",
    tag: "v5.38.0",
  },
  tinyauth: {
    // renovate: datasource=docker depName=ghcr.io/tinyauthapp/tinyauth
    repository: "ghcr.io/tinyauthapp/tinyauth",
    tag: "v5.2.0",
  },
  // It stays at 0.19: with one damaged snapshot file, as a power cut can leave, `restic snapshots` of
  // 0.20 fails instead of listing the others. That would stop all backups and restores there.
  restic: {
    // renovate: datasource=docker depName=docker.io/restic/restic
    repository: "docker.io/restic/restic",
    tag: "0.19.1",
  },
  // Copies SQLite databases with the backup API in Python's standard library.
  python: {
    // renovate: datasource=docker depName=docker.io/library/python
    repository: "docker.io/library/python",
    tag: "3.15.3-alpine3.25",
  },
  // Runs the wiring scripts. Node.js runs TypeScript without a build step.
  node: {
    // renovate: datasource=docker depName=docker.io/library/node
    repository: "docker.io/library/node",
    tag: "26.15.1-alpine3.25",
  },
  exportarr: {
    // renovate: datasource=docker depName=ghcr.io/onedr0p/exportarr
    repository: "ghcr.io/onedr0p/exportarr",
    tag: "v2.3.0",
  },
  qbittorrentExporter: {
    // renovate: datasource=docker depName=ghcr.io/martabal/qbittorrent-exporter
    repository: "ghcr.io/martabal/qbittorrent-exporter",
    tag: "v2.0.4",
  },
} as const satisfies Record<string, Image>;

/** The image reference for the container runtime, with the digest if there is one. */
export function imageReference(image: Image): string {
  const tagged = `${image.repository}:${image.tag}`;
  return image.digest === undefined ? tagged : `${tagged}@${image.digest}`;
}
