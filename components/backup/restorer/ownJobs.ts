// Starts, reads and deletes the Jobs of the restorer.
import {
  type Action,
  endOf,
  failed,
  jobFrom,
  type Outcome,
  outcomeOf,
  podOf,
  tagOf,
  templateOf,
} from "./jobs.ts";
import { entryOf } from "./ledger.ts";
import { type CronJob, type Job, pathOf } from "../../cluster/kinds.ts";
import type { Round } from "./round.ts";

/** More Jobs at once would share the same disks and cable, and could exceed a namespace's quota. */
export const mostJobs = 4;

/** This annotation tells the restorer's Jobs from those of `bramble apps restore`. */
const ownMark = "bramble.dev/by-restorer";

export const isOwn = ({ metadata }: Job): boolean => metadata.annotations?.[ownMark] !== undefined;

export const isDeleted = ({ memory }: Round, { metadata }: Job): boolean =>
  memory.deletedJobs.has(metadata.uid);

export const jobNamed = ({ jobs }: Round, namespace: string, name: string): Job | undefined =>
  jobs.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);

/** Creates a Job from a backup's CronJob, and returns the answer of the API. */
export function startJob(round: Round, cronJob: CronJob, action: Action, nodeName?: string) {
  const { generation = 0 } = entryOf(round.ledger.data, tagOf(templateOf(cronJob)) ?? "");
  const job = jobFrom(cronJob, action, { nodeName, variables: { NEWEST: String(generation) } });
  const metadata = { ...job.metadata, annotations: { [ownMark]: "true" } };
  return round.api(pathOf("jobs", metadata.namespace), "POST", { ...job, metadata });
}

export async function deleteJob({ api, memory }: Round, { metadata }: Job): Promise<void> {
  const { namespace, name, uid } = metadata;
  // A newer Job may have the same name by now.
  const options = { propagationPolicy: "Background", preconditions: { uid } };
  await api(pathOf("jobs", namespace, name), "DELETE", options);
  memory.deletedJobs.add(uid);
}

/** How a Job has ended; undefined until its pod has ended too, and after the Job's deletion. */
export function resultOf(round: Round, job: Job): Outcome | undefined {
  const [end, pod] = [endOf(job), podOf(job, round.pods)];
  if (end === undefined || isDeleted(round, job)) return undefined;
  if (pod === undefined)
    return failed(`job ${job.metadata.name}: ${end.message ?? "its pod is gone"}`);
  return ["Succeeded", "Failed"].includes(pod.status.phase ?? "") ? outcomeOf(pod) : undefined;
}
