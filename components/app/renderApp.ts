import type { Input } from "@pulumi/pulumi";
import type {
  apps,
  autoscaling,
  batch,
  core,
  networking,
  policy,
} from "@pulumi/kubernetes/types/input";
import { imageReference, images } from "../../catalogue/images";
import type { Pods } from "../../catalogue/network";
import type { WebAccess } from "../../catalogue/routes";
import type { Route } from "../ingress/renderIngress";
import { toClusterDns } from "../namespace/renderGuard";
import { checksum } from "./checksum";

type Texts = Readonly<Record<string, string>>;

/** A port, with the same number in the container and on the Service. */
export interface AppPort {
  /** Port name, at most 15 characters. */
  readonly name: string;
  readonly number: number;
  /** Default: TCP. */
  readonly protocol?: "TCP" | "UDP";
}

/** A key of a Secret in the app's namespace. */
export interface SecretKey {
  readonly secret: string;
  readonly key: string;
  /** The app also starts without it. */
  readonly optional?: true | undefined;
}

/** A volume of the pod, and where the container finds it. Unset: only other containers mount it. */
export interface MountedVolume {
  readonly volume: core.v1.Volume;
  readonly mount?: Omit<core.v1.VolumeMount, "name">;
}

/** A claim for a volume. */
export interface ClaimSpec {
  readonly name: string;
  /** Default: the cluster's default class. */
  readonly storageClass?: string | undefined;
  readonly size: string;
  readonly accessMode: "ReadWriteMany" | "ReadWriteOnce";
}

/** Other pods; of any namespace if none is named. */
type PodsElsewhere = Pick<Pods, "labels"> & Partial<Pick<Pods, "namespace">>;

/** Pods that an app connects to, and their ports. */
export interface Peer extends PodsElsewhere {
  readonly ports: readonly Pick<AppPort, "number" | "protocol">[];
}

/** As many replicas as keep the average CPU use at `cpu` percent of the request. */
interface Scale {
  readonly min: number;
  readonly max: number;
  readonly cpu: number;
}

/** A container: what distinguishes it from others. */
export interface ContainerSpec {
  readonly name: string;
  /** Image reference with a tag or digest. */
  readonly image: string;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  /** Without ports, it has no Service and no health checks. */
  readonly ports?: readonly AppPort[];
  /** HTTP health check. Default: a TCP check. `port` is a name; default: the first TCP port. */
  readonly health?: { readonly path: string; readonly port?: string } | undefined;
  readonly environment?: Readonly<Record<string, string | SecretKey>>;
  /** A ConfigMap with more variables. */
  readonly environmentFrom?: string;
  /** Files by path. They must not contain secrets. */
  readonly files?: Texts;
  readonly volumes?: readonly MountedVolume[];
  readonly requests: { readonly cpu: string; readonly memory: string };
  readonly limits: Texts;
  /** User ID, or `root` for images that start as root. Default: the image's own, never root. */
  readonly user?: number | "root" | undefined;
  /** Changes to its security context. */
  readonly security?: core.v1.SecurityContext | undefined;
}

/**
 * An app: what distinguishes it from others. The platform's small services, the media apps and the
 * user's own apps are all rendered from this.
 */
