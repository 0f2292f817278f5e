import { z } from "zod";
import { backupSchedule, apps, environment as variables, resources } from "./apps";
import {
  absolutePath,
  address,
  addressRange,
  chartSource,
  cidr,
  dnsLabel,
  dnsName,
  email,
  gitRepository,
  hostKey,
  httpUrl,
  imageName,
  imagePattern,
  k3sVersion,
  keptFor,
  labelKey,
  labelValue,
  machine,
  nameserver,
  port,
  quantity,
  registryName,
  relativePath,
  sha256,
  shown,
  url,
} from "./fields";
import { images } from "../catalogue/images";
import { k3sDefaults } from "../catalogue/k3s";
import { receiverTypes, severities } from "./receivers";
import { mediaAppNames } from "../catalogue/media";
import { calendar, cron, snapshotCron, timeZone } from "./schedules";
import { secrets } from "./secretsSchema";

/** An integer of at least `least`. */
const atLeast = (least: number) => z.number().int().min(least);

/**
 * A jump host for all hosts: `bramble:ssh.bastion`. Preferably not a cluster host, because those
 * reboot. If it is one, it is reached directly.
 */
const bastion = z.strictObject({
  address: machine.describe("Address or name of the bastion, as this machine reaches it."),
  port: port.default(22).describe("SSH port of the bastion."),
  user: z
    .string()
    .min(1)
    .optional()
    .describe("SSH user of the bastion; needs no sudo. Default: `ssh.user`."),
  hostKey: hostKey
    .optional()
    .describe("Pinned SSH host key of the bastion; `bramble hosts trust` writes it."),
});

const linuxUser = z.string().refine((text) => /^[a-z_][a-z0-9_-]{0,31}$/.test(text), {
  error: ({ input }) =>
    `${shown(input)} is not a Linux user (lower-case letters, digits, '-' and '_', such as pi)`,
});

/** SSH certificate authority for people and for Bramble itself: `bramble:ssh.userCa`. */
const userCa = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe(
      "Hosts accept certificates of this stack's own authority beside keys; `bramble hosts certificate` issues one.",
    ),
  hours: z.number().int().min(1).max(168).default(8).describe("How long a certificate is good."),
  principals: z
    .array(linuxUser)
    .default([])
    .describe("Users a certificate may log in as. Default: `ssh.user`."),
  rotation: atLeast(1)
    .default(1)
    .describe(
      "Raise it by one to replace the authority. Hosts trust the one before as well until it is raised again.",
    ),
});

/** SSH connection settings: `bramble:ssh`. */
const ssh = z.strictObject({
  user: z.string().min(1).default("pi").describe("SSH user; needs passwordless sudo unless root."),
  port: port.default(22).describe("SSH port."),
  auth: z
    .enum(["key", "agent"])
    .default("key")
    .describe("`key`: the secret `sshPrivateKey`. `agent`: the running ssh-agent (SSH_AUTH_SOCK)."),
  bastion: bastion.optional().describe("Machine through which the hosts are reached."),
  sudo: z
    .enum(["all", "scripts"])
    .default("all")
    .describe(
      "What the SSH user may do on hosts without a password. `scripts`: run Bramble's own scripts, nothing else. Needs sudo 1.9.10.",
    ),
  userCa: userCa.prefault({}).describe("Short-lived certificates for whoever logs in to hosts."),
  requireHostKeys: z
    .boolean()
    .default(true)
    .describe("Refuse hosts without a pinned `hostKey`. Without a pin any host key is accepted."),
});

/** A Kubernetes node taint. */
const taint = z.strictObject({
  key: labelKey.describe("Key of the taint."),
  value: labelValue.default("").describe("Value of the taint."),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .describe("What the taint does to pods that do not tolerate it."),
});

/** One entry of `bramble:hosts`. */
export const host = z.strictObject({
  name: dnsLabel.describe("Host name; also the name of its Kubernetes node."),
  address: address.describe("Address of the host on your network, outside the DHCP range."),
  role: z
    .enum(["server", "agent"])
    .describe("`server`: control plane, etcd and workloads. `agent`: workloads only."),
  user: z.string().min(1).optional().describe("SSH user of this host. Default: `ssh.user`."),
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
  generation: atLeast(1)
    .default(1)
    .describe("Raise it by one to converge the host again: a wiped disk, healed drift."),
  discardVolumes: z
    .array(z.string().regex(/^[^/]+\/[^/]+$/, "is not <namespace>/<claim>"))
    .default([])
    .describe(
      "local-path claims on this host, `<namespace>/<claim>`, that may start empty when its disk is lost. All others must have a backup.",
    ),
  state: z
    .enum(["present", "gone"])
    .default("present")
    .describe(
      "`gone`: the host is dead; it is removed through a surviving server, then drop the row.",
    ),
});

const level = z.enum(["privileged", "baseline", "restricted"]);

/**
 * The API server's audit log: `bramble:k3s.audit`. The defaults use at most 220 MB of disk space on
 * each server.
 */
const audit = z.strictObject({
  enabled: z.boolean().default(true).describe("Record who did what at the API, on each server."),
  maxAgeDays: atLeast(1).default(30).describe("Days after which a file is deleted."),
  maxBackups: atLeast(1).default(10).describe("Full files kept beside the current one."),
  maxSizeMegabytes: atLeast(1).default(20).describe("MB after which a new file is begun."),
});

/** Pod Security defaults for namespaces without labels of their own: `bramble:k3s.podSecurity`. */
const podSecurity = z.strictObject({
  enforce: level.default("baseline").describe("Pods beyond this level are refused."),
  audit: level.default("restricted").describe("Pods beyond this level are noted in the audit log."),
  warn: level
    .default("restricted")
    .describe("Whoever creates pods beyond this level is warned, and they run."),
  exemptNamespaces: z
    .array(dnsLabel)
    .default([])
    .describe(
      "Your namespaces that are held to nothing. Better: label the namespace with the level it needs.",
    ),
});

