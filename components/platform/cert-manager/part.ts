import { charts } from "../../../catalogue/charts";
import { flow, of, toIngress, webhook } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";
import { certificateAlerts } from "./alerts";
import { certManagerValues } from "./values";

const chart = charts.certManager;
const controller = of(chart, "cert-manager");
const hook = of(chart, "webhook");
const injector = of(chart, "cainjector");

export const certManager: Part = {
  chart,
  isInstalled: ({ platform }) => platform.certManager.enabled,
  sectionPath: "platform.certManager",
  plannedValues: () => certManagerValues(),
  quotas: { [chart.namespace]: quota(20, "4Gi") },
  apiClients: [controller, hook, injector, of(chart, "startupapicheck")],
  scraped: [controller, hook, injector].map((target) => [target, 9402]),
  flows: [
    webhook(hook, 10250),
    flow(controller, "outside", [443], "Let's Encrypt, and the DNS provider's API"),
    flow(controller, "outside", [53, { number: 53, protocol: "UDP" }], "public DNS records"),
    flow(controller, "outside", [80], "its own look at the answer that proves a name"),
    toIngress(controller),
  ],
  alerts: [{ name: "certificates", alerts: certificateAlerts }],
};