export interface AppSpec extends ContainerSpec {
  /** Namespace of its objects, which are named like the app. */
  readonly namespace: string;
  /** Label `app.kubernetes.io/part-of`. */
  readonly partOf: string;
  /** Label `app.kubernetes.io/component`. */
  readonly component: string;
  /** A one-sentence description. */
  readonly description: string;
  /** More annotations of its objects. */
  readonly annotations?: Texts;
  /** Secret with the logins of private registries. Default: the nodes log in. */
  readonly pullSecret?: string | undefined;
  /** The app whose ServiceAccount and files it uses. Default: its own. */
  readonly owner?: string;
  /** Default: 1. */
  readonly replicas?: number | Scale;
  /** LoadBalancer address. Default: reachable inside the cluster only. */
  readonly address?: string | undefined;
  /** The gate stands before its first port, so its address serves only the others. */
  readonly gated?: boolean;
  /** Data of ConfigMaps that it shares with others. It restarts when this or a file changes. */
  readonly config?: Texts;
  /** Path at its first port from which Prometheus reads its metrics. */
  readonly metrics?: string | undefined;
  /** PromQL expressions by the name of their alert. */
  readonly alerts?: Texts;
  /** Claims that belong to this app alone. */
  readonly claims?: readonly ClaimSpec[];
  /** Such claims that stay when the app is removed, and are found again when it comes back. */
  readonly keptClaims?: readonly ClaimSpec[];
  /**
   * The old pod ends before the new one starts, because only one process may use its volumes.
   * Otherwise an update loses no request, which needs Kubernetes 1.30.
   */
  readonly exclusive: boolean;
  /** Group of the process and its volumes. Default: same as `user`. */
  readonly group?: number;
  /** Allowed connections, besides DNS. Unset: the policies of the namespace name them. */
  readonly traffic?: {
    readonly from: readonly PodsElsewhere[];
    /** `udp`: to every address, in the LAN too. */
    readonly to: readonly (Peer | "internet" | "lan" | "udp")[];
  };
  /** Containers in place of its own one. */
  readonly containers?: readonly core.v1.Container[];
  /** Init containers that wait for its data, before all others. */
  readonly gates?: readonly core.v1.Container[];
  /** Names that it had before. Their pods end before its own start. */
  readonly formerly?: readonly string[];
  /** More fields of the pod. */
  readonly pod?: Partial<Omit<core.v1.PodSpec, "initContainers">> & {
    readonly initContainers?: core.v1.Container[] | undefined;
  };
  /** Cron schedule. Default: it runs always. */
  readonly schedule?: string | undefined;
  /** Time zone of `schedule`. Default: that of the hosts, which is usually UTC. */
  readonly timeZone?: string | undefined;
  /** Command that runs once before each rollout. */
  readonly before?: readonly string[] | undefined;
  /** A new version to run beside it, and its share of the requests. */
  readonly canary?: { readonly image: string; readonly percent: number } | undefined;
  /** Whether Pulumi waits until it is ready. Default: true. */
  readonly awaitReady?: boolean;
}

/** Labels that select an app's pods. A Deployment's selector is immutable, so they never change. */
export function selectorLabels({ name, partOf }: Pick<AppSpec, "name" | "partOf">) {
  return { "app.kubernetes.io/name": name, "app.kubernetes.io/part-of": partOf };
}

/** The version in an image reference, as a label value: its tag, or the start of its digest. */
function versionOf(image: string): string {
  const [name = "", digest = ""] = image.split("@sha256:");
  const tag = /:([^:/]+)$/.exec(name)?.[1] ?? digest.slice(0, 12);
  return tag.slice(0, 63).replace(/[^A-Za-z0-9]+$/, "");
}

function podLabels(app: AppSpec) {
  return {
    ...selectorLabels(app),
    "app.kubernetes.io/component": app.component,
    "app.kubernetes.io/version": versionOf(app.image),
  };
}

/** Metadata that all objects of an app share. */
export function appMetadata(app: AppSpec) {
  const { name, namespace, description, annotations } = app;
  return {
    name,
    namespace,
    labels: { ...podLabels(app), "app.kubernetes.io/managed-by": "pulumi" },
    annotations: { description, ...annotations },
  };
}

/** The route to an app's first port. */
export function routeOf(app: AppSpec, host: string, access: WebAccess, webPath?: string): Route {
  const { name, namespace, description, ports = [] } = app;
  const { labels, annotations } = appMetadata(app);
  const port = ports[0]?.number ?? 0;
  return {
    ...access,
    host,
    namespace,
    backend: { service: name, port },
    pods: { labels: selectorLabels(app), port },
    description,
    labels,
    annotations,
    webPath,
  };
}

/** Annotation that stops Pulumi from waiting until an object is ready. */
const unawaited = { "pulumi.com/skipAwait": "true" };

/**
 * For an object with pods. By default, it stays until its pods are gone. Without waiting for that,
 * Pulumi could not create its replacement.
 */
const unawaitedPods = { ...unawaited, "pulumi.com/deletionPropagationPolicy": "background" };