const mirror = z.strictObject({
  endpoints: z
    .array(httpUrl)
    .default([])
    .describe(
      "Where images of this registry are asked for first, in this order. Empty: other nodes only, with `embeddedRegistry`.",
    ),
  rewrite: z
    .record(z.string(), z.string())
    .default({})
    .describe("Patterns of image names at the endpoints, and what takes their place."),
});

const access = z.strictObject({
  tls: z
    .strictObject({
      caFile: z
        .string()
        .min(1)
        .optional()
        .describe("PEM file on this machine with the CA to trust; copied to every host."),
      insecureSkipVerify: z.boolean().default(false).describe("Accept any certificate."),
    })
    .prefault({})
    .describe("How the registry's certificate is checked."),
  auth: z
    .boolean()
    .default(false)
    .describe("Log in with this registry's entry of the secret `registryCredentials`."),
});

/**
 * Mirrors and credentials of image registries: `bramble:k3s.registries`.
 *
 * @see https://docs.k3s.io/installation/private-registry
 */
const registries = z.strictObject({
  mirrors: z
    .record(registryName, mirror)
    .default({})
    .describe('Mirrors by registry, such as `docker.io`; `"*"` stands for every registry.'),
  configs: z
    .record(registryName, access)
    .default({})
    .describe(
      "Certificates and log-in by the host of an endpoint, its port included: `registry.lan:5000`.",
    ),
});

/** Images that must be signed: one entry of `bramble:k3s.signedImages`. */
const signedImages = z.strictObject({
  images: imagePattern.describe("Images by name, without tag; `*` stands for any text."),
  repository: z
    .string()
    .regex(/^[\w.-]+\/[\w.-]+$/, {
      error: ({ input }) => `${shown(input)} is not a GitHub repository (such as me/notes)`,
    })
    .optional()
    .describe(
      "GitHub repository whose workflows sign them, written as on GitHub. Default: the one that the image is named after, `me/notes` for ghcr.io/me/notes.",
    ),
  key: z
    .string()
    .regex(/^-----BEGIN PUBLIC KEY-----\n[\s\S]+-----END PUBLIC KEY-----\s*$/, {
      error: "is not a public key in PEM format (`cosign generate-key-pair` writes cosign.pub)",
    })
    .optional()
    .describe("Your own public key, in PEM format, for images that no GitHub workflow signs."),
});

/** Images that must be signed, and by whom. */
export type SignedImages = z.output<typeof signedImages>;

/** A rotation counter. Increase it by one to rotate the credential. */
function counter(what: string) {
  return atLeast(1)
    .default(1)
    .describe(`Raise it by one to replace ${what} at the next \`pulumi up\`.`);
}

/** Rotation counters of the k3s credentials: `bramble:k3s.rotation`. */
const rotation = z.strictObject({
  serverToken: counter("the token servers join with; servers restart one by one"),
  agentToken: counter("the token agents join with; every node restarts, servers one by one"),
  certificates: counter("the certificates of every node and of the admin kubeconfig"),
  certificateAuthority: counter(
    "the cluster's certificate authorities, cross-signed by the old ones, and the key of service accounts",
  ),
  secretsKey: counter("the key that Secrets are encrypted with in etcd"),
});

/** Rotation counters of the k3s credentials. */
export type RotationConfig = z.output<typeof rotation>;

/** A credential that can be rotated. */
export type RotationItem = keyof RotationConfig;

/** Characters of a path or key that need no quoting in a shell or a URL. */
const plain = (expected: string) =>
  z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._/-]*$/, {
      error: (issue) => `${String(issue.input)} is not ${expected}`,
    })
    .meta({ expected });

const plainPath = absolutePath.refine((text) => /^[A-Za-z0-9._/-]+$/.test(text), {
  error: (issue) =>
    `${String(issue.input)} is not a plain path: use letters, digits and ._- between slashes`,
});

const s3Destination = z.strictObject({
  endpoint: url.describe("Base URL of the store, such as https://s3.eu-central-1.amazonaws.com."),
  bucket: plain("a bucket's name (letters, digits, ._-)").describe("Bucket; it has to exist."),
  region: plain("a region (such as eu-central-1)").default("us-east-1").describe("Region."),
  prefix: plain("a prefix (letters, digits, ._-/)").optional().describe("Folder in the bucket."),
  pathStyle: z
    .boolean()
    .default(true)
    .describe(
      "`true`: https://endpoint/bucket, as MinIO wants it. `false`: https://bucket.endpoint.",
    ),
});

const nfsDestination = z.strictObject({
  server: plain("a name or address").describe("Name or address of the NFS server."),
  path: plainPath.describe("Exported directory."),
});

const sshDestination = z.strictObject({
  host: plain("a name or address").describe("Name or address of the machine."),
  port: port.default(22).describe("SSH port."),
  user: plain("a user's name").describe("User; SFTP is enough."),
  path: plainPath.describe("Folder there; it has to exist."),
  hostKey: hostKey.describe("Pinned host key of that machine, `<type> <base64>`."),
});

/** Backup destinations. Exactly one must be set. */
const destinationFields = {
  s3: s3Destination.optional().describe("An S3-compatible store."),
  nfs: nfsDestination.optional().describe("An NFS server."),
  ssh: sshDestination.optional().describe("A machine with SSH."),
};

