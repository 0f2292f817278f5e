import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { patched } from "../../components/app/patch";
import type { AppSpec } from "../../components/app/spec";
import type { Sections } from "./program";

/** A stack whose apps have rights of each kind. */
export const rightsStack = parse(
  readFileSync(join(__dirname, "..", "config", "valid", "app-rights.yaml"), "utf8"),
) as Sections;

const container = (name: string) => ({
  name,
  image: "example.org/app:1",
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
});

const strict = {
  securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  initContainers: [{ ...container("side"), restartPolicy: "Always" }],
  containers: [container("app")],
};

/** The `spec` of a pod that `restricted` admits, with changes. */
export const podWith = (...patches: readonly object[]): object =>
  patches.reduce((pod, patch) => patched({ name: "app", patch } as AppSpec, pod), strict);

const ofContainers = (fields: object) => [
  { containers: [{ name: "app", ...fields }] },
  { initContainers: [{ name: "side", ...fields }] },
];

const secure = (securityContext: object) => ofContainers({ securityContext });
const anywhere = (securityContext: object) => [{ securityContext }, ...secure(securityContext)];
const adding = (...add: string[]) => secure({ capabilities: { add } });
const sysctl = (name: string) => ({ securityContext: { sysctls: [{ name, value: "1" }] } });
const volume = (source: object) => ({ volumes: [{ name: "data", ...source }] });

/** Changes to a pod, by the strictest level that admits each. */
export const changesBy = {
  restricted: [
    {},
    { hostPID: false, hostNetwork: false },
    ...adding("NET_BIND_SERVICE"),
    ...secure({ privileged: false, procMount: "Default" }),
    ...anywhere({ seLinuxOptions: { type: "container_engine_t", level: "s0" } }),
    ...anywhere({ appArmorProfile: { type: "Localhost", localhostProfile: "own" } }),
    ...ofContainers({ ports: [{ containerPort: 80, hostPort: 0 }] }),
    ...["net.ipv4.tcp_rmem", "kernel.shm_rmid_forced"].map(sysctl),
    volume({ emptyDir: {} }),
  ],
  baseline: [
    ...anywhere({ runAsNonRoot: false }),
    ...anywhere({ runAsUser: 0 }),
    { securityContext: { runAsNonRoot: null } },
    { securityContext: { seccompProfile: null } },
    ...secure({ allowPrivilegeEscalation: null }),
    ...secure({ capabilities: { drop: ["NET_RAW"] } }),
    ...adding("AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD"),
    ...adding("SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"),
    volume({ nfs: { server: "nas.example", path: "/export" } }),
  ],
  privileged: [
    ...["hostNetwork", "hostPID", "hostIPC"].map((field) => ({ [field]: true })),
    ...secure({ privileged: true, allowPrivilegeEscalation: true }),
    ...["NET_RAW", "NET_ADMIN", "ALL", "chown"].flatMap((name) => adding("CHOWN", name)),
    ...ofContainers({ ports: [{ containerPort: 81 }, { containerPort: 80, hostPort: 80 }] }),
    volume({ hostPath: { path: '/srv/"a" \\ é' } }),
    sysctl("net.ipv4.ip_forward"),
    ...anywhere({ seccompProfile: { type: "Unconfined" } }),
    ...anywhere({ appArmorProfile: { type: "Unconfined" } }),
    ...["type", "user", "role"].flatMap((key) => anywhere({ seLinuxOptions: { [key]: "spc_t" } })),
    ...["httpGet", "tcpSocket"].flatMap((kind) => {
      const check = { [kind]: { host: "other.example", port: 80 } };
      return [
        ...["startupProbe", "livenessProbe", "readinessProbe"].map((key) => ({ [key]: check })),
        ...["postStart", "preStop"].map((key) => ({ lifecycle: { [key]: check } })),
      ].flatMap(ofContainers);
    }),
    ...secure({ procMount: "Unmasked" }).map((one) => ({ ...one, hostUsers: false })),
    { hostNetwork: true, securityContext: { windowsOptions: { hostProcess: true } } },
  ],
};
