import { stringify } from "yaml";
import { kubeVip } from "../../catalogue/k3s";
import { resources } from "../shared/resources";

interface KubeVipSettings {
  /** Virtual IP of the Kubernetes API. */
  readonly address: string;
  /** Interface to announce it on. Default: the interface of the default route. */
  readonly networkInterface?: string;
}

const name = "kube-vip";
const namespace = "kube-system";
const labels = {
  "app.kubernetes.io/name": name,
  "app.kubernetes.io/component": "virtual-address",
  "app.kubernetes.io/part-of": "k3s",
  "app.kubernetes.io/version": kubeVip.tag,
  "app.kubernetes.io/managed-by": "bramble",
};

const metadata = { name, namespace, labels };

/** Leader election for the control plane only. MetalLB handles LoadBalancer Services. */
function environment({ address, networkInterface }: KubeVipSettings) {
  return Object.entries({
    vip_arp: "true",
    port: "6443",
    address,
    vip_subnet: "32",
    vip_interface: networkInterface,
    cp_enable: "true",
    cp_namespace: namespace,
    svc_enable: "false",
    vip_leaderelection: "true",
    vip_leasename: "plndr-cp-lock",
    // Another server takes over after the lease and at most two retries. Jitter makes a retry up to
    // 2.2 times as long.
    vip_leaseduration: "10",
    vip_renewdeadline: "7",
    vip_retryperiod: "1",
    // The pod keeps running when k3s stops. Through the `kubernetes` Service, it would renew its
    // lease at other servers and keep the address. https://github.com/kube-vip/kube-vip/issues/1786
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: "6443",
    prometheus_server: ":2112",
  })
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ({ name: key, value }));
}

function accessObjects() {
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "Role",
      metadata,
      rules: [
        {
          apiGroups: ["coordination.k8s.io"],
          resources: ["leases"],
          verbs: ["get", "list", "watch", "create", "update", "patch"],
        },
      ],
    },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "RoleBinding",
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name },
      subjects: [{ kind: "ServiceAccount", name, namespace }],
    },
  ];
}

function daemonSet(settings: KubeVipSettings) {
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata,
    spec: {
      selector: { matchLabels: { "app.kubernetes.io/name": name } },
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: name,
          hostNetwork: true,
          securityContext: { seccompProfile: { type: "RuntimeDefault" } },
          priorityClassName: "system-node-critical",
          nodeSelector: { "node-role.kubernetes.io/control-plane": "true" },
          tolerations: [
            { effect: "NoSchedule", operator: "Exists" },
            { effect: "NoExecute", operator: "Exists" },
          ],
          containers: [
            {
              name,
              image: `${kubeVip.repository}:${kubeVip.tag}`,
              imagePullPolicy: "IfNotPresent",
              args: ["manager"],
              env: environment(settings),
              resources: resources("10m", "32Mi", "96Mi"),
              securityContext: {
                allowPrivilegeEscalation: false,
                capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW"] },
              },
              readinessProbe: { httpGet: { path: "/metrics", port: 2112 }, periodSeconds: 10 },
              livenessProbe: {
                httpGet: { path: "/metrics", port: 2112 },
                initialDelaySeconds: 30,
                periodSeconds: 20,
                failureThreshold: 6,
              },
            },
          ],
        },
      },
    },
  };
}

/**
 * Renders kube-vip as a k3s auto-deploy manifest: RBAC rules and a DaemonSet on the servers.
 *
 * @see https://kube-vip.io/docs/usage/k3s/
 */
export function renderKubeVip(settings: KubeVipSettings): string {
  return [...accessObjects(), daemonSet(settings)]
    .map((object) => stringify(object, { aliasDuplicateObjects: false }))
    .join("---\n");
}
