import { parts } from "../../../components/platform/parts";
import { annotations } from "../../../components/platform/monitoring/dashboards/annotations";
import { dashboards } from "../../../components/alerting/dashboards";

/** Every expression that Grafana sends to Prometheus, with its variables filled in. */
export function dashboardExpressions(all = dashboards(parts, "media")) {
  const marks = annotations.map(({ title, expression }) => ({ where: title, expression }));
  const panels = all.flatMap(({ uid, rows }) =>
    rows
      .flatMap(({ panels }) => panels)
      .filter(({ asks }) => asks !== "loki")
      .flatMap(({ title, queries }) =>
        queries.map(({ expression }) => ({ where: `${uid}, ${title}`, expression })),
      ),
  );
  return [...marks, ...panels].map(({ where, expression }) => ({
    where,
    expression: expression
      .replaceAll("$__rate_interval", "2m")
      .replaceAll("$__interval_ms", "60000")
      .replaceAll("$node", ".+"),
  }));
}
