// Writes to the CronJob of a backup what only the restorer knows.
import { appAnnotation, versionAnnotation } from "./jobs.ts";
import { entryOf } from "./ledger.ts";
import { type CronJob, pathOf, type Pod } from "../../cluster/kinds.ts";
import type { Round } from "./round.ts";

export const hasRun = ({ status }: CronJob): boolean => status?.lastSuccessfulTime !== undefined;

/**
 * Gives a new CronJob the time of its newest backup. The status command, the alerts and the removal
 * of hosts read the age of a backup there.
 */
export async function setLastSuccess(
  { api, ledger }: Round,
  cronJob: CronJob,
  tag: string,
): Promise<void> {
  const { saved } = entryOf(ledger.data, tag);
  if (hasRun(cronJob) || saved === undefined) return;
  const path = pathOf("cronjobs", cronJob.metadata.namespace, cronJob.metadata.name);
  await api(`${path}/status`, "PATCH", { status: { lastSuccessfulTime: saved } });
}

/** Pulumi cannot tell the backups which version runs: an update may fail, or be rolled back. */
export async function setAppVersion(
  { api, pods }: Round,
  { metadata, spec }: CronJob,
): Promise<void> {
  const version = versionOf(metadata.annotations?.[appAnnotation] ?? "", pods);
  const current = spec.jobTemplate.spec.template.metadata?.annotations?.[versionAnnotation];
  if (version === undefined || version === current) return;
  const template = { metadata: { annotations: { [versionAnnotation]: version } } };
  await api(pathOf("cronjobs", metadata.namespace, metadata.name), "PATCH", {
    spec: { jobTemplate: { spec: { template } } },
  });
}

/** The version of an app's newest pod that is ready, or of its newest scheduled run that succeeded. */
function versionOf(app: string, pods: readonly Pod[]): string | undefined {
  const works = ({ metadata: { labels = {} }, status }: Pod) => {
    const job = labels["batch.kubernetes.io/job-name"];
    if (labels["app.kubernetes.io/name"] !== app) return false;
    // Other Jobs, such as that of `before`, may be of a version that has never run.
    if (job !== undefined) return job.replace(/-\d+$/, "") === app && status.phase === "Succeeded";
    return status.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True");
  };
  const age = ({ metadata }: Pod) => metadata.creationTimestamp ?? "";
  const [newest] = pods.filter(works).sort((one, other) => age(other).localeCompare(age(one)));
  return newest?.metadata.labels?.["app.kubernetes.io/version"];
}
