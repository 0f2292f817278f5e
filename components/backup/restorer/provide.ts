// Gives one volume or database its data, or lets it start empty if it is new.
import { collectRestore } from "./collect.ts";
import { hasRun, setLastSuccess } from "./cronJobs.ts";
import { checkComparison, isDatabaseMissing, withheldDatabase } from "./databases.ts";
import { restoreJobName } from "./jobs.ts";
import { entryOf, setField } from "./ledger.ts";
import { closedGates, gateAnnotation } from "./objects.ts";
import type { CronJob } from "../../cluster/kinds.ts";
import { jobNamed, mostJobs, startJob } from "./ownJobs.ts";
import { annotate, isPaused, pause, type Round } from "./round.ts";
import { judge, type Verdict } from "./verdict.ts";

/** An init container that holds its pod back until the data is there. */
type Gate = ReturnType<typeof closedGates>[number];

/** A volume or a database, with the CronJob of its backup and the gates that wait for it. */
interface Data {
  readonly tag: string;
  readonly cronJob: CronJob;
  readonly gates: readonly Gate[];
}

/** @returns the verdict on the data; undefined if nothing waits for it. */
export async function provideData(
  round: Round,
  cronJob: CronJob,
  tag: string,
): Promise<Verdict | undefined> {
  const { ledger, memory, pods } = round;
  await setLastSuccess(round, cronJob, tag);
  const job = jobNamed(round, cronJob.metadata.namespace, restoreJobName(cronJob.metadata.name));
  if (job) await collectRestore(round, job, tag, withheldDatabase(round, tag));

  const gates = pods.flatMap(closedGates).filter((gate) => gate.tag === tag && gate.isRunning);
  const data = { tag, cronJob, gates };
  const verdict = verdictOn(round, data);
  const isAwaited =
    gates.length > 0 ||
    isDatabaseMissing(round, tag) ||
    checkComparison(round, tag, verdict, hasRun(cronJob));
  if (!isAwaited) {
    if (!job) setField(ledger, tag, "waits", undefined);
    return undefined;
  }

  if (verdict === "unknown") setField(ledger, tag, "waits", memory.inquiry.listing?.problem);
  if (verdict !== "new") await tellGates(round, gates, entryOf(ledger.data, tag).waits ?? "");
  if (job || isPaused(round, `data/${tag}`)) return verdict;
  if (verdict === "new") await letStartEmpty(round, data);
  if (verdict === "lost") await startIfRoom(round, data, "fill");
  return verdict;
}

function verdictOn({ ledger, memory: { inquiry } }: Round, { tag, cronJob }: Data): Verdict {
  // The listing of an earlier destination says nothing about this one.
  const listed = String(ledger.data["listed"] === inquiry.destination);
  return judge(tag, { ...ledger.data, listed }, inquiry.listing, hasRun(cronJob));
}

const messageOf = ({ pod, name }: Gate): string =>
  pod.metadata.annotations?.[gateAnnotation(name)] ?? "";

/** Tells gates why they wait, or with `new <time>` that they may open on an empty volume. */
async function tellGates(round: Round, gates: readonly Gate[], message: string): Promise<void> {
  for (const gate of gates) {
    if (messageOf(gate) === message) continue;
    await annotate(round, "pods", gate.pod, { [gateAnnotation(gate.name)]: message });
  }
}

async function letStartEmpty(round: Round, data: Data): Promise<void> {
  const { tag, gates } = data;
  // A gate that stays closed after `new` guards a folder that was found on the host. The Job
  // `create` releases that folder.
  const staysClosed = gates.some((gate) => messageOf(gate).startsWith("new "));
  await tellGates(round, gates, `new ${round.now}`);
  if (staysClosed || isDatabaseMissing(round, tag)) await startIfRoom(round, data, "create");
  else pause(round, `data/${tag}`);
}

/** Starts a Job on the node where the app waits. If too many run, a later round starts it. */
async function startIfRoom(
  round: Round,
  { tag, cronJob, gates }: Data,
  action: "create" | "fill",
): Promise<void> {
  if (round.runningJobs >= mostJobs) return;
  round.runningJobs += 1;
  pause(round, `data/${tag}`);
  await startJob(round, cronJob, action, gates[0]?.pod.spec.nodeName);
}
