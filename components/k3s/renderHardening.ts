import { stringify } from "yaml";
import { type ChartRow, charts } from "../../catalogue/charts";
import type { K3sConfig } from "../../config/sections/k3s";
import type { HostConfig } from "../../config/schema";
import { argumentName, k3sConfigDirectory, minorOf } from "./installation";

const chartRows: readonly ChartRow[] = Object.values(charts);

/** Namespaces that Bramble always exempts. */
export const podSecurityExemptions = [
  {
    namespace: "kube-system",
    reason: "kube-vip and k3s's own pods use the host's network and paths",
  },
  ...chartRows
    .filter(({ podSecurity }) => podSecurity === "privileged")
    .map(({ chart, namespace }) => ({
      namespace,
      reason: `${chart} works on the hosts themselves`,
    })),
];

/**
 * The first Kubernetes 1.x minor version with Pod Security admission, and the first with its v1
 * configuration.
 * @see https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-admission-controller/
 */
const podSecuritySince = 23;

const podSecurityV1Since = 25;

/** The Pod Security part of the admission configuration; empty for releases without it. */
function podSecurityPlugin(minor: number, settings: K3sConfig["podSecurity"]) {
  if (minor < podSecuritySince) return [];
  const { enforce, audit, warn, exemptNamespaces } = settings;
  const version = minor >= podSecurityV1Since ? "v1" : "v1beta1";
  const own = podSecurityExemptions.map(({ namespace }) => namespace);
  return [
    {
      name: "PodSecurity",
      configuration: {
        apiVersion: `pod-security.admission.config.k8s.io/${version}`,
        kind: "PodSecurityConfiguration",
        defaults: {
          enforce,
          "enforce-version": "latest",
          audit,
          "audit-version": "latest",
          warn,
          "warn-version": "latest",
        },
        exemptions: {
          usernames: [],
          runtimeClasses: [],
          namespaces: [...new Set([...own, ...exemptNamespaces])],
        },
      },
    },
  ];
}

/**
 * Limits the events per second in each namespace, so that a pod that fails in a loop does not wear
 * out the SD card under etcd. Only events above the limit are dropped.
 */
const eventRateLimit = {
  name: "EventRateLimit",
  configuration: {
    apiVersion: "eventratelimit.admission.k8s.io/v1alpha1",
    kind: "Configuration",
    limits: [{ type: "Namespace", qps: 50, burst: 200, cacheSize: 2000 }],
  },
} as const;

const asYaml = (file: object) => stringify(file, { aliasDuplicateObjects: false, lineWidth: 0 });

/**
 * Renders the API server's admission configuration: cluster-wide Pod Security defaults with
 * exemptions, and the event rate limit.
 *
 * @param minor Kubernetes 1.x minor version that reads it.
 * @see https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/
 */
export function renderAdmission(minor: number, settings: K3sConfig["podSecurity"]): string {
  return asYaml({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AdmissionConfiguration",
    plugins: [...podSecurityPlugin(minor, settings), eventRateLimit],
  });
}

/** One rule of the audit policy. The first rule that matches a request applies. */
interface AuditRule {
  /** How much of a request is logged. */
  readonly level: "None" | "Metadata" | "Request" | "RequestResponse";
  readonly users?: readonly string[];
  readonly userGroups?: readonly string[];
  readonly verbs?: readonly string[];
  readonly resources?: readonly {
    readonly group: string;
    readonly resources: readonly string[];
  }[];
  readonly nonResourceURLs?: readonly string[];
}

const reads = ["get", "list", "watch"] as const;

const core = "";

/** Users of the control plane. Their reads are most of the requests in an idle cluster. */
const controlPlaneUsers = [
  "system:apiserver",
  "system:kube-controller-manager",
  "system:kube-scheduler",
  "system:kube-proxy",
  "system:k3s-controller",
  "system:k3s-supervisor",
  "k3s-cloud-controller-manager",
] as const;

/** Groups of nodes and controllers. */
const controlPlaneGroups = ["system:nodes", "system:serviceaccounts:kube-system"] as const;

/**
 * The rules in order. Rules for resources that hold secrets come first, so that no later rule can
 * log their content or drop the record of who read them.
 */