const offHost = z.strictObject({
  ...destinationFields,
  schedule: calendar
    .default("*-*-* 00/6:30:00")
    .describe(
      "When each server copies its newest snapshot, as systemd's `OnCalendar`; the servers follow one another by ten minutes.",
    ),
  retention: atLeast(1).default(28).describe("Copies kept of each server."),
  alertAfterHours: atLeast(1)
    .default(24)
    .describe("Age of the newest verified copy at which an alert fires."),
});

/** How snapshots are copied when the configuration names no place for them. */
export const usualCopies = offHost.parse({});

/** etcd snapshots: `bramble:k3s.snapshots`. */
const snapshots = z.strictObject({
  schedule: snapshotCron.default("0 */6 * * *").describe("Cron schedule of etcd snapshots."),
  retention: atLeast(1).default(12).describe("Snapshots kept on each server."),
  offHost: offHost
    .optional()
    .describe(
      "The place for all backups, encrypted: exactly one of `s3`, `nfs` and `ssh`. Default: two hosts of the cluster.",
    ),
});

/** Settings of etcd snapshots. */
type SnapshotsConfig = z.output<typeof snapshots>;

/** Destination settings for copies of snapshots and volumes. */
type OffHostConfig = NonNullable<SnapshotsConfig["offHost"]>;

/** A backup destination. */
export type DestinationConfig = Pick<OffHostConfig, "s3" | "nfs" | "ssh">;

/** The k3s cluster: `bramble:k3s`. */
const k3s = z.strictObject({
  version: k3sVersion.default(k3sDefaults.version).describe("k3s release to run."),
  checksums: z
    .strictObject({
      amd64: sha256.optional().describe("SHA-256 of `k3s`."),
      arm64: sha256.optional().describe("SHA-256 of `k3s-arm64`."),
    })
    .default({})
    .describe(
      "Pinned digests of the k3s binaries. Without one the digest comes from the release's own sha256sum file.",
    ),
  downloadUrl: url
    .default("https://github.com/k3s-io/k3s/releases/download")
    .describe("Where hosts download k3s from; `<url>/<version>/<file>`. Set it to a mirror."),
  airGapDirectory: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Directory on this machine with `k3s`, `k3s-arm64`, `sha256sum-<arch>.txt` and, if wanted, `k3s-airgap-images-<arch>.tar.zst` (or `.tar.gz`, `.tar`); copied to the hosts instead of a download.",
    ),
  airGapImages: z
    .boolean()
    .default(false)
    .describe(
      "Bring the release's images from `downloadUrl` too, verified, so that hosts need no registry. With `airGapDirectory`, require them there.",
    ),
  registries: registries.prefault({}).describe("Where nodes pull images from."),
  signedImages: z
    .array(signedImages)
    .default([])
    .describe(
      "Images that nodes refuse to pull without a signature; see [delivery](delivery.md#only-signed-images). The first entry that fits an image counts.",
    ),
  virtualIp: address
    .optional()
    .describe("Address of the API that kube-vip moves between servers. Outside pools and DHCP."),
  virtualIpInterface: z
    .string()
    .min(1)
    .optional()
    .describe("Interface kube-vip announces on. Default: that of the host's default route."),
  tlsSans: z.array(z.string().min(1)).default([]).describe("More names or addresses of the API."),
  clusterCidr: cidr
    .default("10.42.0.0/16")
    .describe("Range of pod addresses: a /24 for each host. Constant for the life of the cluster."),
  serviceCidr: cidr
    .default("10.43.0.0/16")
    .describe("Range of Service addresses. Constant for the life of the cluster."),
  flannelBackend: z
    .enum(["vxlan", "wireguard-native"])
    .default("vxlan")
    .describe(
      "How pod traffic travels between hosts. `wireguard-native` encrypts it, over UDP 51820. After a change, pods on different hosts reach each other only once k3s has restarted on both.",
    ),
  embeddedRegistry: z
    .boolean()
    .default(false)
    .describe(
      "Share pulled images between nodes (Spegel), of the registries under `registries.mirrors`; TCP 5001 between nodes.",
    ),
  protectKernelDefaults: z
    .boolean()
    .default(true)
    .describe("Kubelet refuses to start when kernel settings differ from what it wants."),
  drainTimeout: z
    .number()
    .int()
    .min(0)
    .max(3600)
    .default(180)
    .describe(
      "Seconds that pods are given to leave a node before its k3s is changed, their PodDisruptionBudgets respected. `0`: they stay, and k3s restarts under them.",
    ),
  kubeletArgs: z.array(z.string()).default([]).describe("Arguments for kubelet, `name=value`."),
  audit: audit
    .prefault({})
    .describe("The API's audit log, in `/var/lib/rancher/k3s/server/logs` on each server."),
  podSecurity: podSecurity
    .prefault({})
    .describe("Pod Security level of namespaces that carry no label of their own."),
  rotation: rotation
    .prefault({})
    .describe("Generations of k3s's credentials; `bramble secrets rotate` raises them."),
  snapshots: snapshots
    .prefault({})
    .describe("etcd snapshots, in `/var/lib/rancher/k3s/server/db/snapshots` on each server."),
});

/** Overrides for the chart of a release. Every release has these keys. */
const chart = {
  version: z
    .string()
    .min(1)
    .optional()
    .describe("Version of its chart. Default: the one that Bramble is tested with."),
  values: z
    .record(z.string(), z.unknown())
    .optional()
    .describe("Values for its chart, merged over Bramble's; see [charts](components/charts.md)."),
};

