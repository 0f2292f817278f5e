import { charts } from "./charts";

/**
 * Resource quota of a namespace. By default, Bramble only limits memory limits and the number of
 * pods, not requests: in a small cluster, request quotas with enough headroom would add up to more
 * than its capacity, and Prometheus would permanently warn about overcommitment. Memory requests
 * are bounded anyway, because they cannot exceed the limits.
 */
export interface QuotaRow {
  readonly pods: number;
  /** Maximum sum of all memory limits. */
  readonly memoryLimit: string;
  /** Maximum sum of CPU (in cores) and memory requests. */
  readonly cpu?: number | undefined;
  readonly memory?: string | undefined;
}

function quota(pods: number, memoryLimit: string): QuotaRow {
  return { pods, memoryLimit };
}

/** Quota of the media stack's namespace. The memory limits of its eight apps add up to 16 GB. */
export const mediaQuota = quota(60, "48Gi");

/** Quotas of the platform's namespaces and that of the user's apps, well above the needs of a cluster with ten nodes. */
export const quotas: Readonly<Record<string, QuotaRow>> = {
  [charts.traefik.namespace]: quota(10, "4Gi"),
  [charts.metallb.namespace]: quota(30, "6Gi"),
  [charts.certManager.namespace]: quota(20, "4Gi"),
  [charts.kubePrometheusStack.namespace]: quota(50, "16Gi"),
  [charts.loki.namespace]: quota(10, "6Gi"),
  [charts.alloy.namespace]: quota(30, "12Gi"),
  [charts.argoCd.namespace]: quota(30, "12Gi"),
  [charts.csiDriverNfs.namespace]: quota(40, "20Gi"),
  [charts.cloudNativePg.namespace]: quota(10, "2Gi"),
  [charts.valkey.namespace]: quota(10, "8Gi"),
  [charts.hydra.namespace]: quota(10, "2Gi"),
  [charts.oathkeeper.namespace]: quota(10, "2Gi"),
  postgres: quota(20, "16Gi"),
  tracing: quota(10, "4Gi"),
  ops: quota(30, "8Gi"),
  apps: quota(100, "48Gi"),
};
