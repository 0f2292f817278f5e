import type { AlertRow } from "../monitoring/alerts/types";

export const ingressAlerts: readonly AlertRow[] = [
  {
    name: "BrambleIngressErrors",
    expression:
      'sum by (service) (rate(traefik_service_requests_total{code=~"5.."}[10m])) / sum by (service) (rate(traefik_service_requests_total[10m])) > 0.1 and sum by (service) (increase(traefik_service_requests_total{code=~"5.."}[10m])) > 10',
    holds: "5m",
    severity: "warning",
    summary: "An app answers many requests with an error.",
    description: "{{ $labels.service }}: {{ $value | humanizePercentage }} in ten minutes.",
  },
];