/** Metadata of an object for which Pulumi waits, unless the app says otherwise. */
function awaited(app: AppSpec) {
  const metadata = appMetadata(app);
  const annotations = { ...metadata.annotations, ...(app.awaitReady === false && unawaitedPods) };
  return { ...metadata, annotations };
}

/** An empty list would show a difference on every update, because Kubernetes drops it. */
function listed<T>(items: readonly T[]): T[] | undefined {
  return items.length === 0 ? undefined : [...items];
}

/** The ports that everybody may reach at an app's address. */
function openPorts({ address, gated, ports = [] }: AppSpec): readonly AppPort[] {
  if (address === undefined) return [];
  if (gated !== true) return ports;
  return ports.filter(({ number, protocol }) => protocol === "UDP" || number !== ports[0]?.number);
}

/** The Service, of type LoadBalancer if all its ports are open at an address. */
export function renderService(app: AppSpec) {
  return service(app, app.name, app.ports ?? [], app.gated === true ? undefined : app.address);
}

/** A second Service for the address of an app behind the gate: a LoadBalancer opens all its ports. */
function renderAddressService(app: AppSpec) {
  const ports = openPorts(app);
  if (app.gated !== true || ports.length === 0) return undefined;
  return service(app, `${app.name}-address`, ports, app.address);
}

function service(app: AppSpec, name: string, ports: readonly AppPort[], address?: string) {
  const metadata = { ...awaited(app), name };
  // The address of a removed or renamed app is only free when Pulumi deletes that, at the end.
  const wanted = address !== undefined && {
    ...unawaited,
    "metallb.io/loadBalancerIPs": address,
  };
  return {
    apiVersion: "v1" as const,
    kind: "Service" as const,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...wanted } },
    spec: {
      type: address === undefined ? "ClusterIP" : "LoadBalancer",
      // MetalLB does not need node ports, and each would be open on every host.
      allocateLoadBalancerNodePorts: address === undefined ? undefined : false,
      // `bramble apps dev` runs pods of another component.
      selector: { ...selectorLabels(app), "app.kubernetes.io/component": app.component },
      ports: ports.map(({ name: portName, number, protocol = "TCP" }) => ({
        name: portName,
        port: number,
        targetPort: portName,
        protocol,
      })),
    },
  } satisfies core.v1.Service;
}

/**
 * The startup probe allows ten minutes: on an SD card, the first start unpacks and migrates data.
 * The liveness probe tolerates storage outages, because a restart would not fix them.
 */
function probes({ ports = [], health }: ContainerSpec) {
  const port = health?.port ?? ports.find(({ protocol }) => protocol !== "UDP")?.name;
  if (port === undefined) return {};
  // As the images' own health checks ask: many apps refuse an address as host name.
  const httpHeaders = [{ name: "Host", value: "localhost" }];
  const check = health
    ? { httpGet: { path: health.path, port, httpHeaders } }
    : { tcpSocket: { port } };
  return {
    startupProbe: { ...check, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 120 },
    livenessProbe: { ...check, periodSeconds: 30, timeoutSeconds: 10, failureThreshold: 5 },
    readinessProbe: { ...check, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 },
  };
}

/** Files are mounted one by one: a whole directory would hide those that the image has there. */
function fileVolumes({ files = {} }: ContainerSpec): core.v1.VolumeMount[] {
  return Object.keys(files).map((path) => ({
    name: "files",
    mountPath: path,
    subPath: fileKey(path),
    readOnly: true,
  }));
}

/** Key of a file in the ConfigMap, which allows no slashes. */
function fileKey(path: string): string {
  return path.slice(1).replaceAll("/", "_");
}

/**
 * Capabilities of images that start as root, change the owner of their data, switch to another user
 * and later send signals to the app. The `baseline` level allows all of them.
 *
 * @see https://github.com/just-containers/s6-overlay
 */
