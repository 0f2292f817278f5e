import type { Output, Resource } from "@pulumi/pulumi";
import { appProbers, pods, type Pods } from "../../catalogue/network";
import {
  claimName,
  dataName,
  formerNames,
  type OwnAppConfig,
  resourcesOf,
  secretVariables,
  variablesOf,
} from "../../config/apps";
import type { Config } from "../../config/schema";
import type { Route } from "../ingress/renderIngress";
import { nfsStorageClass } from "../platform/csi-driver-nfs/values";
import { selectorLabels } from "./renderMetadata";
import { routeOf } from "./renderNetwork";
import { rootCapabilities } from "./renderPod";
import {
  type AppPort,
  type AppSpec,
  type ClaimSpec,
  defaultRequests,
  type Peer,
  type SecretKey,
} from "./spec";

/** Namespace of the user's own apps. */
export const appsNamespace = "apps";

/** What an app gets for the name of a backing service under `uses`. */
export interface Backing {
  /** The pods that it connects to. Their namespace has to let it in. */
  readonly peers: readonly Peer[];
  /** The pods that send requests to the app. Default: none. */
  readonly callers?: readonly Pods[];
  /** The app starts when these are ready. */
  readonly ready: readonly Resource[];
  /** Variables such as the address. */
  readonly environment: Readonly<Record<string, string>>;
  /** Variables such as the password, kept in the app's Secret. */
  readonly secrets: Readonly<Record<string, Output<string>>>;
}

/** Backing services by their name under `uses`. Each gives an app credentials of its own. */
export type BackingServices = Readonly<Record<string, (app: string) => Backing>>;

const usualResources = { requests: defaultRequests, limits: { memory: defaultRequests.memory } };

function portsOf({ port, ports }: OwnAppConfig): AppPort[] {
  return [
    ...(port === undefined ? [] : [{ name: "http", number: port }]),
    ...Object.entries(ports).map(([name, text]): AppPort => {
      const [number, protocol] = String(text).split("/");
      return { name, number: Number(number), protocol: protocol === "udp" ? "UDP" : "TCP" };
    }),
  ];
}

/** The pods of an app: of both versions, and of the Jobs that run before them. */
export function podsOf(
  name: string,
  { before, canary }: Pick<OwnAppConfig, "before" | "canary">,
): Pick<Pods, "namespace" | "labels">[] {
  return [name, ...(canary === undefined ? [] : [`${name}-canary`])]
    .flatMap((each) => [each, ...(before === undefined ? [] : [`${each}-before`])])
    .map((each) => ({
      namespace: appsNamespace,
      labels: selectorLabels({ name: each, partOf: appsNamespace }),
    }));
}

/** The claim for a path: `/var/lib/app` of `backend` is `backend-var-lib-app`. */
export function claimOf(
  app: string,
  path: string,
  volume: OwnAppConfig["volumes"][string],
): ClaimSpec {
  return {
    name: claimName(app, path),
    size: volume.size,
    storageClass: volume.shared ? nfsStorageClass : undefined,
    accessMode: volume.shared ? "ReadWriteMany" : "ReadWriteOnce",
  };
}

/** Connections of an app: to what it uses, and from the apps that use it. */
function trafficOf(
  apps: Config["apps"],
  name: string,
  row: OwnAppConfig,
  backings: readonly Backing[],
): AppSpec["traffic"] {
  const rows = Object.entries(apps);
  // Their public names, as OpenID Connect needs them, belong to the ingress.
  const callsHosts = rows.some(([used, { host }]) => row.uses.includes(used) && host !== undefined);
  return {
    from: [
      ...rows.flatMap(([caller, one]) => (one.uses.includes(name) ? podsOf(caller, one) : [])),
      ...(row.host === undefined ? [] : [pods.traefik]),
      ...(row.metrics === undefined ? [] : [pods.prometheus]),
      ...backings.flatMap(({ callers: forwarding = [] }) => forwarding),
      ...appProbers,
    ],
    to: [
      ...rows
        .filter(([used]) => row.uses.includes(used))
        .flatMap(([used, one]) =>
          podsOf(used, {}).map((peer) => ({
            ...peer,
            ports: portsOf(one),
          })),
        )
        // No ports would mean all of them.
        .filter(({ ports }) => ports.length > 0),
      ...backings.flatMap(({ peers }) => peers),
      ...(callsHosts ? [{ ...pods.traefik, ports: [{ number: 8443 }] }] : []),
      { ...pods.jaeger, ports: [{ number: 4317 }, { number: 4318 }] },
      "internet",
      ...(row.lan ? (["lan"] as const) : []),
    ],
  };
}

