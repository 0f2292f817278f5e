// Finds out which apps use which data, from both the stack file and the cluster. A running version
// may use data that the file no longer names, and the next version may use data that no pod uses
// yet.
import type { apps, batch, core } from "@pulumi/kubernetes/types/output";
import { type Api, list } from "../cluster/api";
import { hostsOf } from "../cluster/nodes";
import { hasLabels } from "../cluster/objects";
import { waitUntil, type Watch } from "../cluster/waiting";
import { appAnnotation, tagOf, templateOf } from "../backup/restorer/jobs.ts";
import {
  closedGates as awaitingContainers,
  databaseTag,
  withheld as missingDatabaseLocale,
} from "../backup/restorer/objects.ts";
import { type CronJob, type Database, pathOf, type Pod, type Stored } from "../cluster/kinds.ts";
import { sharedName } from "../backup/settings";
import type { Sparse } from "../shared/sparse";
import { awaitVariable } from "../cluster/rollout/pods";
import { isOfRelease } from "../cluster/rollout/workloads";

/** A cluster in which apps are backed up, stopped and restored. */
export interface Cluster extends Watch {
  /** The namespace of the restorer and its ledger. It does not exist in a stack without backups. */
  readonly restorer: string;
}

export type Template = Sparse<core.v1.PodTemplateSpec>;

/** A Deployment, StatefulSet or CronJob of an app. */
export interface Controller extends Stored {
  readonly kind?: string;
  readonly spec: Sparse<apps.v1.DeploymentSpec & batch.v1.CronJobSpec>;
  readonly status?: Sparse<apps.v1.DeploymentStatus>;
}

/** Whom an app calls, and how work reaches it. */
export interface Relations {
  /**
   * - `database`: a server with `dump`.
   * - `passive`: a cache, a queue or a converter, which only answers.
   * - `proxy`: a web server, which calls no database.
   * - `worker`: it fetches its work itself.
   * - `task`: it does its work once, as it starts.
   */
  readonly role?: "database" | "passive" | "proxy" | "worker" | "task" | undefined;
  /** The apps that run its database servers. */
  readonly servers: readonly string[];
  /** The apps that it may call. */
  readonly reaches: readonly string[];
  /** Those of them that its settings name. */
  readonly calls: readonly string[];
  /** Those of them that it names in `uses`. */
  readonly uses: readonly string[];
  readonly aliases?: readonly string[];
  /** It has a secret file, or a secret such as DATABASE_URL, which may name any server. */
  readonly hasSecretSettings?: boolean;
  /** A volume may hold settings too. */
  readonly hasVolumes?: boolean;
  /** A message broker that it calls. */
  readonly broker?: string | undefined;
  readonly hasNoPort?: boolean;
  /** The key that opens it to clients outside the cluster. */
  readonly door?: "hostNetwork" | "address" | "host" | undefined;
  /** The apps for which its name resolves to its pod, ready or not. Unset with `expose`. */
  readonly directCallers?: readonly string[] | undefined;
  /** A sidecar that works whether or not the pod is ready. */
  readonly activeSidecar?: string | undefined;
}

export const unrelated: Relations = { servers: [], reaches: [], calls: [], uses: [] };

/** What the stack file says of an app. */
export interface DeclaredApp extends Relations {
  readonly name: string;
  readonly namespace: string;
  /** The tags of its backed-up volumes and databases, including those of its `servers`. */
  readonly tags: readonly string[];
  /** Those of them that it only reads. */
  readonly reads: readonly string[];
  /** The name of its Deployment or CronJob. Default: its own. */
  readonly controllerName?: string | undefined;
  /** The app is a Helm release of this name. */
  readonly isRelease?: boolean;
  /** API path of the Argo CD Application that delivers it. */
  readonly application?: string | undefined;
}

export interface DeclaredStack {
  /** The namespaces of the stack's apps and of their data. */
  readonly namespaces: readonly string[];
  readonly declared?: readonly DeclaredApp[];
}