/** cert-manager: `bramble:platform.certManager`. */
const certManager = z.strictObject({
  enabled: z.boolean().default(true).describe("Install cert-manager."),
  ...chart,
  issuer: z
    .enum(["bramble-ca", "letsencrypt-staging", "letsencrypt-production"])
    .default("bramble-ca")
    .describe("Who signs the certificates of the ingress: a private CA, or Let's Encrypt."),
  email: email.optional().describe("Let's Encrypt account; unset: a private CA only."),
  dns01: z
    .strictObject({
      provider: z
        .enum(["cloudflare"])
        .describe("Who serves the zone; its token is the secret `cloudflareApiToken`."),
      nameservers: z
        .array(nameserver)
        .min(1)
        .default(["1.1.1.1:53", "9.9.9.9:53"])
        .describe("Resolvers that see the public zone, whatever the DNS at home answers."),
    })
    .optional()
    .describe(
      "Prove names to Let's Encrypt by DNS records. Unset: by HTTP, which needs port 80 open to the internet.",
    ),
  certificates: z
    .enum(["wildcard", "perHost"])
    .optional()
    .describe(
      "One certificate for all names, or one for each. Default: `wildcard` where the issuer can sign one.",
    ),
});

/** Settings of cert-manager. */
export type CertManagerConfig = z.output<typeof certManager>;

/** Somebody who signs in at the login page. */
const loginUser = z.strictObject({
  name: z
    .string()
    .regex(/^(?!admin$)[a-z][a-z0-9._-]*$/, {
      error: ({ input }) =>
        `${shown(input)} is no name for a user (a-z, digits and ._-; Grafana and Argo CD have an admin of their own)`,
    })
    .describe("Name to sign in with."),
  role: z
    .enum(["admin", "user"])
    .default("user")
    .describe("`user`: your apps, and Grafana as a viewer. `admin`: everything."),
});

/** Names, certificates and authentication of web interfaces: `bramble:platform.ingress`. */
const ingress = z.strictObject({
  authentication: z
    .strictObject({
      type: z
        .enum(["basic", "users", "forward"])
        .default("basic")
        .describe(
          "`basic`: a user and a generated password. `users`: a login page for several, which Grafana and Argo CD accept too. `forward`: Traefik asks the server at `url`.",
        ),
      users: z
        .array(loginUser)
        .default([])
        .describe("Users: who may sign in. Their passwords are the output `loginPasswords`."),
      user: z
        .string()
        .regex(/^[A-Za-z0-9._@-]+$/, {
          error: (issue) =>
            `${String(issue.input)} is not a user's name (letters, digits and ._@-)`,
        })
        .default("admin")
        .describe("Basic: name of the user; the password is the output `ingressPassword`."),
      generation: atLeast(1)
        .default(1)
        .describe("Basic: raise it by one to replace the generated password."),
      url: httpUrl
        .optional()
        .describe(
          "Forward: where each request is checked, such as http://authelia.auth.svc/api/authz/forward-auth.",
        ),
      responseHeaders: z
        .array(z.string().min(1))
        .default(["Remote-User", "Remote-Groups", "Remote-Email", "Remote-Name"])
        .describe("Forward: headers of its answer that the service is given."),
    })
    .prefault({})
    .describe("The gate before web interfaces without a login of their own."),
});

const quota = z.strictObject({
  pods: atLeast(1).optional().describe("Most pods."),
  cpu: z
    .number()
    .positive()
    .optional()
    .describe("Cores that all requests may sum up to. Unset: any."),
  memory: quantity.optional().describe("Memory that all requests may sum up to. Unset: any."),
  memoryLimit: quantity.optional().describe("Memory that all limits may sum up to."),
});

/** Network policies and quotas of namespaces: `bramble:platform.namespaces`. */
const namespaces = z.strictObject({
  networkPolicies: z
    .boolean()
    .default(true)
    .describe("Refuse all traffic of the platform's pods but what they need."),
  enforceQuotas: z
    .boolean()
    .default(true)
    .describe("Limit the total resources that the pods of a namespace may request."),
  quotas: z
    .record(dnsLabel, quota)
    .default({})
    .describe("Bounds in place of Bramble's own, by namespace."),
});

const smarthost = z
  .string()
  .regex(/^[A-Za-z0-9.-]+:\d{1,5}$/, {
    error: (issue) =>
      `${shown(issue.input)} is not a mail server with its port (such as smtp.example.org:587)`,
  })
  .meta({ expected: "a mail server with its port (such as smtp.example.org:587)" });

const duration = z
  .string()
  .regex(/^\d+[hdwy]$/, {
    error: (issue) => `${shown(issue.input)} is not a duration (such as 10d, 36h or 4w)`,
  })
  .meta({ expected: "a duration (such as 10d)" });

const receiver = z.strictObject({
  name: dnsLabel.describe("Its name; the secret `alertReceivers` has its entry under it."),
  type: z.enum(receiverTypes).describe("What alerts are sent by."),
  severities: z
    .array(z.enum(severities))
    .min(1)
    .default(["critical", "warning"])
    .describe("The alerts it gets."),
  to: email.optional().describe("E-mail: who gets it."),
  from: email.optional().describe("E-mail: whom it comes from."),
  smarthost: smarthost.optional().describe("E-mail: server and port; TLS is required."),
  username: z
    .string()
    .min(1)
    .optional()
    .describe("E-mail: user at that server; its secret is `password`."),
  chatId: z
    .number()
    .int()
    .optional()
    .describe("Telegram: number of the chat; groups are negative."),
  channel: z.string().min(1).optional().describe("Slack: another channel than the webhook's own."),
  auth: z.boolean().optional().describe("Webhook, ntfy: send the secret `token` as bearer token."),
});

