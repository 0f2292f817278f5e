import type * as pulumi from "@pulumi/pulumi";
import type { Readiness } from "../cluster/rollout/Readiness";
import { Rollouts } from "../cluster/rollout/Rollouts";
import { valueOf } from "../engine/outside";
import { Task } from "../engine/Task";
import {
  awaitClaimJobs,
  claimsWithoutJob,
  fingerprintOf,
  readChart,
  type ReleaseName,
  restoreLost,
  seenIn,
} from "../updates/charts";
import type { Cluster } from "../updates/deployed";

interface Guarded extends ReleaseName {
  readonly release: pulumi.CustomResource;
  /** Namespace of the restorer. */
  readonly restorer: string;
}

/**
 * Adds the task that gives a chart its lost data back. It is due when a pod with a volume has started
 * since the last run. A preview leaves it out: a mere power cut would show as a change.
 */
export function guardVolumes(
  { name, namespace, release, restorer }: Guarded,
  readiness: Readiness | undefined,
  parent: pulumi.Resource,
): pulumi.Resource {
  const installed = async (): Promise<Cluster | undefined> => {
    const [rollouts, id] = [await readiness?.rollouts, await valueOf(release.id)];
    await valueOf(release.urn);
    // The release has no ID if `--target` has skipped its creation.
    if (!rollouts || !id || readiness?.outside.isPreview) return undefined;
    const { api, tell, clock } = rollouts;
    return { api, tell, clock, restorer };
  };
  const isDue = async (compared: string | undefined) => {
    const cluster = await installed();
    const seen = cluster && (await seenIn(cluster, namespace));
    return !!seen && (fingerprintOf(seen) !== compared || claimsWithoutJob(seen).length > 0);
  };
  const run = async () => {
    const cluster = await installed();
    if (!cluster || !readiness) return undefined;
    // A new claim has no volume before its pod has a host. A chart may also crash for lack of its
    // data, so a failure is left to the last check of the run.
    const rollouts = new Rollouts(cluster.api, cluster.tell, cluster.clock);
    if (!readiness.isSkipped) await rollouts.releaseReady(namespace, name).catch(String);
    await awaitClaimJobs(cluster, { name, namespace });
    const chart = await readChart(cluster, { name, namespace });
    const isKnown = await restoreLost(cluster, chart, readiness.outside.warn);
    return isKnown ? fingerprintOf(await seenIn(cluster, namespace)) : "unknown";
  };
  return new Task(`${name}-volumes`, { isDue, run }, { parent });
}
