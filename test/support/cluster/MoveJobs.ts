import { posix } from "node:path";
import type { FakeCluster } from "./FakeCluster";
import type { Backup, Content, Exit } from "./FakeData";
import { claimsOf, type Pod, variable } from "./pods";

/** A cluster whose claims lead to folders. */
interface Folders extends Pick<FakeCluster, keyof FakeCluster> {
  folder(claim: string): string;
  bringMarks(folder: string, backup: Backup | undefined): void;
}

export const isEmpty = ({ writes, marks = [] }: Content) => writes.length + marks.length === 0;

const report = (result: string, more: object = {}): Exit => [
  0,
  JSON.stringify({ result, ...more }),
];

/** What `examine` in move.sh finds. */
export function contentsOf(content: Content | undefined) {
  if (!content || isEmpty(content))
    return { result: "empty", isWritten: false, isMissing: !content };
  const { marks = [], isWritten = false, writtenAt } = content;
  const mark = marks.at(-1)?.toString() ?? "";
  return { result: "unchanged", mark, isWritten: isWritten || mark === "", writtenAt };
}

/** What the Jobs of a move do to folders. tiers/backups/moves.test.ts runs their real scripts. */
export class MoveJobs {
  hasCaches = false;
  /** The folders `apps` on NFS servers that stay although they may be empty. */
  readonly hadApps = new Set<string>();

  constructor(private readonly cluster: Folders) {}

  /** Runs a Job for one second. Its work is done before it ends, so a result can get lost. */
  run(pod: Pod, age: number): Exit | undefined {
    const { cluster } = this;
    const { name, command = [] } = pod.spec.containers?.[0] ?? {};
    const [verb = "", from = "", to = ""] = name === "move" ? command.slice(4) : ["copy"];
    const { hostPath, nfs, persistentVolumeClaim } =
      pod.spec.volumes?.find((one) => one.name === "config") ?? {};
    const claim = persistentVolumeClaim?.claimName;
    if (cluster.failing.test(`${verb} ${claim ?? from}`)) return [1, `${verb} has failed`];
    const parent = `${nfs?.server ?? pod.spec.nodeName ?? ""}:${(nfs ?? hostPath)?.path ?? ""}/`;
    const exit = claim
      ? this.inVolume(pod, cluster.folder(claim), `${verb} ${from}`.trim(), age)
      : (this.look(verb, parent, command.slice(5)) ??
        this.onFolder(verb, parent + from, parent + to));
    return age > 0 ? exit : undefined;
  }

  private inVolume(pod: Pod, folder: string, work: string, age: number): Exit {
    const { cluster } = this;
    const measures = { kilobytes: 9, hasOwners: false, hasCaches: this.hasCaches };
    const isLost =
      isEmpty(cluster.contentOf(folder)) && cluster.newest(`apps.${folder.replace(/.*[_/]/, "")}`);
    if (work === "measure") return report(isLost ? "empty" : "unchanged", measures);
    if (work === "delete *") cluster.change([folder], { writes: [], marks: [] });
    if (work !== "copy") return [0];
    const backup = cluster.backupOf(variable(pod, "TAG") ?? "", variable(pod, "COPY"));
    if (backup === undefined) return [1, "it has no backup"];
    const { writes, moment, unfinished } = backup;
    cluster.change(
      [folder],
      age > 0 ? { writes, moment, unfinished } : { writes: [], unfinished: "restore" },
    );
    if (age > 0) cluster.bringMarks(folder, backup);
    return report("restored");
  }

  /** The verbs that can be repeated within one Job. */
  private look(verb: string, parent: string, args: readonly string[]): Exit | undefined {
    const [{ cluster }, [name = "", ...more]] = [this, args];
    const content = cluster.data.get(parent + name);
    if (verb === "examine") return report("unchanged", contentsOf(content));
    if (verb === "marks")
      return report("unchanged", {
        names: more.filter((one) => content?.marks?.includes(Number(one))),
      });
    if (verb === "list") {
      const within = posix.join(parent, name, "/");
      const names = [...cluster.data.keys()].flatMap((key) => key.split(within)[1] ?? []);
      if (name !== "." && names.length === 0 && !this.hadApps.has(within)) return report("empty");
      const patterns = more.map((one) => new RegExp(`^${one.replace("*", "[^/]*")}$`));
      return report("unchanged", {
        names: names.filter((one) => patterns.some((is) => is.test(one))),
      });
    }
    if (verb === "make")
      cluster.change(
        args.map((one) => parent + one),
        {},
      );
    else if (verb !== "hold") return undefined;
    else if (content) cluster.change([parent + name], { isHeld: true });
    return verb === "hold" && !content ? [1, `user 0 cannot write to ${name}`] : [0];
  }

  private onFolder(verb: string, from: string, to: string): Exit {
    const { cluster } = this;
    const content = cluster.data.get(from);
    if (!content && verb === "rename" && !cluster.data.has(to)) return [1, "it is missing"];
    if (!content) return report("empty");
    this.hadApps.add(`${posix.dirname(from)}/`);
    if (cluster.data.has(to)) return [1, "Directory not empty"];
    for (const pod of cluster.all<Pod>("pods"))
      if (pod.status.phase === "Running" && claimsOf(pod).some((at) => cluster.folder(at) === from))
        cluster.faults.push(`${from} was taken from ${pod.metadata.name}`);
    cluster.data.delete(from);
    if (verb !== "delete") cluster.data.set(to, content);
    return [0];
  }
}