/** Metrics, alerts and dashboards: `bramble:platform.monitoring`. */
const monitoring = z.strictObject({
  enabled: z.boolean().default(true).describe("Install this release."),
  ...chart,
  storage: quantity
    .optional()
    .describe("Size of Prometheus' volume. Metrics stop growing at 85 % of it."),
  retention: duration.optional().describe("How long metrics are kept, such as `10d`."),
  receivers: z.array(receiver).default([]).describe("Who is told of alerts."),
  heartbeat: z
    .boolean()
    .default(false)
    .describe(
      "Send the alert that always fires to the secret `heartbeatUrl` every few minutes: a service outside tells you when it stops.",
    ),
  runbookBase: httpUrl
    .optional()
    .describe(
      "Web address of this repository's files, such as https://github.com/me/bramble/blob/main; runbook links begin with it.",
    ),
});

/** Settings of monitoring. */
export type MonitoringConfig = z.output<typeof monitoring>;

/** An alert receiver. */
export type ReceiverConfig = MonitoringConfig["receivers"][number];

/** A data store on a volume of the cluster's default storage class, with a retention period. */
const sizedStore = (size: string, kept: string) => ({
  enabled: z.boolean().default(true).describe("Install it."),
  storage: quantity.default(size).describe("Size of its volume."),
  retention: keptFor.default(kept).describe("How long it keeps data; at least a day."),
});

/** The platform's releases, one key each: `bramble:platform`. */
const platform = z.strictObject({
  traefik: z
    .strictObject({
      enabled: z.boolean().default(true).describe("Install Traefik."),
      ...chart,
      replicas: atLeast(1).default(1).describe("How often it runs, on hosts apart."),
    })
    .prefault({})
    .describe("Ingress controller."),
  metallb: z
    .strictObject({
      enabled: z.boolean().default(true).describe("Install MetalLB."),
      ...chart,
    })
    .prefault({})
    .describe("Addresses for LoadBalancer Services."),
  certManager: certManager.prefault({}).describe("TLS certificates."),
  ingress: ingress.prefault({}).describe("What people reach by name."),
  namespaces: namespaces.prefault({}).describe("What keeps namespaces apart and in bounds."),
  monitoring: monitoring.prefault({}).describe("kube-prometheus-stack. Defaults: 20Gi kept 10d."),
  logging: z
    .strictObject({
      ...sizedStore("10Gi", "168h"),
      loki: z.strictObject(chart).prefault({}).describe("Chart of Loki."),
      alloy: z.strictObject(chart).prefault({}).describe("Chart of Alloy."),
    })
    .prefault({})
    .describe("Loki and Alloy."),
  tracing: z
    .strictObject(sizedStore("5Gi", "72h"))
    .prefault({})
    .describe("Jaeger, which takes traces by OTLP."),
  argocd: z
    .strictObject({
      enabled: z.boolean().default(true).describe("Install Argo CD."),
      ...chart,
    })
    .prefault({})
    .describe("GitOps for the workloads."),
});

/** Connections between the media apps: `bramble:media.wiring`. */
const wiring = z.strictObject({
  enabled: z
    .boolean()
    .default(true)
    .describe("Tell the apps each other's addresses and keys. `false`: by hand, in their pages."),
  schedule: cron
    .default("23 * * * *")
    .describe("When what is declared is held against the apps again, in cron's form."),
});

/**
 * Login to the web interfaces of Prowlarr, Radarr, Sonarr, Lidarr and SABnzbd:
 * `bramble:media.login`.
 */
const login = z.strictObject({
  method: z
    .enum(["forms", "external"])
    .default("forms")
    .describe(
      "`forms`: the apps ask for name and password. `external`: Traefik's login stands before them instead, and their own addresses are closed.",
    ),
  user: z
    .string()
    .regex(
      /^[a-z][a-z0-9._-]*$/,
      "has other than small letters, digits and . _ -, or begins with one of them",
    )
    .default("bramble")
    .describe("Name of the user. A user that a person made in an app stays instead."),
  generation: atLeast(1)
    .default(1)
    .describe("Raise it by one to replace the generated password; no app restarts."),
});

/** Metrics exporters for the apps: `bramble:media.exporters`. */
const exporters = z.strictObject({
  enabled: z
    .boolean()
    .optional()
    .describe(
      "Export the apps' metrics. Default: where Bramble's monitoring is on. On an existing cluster it needs the Prometheus operator.",
    ),
  labels: z
    .record(labelKey, labelValue)
    .default({})
    .describe("Labels of the PodMonitor, for a Prometheus that chooses by them."),
});

/** Hardware transcoding for Plex: `bramble:media.transcoding`. */
const transcoding = z
  .strictObject({
    device: absolutePath
      .optional()
      .describe(
        "Device or folder of devices on the node, such as /dev/dri. Makes Plex privileged.",
      ),
    resource: z
      .string()
      .regex(
        /^[a-z0-9.-]+\/[A-Za-z0-9._-]+$/,
        "is no resource of a device plugin, such as gpu.intel.com/i915",
      )
      .optional()
      .describe("Resource of a device plugin, which needs no privilege."),
    nodeLabels: z
      .record(labelKey, labelValue)
      .default({})
      .describe("Labels of the nodes that have the device: Plex runs on no other."),
  })
  .optional()
  .describe("Hardware transcoding. Default: by the CPU. Plex supports no Raspberry Pi for it.");

const mediaApp = z.strictObject({
  enabled: z.boolean().default(true).describe("Deploy this app."),
  address: address.optional().describe("Its LoadBalancer address; must lie in a pool."),
  secretGeneration: atLeast(1)
    .default(1)
    .describe("Raise it by one to replace its generated key or password; only this app restarts."),
  image: imageName.optional().describe("Another image than Bramble's, with its tag or digest."),
  backupSchedule,
  adoptedSettings: z
    .strictObject({
      claim: z
        .string()
        .min(1)
        .optional()
        .describe("The claim with its settings. Unset: they are on none, and not backed up."),
      folder: z.string().min(1).optional().describe("Their folder in it."),
      labels: z.record(z.string(), z.string()).describe("Labels of its pods."),
    })
    .optional()
    .describe(
      "What is backed up while the app is in `media.adopted`. Written by `bramble apps adopt`.",
    ),
  environment: variables,
  resources: resources.prefault({}).describe("In place of Bramble's own."),
});

