import { charts } from "../../../catalogue/charts";
import { quota } from "../../../catalogue/quotas";
import { awayFromSites } from "../../app/sitePlacement";
import { mergeValues } from "../../../config/values/mergeValues";
import type { Part } from "../part";
import { csiDriverNfsValues } from "./values";

export const csiDriverNfs: Part = {
  chart: charts.csiDriverNfs,
  isInstalled: ({ storage }) => storage.nfs !== undefined,
  sectionPath: "storage.nfs.driver",
  values: (config) => mergeValues(csiDriverNfsValues(), { node: awayFromSites(config) }),
  quotas: { [charts.csiDriverNfs.namespace]: quota(40, "20Gi") },
};
