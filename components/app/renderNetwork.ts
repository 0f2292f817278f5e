import type { core, networking } from "@pulumi/kubernetes/types/input";
import type { WebAccess } from "../../catalogue/routes";
import type { Route } from "../ingress/renderIngress";
import { toClusterDns } from "../namespace/renderGuard";
import { appMetadata, awaited, listed, selectorLabels, unawaited } from "./renderMetadata";
import type { AppPort, AppSpec, PodsElsewhere } from "./spec";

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
export function renderAddressService(app: AppSpec) {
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
