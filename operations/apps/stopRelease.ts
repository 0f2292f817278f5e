import type { apps, core } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../../components/cluster/rollout/pods";
import { sharedName } from "../../components/backup/settings";
import type { OwnRelease } from "../../config/releases";
import { awaitPodsGone } from "../lib/jobs";
import { type Kubectl, listObjects, type StoredObject } from "../lib/kubectl";
import type { RunRecorder } from "../lib/records";

/** An interrupted run leaves a workload at zero replicas, with the original number in this annotation. */
export const replicasNote = "bramble.dev/replicas-before-copy";

type Workload = Pick<StoredObject, "metadata"> & Pick<apps.v1.Deployment, "spec">;

/** The Deployments and StatefulSets that Helm has made for a release. */
async function workloadsOf(kubectl: Kubectl, { name, namespace }: OwnRelease) {
  const kinds = ["deployments", "statefulsets"].map(async (kind) =>
    (await listObjects<Workload>(kubectl, kind, namespace))
      .filter(({ metadata }) => metadata.annotations?.["meta.helm.sh/release-name"] === name)
      .map((one) => ({
        ...one,
        words: [`${kind}/${one.metadata.name}`, "--namespace", namespace],
      })),
  );
  return (await Promise.all(kinds)).flat();
}

/** Stops one of the user's releases while its files are in use, and always starts it again. */
export async function whileReleaseStopped<T>(
  kubectl: Kubectl,
  release: OwnRelease,
  { phase }: Pick<RunRecorder, "phase">,
  work: () => Promise<T>,
): Promise<T> {
  const { name, namespace, backup } = release;
  const workloads = (await workloadsOf(kubectl, release)).map(({ words, metadata, spec }) => {
    const replicas = metadata.annotations?.[replicasNote] ?? String(spec.replicas);
    return { words, replicas, labels: spec.selector.matchLabels };
  });
  try {
    await phase(`stop ${name}`, async () => {
      for (const { words, replicas } of workloads) {
        await kubectl(["annotate", ...words, "--overwrite", `${replicasNote}=${replicas}`]);
        await kubectl(["scale", ...words, "--replicas=0"]);
      }
      for (const { labels } of workloads) await awaitPodsGone(kubectl, namespace, name, labels);
      const user = (await listObjects<Sparse<core.v1.Pod>>(kubectl, "pods", namespace)).find(
        ({ metadata, spec, status }) =>
          status?.phase === "Running" &&
          metadata?.labels?.["app.kubernetes.io/part-of"] !== sharedName &&
          spec?.volumes?.some((one) =>
            backup?.claims.includes(one.persistentVolumeClaim?.claimName ?? ""),
          ),
      );
      if (user)
        throw new Error(
          `pod ${user.metadata?.name ?? ""} still uses the volume: stop what runs it, and repeat`,
        );
    });
    return await work();
  } finally {
    await phase(`start ${name}`, async () => {
      for (const { words, replicas } of workloads) {
        await kubectl(["scale", ...words, `--replicas=${replicas}`]);
        await kubectl(["annotate", ...words, `${replicasNote}-`]);
      }
    });
  }
}

export async function awaitReleaseStarted(kubectl: Kubectl, release: OwnRelease): Promise<void> {
  for (const { words } of await workloadsOf(kubectl, release))
    await kubectl(["rollout", "status", ...words, "--timeout=10m"]);
}
