import type { Api } from "./api.ts";
import {
  type Action,
  actionLabel,
  appAnnotation,
  destinationAnnotation,
  endOf,
  failed,
  type Head,
  jobFrom,
  type Outcome,
  outcomeOf,
  podOf,
  restoreJobName,
  tagOf,
  templateOf,
  verifyJobName,
  versionAnnotation,
} from "./jobs.ts";
import {
  closedGates,
  type CronJob,
  type Database,
  databaseTag,
  gateAnnotation,
  gateVariable,
  isDatabaseTag,
  type Job,
  type Ledger,
  ledgerName,
  missingDatabase,
  pathOf,
  type Pod,
  statusesOf,
  variableOf,
  withheld,
} from "./objects.ts";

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

/**
 * Whether an empty volume or a missing database has lost its data, is new, or cannot be told yet.
 *
 * @param hasRun whether its backup job has ever succeeded, also under a release without the ledger.
 */
export function judge(
  tag: string,
  ledger: Ledger,
  listing: Listing | undefined,
  hasRun: boolean,
): "lost" | "new" | "unknown" {
  const emptied = ledger[`emptied.${tag}`] ?? "";
  // An earlier release left `emptied` in place after a backup.
  const isStillEmptied = emptied !== "" && ledger[`generation.${tag}`] !== undefined;
  const times = [ledger[`saved.${tag}`], listing?.newest[tag]];
  if (!isStillEmptied && times.some((time = "") => time > emptied)) return "lost";
  if (listing === undefined) return "unknown";
  if (listing.problem === "" || emptied !== "") return "new";
  if (listing.states.includes("foreign")) return "unknown";
  return ledger["listed"] === "true" || (ledger["first"] === "true" && !hasRun) ? "new" : "unknown";
}

/** The version of an app's newest pod that is ready, or of its newest scheduled run that succeeded. */
function versionOf(app: string, pods: readonly Pod[]): string | undefined {
  const works = ({ metadata: { labels = {} }, status }: Pod) => {
    const job = labels["batch.kubernetes.io/job-name"];
    if (labels["app.kubernetes.io/name"] !== app) return false;
    // Other Jobs, such as that of `before`, may be of a version that has never run.
    if (job !== undefined) return job.replace(/-\d+$/, "") === app && status.phase === "Succeeded";
    return status.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True");
  };
  const age = ({ metadata }: Pod) => metadata.creationTimestamp ?? "";
  const [newest] = pods.filter(works).sort((one, other) => age(other).localeCompare(age(one)));
  return newest?.metadata.labels?.["app.kubernetes.io/version"];
}

/** More would only share the same disks and cable, and could exceed a namespace's quota. */
export const mostJobs = 4;

/** Tells its Jobs from those of `bramble apps restore`. */
const ownMark = "bramble.dev/by-restorer";

const isOwn = ({ metadata }: Job) => metadata.annotations?.[ownMark] !== undefined;

