import { ofKind, type StoredObject } from "../../../components/cluster/objects";
import { span } from "../../lib/diagnosis/check";

/** The age of the newest backup of etcd, a volume or a database. */
export interface BackupAge {
  /** What is backed up, such as `apps/notes-data`. */
  readonly name: string;
  /** Seconds since the newest backup; undefined if there is none. */
  readonly seconds: number | undefined;
  /** Seconds since its backup CronJob was created; 0 for etcd. */
  readonly exists: number;
}

export const etcdBackup = "the cluster (etcd)";

const snapshotAnnotation = "bramble.dev/verified-snapshot";

/**
 * Returns the age of the newest etcd snapshot, and of the newest backup of each volume and
 * database.
 *
 * @param now epoch seconds.
 */
export function backupAges(objects: readonly StoredObject[] | undefined, now: number): BackupAge[] {
  const since = (time: string | undefined) =>
    time === undefined || time === "" ? undefined : now - Date.parse(time) / 1000;
  const snapshots = (objects ?? [])
    .flatMap(({ metadata }) => metadata.annotations?.[snapshotAnnotation] ?? [])
    .sort();
  const jobs = ofKind(objects, "CronJob").filter(
    ({ metadata: { annotations = {} } }) => "bramble.dev/copies" in annotations,
  );
  return [
    ...(snapshots.length === 0
      ? []
      : [{ name: etcdBackup, seconds: since(snapshots.at(-1)), exists: 0 }]),
    ...jobs.map(({ metadata, status }) => ({
      name: `${metadata.namespace ?? ""}/${metadata.name.replace("backup-", "")}`,
      seconds: since(status?.lastSuccessfulTime),
      exists: since(metadata.creationTimestamp) ?? 0,
    })),
  ];
}

export function ageOf({ seconds }: BackupAge): string {
  return seconds === undefined ? "none yet" : `${span(seconds)} ago`;
}
