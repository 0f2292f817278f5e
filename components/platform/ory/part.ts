import { charts } from "../../../catalogue/charts";
import { flow, of, pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import { usedServices } from "../../../config/derived";
import type { Part } from "../part";
import { hydraValues, oathkeeperValues } from "./values";

export const hydra: Part = {
  chart: charts.hydra,
  isInstalled: (config) => usedServices(config).includes("hydra"),
  sectionPath: "services.hydra",
  plannedValues: () => hydraValues(""),
  quotas: { [charts.hydra.namespace]: quota(10, "2Gi") },
  flows: [
    flow(pods.hydra, pods.postgres, [5432], "its database"),
    flow(of(charts.hydra, "hydra-automigrate"), pods.postgres, [5432], "its tables"),
  ],
};

export const oathkeeper: Part = {
  chart: charts.oathkeeper,
  isInstalled: (config) => usedServices(config).includes("oathkeeper"),
  sectionPath: "services.oathkeeper",
  plannedValues: () => oathkeeperValues([], false),
  quotas: { [charts.oathkeeper.namespace]: quota(10, "2Gi") },
  scraped: [[pods.oathkeeper, 9000]],
  flows: [
    flow(pods.oathkeeper, pods.hydra, [4444, 4445], "whether a token is valid"),
    flow(pods.oathkeeper, pods.apps, [], "requests, if the app uses it"),
    flow(pods.oathkeeper, "outside", [443], "keys of other login services"),
  ],
};
