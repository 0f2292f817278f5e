import { charts } from "../../../catalogue/charts";
import { quota } from "../../../catalogue/quotas";
import { usedServices } from "../../../config/derived";
import type { Part } from "../part";
import { valkeyValues } from "./values";

export const valkey: Part = {
  chart: charts.valkey,
  isInstalled: (config) => usedServices(config).includes("valkey"),
  sectionPath: "services.valkey",
  plannedValues: ({ services }) => valkeyValues(services.valkey.storage),
  quotas: { [charts.valkey.namespace]: quota(10, "8Gi") },
};
