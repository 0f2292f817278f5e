import { charts } from "../../catalogue/charts";
import { pods } from "../../catalogue/network";

/**
 * The claims of Prometheus, Alertmanager and Loki, as shell patterns. Their StatefulSets create
 * them again, so they are deleted with their host. Any other claim in these namespaces belongs to
 * the user.
 */
export const renewableClaims: readonly string[] = [
  `${charts.kubePrometheusStack.namespace}/prometheus-*-db-prometheus-*`,
  `${charts.kubePrometheusStack.namespace}/alertmanager-*-db-alertmanager-*`,
  `${charts.loki.namespace}/storage-loki-*`,
];

/**
 * Option for each verb of k3s-node.sh that takes volumes off a node. Without it, all volumes are
 * moved.
 */
export const renewableOption = ["--renewable", renewableClaims.join(" ")];

/** A claim, and the host that one of its apps has to run on. */
export interface PlacedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly node?: { readonly name: string } | undefined;
}

/** Option that sends the volumes of a dead host to the hosts that their apps name now. */
export function pinnedOption(claims: readonly PlacedClaim[]): string[] {
  const pins = claims.flatMap(({ namespace, name, node }) =>
    node ? `${namespace}/${name}=${node.name}` : [],
  );
  return pins.length > 0 ? ["--pinned", pins.join(" ")] : [];
}

/**
 * Jaeger's claim. Nothing creates it again, so it is moved like an app's claim. It has no backup.
 */
const traces = `${pods.jaeger.namespace}/jaeger`;

/** Options for a host that has lost its disk: the volumes that may start empty without a backup. */
export function lostDiskOptions(discardVolumes: readonly string[]): string[] {
  return ["--discard", [...discardVolumes, traces].join(" "), ...renewableOption];
}
