import { charts } from "../../../catalogue/charts";
import { flow, of, pods, webhook } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import { usedServices } from "../../../config/derived";
import type { Part } from "../part";
import { cloudNativePgValues } from "./renderPostgres";

const operator = of(charts.cloudNativePg, "cloudnative-pg");

export const postgres: Part = {
  chart: charts.cloudNativePg,
  isInstalled: (config) => usedServices(config).includes("postgres"),
  sectionPath: "services.postgres.operator",
  plannedValues: cloudNativePgValues,
  quotas: { [operator.namespace]: quota(10, "2Gi"), [pods.postgres.namespace]: quota(20, "16Gi") },
  apiClients: [operator, pods.postgres],
  scraped: [
    [operator, 8080],
    [pods.postgres, 9187],
  ],
  flows: [
    webhook(operator, 9443),
    flow(operator, pods.postgres, [5432, 8000], "the state of the instances"),
    flow(pods.postgres, pods.postgres, [5432, 8000], "replication"),
  ],
};
