import { tagOf } from "../../../components/backup/restorer/jobs.ts";
import type { PodSpec } from "../../../components/cluster/kinds.ts";
import { stoppedIn } from "../../../components/backup/restorer/stopped.ts";
import type { Inventory } from "../../../operations/apps/backups";
import { FakeApi, type Stored } from "./FakeApi";
import { type Pod, tagsOf, variable } from "./pods";
import { Writes } from "./Writes";

/** What a volume or a database holds. */
export interface Content {
  readonly writes: readonly number[];
  /** The restore that it last came from. */
  readonly moment: string;
  /** The work that has begun to change it, and has not succeeded. */
  readonly unfinished?: "restore" | "migration" | undefined;
  /** Only the folders of a `StorageCluster` have these: the lines of .bramble, and the files' times. */
  readonly marks?: readonly number[] | undefined;
  readonly isWritten?: boolean | undefined;
  readonly writtenAt?: number | undefined;
  /** It has .restoring/found. */
  readonly isHeld?: boolean | undefined;
}

export interface Backup extends Content {
  readonly tag: string;
  readonly generation: number;
  readonly reason: string;
  readonly time: string;
  /** The last write that any app had acknowledged by then. */
  readonly last: number;
}

/** How a container ends. */
export type Exit = readonly [exitCode: number, message?: string];

export const restorer = "restorer";

/** Adds volumes, databases, their backups and the work of the backup jobs to the API. */
export class FakeData extends FakeApi {
  readonly data = new Map<string, Content>();
  readonly backups: Backup[] = [];
  private readonly drafts: Backup[] = [];
  readonly writes = new Writes();
  readonly acknowledged = this.writes.acknowledged;
  /** The backups that the user has asked for. Each excuses the writes after it, once. */
  readonly requested = new Set<Backup | undefined>();
  /** Whether the apps in `writers` get a write each second. */
  isWritten = false;
  writers = ["shop"];
  /** The apps that were scaled to 0, and have not run since. */
  readonly stopped = new Set<string>();
  /** Backup jobs for which `<action> <tag>` matches fail. */
  failing = /^$/;
  /** What the list of backups says of the places that do not answer. */
  unreadPlaces: string[] = [];
  /** The tag of a volume with a file that its jobs cannot read. */
  unreadable: string | undefined;
  /** `<action> <tag>` of each backup job, and `before <image>`, as they ended. */
  readonly done: string[] = [];
  /** What must never happen, and has. */
  readonly faults: string[] = [];
  /** How long the backup job `<action> <tag>` takes, if not three seconds. */
  readonly jobSeconds = new Map<string, number>();

  get ledger(): Stored {
    return this.get("configmaps", restorer, "ledger") ?? { metadata: { name: "" } };
  }

  contentOf(tag: string): Content {
    return this.data.get(tag) ?? { writes: [], moment: "" };
  }

  change(tags: readonly string[], change: Partial<Content>): void {
    for (const tag of tags) this.data.set(tag, { ...this.contentOf(tag), ...change });
  }

  /** Whether the await container of a pod holds it back for another second. */
  awaitsData?(pod: Pod): boolean;

  /** The backup from which lost data would come back. */
  newest(tag: string): Backup | undefined {
    return this.backups.findLast((one) => one.tag === tag && one.reason !== "safety");
  }

  /** The backup that a restore names. */
  backupOf(tag: string, copy = ""): Backup | undefined {
    return copy.startsWith("@")
      ? [...this.backups, ...this.drafts].find(
          (one) => one.tag === tag && `@${one.generation}` === copy,
        )
      : this.newest(tag);
  }

