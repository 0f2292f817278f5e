import type { core, discovery, meta, networking } from "@pulumi/kubernetes/types/input";
import type { KeyedPath, RouteRow } from "../../catalogue/routes";
import { charts } from "../../catalogue/charts";
import { serverOf } from "../../config/values/addresses";
import { shortName } from "../../config/apps/names";
import { without } from "./headers";
import { labelsOf } from "../shared/metadata";
import { guardMetadata, type GuardPlace } from "../namespace/renderGuard";

/** Authentication for web interfaces without a login of their own. */
export type GateSettings =
  | {
      readonly type: "basic";
      readonly user: string;
      /** Rotation of the password. A change generates a new one. */
      readonly rotation: number;
      /** Date of the last rotation. Changing it generates a new password. */
      readonly passwordSince?: string | undefined;
    }
  | {
      readonly type: "forward";
      /** URL of the server that checks each request. */
      readonly url: string;
      /** Headers of its response that are passed on to the service. */
      readonly responseHeaders: readonly string[];
    };

export interface IngressSettings {
  /** DNS domain of all host names. */
  readonly domain: string;
  /** A wildcard certificate or one per host, and its issuer. Unset without cert-manager. */
  readonly certificates:
    { readonly kind: "wildcard" | "perHost"; readonly issuer: string } | undefined;
  readonly gate: GateSettings;
}

/** A web interface of the platform or of an app stack. */
export interface Route extends RouteRow {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** DNS name of the route. If set, `host` only names its objects. Default: `<host>.<domain>`. */
  readonly name?: string | undefined;
  /** Name for display, such as `shop/api`. Default: `host`. */
  readonly title?: string;
  /** The route serves only this path and everything below it. */
  readonly path?: string;
  /** The app gets requests without `path`. */
  readonly stripPath?: boolean;
  /** Set on all routes of an app but the first, which creates the objects that they share. */
  readonly isFurther?: boolean;
  /** Another route with the same DNS name requests the certificate. */
  readonly sharesCertificate?: boolean;
  /** The route has no gate, but another route with the same DNS name has one. */
  readonly isBesideGate?: boolean;
  /** Path of the start page. Default: `/`. */
  readonly webPath?: string | undefined;
  /** The app speaks HTTPS, with its own certificate that Traefik cannot verify. */
  readonly scheme?: "https";
  /** The app listens at its host's address. */
  readonly hostNetwork?: true;
  /** The system outside the cluster that the app replaces, and its share of the requests. */
  readonly previous?: { readonly url: string; readonly percent: number } | undefined;
  /** The app that runs the new version beside this one, and its share of the requests. */
  readonly canary?: { readonly app: string; readonly percent: number } | undefined;
}

const ingressClass = "traefik";

/** The DNS name of a route. */
export function hostName(
  { host, name }: Pick<Route, "host" | "name">,
  { domain }: Pick<IngressSettings, "domain">,
): string {
  return name ?? `${host}.${domain}`;
}

/** The names of routes that the DNS record `*.<domain>` does not cover. */
export function namesBeyond(routes: readonly Route[], domain: string): string[] {
  const names = new Set(routes.map((route) => hostName(route, { domain })));
  return [...names].filter((name) => !name.endsWith(`.${domain}`));
}

export function routeUrl(route: Route, settings: IngressSettings): string {
  return `https://${hostName(route, settings)}${route.webPath ?? "/"}`;
}

/** The route for an entry of the platform's table. */
export function platformRoute(row: RouteRow): Route {
  return {
    ...row,
    labels: labelsOf(row.host, "route", "platform"),
    annotations: { description: row.description },
    webPath: row.backend === "dashboard" ? "/dashboard/" : undefined,
  };
}

/** Name of the authentication Middleware in each namespace that needs it. */
export const gateName = "gate";

/**
 * Name of the Secret with the basic auth user. Traefik requires it in the Middleware's namespace.
 */
export const gateSecretName = "gate-users";

function traefikObject<Kind extends string, Metadata extends meta.v1.ObjectMeta, Spec>(
  kind: Kind,
  metadata: Metadata,
  spec: Spec,
) {
  return { apiVersion: "traefik.io/v1alpha1", kind, metadata, spec } as const;
}

function metadataOf({ namespace, labels, annotations }: Route, name: string) {
  return { name, namespace, labels: { ...labels }, annotations: { ...annotations } };
}

/** Namespace and metadata of an authentication Middleware. */
export type GatePlace = Required<GuardPlace>;

