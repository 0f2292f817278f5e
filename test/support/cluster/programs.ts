// What the containers of the fake cluster do with their data.
import type { Exit, FakeData } from "./FakeData";
import { appOf, imageOf, isOfJob, isReady, type Pod, tagsOf, variable } from "./pods";

/** The times are seconds since the start of the container. */
interface Behaviour {
  /** When it passes its health check. Default: after a second. */
  readonly healthyAt?: number;
  readonly exitsAt?: number;
  /** It empties its data when it exits. */
  readonly destroys?: true;
  /** It takes its work from a queue, so it writes without being ready. */
  readonly writesUnready?: true;
}

/** By the tag of the image. The image `typo` does not exist, and any other one works. */
const behaviours: Readonly<Record<string, Behaviour>> = {
  crash: { healthyAt: Infinity, exitsAt: 1, destroys: true },
  exit: { healthyAt: Infinity, exitsAt: 1 },
  // It is ready for less than a second, so no poll sees that.
  late: { healthyAt: 3, exitsAt: 3, destroys: true },
  tardy: { healthyAt: 70 },
  slow: { healthyAt: 300 },
  stuck: { healthyAt: Infinity },
  unready: { healthyAt: Infinity, writesUnready: true },
};

const behaviourOf = (pod: Pod) => behaviours[imageOf(pod).split(":")[1] ?? ""] ?? {};

export const isHealthy = (pod: Pod, age: number) => age >= (behaviourOf(pod).healthyAt ?? 1);

/** The name of the app that is a database server. Its clients have it in the variable `SERVER`. */
const server = "store";

/** The data that a pod can reach now: its own, and that of its database server. */
function reachedBy(cluster: FakeData, pod: Pod): readonly string[] {
  if (variable(pod, "SERVER") !== server) return tagsOf(pod);
  const serving = cluster.all<Pod>("pods").filter((one) => appOf(one) === server && isReady(one));
  return [...tagsOf(pod), ...serving.flatMap(tagsOf)];
}

function destroy(cluster: FakeData, tags: readonly string[]): void {
  for (const tag of tags)
    cluster.writes.excuse(
      tag,
      cluster.contentOf(tag).writes,
      "destroyed by its app",
      cluster.second,
    );
  cluster.change(tags, { writes: [] });
}

function start(cluster: FakeData, pod: Pod): void {
  const [app, { metadata }] = [appOf(pod), pod];
  const [file = ""] = Object.values(cluster.get("configmaps", "apps", app)?.data ?? {});
  metadata.annotations = { file: app === "shop" ? file : "", ...metadata.annotations };
  const contents = reachedBy(cluster, pod).map((tag) => cluster.contentOf(tag));
  if (new Set(contents.map(({ moment }) => moment)).size > 1)
    cluster.faults.push(`${app} has started on data of two moments`);
  // A migration needs its database server.
  const wasStopped = cluster.stopped.delete(app) && app !== server;
  for (const { unfinished } of contents)
    if (unfinished === "restore" || (unfinished && wasStopped))
      cluster.faults.push(`${app} has started on the data of an unfinished ${unfinished}`);
}

function serve(cluster: FakeData, pod: Pod, age: number): Exit | undefined {
  const [{ exitsAt, destroys, writesUnready }, tags] = [behaviourOf(pod), reachedBy(cluster, pod)];
  if (age === 0) start(cluster, pod);
  // Apps that were never stopped live with what a migration has left.
  if (cluster.stopped.size === 0) cluster.change(tags, { unfinished: undefined });
  if (
    cluster.isWritten &&
    cluster.writers.includes(appOf(pod)) &&
    (writesUnready ?? isReady(pod))
  ) {
    const write = cluster.acknowledged.push(tags);
    for (const tag of tags)
      cluster.change([tag], { writes: cluster.contentOf(tag).writes.concat(write) });
  }
  if (age !== exitsAt) return undefined;
  cluster.logs.set(pod.metadata.name, "no such table: orders\n");
  if (destroys) destroy(cluster, tags);
  return [1];
}

/** `migrate <seconds> [fail]`. With `fail`, it empties the data in the end. */
function migrate(
  cluster: FakeData,
  pod: Pod,
  age: number,
  command: readonly unknown[],
): Exit | undefined {
  const tags = reachedBy(cluster, pod);
  cluster.change(tags, { unfinished: "migration" });
  const lacksServer = variable(pod, "SERVER") === server && tags.length === tagsOf(pod).length;
  if (age < Number(command[1]) || lacksServer) return undefined;
  cluster.done.push(`before ${imageOf(pod)}`);
  cluster.logs.set(pod.metadata.name, "the migration has failed\n");
  if (command.includes("fail")) destroy(cluster, tags);
  else cluster.change(tags, { unfinished: undefined });
  return [Number(command.includes("fail"))];
}

/** Runs a pod's program for one second. */
export function runProgram(cluster: FakeData, pod: Pod, age: number): Exit | undefined {
  const command = pod.spec.containers?.[0]?.command ?? [];
  if (!isOfJob(pod)) return serve(cluster, pod, age);
  if (pod.metadata.name.startsWith("pull-")) return [0];
  return command[0] === "migrate"
    ? migrate(cluster, pod, age, command)
    : cluster.backupJob(pod, age);
}
