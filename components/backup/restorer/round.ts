// What the steps of reconcile.ts share: the state of one round, and what lasts between rounds.
import type { Api } from "../../cluster/client.ts";
import type { Head } from "./jobs.ts";
import type { Draft } from "./ledger.ts";
import type { Ledger } from "./objects.ts";
import {
  type CronJob,
  type Database,
  type Job,
  pathOf,
  type Pod,
  type Stored,
} from "../../cluster/kinds.ts";

/** The objects of the namespaces that have backups. */
export interface Seen {
  readonly pods: readonly Pod[];
  readonly jobs: readonly Job[];
  readonly cronJobs: readonly CronJob[];
  readonly databases: readonly Database[];
  readonly roles: readonly Database[];
  readonly ledger: Ledger;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** What the places answered; see `list` in container/restic.sh. */
export interface Listing {
  readonly newest: Readonly<Record<string, string | undefined>>;
  readonly states: readonly ("open" | "missing" | "foreign" | "away")[];
  readonly problem: string;
  readonly heads?: Readonly<Record<string, Head | undefined>>;
}

/** What this process has asked one destination. */
interface Inquiry {
  readonly destination: string;
  /** The UID of the Job whose answer counts. */
  job?: string;
  listing?: Listing;
  /** When to ask again, even if nothing waits for the answer. Default: at once. */
  due?: number;
  /** Whether the Job that copies backups between the places has been started. */
  isSynced?: boolean;
}

/** Work that can be paused: the listing, the restore of a tag, or the retry of a role. */
type Work = "list" | `data/${string}` | `role/${string}`;

/** What lasts between rounds. It is not in the ledger, which may come from an old etcd snapshot. */
export interface Memory {
  inquiry: Inquiry;
  /** The key of this name in the ledger, as it was last seen. */
  forgotten?: string | undefined;
  readonly pauses: Map<Work, { until: number; failures: number }>;
  /** The UIDs of deleted Jobs. The watch still shows such a Job for a moment. */
  readonly deletedJobs: Set<string | undefined>;
}

/** One pass over all volumes and databases. */
export interface Round extends Omit<Seen, "ledger"> {
  readonly api: Api;
  readonly memory: Memory;
  readonly ledger: Draft;
  /** The restorer's unfinished Jobs, including the restores that this round has started. */
  runningJobs: number;
}

export const isPaused = ({ memory, now }: Round, work: Work): boolean =>
  (memory.pauses.get(work)?.until ?? 0) > now;

/**
 * Pauses work for five seconds, so that the watches show its effect before it is repeated. After a
 * failure, the pause is doubled for each failure so far, up to two minutes.
 */
export function pause({ memory, now }: Round, work: Work, { hasFailed = false } = {}): void {
  const failures = (memory.pauses.get(work)?.failures ?? 0) + Number(hasFailed);
  const seconds = hasFailed ? Math.min(5 * 2 ** failures, 120) : 5;
  memory.pauses.set(work, { failures, until: now + 1000 * seconds });
}

export async function annotate(
  { api }: Round,
  kind: "pods" | "databases" | "databaseroles",
  { metadata: { namespace, name } }: Stored,
  annotations: Readonly<Record<string, string>>,
): Promise<void> {
  await api(pathOf(kind, namespace, name), "PATCH", { metadata: { annotations } });
}
