import type { AlertRow } from "../monitoring/alerts/types";

const day = 24 * 3600;

export const certificateAlerts: readonly AlertRow[] = [
  {
    name: "BrambleCertificateExpiring",
    expression: `min by (namespace, name) (certmanager_certificate_expiration_timestamp_seconds) - time() < ${String(10 * day)}`,
    holds: "1h",
    severity: "warning",
    summary: "A certificate expires soon and was not renewed.",
    description:
      "{{ $labels.namespace }}/{{ $labels.name }} expires in {{ $value | humanizeDuration }}.",
  },
  {
    name: "BrambleCertificateNotReady",
    expression:
      'max by (namespace, name) (certmanager_certificate_ready_status{condition!="True"}) == 1',
    holds: "30m",
    severity: "warning",
    summary: "A certificate is not ready.",
    description: "{{ $labels.namespace }}/{{ $labels.name }} has not been ready for half an hour.",
  },
];