/** Returns the function that starts a Job for whatever waits for its data, and lets new apps start. */
export function reconciler(api: Api, home: string): (seen: Seen) => Promise<void> {
  let seen: Seen;
  let changes: Record<string, string | null>;
  let running: number;
  /** Of this process only: the ledger may come from an old snapshot of etcd. */
  let asked: {
    destination: string;
    job?: string;
    listing?: Listing;
    /** When to ask again, although nothing waits. */
    due?: number;
    isSynced?: boolean;
  } = { destination: "" };
  const pauses = new Map<string, { until: number; failures: number }>();
  const collected = new Set<string | undefined>();

  const isPaused = (key: string) => (pauses.get(key)?.until ?? 0) > seen.now;
  function pause(key: string, hasFailed = false): void {
    const failures = (pauses.get(key)?.failures ?? 0) + Number(hasFailed);
    pauses.set(key, {
      failures,
      until: seen.now + 1000 * (hasFailed ? Math.min(5 * 2 ** failures, 120) : 5),
    });
  }
  function note(key: string, value: string | undefined): void {
    if (seen.ledger[key] === value) return;
    changes[key] = value ?? null;
    seen = { ...seen, ledger: { ...seen.ledger, [key]: value } };
  }
  const jobNamed = (namespace: string, name: string) =>
    seen.jobs.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  function start(cronJob: CronJob, action: Action, nodeName?: string) {
    const NEWEST = seen.ledger[`generation.${tagOf(templateOf(cronJob)) ?? ""}`] ?? "0";
    const job = jobFrom(cronJob, action, { nodeName, variables: { NEWEST } });
    const metadata = { ...job.metadata, annotations: { [ownMark]: "true" } };
    return api(pathOf("jobs", metadata.namespace), "POST", { ...job, metadata });
  }
  async function remove({ metadata: { namespace, name, uid } }: Job): Promise<void> {
    const options = { propagationPolicy: "Background", preconditions: { uid } };
    await api(pathOf("jobs", namespace, name), "DELETE", options);
    collected.add(uid);
  }
  const annotate = (
    kind: "pods" | "databases" | "databaseroles",
    { metadata }: Database | Pod,
    key: string,
    value: string,
  ) =>
    api(pathOf(kind, metadata.namespace, metadata.name), "PATCH", {
      metadata: { annotations: { [key]: value } },
    });

  function resultOf(job: Job): Outcome | undefined {
    const [end, pod] = [endOf(job), podOf(job, seen.pods)];
    if (end === undefined || collected.has(job.metadata.uid)) return undefined;
    if (pod === undefined)
      return failed(`job ${job.metadata.name}: ${end.message ?? "its pod is gone"}`);
    return ["Succeeded", "Failed"].includes(pod.status.phase ?? "") ? outcomeOf(pod) : undefined;
  }

  async function listingOf(job: Job, { result, notes }: Outcome): Promise<Listing> {
    const path = pathOf("pods", job.metadata.namespace, podOf(job, seen.pods)?.metadata.name);
    const log = result === "failed" ? undefined : await api(`${path}/log?tailLines=1`);
    if (log !== undefined) return JSON.parse(log) as Listing;
    return {
      newest: {},
      states: ["away"],
      problem: `the destination cannot be asked: ${notes.join()}`,
    };
  }

  /** Asks the places until all have answered, lets the history follow, and asks where it is then. */
  async function ask(verify: CronJob, isNeeded: boolean): Promise<void> {
    const jobs = seen.jobs.filter(({ metadata }) => metadata.labels?.[actionLabel] === "list");
    const sync = jobNamed(verify.metadata.namespace, "backups-sync");
    if (sync && endOf(sync) && !collected.has(sync.metadata.uid)) {
      asked.due = 0;
      await remove(sync);
    }
    if (jobs.length === 0 && (isNeeded || (asked.due ?? 0) <= seen.now) && !isPaused("")) {
      pause("");
      asked.job =
        (JSON.parse((await start(verify, "list")) ?? "{}") as Partial<Job>).metadata?.uid ?? "";
    }
    for (const job of jobs) {
      const outcome = resultOf(job);
      if (job.metadata.uid !== asked.job) await remove(job);
      else if (outcome !== undefined) {
        asked.listing = await listingOf(job, outcome);
        await remove(job);
        const isWhole = asked.listing.problem === "";
        pause("", !isWhole);
        asked.due = isWhole ? Infinity : seen.now + 600_000;
        if (!isWhole || asked.isSynced || !asked.listing.states.includes("open")) continue;
        if (sync) await remove(sync);
        await start(verify, "sync");
        asked.isSynced = true;
      }
    }
  }

  function remember(tag: string, time: string, head: Partial<Head>, isListed: boolean): void {
    if (!/^[\w.-]+$/.test(tag) || time === "") return;
    const { [`saved.${tag}`]: saved, [`emptied.${tag}`]: emptied = "" } = seen.ledger;
    const seconds = (text: string) => Math.floor(Date.parse(text) / 1000);
    const known = Number(seen.ledger[`generation.${tag}`] ?? (saved ? seconds(saved) : 0));
    const { generation = seconds(time), places } = head;
    if (generation < known) return;
    if (saved === undefined && isListed && isDatabaseTag(tag))
      note(`compared.${tag}`, seen.ledger[`compared.${tag}`] ?? "false");
    // Only the time tells of a backup that the cluster has not seen being made, or not with a generation.
    const isOrdered = `generation.${tag}` in seen.ledger || (!isListed && "generation" in head);
    const isAfter = isOrdered ? generation > known : time > emptied;
    if (isAfter) note(`emptied.${tag}`, undefined);
    // A job tells only where its backup went at first.
    if (places && (isListed ? asked.listing?.problem === "" : generation > known))
      note(`places.${tag}`, places.join(" "));
    note(`saved.${tag}`, time);
    note(`generation.${tag}`, String(generation));
  }

  function rememberBackups(): void {
    const { newest = {}, heads = {}, problem } = asked.listing ?? {};
    for (const pod of seen.pods) {
      const tag = tagOf(pod.spec);
      if (tag === undefined || pod.metadata.labels?.[actionLabel] !== undefined) continue;
      const outcome = outcomeOf(pod);
      remember(tag, outcome.time, outcome, false);
    }
    for (const [key, text] of Object.entries(seen.ledger)) {
      if (!key.startsWith("made.") || text === undefined) continue;
      const outcome = JSON.parse(text) as Outcome;
      remember(key.slice("made.".length), outcome.time, outcome, false);
      note(key, undefined);
    }
    for (const [tag, time = ""] of Object.entries(newest))
      remember(tag, time, heads[tag] ?? {}, true);
    if (problem === "") note("listed", asked.destination);
  }

  async function collect(job: Job, tag: string, database: Database | undefined): Promise<void> {
    const { name, namespace, creationTimestamp = "" } = job.metadata;
    const outcome = resultOf(job);
    const pod = podOf(job, seen.pods);
    if (outcome === undefined) {
      const minutes = (seen.now - Date.parse(creationTimestamp)) / 60_000;
      if (endOf(job) || minutes < 2) return;
      const hasStarted =
        pod && statusesOf(pod).some(({ state }) => state.running ?? state.terminated);
      const look = `kubectl -n ${namespace} describe ${pod ? `pod/${pod.metadata.name}` : `job/${name}`}`;
      note(`waits.${tag}`, hasStarted ? undefined : `its restore does not start: see ${look}`);
      // The next one has today's destination and node.
      if (!hasStarted && minutes > 10 && isOwn(job)) await remove(job);
    } else if (isOwn(job)) {
      console.log(`${tag}: ${[outcome.result, outcome.time, ...outcome.notes].join(" ")}`);
      const at = new Date(seen.now).toISOString();
      if (outcome.result === "restored" || outcome.result === "kept")
        note(`restored.${tag}`, JSON.stringify({ ...outcome, at }));
      if (outcome.result !== "failed" && isDatabaseTag(tag)) note(`compared.${tag}`, "true");
      note(`waits.${tag}`, outcome.result === "failed" ? outcome.notes.join() : undefined);
      pause(tag, outcome.result === "failed");
      // CloudNativePG would look again only after 30 seconds.
      if (database) await annotate("databases", database, "bramble.dev/filled", at);
      await remove(job);
    } else if (seen.now - Date.parse(endOf(job)?.lastTransitionTime ?? "") > 60_000) {
      // Of a command that was interrupted.
      await remove(job);
    }
  }

  /** Pulumi cannot tell the backups which version runs: an update may fail, or be rolled back. */
  async function tellVersion({ metadata, spec }: CronJob): Promise<void> {
    const version = versionOf(metadata.annotations?.[appAnnotation] ?? "", seen.pods);
    const told = spec.jobTemplate.spec.template.metadata?.annotations?.[versionAnnotation];
    if (version === undefined || version === told) return;
    const template = { metadata: { annotations: { [versionAnnotation]: version } } };
    await api(pathOf("cronjobs", metadata.namespace, metadata.name), "PATCH", {
      spec: { jobTemplate: { spec: { template } } },
    });
  }

  /** @returns whether it waits for an answer of the destination. */
  async function tend(cronJob: CronJob, tag: string): Promise<boolean> {
    const { name, namespace } = cronJob.metadata;
    const gates = seen.pods
      .flatMap(closedGates)
      .filter((gate) => gate.tag === tag && gate.isRunning);
    const database = seen.databases.find(
      ({ metadata, status }) =>
        databaseTag(metadata.name) === tag && status?.message?.includes(withheld),
    );
    // A probe needs a moment to find what is there, and a fill would download it for nothing.
    const lacksDatabase =
      database !== undefined ||
      seen.pods
        .flatMap(missingDatabase)
        .some((one) => one.tag === tag && seen.now - one.since > 6000);
    const job = jobNamed(namespace, restoreJobName(name));
    const hasRun = cronJob.status?.lastSuccessfulTime !== undefined;
    const lastSuccessfulTime = seen.ledger[`saved.${tag}`];
    if (!hasRun && lastSuccessfulTime !== undefined) {
      // Status, alerts and the removal of hosts read the age of a backup there.
      await api(`${pathOf("cronjobs", namespace, name)}/status`, "PATCH", {
        status: { lastSuccessfulTime },
      });
    }
    if (job) {
      // A command may be about to put its own job in the place of this one.
      if (!collected.has(job.metadata.uid)) pause(tag);
      await collect(job, tag, database);
    }
    const listed = String(seen.ledger["listed"] === asked.destination);
    const verdict = judge(tag, { ...seen.ledger, listed }, asked.listing, hasRun);
    if (gates.length === 0 && !lacksDatabase && !needsComparison(tag, verdict, hasRun)) {
      if (!job) note(`waits.${tag}`, undefined);
      return false;
    }
    if (verdict === "unknown") note(`waits.${tag}`, asked.listing?.problem);
    const tell = async (word: string) => {
      for (const { pod, name: gate } of gates) {
        const key = gateAnnotation(gate);
        if ((pod.metadata.annotations?.[key] ?? "") !== word)
          await annotate("pods", pod, key, word);
      }
    };
    if (verdict !== "new") await tell(seen.ledger[`waits.${tag}`] ?? "");
    if (verdict === "unknown" || job || isPaused(tag)) return verdict === "unknown";
    // A gate that stays closed at that word is before a folder that was found, which `create` releases.
    const wasTold = gates.some(({ pod, name: gate }) =>
      pod.metadata.annotations?.[gateAnnotation(gate)]?.startsWith("new "),
    );
    if (verdict === "new") await tell(`new ${seen.now}`);
    if (verdict === "new" && !lacksDatabase && !wasTold) {
      pause(tag);
    } else if (running < mostJobs) {
      running += 1;
      pause(tag);
      await start(cronJob, verdict === "new" ? "create" : "fill", gates[0]?.pod.spec.nodeName);
    }
    return false;
  }

  /** Whether a database runs that may come from an outdated folder. A volume has its gate for that. */
  function needsComparison(tag: string, verdict: ReturnType<typeof judge>, hasRun: boolean) {
    if (!isDatabaseTag(tag)) return false;
    const { ledger, databases, pods } = seen;
    const hasNoBackup = asked.listing?.problem === "" && !asked.listing.newest[tag];
    const compared = ledger[`compared.${tag}`] ?? String(hasRun || verdict === "lost");
    if (compared === "true" || verdict === "new" || hasNoBackup) {
      note(`compared.${tag}`, "true");
      return false;
    }
    return (
      databases.some(
        ({ metadata, status }) => databaseTag(metadata.name) === tag && status?.applied,
      ) ||
      pods.some(
        ({ spec: { containers }, status }) =>
          containers.some((one) => variableOf(one, gateVariable) === tag) &&
          status.containerStatuses?.[0]?.started,
      )
    );
  }

  /**
   * A database is filled after its owner exists. CloudNativePG tries a new role before PostgreSQL is
   * up, and again only after 30 seconds or a change.
   */
  async function retryNewRoles(): Promise<void> {
    for (const role of seen.roles) {
      const { name, creationTimestamp = "" } = role.metadata;
      const isNew = seen.now - Date.parse(creationTimestamp) < 600_000;
      if (role.status?.applied || !isNew || isPaused(`role/${name}`)) continue;
      pause(`role/${name}`);
      await annotate("databaseroles", role, "bramble.dev/retried", String(seen.now));
    }
  }

  return async (now) => {
    seen = now;
    changes = {};
    running = seen.jobs.filter((job) => isOwn(job) && !endOf(job)).length;
    const verify = seen.cronJobs.find(({ metadata }) => metadata.name === verifyJobName);
    const destination = verify?.metadata.annotations?.[destinationAnnotation];
    if (destination !== undefined && destination !== asked.destination) asked = { destination };
    rememberBackups();
    let isNeeded = false;
    for (const cronJob of seen.cronJobs) {
      const tag = tagOf(templateOf(cronJob));
      if (tag !== undefined && (await tend(cronJob, tag).catch(console.error))) isNeeded = true;
      await tellVersion(cronJob).catch(console.error);
    }
    if (Object.keys(changes).length > 0)
      await api(pathOf("configmaps", home, ledgerName), "PATCH", { data: changes });
    if (verify && destination !== undefined) await ask(verify, isNeeded);
    await retryNewRoles();
  };
}
