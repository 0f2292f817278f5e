import { createHash } from "node:crypto";
import { stringify } from "yaml";
import type { K3sConfig } from "../../config/sections/k3s";
import {
  isAgentKey,
  isListKey,
  type K3sKeys,
  type K3sValue,
  plainKey,
} from "../../config/sections/k3sKeys";
import type { HostConfig } from "../../config/schema";
import { argumentName, k3sConfigDirectory, minorOf } from "./installation";
import { hardenedArguments } from "./renderHardening";

export type NodeMarks = Pick<HostConfig, "name" | "labels" | "taints">;

/**
 * Prefixes of the reserved Kubernetes labels that a kubelet may set on itself. With any other
 * reserved label it does not start; an administrator can set those.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction
 */
const allowedToKubelet = ["kubelet.kubernetes.io", "node.kubernetes.io", "topology.kubernetes.io"];

function kubeletMaySet(key: string): boolean {
  const [, prefix] = /^(.*)\//.exec(key) ?? [];
  if (prefix === undefined || !/(^|\.)(kubernetes|k8s)\.io$/.test(prefix)) return true;
  return allowedToKubelet.some((own) => prefix === own || prefix.endsWith(`.${own}`));
}

const labelTexts = ({ labels }: NodeMarks) => Object.entries(labels).map(([k, v]) => `${k}=${v}`);

const taintTexts = ({ taints }: NodeMarks) =>
  taints.map(({ key, value, effect }) => `${key}=${value}:${effect}`);

/**
 * All of k3s exits when one of these components cannot renew its lease, by default after 10 s. More
 * than 30 s would only delay a failover, because k3s's own controllers give up then.
 */
function longerLeases(settings: K3sNodeSettings): K3sKeys {
  const keys = k3sKeysOf(settings);
  const times = ["leader-elect-lease-duration=35s", "leader-elect-renew-deadline=30s"];
  // A mix with the user's times could have a deadline beyond the lease, and k3s would not start.
  const isSetByUser = (key: string) =>
    [keys[key] ?? []]
      .flat()
      .some((argument) => /^(leader-elect|config$)/.test(argumentName(String(argument))));
  return Object.fromEntries(
    ["kube-controller-manager-arg", "kube-scheduler-arg", "kube-cloud-controller-manager-arg"]
      .filter((key) => !isSetByUser(key))
      .map((key) => [`${key}+`, [...times]]),
  );
}

/**
 * Renders the part of the k3s configuration that is only used when a node registers, because taints
 * must be in place before the first pod is scheduled. A running k3s does not depend on it, so
 * changes cause no restart; k3s-labels.sh applies them.
 *
 * @param settings adds a server's leases, which count from the next start of k3s. In config.yaml
 * they would drain every server of an existing cluster.
 */
export function renderRegistration(node: NodeMarks, settings?: K3sNodeSettings): string {
  const labels = labelTexts(node).filter((label) => kubeletMaySet(label.replace(/=.*/, "")));
  const taints = taintTexts(node);
  return stringify({
    ...(labels.length === 0 ? {} : { "node-label": labels }),
    ...(taints.length === 0 ? {} : { "node-taint": taints }),
    ...(settings?.role === "server" && longerLeases(settings)),
  });
}

/** Renders the input of k3s-labels.sh: one node per line, `name|labels|taints`. */
export function renderNodeMarks(nodes: readonly NodeMarks[]): string {
  return nodes
    .map((node) => [node.name, labelTexts(node).join(" "), taintTexts(node).join(" ")].join("|"))
    .join("\n");
}

/** Input of a node's k3s configuration: its entry in `hosts` and the settings of k3s. */
export type K3sNodeSettings = NodeMarks &
  Pick<HostConfig, "address" | "role" | "sshAddress" | "k3sConfig"> & {
    readonly version: string;
  } & Pick<
    K3sConfig,
    | "config"
    | "virtualIp"
    | "tlsSans"
    | "kubeletArgs"
    | "protectKernelDefaults"
    | "embeddedRegistry"
    | "flannelBackend"
    | "clusterCidr"
    | "serviceCidr"
    | "snapshots"
    | "audit"
    | "podSecurity"
  >;

function common(settings: K3sNodeSettings): K3sKeys {
  return {
    "node-name": settings.name,
    "node-ip": settings.address,
    "kubelet-arg": hardenedArguments("kubelet", settings, settings.kubeletArgs),
    "protect-kernel-defaults": settings.protectKernelDefaults,
  };
}

/**
 * Pods leave a lost node after 30 s instead of 5 min. That includes CoreDNS, without which apps do
 * not find each other.
 */
const quickEviction = ["not-ready", "unreachable"].map(
  (state) => `default-${state}-toleration-seconds=30`,
);

