/**
 * The k3s release of a new cluster, unless `k3s.version` is set.
 *
 * @see https://update.k3s.io/v1-release/channels
 */
export const k3sDefaults = {
  // renovate: datasource=github-releases depName=k3s-io/k3s
  version: "v1.37.4+k3s1",
} as const;

/**
 * kube-vip, which moves the API's virtual IP between servers.
 *
 * @see https://kube-vip.io/docs/installation/daemonset/
 */
export const kubeVip = {
  repository: "ghcr.io/kube-vip/kube-vip",
  // renovate: datasource=docker depName=ghcr.io/kube-vip/kube-vip
  tag: "v1.2.3",
} as const;

/**
 * cosign, with which nodes check signatures of images; with the SHA-256 of its releases.
 *
 * @see https://github.com/sigstore/cosign/releases
 */
export const cosign = {
  // renovate: datasource=github-releases depName=sigstore/cosign
  version: "v3.0.6",
  checksums: {
    amd64: "c956e5dfcac53d52bcf058360d579472f0c1d2d9b69f55209e256fe7783f4c74",
    arm64: "bedac92e8c3729864e13d4a17048007cfafa79d5deca993a43a90ffe018ef2b8",
  },
} as const;

/**
 * MiB of memory that k3s itself uses on a Pi 4, with embedded etcd.
 *
 * @see https://docs.k3s.io/reference/resource-profiling
 */
export const k3sMemory = { server: 1400, agent: 270 } as const;
