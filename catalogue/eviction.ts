/**
 * When the kubelet evicts pods from a host, and when they may return.
 *
 * @see https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/
 */
export const eviction = {
  /**
   * Pods are evicted below this percentage of free disk space. It is k3s's default, on which the
   * backup jobs rely too. A large disk needs its larger margin: it is written faster, and the kubelet
   * evicts one pod at a time without knowing whose volume grows.
   */
  diskPercent: 5,
  /**
   * They return when this many MiB more are free, which leaves room to pull their images again. k3s
   * would ask for another 10 %, which is 200 GB of 2 TB.
   */
  reclaimMebibytes: 2048,
  /** How long a host must have had room before they return. k3s would wait five minutes. */
  transitionSeconds: 60,
  /** Pods are evicted below this many MiB of available memory. k3s has no such threshold. */
  memoryMebibytes: 100,
} as const;

/** The field of a pod, and of most charts, that names its priority. */
export interface Priority {
  readonly priorityClassName?: string;
}

/**
 * The priority of pods that all apps need. The kubelet evicts every pod of a lower class in turn,
 * because no eviction shrinks a volume. An existing cluster may reserve this class for its own pods.
 */
export function neverEvicted(config: { readonly cluster: { readonly source: string } }): Priority {
  return config.cluster.source === "k3s" ? { priorityClassName: "system-cluster-critical" } : {};
}
