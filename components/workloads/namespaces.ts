import { pods } from "../../catalogue/network";
import type { Config } from "../../config/schema";
import { installedParts } from "../platform/parts";
import { appRoutes } from "./routes";
import { stackWorkloads } from "./workloads";

/** The namespaces whose pods the network policies of a stack may name. */
export function installedNamespaces(config: Config): Set<string> {
  const workloads = stackWorkloads(config);
  return new Set([
    ...installedParts(config).flatMap(({ quotas }) => Object.keys(quotas)),
    ...workloads.map(({ namespace }) => namespace),
    ...(workloads.some(({ service }) => service) ? [pods.apps.namespace] : []),
    ...appRoutes(config).map(({ namespace }) => namespace),
    ...(config.cluster.source === "existing" ? [pods.objectBackups.namespace] : []),
  ]);
}
