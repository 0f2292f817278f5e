import { z } from "zod";
import { checkedString } from "../values/fields";
import { closestName, type Findings, type Problem } from "../problems/problems";

type Scalar = string | number | boolean;

/** The value of a key of k3s's config.yaml. */
export type K3sValue = Scalar | readonly Scalar[];

const scalar = z.union([z.string(), z.number(), z.boolean()]);

const expected = "a value or a list of values";

/** Keys of k3s's config.yaml: `k3s.config` and `hosts[].k3sConfig`. */
export const k3sKeys = z.record(
  checkedString(
    (text) => /^[a-z][a-z0-9-]*\+?$/.test(text),
    "a key of k3s (its flag without the dashes before it, such as kube-apiserver-arg)",
  ),
  z
    .union([scalar, z.array(scalar)], {
      error: `is not ${expected}: write arguments as [name=value]`,
    })
    .meta({ expected }),
);

export type K3sKeys = Readonly<Record<string, K3sValue>>;

/** A key without the trailing `+`, which tells k3s to append to a list. */
export const plainKey = (key: string): string => key.replace(/\+$/, "");

const words = (text: string): string[] => text.trim().split(/\s+/);

/** @see https://docs.k3s.io/cli/agent */
const everyNode = words(`
  airgap-extra-registry alsologtostderr apiserver-lb-policy bind-address
  container-runtime-endpoint debug default-runtime disable-apiserver-lb
  disable-default-registry-endpoint docker enable-pprof flannel-cni-conf flannel-conf
  flannel-iface image-credential-provider-bin-dir image-credential-provider-config
  image-service-endpoint kube-proxy-arg kubelet-arg lb-server-port log node-external-dns
  node-external-ip node-internal-dns nonroot-devices pause-image prefer-bundled-bin resolv-conf
  selinux snapshotter v vmodule vpn-auth-file`);

/** @see https://docs.k3s.io/cli/server#critical-configuration-values */
const sameOnServers = words(`
  disable disable-cloud-controller disable-helm-controller disable-kube-proxy egress-selector-mode
  flannel-external-ip secrets-encryption-provider supervisor-metrics`);

/** @see https://docs.k3s.io/cli/server */
const serversOnly = [
  ...sameOnServers,
  ...words(`
  advertise-address apiserver-bind-address etcd-arg etcd-snapshot-reconcile-interval
  etcd-snapshot-restrictions helm-controller-arg helm-job-image kube-apiserver-arg
  kube-cloud-controller-manager-arg kube-controller-manager-arg kube-scheduler-arg
  service-node-port-range servicelb-namespace system-default-registry tls-san tls-san-security
  write-kubeconfig-group`),
];

/** Whether k3s accepts this key on an agent. */
export const isAgentKey = (key: string): boolean => everyNode.includes(key);

/** Whether a key takes a list, also when it is written with one value. */
export const isListKey = (key: string): boolean =>
  /-arg$|^(tls-san|disable|airgap-extra-registry|etcd-snapshot-restrictions|node-(ex|in)ternal-(ip|dns))$/.test(
    key,
  );

const needed = (what: string) => `Bramble needs ${what}: remove it`;
const managedBy = (setting: string) => `Bramble sets it: use ${setting} instead`;