/** All media apps with their defaults. A stack file only needs to set what differs. */
const mediaApps = z.strictObject(
  Object.fromEntries(
    mediaAppNames.map((name) => [name, mediaApp.prefault({}).describe(`The ${name} row.`)]),
  ) as Record<(typeof mediaAppNames)[number], z.ZodPrefault<typeof mediaApp>>,
);

/** Kinds of objects that Bramble can take over without a change. */
export const adoptedKinds = [
  "Namespace",
  "Deployment",
  "CronJob",
  "Service",
  "ConfigMap",
  "ServiceAccount",
  "NetworkPolicy",
] as const;

/** See {@link adoptedKinds}. */
export type AdoptedKind = (typeof adoptedKinds)[number];

/** The media stack: `bramble:media`. */
const media = z.strictObject({
  enabled: z.boolean().default(true).describe("Deploy the media stack."),
  namespace: dnsLabel.default("media").describe("Its namespace."),
  podSecurity: z
    .enum(["privileged", "baseline", "restricted"])
    .default("privileged")
    .describe("Pod Security level of the namespace (enforce, audit and warn)."),
  timeZone: timeZone
    .default("America/Los_Angeles")
    .describe("TZ of the apps, and of their schedules."),
  puid: atLeast(0).default(1000).describe("User id the apps run as."),
  pgid: atLeast(0).default(1000).describe("Group id the apps run as."),
  requestManager: z
    .enum(["overseerr", "seerr"])
    .default("overseerr")
    .describe("What serves requests: Overseerr as asked, or its successor Seerr."),
  storage: z
    .strictObject({
      mediaClass: z.string().default("nfs-client").describe("Class of claim `media-storage`."),
      mediaSize: quantity.default("10Ti").describe("Size of claim `media-storage`."),
      configClass: z
        .string()
        .default("nfs-client")
        .describe(
          "Class of claim `media-configs`. `local-path-retain`: on the host's own disk, kept when the claim goes; with `local-path` the data goes with a claim that somebody deletes.",
        ),
      configSize: quantity.default("50Gi").describe("Size of claim `media-configs`."),
      discardVolumes: z
        .boolean()
        .default(false)
        .describe(
          "Whether data may be lost with the namespace. Otherwise volumes stay when the stack is turned off, moved to another namespace or destroyed, whatever their class says. Run `pulumi up` with it first.",
        ),
    })
    .prefault({})
    .describe("The two claims of the stack."),
  awaitReady: z
    .boolean()
    .default(true)
    .describe(
      "Wait for each app to answer before the next wave. `false`: for clusters whose pods cannot run.",
    ),
  apps: mediaApps.prefault({}).describe("The eight apps."),
  wiring: wiring.prefault({}).describe("The links between the apps."),
  login: login.prefault({}).describe("Who may open the pages of the apps without accounts."),
  exporters: exporters.prefault({}).describe("Metrics of the apps."),
  transcoding,
  adopted: z
    .record(z.string().min(1), z.array(z.enum(adoptedKinds)).min(1))
    .default({})
    .describe(
      "Objects that `bramble apps adopt` took over as they were: kinds by name. Remove an app's line, and `pulumi up` restarts it with Bramble's settings.",
    ),
});

const kept = (usual: number, what: string) =>
  atLeast(0).default(usual).describe(`Copies kept, the newest of each ${what}.`);

/** Backups of the apps: `bramble:ops.appBackups`. */
const appBackups = z.strictObject({
  enabled: z
    .boolean()
    .default(true)
    .describe(
      "Copy the volumes and databases of the apps every night, encrypted, to the place named here or, without one, to that of `k3s.snapshots.offHost`.",
    ),
  objects: z
    .boolean()
    .default(true)
    .describe(
      "Also all objects of the cluster, if Bramble did not create it. Turn it off if something else does that, such as Velero.",
    ),
  ...destinationFields,
  hour: z
    .number()
    .int()
    .min(0)
    .max(23)
    .default(3)
    .describe("Hour of the first copy, in `media.timeZone`; the apps follow by five minutes."),
  keep: z
    .strictObject({
      daily: atLeast(1).default(7).describe("Copies kept, the newest of each day."),
      weekly: kept(4, "week"),
      monthly: kept(6, "month"),
    })
    .prefault({})
    .describe("How many backups of each app are kept, besides all of the last 7 days."),
  rotation: z
    .number()
    .int()
    .min(1)
    .max(100)
    .default(1)
    .describe(
      "Raise it by one to replace the repository's password; copies from before stay readable. Never revert that commit: the newest password would be lost.",
    ),
  alertAfterHours: atLeast(1)
    .default(36)
    .describe("Age of an app's newest copy at which an alert fires."),
});

/** Endpoint probes, status page and app backups: `bramble:ops`. */
const ops = z.strictObject({
  probes: z
    .strictObject({
      enabled: z
        .boolean()
        .default(true)
        .describe("Ask every address each minute whether it answers; needs platform.monitoring."),
      gateway: address.optional().describe("Your router, asked by ping."),
      dnsServers: z
        .array(address)
        .default([])
        .describe("Name servers of your network, asked for a public name."),
      internet: z
        .array(httpUrl)
        .default(["https://www.gstatic.com/generate_204"])
        .describe("Addresses that tell whether the internet is there. `[]`: none is asked."),
    })
    .prefault({})
    .describe("Probes."),
  statusPage: z
    .strictObject({
      enabled: z.boolean().default(true).describe("Serve a page that shows what works."),
      address: address
        .optional()
        .describe("Its LoadBalancer address; must lie in a pool. Unset: `status.<domain>` only."),
    })
    .prefault({})
    .describe("The status page."),
  appBackups: appBackups.prefault({}).describe("Copies of the apps' volumes and databases."),
});

