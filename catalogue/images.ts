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

/**
 * All images that are not part of a chart. Tags of linuxserver.io in the format
 * `<version>-ls<build>` are immutable. Their shorter tags (`6.4.4`, `latest`) move with each
 * rebuild.
 *
 * @see https://docs.linuxserver.io/general/understanding-image-tags
 */
export const images = {
  prowlarr: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/prowlarr
    repository: "lscr.io/linuxserver/prowlarr",
    tag: "2.6.5.5623-ls161",
  },
  qbittorrent: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/qbittorrent
    repository: "lscr.io/linuxserver/qbittorrent",
    tag: "5.2.4_v2.0.15-ls479",
  },
  sabnzbd: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/sabnzbd
    repository: "lscr.io/linuxserver/sabnzbd",
    tag: "5.1.3-ls274",
  },
  radarr: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/radarr
    repository: "lscr.io/linuxserver/radarr",
    tag: "6.4.4.10685-ls318",
  },
  sonarr: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/sonarr
    repository: "lscr.io/linuxserver/sonarr",
    tag: "4.0.20.3014-ls325",
  },
  lidarr: {
    // 3.1.0 and older cannot log in to qBittorrent 5.2, which answers 204 instead of "Ok.".
    // renovate: datasource=docker depName=lscr.io/linuxserver/lidarr
    repository: "lscr.io/linuxserver/lidarr",
    tag: "3.1.6.5079-ls48",
  },
  overseerr: {
    // Archived upstream, so there will be no new releases. `seerr` is its successor.
    // renovate: datasource=docker depName=lscr.io/linuxserver/overseerr
    repository: "lscr.io/linuxserver/overseerr",
    tag: "v1.35.0-ls159",
  },
  seerr: {
    // renovate: datasource=docker depName=ghcr.io/seerr-team/seerr
    repository: "ghcr.io/seerr-team/seerr",
    tag: "v3.5.0",
  },
  plex: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/plex
    repository: "lscr.io/linuxserver/plex",
    tag: "1.43.4.10903-e5521bd8c-ls324",
  },
  // Does nothing. k3s runs it in every pod, so it is already on every node.
  pause: {
    // renovate: datasource=docker depName=docker.io/rancher/mirrored-pause
    repository: "docker.io/rancher/mirrored-pause",
    tag: "3.6",
  },
  // The same as k3s runs for the cluster, so it is already on the servers.
  coreDns: {
    // renovate: datasource=docker depName=docker.io/rancher/mirrored-coredns-coredns
    repository: "docker.io/rancher/mirrored-coredns-coredns",
    tag: "1.14.6",
  },
  tailscale: {
    // renovate: datasource=docker depName=ghcr.io/tailscale/tailscale
    repository: "ghcr.io/tailscale/tailscale",
    tag: "v1.102.3",
  },
  // A new major version upgrades the databases of every stack, and there is no way back. Also for
  // backups: pg_dump must not be older than the server.
  postgres: {
    // renovate: datasource=docker depName=ghcr.io/cloudnative-pg/postgresql
    repository: "ghcr.io/cloudnative-pg/postgresql",
    tag: "18.4-minimal-trixie",
  },
  // For applying CRDs: Bramble's Job uses helm and kubectl, the hook of kube-prometheus-stack uses
  // busybox and kubectl.
  helm: {
    // renovate: datasource=docker depName=docker.io/alpine/helm
    repository: "docker.io/alpine/helm",
    tag: "3.19.0",
  },
  busybox: {
    // renovate: datasource=docker depName=docker.io/busybox
    repository: "docker.io/busybox",
    tag: "1.37.0",
  },
  kubectl: {
    // renovate: datasource=docker depName=registry.k8s.io/kubectl
    repository: "registry.k8s.io/kubectl",
    tag: "v1.36.4",
  },
  // Trace storage: accepts OTLP and includes storage, query API and web interface.
  jaeger: {
    // renovate: datasource=docker depName=docker.io/jaegertracing/jaeger
    repository: "docker.io/jaegertracing/jaeger",
    tag: "2.20.0",
  },
  blackboxExporter: {
    // renovate: datasource=docker depName=quay.io/prometheus/blackbox-exporter
    repository: "quay.io/prometheus/blackbox-exporter",
    tag: "v0.28.0",
  },
  gatus: {
    // renovate: datasource=docker depName=ghcr.io/twin/gatus
    repository: "ghcr.io/twin/gatus",
    tag: "v5.36.0",
  },
  tinyauth: {
    // renovate: datasource=docker depName=ghcr.io/tinyauthapp/tinyauth
    repository: "ghcr.io/tinyauthapp/tinyauth",
    tag: "v5.1.3",
  },
  restic: {
    // renovate: datasource=docker depName=docker.io/restic/restic
    repository: "docker.io/restic/restic",
    tag: "0.19.1",
  },
  // Copies SQLite databases with the backup API in Python's standard library.
  python: {
    // renovate: datasource=docker depName=docker.io/library/python
    repository: "docker.io/library/python",
    tag: "3.14.0-alpine3.22",
  },
  // Runs the wiring scripts. Since 22.18, Node.js runs TypeScript without a build step.
  node: {
    // renovate: datasource=docker depName=docker.io/library/node
    repository: "docker.io/library/node",
    tag: "24.16.0-alpine3.23",
  },
  exportarr: {
    // renovate: datasource=docker depName=ghcr.io/onedr0p/exportarr
    repository: "ghcr.io/onedr0p/exportarr",
    tag: "v2.3.0",
  },
  qbittorrentExporter: {
    // renovate: datasource=docker depName=ghcr.io/martabal/qbittorrent-exporter
    repository: "ghcr.io/martabal/qbittorrent-exporter",
    tag: "v2.0.1",
  },
} as const satisfies Record<string, Image>;

/** The image reference for the container runtime, with the digest if there is one. */
export function imageReference(image: Image): string {
  const tagged = `${image.repository}:${image.tag}`;
  return image.digest === undefined ? tagged : `${tagged}@${image.digest}`;
}
