import { pods } from "../../catalogue/network";
import { ownAppSpecs } from "../ownApps/spec";
import { canaryOf } from "../app/renderApp";
import { renderDeployment } from "../app/renderWorkloads";
import { type AppSpec, withDefaults } from "../app/spec";
import { stepResources } from "../backup/renderPod";
import { restorerSpec } from "../backup/Restorer";
import { mostJobs } from "../backup/restorer/reconcile.ts";
import { joinValues } from "../helm/joinValues";
import { mergeValues, type Values } from "../../config/values/mergeValues";
import { loginService, loginSettings } from "../platform/login/renderLogin";
import { mediaAppSettings } from "../media/mediaSettings";
import { renderExporters } from "../media/renderExporters";
import { containerDefaults } from "../namespace/renderGuard";
import { blackboxService } from "../ops/blackbox";
import { nameServer } from "../ops/nameServer";
import { statusPageService } from "../ops/statusPage";
import { subnetRouters } from "../ops/tailscale";
import { argoCdSettings, argoCdValues } from "../platform/argocd/values";
import { accountSpec, serverSpec } from "../platform/mariadb/renderMariadb";
import { monitoringValues } from "../platform/monitoring/values";
import { chartOf, installedParts } from "../platform/parts";
import { renderCluster } from "../platform/postgres/renderPostgres";
import { jaegerService } from "../platform/tracing/jaeger";
import { databasesIn, usedServices } from "../../config/derived";
import { valueAt } from "../../config/problems/problems";
import { mebibytesOf, millicoresOf } from "../../config/values/quantity";
import { ownReleases } from "../../config/sections/releases";
import type { Config } from "../../config/schema";
import { monitoringSettings } from "../alerting/settings";
import { dataNamespaces, restorerNamespace } from "../workloads/backups";
import { argoCd } from "../platform/argocd/part";
import { monitoring } from "../platform/monitoring/part";
import type { Part } from "../platform/part";

/** Pods of one kind that a stack asks for. Memory is in MiB and CPU in millicores, for each pod. */
export interface Demand extends Record<"memory" | "memoryLimit" | "cpu", number> {
  readonly name: string;
  readonly namespace: string;
  /** The setting that changes the pods' memory, if there is one. */
  readonly path?: string | undefined;
  /** Number of pods that run all the time. */
  readonly replicas: number | "perHost";
  /** Number of extra pods that may run for a while: of Jobs, an autoscaler or a rolling update. */
  readonly spare: number;
  /** The host that the pods are bound to. */
  readonly node?: string | undefined;
  /** Known only for apps. */
  readonly tolerations?: unknown;
  /**
   * Whether `up` fails unless the pods run, on `node` or else on a host without taints. Only such
   * pods are a reason to refuse a stack.
   */
  readonly isRequired: boolean;
}

export const sum = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((total, item) => total + of(item), 0);

const entriesOf = (value: unknown): [string, unknown][] =>
  typeof value === "object" && value !== null ? Object.entries(value) : [];

const valuesAt = (value: unknown, key: string) =>
  entriesOf(valueAt(value, [key])).map(([, entry]) => entry);

const isResources = (value: unknown) =>
  ["requests", "limits"].some((key) => valueAt(value, [key, "memory"]) !== undefined);

/**
 * What the scheduler and a quota count for a pod, given the `resources` of its containers.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers
 */
function amountsOf(running: readonly unknown[], initial: readonly unknown[] = []) {
  const amount = (read: typeof mebibytesOf, of: string, keys: string[], usual: string) => {
    const ofContainer = (resources: unknown) => {
      const given = keys.map((key) => valueAt(resources, [key, of])).find(Boolean);
      return read(typeof given === "string" || typeof given === "number" ? String(given) : usual);
    };
    return Math.max(sum(running, ofContainer), ...initial.map(ofContainer));
  };
  const { defaultRequest: request, default: limit } = containerDefaults;
  return {
    memory: amount(mebibytesOf, "memory", ["requests", "limits"], request.memory),
    memoryLimit: amount(mebibytesOf, "memory", ["limits"], limit.memory),
    cpu: amount(millicoresOf, "cpu", ["requests", "limits"], request.cpu),
  };
}

