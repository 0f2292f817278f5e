import type { core } from "@pulumi/kubernetes/types/output";
import { type Api, list, read } from "../api";
import { isTrue } from "../objects";
import type { Wait } from "../waiting";
import { containersOf, diagnose, patience, type Pod } from "./pods";
import type { Sparse } from "../../shared/sparse";

const namespace = "/api/v1/namespaces/kube-system";

async function troubleOf(api: Api, pod: Pod): Promise<Wait> {
  const { name = "" } = pod.metadata ?? {};
  const trouble = await diagnose(api, pod, false);
  if (trouble) {
    // Each power cut counts as a restart, so a pod that is only coming back may seem to loop.
    const seconds = trouble.ended?.isLooping ? patience.starting : trouble.patience;
    return { ...trouble, line: `${name}: ${trouble.line}`, patience: seconds };
  }
  const [first] = containersOf(pod);
  // Kubernetes moves a pod five minutes after its node has gone.
  if (first?.ready) return { line: `the host of ${name} is away`, patience: patience.away + 120 };
  if (first?.state.running === undefined)
    return { line: `${name} has not started`, patience: patience.slow };
  const line = `${name} runs and is not ready, as when pods cannot reach the Kubernetes API`;
  return { line, patience: patience.starting };
}

/** Why the cluster's DNS does not work. Empty if it works, or if its pods cannot be found. */
export async function dnsWaits(api: Api, warn: (line: string) => void): Promise<Wait[]> {
  const service = await read<Sparse<core.v1.Service>>(api, `${namespace}/services/kube-dns`);
  const labels = Object.entries(service?.spec?.selector ?? {}).map((one) => one.join("="));
  if (labels.length === 0) {
    warn("the cluster's DNS was not checked: no Service kube-system/kube-dns names its pods");
    return [];
  }
  const selected = `${namespace}/pods?labelSelector=${encodeURIComponent(labels.join())}`;
  const pods = (await list<Pod>(api, selected)).filter(
    ({ metadata, status }) => !metadata?.deletionTimestamp && status?.phase !== "Failed",
  );
  if (pods.some((pod) => isTrue(pod, "Ready"))) return [];
  const waits = await Promise.all(pods.map((pod) => troubleOf(api, pod)));
  // One ready pod is enough, so wait for the pod whose trouble may last longest.
  const [best] = waits.sort((a, b) => b.patience - a.patience);
  return [best ?? { line: "CoreDNS has no pod", patience: patience.starting }];
}
