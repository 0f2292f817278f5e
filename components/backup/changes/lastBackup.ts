import { templateOf } from "../restorer/jobs.ts";
import type { Container } from "../restorer/objects.ts";
import type { App, Cluster, Controller, Data } from "./deployed";
import { runJobs } from "./runJobs";
import type { Stops } from "./Stops";

/** Set to `true`, it lets a change go ahead without its backup. */
export const skipVariable = "BRAMBLE_SKIP_BACKUP";

export const notBackedUp = (what: string, error: unknown): string =>
  `${what}, because the backup before it has failed: ${(error as Error).message}\n→ fix that, or go on without a backup: ${skipVariable}=true`;

/** The apps of Argo CD and adopted ones outlast the stack, so they keep running. */
const isPulumis = ({ metadata: { labels, annotations } }: Controller) =>
  labels?.["app.kubernetes.io/managed-by"] === "pulumi" &&
  !annotations?.["argocd.argoproj.io/tracking-id"];

interface Kind {
  readonly name?: string;
  /** Its apps are stopped, so it finds no pod to run beside, and no server to dump. */
  readonly isStopped?: boolean;
  /** It gets as many tries as at night. */
  readonly isRetried?: boolean;
}

/** The Job that the CronJob would start, and that goes with it. */
export function regularJob({ cronJob }: Data, { name: own, isStopped, isRetried }: Kind = {}) {
  const { name, namespace, uid, labels } = cronJob.metadata;
  const pod = templateOf(cronJob);
  const told = (step: Container) => ({
    ...step,
    env: [...(step.env ?? []), { name: "STOPPED", value: "yes" }],
  });
  const stopped = {
    affinity: undefined,
    initContainers: pod.initContainers?.map(told),
    containers: pod.containers.map(told),
  };
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true },
  ];
  const { spec } = cronJob.spec.jobTemplate;
  const template = { ...spec.template, spec: { ...pod, ...(isStopped && stopped) } };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: own ?? `${name}-last`, namespace, labels, ownerReferences },
    spec: { ...spec, ...(!isRetried && { backoffLimit: 0 }), template },
  };
}

/** Stops apps that are about to go, and makes the backups from which they would come back. */
export async function lastBackup(
  cluster: Cluster,
  stops: Stops,
  apps: readonly App[],
  data: readonly Data[],
) {
  const saved = data.filter(({ exists }) => exists);
  const stopped = apps.filter(
    (app) => app.controllers.every(isPulumis) && app.data.some((one) => saved.includes(one)),
  );
  const isStopped = (one: Data) => stopped.some((app) => app.data.includes(one));
  await stops.during(stopped, async () => {
    const jobOf = (one: Data) => regularJob(one, { isStopped: isStopped(one) });
    // An update keeps the files that its backup lacks. Here they may go with their volume.
    for (const [tag, { isIncomplete, notes }] of await runJobs(cluster, saved, jobOf))
      if (isIncomplete) throw new Error(`${tag}: ${notes.join("; ")}`);
  });
}
