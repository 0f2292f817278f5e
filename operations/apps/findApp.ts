import { charts } from "../../catalogue/charts";
import type { Clock } from "../../components/cluster/waiting";
import { nearest } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import { stackWorkloads } from "../../components/workloads/workloads";
import {
  type AttachedKubectl,
  attachedKubectl,
  clusterOptions,
  getObjects,
  type Kubectl,
  type StoredObject,
  withKubeconfig,
} from "../lib/kubectl/kubectl";
import { readStackConfig } from "../lib/stackFile/read";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { appsNamespace } from "../../catalogue/network";

export interface AppOptions extends StackTarget {
  /** The app's name, as in the label `app.kubernetes.io/name`. */
  readonly app: string;
}

/** An app in the cluster. */
export interface RunningApp extends AppOptions {
  readonly config: Config;
  readonly kubectl: Kubectl;
  readonly clock?: Clock;
  readonly attached: AttachedKubectl;
  /** Options with which kubectl reaches the cluster. */
  readonly cluster: readonly string[];
  readonly namespace: string;
  /** Its Deployment, StatefulSet, DaemonSet or CronJob. */
  readonly workload: StoredObject;
}

/** Label that names the app of an object. */
export const nameLabel = "app.kubernetes.io/name";

/** The workload in kubectl's syntax: `deployment/radarr`. */
export const reference = ({ workload: { kind, metadata } }: Pick<RunningApp, "workload">): string =>
  `${kind.toLowerCase()}/${metadata.name}`;

/** Namespaces of the user's own apps, the media apps and the ops apps. */
export const appNamespaces = ({ media }: Config): string[] => [
  appsNamespace,
  media.namespace,
  "ops",
];

export const appOf = ({ metadata }: StoredObject): string => metadata.labels?.[nameLabel] ?? "";

/** Lists the objects of all apps in the cluster, by resource type, in kubectl syntax. */
export const appObjects = (kubectl: Kubectl, kinds: string): Promise<StoredObject[]> =>
  getObjects(kubectl, kinds, "--all-namespaces", "--selector", nameLabel);

/** Resource types that run an app. */
export const workloadKinds = "deployments,statefulsets,daemonsets,cronjobs";

/**
 * Finds the workload of an app by its label.
 *
 * @throws Error with one line if there is none.
 */
export async function findWorkload(
  kubectl: Kubectl,
  config: Config,
  app: string,
): Promise<StoredObject> {
  const items = await appObjects(kubectl, workloadKinds);
  // Where two namespaces have the same app, the first one counts.
  const namespaces = [
    ...appNamespaces(config),
    ...[
      ...Object.values(charts),
      ...stackWorkloads(config).filter(({ pods }) => pods.length > 0),
    ].map(({ namespace }) => namespace),
  ];
  const known = namespaces.flatMap((namespace) =>
    items.filter(({ metadata }) => metadata.namespace === namespace),
  );
  const found = known.find((item) => appOf(item) === app);
  if (found !== undefined) return found;
  if (config.apps[app]?.enabled === false)
    throw new Error(
      `${app} is disabled: set bramble:apps.${app}.enabled to true, and run pulumi up`,
    );
  if (stackWorkloads(config).some(({ pods }) => pods.some((one) => one.app === app)))
    throw new Error(`${app} is not deployed: run pulumi up`);
  throw new Error(
    `no app ${app} in the cluster${nearest(app, [...new Set(known.map(appOf))].sort())}`,
  );
}

/** Calls a function with an app of a stack, found in its cluster. */
export function withApp(
  options: AppOptions,
  work: (app: RunningApp) => Promise<number>,
): Promise<number> {
  const { stack, directory, app } = options;
  const config = readStackConfig(stack, directory);
  return withKubeconfig(stack, config, directory, async (path, context, kubectl) => {
    const workload = await findWorkload(kubectl, config, app);
    const { namespace = "default" } = workload.metadata;
    const attached = attachedKubectl(path, context);
    const cluster = clusterOptions(path, context);
    return work({ ...options, config, kubectl, attached, cluster, namespace, workload });
  });
}