/** Metadata of the Middleware and its Secret. */
export function gateMetadata(name: string, place: GatePlace) {
  return guardMetadata(name, "Asks for credentials before services that do not", place);
}

/**
 * The authentication Middleware of a namespace. Only basic authentication can remove the password
 * from the request itself.
 *
 * @see https://doc.traefik.io/traefik/reference/routing-configuration/http/middlewares/basicauth/
 * @see https://doc.traefik.io/traefik/reference/routing-configuration/http/middlewares/forwardauth/
 */
export function renderGate(gate: GateSettings, place: GatePlace) {
  return traefikObject(
    "Middleware",
    gateMetadata(gateName, place),
    gate.type === "basic"
      ? { basicAuth: { secret: gateSecretName, removeHeader: true, realm: "Bramble" } }
      : { forwardAuth: { address: gate.url, authResponseHeaders: [...gate.responseHeaders] } },
  );
}

const hostHeaderName = ({ host }: Route): string => `${host}-host`;

/** A Middleware for services that only accept one specific host name; `undefined` for most. */
export function renderHostHeader(route: Route) {
  if (route.hostHeader === undefined) return undefined;
  const headers = { customRequestHeaders: { Host: route.hostHeader } };
  return traefikObject("Middleware", metadataOf(route, hostHeaderName(route)), { headers });
}

const stripName = ({ host }: Route): string => `${host}-strip`;

/** The Middleware that strips a route's path from requests; `undefined` without `stripPath`. */
export function renderStripPath(route: Route) {
  if (!route.stripPath) return undefined;
  const stripPrefix = { prefixes: [route.path] };
  return traefikObject("Middleware", metadataOf(route, stripName(route)), { stripPrefix });
}

const transportName = (host: string): string => `${host}-https`;

/** The ServersTransport for an app that speaks HTTPS; `undefined` for other apps. */
export function renderTransport(route: Route) {
  const metadata = metadataOf(route, transportName(route.host));
  return route.scheme && traefikObject("ServersTransport", metadata, { insecureSkipVerify: true });
}

/** Scheme and transport for an HTTPS app, as an IngressRoute or a TraefikService sets them. */
const transportOf = ({ host, scheme }: Route) =>
  scheme && { scheme, serversTransport: transportName(host) };

/**
 * Scheme and transport for an HTTPS app behind an Ingress, which has to set them as annotations of
 * the Service.
 */
export function serviceAnnotations({ host, namespace, scheme }: Route): Record<string, string> {
  if (scheme === undefined) return {};
  return {
    "traefik.ingress.kubernetes.io/service.serversscheme": scheme,
    "traefik.ingress.kubernetes.io/service.serverstransport": reference(
      namespace,
      transportName(host),
    ),
  };
}

/** Name of the default certificate and of its Secret. */
const defaultCertificateName = "default-certificate";

/** Name of the Secret with a route's own certificate. */
function ownCertificateName(route: Route, settings: IngressSettings): string {
  return `${shortName(hostName(route, settings), settings.domain)}-tls`;
}

/**
 * Issuer of a route's own certificate; `undefined` if the wildcard certificate covers its name.
 * Other names are not added to the wildcard certificate: one name that fails validation would block
 * the renewal for all.
 */
function ownIssuer(route: Route, { certificates, domain }: IngressSettings): string | undefined {
  const name = hostName(route, { domain });
  const isCovered = name === domain || shortName(name, domain) !== name;
  return certificates?.kind === "wildcard" && isCovered ? undefined : certificates?.issuer;
}

/** @see https://cert-manager.io/docs/usage/certificate/ */
function certificate(
  { name, namespace, secretName }: Record<"name" | "namespace" | "secretName", string>,
  dnsNames: readonly string[],
  issuer: string,
) {
  return {
    apiVersion: "cert-manager.io/v1" as const,
    kind: "Certificate" as const,
    metadata: { name, namespace, labels: labelsOf(name) },
    spec: {
      secretName,
      dnsNames: [...dnsNames],
      privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Always" },
      issuerRef: { name: issuer, kind: "ClusterIssuer", group: "cert-manager.io" },
    },
  };
}

/**
 * A certificate for a route without an Ingress, for which cert-manager would otherwise create it.
 */
export function renderRouteCertificate(route: Route, settings: IngressSettings) {
  const issuer = ownIssuer(route, settings);
  if (issuer === undefined) return undefined;
  const { host, namespace } = route;
  const names = { name: host, namespace, secretName: ownCertificateName(route, settings) };
  return certificate(names, [hostName(route, settings)], issuer);
}

