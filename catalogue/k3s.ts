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
  tag: "v1.3.3",
} as const;

/**
 * cosign, with which nodes check signatures of images; with the SHA-256 of its releases.
 * This is the release that sigstore/cosign-installer pins, whose action.yml has the same sums.
 *
 * @see https://github.com/sigstore/cosign/releases
 */
export const cosign = {
  // renovate: datasource=github-releases depName=sigstore/cosign
  version: "v3.1.5",
  checksums: {
    amd64: "912502def4baf810eaf36b210a4f51e1da214f9f6d664e2a9a2154cfc67ee0d6",
    arm64: "516893301e9ec0f2594edfcf8f943ec3b3ba96f3aad2b507eff2b71e644e5fca",
  },
} as const;

/**
 * MiB of memory that k3s itself uses on a Pi 4, with embedded etcd.
 *
 * @see https://docs.k3s.io/reference/resource-profiling
 */
export const k3sMemory = { server: 1400, agent: 270 } as const;
