import type { core } from "@pulumi/kubernetes/types/input";
import type { Config } from "../../config/schema";
import { siteKey } from "../../config/rules/sites";

/**
 * For a pod that is sent to another site. Without a time limit: Kubernetes would give it up while the
 * link is down, and end it when the link is back.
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
 * Keeps a DaemonSet that tolerates every taint from other sites: Helm would wait for its pods there
 * while the link is down. Empty for a stack without any.
 */
export function awayFromSites({ hosts }: Pick<Config, "hosts">) {
  if (hosts.every(({ site }) => site === undefined)) return {};
  const nodeSelectorTerms = [{ matchExpressions: [{ key: siteKey, operator: "DoesNotExist" }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { affinity: { nodeAffinity } };
}