/**
 * The default certificate, for host names without one of their own.
 *
 * From the private CA, it contains each host name in addition to the wildcard: browsers reject
 * wildcards directly below a public suffix such as `home.arpa`. Let's Encrypt rejects names that
 * the wildcard already covers.
 *
 * @see https://publicsuffix.org/list/
 */
export function renderDefaultCertificate(routes: readonly Route[], settings: IngressSettings) {
  const { certificates, domain } = settings;
  if (certificates?.kind !== "wildcard") return undefined;
  const hosts = routes
    .filter((route) => ownIssuer(route, settings) === undefined)
    .map((route) => hostName(route, settings));
  const name = defaultCertificateName;
  return certificate(
    { name, namespace: charts.traefik.namespace, secretName: name },
    [...new Set([domain, `*.${domain}`, ...(certificates.issuer === privateIssuer ? hosts : [])])],
    certificates.issuer,
  );
}

/**
 * Sets Traefik's default certificate. Traefik allows only one TLSStore, with this name.
 *
 * @see https://doc.traefik.io/traefik/reference/routing-configuration/kubernetes/crd/tls/tlsstore/
 */
export function renderTlsStore() {
  const { namespace } = charts.traefik;
  const metadata = { name: "default", namespace, labels: labelsOf("default") };
  const defaultCertificate = { secretName: defaultCertificateName };
  return traefikObject("TLSStore", metadata, { defaultCertificate });
}

/** Name of a Middleware in the annotations of an Ingress. */
function reference(namespace: string, name: string): string {
  return `${namespace}-${name}@kubernetescrd`;
}

/**
 * Whether the gate passes `Authorization` on, which contains the password if a script has logged
 * in.
 */
function keepsPassword(gate: GateSettings): boolean {
  return gate.type === "forward" && !gate.responseHeaders.some(isAuthorization);
}

export const isAuthorization = (header: string): boolean => /^authorization$/i.test(header);

/**
 * The Middlewares that keep the gate's password and session from an app. Traefik can only remove
 * all cookies of a request, so an app that needs its own cookies gets the session too.
 */
function headerRemovals(route: Route, { gate }: IngressSettings, gated: boolean): string[] {
  // Browsers send a host name's login to all its paths, also to those that bypass the gate.
  const isKeyed = route.authentication === "gate" && !gated;
  return [
    ...(isKeyed || (route.isBesideGate && gate.type === "basic") || (gated && keepsPassword(gate))
      ? [without.password]
      : []),
    ...(isKeyed || route.needsNoCookies ? [without.cookies] : []),
  ];
}

function middlewares(route: Route, settings: IngressSettings, gated: boolean): string[] {
  return [
    ...(gated ? [reference(route.namespace, gateName)] : []),
    ...headerRemovals(route, settings, gated),
    ...(route.stripPath ? [reference(route.namespace, stripName(route))] : []),
    ...(route.hostHeader === undefined ? [] : [reference(route.namespace, hostHeaderName(route))]),
  ];
}

function annotations(route: Route, used: readonly string[], issuer: string | undefined) {
  return {
    ...route.annotations,
    "traefik.ingress.kubernetes.io/router.entrypoints": "websecure",
    ...(used.length > 0 && {
      "traefik.ingress.kubernetes.io/router.middlewares": used.join(","),
    }),
    ...(issuer !== undefined && { "cert-manager.io/cluster-issuer": issuer }),
    // Do not wait for the Ingress status: it shows the controller's address, not whether the
    // service works.
    "pulumi.com/skipAwait": "true",
  };
}

/** The part of a route that one Ingress serves. */
interface Part {
  readonly name: string;
  readonly paths: readonly KeyedPath[];
  readonly gated: boolean;
  /** Issuer of the route's own certificate. Only one Ingress per certificate may request it. */
  readonly issuer: string | undefined;
}