const environment = z.strictObject({
  name: dnsLabel.describe("Name of the environment; its Application is `media-stack-<name>`."),
  server: z
    .string()
    .min(1)
    .default("https://kubernetes.default.svc")
    .describe("Its cluster's API, as Argo CD knows it. Default: the cluster Argo CD runs on."),
  namespace: dnsLabel.default("media").describe("Namespace of its media stack."),
  path: relativePath.optional().describe("Its folder. Default: `gitops/<name>`."),
  revision: z.string().min(1).optional().describe("Its branch. Default: `delivery.revision`."),
});

/** Whether Pulumi or Argo CD deploys the workloads: `bramble:delivery`. */
const delivery = z.strictObject({
  by: z
    .enum(["pulumi", "argocd"])
    .default("pulumi")
    .describe(
      "`pulumi`: `up` applies them. `argocd`: Argo CD takes them from Git. Changed by `bramble gitops handover`.",
    ),
  repository: gitRepository.optional().describe("Git repository that holds the rendered files."),
  revision: z.string().min(1).default("main").describe("Branch or tag that Argo CD follows."),
  path: relativePath
    .optional()
    .describe("Folder of the rendered files. Default: `gitops/<cluster.name>`."),
  username: z
    .string()
    .min(1)
    .default("git")
    .describe("User name beside the secret `gitRepositoryToken`."),
  knownHosts: z
    .array(z.string().min(1))
    .default([])
    .describe("known_hosts lines of a Git server of your own; those of the large ones are known."),
  namespace: dnsLabel
    .default("argocd")
    .describe("Where Argo CD looks for Applications, if it is not the one Bramble installs."),
  notifications: z
    .enum(["none", "webhook", "ntfy"])
    .default("none")
    .describe("What is told, at the secret `gitopsNotificationUrl`, of failed and bad syncs."),
  environments: z
    .array(environment)
    .default([])
    .describe("Other environments that this Argo CD delivers too, by one ApplicationSet."),
});

/** Roles that people can get client certificates for: `bramble:cluster.people`. */
const people = z
  .array(
    z.strictObject({
      role: z
        .string()
        .refine((text) => /^[a-z][a-z0-9-]{0,40}$/.test(text), {
          error: ({ input }) =>
            `${shown(input)} is not the name of a ClusterRole (lower-case letters, digits, '-', such as view)`,
        })
        .describe("A ClusterRole, such as Kubernetes' own `view`, `edit` and `admin`."),
      namespaces: z
        .array(dnsLabel)
        .min(1)
        .optional()
        .describe("Where it holds. Default: in the whole cluster."),
    }),
  )
  .default([])
  .describe(
    "Roles for people with short-lived certificates: `bramble cluster kubeconfig --for <name> --role <role>`.",
  );

const cluster = z.strictObject({
  name: dnsLabel
    .default("bramble")
    .describe("Name of the cluster. Constant for its life: the Kubernetes provider is tied to it."),
  source: z
    .enum(["k3s", "existing"])
    .default("k3s")
    .describe(
      "`k3s`: Bramble makes the cluster on `hosts`. `existing`: deploy to a cluster you have.",
    ),
  kubeconfigPath: z
    .string()
    .min(1)
    .optional()
    .describe("Existing cluster: kubeconfig file on this machine. Or set the secret `kubeconfig`."),
  context: z.string().min(1).optional().describe("Existing cluster: context in the kubeconfig."),
  people,
});

/** The UPS that the hosts are plugged into: `bramble:ups`. */
const ups = z.strictObject({
  host: dnsLabel.optional().describe("The host of this cluster that has the UPS's USB cable."),
  server: z
    .string()
    .refine((text) => /^[\w.-]+@[\w.-]+(:\d+)?$/.test(text), {
      error: ({ input }) => `${shown(input)} is not a UPS of a NUT server (such as ups@nas.lan)`,
    })
    .optional()
    .describe("Instead of `host`: the UPS of a NAS or another NUT server, such as `ups@nas.lan`."),
  driver: plain("a NUT driver (such as usbhid-ups)")
    .default("usbhid-ups")
    .describe("With `host`: NUT's driver for this UPS."),
  shutdownAt: z
    .number()
    .int()
    .min(5)
    .max(95)
    .optional()
    .describe("Percent of charge at which apps and hosts are shut down. Default: 30."),
});

/** Security updates of the hosts: `bramble:updates`. */
const updates = z.strictObject({
  window: z
    .string()
    .refine((text) => /^([01]\d|2[0-3]):00-([01]\d|2[0-3]):00$/.test(text), {
      error: ({ input }) => `${shown(input)} is not a window of whole hours (such as 04:00-06:00)`,
    })
    .optional()
    .describe(
      "When they are installed and hosts reboot for them, in `media.timeZone`. Unset: never.",
    ),
});

