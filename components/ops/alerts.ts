import type { AlertRow } from "../platform/monitoring/alerts/types";

const day = 24 * 3600;

const answers = 'probe_success{group!="network"}';

export const probeAlerts: readonly AlertRow[] = [
  {
    name: "BrambleAddressDown",
    // Counts failed checks instead of using `for`. Prometheus keeps probing a removed app until it
    // reloads, and the last value then stays for five minutes.
    expression: `max by (app, instance) (${answers} == 0 and count_over_time(${answers}[3m]) - sum_over_time(${answers}[3m]) >= 4)`,
    severity: "critical",
    summary: "An address does not answer.",
    description: "{{ $labels.app }} at {{ $labels.instance }} for 90 seconds.",
  },
  {
    name: "BrambleNetworkDown",
    // Home network endpoints. During an outage, alerts to external receivers may not be delivered.
    expression: 'max by (app, instance) (probe_success{group="network"}) == 0',
    holds: "5m",
    severity: "warning",
    summary: "A part of the network around the cluster does not answer.",
    description: "{{ $labels.app }} at {{ $labels.instance }} for five minutes.",
  },
  {
    name: "BrambleAddressSlow",
    expression:
      'max by (app, instance) (avg_over_time(probe_duration_seconds{group!="network"}[10m])) > 3',
    holds: "10m",
    severity: "warning",
    summary: "An app answers slowly at its address.",
    description: "{{ $labels.instance }} takes {{ $value | humanizeDuration }}.",
  },
  {
    name: "BrambleAddressCertificateExpiring",
    expression: `min by (app, instance) (probe_ssl_earliest_cert_expiry) - time() < ${String(7 * day)}`,
    holds: "1h",
    severity: "warning",
    summary: "The certificate of an address expires soon.",
    description: "{{ $labels.instance }}: in {{ $value | humanizeDuration }}.",
  },
];