/** The amounts of a pod's `spec`, which a user's patch may have given any shape. */
function podAmounts(spec: unknown) {
  const initial = valuesAt(spec, "initContainers");
  const sidecars = initial.filter(
    (container) => valueAt(container, ["restartPolicy"]) === "Always",
  );
  const resourcesOf = (containers: unknown[]) =>
    containers.map((container) => valueAt(container, ["resources"]));
  const running = [...valuesAt(spec, "containers"), ...sidecars];
  return amountsOf(resourcesOf(running), resourcesOf(initial));
}

function appDemand(app: AppSpec, path?: string, isAwaited = true): Demand[] {
  const { name, namespace, replicas = 1, exclusive, schedule, before, patch = {} } = app;
  const { min, max } = typeof replicas === "number" ? { min: replicas, max: replicas } : replicas;
  const { spec } = renderDeployment(app).spec.template;
  const bound = valueAt(spec, ["nodeSelector", "kubernetes.io/hostname"]);
  const node = typeof bound === "string" ? bound : undefined;
  const tolerations = valueAt(spec, ["tolerations"]);
  const counts =
    schedule === undefined
      ? { replicas: min, spare: max - min + (exclusive ? 0 : 1) + (before ? 1 : 0) }
      : { replicas: 0, spare: 1 };
  const isPlaced = node !== undefined || !("tolerations" in patch || "nodeName" in patch);
  const isRequired = isAwaited && isPlaced && counts.replicas > 0;
  const canary = canaryOf(app);
  return [
    { name, namespace, path, node, tolerations, isRequired, ...counts, ...podAmounts(spec) },
    ...(canary ? appDemand(canary, path, isAwaited) : []),
  ];
}

/** Keys of chart values that describe a DaemonSet, a hook or an init container. */
const replicasByKey = new Map<string, Demand["replicas"]>([
  ...["alloy", "node", "speaker", "prometheus-node-exporter"].map(
    (key) => [key, "perHost"] as const,
  ),
  ...["copyutil", "job", "patch", "redisSecretInit", "startupapicheck"].map(
    (key) => [key, 0] as const,
  ),
]);

/**
 * Keys of chart values that describe sidecars. A key is listed once for each container that the
 * chart creates from it.
 */
const sidecarKeys = ["sidecar", "sidecar", "prometheusConfigReloader", "prometheusConfigReloader"];

/**
 * Finds the pods in a chart's values. Each `resources`, of one container or of several, counts as a
 * pod.
 */
function valuePods(values: unknown, at: readonly string[] = []) {
  if (valueAt(values, ["enabled"]) === false) return [];
  const own = valueAt(values, ["resources"]);
  const more = [
    ...sidecarKeys.map((key) => valueAt(values, [key])),
    ...["containers", "extraContainers"].flatMap((key) => valuesAt(values, key)),
  ].map((value) => valueAt(value, ["resources"]));
  const containers = [own, ...valuesAt(values, "resources"), ...more].filter(isResources);
  const given = [["replicas"], ["replicaCount"], ["instances"], ["deployment", "replicas"]]
    .map((keys) => valueAt(values, keys))
    .find((value) => typeof value === "number");
  const replicas = replicasByKey.get(at.at(-1) ?? "") ?? given ?? 1;
  const pod = { key: [...at, "resources"].join("."), at, replicas, ...amountsOf(containers) };
  const inner: (typeof pod)[] = entriesOf(values).flatMap(([key, value]) =>
    Array.isArray(value) || sidecarKeys.includes(key) ? [] : valuePods(value, [...at, key]),
  );
  return containers.length === 0 ? inner : [pod, ...inner];
}

/**
 * The pods of a chart. Only those from Bramble's own values are required: Bramble cannot know
 * whether the chart creates a pod for the user's other values.
 */
function chartDemand(
  namespace: string,
  path: string,
  defaults: Values,
  own: Values = {},
  merge = mergeValues,
) {
  const ofBramble = JSON.stringify(own).includes("tolerations") ? [] : valuePods(defaults);
  return valuePods(merge(defaults, own)).map(({ key, at, ...pod }): Demand => ({
    ...pod,
    name: at[0] ?? namespace,
    namespace,
    path: `${path}.${key}`,
    spare: 1,
    isRequired: pod.replicas !== 0 && ofBramble.some((other) => other.key === key),
  }));
}

