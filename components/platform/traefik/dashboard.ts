import type { Dashboard } from "../monitoring/dashboards/types";
import { curve, list, row } from "../monitoring/dashboards/panels";

/** Requests through Traefik, and TLS certificates. */
export const ingressDashboard: Dashboard = {
  uid: "bramble-ingress",
  title: "Ingress",
  rows: [
    row("Requests", [
      curve("By app", {
        query: "sum by (service) (rate(traefik_service_requests_total[$__rate_interval]))",
        unit: "reqps",
      }),
      curve("Share of errors", {
        query:
          'sum by (service) (rate(traefik_service_requests_total{code=~"5.."}[$__rate_interval])) / sum by (service) (rate(traefik_service_requests_total[$__rate_interval]))',
        unit: "percentunit",
      }),
      curve("Nineteen of twenty take less than", {
        query:
          "histogram_quantile(0.95, sum by (service, le) (rate(traefik_service_request_duration_seconds_bucket[$__rate_interval])))",
        legend: "{{service}}",
        unit: "s",
      }),
      curve("By answer", {
        query:
          "sum by (entrypoint, code) (rate(traefik_entrypoint_requests_total[$__rate_interval]))",
        unit: "reqps",
      }),
      curve("Open connections", {
        query: "sum by (entrypoint) (traefik_open_connections)",
      }),
      list("Addresses handed out", {
        query:
          "max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total)",
        unit: "percentunit",
        from: { green: 0, orange: 0.9, red: 1 },
      }),
    ]),
    row("Certificates", [
      list("Good for", {
        query:
          "min by (namespace, name) (certmanager_certificate_expiration_timestamp_seconds) - time()",
        legend: "{{namespace}}/{{name}}",
        unit: "dtdurations",
        width: 12,
        from: { red: -1e9, orange: 604800, green: 1209600 },
      }),
      list("Ready", {
        query: 'max by (namespace, name) (certmanager_certificate_ready_status{condition="True"})',
        legend: "{{namespace}}/{{name}}",
        width: 12,
        words: { "0": "NO", "1": "yes" },
        from: { red: 0, green: 1 },
      }),
    ]),
  ],
};
