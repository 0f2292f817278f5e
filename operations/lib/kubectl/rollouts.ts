import { apiThrough, type Kubectl } from "../../../components/cluster/kubectl";
import { Rollouts } from "../../../components/cluster/rollout/Rollouts";
import type { Clock } from "../../../components/cluster/waiting";

const kinds = ["Deployment", "StatefulSet", "DaemonSet"] as const;

/**
 * Waits until workloads are ready, by the same rules as `pulumi up`. CronJobs are skipped.
 *
 * @param references in kubectl's syntax: `deployment/shop`.
 * @throws Error with the pod's status or log if a workload does not start.
 */
export async function awaitRollouts(
  kubectl: Kubectl,
  namespace: string,
  references: readonly string[],
  { tell = () => undefined, clock }: { tell?: (line: string) => void; clock?: Clock } = {},
): Promise<void> {
  const rollouts = new Rollouts(apiThrough(kubectl, { clock }), tell, clock);
  const workloads = references.flatMap((reference) => {
    const [type = "", name = ""] = reference.split("/");
    const kind = kinds.find((one) => type.startsWith(one.toLowerCase()));
    return kind ? { kind, namespace, name } : [];
  });
  const peers = workloads.map(({ name }) => name);
  await Promise.all(workloads.map((workload) => rollouts.ready(workload, peers)));
}