export const rootCapabilities = ["CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "SETGID", "SETUID"];

function container(spec: ContainerSpec, more?: Omit<core.v1.Container, "name">): core.v1.Container {
  const { name, image, command, args, environment = {}, environmentFrom } = spec;
  const { ports = [], volumes = [] } = spec;
  return {
    name,
    image,
    imagePullPolicy: "IfNotPresent",
    command: command && [...command],
    args: args && listed(args),
    envFrom:
      environmentFrom === undefined ? undefined : [{ configMapRef: { name: environmentFrom } }],
    env: listed(
      Object.entries(environment).map(([variable, value]) => {
        if (typeof value === "string") return { name: variable, value };
        const { secret, key, optional } = value;
        return { name: variable, valueFrom: { secretKeyRef: { name: secret, key, optional } } };
      }),
    ),
    ports: listed(
      ports.map(({ name: portName, number, protocol = "TCP" }) => ({
        name: portName,
        containerPort: number,
        protocol,
      })),
    ),
    resources: { requests: { ...spec.requests }, limits: { ...spec.limits } },
    // `pulumi up` and `kubectl describe` show the last log lines of a container that failed.
    terminationMessagePolicy: "FallbackToLogsOnError",
    ...more,
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: spec.user === "root" ? rootCapabilities : undefined },
      ...spec.security,
    },
    volumeMounts: listed([
      ...volumes.flatMap(({ volume, mount }) => (mount ? [{ name: volume.name, ...mount }] : [])),
      ...fileVolumes(spec),
    ]),
  };
}

/** A container that does its work and ends. */
export function renderTask(spec: ContainerSpec): core.v1.Container {
  return container(spec);
}

/** A container that runs always and is checked at its ports. */
export function renderServer(spec: ContainerSpec): core.v1.Container {
  return container(spec, probes(spec));
}

/**
 * The pod template.
 *
 * @param secretChecksum restarts the app when a secret changes.
 */
function template(app: AppSpec, secretChecksum: Input<string> | undefined, pod: core.v1.PodSpec) {
  const { owner = app.name, user, group, files = {}, volumes = [] } = app;
  const userId = typeof user === "number" ? user : undefined;
  const config = { ...app.config, ...files };
  return {
    metadata: {
      labels: podLabels(app),
      annotations: {
        ...(Object.keys(config).length > 0 && { "checksum/config": checksum(config) }),
        ...(secretChecksum !== undefined && { "checksum/secrets": secretChecksum }),
      },
    },
    spec: {
      serviceAccountName: owner,
      automountServiceAccountToken: false,
      imagePullSecrets: app.pullSecret === undefined ? undefined : [{ name: app.pullSecret }],
      // `<SERVICE>_PORT=tcp://…` variables conflict with settings that apps read.
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 60,
      securityContext: {
        runAsNonRoot: user === "root" || user === 0 ? undefined : true,
        runAsUser: userId,
        runAsGroup: userId === undefined ? undefined : (group ?? userId),
        fsGroup: group ?? userId ?? 1000,
        // Changing the owner of terabytes of files on every start would delay the pod for hours.
        fsGroupChangePolicy: "OnRootMismatch",
        seccompProfile: { type: "RuntimeDefault" },
      },
      ...app.pod,
      ...pod,
      initContainers: listed([...(app.gates ?? []), ...(app.pod?.initContainers ?? [])]),
      volumes: listed([
        ...volumes.map(({ volume }) => volume),
        ...(Object.keys(files).length > 0 ? [{ name: "files", configMap: { name: owner } }] : []),
      ]),
    },
  } satisfies core.v1.PodTemplateSpec;
}

/** Whether several replicas may run. */
function isReplicated({ replicas = 1 }: AppSpec): boolean {
  return typeof replicas !== "number" || replicas > 1;
}

/** On different nodes where there is room, and away from a lost node soon. */
function placement(app: AppSpec): Partial<core.v1.PodSpec> {
  const { exclusive } = app;
  return {
    topologySpreadConstraints: isReplicated(app)
      ? [
          {
            maxSkew: 1,
            topologyKey: "kubernetes.io/hostname",
            whenUnsatisfiable: "ScheduleAnyway",
            labelSelector: { matchLabels: selectorLabels(app) },
            // Otherwise the pods of the version before count as well.
            matchLabelKeys: ["pod-template-hash"],
          },
        ]
      : undefined,
    tolerations: ["not-ready", "unreachable"].map((state) => ({
      key: `node.kubernetes.io/${state}`,
      operator: "Exists",
      effect: "NoExecute",
      // A node that is only cut off still runs the app, and two processes would damage its files.
      tolerationSeconds: exclusive ? 300 : 30,
    })),
  };
}