function serverOnly(settings: K3sNodeSettings): K3sKeys {
  const { virtualIp, tlsSans, sshAddress } = settings;
  const sans = [virtualIp, ...tlsSans, sshAddress?.split(":")[0]].filter(
    (san) => san !== undefined,
  );
  const minor = minorOf(settings.version);
  return {
    "token-file": `${k3sConfigDirectory}/server-token`,
    "agent-token-file": `${k3sConfigDirectory}/agent-token`,
    "tls-san": [...new Set(sans)],
    // MetalLB and the platform's Traefik replace the first two. The third would take over the Gateway
    // CRDs that a user has installed, and overwrite them with its own version.
    disable: ["servicelb", "traefik", ...(minor >= 37 ? ["gateway-api-crd"] : [])],
    "flannel-backend": settings.flannelBackend,
    "cluster-cidr": settings.clusterCidr,
    "service-cidr": settings.serviceCidr,
    "write-kubeconfig-mode": "0600",
    "secrets-encryption": true,
    "kube-apiserver-arg": [...hardenedArguments("kube-apiserver", settings), ...quickEviction],
    "kube-controller-manager-arg": hardenedArguments("kube-controller-manager", settings),
    "etcd-expose-metrics": true,
    "etcd-snapshot-schedule-cron": settings.snapshots.schedule,
    "etcd-snapshot-retention": settings.snapshots.retention,
    ...(minor >= 23 && { "etcd-snapshot-compress": true }),
    ...(minor >= 29 && settings.embeddedRegistry && { "embedded-registry": true }),
  };
}

/**
 * A later argument replaces an earlier one of the same name. Lists of admission plugins are merged
 * instead.
 */
function withArguments(earlier: readonly string[], later: readonly string[]): string[] {
  const plugins = "enable-admission-plugins";
  const pluginArguments = [...earlier, ...later].filter(
    (argument) => argumentName(argument) === plugins,
  );
  const names = new Set(
    pluginArguments.flatMap((argument) => argument.replace(/^[^=]*=/, "").split(",")),
  );
  return [
    ...earlier.filter(
      (argument) => !later.some((other) => argumentName(other) === argumentName(argument)),
    ),
    ...later.map((argument) =>
      argumentName(argument) === plugins ? `${plugins}=${[...names].join()}` : argument,
    ),
  ];
}

/** Merges the user's keys over `base`. Lists are appended instead of replaced. */
function withKeys(base: K3sKeys, added: K3sKeys): K3sKeys {
  const merged = new Map(Object.entries(base));
  for (const [written, value] of Object.entries(added)) {
    const key = plainKey(written);
    const listOf = (given: K3sValue = []) => [given].flat().map(String);
    const [earlier, later] = [listOf(merged.get(key)), listOf(value)];
    if (key.endsWith("-arg")) merged.set(key, withArguments(earlier, later));
    else if (isListKey(key) || Array.isArray(value))
      merged.set(key, [...new Set([...earlier, ...later])]);
    else merged.set(key, value);
  }
  return Object.fromEntries(merged);
}

/**
 * The keys of a node's config.yaml: Bramble's own, then `k3s.config`, then the host's `k3sConfig`.
 */
export function k3sKeysOf(settings: K3sNodeSettings): K3sKeys {
  const { role, config = {}, k3sConfig = {} } = settings;
  const agentOnly = { "token-file": `${k3sConfigDirectory}/agent-token` };
  const own = { ...common(settings), ...(role === "server" ? serverOnly(settings) : agentOnly) };
  const shared = Object.entries(config).filter(
    ([key]) => role === "server" || isAgentKey(plainKey(key)),
  );
  const merged = [Object.fromEntries(shared), k3sConfig].reduce(withKeys, own);
  return Object.fromEntries(
    Object.entries(merged).filter(([, value]) => [value].flat().length > 0),
  );
}

const keysFromServer = [
  "disable-kube-proxy",
  "egress-selector-mode",
  "flannel-external-ip",
  "supervisor-metrics",
  "system-default-registry",
];

/**
 * Renders /etc/rancher/k3s/config.yaml. It contains no secrets, so that a preview can show every
 * change; tokens are in separate files.
 *
 * Labels and taints are not included, because changing them needs no restart (see
 * `renderRegistration`).
 *
 * Keys that the release does not support would keep k3s from starting, so they are left out.
 *
 * @see https://docs.k3s.io/cli/server
 * @see https://docs.k3s.io/cli/agent
 */
export function renderK3sConfig(settings: K3sNodeSettings): string {
  const { role, flannelBackend, config = {} } = settings;
  // Agents read these settings from a server when they start. As comments in an agent's file, they
  // make the agent restart when they change.
  const fromServer = [
    ...(flannelBackend === "vxlan" ? [] : [`flannel-backend: ${flannelBackend}`]),
    ...keysFromServer.flatMap((key) =>
      key in config ? `${key}: ${JSON.stringify(config[key])}` : [],
    ),
  ];
  const notes = role === "agent" ? fromServer.map((line) => `# ${line}\n`).join("") : "";
  // k3s reads YAML 1.1, in which an unquoted `on` or `no` is a boolean.
  return notes + stringify(k3sKeysOf(settings), { compat: "yaml-1.1" });
}

/** A short digest of texts, which must not be secret. */
export function revisionOf(...texts: readonly string[]): string {
  const hash = createHash("sha256");
  for (const text of texts) hash.update(text).update("\0");
  return hash.digest("hex").slice(0, 12);
}
