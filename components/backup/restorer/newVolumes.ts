// Resumes the CronJobs of new volumes. Kubernetes makes a volume on the host of the first pod that uses
// its claim, and a backup's pod would choose that host without regard to the app and its other volumes.
// So Pulumi creates such a CronJob suspended.
import type { Api } from "../../cluster/client.ts";
import { type Claim, type CronJob, type Job, pathOf } from "../../cluster/kinds.ts";
import { actionLabel, isOfBackups, stepsOf, templateOf } from "./jobs.ts";

/** Annotation of a backup's CronJob: its {@link Companions}, as JSON. */
export const companionsAnnotation = "bramble.dev/companions";

/** What decides the host of a volume whose apps are all scheduled or disabled, and so make none. */
export interface Companions {
  /** The other claims whose volumes have to be on the same host. */
  readonly claims: readonly string[];
  /** Those of them that a running app uses. That app chooses the host. */
  readonly awaited: readonly string[];
  /** The node selector, the node affinity and the tolerations of their apps. */
  readonly placement?: object | undefined;
}

interface Seen {
  readonly cronJobs: readonly CronJob[];
  readonly claims: readonly Claim[];
  readonly jobs: readonly Job[];
  /** In milliseconds. */
  readonly now: number;
}

/**
 * The milliseconds that a claim gets to bind to a volume which was found on a host. Until it has, the
 * scheduler may make its companions on another host.
 */
const bindingTime = 30_000;

const placingJobName = (backup: string): string => backup.replace("backup-", "place-");

/** A Job that does nothing. The scheduler has the volumes of its pod made, though it mounts none. */
function placingJob(cronJob: CronJob, claim: string, companions: Companions) {
  const { namespace, name: from, uid } = cronJob.metadata;
  const name = placingJobName(from);
  const labels = {
    ...cronJob.metadata.labels,
    "app.kubernetes.io/name": name,
    [actionLabel]: "place",
  };
  const annotations = { [companionsAnnotation]: JSON.stringify(companions) };
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: from, uid }];
  const pod = templateOf(cronJob);
  const spec = {
    ...pod,
    ...companions.placement,
    initContainers: [],
    containers: [{ ...stepsOf(pod).at(-1), command: ["true"], env: [], volumeMounts: [] }],
    volumes: [claim, ...companions.claims].map((claimName, index) => ({
      name: `claim-${index}`,
      persistentVolumeClaim: { claimName },
    })),
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace, labels, annotations, ownerReferences },
    spec: {
      backoffLimit: 0,
      ttlSecondsAfterFinished: 10,
      template: { metadata: { labels }, spec },
    },
  };
}

/** @param isSettled whether a claim has had its time to bind. */
async function resume(api: Api, seen: Seen, cronJob: CronJob, isSettled: (one: Claim) => boolean) {
  const { namespace, name, annotations } = cronJob.metadata;
  const find = <T extends Claim | Job>(all: readonly T[], wanted: string) =>
    all.find(({ metadata }) => metadata.namespace === namespace && metadata.name === wanted);
  const isBound = (claim: string) => find(seen.claims, claim)?.status?.phase === "Bound";
  const volume = templateOf(cronJob).volumes?.find((one) => one.name === "config");
  const own = volume?.persistentVolumeClaim?.claimName ?? "";
  if (isBound(own))
    return api(pathOf("cronjobs", namespace, name), "PATCH", { spec: { suspend: false } });

  const text = annotations?.[companionsAnnotation];
  const earlier = find(seen.jobs, placingJobName(name))?.metadata;
  // A pod that no host takes would go on asking for what the owner has corrected since.
  if (earlier && earlier.annotations?.[companionsAnnotation] !== text)
    return api(pathOf("jobs", namespace, earlier.name), "DELETE", {
      propagationPolicy: "Background",
      preconditions: { uid: earlier.uid },
    });
  if (earlier || text === undefined) return undefined;
  const companions = JSON.parse(text) as Companions;
  const claims = [own, ...companions.claims].map((one) => find(seen.claims, one));
  const isDue = claims.every((one) => one && isSettled(one)) && companions.awaited.every(isBound);
  return isDue
    ? api(pathOf("jobs", namespace), "POST", placingJob(cronJob, own, companions))
    : undefined;
}

/**
 * Returns the function that resumes each suspended CronJob of the backups whose volume exists, and has
 * the volumes made that no app would make. An error is only logged, so that one volume cannot hold up
 * the others.
 */
export function backupResumer(api: Api): (seen: Seen) => Promise<void> {
  let seenSince = new Map<string | undefined, number>();
  return async (seen) => {
    const { cronJobs, claims, now } = seen;
    seenSince = new Map(claims.map(({ metadata: { uid } }) => [uid, seenSince.get(uid) ?? now]));
    const isSettled = ({ metadata, status }: Claim) =>
      status?.phase === "Bound" || now - (seenSince.get(metadata.uid) ?? now) >= bindingTime;
    for (const cronJob of cronJobs)
      if (cronJob.spec.suspend && isOfBackups(cronJob))
        await resume(api, seen, cronJob, isSettled).catch(console.error);
  };
}
