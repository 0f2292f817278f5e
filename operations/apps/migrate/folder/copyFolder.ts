import { homedir } from "node:os";
import { resolve } from "node:path";
import {
  type App,
  type Cluster,
  type Data,
  livePods,
  namesOf,
  readSettled,
} from "../../../../components/updates/deployed";
import { replaceData } from "../../../../components/updates/replaceData";
import { awaitRelease, awaitStarted, Stops } from "../../../../components/updates/Stops";
import { readLedger } from "../../../../components/backup/observe";
import { judge } from "../../../../components/backup/restorer/verdict.ts";
import { type Kinds, pathOf } from "../../../../components/cluster/kinds.ts";
import { backupJobSeconds, sharedName } from "../../../../components/backup/settings";
import { read } from "../../../../components/cluster/api";
import { guardedStack } from "../../../../components/workloads/declaredApps";
import { messageOf } from "../../../lib/messageOf";
import { recordRun } from "../../../lib/records/records";
import { typedWord } from "../../../lib/terminal";
import { lacksJob } from "../../backup";
import type { RunningApp } from "../../findApp";
import { clusterOf, restorerFinishes } from "../../whileStopped";
import { hostSource, shellOn } from "./hostSource";
import { isCopied, type Part, partsOf, someOf } from "./layout";
import { localSource } from "./localSource";
import { startPod } from "./pod";
import { describePlan, refuseChanged, requireRoom } from "./plan";
import { Receiver } from "./Receiver";
import type { Source } from "./source";
import { type Destination, destinationsOf, ownerOf, usesOf } from "./targets";
import { type Owner, Transfer } from "./Transfer";

export interface FolderOptions {
  /** Without a host, the folder is on this machine. */
  readonly from: { readonly host?: string; readonly path: string };
  readonly path: string | undefined;
  readonly confirm: typeof typedWord | undefined;
}

interface Run {
  readonly app: RunningApp;
  readonly cluster: Cluster;
  readonly source: Source;
  /** What to do at the end, the last first. */
  readonly cleanUps: (() => Promise<unknown>)[];
}

function sourceOf(app: RunningApp, { host, path }: FolderOptions["from"]): Source {
  if (host === undefined) return localSource(resolve(path.replace(/^~(?=\/|$)/, homedir())));
  const identity = process.env["BRAMBLE_IDENTITY"];
  return hostSource(shellOn({ ...app, identity }, host), host, path);
}

/** Any file in a lost volume would let its app start without the rest. */
const waitsForData = ({ label }: Destination) =>
  new Error(
    `${label} waits for its data: run bramble apps restore first, with --empty to do without`,
  );

/** The user of a container's first process, or root if the image has no `cat` to tell. */
async function processOwner({ kubectl }: RunningApp, container: string[]): Promise<Owner> {
  const text = await kubectl(["exec", ...container, "--", "cat", "/proc/1/status"]).catch(() => "");
  const [, user = 0, group = 0] = /^Uid:\s(\d+).*\nGid:\s(\d+)/m.exec(text) ?? [];
  return [Number(user), Number(group)];
}

/** Starts the pod for a part, and finds out what it has to get. */
async function prepare({ app, cluster, source, cleanUps }: Run, part: Part<Destination>) {
  const { data, volume, users, label, name } = part.target;
  if (data && volume) {
    const path = pathOf("configmaps", volume.namespace, sharedName);
    const scripts = await read<Kinds["configmaps"]>(cluster.api, path);
    if (scripts?.data?.["folder.sh"] === undefined) throw new Error(lacksJob(name));
  }
  const [use] = volume ? usesOf(users, volume) : [];
  const pods = use ? await livePods(cluster.api, use.controller) : [];
  const running = pods.find(({ status }) => status.phase === "Running");
  const pod = await startPod(app.kubectl, part, running?.spec.nodeName);
  // What has arrived of a dump is only in its pod, which therefore outlasts a failure.
  if (volume) cleanUps.push(pod.remove);
  await pod.ready();
  const receiver = new Receiver(label, ["kubectl", ...app.cluster, ...pod.session]);
  cleanUps.push(() => receiver.close());
  const transfer = new Transfer(source, part, receiver, cluster.tell);
  const owner = use && ownerOf(use);
  const fallback: Owner =
    running && !owner
      ? await processOwner(app, [
          running.metadata.name,
          `--namespace=${running.metadata.namespace}`,
          `--container=${use?.container.name ?? ""}`,
        ])
      : [0, 0];
  const { isEmpty, isHalfMoved } = await transfer.survey(owner, fallback);
  if (data && volume && isEmpty && !running) {
    const ledger = (await readLedger(cluster.api, cluster.restorer)) ?? {};
    if (judge(data.tag, ledger, undefined, false) === "lost") throw waitsForData(part.target);
  }
  const plan = await transfer.plan();
  return { part, pod, transfer, plan, bytes: transfer.bytesOf(plan), isHalfMoved };
}

type Copy = Awaited<ReturnType<typeof prepare>>;

/**
 * Stops the apps, puts all that has arrived in place, and starts them. For data with backups this is
 * a restore, which the restorer finishes if this process ends.
 */
