import { createHash } from "node:crypto";
import { stringify } from "yaml";
import type { K3sConfig } from "../../config/k3s";
import type { HostConfig } from "../../config/schema";
import { k3sConfigDirectory, minorOf } from "./installation";
import { hardenedArguments } from "./renderHardening";

/** A node's name, labels and taints. */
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
 * Renders the part of the k3s configuration that is only used when a node registers, because taints
 * must be in place before the first pod is scheduled. A running k3s does not depend on it, so
 * changes cause no restart; k3s-labels.sh applies them.
 */
export function renderRegistration(node: NodeMarks): string {
  const labels = labelTexts(node).filter((label) => kubeletMaySet(label.replace(/=.*/, "")));
  const taints = taintTexts(node);
  return stringify({
    ...(labels.length === 0 ? {} : { "node-label": labels }),
    ...(taints.length === 0 ? {} : { "node-taint": taints }),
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
  Pick<HostConfig, "address" | "role"> &
  Pick<
    K3sConfig,
    | "version"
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

type Value = string | number | boolean | readonly string[];

/**
 * One key of config.yaml: its value, and the first Kubernetes 1.x minor version that supports it.
 */
interface Setting {
  readonly key: string;
  readonly value: Value | undefined;
  readonly since?: number;
}

function common(settings: K3sNodeSettings): Setting[] {
  return [
    { key: "node-name", value: settings.name },
    { key: "node-ip", value: settings.address },
    { key: "kubelet-arg", value: hardenedArguments("kubelet", settings, settings.kubeletArgs) },
    { key: "protect-kernel-defaults", value: settings.protectKernelDefaults },
  ];
}

/**
 * Pods leave a lost node after 30 s instead of 5 min. The cluster's name server is such a pod: while
 * it is gone, apps do not find each other.
 */
const quickEviction = ["not-ready", "unreachable"].map(
  (state) => `default-${state}-toleration-seconds=30`,
);

function serverOnly(settings: K3sNodeSettings): Setting[] {
  const sans = [settings.virtualIp, ...settings.tlsSans].filter((san) => san !== undefined);
  return [
    { key: "token-file", value: `${k3sConfigDirectory}/server-token` },
    { key: "agent-token-file", value: `${k3sConfigDirectory}/agent-token` },
    { key: "tls-san", value: [...new Set(sans)] },
    // Replaced by MetalLB and the platform's Traefik.
    { key: "disable", value: ["servicelb", "traefik"] },
    { key: "flannel-backend", value: settings.flannelBackend },
    { key: "cluster-cidr", value: settings.clusterCidr },
    { key: "service-cidr", value: settings.serviceCidr },
    { key: "write-kubeconfig-mode", value: "0600" },
    { key: "secrets-encryption", value: true },
    {
      key: "kube-apiserver-arg",
      value: [...hardenedArguments("kube-apiserver", settings), ...quickEviction],
    },
    {
      key: "kube-controller-manager-arg",
      value: hardenedArguments("kube-controller-manager", settings),
    },
    { key: "etcd-expose-metrics", value: true },
    { key: "etcd-snapshot-schedule-cron", value: settings.snapshots.schedule },
    { key: "etcd-snapshot-retention", value: settings.snapshots.retention },
    { key: "etcd-snapshot-compress", value: true, since: 23 },
    { key: "embedded-registry", value: settings.embeddedRegistry || undefined, since: 29 },
  ];
}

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
  const minor = minorOf(settings.version);
  const roleOnly =
    settings.role === "server"
      ? serverOnly(settings)
      : [{ key: "token-file", value: `${k3sConfigDirectory}/agent-token` }];
  const entries = [...common(settings), ...roleOnly].filter(
    ({ value, since = 0 }: Setting) =>
      value !== undefined && minor >= since && !(Array.isArray(value) && value.length === 0),
  );
  // Agents ask a server for the backend when they start, so they have to restart for another one.
  const backend =
    settings.role === "agent" && settings.flannelBackend !== "vxlan"
      ? `# flannel-backend: ${settings.flannelBackend}\n`
      : "";
  return backend + stringify(Object.fromEntries(entries.map(({ key, value }) => [key, value])));
}

/** A short digest of texts, which must not be secret. */
export function revisionOf(...texts: readonly string[]): string {
  const hash = createHash("sha256");
  for (const text of texts) hash.update(text).update("\0");
  return hash.digest("hex").slice(0, 12);
}
