import { charts } from "../../../catalogue/charts";
import { flow, of, pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import { awayFromSites } from "../../app/sitePlacement";
import { mergeValues } from "../../../config/values/mergeValues";
import type { Part } from "../part";
import { loki } from "../loki/part";
import { lokiUrl } from "../loki/values";
import { loggingAlerts } from "./alerts";
import { loginAlerts, securityAlerts } from "./securityAlerts";
import { alloyValues } from "./values";

const agent = of(charts.alloy, "alloy");

export const alloy: Part = {
  chart: charts.alloy,
  isInstalled: loki.isInstalled,
  sectionPath: "platform.logging.alloy",
  values: (config) =>
    mergeValues(
      alloyValues({
        lokiUrl,
        ownHosts: config.cluster.source === "k3s",
        hasLoginPage: config.platform.ingress.authentication.type === "users",
      }),
      {
        controller: awayFromSites(config),
      },
    ),
  after: [loki],
  quotas: { [agent.namespace]: quota(30, "12Gi") },
  apiClients: [agent],
  scraped: [[agent, 12345]],
  flows: [
    flow(agent, pods.loki, [3100], "logs"),
    flow(agent, agent, [12345], "who of them reads the cluster's events"),
  ],
  alerts: [
    { name: "logging", alerts: [...loggingAlerts, ...loginAlerts] },
    { name: "security", alerts: securityAlerts, needsOwnHosts: true },
  ],
};
