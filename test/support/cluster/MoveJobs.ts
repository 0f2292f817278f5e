import type { Exit, FakeData } from "./FakeData";
import { claimsOf, type Pod, variable } from "./pods";

/** What the Jobs of a move do to folders. tiers/backups/moves.test.ts runs their real scripts. */
export class MoveJobs {
  hasCaches = false;

  constructor(private readonly cluster: FakeData & { folder(claim: string): string }) {}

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
      : this.onFolder(verb, parent + from, parent + to);
    return age > 0 ? exit : undefined;
  }

  private inVolume(pod: Pod, folder: string, work: string, age: number): Exit {
    const { cluster } = this;
    const measures = { kilobytes: 9, hasOwners: false, hasCaches: this.hasCaches };
    if (work === "measure") return [0, JSON.stringify({ result: "unchanged", ...measures })];
    if (work === "delete *") cluster.change([folder], { writes: [] });
    if (work !== "copy") return [0];
    const backup = cluster.backupOf(variable(pod, "TAG") ?? "", variable(pod, "COPY"));
    if (backup === undefined) return [1, "it has no backup"];
    const { writes, moment, unfinished } = backup;
    cluster.change(
      [folder],
      age > 0 ? { writes, moment, unfinished } : { writes: [], unfinished: "restore" },
    );
    return [0, '{"result":"restored"}'];
  }

  private onFolder(verb: string, from: string, to: string): Exit {
    const { cluster } = this;
    const content = cluster.data.get(from);
    if (!content) return verb === "rename" && !cluster.data.has(to) ? [1, "it is missing"] : [0];
    if (cluster.data.has(to)) return [1, "Directory not empty"];
    for (const pod of cluster.all<Pod>("pods"))
      if (pod.status.phase === "Running" && claimsOf(pod).some((at) => cluster.folder(at) === from))
        cluster.faults.push(`${from} was taken from ${pod.metadata.name}`);
    cluster.data.delete(from);
    if (verb !== "delete") cluster.data.set(to, content);
    return [0];
  }
}