function renderIngress(route: Route, settings: IngressSettings, part: Part) {
  const { name, paths, gated, issuer } = part;
  const { backend } = route;
  if (backend === "dashboard") throw new Error(`${route.host} has no Service to send requests to`);
  const host = hostName(route, settings);
  return {
    apiVersion: "networking.k8s.io/v1" as const,
    kind: "Ingress" as const,
    metadata: {
      name,
      namespace: route.namespace,
      labels: { ...route.labels },
      annotations: {
        ...annotations(route, middlewares(route, settings, gated), issuer),
        ...(route.path !== undefined && {
          "traefik.ingress.kubernetes.io/router.priority": String(
            priorityAboveIngress(route, settings) - 1,
          ),
        }),
      },
    },
    spec: {
      ingressClassName: ingressClass,
      rules: [
        {
          host,
          http: {
            paths: paths.map(({ path, type }) => ({
              path,
              pathType: type,
              backend: { service: { name: backend.service, port: { number: backend.port } } },
            })),
          },
        },
      ],
      // Without a Secret, Traefik uses the default certificate.
      tls: [
        {
          hosts: [host],
          ...(ownIssuer(route, settings) !== undefined && {
            secretName: ownCertificateName(route, settings),
          }),
        },
      ],
    },
  } satisfies networking.v1.Ingress;
}

/**
 * The Ingresses of a route. Paths that bypass authentication need a second Ingress, because Traefik
 * applies Middlewares to a whole Ingress.
 */
export function renderIngresses(route: Route, settings: IngressSettings) {
  const gated = route.authentication === "gate";
  const whole = renderIngress(route, settings, {
    name: route.host,
    // For Traefik, the prefix `/api` would also match `/apiary`.
    paths: [
      ...(route.path === undefined ? [] : [{ path: route.path, type: "Exact" } as const]),
      { path: `${route.path ?? ""}/`, type: "Prefix" },
    ],
    gated,
    issuer: route.sharesCertificate ? undefined : ownIssuer(route, settings),
  });
  const paths = gated ? (route.keyedPaths ?? []) : [];
  if (paths.length === 0) return [whole];
  const name = `${route.host}-keyed`;
  return [whole, renderIngress(route, settings, { name, paths, gated: false, issuer: undefined })];
}

/** The backend of an IngressRoute, and the requests that it matches. */
interface Target {
  /** Name of a TraefikService or, if `port` is set, of a Service. */
  readonly service: string;
  readonly port?: number;
  readonly name?: string;
  readonly priority?: number;
  /** Matches only requests whose `Authorization` fits this rule. The header is then not removed. */
  readonly tokens?: string;
}

/** Matches requests whose `Authorization` is not a password. */
export const hasToken =
  "HeaderRegexp(`Authorization`, `.`) && !HeaderRegexp(`Authorization`, `(?i)^basic `)";

/** Matches requests whose `Authorization` is not the password of this user. */
function isNotLoginOf(user: string): string {
  // Drop the last character before the base64 padding, because it also depends on the password.
  const start = Buffer.from(`${user}:`).toString("base64").replace(/.=+$/, "");
  return hasToken.replace("^basic ", `^basic (?-i)${start.replaceAll("+", "[+]")}`);
}

/** An IngressRoute, for backends and rules that an Ingress cannot express. */
function ingressRoute(route: Route, settings: IngressSettings, target: Target) {
  const { service, port, name = route.host, priority, tokens } = target;
  const { path } = route;
  const gated = route.authentication === "gate";
  const match = [
    `Host(\`${hostName(route, settings)}\`)`,
    ...(path === undefined ? [] : [`(Path(\`${path}\`) || PathPrefix(\`${path}/\`))`]),
    ...(tokens ? [tokens] : []),
  ].join(" && ");
  const used = [
    ...(gated ? [gateName] : []),
    ...(tokens ? [] : headerRemovals(route, settings, gated)),
    ...(route.stripPath ? [stripName(route)] : []),
  ];
  return traefikObject("IngressRoute", metadataOf(route, name), {
    entryPoints: ["websecure"],
    routes: [
      {
        kind: "Rule",
        match,
        priority,
        middlewares: used.length > 0 ? used.map((middleware) => ({ name: middleware })) : undefined,
        services: [
          port === undefined
            ? { kind: "TraefikService", name: service, port }
            : { kind: "Service", name: service, port, ...transportOf(route) },
        ],
      },
    ],
    tls:
      ownIssuer(route, settings) === undefined
        ? {}
        : { secretName: ownCertificateName(route, settings) },
  });
}

/**
 * IngressRoute for Traefik's own dashboard, which has no Service.
 *
 * @see https://doc.traefik.io/traefik/reference/install-configuration/api-dashboard/
 */
export function renderDashboardRoute(route: Route, settings: IngressSettings) {
  return ingressRoute(route, settings, { service: "api@internal" });
}

