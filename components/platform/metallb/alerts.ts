import type { AlertRow } from "../monitoring/alerts/types";

export const addressAlerts: readonly AlertRow[] = [
  {
    name: "BrambleNoAddressLeft",
    expression:
      "max by (pool) (metallb_allocator_addresses_in_use_total) >= max by (pool) (metallb_allocator_addresses_total)",
    holds: "10m",
    severity: "warning",
    summary: "A pool of addresses is used up: the next Service gets none.",
    description: "All {{ $value | humanize }} addresses of pool {{ $labels.pool }} are in use.",
  },
  {
    name: "BrambleAddressConfigStale",
    expression: "max(metallb_k8s_client_config_stale_bool) == 1",
    holds: "10m",
    severity: "warning",
    summary: "MetalLB rejects its configuration and keeps the old one.",
    description: "See the events of its pools.",
  },
];
