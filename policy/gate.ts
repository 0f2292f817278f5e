import { networkLabel } from "../components/app/renderNetwork";
import { mediaApps } from "../catalogue/media/mediaApps";
import { routes } from "../components/platform/parts";
import { without } from "../components/ingress/headers";
import { gateName, isAuthorization } from "../components/ingress/renderMiddlewares";
import { hasToken } from "../components/ingress/matchers";
import { loginGateUrl } from "../components/platform/login/renderLogin";
import { type KubernetesObject, type Peer, podOf, type Reference, type Texts } from "./resource";
import { staysBelow } from "../components/ingress/openPaths";

const nameLabel = "app.kubernetes.io/name";

/** One rule of an Ingress or an IngressRoute. */
interface Router {
  /** Kind and name of the object that has the rule. */
  readonly of: string;
  readonly host: string | undefined;
  readonly match?: string | undefined;
  /** Unset: all paths. */
  readonly paths?: readonly { readonly path?: string; readonly pathType?: string }[];
  /** Middlewares of the router's own namespace are listed without prefix and suffix. */
  readonly middlewares: readonly string[];
  readonly services: readonly Reference[];
}

/** A TCP port of some pods. */
interface Listener {
  readonly labels: Texts;
  readonly port: number | undefined;
  readonly hostNetwork?: boolean | undefined;
  /** Set for a Service of a user's chart, which may lead to any pod and port of its namespace. */
  readonly service?: string | undefined;
}

