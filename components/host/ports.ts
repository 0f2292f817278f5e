import type { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../config/schema";
import type { HostTarget } from "../remote/connection";
import { remoteScript } from "../remote/remoteScript";
import type { HostsConfig } from "../../config/hostSections";

/** A port of a host that other hosts connect to. */
interface HostPort {
  readonly number: number;
  readonly protocol: "tcp" | "udp";
  readonly what: string;
  /** Who may connect. Default: every other host. */
  readonly from?: "servers" | "anywhere";
}

const tcp = (number: number, what: string, from?: HostPort["from"]): HostPort => ({
  number,
  protocol: "tcp",
  what,
  ...(from && { from }),
});

const udp = (number: number, what: string): HostPort => ({ number, protocol: "udp", what });

/**
 * The ports without which a host is no working node.
 *
 * @see https://docs.k3s.io/installation/requirements#inbound-rules-for-k3s-nodes
 */
function nodePorts({ k3s }: HostsConfig, { role }: HostConfig): HostPort[] {
  return [
    tcp(10250, "kubelet"),
    udp(k3s.flannelBackend === "vxlan" ? 8472 : 51820, "pod traffic"),
    ...(role === "server"
      ? [
          tcp(6443, "the API", "anywhere"),
          tcp(2379, "etcd", "servers"),
          tcp(2380, "etcd", "servers"),
        ]
      : []),
  ];
}

const backupPorts = (
  config: HostsConfig,
  host: HostConfig,
  among = config.needs.searched,
): HostPort[] =>
  among.includes(host) ? [tcp(host.port ?? config.ssh.port, "backups over SSH")] : [];

/**
 * The ports of optional features and of apps in the host network. Pods on another host connect from
 * that host's address.
 */
function servicePorts(config: HostsConfig, { name, role, site }: HostConfig): HostPort[] {
  const { k3s, needs, storage, ups } = config;
  const only = (isUsed: boolean, ...ports: HostPort[]) => (isUsed ? ports : []);
  const isAtMainSite = site === undefined;
  return [
    ...only(k3s.embeddedRegistry, tcp(5001, "images"), tcp(6443, "images")),
    ...only(isAtMainSite && needs.hasMetalLb, tcp(7946, "MetalLB"), udp(7946, "MetalLB")),
    ...only(isAtMainSite && needs.hasMonitoring, tcp(9100, "metrics"), tcp(9120, "metrics")),
    ...only(role === "server" && needs.hasMonitoring, tcp(2381, "metrics")),
    ...only(storage.nfs?.host === name, tcp(2049, "NFS")),
    ...only(ups.host === name, tcp(3493, "the UPS")),
    ...needs.appPorts
      .filter(({ host }) => host === name)
      .map(({ app, number, protocol }) => ({ number, protocol, what: app })),
  ];
}

const isOpenTo = ({ from }: HostPort, peer: HostConfig) =>
  from !== "servers" || peer.role === "server";

/** Renders the input of `ports.sh converge`: what a host's firewall must let in, one rule a line. */
export function renderFirewall(config: HostsConfig, host: HostConfig): string {
  const { clusterCidr, serviceCidr } = config.k3s;
  const needed = [nodePorts, backupPorts, servicePorts].flatMap((of) => of(config, host));
  const rules = (source: string, ports: readonly HostPort[]) =>
    (["tcp", "udp"] as const).flatMap((protocol) => {
      const numbers = ports.flatMap((port) => (port.protocol === protocol ? port.number : []));
      const list = [...new Set(numbers)].sort((a, b) => a - b).join();
      return list === "" ? [] : `${source} ${protocol} ${list}`;
    });
  const open = needed.filter(({ from }) => from === "anywhere");
  const closed = needed.filter((port) => !open.includes(port));
  const peers = config.hosts.filter((other) => other !== host && other.state === "present");
  return [
    `${clusterCidr} pods`,
    `${serviceCidr} services`,
    ...rules("any", open),
    ...peers.flatMap((peer) =>
      rules(
        peer.address,
        closed.filter((port) => isOpenTo(port, peer)),
      ),
    ),
    "",
  ].join("\n");
}

/** Renders the input of `ports.sh try`: the ports of its peers that a host must reach, one a line. */
export function renderPortTests(
  config: HostsConfig,
  host: HostConfig,
  peers: readonly HostConfig[],
) {
  return peers
    .flatMap((peer) =>
      [...nodePorts(config, peer), ...backupPorts(config, peer, config.needs.keepers)]
        .filter((port) => isOpenTo(port, host))
        .map((port) => [peer.name, peer.address, port.protocol, port.number, port.what].join(" ")),
    )
    .map((line) => `${line}\n`)
    .join("");
}

/**
 * Opens the ports in ufw or firewalld on a host, if one of them is active. Until k3s first starts,
 * a temporary listener answers at its ports, so that other hosts can test them. k3s-teardown.sh
 * removes the rules and the listener.
 */
export function openPorts(
  config: HostsConfig,
  row: HostConfig,
  host: HostTarget,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const listeners = nodePorts(config, row).map(
    ({ protocol, number }) => `${protocol}:${String(number)}`,
  );
  const args = ["converge", "--address", row.address, "--listen", listeners.join(" ")];
  return remoteScript(
    `${host.name}-firewall`,
    {
      host,
      create: { script: "ports.sh", args, timeoutSeconds: 600 },
      stdin: renderFirewall(config, row),
    },
    opts,
  );
}

/** Fails, and names the port, if a joining host cannot reach one of its peers. */
export function tryPorts(
  name: string,
  host: HostTarget,
  tests: string,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const create = { script: "ports.sh", args: ["try", "--address", host.address] } as const;
  return remoteScript(name, { host, create, stdin: tests }, opts);
}
