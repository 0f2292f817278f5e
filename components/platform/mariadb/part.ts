import { flow, pods } from "../../../catalogue/network";
import { quota } from "../../../catalogue/quotas";
import { usedServices } from "../../../config/derived";
import type { Part } from "../part";

export const mariadb: Part = {
  isInstalled: (config) => usedServices(config).includes("mariadb"),
  // Many pods, because each database has a small account pod.
  quotas: { [pods.mariadb.namespace]: quota(100, "32Gi") },
  flows: [flow(pods.mariadbAccounts, pods.mariadb, [3306], "users and their passwords")],
};