/** A volume or a database in the cluster, with the CronJob that backs it up. */
export interface Data {
  readonly tag: string;
  readonly cronJob: CronJob;
  /** The hosts whose disks have it. For a network volume, the host to which it is attached. */
  readonly hosts: readonly string[];
  /** False if it is not created yet, or waits to be restored. It cannot be backed up then. */
  readonly exists: boolean;
}

export interface App extends DeclaredApp {
  /** Empty if the app is disabled or not created yet. A canary is a second controller. */
  readonly controllers: readonly Controller[];
  readonly data: readonly Data[];
}

export const keyOf = ({
  metadata,
}: {
  readonly metadata?: Partial<Stored["metadata"]> | undefined;
}): string => `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`;

/** Whether a name or a key is that of a canary. */
export const isCanary = (name: string): boolean => name.endsWith("-canary");

/** Turns the name or key of a canary into that of its app, and leaves any other as it is. */
export const withoutCanary = (name: string): string => name.replace(/-canary$/, "");

/** The app's name in a key, `<namespace>/<name>`. The key may be that of its canary. */
export const appNameIn = (key: string): string => withoutCanary(key.split("/")[1] ?? "");

export const podTemplate = ({ spec }: Pick<Controller, "spec">): Template =>
  spec.template ?? spec.jobTemplate?.spec?.template ?? {};

export function withTemplate({ spec, ...app }: Controller, template: Template): Controller {
  const { jobTemplate } = spec;
  const changed = jobTemplate
    ? { jobTemplate: { ...jobTemplate, spec: { ...jobTemplate.spec, template } } }
    : { template };
  return { ...app, spec: { ...spec, ...changed } };
}

export const hasProbe = (app: Controller): boolean =>
  podTemplate(app).spec?.containers?.[0]?.readinessProbe !== undefined;

export function controllerPath({ kind, metadata: { namespace, name }, spec }: Controller): string {
  if (spec.jobTemplate) return pathOf("cronjobs", namespace, name);
  const plural = kind === "StatefulSet" ? "statefulsets" : "deployments";
  return `/apis/apps/v1/namespaces/${namespace}/${plural}/${name}`;
}

/**
 * The containers of a pod, the app's own first. Leaves out await containers and loaders of dumps.
 */
export const containersIn = ({ spec }: Template) =>
  [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].filter(
    ({ name: containerName, env }) =>
      !containerName?.startsWith("load-dump-") && !env?.some(({ name }) => name === awaitVariable),
  );

const serverByVariable: Readonly<Record<string, string>> = {
  PGDATABASE: "postgres",
  MYSQL_DATABASE: "mariadb",
};

/** The databases and the folders of claims that a pod uses. */
export function storageOf(template: Template) {
  const containers = containersIn(template);
  const databases = containers
    .flatMap(({ env = [] }) => env)
    .flatMap(({ name = "", value = "" }) =>
      serverByVariable[name] ? databaseTag(value, serverByVariable[name]) : [],
    );
  const folders = containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .flatMap(({ name, subPath, readOnly }) => {
      const volume = template.spec?.volumes?.find((one) => one.name === name);
      const claim = volume?.persistentVolumeClaim?.claimName;
      return claim === undefined ? [] : { name, claim, subPath, readOnly };
    });
  return { databases, folders };
}

export const savedFolder = (cronJob: CronJob) =>
  storageOf({ spec: templateOf(cronJob) }).folders.find(({ name }) => name === "config");

/**
 * Whether a backup job runs on the node of its app, as for a network volume that attaches to one
 * node only.
 */
export const runsBesideApp = (cronJob: CronJob): boolean => "affinity" in templateOf(cronJob);

/** Whether a controller writes this data. An app that only reads a volume need not stop for it. */
function isUsedBy(app: Controller, { tag, cronJob }: Pick<Data, "tag" | "cronJob">): boolean {
  const [{ databases, folders }, saved] = [storageOf(podTemplate(app)), savedFolder(cronJob)];
  if (saved === undefined) return databases.includes(tag);
  return (
    cronJob.metadata.namespace === app.metadata.namespace &&
    folders.some(
      ({ claim, subPath, readOnly }) =>
        !readOnly && claim === saved.claim && (saved.subPath ?? subPath) === subPath,
    )
  );
}

