import { manualPage } from "../../../config/problems/manual";

/** Advice by the message of Kubernetes or of the app. The first match counts. */
const fixes: readonly (readonly [says: RegExp, fix: string])[] = [
  [/ outside Pulumi$/, "pulumi up --refresh puts it back"],
  [
    /unsupported system page size/i,
    "the image cannot use the 16 KB pages of a Raspberry Pi 5: add `kernel=kernel8.img` to /boot/firmware/config.txt on its host, and reboot",
  ],
  [/runAsNonRoot|non-numeric user/, "the image starts as root: set `user: root` or a numeric user"],
  [
    /exec format error|no match for platform/,
    "the image is not for this processor: use one for arm64",
  ],
  [/not signed by/, "deploy a signed image, or change who signs it in bramble:k3s.signedImages"],
  [
    /toomanyrequests/,
    "the registry limits downloads: log in there, or wait (up to six hours for Docker Hub)",
  ],
  [
    /failed to authorize|unauthorized|denied: /i,
    "check `image`; a private registry wants the secret registryCredentials",
  ],
  [
    /ImagePull|InvalidImageName/,
    "check name and tag of `image`, and whether hosts reach its registry",
  ],
  [/^Pulling image/, "the download is slow, and goes on: run this again"],
  [/was evicted/, "its host lacks disk space or memory, or was drained: bramble doctor"],
  [/OOMKilled/, "it needs more memory: raise `resources.memory`"],
  [
    /(secret|configmap|persistentvolumeclaim) \S+ not found|find key/,
    "run pulumi up: it creates what is missing",
  ],
  [/exceeded quota/, "raise the namespace's quota in bramble:platform.namespaces.quotas"],
  [/volume node affinity|Node is not ready/, "its host is away or full: bramble cluster status"],
  [/Insufficient (cpu|memory)/, "no host has that much free: lower `resources`, or add a host"],
  [
    /mount\.nfs.*(access denied|No such file)/,
    "the NFS server does not export this folder to the hosts: check the path, and allow the address of every host on the NAS",
  ],
  [/mount\.nfs.*not supported/, "turn on NFS 4.1 on the NAS"],
  [
    /mount\.nfs.*not permitted/,
    "allow the address of every host on the NAS, and ports above 1024 (`insecure`)",
  ],
  [
    /(make subdirectory|applyFSGroup).*read-only file system/,
    "the export is read-only: allow writing on the NAS (`rw`)",
  ],
  [
    /(make subdirectory|applyFSGroup).*(permission denied|not permitted)/,
    "root may not write to the export: set `no_root_squash` on the NAS",
  ],
  [/make subdirectory.*(no space left|quota exceeded)/, "the export is full: make room on the NAS"],
  [
    /^NFS export |mount\.nfs/,
    `check that the NAS is on, and that the hosts reach its port 2049. If it is lost for good, see ${manualPage("runbooks/rebuild.md#the-nas-is-dead")}`,
  ],
  [
    /storageclass\S* \S+ not found|unbound/,
    "the cluster lacks this storage class: see bramble:storage",
  ],
  [
    /hostPath type check failed: \/var\/lib\/bramble\/folders\//,
    `the host in \`node\` lacks this folder, or its disk is not mounted: see ${manualPage("components/storage.md#if-a-disk-is-missing")}`,
  ],
  [
    /hostPath type check failed/,
    "the host in `node` lacks this folder or device: correct the path, or create or plug it in",
  ],
  [/create pod sandbox/, "the pod network of its host does not work: bramble doctor"],
  [/MountVolume|Unable to attach/, "the storage does not answer: bramble doctor"],
  [/executable file not found/, "the image lacks the program in `command`"],
  [/permission denied|EACCES|EPERM/i, "set `user` to the one that the image expects"],
  [/probe failed.*statuscode/, "set `health` to a path that answers 2xx"],
  [/probe failed/, "nothing answers at `port`: compare it with what the app says"],
];

/** These count only in the first message, because an app's log may have the same words. */
const hostFixes: typeof fixes = [
  [
    /^([a-z\d-]+: )?[a-z\d.-]+ is full$/,
    "make room on its disk: bramble doctor names what fills it",
  ],
  [
    /^[a-z\d.-]+ is out of memory$/,
    "find the largest pods with `kubectl top pods -A --sort-by=memory`; move an app, or add a host",
  ],
  [
    /^[a-z\d.-]+ is down$/,
    `start it, or see ${manualPage("runbooks/rebuild.md#the-host-is-dead")}`,
  ],
];

export const slowStartFix =
  "if it needs longer, raise its `startMinutes`, or the startup probe in its `patch` if it has one; otherwise check `port` and `health`";

/** The advice for a pod with these messages; undefined if there is none. */
export function fixFor(messages: readonly string[]): string | undefined {
  const found =
    hostFixes.find(([pattern]) => pattern.test(messages[0] ?? "")) ??
    fixes.find(([pattern]) => messages.some((line) => pattern.test(line)));
  return found?.[1];
}