/**
 * An app of the user.
 *
 * @param backings what it gets for the backing services that it uses.
 */
export function ownAppSpec(
  apps: Config["apps"],
  name: string,
  row: OwnAppConfig,
  backings: readonly Backing[] = [],
): AppSpec {
  const { image, command, args, health, replicas, address, files, user } = row;
  const { schedule, before, canary, metrics, alerts } = row;
  const volumes = Object.entries(row.volumes).map(([path, volume], index) => {
    const claim = claimOf(dataName(name, row), path, volume);
    const source = { persistentVolumeClaim: { claimName: claim.name } };
    return {
      claim,
      volume: { name: `data-${String(index)}`, ...source },
      mount: { mountPath: path },
    };
  });
  const secrets = [secretVariables(row), ...backings.map((backing) => backing.secrets)];
  const variables: (readonly [string, string | SecretKey])[] = [
    ...backings.flatMap(({ environment }) => Object.entries(environment)),
    ...secrets
      .flatMap((one) => Object.keys(one))
      .map((key) => [key, { secret: name, key }] as const),
    // Last, because `$(NAME)` can only refer to variables before it.
    ...Object.entries(variablesOf(row.environment)),
  ];
  return {
    name,
    namespace: appsNamespace,
    partOf: appsNamespace,
    component: "app",
    description: "One of bramble:apps in the stack file",
    image,
    command,
    args,
    ports: portsOf(row),
    health: health === undefined ? undefined : { path: health },
    metrics,
    alerts,
    replicas,
    address,
    gated: row.login === "gate",
    environment: Object.fromEntries(variables),
    files,
    volumes,
    keptClaims: volumes.map(({ claim }) => claim),
    exclusive: Object.values(row.volumes).some(({ shared }) => !shared),
    ...resourcesOf(row.resources, usualResources),
    user: user === undefined || user === "root" ? user : Number(user),
    // sshd needs SYS_CHROOT for each connection: Git by SSH.
    security:
      user === "root"
        ? { capabilities: { drop: ["ALL"], add: [...rootCapabilities, "SYS_CHROOT"] } }
        : undefined,
    traffic: trafficOf(apps, name, row, backings),
    formerly: formerNames(row),
    schedule,
    before,
    canary,
  };
}

/** The apps of the user, without what depends on backing services. */
export function ownAppSpecs(apps: Config["apps"]): AppSpec[] {
  return Object.entries(apps).map(([name, row]) => ownAppSpec(apps, name, row));
}

/** The route to an app of the user, if it has a host name. */
export function ownRoute(spec: AppSpec, row: OwnAppConfig): Route | undefined {
  const { host, login, previous } = row;
  if (host === undefined) return undefined;
  const authentication = login === "gate" ? "gate" : "public";
  const canary = row.canary && { app: `${spec.name}-canary`, percent: row.canary.percent };
  return { ...routeOf(spec, host, { authentication, hasTokens: true }), previous, canary };
}

/** Routes to the apps of the user. */
export function ownRoutes(apps: Config["apps"]): Route[] {
  return Object.entries(apps).flatMap(
    ([name, row]) => ownRoute(ownAppSpec(apps, name, row), row) ?? [],
  );
}
