// Finds out which apps use which data, from both the stack file and the cluster. A running version
// may use data that the file no longer names, and the next version may use data that no pod uses
// yet.
import type { apps, batch, core } from "@pulumi/kubernetes/types/output";
import { type Api, list } from "../../cluster/api";
import { hostsOf } from "../../cluster/nodes";
import { hasLabels } from "../../cluster/objects";
import type { Watch } from "../../cluster/waiting";
import { tagOf, templateOf } from "../restorer/jobs.ts";
import {
  closedGates,
  type CronJob,
  type Database,
  databaseTag,
  gateVariable,
  pathOf,
  type Pod,
  type Stored,
  withheld,
} from "../restorer/objects.ts";
import { sharedName } from "../settings";
import type { Sparse } from "../../shared/sparse";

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

/** What the stack file says of an app. */
export interface DeclaredApp {
  readonly name: string;
  readonly namespace: string;
  /** The tags of its backed-up volumes and databases, including those of its `servers`. */
  readonly tags: readonly string[];
  /** The apps that run its database servers. */
  readonly servers: readonly string[];
  /** The apps that it may call. */
  readonly calls: readonly string[];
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

/** The app's name in a key, `<namespace>/<name>`. The key may be that of its canary. */
export const nameIn = (key: string): string => key.split("/")[1]?.replace(/-canary$/, "") ?? "";

export const podTemplate = ({ spec }: Pick<Controller, "spec">): Template =>
  spec.template ?? spec.jobTemplate?.spec?.template ?? {};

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
    ({ name: own, env }) =>
      !own?.startsWith("load-dump-") && !env?.some(({ name }) => name === gateVariable),
  );

const servers: Readonly<Record<string, string>> = {
  PGDATABASE: "postgres",
  MYSQL_DATABASE: "mariadb",
};

/** The databases and the folders of claims that a pod uses. */
export function storageOf(template: Template) {
  const all = containersIn(template);
  const databases = all
    .flatMap(({ env = [] }) => env)
    .flatMap(({ name = "", value = "" }) =>
      servers[name] ? databaseTag(value, servers[name]) : [],
    );
  const folders = all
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
  const all = await list<Pod>(api, pathOf("pods", app.metadata.namespace));
  return all.filter((pod) => runsIn(app, pod));
}

function isOf({ name, namespace, isRelease }: DeclaredApp, { metadata, spec }: Controller) {
  if (metadata.namespace !== namespace) return false;
  if (isRelease)
    return !spec.jobTemplate && metadata.annotations?.["meta.helm.sh/release-name"] === name;
  return [name, `${name}-canary`].includes(metadata.name);
}

/** Reads the backed-up data in the cluster, and all apps that the stack file or the cluster has. */
export async function readDeployed(
  api: Api,
  { namespaces, declared = [] }: DeclaredStack,
): Promise<{ apps: App[]; data: Data[] }> {
  const all = async <T extends Stored>(path: string) =>
    (await list<T>(api, path)).filter(({ metadata }) => namespaces.includes(metadata.namespace));
  const [cronJobs, deployments, sets, pods, databases, volumes] = await Promise.all([
    all<CronJob & Controller>("/apis/batch/v1/cronjobs"),
    all<Controller>("/apis/apps/v1/deployments"),
    all<Controller>("/apis/apps/v1/statefulsets"),
    all<Pod>("/api/v1/pods"),
    all<Database>(pathOf("databases", "postgres")),
    list<Sparse<core.v1.PersistentVolume>>(api, "/api/v1/persistentvolumes"),
  ]);
  const partOf = ({ metadata }: Stored) => metadata.labels?.["app.kubernetes.io/part-of"] ?? "";
  // The items of a list have no `kind`.
  const controllers: Controller[] = [
    ...deployments,
    ...sets.map((one) => ({ ...one, kind: "StatefulSet" })),
    ...cronJobs.filter((one) => partOf(one) !== sharedName),
  ];
  const awaited = pods.flatMap(closedGates).flatMap(({ tag, isRunning }) => (isRunning ? tag : []));
  const created = [
    ...databases.flatMap(({ metadata, status }) =>
      status && !status.message?.includes(withheld) ? databaseTag(metadata.name) : [],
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
    const beside = (runsBesideApp(cronJob) ? pods : []).flatMap((pod) =>
      users.some((one) => runsIn(one, pod)) ? (pod.spec.nodeName ?? []) : [],
    );
    const exists = saved ? own.length > 0 && !awaited.includes(tag) : created.includes(tag);
    return { tag, cronJob, exists, hosts: [...beside, ...own.flatMap(hostsOf)] };
  });
  const others = controllers
    .filter((one) => ["apps", "media-stack"].includes(partOf(one)))
    .filter((one) => !declared.some((app) => isOf(app, one)))
    .map(({ metadata: { name, namespace } }) => ({ name: name.replace(/-canary$/, ""), namespace }))
    .filter((one, index, list) => list.findIndex(({ name }) => name === one.name) === index)
    .map((one): DeclaredApp => ({ ...one, tags: [], servers: [], calls: [] }));
  const apps = [...declared, ...others].map((app) => {
    const own = controllers.filter((one) => isOf(app, one));
    const isUsed = (one: Data) => app.tags.includes(one.tag) || own.some((by) => isUsedBy(by, one));
    return { ...app, controllers: own, data: data.filter(isUsed) };
  });
  return { apps, data };
}

export const dataOf = (apps: readonly App[]): Data[] => [
  ...new Set(apps.flatMap(({ data }) => data)),
];

export const controllersOf = (apps: readonly App[]): Controller[] =>
  apps.flatMap(({ controllers }) => controllers);

/**
 * These apps and all that share data with them, directly or not. Their data is consistent only if
 * they are stopped and backed up together.
 */
export function groupOf(some: readonly App[], all: readonly App[]): App[] {
  const shared = dataOf(some);
  const group = all.filter(
    (app) => some.includes(app) || app.data.some((one) => shared.includes(one)),
  );
  return group.length > some.length ? groupOf(group, all) : group;
}

/** The groups that these apps belong to, each group once. */
export function groupsOf(some: readonly App[], all: readonly App[]): App[][] {
  return some.reduce<App[][]>(
    (groups, app) => (groups.flat().includes(app) ? groups : [...groups, groupOf([app], all)]),
    [],
  );
}

const sorted = (names: readonly string[]) => names.toSorted().join(", ");

export const namesOf = (apps: readonly Pick<App, "name">[]): string =>
  sorted(apps.map(({ name }) => name));

export const tagsOf = (data: readonly Data[]): string => sorted(data.map(({ tag }) => tag));