export const auditRules: readonly AuditRule[] = [
  {
    level: "Metadata",
    resources: [
      { group: core, resources: ["secrets", "configmaps", "serviceaccounts/token"] },
      { group: "authentication.k8s.io", resources: ["tokenreviews"] },
    ],
  },
  {
    level: "None",
    verbs: ["get"],
    nonResourceURLs: [
      ...["/healthz*", "/livez*", "/readyz*", "/version", "/metrics"],
      ...["/openapi*", "/api", "/api/*", "/apis", "/apis/*"],
    ],
  },
  // Every component renews its leases every few seconds.
  { level: "None", resources: [{ group: "coordination.k8s.io", resources: ["leases"] }] },
  {
    level: "None",
    resources: [
      { group: core, resources: ["events"] },
      { group: "events.k8s.io", resources: ["events"] },
    ],
  },
  { level: "None", verbs: reads, users: controlPlaneUsers },
  { level: "None", verbs: reads, userGroups: controlPlaneGroups },
  {
    level: "None",
    userGroups: ["system:nodes"],
    verbs: ["update", "patch"],
    resources: [{ group: core, resources: ["nodes/status", "pods/status"] }],
  },
  // On its first start, the API server writes its default roles: half a megabyte without useful
  // information.
  { level: "Metadata", users: ["system:apiserver"] },
  // Changes to RBAC and admission webhooks are logged with request and response.
  {
    level: "RequestResponse",
    verbs: ["create", "update", "patch", "delete", "deletecollection"],
    resources: [
      {
        group: "rbac.authorization.k8s.io",
        resources: ["roles", "rolebindings", "clusterroles", "clusterrolebindings"],
      },
      {
        group: "admissionregistration.k8s.io",
        resources: ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"],
      },
    ],
  },
  { level: "Metadata" },
];

/**
 * Renders the API server's audit policy. It logs who did what and when for every relevant request,
 * but never the content of requests that could contain a secret.
 *
 * @see https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/
 */
export function renderAuditPolicy(): string {
  return asYaml({
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    // Log each request once, when it is complete.
    omitStages: ["RequestReceived"],
    rules: auditRules,
  });
}

export type HardeningSettings = Pick<HostConfig, "role"> &
  Pick<K3sConfig, "audit" | "podSecurity"> & { readonly version: string };

/** Path of the API server's audit log. Only root can read the directory. */
export const auditLogPath = "/var/lib/rancher/k3s/server/logs/audit.log";

const auditPolicyFile = "audit-policy.yaml";

const admissionFile = "admission.yaml";

/**
 * TLS 1.2 cipher suites with forward secrecy and authenticated encryption. All suites of TLS 1.3
 * have both.
 */
const strongCipherSuites = ["AES_256_GCM_SHA384", "AES_128_GCM_SHA256", "CHACHA20_POLY1305"]
  .flatMap((cipher) => [`ECDHE_ECDSA_WITH_${cipher}`, `ECDHE_RSA_WITH_${cipher}`])
  .map((suite) => `TLS_${suite}`);

/**
 * Arguments that the CIS Kubernetes Benchmark requires in addition to the defaults of k3s.
 *
 * Left out are settings that k3s already makes (`anonymous-auth=false`, `profiling=false`,
 * encryption of Secrets), upstream defaults (`request-timeout`, `service-account-lookup`,
 * `event-qps`), and AlwaysPullImages, which would keep pods from starting without an Internet
 * connection.
 *
 * @see https://docs.k3s.io/security/hardening-guide
 */
function hardeningTable({ version, audit }: HardeningSettings) {
  return {
    "kube-apiserver": {
      "enable-admission-plugins": "NodeRestriction,EventRateLimit",
      "admission-control-config-file": `${k3sConfigDirectory}/${admissionFile}`,
      ...(audit.enabled && {
        "audit-policy-file": `${k3sConfigDirectory}/${auditPolicyFile}`,
        "audit-log-path": auditLogPath,
        "audit-log-maxage": audit.maxAgeDays,
        "audit-log-maxbackup": audit.maxBackups,
        "audit-log-maxsize": audit.maxSizeMegabytes,
      }),
      ...(minorOf(version) >= 29 && { "service-account-extend-token-expiration": false }),
    },
    "kube-controller-manager": { "terminated-pod-gc-threshold": 100 },
    kubelet: {
      "streaming-connection-idle-timeout": "5m",
      "tls-cipher-suites": strongCipherSuites.join(","),
      "pod-max-pids": 4096,
    },
  };
}

/**
 * Arguments of a component as `name=value`: the hardening arguments, then the user's. A user
 * argument overrides a hardening argument of the same name.
 */
export function hardenedArguments(
  component: keyof ReturnType<typeof hardeningTable>,
  settings: HardeningSettings,
  userArguments: readonly string[] = [],
): string[] {
  const named = new Set(userArguments.map(argumentName));
  const own = Object.entries(hardeningTable(settings)[component])
    .filter(([name]) => !named.has(name))
    .map(([name, value]) => `${name}=${String(value)}`);
  return [...own, ...userArguments];
}

/** Files that the server arguments refer to, by name in the k3s configuration directory. */
export function hardeningFiles(settings: HardeningSettings): Readonly<Record<string, string>> {
  if (settings.role !== "server") return {};
  return {
    [admissionFile]: renderAdmission(minorOf(settings.version), settings.podSecurity),
    ...(settings.audit.enabled ? { [auditPolicyFile]: renderAuditPolicy() } : {}),
  };
}