  /** One second of a backup job. It follows components/backup/container/restic.sh. */
  backupJob(pod: Pod, age: number): Exit | undefined {
    const tag = tagOf(pod.spec as PodSpec) ?? `postgres-${variable(pod, "DATABASE") ?? ""}`;
    const action = variable(pod, "ACTION") ?? "";
    if (action === "backups") return this.listBackups(pod);
    const isDraft = action === "checkpoint" && !variable(pod, "KEEPER");
    const name = `${isDraft ? "draft" : action} ${tag}`;
    const found = action === "restore" ? this.backupOf(tag, variable(pod, "COPY")) : undefined;
    const replaces = !this.failing.test(name) && (found !== undefined || action === "empty");
    if (replaces) this.replaceHalf(pod, tag);
    if (age < (this.jobSeconds.get(name) ?? 3)) return undefined;
    this.done.push(name);
    if (replaces) return this.replace(tag, found);
    if (this.failing.test(name)) return [1, "noise\nthe destination cannot be read\n"];
    if (action === "restore") return [1, "it has no backup"];
    if (action === "create" || action === "emptied") return [0, '{"result":"unchanged"}'];
    return this.save(tag, action, isDraft);
  }

  private listBackups({ metadata }: Pod): Exit {
    const endings: Record<string, string> = {
      checkpoint: "-before-update",
      safety: "-before-restore",
    };
    const snapshots = this.backups.map(({ tag, generation, reason, time }) => ({
      id: generation.toString(16).padStart(8, "0"),
      tag: tag + (endings[reason] ?? ""),
      of: reason === "safety" ? `${tag}-before-restore` : tag,
      generation,
      time: `${time.slice(0, 19)}Z`,
      version: "",
      bytes: null,
      whole: true,
      repository: "nas",
    }));
    const inventory: Inventory = { unread: this.unreadPlaces, snapshots };
    this.logs.set(`job/${metadata.labels?.["job-name"] ?? ""}`, JSON.stringify(inventory));
    return [0];
  }

  /** Runs before a backup that counts reads its data, and after a restore. */
  protected leaveMark?(tag: string, generation: number): void;
  protected bringMarks?(tag: string, backup: Backup | undefined): void;

  private save(tag: string, reason: string, isDraft: boolean): Exit {
    const [{ time }, last] = [this, this.acknowledged.length];
    const generation = this.second * 10 + (this.backups.length % 10);
    if (!isDraft && reason !== "safety") this.leaveMark?.(tag, generation);
    const backup = { ...this.contentOf(tag), tag, generation, reason, time, last };
    if (isDraft) this.drafts.push({ ...backup, tag: `${tag}+draft` });
    else this.backups.push(backup);
    const lacks = this.unreadable === tag && { isIncomplete: true, notes: ["saved without: key"] };
    const hasFailed = lacks !== false && reason === "save";
    const result = hasFailed ? "failed" : "saved";
    return [
      Number(hasFailed),
      JSON.stringify({ result, time, generation, places: ["nas"], ...lacks }),
    ];
  }

  private replaceHalf(job: Pod, tag: string): void {
    const writer = this.all<Pod>("pods").find(
      (one) =>
        one !== job &&
        one.status.phase === "Running" &&
        !one.metadata.labels?.["bramble.dev/format"] &&
        tagsOf(one).includes(tag),
    );
    if (writer) this.faults.push(`${tag} was replaced below ${writer.metadata.name}`);
    const writes = this.contentOf(tag).writes.filter((write) => write % 2 === 0);
    this.change([tag], { writes, unfinished: "restore" });
  }

  private replace(tag: string, backup: Backup | undefined): Exit {
    const [run = ""] =
      stoppedIn(this.ledger.data).find(([, one]) =>
        one.restoring?.steps.some((step) => step.tag === tag),
      ) ?? [];
    const { writes = [], unfinished } = backup ?? {};
    if (backup && this.requested.delete(backup)) {
      const later = this.writes.owed(tag).filter((write) => write > backup.last);
      this.writes.excuse(tag, later, "given up for a restore", this.second);
    }
    this.writes.oweAgain(tag, writes);
    this.change([tag], {
      writes,
      unfinished,
      moment: backup?.reason === "safety" ? backup.moment : run,
    });
    this.bringMarks?.(tag, backup);
    return [0, JSON.stringify({ result: backup ? "restored" : "empty", time: this.time })];
  }
}
