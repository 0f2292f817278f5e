// Finds and deletes an app's backups, and what the ledger knows of them.
import { randomUUID } from "node:crypto";
import type { Cluster } from "../../../components/updates/deployed";
import { tagOf } from "../../../components/backup/restorer/jobs.ts";
import { type Ledger, ledgerName } from "../../../components/backup/restorer/objects.ts";
import { type Kinds, pathOf, type PodSpec } from "../../../components/cluster/kinds.ts";
import { change } from "../../../components/cluster/api";
import type { AppDataContext } from "../backup";
import { askPlaces, placeName, sizeOf, unreadLines } from "../backups";
import { clusterOf } from "../whileStopped";
import { deleteEnded } from "./objects";
import { dataTagOf } from "./owners";
import type { Row, Search } from "./search";
import { labelOfTag, withoutReason } from "./tags";

/** See `owned` in components/backup/container/forget.sh. */
export interface Owned {
  readonly unread: readonly string[];
  readonly snapshots: readonly {
    readonly tag: string;
    readonly generation: number;
    readonly bytes: number | null;
    readonly repository: string;
    readonly isOwn: boolean;
  }[];
}

const tagOfKey = (key: string) =>
  /^(?:saved|generation|places|made|emptied|compared|waits|restored)\.(.+)$/.exec(key)?.[1];

const editLedger = (cluster: Cluster, edit: (ledger: Ledger) => Ledger) =>
  change<Kinds["configmaps"]>(
    cluster,
    pathOf("configmaps", cluster.restorer, ledgerName),
    (live) => ({
      ...live,
      data: edit(live.data ?? {}),
    }),
  );

/** @param isResumed an earlier deletion has not ended, so it may have left data to prune. */
export async function findBackups(context: AppDataContext, search: Search, isResumed: boolean) {
  const { config } = context;
  const { owners, usage, offers, kept, problems } = search;
  const report = (lines: readonly string[]) =>
    problems.push(...lines.map((line) => unreadLines(config, [line]).trimEnd()));
  const { snapshots, unread } = (await askPlaces(context, "owned")) as Owned;
  report(unread);
  // The tag of one volume may also be that of another's backups before updates.
  const isOffered = (tag: string) =>
    offers(dataTagOf(owners, tag)) &&
    ![tag, withoutReason(tag)].some((one) => usage.users.has(one));
  const all = snapshots.filter(({ tag }) => isOffered(tag));
  const own = all.filter(({ isOwn }) => isOwn);
  const dataOf = (some: typeof all) => [...new Set(some.map(({ tag }) => dataTagOf(owners, tag)))];
  const foreign = dataOf(all.filter(({ isOwn }) => !isOwn));
  for (const tag of foreign)
    kept.set(tag, `some backups of ${labelOfTag(tag)} stay: they may be another stack's`);
  const rows = dataOf(own)
    .sort()
    .map((tag): Row => {
      const some = own.filter((one) => dataTagOf(owners, one.tag) === tag);
      const count = new Set(
        some.filter((one) => !one.tag.includes("+")).map((one) => `${one.tag} ${one.generation}`),
      ).size;
      const places = new Set(some.map(({ repository }) => placeName(config, repository)));
      const size = `${sizeOf(Math.max(...some.map(({ bytes }) => bytes ?? 0)))}${count > 1 ? " at most each" : ""}`;
      return {
        tag,
        what: `${count} backup${count === 1 ? "" : "s"} of ${labelOfTag(tag)}`,
        where: [...places].sort().join(", "),
        size,
      };
    });
  const isObsolete = (tag: string | undefined) =>
    tag !== undefined && isOffered(tag) && !foreign.includes(dataTagOf(owners, tag));
  const isRemembered = Object.keys(usage.ledger).map(tagOfKey).some(isObsolete);

  const remove = async () => {
    const cluster = clusterOf(context);
    // As after `apps restore --empty`: if this run ends early, no app waits for backups that are gone.
    const emptied = rows.map(({ tag }) => [`emptied.${tag}`, new Date().toISOString()] as const);
    await editLedger(cluster, (ledger) => ({ ...ledger, ...Object.fromEntries(emptied) }));
    const TAGS = [...new Set(own.map(({ tag }) => tag))].join(" ");
    const answer = await askPlaces(context, "forget", { TAGS, IS_RESUMED: isResumed ? "yes" : "" });
    const failures = [...unread, ...(answer as { problems: string[] }).problems];
    report(failures);
    if (failures.length > 0) throw new Error("some may be left");
    await deleteEnded(
      cluster,
      usage.pods.filter(({ spec }) => isObsolete(tagOf(spec as PodSpec))),
    );
    await editLedger(cluster, (ledger) => ({
      ...Object.fromEntries(Object.entries(ledger).filter(([key]) => !isObsolete(tagOfKey(key)))),
      forgotten: randomUUID(),
    }));
  };
  return rows.length > 0 || isRemembered || isResumed ? { rows, remove } : undefined;
}
