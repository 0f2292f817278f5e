import type { core } from "@pulumi/kubernetes/types/output";
import { manualPage } from "../../config/problems/manual";
import { mebibytesOf } from "../../config/values/quantity";
import { type Api, list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import type { Wait } from "../cluster/waiting";
import { actionLabel, type Restored, tagOf } from "./restorer/jobs.ts";
import {
  closedGates,
  type Database,
  databaseTag,
  isDatabaseTag,
  type Ledger,
  ledgerName,
  missingDatabase,
  pathOf,
  type Pod,
  statusesOf,
  type Stored,
} from "./restorer/objects.ts";
import { hostOf } from "./repository";
import { appsIn, type Stopped, stoppedIn } from "./restorer/stopped.ts";
import { copySeconds, type WantedClaim } from "./settings";
import type { Sparse } from "../shared/sparse";

// Reads the state of volumes, databases and restores for `pulumi preview` and `pulumi up`.

export async function readLedger(api: Api, namespace: string): Promise<Ledger | undefined> {
  const text = await api(pathOf("configmaps", namespace, ledgerName));
  return (JSON.parse(text ?? "{}") as { data?: Ledger }).data;
}

type Claim = Stored & Sparse<Pick<core.v1.PersistentVolumeClaim, "metadata" | "spec">>;

const howToMove = `or move its data: see ${manualPage("runbooks/restore.md#move-a-volume")}`;

/**
 * Refuses another storage class: Kubernetes cannot change a claim's class, not even to the default.
 */
function classErrors({ metadata, spec }: Claim, wanted: WantedClaim | undefined): string[] {
  if (wanted?.classPath === undefined) return [];
  const has = spec?.storageClassName ?? "";
  const wasNamed = metadata.managedFields?.some(
    ({ manager = "", fieldsV1 }) =>
      manager.startsWith("pulumi") && JSON.stringify(fieldsV1 ?? {}).includes("f:storageClassName"),
  );
  if (wanted.storageClass === undefined ? !wasNamed : wanted.storageClass === has) return [];
  return [
    `bramble:${wanted.classPath}: the volume ${metadata.name} has the class ${has}, which cannot change: set it as it was, ${howToMove}`,
  ];
}

type Volume = Sparse<Pick<core.v1.PersistentVolume, "spec" | "status">>;

/** Refuses to pin an app to a host that lacks its volume: the pod would never be scheduled. */
function hostErrors(volume: Volume, wanted: WantedClaim | undefined, gone: readonly string[]) {
  const { status } = volume;
  const hosts = hostsOf(volume).filter((host) => !gone.includes(host));
  const { node, name = "" } = wanted ?? {};
  if (!node || hosts.length === 0 || hosts.includes(node.name) || status?.phase === "Released")
    return [];
  return [
    `bramble:${node.path}: ${node.name} does not have the volume ${name}, which is on the disk of ${hosts.join(", ")}: name that host, ${howToMove}`,
  ];
}

/**
 * Compares the data in the cluster with the stack file. Errors are changes that the volumes cannot
 * take. Warnings name data that no app uses any more.
 */
export async function compareData(
  api: Api,
  wanted: readonly WantedClaim[],
  databaseTags: readonly string[],
  goneHosts: readonly string[] = [],
) {
  const [claims, volumes, databases, accounts] = await Promise.all([
    list<Claim>(api, "/api/v1/persistentvolumeclaims"),
    list<Sparse<core.v1.PersistentVolume>>(api, "/api/v1/persistentvolumes"),
    list<Database>(api, pathOf("databases", "postgres")),
    list<Stored>(api, "/apis/apps/v1/namespaces/mariadb/deployments"),
  ]);
  const wish = (one: Sparse<core.v1.ObjectReference>) =>
    wanted.find(({ namespace, name }) => namespace === one.namespace && name === one.name);
  const sizeErrors = claims.flatMap(({ metadata, spec }) => {
    const { storage = "0" } = spec?.resources?.requests ?? {};
    const { path = "", size = storage } = wish(metadata) ?? {};
    return mebibytesOf(size) < mebibytesOf(storage)
      ? [
          `bramble:${path}: ${size} is less than the ${storage} that the volume has, and volumes cannot shrink: set ${storage} or more`,
        ]
      : [];
  });
  const errors = [
    ...sizeErrors,
    ...claims.flatMap((claim) => classErrors(claim, wish(claim.metadata))),
    ...volumes.flatMap((one) => hostErrors(one, wish(one.spec?.claimRef ?? {}), goneHosts)),
  ];
  const left = (kind: string, name: string, app?: string) => {
    const first = app !== undefined && name.startsWith(app) ? app : "<its first name>";
    return `The ${kind} ${name} belongs to no app and is not backed up any more. Renamed the app? Add \`formerly: ${first}\` to it.`;
  };
  const unused = claims
    .filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/part-of"] === "media-stack")
    .flatMap(({ metadata }) => (wish(metadata) ? [] : metadata.name));
  const warnings = [
    ...(unused.length > 0
      ? [
          `The media stack no longer uses ${unused.join(", ")}. These volumes are not backed up any more; they stay, unless the stack is turned off with media.storage.discardVolumes.`,
        ]
      : []),
    ...claims
      .filter(
        ({ metadata }) =>
          metadata.labels?.["app.kubernetes.io/part-of"] === "apps" && !wish(metadata),
      )
      .map(
        ({ metadata: { name, labels } }) =>
          `${left("volume", name, labels?.["app.kubernetes.io/name"])} To delete it: kubectl -n apps delete pvc ${name}`,
      ),
    ...volumes.flatMap(({ spec: { claimRef } = {}, status }) =>
      status?.phase !== "Bound" && claimRef?.namespace === "apps" && !wish(claimRef)
        ? left("volume", claimRef.name ?? "")
        : [],
    ),
    ...databases
      .filter(
        ({ metadata }) =>
          metadata.annotations?.["pulumi.com/waitFor"] &&
          !databaseTags.includes(databaseTag(metadata.name)),
      )
      .map(({ metadata: { name } }) => left("database", name, name)),
    ...accounts.flatMap(({ metadata: { name: tag, labels } }) => {
      const name = tag.slice(databaseTag("", "mariadb").length);
      return labels?.["app.kubernetes.io/component"] === "account" && !databaseTags.includes(tag)
        ? left("database", name, name)
        : [];
    }),
  ];
  return { errors: [...new Set(errors)], warnings };
}

/** Refuses to remove the last hosts that have the newest backup of one of these tags. */
export async function strandedBackups(
  api: Api,
  restorer: string,
  tags: readonly string[],
  hosts: readonly string[],
) {
  const ledger = tags.length > 0 ? await readLedger(api, restorer) : undefined;
  const leaving = tags
    .map((tag) => ledger?.[`places.${tag}`]?.split(" ").map(hostOf) ?? [undefined])
    .filter((holders) => holders.every((name) => name !== undefined && !hosts.includes(name)));
  // A host that is no longer a node was removed by an earlier run, so it is too late to refuse.
  const nodes = leaving.length > 0 ? await list<Stored>(api, "/api/v1/nodes") : [];
  const names = nodes
    .map(({ metadata }) => metadata.name)
    .filter((name) => leaving.flat().includes(name));
  if (names.length === 0) return [];
  return [
    `bramble:hosts: the newest backups would leave with ${names.join(" and ")}: remove one host at a time, and run bramble apps backup in between; a dead one gets state: gone`,
  ];
}

/**
 * The restorer's restores that have ended since a time, by tag.
 *
 * @param earlier an earlier copy of the ledger. A restore that it lacks counts whatever its time,
 *   because the restorer's clock may be behind.
 */
export function restoredSince(
  ledger: Ledger,
  since: number,
  earlier = ledger,
): Map<string, Restored> {
  const all = Object.entries(ledger).flatMap(([key, text = ""]) =>
    key.startsWith("restored.")
      ? [[key.slice("restored.".length), JSON.parse(text) as Restored] as const]
      : [],
  );
  const isNew = (key: string) => earlier[key] !== ledger[key];
  return new Map(
    all.filter(([tag, { at }]) => Date.parse(at) >= since || isNew(`restored.${tag}`)),
  );
}

function ageOf({ time, at }: Restored): string {
  const minutes = Math.max(0, Math.round((Date.parse(at) - Date.parse(time)) / 60_000));
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2880 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / 1440)} days`;
}

/** The volumes and databases that a run reports on and waits for. */
export interface Observed {
  readonly restorer: string;
  readonly backedUp: readonly {
    readonly app: string;
    readonly sharedWith?: readonly string[] | undefined;
    readonly tag: string;
    readonly namespace: string;
    readonly isAwaited: boolean;
  }[];
  readonly since: number;
  /** The ledger as this run first read it. */
  earlier?: Ledger;
  /** Prints a line. It is called with the same line again and again, and must drop the repeats. */
  readonly tell: (line: string) => void;
}

function fillLine(fill: Restored): string {
  if (fill.result !== "kept") return `restored from the backup of ${fill.time}, ${ageOf(fill)} old`;
  const why = fill.time === "" ? "it has no backup" : `the backup of ${fill.time} is not newer`;
  return `kept the data that was found on the host: ${why}`;
}

/**
 * Advice for the error of a failed run. Warnings omit it: they are still shown when the app has its
 * data.
 */
const waysOut = (app: string) =>
  `→ A place that is lost for good goes into ops.appBackups.ignoredPlaces. To give the data up: bramble apps restore ${app} --empty`;

/** Whether the restorer still has to check that a database is not older than its newest backup. */
export const isUncompared = (ledger: Ledger | undefined, tag: string): boolean =>
  isDatabaseTag(tag) && ledger?.[`compared.${tag}`] !== "true";

/** Reports which data was restored, and which has had to wait. */
export async function reportData(api: Api, observed: Observed) {
  const { restorer, backedUp, since, tell } = observed;
  const ledger = await readLedger(api, restorer);
  const restored = restoredSince(ledger ?? {}, since, (observed.earlier ??= ledger ?? {}));
  for (const { app, tag } of backedUp) {
    const [fill, why] = [restored.get(tag), ledger?.[`waits.${tag}`]];
    const name = tag === app ? app : `${app} (${tag})`;
    if (fill) tell([`${name}: ${fillLine(fill)}`, ...fill.notes].join("; "));
    if (why) tell(`${name} has had to wait for its data: ${why}`);
  }
  return { ledger, restored };
}

export const unfinishedRestore = (apps: string, problem: string): string =>
  `${apps} stays stopped, because only a part of its data is restored: ${problem}\n→ the restorer keeps trying, and starts it then. To take another backup: bramble apps restore <app> --copy <ID>`;

/** The wait for apps that another run has stopped. */
export function waitOf({ restoring }: Stopped, apps: string) {
  const { problem, steps = [] } = restoring ?? {};
  const isRestoring = steps.length > 0;
  if (problem) return { line: unfinishedRestore(apps, problem), patience: 240, isRestoring };
  const line = `${apps} is stopped for a backup or a restore that has not ended: see kubectl get jobs --all-namespaces`;
  return { line, patience: isRestoring ? copySeconds : 900, isRestoring };
}

export const stoppedWaits = (ledger: Ledger | undefined, app: string) =>
  stoppedIn(ledger).flatMap(([, record]) =>
    appsIn(record).some(({ name }) => name === app) ? waitOf(record, app) : [],
  );

/** A wait for each app that lacks its data, or has not started yet with its restored data. */
export async function unfinished(
  api: Api,
  observed: Observed,
): Promise<(Wait & { readonly app: string })[]> {
  const namespaces = [...new Set(observed.backedUp.map(({ namespace }) => namespace))];
  const pods = (
    await Promise.all(namespaces.map((one) => list<Pod>(api, pathOf("pods", one))))
  ).flat();
  const databases = await list<Database>(api, pathOf("databases", "postgres"));
  const { ledger, restored } = await reportData(api, observed);
  const noLedger = `the ConfigMap ${observed.restorer}/${ledgerName} is missing: run pulumi up --refresh`;
  const gates = pods.flatMap(closedGates);
  const missing = pods.flatMap(missingDatabase);
  return observed.backedUp.flatMap(({ app, sharedWith = [], tag, isAwaited }) => {
    const why = ledger ? ledger[`waits.${tag}`] : noLedger;
    // Ignore a terminating pod: after a power cut, it may never disappear.
    const job = pods.find(
      ({ metadata, spec }) =>
        metadata.labels?.[actionLabel] && !metadata.deletionTimestamp && tagOf(spec) === tag,
    );
    const lacks =
      isUncompared(ledger, tag) ||
      gates.some(
        (gate) => gate.tag === tag && (isAwaited || !ledger || `saved.${tag}` in ledger),
      ) ||
      missing.some((one) => one.tag === tag) ||
      databases.some(
        ({ metadata, status }) => databaseTag(metadata.name) === tag && !status?.applied,
      );
    const line = `${app} waits for its data: ${why ?? ""}${ledger ? `\n${waysOut(app)}` : ""}`;
    if (lacks && why) return { app, line, patience: 240 };
    const isAtWork = job && statusesOf(job).some(({ state }) => state.running);
    const isStarting = pods.some(
      ({ metadata, status }) =>
        [app, ...sharedWith].includes(metadata.labels?.["app.kubernetes.io/name"] ?? "") &&
        metadata.labels?.["pod-template-hash"] &&
        !metadata.deletionTimestamp &&
        !["Failed", "Succeeded"].includes(status.phase ?? "") &&
        !status.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True"),
    );
    if (!lacks && !job && !(restored.has(tag) && isStarting)) return [];
    return {
      app,
      line: `${app} has not started with its data: see bramble apps debug ${app}`,
      patience: isAtWork ? Infinity : 900,
    };
  });
}
