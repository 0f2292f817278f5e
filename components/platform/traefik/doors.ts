// The values of Traefik's chart for its entry points and their Services.
import {
  type Doors,
  entryPoints,
  homeOnlyMiddleware,
  homeRanges,
  noDoors,
} from "../../../catalogue/doors";
import { headerMiddlewares, tunnelMiddleware, without } from "../../ingress/headers";

export interface DoorSettings {
  /** LoadBalancer address of the ingress. Default: the first free address of the pools. */
  readonly address?: string | undefined;
  /** Whether the cluster assigns addresses to LoadBalancer Services. */
  readonly loadBalancer: boolean;
  /** Headers in which the gate names the user, besides the usual ones. */
  readonly gateHeaders?: readonly string[];
  /** Whether `address` serves only clients in `rangesAtHome`. */
  readonly homeOnly?: boolean | undefined;
  /** The addresses of the home network and of the cluster. Default: the private ranges. */
  readonly rangesAtHome?: readonly string[];
  /** Default: none. */
  readonly doors?: Doors;
  /** Whether there are certificates for private names, which visitors must not get. */
  readonly hasPrivateCertificates?: boolean | undefined;
}

/**
 * MetalLB keeps the address on a host until the stopping pod there fails its readiness probe.
 * `/ping` only fails after SIGTERM, so a `preStop` hook would not help. Instead, Traefik keeps
 * accepting requests for longer than the probe needs to notice.
 *
 * @see https://github.com/metallb/metallb/blob/v0.16.2/internal/k8s/epslices/endpoint_slices.go
 */
const lifeCycle = { requestAcceptGraceTimeout: "7s" };

const redirectingTo = (to: string) => ({
  http: { redirections: { entryPoint: { to, scheme: "https", permanent: true } } },
  transport: { lifeCycle },
});

/** By default an upload is cut after 60 s. */
const transport = { lifeCycle, respondingTimeouts: { readTimeout: "1h" } };

/** An entry point that is port 443 of the Service with the same name. */
const forVisitors = ({ name, port }: { name: string; port: number }, more: string[] = []) => ({
  port,
  exposedPort: 443,
  expose: { [name]: true },
  http: { tls: { enabled: true }, middlewares: [without.identity, ...more] },
  transport,
});

/** The chart's `ports`. Each removes the identity headers, so that only the gate can name a user. */
export function portValues({ doors = noDoors, homeOnly, rangesAtHome = homeRanges }: DoorSettings) {
  const { home, publicHttp, public: publicHttps, tunnel } = entryPoints;
  const visitors = {
    ...(doors.address !== undefined && {
      [publicHttps.name]: forVisitors(publicHttps),
      [publicHttp.name]: {
        port: publicHttp.port,
        exposedPort: 80,
        expose: { [publicHttps.name]: true },
        // Let's Encrypt checks private names too, and port 443 does not serve those.
        allowACMEByPass: true,
        ...redirectingTo(publicHttps.name),
      },
    }),
    ...(doors.tunnels.length > 0 && {
      [tunnel.name]: {
        ...forVisitors(tunnel, ["from-tunnel@file"]),
        // The network policy admits only tunnels here. Their own address is not added, so the last
        // entry of `X-Forwarded-For` is the visitor, as on every other entry point.
        forwardedHeaders: { trustedIPs: [...rangesAtHome], notAppendXForwardedFor: true },
      },
    }),
  };
  // Without defaults, an Ingress that names no entry point, as in most charts, is served on all.
  const isDefault = Object.keys(visitors).length > 0 && { asDefault: true };
  const middlewares = [without.identity, ...(homeOnly ? [homeOnlyMiddleware] : [])];
  return {
    web: { ...isDefault, ...redirectingTo(home.name) },
    websecure: { ...isDefault, http: { middlewares }, transport },
    ...visitors,
  };
}

const loadBalancerSpec = {
  type: "LoadBalancer",
  // Preserves the client's IP address for access rules and logs.
  externalTrafficPolicy: "Local",
  // MetalLB does not need node ports, and each would be open on every host.
  allocateLoadBalancerNodePorts: false,
};

const at = (address: string) => ({ annotations: { "metallb.io/loadBalancerIPs": address } });

/** The chart's `service`. */
export function serviceValues(settings: DoorSettings) {
  const { address, doors = noDoors, homeOnly, rangesAtHome = homeRanges } = settings;
  const additionalServices = {
    ...(doors.address !== undefined && {
      [entryPoints.public.name]: { ...at(doors.address), spec: { ...loadBalancerSpec } },
    }),
    ...(doors.tunnels.length > 0 && { [entryPoints.tunnel.name]: { spec: { type: "ClusterIP" } } }),
  };
  return {
    ...(address !== undefined && at(address)),
    spec: settings.loadBalancer
      ? // The hosts drop other clients, which so get neither a certificate nor a sign that a name exists.
        { ...loadBalancerSpec, ...(homeOnly && { loadBalancerSourceRanges: [...rangesAtHome] }) }
      : // Otherwise Helm would wait for an address that is never assigned.
        { type: "ClusterIP" },
    ...(Object.keys(additionalServices).length > 0 && { additionalServices }),
  };
}

/**
 * Traefik has one store of certificates, and hands out any of them on any entry point, also on port
 * 80. The names of an entry point's own routes take precedence over this router, which closes all
 * other TLS connections before the handshake.
 */
const closingOtherNames = {
  routers: {
    "not-public": {
      entryPoints: [entryPoints.public.name, entryPoints.publicHttp.name],
      rule: "HostSNI(`*`)",
      tls: { passthrough: true },
      service: "closed",
    },
  },
  // Traefik's file provider refuses a section without a value, and an empty list is none.
  services: { closed: { loadBalancer: { servers: [], serversTransport: "default@internal" } } },
};

/** The content of the file provider, which exists from Traefik's first request on. */
export function fileContent(settings: DoorSettings) {
  const { gateHeaders = [], doors = noDoors, homeOnly, rangesAtHome = homeRanges } = settings;
  return {
    http: {
      middlewares: {
        ...headerMiddlewares(gateHeaders),
        // Not every load balancer knows source ranges, and none applies them to a node port.
        ...(homeOnly && { "home-only": { ipAllowList: { sourceRange: [...rangesAtHome] } } }),
        ...(doors.tunnels.length > 0 && { "from-tunnel": tunnelMiddleware() }),
      },
    },
    ...(doors.address !== undefined &&
      settings.hasPrivateCertificates && { tcp: closingOtherNames }),
  };
}