async function putInPlace(
  cluster: Cluster,
  group: readonly App[],
  copies: readonly Copy[],
  chosen: ReadonlyMap<Data, string>,
) {
  const unguarded = copies.filter(({ part }) => !part.target.data);
  // Nobody else finishes the move in a volume without backups, so its apps wait for the next run.
  const stops = new Stops(cluster, unguarded.length > 0 ? backupJobSeconds : undefined);
  const staysStopped = `${namesOf(group)} stays stopped until you repeat the command`;
  if (unguarded.length > 0) cluster.tell(`If this is interrupted now, ${staysStopped}.`);
  const report = ({ part }: Copy, notes: readonly string[]) => {
    cluster.tell(`${part.target.label}: ${["copied", ...notes].filter(Boolean).join("; ")}`);
  };
  let isMixed = unguarded.some(({ isHalfMoved }) => isHalfMoved);
  try {
    await stops.stop(group, false);
    for (const { part, transfer, pod } of copies.filter((one) => one.part.target.volume)) {
      await transfer.seal();
      // The restore's job needs the pod's share of the quota, and perhaps the volume on another node.
      if (part.target.data) await pod.remove();
    }
    const { outcomes, problem } = await replaceData(cluster, stops, group, chosen);
    if (problem !== undefined) throw new Error(problem);
    for (const [tag, { result }] of outcomes)
      if (result !== "restored") throw new Error(lacksJob(tag));
    for (const copy of copies) {
      const { data } = copy.part.target;
      isMixed ||= !data;
      report(copy, data ? (outcomes.get(data.tag)?.notes ?? []) : [(await copy.pod.move()).trim()]);
    }
  } catch (error) {
    if (isMixed) throw new Error(`${messageOf(error)}\n${staysStopped}`, { cause: error });
    const { steps = [], problem } = stops.restoring ?? {};
    if (steps.length > 0 && problem === undefined)
      cluster.tell(`the copy has not ended: ${restorerFinishes(namesOf(group), error)}`);
    await stops.start();
    throw error;
  } finally {
    stops.abandon();
  }
  await stops.start();
}

/** Sends all while the apps run. Returns the `copy` that restores each volume and database. */
async function sendAll(copies: readonly Copy[], check: () => Promise<void>) {
  for (const { transfer, plan } of copies) await transfer.send(plan);
  await check();
  const chosen = new Map<Data, string>();
  for (const { part, transfer, pod } of copies) {
    const { data, volume } = part.target;
    if (!data) continue;
    if (volume) chosen.set(data, "folder");
    else {
      await transfer.seal();
      await pod.move();
      chosen.set(data, await pod.store());
      await pod.remove();
    }
  }
  return chosen;
}

async function copy(run: Run, { path, confirm = typedWord }: FolderOptions): Promise<number> {
  const { app, cluster, source } = run;
  const { tell } = cluster;
  tell(`reading ${source.name} …`);
  const listing = await source.list();
  const stack = guardedStack(app.config);
  const { apps, awaited } = await readSettled(cluster, stack);
  const named = apps.find(({ name }) => name === app.app);
  let parts;
  try {
    parts = partsOf(listing, named ? destinationsOf(app.config, named, apps) : [], path);
  } catch (error) {
    throw new Error(`${source.name}: ${messageOf(error)}`, { cause: error });
  }
  const group = [...new Set(parts.flatMap(({ target }) => target.users))];
  for (const { target } of parts)
    if (target.volume && awaited.includes(target.data?.tag ?? "")) throw waitsForData(target);
  await awaitRelease(cluster, stack, group, false);
  const copies: Copy[] = [];
  for (const part of parts) copies.push(await prepare(run, part));
  requireRoom(copies);
  for (const line of copies.flatMap(describePlan)) tell(line);
  const special = listing.flatMap((one) => (isCopied(one) ? [] : one.path));
  if (special.length > 0) tell(`Sockets, pipes and devices are left out: ${someOf(special)}`);
  const isDone = ({ part, plan, isHalfMoved }: Copy) =>
    part.target.volume && plan.changes === 0 && !isHalfMoved;
  // An interrupted run may have left the apps stopped.
  const isStopped = ({ controllers }: App) =>
    controllers.some(({ spec }) => spec.replicas === 0 || spec.suspend);
  if (copies.every(isDone) && !group.some(isStopped)) {
    tell(`${app.app} has all of it already; no changes made`);
    return 0;
  }
  tell(`${namesOf(group)}: stopped only when all has arrived. After Ctrl+C, repeat the command.`);
  if (!(await confirm("Copy it?", app.app))) return 1;
  const { directory } = app;
  await recordRun(
    { stack: app.stack, kind: "migration", nodes: [], directory },
    async ({ phase }) => {
      const send = () => sendAll(copies, () => refuseChanged(source, listing));
      const chosen = await phase("copy while the app runs", send).catch((error: unknown) => {
        const next = "The app's data is unchanged. Repeat the command to continue.";
        throw new Error(`${messageOf(error)}\n${next}`, { cause: error });
      });
      await phase("put the files in place", () => putInPlace(cluster, group, copies, chosen));
      await phase(`start ${namesOf(group)}`, () => awaitStarted(cluster, group));
      const backUp = chosen.size > 0 ? ` To back it up now: bramble apps backup ${app.app}` : "";
      tell(`${app.app} has the folder.${backUp}`);
    },
  );
  return 0;
}

/**
 * Copies a folder into the volumes and databases of an app. After an interruption, the same command
 * continues.
 *
 * @returns the exit code: 1 if the user did not confirm.
 */
export async function copyFolder(app: RunningApp, options: FolderOptions): Promise<number> {
  const source = sourceOf(app, options.from);
  const run: Run = { app, cluster: clusterOf(app), source, cleanUps: [] };
  try {
    return await copy(run, options);
  } finally {
    // A pod that cannot be removed ends by itself.
    for (const cleanUp of run.cleanUps.reverse()) await cleanUp().catch(() => undefined);
  }
}
