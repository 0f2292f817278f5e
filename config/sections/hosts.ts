import { z } from "zod";
import type { ClusterConfig } from "./cluster";
import {
  claimNames,
  address,
  atLeast,
  checkedString,
  dnsLabel,
  hostKey,
  labelKey,
  labelValue,
  machineWithPort,
  nonEmpty,
  port,
} from "../values/fields";
import { k3sKeys } from "./k3sKeys";
import { problem, type Problems } from "../problems/problems";
import { hostProxy } from "./proxy";
import type { SshConfig } from "./ssh";

const taint = z.strictObject({
  key: labelKey.describe("Key of the taint."),
  value: labelValue.default("").describe("Value of the taint."),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .describe("What the taint does to pods that do not tolerate it."),
});

/**
 * The path is written into a systemd unit, so it must be plain. It must lie outside
 * /var/lib/rancher, because a folder of this disk is mounted there.
 */
const mountPoint = checkedString(
  (text) => /^(\/[\w@+-][\w.@+-]*)+\/?$/.test(text) && !/^\/var\/lib\/rancher(\/|$)/.test(text),
  "a mount point (such as /mnt/ssd: without spaces, and outside /var/lib/rancher)",
).overwrite((text) => text.replace(/\/$/, ""));

const debianPackage = checkedString(
  (text) => /^[a-z0-9][a-z0-9+.-]*[a-z0-9+]$/.test(text),
  "a package name (such as open-iscsi)",
);

export const host = z.strictObject({
  name: dnsLabel.describe("Host name; also the name of its Kubernetes node."),
  address: address.describe(
    "Address at which the other hosts reach it, outside the DHCP range. Pod traffic uses its interface.",
  ),
  sshAddress: machineWithPort
    .optional()
    .describe(
      "Where your machine reaches it, if not at `address`. Add `:<port>` for a port that a router forwards.",
    ),
  role: z
    .enum(["server", "agent"])
    .describe("`server`: control plane, etcd and workloads. `agent`: workloads only."),
  user: nonEmpty.optional().describe("SSH user of this host. Default: `ssh.user`."),
  port: port.optional().describe("SSH port of this host. Default: `ssh.port`."),
  hostKey: hostKey
    .optional()
    .describe(
      "Pinned SSH host key, `<type> <base64>`; `bramble hosts card` and `hosts trust` write it.",
    ),
  labels: z
    .record(labelKey, labelValue)
    .default({})
    .describe("Labels of the node. Those set by others stay; k3s is not restarted for a change."),
  taints: z
    .array(taint)
    .default([])
    .describe("Taints of the node. Those set by others stay; k3s is not restarted for a change."),
  site: dnsLabel
    .optional()
    .describe(
      "Name of its site, for an agent that is [away from the servers](edge-hosts.md#an-agent-at-another-site).",
    ),
  dataDisk: mountPoint
    .optional()
    .describe(
      "Where a disk is mounted that gets [k3s's data and the volumes](edge-hosts.md#data-on-another-disk).",
    ),
  packages: z
    .array(debianPackage)
    .optional()
    .describe("More packages to install. Removing one from the list does not uninstall it."),
  proxy: hostProxy.optional().describe("Its HTTP proxy. Default: `network.proxy.url`."),
  k3sConfig: k3sKeys
    .optional()
    .describe("Like `k3s.config`, for this host only; applied after `k3s.config`."),
  generation: atLeast(1)
    .default(1)
    .describe("Raise it by one to set the host up again, after a new disk or a change by hand."),
  discardVolumes: claimNames.describe(
    "local-path claims on this host, `<namespace>/<claim>`, that may start empty when its disk is lost. All others must have a backup.",
  ),
  state: z
    .enum(["present", "gone"])
    .default("present")
    .describe(
      "`gone`: the host is dead, and `pulumi up` removes it through another server. Delete its entry afterwards.",
    ),
});

export type HostConfig = z.output<typeof host>;

/** The address and port at which this machine reaches a host by SSH. */
export function sshEndpoint(host: Pick<HostConfig, "address" | "sshAddress"> & { port: number }) {
  const [name = host.address, forwarded] = host.sshAddress?.split(":") ?? [];
  return { address: name, port: forwarded === undefined ? host.port : Number(forwarded) };
}