/**
 * Bramble's values for the chart of a part. Two parts cannot name theirs, because their settings
 * depend on the list of all parts: on its alerts, and on the routes behind the login.
 */
function defaultsOf(part: Part, config: Config): Values | undefined {
  if (part === monitoring) return monitoringValues(monitoringSettings(config, []));
  if (part === argoCd) return argoCdValues(argoCdSettings(config, false));
  return (part.plannedValues ?? part.values)?.(config);
}

function platformDemand(config: Config): Demand[] {
  const { platform, network, ops } = config;
  const login = loginSettings(config);
  const specs = [
    login && loginService(login),
    platform.tracing.enabled && jaegerService(platform.tracing),
    ops.probes.enabled && platform.monitoring.enabled && blackboxService([]),
    ops.statusPage.enabled && statusPageService([], { title: "", links: {} }),
    network.dnsAddress !== undefined && nameServer("", "", ""),
    ...(network.remote ? subnetRouters("", "", undefined) : []),
  ];
  return [
    ...installedParts(config).flatMap((part) => {
      if (part.chart === undefined) return [];
      const { chart, namespace, values } = chartOf(part, config);
      const defaults = defaultsOf(part, config);
      if (!part.sectionPath || !defaults)
        throw new Error(
          `the part of chart ${chart} needs a sectionPath, and values or plannedValues`,
        );
      return chartDemand(namespace, `${part.sectionPath}.values`, defaults, values, joinValues);
    }),
    ...specs.flatMap((spec) => (spec ? appDemand(spec) : [])),
  ];
}

function dataDemand(config: Config): Demand[] {
  const { postgres, mariadb } = config.services;
  const used = usedServices(config);
  const { spec } = renderCluster({ ...postgres, spec: {} });
  const accounts = [...databasesIn(config, "mariadb").keys()].map((name) =>
    withDefaults(name, accountSpec(mariadb, name, false)),
  );
  const backedUpNamespaces = dataNamespaces(config);
  const restorer = { namespace: restorerNamespace(config), served: [] };
  return [
    ...(used.includes("postgres")
      ? chartDemand(pods.postgres.namespace, "services.postgres.spec", spec, postgres.spec)
      : []),
    ...(used.includes("mariadb")
      ? appDemand(withDefaults("mariadb", serverSpec(mariadb)), "services.mariadb.resources")
      : []),
    ...accounts.flatMap((account) => appDemand(account)),
    ...(backedUpNamespaces.length > 0 ? appDemand(restorerSpec(restorer)) : []),
    ...backedUpNamespaces.map(({ namespace, backedUp, charts = [] }) => ({
      name: "backup",
      namespace,
      ...amountsOf([stepResources]),
      replicas: 0,
      // The restorer's Jobs, and one backup Job.
      spare: Math.min(backedUp.length + charts.length, mostJobs) + 1,
      isRequired: false,
    })),
  ];
}

function mediaDemand({ media, platform, delivery }: Config): Demand[] {
  if (!media.enabled) return [];
  const { namespace, exporters } = media;
  const apps = mediaAppSettings(media);
  const isRequired = media.awaitReady && delivery.by === "pulumi";
  const amounts = podAmounts(renderExporters(media, apps).deployment.spec.template.spec);
  return [
    ...apps.flatMap(({ spec }) => appDemand(spec, `media.apps.${spec.name}.resources`, isRequired)),
    ...((exporters.enabled ?? platform.monitoring.enabled)
      ? [{ name: "exporters", namespace, ...amounts, replicas: 1, spare: 1, isRequired }]
      : []),
  ];
}

const derived = new WeakMap<Config, readonly Demand[]>();

/**
 * The pods of a stack, without those of k3s. For a Helm release, only pods with `resources` in the
 * values count.
 */
export function demandOf(config: Config): readonly Demand[] {
  const demand = derived.get(config) ?? [
    ...platformDemand(config),
    ...dataDemand(config),
    ...mediaDemand(config),
    ...ownAppSpecs(config.apps).flatMap((app) => appDemand(app, `apps.${app.name}.resources`)),
    ...ownReleases(config).flatMap(({ name, namespace, values }) =>
      chartDemand(namespace, `releases.${name}.values`, {}, values),
    ),
  ];
  derived.set(config, demand);
  return demand;
}
