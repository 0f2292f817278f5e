import type { AlertRow } from "../monitoring/alerts/types";

export const deliveryAlerts: readonly AlertRow[] = [
  {
    name: "BrambleApplicationOutOfSync",
    // The status is `Unknown` while Argo CD cannot read the repository, or an object that the
    // manifests name.
    expression: 'max by (name, project) (argocd_app_info{sync_status!="Synced"}) == 1',
    holds: "30m",
    severity: "warning",
    summary: "An application differs from Git, and Argo CD cannot fix it.",
    description: "{{ $labels.name }} of project {{ $labels.project }}.",
  },
  {
    name: "BrambleApplicationUnhealthy",
    expression:
      'max by (name, health_status) (argocd_app_info{health_status=~"Degraded|Missing|Unknown"}) == 1',
    holds: "15m",
    severity: "warning",
    summary: "An application that Argo CD delivers is not healthy.",
    description: "{{ $labels.name }} is {{ $labels.health_status }}.",
  },
];
