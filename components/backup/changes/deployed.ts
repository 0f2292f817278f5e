// Which data and apps belong together. Both the stack file and the cluster have a say: what runs may
// use data that the file no longer names, and the next version may use data that it does not use yet.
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

/** A cluster with apps. */
export interface Cluster extends Watch {
  /** The namespace of the restorer, which has the ledger. A stack without backups lacks it. */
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
  /** Its volumes and databases that are backed up, also those of its `servers`. */
  readonly tags: readonly string[];
  /** The apps that are its database. */
  readonly servers: readonly string[];
  /** The apps that it may call. */
  readonly calls: readonly string[];
  /** Its pods are those of the Helm release of its name. */
  readonly isRelease?: boolean;
  /** API path of the Argo CD Application that delivers it. */
  readonly application?: string | undefined;
}

export interface DeclaredStack {
  /** Where its apps and their data are. */
  readonly namespaces: readonly string[];
  readonly declared?: readonly DeclaredApp[];
}

/** A volume or a database, by its backup job. */
export interface Data {
  readonly tag: string;
  readonly cronJob: CronJob;
  /** The hosts that have it, or the one to which a volume on the network is attached. */
  readonly hosts: readonly string[];
  /** Nothing can be saved of data that is not created yet, or that waits for its backup. */
  readonly exists: boolean;
}

export interface App extends DeclaredApp {
  /** None if it is disabled or not created yet. Its canary is a second one. */
  readonly controllers: readonly Controller[];
  readonly data: readonly Data[];
}

export const keyOf = ({
  metadata,
}: {
  readonly metadata?: Partial<Stored["metadata"]> | undefined;
}): string => `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`;

/** The app of a key, which may be that of its canary. */
export const nameIn = (key: string): string => key.split("/")[1]?.replace(/-canary$/, "") ?? "";

export const podTemplate = ({ spec }: Pick<Controller, "spec">): Template =>
  spec.template ?? spec.jobTemplate?.spec?.template ?? {};

export function controllerPath({ kind, metadata: { namespace, name }, spec }: Controller): string {
  if (spec.jobTemplate) return pathOf("cronjobs", namespace, name);
  const plural = kind === "StatefulSet" ? "statefulsets" : "deployments";
  return `/apis/apps/v1/namespaces/${namespace}/${plural}/${name}`;
}

/** The app's own container first. Those that only bring lost data back are left out. */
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

/** A volume on the network may attach to one node only, so its backup job runs beside its app. */
export const runsBesideApp = (cronJob: CronJob): boolean => "affinity" in templateOf(cronJob);

/** An app that only reads a volume neither damages it nor has to stop for it. */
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

/** Reads the data that has backups, and the apps that the stack file or the cluster has. */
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
    // A database of MariaDB has a Deployment that is named like its tag.
    ...deployments.flatMap(({ metadata }) =>
      metadata.namespace === "mariadb" ? metadata.name : [],
    ),
  ];
  const data = cronJobs.flatMap((cronJob): Data | [] => {
    const [tag, saved] = [tagOf(templateOf(cronJob)), savedFolder(cronJob)];
    const { namespace, labels } = cronJob.metadata;
    if (tag === undefined || partOf(cronJob) !== sharedName || !labels?.["bramble.dev/format"])
      return [];
    // All volumes in the namespace of a database are those of its server.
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

/** These apps, and all that share data with them. Only together do they have one moment. */
export function groupOf(some: readonly App[], all: readonly App[]): App[] {
  const shared = dataOf(some);
  const group = all.filter(
    (app) => some.includes(app) || app.data.some((one) => shared.includes(one)),
  );
  return group.length > some.length ? groupOf(group, all) : group;
}

/** The group of each of these apps, once. */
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