/** Keys that Bramble sets or relies on, and what to do instead. */
const owned: readonly (readonly [RegExp, string])[] = [
  [/^(node-name|with-node-id)$/, managedBy("hosts[].name")],
  [/^node-ip$/, managedBy("hosts[].address")],
  [/^node-label$/, managedBy("hosts[].labels")],
  [/^node-taint$/, managedBy("hosts[].taints")],
  [/^(server|cluster-init)$/, managedBy("hosts[].role")],
  [
    /^disable-(agent|apiserver|etcd|scheduler|controller-manager)$/,
    managedBy("hosts[].role or taints"),
  ],
  [/^(data-dir|default-local-storage-path)$/, managedBy("hosts[].dataDisk")],
  [/^(agent-)?token(-file)?$/, "Bramble generates the tokens: replace them with k3s.rotation"],
  [/^cluster-cidr$/, managedBy("k3s.clusterCidr")],
  [/^(service-cidr|cluster-dns)$/, managedBy("k3s.serviceCidr")],
  [/^flannel-backend$/, managedBy("k3s.flannelBackend")],
  [/^protect-kernel-defaults$/, managedBy("k3s.protectKernelDefaults")],
  [/^embedded-registry$/, managedBy("k3s.embeddedRegistry")],
  [/^private-registry$/, managedBy("k3s.registries")],
  [/^etcd-snapshot-schedule-cron$/, managedBy("k3s.snapshots.schedule")],
  [/^etcd-snapshot-retention$/, managedBy("k3s.snapshots.retention")],
  [/^etcd-(s3(-.*)?|snapshot-dir)$/, managedBy("k3s.snapshots.offHost")],
  [/^etcd-(snapshot-(name|compress)|disable-snapshots)$/, managedBy("k3s.snapshots")],
  [/^cluster-reset/, managedBy("`bramble cluster restore`")],
  [/^write-kubeconfig(-mode|-name)?$/, managedBy("`bramble cluster kubeconfig`")],
  [/^disable-network-policy$/, managedBy("platform.namespaces.networkPolicies")],
  [/^(https-listen|advertise|supervisor|apiserver)-port$/, needed("the API on port 6443")],
  [/^cluster-domain$/, needed("cluster.local (the apps' names are in network.domain)")],
  [/^datastore-/, needed("embedded etcd")],
  [/^etcd-expose-metrics$/, needed("etcd's metrics")],
  [/^secrets-encryption$/, needed("Secrets to be encrypted")],
  [/^(config|rootless)$/, needed("k3s to run as root, from /etc/rancher/k3s/config.yaml")],
  [
    /^vpn-auth$/,
    "holds a key in clear text: put it into a file on the host, and use vpn-auth-file",
  ],
  [/ipv6/, "IPv6 is not supported: remove it"],
];

/** Why Bramble refuses a key; undefined if it does not. `role` is unset for `k3s.config`. */
function refusalOf(key: string, value: K3sValue, role?: "server" | "agent"): string | undefined {
  const [, instead] = owned.find(([keys]) => keys.test(key)) ?? [];
  if (instead !== undefined) return instead;
  const known = [...everyNode, ...serversOnly];
  if (!known.includes(key)) {
    // k3s skips a key that it does not know, so a typing error would have no effect.
    const meant = closestName(key, known);
    const isTypo = meant !== undefined && Math.abs(meant.length - key.length) <= 2;
    return isTypo && key.length > 3 ? `is no key of k3s: did you mean \`${meant}\`?` : undefined;
  }
  if (role === "agent" && !isAgentKey(key)) return "is for servers only: move it to k3s.config";
  if (role !== undefined && sameOnServers.includes(key))
    return "must be the same on all servers: move it to k3s.config";
  return Array.isArray(value) && !isListKey(key) ? "takes one value, not a list" : undefined;
}

interface Sections {
  readonly k3s: { readonly config?: K3sKeys | undefined };
  readonly hosts: readonly {
    readonly role: "server" | "agent";
    readonly k3sConfig?: K3sKeys | undefined;
  }[];
}

/** Refuses keys that Bramble owns or that are misplaced, and warns of those that it does not know. */
export function k3sKeyFindings({ k3s, hosts }: Sections): Findings {
  const sections = [
    { at: "k3s.config", keys: k3s.config, role: undefined },
    ...hosts.map(({ k3sConfig: keys, role }, index) => ({
      at: `hosts[${String(index)}].k3sConfig`,
      keys,
      role,
    })),
  ];
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  for (const { at, keys = {}, role } of sections) {
    for (const [written, value] of Object.entries(keys)) {
      const [key, path] = [plainKey(written), `${at}.${written}`];
      const refusal = refusalOf(key, value, role);
      const reach = role === undefined ? " to servers only; for an agent, use its k3sConfig" : "";
      if (refusal !== undefined) problems.push({ path, message: refusal });
      else if (!isAgentKey(key) && !serversOnly.includes(key))
        warnings.push({ path, message: `is not known to Bramble, which passes it on${reach}` });
    }
  }
  return { problems, warnings };
}