export function renderDeployment(app: AppSpec, secretChecksum?: Input<string>) {
  const { replicas = 1, exclusive, ports = [] } = app;
  // Requests still arrive until all nodes know that the pod is going.
  const lifecycle =
    exclusive || ports.length === 0 ? undefined : { preStop: { sleep: { seconds: 5 } } };
  return {
    apiVersion: "apps/v1" as const,
    kind: "Deployment" as const,
    metadata: awaited(app),
    spec: {
      replicas: typeof replicas === "number" ? replicas : replicas.min,
      revisionHistoryLimit: 3,
      // Without a probe, a pod is ready at once, also one that crashes a second later.
      minReadySeconds: probes(app).readinessProbe === undefined ? 10 : undefined,
      strategy: exclusive
        ? { type: "Recreate" }
        : { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
      selector: { matchLabels: selectorLabels(app) },
      template: template(app, secretChecksum, {
        ...placement(app),
        containers: app.containers ? [...app.containers] : [{ ...renderServer(app), lifecycle }],
      }),
    },
  } satisfies apps.v1.Deployment;
}

/** Runs an app once. If Pulumi waits for it and it fails, the next `pulumi up` runs it again. */
export function renderJob(app: AppSpec, secretChecksum?: Input<string>) {
  const metadata = awaited(app);
  const retried = app.awaitReady !== false && { "pulumi.com/replaceUnready": "true" };
  return {
    apiVersion: "batch/v1" as const,
    kind: "Job" as const,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...retried } },
    spec: {
      backoffLimit: 2,
      template: template(app, secretChecksum, {
        restartPolicy: "Never",
        containers: [renderTask(app)],
      }),
    },
  } satisfies batch.v1.Job;
}

/** Runs an app at the given times. */
export function renderCronJob(app: AppSpec, schedule: string, secretChecksum?: Input<string>) {
  return {
    apiVersion: "batch/v1" as const,
    kind: "CronJob" as const,
    metadata: appMetadata(app),
    spec: {
      schedule,
      timeZone: app.timeZone,
      concurrencyPolicy: "Forbid",
      startingDeadlineSeconds: 600,
      successfulJobsHistoryLimit: 1,
      failedJobsHistoryLimit: 1,
      jobTemplate: { spec: renderJob(app, secretChecksum).spec },
    },
  } satisfies batch.v1.CronJob;
}

/**
 * Lets a task start only when all nodes have its pod's address in the network policies of what it
 * calls. Servers refuse it until then, and each new attempt would be a new pod.
 */
function delayed(app: AppSpec): AppSpec {
  const { traffic, requests, limits, pod } = app;
  if (traffic === undefined || traffic.to.every((peer) => peer === "internet")) return app;
  const image = imageReference(images.busybox);
  const command = ["sleep", "5"];
  const security = { runAsUser: 65534 };
  const wait = renderTask({ name: "wait", image, command, requests, limits, security });
  return { ...app, pod: { ...pod, initContainers: [wait] } };
}

/**
 * The app as it runs before a rollout. Its pods have another name, so that the Service sends them no
 * requests and the PodDisruptionBudget does not count them.
 */
function preparationOf(app: AppSpec): AppSpec {
  const { name, owner = name, before } = app;
  return {
    ...app,
    name: `${name}-before`,
    owner,
    ports: [],
    command: before,
    args: undefined,
  };
}

/**
 * The new version of an app that gets a share of its requests. It uses the same secrets, files and
 * volumes, and as many replicas as its share needs.
 */
export function canaryOf(app: AppSpec): AppSpec | undefined {
  const { name, canary, replicas = 1 } = app;
  return (
    canary && {
      ...app,
      name: `${name}-canary`,
      owner: name,
      image: canary.image,
      canary: undefined,
      formerly: [],
      address: undefined,
      keptClaims: [],
      alerts: {},
      replicas:
        typeof replicas === "number"
          ? Math.ceil((replicas * canary.percent) / 100)
          : { ...replicas, min: 1 },
    }
  );
}

