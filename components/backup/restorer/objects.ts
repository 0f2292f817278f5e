// What the restorer and Bramble's pods tell each other through the cluster's objects.
import { type Pod, statusesOf, variableOf } from "../../cluster/kinds.ts";

/**
 * What the cluster remembers of its data, in a ConfigMap:
 *
 * - `first`: the keys were made with this cluster, so no earlier one has backups for it.
 * - `listed`: the `destinationAnnotation` with which all places have told their backups.
 * - `saved.<tag>`, `generation.<tag>`, `places.<tag>`: the newest backup, and the repositories with it.
 * - `made.<tag>`: the `Outcome` of a backup before an update, until the restorer has moved it into those keys.
 * - `emptied.<tag>`: the time of `apps restore --empty`, until the next backup or restore.
 * - `compared.<tag>`: whether a database is known not to be older than its newest backup.
 * - `forgotten`: changes whenever `apps delete --backups` has deleted backups.
 * - `stopped`, `stopped.<id>`: see stopped.ts.
 * - `history.<app>`: what a finished restore has left of the app's history; see updates/checkpoints.ts.
 * - `waits.<tag>`: why its data is not back yet. `restored.<tag>`: a `Restored`.
 */
export type Ledger = Readonly<Record<string, string | undefined>>;

export const ledgerName = "ledger";

/** The variable by which an init container names the data that it waits for. */
export const gateVariable = "WAITS_FOR";

/** The annotation of a pod by which the restorer talks to such a container. */
export const gateAnnotation = (container: string): string => `bramble.dev/${container}`;

/** The init containers of a pod that have not found their data yet. */
export function closedGates(pod: Pod) {
  if (pod.metadata.deletionTimestamp || pod.status.phase === "Failed") return [];
  return (pod.spec.initContainers ?? []).flatMap((container) => {
    const { name } = container;
    const tag = variableOf(container, gateVariable);
    const { running, terminated } = statusesOf(pod).find((one) => one.name === name)?.state ?? {};
    if (tag === undefined || terminated?.exitCode === 0) return [];
    return [{ pod, name, tag, isRunning: running !== undefined }];
  });
}

/**
 * The database of MariaDB that a pod looks after and has not found yet, and since when it has looked.
 * See `watch` in container/mariadb.sh.
 */
export function missingDatabase({ metadata, spec, status }: Pod) {
  const tag = spec.containers[0] && variableOf(spec.containers[0], gateVariable);
  const { started, state } = status.containerStatuses?.[0] ?? {};
  if (tag === undefined || started || metadata.deletionTimestamp || status.phase === "Failed")
    return [];
  return [{ tag, since: Date.parse(state?.running?.startedAt ?? "") }];
}

/**
 * A locale that PostgreSQL does not have. With it CloudNativePG manages a database but cannot create
 * it empty, and the status of the `Database` tells that it is missing.
 */
export const withheld = "waits-for-its-data";

export const isDatabaseTag = (tag: string): boolean => /^(postgres|mariadb)-[^.]+$/.test(tag);

export const databaseTag = (database: string, server = "postgres"): string =>
  `${server}-${database}`;
