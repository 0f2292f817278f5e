import { ofKind, type StoredObject } from "../../../components/cluster/objects";
import { span } from "../../doctor/check";

/** The newest copy of something. */
export interface BackupAge {
  /** What was copied, such as `apps/notes-data`. */
  readonly name: string;
  /** Seconds since the newest copy; undefined if there is none. */
  readonly seconds: number | undefined;
  /** Seconds since it exists. */
  readonly exists: number;
}

const copyNote = "bramble.dev/verified-snapshot";

/**
 * The age of the newest copy of the cluster's state and of each volume and database.
 *
 * @param now epoch seconds.
 */
export function backupAges(objects: readonly StoredObject[] | undefined, now: number): BackupAge[] {
  const since = (time: string | undefined) =>
    time === undefined || time === "" ? undefined : now - Date.parse(time) / 1000;
  const snapshots = (objects ?? [])
    .flatMap(({ metadata }) => metadata.annotations?.[copyNote] ?? [])
    .sort();
  const jobs = ofKind(objects, "CronJob").filter(
    ({ metadata: { annotations = {} } }) => "bramble.dev/copies" in annotations,
  );
  return [
    ...(snapshots.length === 0
      ? []
      : [{ name: "the cluster (etcd)", seconds: since(snapshots.at(-1)), exists: 0 }]),
    ...jobs.map(({ metadata, status }) => ({
      name: `${metadata.namespace ?? ""}/${metadata.name.replace("backup-", "")}`,
      seconds: since(status?.lastSuccessfulTime),
      exists: since(metadata.creationTimestamp) ?? 0,
    })),
  ];
}

/** The age in words. */
export function ageOf({ seconds }: BackupAge): string {
  return seconds === undefined ? "none yet" : `${span(seconds)} ago`;
}
