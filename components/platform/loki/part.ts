import { charts } from "../../../catalogue/charts";
import { pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";
import { logsDashboard } from "./dashboard";
import { lokiValues } from "./values";

export const loki: Part = {
  chart: charts.loki,
  isInstalled: ({ platform }) => platform.logging.enabled,
  sectionPath: "platform.logging.loki",
  values: ({ platform }) => lokiValues(platform.logging),
  quotas: { [charts.loki.namespace]: quota(10, "6Gi") },
  scraped: [[pods.loki, 3100]],
  dashboards: [logsDashboard],
};