function routersOf({ kind, metadata, spec = {} }: KubernetesObject): Router[] {
  const of = `${kind} ${metadata.name}`;
  const used = metadata.annotations?.["traefik.ingress.kubernetes.io/router.middlewares"] ?? "";
  const own = new RegExp(`^${metadata.namespace ?? ""}-(.+)@kubernetescrd$`);
  return [
    ...(spec.rules ?? []).map(({ host, http: { paths = [] } = {} }) => ({
      of,
      host,
      paths,
      middlewares: used.split(",").map((name) => name.replace(own, "$1")),
      services: paths.map(({ backend: { service } }) => ({
        name: service?.name,
        port: service?.port?.number,
      })),
    })),
    ...(spec.routes ?? []).map(({ match, middlewares = [], services = [] }) => ({
      of,
      host: /Host\(`([^`]+)`\)/.exec(match ?? "")?.[1],
      match,
      middlewares: middlewares.map(({ name = "" }) => name),
      services,
    })),
  ];
}

export const selects = (selector: object, labels: Texts): boolean =>
  Object.entries(selector).every(([key, value]) => labels[key] === value);

const isSame = (one: Listener, other: Listener): boolean =>
  one.port === other.port && one.service === other.service && selects(one.labels, other.labels);

/** The listeners behind the TCP ports of a Service, or behind the port `only`. */
function behind(
  { spec = {} }: KubernetesObject,
  inNamespace: readonly KubernetesObject[],
  only?: number,
) {
  const { selector, ports = [] } = spec;
  const served = ports.filter(
    ({ port, protocol }) => protocol !== "UDP" && port === (only ?? port),
  );
  return inNamespace.flatMap((object): Listener[] => {
    const { metadata: { labels = {} } = {}, spec: pod } = podOf(object) ?? {};
    if (selector === undefined || !selects(selector, labels)) return [];
    const named = [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].flatMap(
      (container) => container.ports ?? [],
    );
    return served.map(({ port, targetPort = port }) => ({
      labels,
      port: named.find(({ name }) => name === targetPort)?.containerPort ?? Number(targetPort),
      hostNetwork: pod?.hostNetwork,
    }));
  });
}

/**
 * The listeners behind a route's backend. The Services of charts are not Pulumi resources, so their
 * pods come from the platform's routes.
 */
function listenersOf(
  { name, port }: Reference,
  inNamespace: readonly KubernetesObject[],
): Listener[] {
  const named = (kind: string) =>
    inNamespace.find((object) => object.kind === kind && object.metadata.name === name);
  const shares = port === undefined ? named("TraefikService")?.spec?.weighted?.services : undefined;
  if (shares !== undefined) return shares.flatMap((share) => listenersOf(share, inNamespace));
  const service = named("Service");
  if (service !== undefined) return behind(service, inNamespace, port);
  const known = routes
    .filter(({ backend }) => name === (backend === "dashboard" ? "api@internal" : backend.service))
    .map(({ pods }) => pods);
  return known.length > 0 ? known : [{ labels: {}, port: undefined, service: name }];
}

function addressProblems(listener: Listener, inNamespace: readonly KubernetesObject[]): string[] {
  const services = inNamespace.filter(
    (service) =>
      service.kind === "Service" &&
      (["LoadBalancer", "NodePort"].includes(service.spec?.type ?? "") ||
        service.spec?.externalIPs) &&
      behind(service, inNamespace).some((other) => isSame(listener, other)),
  );
  return [
    ...services.map(({ metadata }) => `is open at Service ${metadata.name}`),
    ...(listener.hostNetwork === true ? ["is open at the address of its host"] : []),
  ];
}

/**
 * Whether a peer selects the members of a network of apps. It must be in the same namespace: in
 * another one, any pod may have the label.
 */
const isNetwork = ({ podSelector, namespaceSelector }: Peer): boolean =>
  namespaceSelector === undefined &&
  Object.keys(podSelector?.matchLabels ?? {}).some((label) => label.startsWith(networkLabel("")));

/**
 * Checks who may connect to a listener. Policies may only admit pods by name or by network. They
 * must not admit an address or a whole namespace, except a chart's own namespace.
 */
function callerProblems(
  { labels, port, service }: Listener,
  inNamespace: readonly KubernetesObject[],
): string[] {
  const policies = inNamespace.filter(
    ({ kind, spec }) =>
      kind === "NetworkPolicy" &&
      spec?.policyTypes?.includes("Ingress") === true &&
      selects(spec.podSelector?.matchLabels ?? {}, labels),
  );
  const wide = policies.filter(({ spec, metadata }) =>
    spec?.ingress?.some(
      ({ from = [], ports = [] }) =>
        (ports.length === 0 ||
          ports.some(
            (allowed) =>
              allowed.protocol !== "UDP" && (port === undefined || (allowed.port ?? port) === port),
          )) &&
        (from.length === 0 ||
          from.some(
            ({ podSelector, namespaceSelector }) =>
              podSelector?.matchLabels?.[nameLabel] === undefined &&
              !isNetwork({ podSelector, namespaceSelector }) &&
              (service === undefined ||
                namespaceSelector?.matchLabels?.["kubernetes.io/metadata.name"] !==
                  metadata.namespace),
          )),
    ),
  );
  return [
    ...(policies.length === 0 ? ["has no NetworkPolicy"] : []),
    ...wide.map(({ metadata }) => `is open to strangers by NetworkPolicy ${metadata.name}`),
  ];
}

/** Whether a router serves only paths at which the app itself asks for its API key. */
function isKeyed({ paths, services, middlewares }: Router): boolean {
  const app = Object.values(mediaApps).find(({ name }) => services.every((to) => to.name === name));
  const keyed = app?.access.keyedPaths ?? [];
  return (
    middlewares.includes(without.password) &&
    paths?.every(({ path, pathType }) =>
      keyed.some((exempt) => exempt.path === path && exempt.type === pathType),
    ) === true
  );
}

/** Whether a router serves only what `openPaths` or `gatedPaths` leaves open. */
const isOpenPaths = ({ match = "" }: Router): boolean => match.includes(`\`) && ${staysBelow}`);

/** Whether two routers serve different apps at different paths. */
function isOtherApp(one: Router, other: Router): boolean {
  const prefix = ({ paths, match = "" }: Router) =>
    paths?.at(-1)?.path ?? /PathPrefix\(`([^`]+)`/.exec(match)?.[1] ?? "/";
  return one.services[0]?.name !== other.services[0]?.name && prefix(one) !== prefix(other);
}

function passesPassword({ middlewares, match }: Router, inNamespace: readonly KubernetesObject[]) {
  const { basicAuth, forwardAuth } =
    inNamespace.find(({ kind, metadata }) => kind === "Middleware" && metadata.name === gateName)
      ?.spec ?? {};
  const isReplaced =
    forwardAuth?.address !== loginGateUrl &&
    forwardAuth?.authResponseHeaders?.some(isAuthorization) === true;
  return !(
    basicAuth?.removeHeader === true ||
    isReplaced ||
    middlewares.indexOf(without.password) > middlewares.indexOf(gateName) ||
    match?.endsWith(` && ${hasToken}`) === true
  );
}

/** The ways to bypass the gate of an Ingress or an IngressRoute; empty if it has no gate. */
export function gateProblems(object: KubernetesObject, all: readonly KubernetesObject[]): string[] {
  const isGated = ({ middlewares }: Router) => middlewares.includes(gateName);
  const inNamespace = all.filter(
    ({ metadata }) => metadata.namespace === object.metadata.namespace,
  );
  const reached = ({ services }: Router) =>
    services.flatMap((listener) => listenersOf(listener, inNamespace));
  return routersOf(object)
    .filter(isGated)
    .flatMap((router) => {
      const listeners = reached(router);
      const others = inNamespace
        .filter(({ kind }) => kind === "Ingress" || kind === "IngressRoute")
        .flatMap(routersOf)
        .filter((other) => !isGated(other) && !isKeyed(other) && !isOpenPaths(other))
        .filter(
          (other) =>
            (other.host === router.host && !isOtherApp(other, router)) ||
            reached(other).some((listener) => listeners.some((own) => isSame(own, listener))),
        );
      return [
        ...(passesPassword(router, inNamespace) ? ["passes the gate's password on"] : []),
        ...others.map(({ of }) => `leads to the same app as ${of}, which has no gate`),
        ...listeners.flatMap((listener) =>
          [...addressProblems(listener, inNamespace), ...callerProblems(listener, inNamespace)].map(
            (problem) =>
              `leads to ${listener.service ?? `port ${String(listener.port)} of ${listener.labels[nameLabel] ?? "pods"}`}, which ${problem}`,
          ),
        ),
      ];
    });
}