const runsIn = ({ metadata, spec }: Controller, pod: Pod): boolean =>
  pod.metadata.namespace === metadata.namespace &&
  hasLabels(pod, spec.selector?.matchLabels ?? { "app.kubernetes.io/name": metadata.name }) &&
  !["Succeeded", "Failed"].includes(pod.status.phase ?? "");

/** The pods of a controller that have not ended. */
export async function livePods(api: Api, app: Controller): Promise<Pod[]> {
  const pods = await list<Pod>(api, pathOf("pods", app.metadata.namespace));
  return pods.filter((pod) => runsIn(app, pod));
}

function isControllerOf(
  { name, namespace, isRelease, controllerName = name }: DeclaredApp,
  { metadata, spec }: Controller,
) {
  if (metadata.namespace !== namespace) return false;
  if (isRelease) return !spec.jobTemplate && isOfRelease({ metadata }, name);
  return [controllerName, `${name}-canary`].includes(metadata.name);
}

/** Reads the backed-up data in the cluster, and all apps that the stack file or the cluster has. */
export async function readDeployed(
  api: Api,
  { namespaces, declared = [] }: DeclaredStack,
): Promise<{ apps: App[]; data: Data[]; awaited: string[] }> {
  const listInStack = async <T extends Stored>(path: string) =>
    (await list<T>(api, path)).filter(({ metadata }) => namespaces.includes(metadata.namespace));
  const [cronJobs, deployments, sets, pods, databases, volumes] = await Promise.all([
    listInStack<CronJob & Controller>("/apis/batch/v1/cronjobs"),
    listInStack<Controller>("/apis/apps/v1/deployments"),
    listInStack<Controller>("/apis/apps/v1/statefulsets"),
    listInStack<Pod>("/api/v1/pods"),
    listInStack<Database>(pathOf("databases", "postgres")),
    list<Sparse<core.v1.PersistentVolume>>(api, "/api/v1/persistentvolumes"),
  ]);
  const partOf = ({ metadata }: Stored) => metadata.labels?.["app.kubernetes.io/part-of"] ?? "";
  // The items of a list have no `kind`.
  const controllers: Controller[] = [
    ...deployments,
    ...sets.map((one) => ({ ...one, kind: "StatefulSet" })),
    ...cronJobs.filter((one) => partOf(one) !== sharedName),
  ];
  const awaited = pods
    .flatMap(awaitingContainers)
    .flatMap(({ tag, isRunning }) => (isRunning ? tag : []));
  // PostgreSQL lacks this locale, so CloudNativePG's error names it until a database is restored.
  const created = [
    ...databases.flatMap(({ metadata, status }) =>
      status && !status.message?.includes(missingDatabaseLocale) ? databaseTag(metadata.name) : [],
    ),
    // Each MariaDB database has a Deployment that is named like its tag.
    ...deployments.flatMap(({ metadata }) =>
      metadata.namespace === "mariadb" ? metadata.name : [],
    ),
  ];
  const data = cronJobs.flatMap((cronJob): Data | [] => {
    const [tag, saved] = [tagOf(templateOf(cronJob)), savedFolder(cronJob)];
    const { namespace, labels } = cronJob.metadata;
    if (tag === undefined || partOf(cronJob) !== sharedName || !labels?.["bramble.dev/format"])
      return [];
    // A database's backup job mounts no claim. All volumes in its namespace are those of its
    // server.
    const own = volumes.filter(
      ({ spec: { claimRef } = {}, status }) =>
        status?.phase === "Bound" &&
        claimRef?.namespace === namespace &&
        (saved === undefined || claimRef.name === saved.claim),
    );
    const users = controllers.filter((one) => isUsedBy(one, { tag, cronJob }));
    const attachedTo = (runsBesideApp(cronJob) ? pods : []).flatMap((pod) =>
      users.some((one) => runsIn(one, pod)) ? (pod.spec.nodeName ?? []) : [],
    );
    const exists = saved ? own.length > 0 && !awaited.includes(tag) : created.includes(tag);
    return { tag, cronJob, exists, hosts: [...attachedTo, ...own.flatMap(hostsOf)] };
  });
  const undeclared = controllers
    .filter((one) => ["apps", "media-stack"].includes(partOf(one)))
    .filter((one) => !declared.some((app) => isControllerOf(app, one)))
    .map(({ metadata: { name, namespace } }) => ({ name: withoutCanary(name), namespace }))
    .filter((one, index, list) => list.findIndex(({ name }) => name === one.name) === index)
    .map((one): DeclaredApp => ({ ...one, ...unrelated, tags: [], reads: [] }));
  const apps = [...declared, ...undeclared].map((app) => {
    const own = controllers.filter((one) => isControllerOf(app, one));
    const isOfChart = ({ cronJob: { metadata } }: Data) =>
      metadata.namespace === app.namespace && metadata.annotations?.[appAnnotation] === app.name;
    const isUsed = (one: Data) =>
      app.tags.includes(one.tag) ||
      (app.isRelease === true && isOfChart(one)) ||
      own.some((by) => isUsedBy(by, one));
    const isWritten = (tag: string) =>
      data.some((one) => one.tag === tag && own.some((by) => isUsedBy(by, one)));
    const reads = app.reads.filter((tag) => !isWritten(tag));
    return { ...app, reads, controllers: own, data: data.filter(isUsed) };
  });
  return { apps, data, awaited };
}