function policyPeer({ namespace, labels }: PodsElsewhere, own: string) {
  const selector = namespace && { matchLabels: { "kubernetes.io/metadata.name": namespace } };
  return {
    ...(namespace !== own && { namespaceSelector: selector ?? {} }),
    podSelector: { matchLabels: { ...labels } },
  };
}

function policyPort({ number, protocol = "TCP" }: Pick<AppPort, "number" | "protocol">) {
  return { port: number, protocol };
}

/** Private, shared and link-local address ranges, which are excluded from Internet access. */
const privateRanges = [
  "10.0.0.0/8",
  "100.64.0.0/10",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.168.0.0/16",
];

/** All ports, because indexers, trackers, peers and metadata services use any of them. */
const toInternet: networking.v1.NetworkPolicyEgressRule = {
  to: [{ ipBlock: { cidr: "0.0.0.0/0", except: privateRanges } }],
};

/**
 * Without the link-local range, where clouds serve secrets of the node. Pods have such addresses too;
 * those of Bramble let in only their own callers.
 */
const toLan: networking.v1.NetworkPolicyEgressRule = {
  to: privateRanges
    .filter((cidr) => !cidr.startsWith("169.254."))
    .map((cidr) => ({ ipBlock: { cidr } })),
};

const outside = { internet: toInternet, lan: toLan, udp: { ports: [{ protocol: "UDP" }] } };

/**
 * Network policy of an app, in addition to the namespace's default deny. Allows DNS, traffic with the
 * apps it works with, and ingress from the LAN if it has an address there.
 */
export function renderNetworkPolicy(app: AppSpec) {
  const { namespace, ports = [], traffic = { from: [], to: [] } } = app;
  const { from, to } = traffic;
  const open = openPorts(app);
  const closed = ports.filter((port) => !open.includes(port));
  const sources = from.map((peer) => policyPeer(peer, namespace));
  const ingress = [
    ...(sources.length > 0 ? [{ from: sources, ports: closed.map(policyPort) }] : []),
    // Traffic through MetalLB may have a node's source address, so a rule by source would block the
    // LAN.
    { from: undefined, ports: open.map(policyPort) },
  ];
  return {
    apiVersion: "networking.k8s.io/v1" as const,
    kind: "NetworkPolicy" as const,
    metadata: appMetadata(app),
    spec: {
      podSelector: { matchLabels: selectorLabels(app) },
      policyTypes: ["Ingress", "Egress"],
      // No ports would mean all of them.
      ingress: listed(ingress.filter((rule) => rule.ports.length > 0)),
      egress: [
        toClusterDns,
        ...to.map((peer) =>
          typeof peer === "string"
            ? outside[peer]
            : { to: [policyPeer(peer, namespace)], ports: peer.ports.map(policyPort) },
        ),
      ],
    },
  } satisfies networking.v1.NetworkPolicy;
}

/**
 * A claim. With `WaitForFirstConsumer`, it stays pending until a pod uses it, so Pulumi does not
 * wait for it. If it does not bind, the apps that wait for it show that.
 */
export function renderClaim(
  metadata: { readonly name: string; readonly annotations: Texts },
  { name, storageClass, size, accessMode }: ClaimSpec,
) {
  return {
    apiVersion: "v1" as const,
    kind: "PersistentVolumeClaim" as const,
    metadata: {
      ...metadata,
      name,
      annotations: { ...metadata.annotations, ...unawaited },
    },
    spec: {
      accessModes: [accessMode],
      storageClassName: storageClass,
      resources: { requests: { storage: size } },
    },
  } satisfies core.v1.PersistentVolumeClaim;
}

/** Keeps the average CPU use of the replicas at the given percentage. */
function renderAutoscaler(app: AppSpec, { min, max, cpu }: Scale) {
  return {
    apiVersion: "autoscaling/v2" as const,
    kind: "HorizontalPodAutoscaler" as const,
    metadata: awaited(app),
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: app.name },
      minReplicas: min,
      maxReplicas: max,
      metrics: [
        {
          type: "Resource",
          resource: { name: "cpu", target: { type: "Utilization", averageUtilization: cpu } },
        },
      ],
    },
  } satisfies autoscaling.v2.HorizontalPodAutoscaler;
}

