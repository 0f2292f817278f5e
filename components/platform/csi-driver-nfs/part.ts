import { charts } from "../../../catalogue/charts";
import { quota } from "../../../catalogue/quotas";
import type { Part } from "../part";
import { csiDriverNfsValues } from "./values";

export const csiDriverNfs: Part = {
  chart: charts.csiDriverNfs,
  isInstalled: ({ storage }) => storage.nfs !== undefined,
  section: ({ storage }) => storage.nfs?.driver,
  values: csiDriverNfsValues,
  quotas: { [charts.csiDriverNfs.namespace]: quota(40, "20Gi") },
};