const network = z.strictObject({
  domain: dnsName.default("bramble.home.arpa").describe("DNS zone of the apps' names."),
  dhcpRange: addressRange
    .optional()
    .describe("Range your router hands out; nothing of the cluster may lie in it."),
  subnet: cidr
    .optional()
    .describe(
      "Your network, for `bramble hosts card` and to check the other addresses. Default: the /24 of the host; cards take that of your laptop if the host is on it.",
    ),
  gateway: address
    .optional()
    .describe(
      "Your router, for `bramble hosts card`; no pool may hold it. Default: that of your laptop if the host is on its network, else the first address of `subnet`.",
    ),
  nameservers: z
    .array(address)
    .min(1)
    .optional()
    .describe("DNS servers, for `bramble hosts card`. Default: `gateway`."),
  pools: z
    .array(
      z.strictObject({
        name: dnsLabel.describe("Name of the IPAddressPool."),
        addresses: z.array(addressRange).min(1).describe("Ranges MetalLB may announce."),
      }),
    )
    .default([])
    .describe("MetalLB's address pools."),
  ingressAddress: address.optional().describe("Traefik's address; must lie in a pool."),
  dnsRecord: z.boolean().default(false).describe("Keep the record `*.<domain>` at Cloudflare."),
  dnsAddress: address.optional().describe("Address of a DNS server for these names, in a pool."),
  remote: z
    .strictObject({ type: z.enum(["tailscale"]).describe("The network that your devices join.") })
    .optional()
    .describe("The apps on your own devices, wherever they are. No port is opened."),
});

/** Backing services of your apps: `bramble:services`. Each is installed if an app `uses` it. */
const services = z.strictObject({
  postgres: z
    .strictObject({
      instances: atLeast(1)
        .default(1)
        .describe("Copies of the data, on hosts apart. `3`: it survives the loss of a host."),
      storage: quantity
        .default("5Gi")
        .describe(
          "Size of new volumes. It can only grow. `spec: { storage: { resizeInUseVolumes: true } }` lets existing ones grow too, if their class can.",
        ),
      version: z
        .string()
        .regex(/^\d+(\.\d+)?-[\w.-]+$/, {
          error: ({ input }) =>
            `${shown(input)} is not a tag of CloudNativePG's images (such as ${images.postgres.tag})`,
        })
        .default(images.postgres.tag)
        .describe(
          "Tag of `ghcr.io/cloudnative-pg/postgresql`; `standard` instead of `minimal` has pgvector.",
        ),
      spec: z
        .record(z.string(), z.unknown())
        .optional()
        .describe(
          "Changes to the `spec` of CloudNativePG's Cluster, such as `resources`, merged like the values of charts.",
        ),
      operator: z.strictObject(chart).prefault({}).describe("Chart of CloudNativePG."),
    })
    .prefault({})
    .describe("PostgreSQL, with a database for each app that uses it."),
  valkey: z
    .strictObject({
      storage: quantity.default("1Gi").describe("Size of its volume."),
      ...chart,
    })
    .prefault({})
    .describe("Valkey, which speaks Redis' protocol."),
  hydra: z
    .strictObject({
      host: dnsLabel.default("hydra").describe("People log in at `https://<host>.<domain>`."),
      ...chart,
    })
    .prefault({})
    .describe("Ory Hydra. It has no users: name your own login page in its `values`."),
  oathkeeper: z
    .strictObject({
      host: dnsLabel.default("gateway").describe("It answers at `https://<host>.<domain>`."),
      rules: z
        .array(z.record(z.string(), z.unknown()))
        .default([])
        .describe("Access rules, as in its documentation. Requests without a rule are refused."),
      ...chart,
    })
    .prefault({})
    .describe("Ory Oathkeeper, a gateway before the apps that use it."),
});

const storage = z.strictObject({
  nfs: z
    .strictObject({
      server: z.string().min(1).optional().describe("Name or address of the NFS server."),
      host: dnsLabel
        .optional()
        .describe("Instead of `server`: a host of this cluster that exports its SSD."),
      path: absolutePath.describe("Exported directory."),
      mountOptions: z
        .array(z.string())
        .default(["nfsvers=4.1", "hard"])
        .describe("Options with which hosts mount new volumes."),
      driver: z.strictObject(chart).prefault({}).describe("Chart of csi-driver-nfs."),
    })
    .optional()
    .describe("NFS for shared volumes (class `nfs-client`, ReadWriteMany)."),
});

const charts = z.strictObject({
  mirror: chartSource
    .optional()
    .describe(
      "Every chart from here: an OCI path or repository URL, such as oci://registry.lan/charts, or a directory of archives (`<chart>-<version>.tgz`) on this machine.",
    ),
});

/**
 * The complete configuration except secrets (see `config/secrets.ts`). Keys are those of
 * `Pulumi.<stack>.yaml` without the `bramble:` prefix.
 */
export const configSchema = z.strictObject({
  cluster: cluster.prefault({}).describe("The Kubernetes cluster."),
  hosts: z.array(host).default([]).describe("The hosts, servers in the order they are changed."),
  ssh: ssh.prefault({}).describe("How hosts are reached."),
  k3s: k3s.prefault({}).describe("Bramble's own k3s."),
  ups: ups.prefault({}).describe("Shut down in order when the battery of the UPS runs low."),
  updates: updates
    .prefault({})
    .describe("Install security updates, and reboot one host at a time where they want it."),
  network: network.prefault({}).describe("Addresses and names."),
  storage: storage.prefault({}).describe("Shared storage."),
  platform: platform.prefault({}).describe("The platform's releases."),
  media: media.prefault({}).describe("The media stack."),
  apps: apps.default({}).describe("Your own apps, by name."),
  services: services.prefault({}).describe("What your apps use: databases and the like."),
  ops: ops.prefault({}).describe("What watches the services and keeps their configurations."),
  charts: charts.prefault({}).describe("Where charts come from."),
  delivery: delivery.prefault({}).describe("Who brings the workloads to the cluster."),
  secrets: secrets.prefault({}).describe("Rules and dates of secrets; never a value."),
});

/** The validated configuration with all defaults applied. */
export type Config = z.output<typeof configSchema>;

/** One host. */
export type HostConfig = Config["hosts"][number];

/** Settings of k3s. */
export type K3sConfig = Config["k3s"];

/** Settings of the media stack. */
export type MediaConfig = Config["media"];
