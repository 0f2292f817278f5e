import type { AlertRow } from "../monitoring/alerts/types";

/** Alerts for the log pipeline from the nodes to Loki. */
export const loggingAlerts: readonly AlertRow[] = [
  {
    name: "BrambleLogsNotArriving",
    expression: "(sum(rate(loki_write_sent_entries_total[15m])) or vector(0)) == 0",
    holds: "15m",
    severity: "warning",
    summary: "No logs arrive at Loki.",
    description: "Alloy has sent nothing for a quarter of an hour, from any node.",
  },
  {
    name: "BrambleLogsLost",
    expression: "sum by (pod) (increase(loki_write_dropped_entries_total[15m])) > 0",
    holds: "5m",
    severity: "warning",
    summary: "Logs are lost on their way to Loki.",
    description: "{{ $labels.pod }} has dropped {{ $value | humanize }} lines in 15 minutes.",
  },
];