/**
 * Like {@link readDeployed}, before a backup. Every pod that starts waits for its volume for a
 * moment. That volume must not count as missing, or it would get no backup.
 */
export async function readSettled({ api, clock }: Watch, stack: DeclaredStack) {
  let deployed = await readDeployed(api, stack);
  await waitUntil(async () => {
    if (deployed.awaited.length > 0) deployed = await readDeployed(api, stack);
    return deployed.awaited.map((line) => ({ line, patience: 8 }));
  }, clock);
  return deployed;
}

export const dataOf = (apps: readonly App[]): Data[] => [
  ...new Set(apps.flatMap(({ data }) => data)),
];

export const controllersOf = (apps: readonly App[]): Controller[] =>
  apps.flatMap(({ controllers }) => controllers);

/** An app without the volumes that it only reads. It need not stop for their backup. */
export const asWriter = (app: App): App => ({
  ...app,
  tags: app.tags.filter((tag) => !app.reads.includes(tag)),
  data: app.data.filter(({ tag }) => !app.reads.includes(tag)),
});

/** Whether an app may hand its writes to another. Many images have the name of their queue built in. */
export const mayWriteTo = (app: DeclaredApp, { name, role }: DeclaredApp): boolean =>
  (role === "database" || role === "passive" ? app.reaches : app.calls).includes(name);

/** All that can be reached from `start` in one or more steps, without `start` itself. */
export function reachable<T>(start: T, next: (from: T) => readonly T[]): T[] {
  const found = new Set([start]);
  for (const one of found) for (const other of next(one)) found.add(other);
  return [...found].slice(1);
}

/**
 * These apps and all that share data with them, directly or not. Their data is consistent only if
 * they are stopped and backed up together.
 */
export function groupOf<T extends App>(members: readonly T[], all: readonly T[]): T[] {
  const tagsIn = ({ tags, data }: App) => [...tags, ...data.map(({ tag }) => tag)];
  const shared = members.flatMap(tagsIn);
  const group = all.filter(
    (app) => members.includes(app) || tagsIn(app).some((tag) => shared.includes(tag)),
  );
  return group.length > members.length ? groupOf(group, all) : group;
}

/** The groups that these apps belong to, each group once. */
export function groupsOf<T extends App>(members: readonly T[], all: readonly T[]): T[][] {
  return members.reduce<T[][]>(
    (groups, app) => (groups.flat().includes(app) ? groups : [...groups, groupOf([app], all)]),
    [],
  );
}

const joinSorted = (names: readonly string[]) => names.toSorted().join(", ");

export const namesOf = (apps: readonly Pick<App, "name">[]): string =>
  joinSorted(apps.map(({ name }) => name));

export const tagsOf = (data: readonly Data[]): string => joinSorted(data.map(({ tag }) => tag));
