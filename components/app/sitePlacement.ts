import type { core } from "@pulumi/kubernetes/types/input";
import type { Config } from "../../config/schema";
import { siteKey } from "../../config/rules/sites";

/**
 * Tolerations of a pod at another site. They have no time limit: otherwise Kubernetes would evict
 * the pod while the link is down, and stop it when the link is back.
 */
export const siteTolerations: readonly core.v1.Toleration[] = [
  { key: siteKey, operator: "Exists", effect: "NoSchedule" },
  ...["not-ready", "unreachable"].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: "Exists",
    effect: "NoExecute",
  })),
];

/**
 * Affinity that keeps a DaemonSet away from other sites although it tolerates every taint. Helm
 * would wait for the pods there while the link is down. Empty if the stack has no other site.
 */
export function awayFromSites({ hosts }: Pick<Config, "hosts">) {
  if (hosts.every(({ site }) => site === undefined)) return {};
  const nodeSelectorTerms = [{ matchExpressions: [{ key: siteKey, operator: "DoesNotExist" }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { affinity: { nodeAffinity } };
}
