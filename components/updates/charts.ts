// The data of Helm releases: its backup before a change, and its return after a loss. Bramble cannot
// give a chart's pods an await container, so a run does for a chart what the restorer does for an app.
import { isServerImage } from "../backup/dataServers";
import { claimJobs, patternOf, podsWith, type Seen } from "../backup/restorer/chartClaims.ts";
import { jobFrom, stepsOf, templateOf } from "../backup/restorer/jobs.ts";
import { runJob, runJobs } from "../backup/runJobs";
import { list } from "../cluster/api";
import {
  type Claim,
  type CronJob,
  pathOf,
  type Pod,
  statusesOf,
  variableOf,
} from "../cluster/kinds.ts";
import { patience } from "../cluster/rollout/pods";
import { until } from "../cluster/waiting";
import { checksum } from "../shared/checksum";
import { existingData } from "./checkpoints";
import {
  type App,
  type Cluster,
  containersIn,
  type Data,
  livePods,
  podTemplate,
  readSettled,
  savedFolder,
  unrelated,
} from "./deployed";
import { regularJob } from "./lastBackup";
import { replaceData } from "./replaceData";
import { awaitStarted, Stops } from "./Stops";

export interface ReleaseName {
  readonly name: string;
  readonly namespace: string;
}

/** A release in the cluster, with the objects of its namespace. */
export interface Chart extends App {
  readonly seen: Seen;
}

export async function seenIn({ api }: Pick<Cluster, "api">, namespace: string): Promise<Seen> {
  const [cronJobs, claims, pods] = await Promise.all([
    list<CronJob>(api, pathOf("cronjobs", namespace)),
    list<Claim>(api, pathOf("persistentvolumeclaims", namespace)),
    list<Pod>(api, pathOf("pods", namespace)),
  ]);
  return { cronJobs, claims, pods };
}

/** The claims whose backup job the restorer has yet to make or to update. */
export const claimsWithoutJob = (seen: Seen): string[] =>
  claimJobs(seen).flatMap(({ claim, wanted, live }) =>
    live && (patternOf(live) ?? patternOf(wanted)) === patternOf(wanted) ? [] : claim,
  );

export function awaitClaimJobs(cluster: Cluster, { name, namespace }: ReleaseName): Promise<void> {
  return until(cluster, `waiting for the backup jobs of ${name}`, async () =>
    claimsWithoutJob(await seenIn(cluster, namespace)).map((claim) => ({
      line: `the restorer makes no backup job for the claim ${namespace}/${claim}: see kubectl logs --namespace ${cluster.restorer} deployment/restorer`,
      patience: patience.away,
    })),
  );
}

export async function readChart(cluster: Cluster, release: ReleaseName): Promise<Chart> {
  const { name, namespace } = release;
  const declared = { name, namespace, ...unrelated, tags: [], reads: [], isRelease: true };
  const { apps } = await readSettled(cluster, { namespaces: [namespace], declared: [declared] });
  const seen = await seenIn(cluster, namespace);
  return { ...declared, controllers: [], data: [], ...apps[0], seen };
}

const claimOf = ({ cronJob }: Data) => savedFolder(cronJob)?.claim ?? "";

const usersOf = ({ seen }: Chart, data: Data) => podsWith(claimOf(data), seen.pods);

/** The data of one of the user's charts. Those of the platform have await containers. */
export const ungatedData = (chart: App): Data[] =>
  existingData([chart]).filter(({ cronJob }) =>
    stepsOf(templateOf(cronJob)).some((step) => variableOf(step, "UNGATED")),
  );

/**
 * Whether a chart stops for its backup: the files of a running database server may not restore. The
 * pods of an operator or a DaemonSet cannot be stopped.
 */
export async function stopsForBackup({ api }: Cluster, chart: Chart): Promise<boolean> {
  const images = chart.controllers.flatMap((one) => containersIn(podTemplate(one)));
  if (ungatedData(chart).length === 0 || !images.some(({ image = "" }) => isServerImage(image)))
    return false;
  const own = (await Promise.all(chart.controllers.map((one) => livePods(api, one)))).flat();
  return chart.data
    .flatMap((data) => usersOf(chart, data))
    .every(({ metadata }) => own.some((pod) => pod.metadata.name === metadata.name));
}

/** Helm's hooks may need the pods. A chart that was down is not awaited: the change may be its repair. */
async function startAgain(cluster: Cluster, stops: Stops, chart: App): Promise<void> {
  await stops.start();
  const controllers = chart.controllers.filter(({ status }) => status?.readyReplicas);
  await awaitStarted(cluster, [{ ...chart, controllers }]);
}

export async function backUpChart(cluster: Cluster, chart: App, isStopped: boolean): Promise<void> {
  const stops = new Stops(cluster);
  await stops.during(isStopped ? [chart] : [], () =>
    runJobs(cluster, existingData([chart]), (data) => regularJob(data, { isStopped })),
  );
  if (isStopped) await startAgain(cluster, stops, chart);
}

/** It changes whenever a chart may have got another folder, which takes a new container at least. */
export function fingerprintOf({ claims, pods }: Seen): string {
  const mounts = claims.flatMap(({ metadata: { name, uid } }) =>
    podsWith(name, pods).map((pod) => {
      const restarts = statusesOf(pod).map(({ restartCount }) => restartCount);
      return [`${uid ?? ""} ${pod.metadata.uid ?? ""}`, restarts.join()] as const;
    }),
  );
  return checksum(Object.fromEntries(mounts));
}

/**
 * Restores the volumes of a chart that have lost their data. What the chart has written there
 * meanwhile is moved aside.
 *
 * @returns whether all volumes could be compared with their backups.
 */
export async function restoreLost(
  cluster: Cluster,
  chart: Chart,
  warn: (line: string) => void,
): Promise<boolean> {
  const lost = new Map<Data, string>();
  let isKnown = true;
  for (const data of ungatedData(chart)) {
    const nodeName = usersOf(chart, data)[0]?.spec.nodeName;
    const job = jobFrom(data.cronJob, "compare", { nodeName });
    const { result, notes } = await runJob(cluster, job, data.hosts);
    if (result === "lost") lost.set(data, "latest");
    if (result !== "failed") continue;
    isKnown = false;
    warn(
      `${chart.name}: whether the volume ${claimOf(data)} still has its data is unknown: ${notes.join("; ")}`,
    );
  }
  if (lost.size === 0) return isKnown;
  const stops = new Stops(cluster);
  const restore = () => replaceData(cluster, stops, [chart], lost);
  const fail = (why: string): never => {
    throw new Error(
      `${chart.name} has lost the data of ${[...lost.keys()].map(claimOf).join(", ")}, and its restore has failed: ${why}\n→ fix that and run this again, or go on without that data: name the claim in releases.${chart.name}.backup.except`,
    );
  };
  const { outcomes, problem } = await stops
    .during([chart], restore, { isRestore: true })
    .catch((error: unknown) => fail((error as Error).message));
  await startAgain(cluster, stops, chart);
  if (problem !== undefined) fail(problem);
  for (const data of lost.keys()) {
    const { time = "", notes = [] } = outcomes.get(data.tag) ?? {};
    const line = `${chart.name}: the volume ${claimOf(data)} had lost its data, and is restored from the backup of ${time}`;
    warn([line, ...notes].join("; "));
  }
  return isKnown;
}
