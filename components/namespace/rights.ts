import type { PodSecurityLevel } from "../../catalogue/charts";

/** Fields of a pod or of its containers that the `baseline` level limits. `[]` stands for a list. */
export interface Limit {
  readonly pod?: readonly string[];
  readonly container?: readonly string[];
  /** Values that every pod may set. */
  readonly allowed: readonly string[];
  /** A field of the pod that, if true, already includes this right. */
  readonly unless?: string;
}

const onPodAndContainer = (field: string) => ({
  pod: [`securityContext.${field}`],
  container: [`securityContext.${field}`],
});

const handlers = ["startupProbe", "livenessProbe", "readinessProbe"].concat(
  "lifecycle.postStart",
  "lifecycle.preStop",
);

/**
 * The checks of `baseline`, as of Kubernetes 1.34. AppArmor's annotations need no check: the API
 * server copies them into the field.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#baseline
 */
export const limits = {
  privileged: { container: ["securityContext.privileged"], allowed: ["false"] },
  capability: {
    container: ["securityContext.capabilities.add[]"],
    allowed: [
      ...["AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD"],
      ...["NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"],
    ],
  },
  hostNetwork: { pod: ["hostNetwork"], allowed: ["false"] },
  hostPID: { pod: ["hostPID"], allowed: ["false"] },
  hostIPC: { pod: ["hostIPC"], allowed: ["false"] },
  hostPort: { container: ["ports[].hostPort"], allowed: ["0"], unless: "hostNetwork" },
  hostPath: { pod: ["volumes[].hostPath.path"], allowed: [] },
  probeHost: {
    container: handlers.flatMap((handler) => [
      `${handler}.httpGet.host`,
      `${handler}.tcpSocket.host`,
    ]),
    allowed: [""],
  },
  sysctl: {
    pod: ["securityContext.sysctls[].name"],
    allowed: [
      "kernel.shm_rmid_forced",
      ...[
        ...["ip_local_port_range", "ip_local_reserved_ports", "ip_unprivileged_port_start"],
        ...["ping_group_range", "tcp_fin_timeout", "tcp_keepalive_intvl", "tcp_keepalive_probes"],
        ...["tcp_keepalive_time", "tcp_rmem", "tcp_syncookies", "tcp_wmem"],
      ].map((name) => `net.ipv4.${name}`),
    ],
  },
  procMount: { container: ["securityContext.procMount"], allowed: ["Default"] },
  seccompProfile: {
    ...onPodAndContainer("seccompProfile.type"),
    allowed: ["RuntimeDefault", "Localhost"],
  },
  appArmorProfile: {
    ...onPodAndContainer("appArmorProfile.type"),
    allowed: ["RuntimeDefault", "Localhost"],
  },
  seLinuxType: {
    ...onPodAndContainer("seLinuxOptions.type"),
    allowed: ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"],
  },
  seLinuxUser: { ...onPodAndContainer("seLinuxOptions.user"), allowed: [""] },
  seLinuxRole: { ...onPodAndContainer("seLinuxOptions.role"), allowed: [""] },
  hostProcess: { ...onPodAndContainer("windowsOptions.hostProcess"), allowed: ["false"] },
} satisfies Record<string, Limit>;

export const limitEntries = Object.entries(limits) as [keyof typeof limits, Limit][];

/** Something that a pod asks for and `baseline` forbids. */
export interface Right {
  readonly name: keyof typeof limits | "writableHostPath";
  readonly value: string;
  /** The container that asks for the right. Unset: the whole pod does. */
  readonly container?: string | undefined;
}

/** The values at a path. They are `unknown` because a user's patch may put anything there. */
export function valuesAt(from: unknown, path: string): unknown[] {
  return path.split(".").reduce(
    (found, step) =>
      found.flatMap((parent) => {
        const value = (parent as Record<string, unknown> | undefined)?.[step.replace("[]", "")];
        return [value].flat().filter((item) => item !== undefined && item !== null);
      }),
    [from],
  );
}

/** The values at a path, converted like CEL's `string()` does. */
export const textsAt = (from: unknown, path: string): string[] => valuesAt(from, path).map(String);

export const containerLists = ["initContainers", "containers", "ephemeralContainers"];

export const containersIn = (pod: unknown): unknown[] =>
  containerLists.flatMap((list) => valuesAt(pod, list));

/** Whether a field has this value. */
export const isSet = (from: unknown, path: string, value = "true"): boolean =>
  textsAt(from, path).includes(value);

/** Whether a container of the pod may write to one of its volumes. */
export const isWritten = (pod: unknown, volume: unknown): boolean =>
  containersIn(pod)
    .flatMap((container) => valuesAt(container, "volumeMounts"))
    .some((mount) => isSet(mount, "name", textsAt(volume, "name")[0]) && !isSet(mount, "readOnly"));

/** The rights that the `spec` of a pod asks for. */
export function rightsOf(pod: unknown): Right[] {
  const limited = limitEntries.flatMap(([name, limit]) => {
    if (limit.unless !== undefined && isSet(pod, limit.unless)) return [];
    const found = (from: unknown, paths: readonly string[] = [], container?: string) =>
      paths
        .flatMap((path) => textsAt(from, path))
        .filter((value) => !limit.allowed.includes(value))
        .map((value) => ({ name, value, container }));
    return [
      ...found(pod, limit.pod),
      ...containersIn(pod).flatMap((container) =>
        found(container, limit.container, textsAt(container, "name")[0]),
      ),
    ];
  });
  const written = valuesAt(pod, "volumes")
    .filter((volume) => isWritten(pod, volume))
    .flatMap((volume) => textsAt(volume, "hostPath.path"));
  return [...limited, ...written.map((value) => ({ name: "writableHostPath" as const, value }))];
}

/** A field of a container's security context, or else of its pod's. */
const inherited = (pod: unknown, container: unknown, field: string): string | undefined =>
  [container, pod].flatMap((owner) => textsAt(owner, `securityContext.${field}`))[0];

export const mayBeRoot = (pod: unknown, container: unknown): boolean =>
  inherited(pod, container, "runAsNonRoot") !== "true" ||
  inherited(pod, container, "runAsUser") === "0";

const restrictedVolumes = ["configMap", "csi", "downwardAPI", "emptyDir", "ephemeral"].concat(
  "persistentVolumeClaim",
  "projected",
  "secret",
);

/** @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted */
function isRestricted(pod: unknown): boolean {
  return (
    valuesAt(pod, "volumes").every((volume) =>
      restrictedVolumes.some((type) => valuesAt(volume, type).length > 0),
    ) &&
    !isSet(pod, "securityContext.runAsNonRoot", "false") &&
    !isSet(pod, "securityContext.runAsUser", "0") &&
    containersIn(pod).every(
      (container) =>
        !mayBeRoot(pod, container) &&
        inherited(pod, container, "seccompProfile.type") !== undefined &&
        isSet(container, "securityContext.allowPrivilegeEscalation", "false") &&
        isSet(container, "securityContext.capabilities.drop", "ALL") &&
        textsAt(container, "securityContext.capabilities.add").every(
          (add) => add === "NET_BIND_SERVICE",
        ),
    )
  );
}

/** The strictest Pod Security level that admits all pods, given the `spec` of each. */
export function levelOf(pods: readonly unknown[]): PodSecurityLevel {
  if (pods.some((pod) => rightsOf(pod).length > 0)) return "privileged";
  return pods.every(isRestricted) ? "restricted" : "baseline";
}