/** Whether a host is the bastion itself, and so is reached directly. */
export function isBastion({ bastion }: SshConfig, host: HostConfig): boolean {
  const { address: name, port: number } = sshEndpoint({ ...host, port: bastion?.port ?? 22 });
  return bastion?.address === name && bastion.port === number;
}

/** The bastion to connect through; undefined if there is none, or if `host` is the bastion. */
export function bastionOf({ ssh }: { readonly ssh: SshConfig }, host?: HostConfig) {
  if (ssh.bastion === undefined || (host && isBastion(ssh, host))) return undefined;
  const { address, port, hostKey, user = ssh.user } = ssh.bastion;
  return { address, port, user, hostKey: hostKey?.trim() };
}

/** What the rules of this section read. */
interface Sections {
  readonly cluster: ClusterConfig;
  readonly hosts: readonly HostConfig[];
  readonly ssh: SshConfig;
}

export function* clusterProblems({ cluster, hosts }: Sections): Problems {
  if (cluster.source === "existing") {
    if (hosts.length > 0)
      yield problem(
        "hosts",
        "an existing cluster has no hosts of Bramble's: remove the list or set cluster.source to k3s",
      );
    return;
  }
  const present = hosts.filter(({ state }) => state === "present");
  if (!present.some(({ role }) => role === "server"))
    yield problem(
      "hosts",
      present.length === 0
        ? "no host: list at least one with role server, or set cluster.source to existing"
        : "agents need a server: give at least one present host the role server",
    );
  for (const key of ["kubeconfigPath", "context"] as const) {
    if (cluster[key] !== undefined)
      yield problem(
        `cluster.${key}`,
        `${cluster[key]} is for an existing cluster only: remove it or set cluster.source to existing`,
      );
  }
}

export function* serverCountWarnings({ cluster, hosts }: Sections): Problems {
  const count = hosts.filter(({ role, state }) => role === "server" && state === "present").length;
  if (cluster.source === "existing") return;
  if (count === 1)
    yield problem(
      "hosts",
      "one server: the cluster is down whenever it is; three survive the loss of one",
    );
  if (count > 0 && count % 2 === 0)
    yield problem(
      "hosts",
      `${count} servers survive no more losses than ${count - 1}: use an odd number`,
    );
}

export function* sudoProblems({ ssh, hosts }: Sections): Problems {
  for (const [index, { user = ssh.user, state }] of hosts.entries()) {
    if (ssh.sudo === "scripts" && user === "root" && state === "present")
      yield problem(
        `hosts[${index}].user`,
        "root needs no sudo, so ssh.sudo: scripts would limit nothing: log in as another user, or set it to all",
      );
  }
}

/** Refuses two hosts with the same SSH endpoint: both entries would set up the same machine. */
export function* sshAddressProblems({ ssh, hosts }: Sections): Problems {
  const present = hosts.filter(({ state }) => state === "present");
  const endpointOf = (row: HostConfig) =>
    Object.values(sshEndpoint({ ...row, port: row.port ?? ssh.port })).join(":");
  for (const row of present) {
    const other = present.find((one) => one !== row && endpointOf(one) === endpointOf(row));
    if (row.sshAddress !== undefined && other !== undefined)
      yield problem(
        `hosts[${hosts.indexOf(row)}].sshAddress`,
        `${endpointOf(row)} also leads to ${other.name}: give each host its own address or port`,
      );
  }
}

export function* hostKeyProblems({ ssh, hosts }: Sections): Problems {
  if (!ssh.requireHostKeys) return;
  for (const [index, { name, address, hostKey, state }] of hosts.entries()) {
    if (hostKey === undefined && state === "present")
      yield problem(
        `hosts[${index}].hostKey`,
        `${name} has no pinned host key: run \`bramble hosts trust\` (or set ssh.requireHostKeys to false and accept any machine at ${address})`,
      );
  }
  if (ssh.bastion !== undefined && ssh.bastion.hostKey === undefined)
    yield problem(
      "ssh.bastion.hostKey",
      "the bastion has no pinned host key: run `bramble hosts trust` (or set ssh.requireHostKeys to false)",
    );
}