/** Lets a drain evict one replica at a time. It never blocks: a single replica may go as well. */
function renderDisruptionBudget(app: AppSpec) {
  return {
    apiVersion: "policy/v1" as const,
    kind: "PodDisruptionBudget" as const,
    metadata: appMetadata(app),
    spec: {
      maxUnavailable: 1,
      // Without the Jobs of `bramble apps dev`: it cannot count those, and would let no pod go.
      selector: {
        matchLabels: { ...selectorLabels(app), "app.kubernetes.io/component": app.component },
      },
      unhealthyPodEvictionPolicy: "AlwaysAllow",
    },
  } satisfies policy.v1.PodDisruptionBudget;
}

/** Has Prometheus read the metrics of an app's pods. */
function renderPodMonitor(app: AppSpec, path: string) {
  return {
    apiVersion: "monitoring.coreos.com/v1" as const,
    kind: "PodMonitor" as const,
    metadata: appMetadata(app),
    spec: {
      selector: { matchLabels: selectorLabels(app) },
      podMetricsEndpoints: [{ port: app.ports?.[0]?.name, path }],
    },
  };
}

/** An app's own alerts, as warnings. */
function renderAlerts(app: AppSpec, alerts: Texts) {
  const rules = Object.entries(alerts).map(([alert, expr]) => ({
    alert,
    expr,
    labels: { severity: "warning", app: app.name },
    annotations: { summary: `An alert of ${app.name}.`, description: "{{ $value | humanize }}" },
  }));
  return {
    apiVersion: "monitoring.coreos.com/v1" as const,
    kind: "PrometheusRule" as const,
    metadata: appMetadata(app),
    spec: { groups: [{ name: app.name, rules }] },
  };
}

/** ServiceAccount without a token, because no app uses the Kubernetes API. */
export function renderServiceAccount(app: AppSpec) {
  return {
    apiVersion: "v1" as const,
    kind: "ServiceAccount" as const,
    metadata: appMetadata(app),
    automountServiceAccountToken: false,
  } satisfies core.v1.ServiceAccount;
}

export function renderConfigMap(app: AppSpec) {
  const data = Object.entries(app.files ?? {}).map(([path, text]) => [fileKey(path), text]);
  return {
    apiVersion: "v1" as const,
    kind: "ConfigMap" as const,
    metadata: appMetadata(app),
    data: Object.fromEntries(data) as Record<string, string>,
  } satisfies core.v1.ConfigMap;
}

/**
 * All objects of an app except its Secret and its route, in the order in which they are created.
 *
 * @param secretChecksum checksum of the secrets that it uses.
 */
export function renderApp(app: AppSpec, secretChecksum?: Input<string>) {
  const { owner, files = {}, claims = [], keptClaims = [], schedule } = app;
  const { replicas = 1, ports = [], metrics, alerts = {} } = app;
  const preparation = app.before === undefined ? [] : [preparationOf(app)];
  const isLasting = schedule === undefined;
  return {
    serviceAccount: owner === undefined ? renderServiceAccount(app) : undefined,
    configMap:
      owner === undefined && Object.keys(files).length > 0 ? renderConfigMap(app) : undefined,
    networkPolicies: app.traffic ? [app, ...preparation].map(renderNetworkPolicy) : [],
    claims: claims.map((claim) => renderClaim(appMetadata(app), claim)),
    keptClaims: keptClaims.map((claim) => renderClaim(appMetadata(app), claim)),
    before: preparation.map((one) => renderJob(delayed(one), secretChecksum))[0],
    cronJob: isLasting ? undefined : renderCronJob(delayed(app), schedule, secretChecksum),
    deployment: isLasting ? renderDeployment(app, secretChecksum) : undefined,
    service: isLasting && ports.length > 0 ? renderService(app) : undefined,
    addressService: renderAddressService(app),
    autoscaler: typeof replicas === "number" ? undefined : renderAutoscaler(app, replicas),
    disruptionBudget: isReplicated(app) ? renderDisruptionBudget(app) : undefined,
    podMonitor: metrics === undefined ? undefined : renderPodMonitor(app, metrics),
    alerts: Object.keys(alerts).length > 0 ? renderAlerts(app, alerts) : undefined,
  };
}
