// Whom an app may call, who may call it, and how it finds the others by name.
import { entryPoints } from "../../catalogue/doors";
import {
  appProbers,
  appsNamespace,
  mediaStackName,
  networkNamespace,
  type Pods,
  pods,
} from "../../catalogue/network";
import { impliedPorts } from "../../config/apps/dumps";
import { portsOf } from "../../config/apps/servicePorts";
import {
  type Apps,
  type OwnAppConfig,
  portOf,
  shareNetwork,
  usedElsewhere,
} from "../../config/apps/schema";
import { selectorLabels } from "../app/renderMetadata";
import { internetOf } from "../app/renderNetwork";
import { containerPorts } from "../app/renderPod";
import type { AppSpec, Destination, Peer } from "../app/spec";

export const namespaceOf = ({ shipped }: Pick<OwnAppConfig, "shipped">): string =>
  shipped?.namespace ?? appsNamespace;

export function numbered(given: OwnAppConfig["expose"]) {
  const ports = given.map(portOf).map(({ number, protocol }) => ({
    name: `${protocol.toLowerCase()}-${number}`,
    number: Number(number),
    protocol,
  }));
  return containerPorts({ ports });
}

export function networksOf(apps: Apps, name: string, row: OwnAppConfig) {
  const names = [...new Set(row.networks)];
  const exposed = numbered(row.expose);
  const allPorts = containerPorts({ ports: [...portsOf(row), ...exposed] }).map((port) => ({
    ...port,
    name: `${port.protocol.toLowerCase()}-${port.number}`,
  }));
  const members = Object.keys(apps).filter(
    (app) => app !== name && apps[app]?.networks.some((network) => names.includes(network)),
  );
  // The network's label selects only pods of the app's own namespace.
  const elsewhere = Object.entries(apps).flatMap(([app, other]) =>
    shareNetwork(row, other) && namespaceOf(other) !== namespaceOf(row) ? podsOf(app, other) : [],
  );
  return { names, ports: exposed.length === 0 ? [] : allPorts, members, elsewhere };
}

/**
 * DNS settings of an app. The search domains of its networks, and of the other namespace in which it
 * uses an app, must come early. By default, Kubernetes would put them after the host's domains, which
 * may answer for any name, and after the cluster's, where `postgres` is a namespace.
 */
export function resolverOf(apps: Apps, row: OwnAppConfig, dns = "") {
  const { networks, hostNetwork } = row;
  if (hostNetwork) return { hostNetwork, dnsPolicy: "ClusterFirstWithHostNet" };
  const other = usedElsewhere(apps, row);
  if (networks.length === 0 && other === undefined) return {};
  const namespaces = [row, other ?? row].map(namespaceOf);
  const own = [...new Set([...networks.map(networkNamespace), ...namespaces])].map(
    (domain) => `${domain}.svc.`,
  );
  return {
    dnsPolicy: "None",
    dnsConfig: {
      nameservers: [dns],
      searches: [...own, "svc.", ""].map((domain) => `${domain}cluster.local`),
      options: [{ name: "ndots", value: "5" }],
    },
  };
}

/** The pods of an app: of both versions, and of the Jobs that run before them. */
export function podsOf(
  name: string,
  row: Pick<OwnAppConfig, "before" | "canary" | "shipped">,
): Pick<Pods, "namespace" | "labels">[] {
  const { before, canary, shipped } = row;
  const partOf = shipped ? mediaStackName : appsNamespace;
  return [name, ...(canary === undefined ? [] : [`${name}-canary`])]
    .flatMap((each) => [each, ...(before === undefined ? [] : [`${each}-before`])])
    .map((each) => ({
      namespace: namespaceOf(row),
      labels: shipped?.labels ?? selectorLabels({ name: each, partOf }),
    }));
}

/**
 * With Argo CD, a merge can add a canary or a `before` without `pulumi up`, so the policies outside
 * the app's own namespace allow both.
 */
export function anyVersion(row: OwnAppConfig): OwnAppConfig {
  return row.shipped ? row : { ...row, before: [], canary: { image: row.image, percent: 0 } };
}

/** The connections that a backing service adds. */
export interface ServicePeers {
  /** The pods that the app connects to. Their namespace must allow the connection too. */
  readonly peers: readonly Peer[];
  /** The pods that send requests to the app. Default: none. */
  readonly callers?: readonly Pods[];
}

/** Connections of an app: to what it uses, and from the apps that use it. */
export function trafficOf(
  apps: Apps,
  name: string,
  row: OwnAppConfig,
  backings: readonly ServicePeers[],
  hosts: readonly { readonly name: string; readonly address: string }[] = [],
): NonNullable<AppSpec["traffic"]> {
  const rows = Object.entries(apps);
  // An app may call another by its public name, as OpenID Connect does. That connection goes to
  // Traefik.
  const callsHosts = rows.some(([used, { host }]) => row.uses.includes(used) && host !== undefined);
  const traces = row.shipped
    ? []
    : [{ ...pods.jaeger, ports: [{ number: 4317 }, { number: 4318 }] }];
  return {
    from: [
      ...rows.flatMap(([caller, other]) =>
        other.uses.includes(name) ? podsOf(caller, other) : [],
      ),
      ...(row.host === undefined ? [] : [pods.traefik]),
      ...(row.metrics === undefined ? [] : [pods.prometheus]),
      ...backings.flatMap(({ callers: forwarding = [] }) => forwarding),
      ...appProbers,
    ],
    to: [
      ...rows
        .filter(([used]) => row.uses.includes(used))
        .flatMap(([used, other]): (Peer | Destination)[] => {
          const ports = containerPorts({
            ports: [...portsOf(other), ...numbered(impliedPorts(used, other))],
          });
          const address = hosts.find(({ name: host }) => host === other.node)?.address;
          if (other.hostNetwork) return address ? ports.map((port) => ({ ...port, address })) : [];
          // A rule without ports would allow all ports.
          const serving = ports.length === 0 ? [] : podsOf(used, other).slice(0, 1);
          return serving.map((peer) => ({ ...peer, ports }));
        }),
      ...backings.flatMap(({ peers }) => peers),
      ...(callsHosts ? [{ ...pods.traefik, ports: [{ number: 8443 }] }] : []),
      ...(row.tunnel
        ? [{ ...pods.traefik, ports: [{ number: entryPoints.tunnel.port }] }]
        : traces),
      ...internetOf(row),
      ...(row.lan ? (["lan"] as const) : []),
    ],
  };
}