/**
 * A router priority above that of the route's Ingress. Traefik's default priority is the length of
 * the rule. This one exceeds the length of the Ingress's rule, but not that of the rule for Let's
 * Encrypt's HTTP-01 challenge. Each level of the path adds three, for the three rules of the level
 * above: Ingress, traffic split and tokens.
 */
function priorityAboveIngress(route: Route, settings: IngressSettings): number {
  return hostName(route, settings).length + 40 + 3 * (route.path?.match(/\//g)?.length ?? 0);
}

/**
 * Lets an app behind or beside the gate have its own tokens in `Authorization`. A router rule can
 * tell a token from the gate's password; a Middleware cannot.
 */
export function renderTokenRoute(route: Route, settings: IngressSettings) {
  const { authentication, hasTokens, backend, host } = route;
  const { gate } = settings;
  if (!hasTokens || backend === "dashboard") return undefined;
  if (!headerRemovals(route, settings, authentication === "gate").includes(without.password))
    return undefined;
  const split = renderSplit(route, settings);
  return ingressRoute(route, settings, {
    ...(split === undefined ? backend : { service: split.name }),
    name: `${host}-tokens`,
    priority: priorityAboveIngress(route, settings) + 1,
    tokens: gate.type === "basic" ? isNotLoginOf(gate.user) : hasToken,
  });
}

/** The system that a route's app replaces, as a Service. */
function renderPrevious(
  metadata: { readonly name: string; readonly labels: Route["labels"] },
  { url, percent }: NonNullable<Route["previous"]>,
  host: string,
) {
  const { name, labels } = metadata;
  const { scheme, hostname, port, isAddress } = serverOf(url);
  const ports = [{ name: "http", port }];
  // A server at an IP address expects the route's DNS name, and has no certificate for its address.
  const transport =
    isAddress && scheme === "https" ? { serverName: host, insecureSkipVerify: true } : undefined;
  const serversTransport = transport && name;
  return {
    service: {
      metadata,
      spec: isAddress ? { ports } : { type: "ExternalName", externalName: hostname, ports },
    } satisfies core.v1.Service,
    endpoints: isAddress
      ? ({
          metadata: { ...metadata, labels: { ...labels, "kubernetes.io/service-name": name } },
          addressType: "IPv4",
          endpoints: [{ addresses: [hostname] }],
          ports,
        } satisfies discovery.v1.EndpointSlice)
      : undefined,
    transport,
    side: { name, port, scheme, weight: percent, passHostHeader: isAddress, serversTransport },
  };
}

/**
 * The objects that send a share of a route's requests to the system that it replaces or to its new
 * version; `undefined` for most routes. They take precedence over the route's Ingress, which keeps
 * the certificate and serves alone again when they are removed.
 *
 * @see https://doc.traefik.io/traefik/reference/routing-configuration/kubernetes/crd/http/traefikservice/
 */
export function renderSplit(route: Route, settings: IngressSettings) {
  const { previous, canary, backend } = route;
  if (backend === "dashboard" || (previous ?? canary) === undefined) return undefined;
  const { service, port } = backend;
  const host = hostName(route, settings);
  const name = canary?.app ?? `${service}-previous`;
  const metadata = metadataOf(route, name);
  const outside = previous && renderPrevious(metadata, previous, host);
  const other = outside?.side ?? {
    name,
    port,
    weight: canary?.percent ?? 0,
    ...transportOf(route),
  };
  const target = { service: name, priority: priorityAboveIngress(route, settings) };
  if (route.isFurther) {
    const own = ingressRoute(route, settings, { ...target, name: `${name}.${route.host}` });
    return { name, customResources: [own] };
  }
  return {
    name,
    service: outside?.service,
    endpoints: outside?.endpoints,
    /** Each object depends on the previous one. */
    customResources: [
      ...(outside?.transport
        ? [traefikObject("ServersTransport", metadata, outside.transport)]
        : []),
      // The cookie keeps each visitor on one side, as long as that side has a share.
      traefikObject("TraefikService", metadata, {
        weighted: {
          services: [
            { name: service, port, weight: 100 - other.weight, ...transportOf(route) },
            other,
          ],
          sticky: { cookie: { secure: true, httpOnly: true } },
        },
      }),
      // A canary's IngressRoute has another name than that of `previous`, so that one update can
      // replace one with the other.
      ingressRoute(route, settings, canary ? { ...target, name } : target),
    ],
  };
}

/** Name of the issuer that signs with Bramble's private CA. */
export const privateIssuer = "bramble-ca";
