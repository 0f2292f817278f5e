import { secretForm } from "../catalogue/secretForms";
import { serverOf } from "./addresses";
import { addressFindings } from "./addressRules";
import {
  backupWarning,
  destinationKinds,
  emergencyRole,
  hasAppBackups,
  hasCopiedVolume,
  signsWildcards,
  usesWildcard,
  usedServices,
} from "./derived";
import { mediaAppNames } from "../catalogue/media";
import { routes } from "../catalogue/routes";
import { serviceNames } from "../catalogue/services";
import { claimName, dataName, formerNames, type OwnAppConfig, secretVariables } from "./apps";
import { gateWarnings } from "./gate";
import { type Findings, formatPath, nearest, type Problem, when } from "./problems";
import { receiverFields, receiverKind } from "./receivers";
import type {
  CertManagerConfig,
  Config,
  K3sConfig,
  MediaConfig,
  MonitoringConfig,
  ReceiverConfig,
  RotationItem,
} from "./schema";
import { neverRuns } from "./schedules";
import { secretsProblems } from "./secretsSchema";

/** Checks all rules that involve more than one field. */
export function checkRules(config: Config): Findings {
  const { k3s, platform, network } = config;
  const addresses = addressFindings(config);
  return {
    problems: [
      ...clusterProblems(config),
      ...peopleProblems(config),
      ...sudoProblems(config),
      ...repeatedNames(config.hosts, "hosts"),
      ...repeatedNames(network.pools, "network.pools"),
      ...addresses.problems,
      ...hostKeyProblems(config),
      ...registryProblems(k3s),
      ...signatureProblems(k3s),
      ...destinationProblems(config),
      ...rotationProblems(k3s),
      ...secretsProblems(config.secrets),
      ...clearSecretProblems(config),
      ...storageProblems(config),
      ...upsProblems(config),
      ...when(
        platform.metallb.enabled && network.pools.length === 0,
        "network.pools",
        "MetalLB has no addresses: list a pool outside your router's DHCP range, or set platform.metallb.enabled to false",
      ),
      ...deliveryProblems(config),
      ...receiverProblems(platform.monitoring),
      ...certificateProblems(platform.certManager, network.domain),
      ...nameProblems(config),
      ...ingressProblems(config),
      ...mediaProblems(config),
      ...Object.entries(config.apps).flatMap(([name, row]) => appProblems(config, name, row)),
      ...sharedNameProblems(config),
    ],
    warnings: [
      ...serverCountWarnings(config),
      ...addresses.warnings,
      ...scheduleWarnings(config),
      ...when(
        platform.traefik.enabled &&
          platform.metallb.enabled &&
          network.ingressAddress === undefined,
        "network.ingressAddress",
        "is not set: Traefik takes a free address of the pools, which may change, and your DNS records would then be wrong; set it (`kubectl -n traefik get service traefik` shows today's)",
      ),
      ...when(
        k3s.embeddedRegistry && Object.keys(k3s.registries.mirrors).length === 0,
        "k3s.embeddedRegistry",
        'shares nothing: list the registries whose images are to be shared, as in k3s.registries.mirrors: { "*": {} }',
      ),
      ...monitoringWarnings(platform.monitoring),
      ...placeWarnings(config),
      ...Object.entries(config.apps).flatMap(([name, { host }]) =>
        when(
          host !== undefined && !platform.traefik.enabled,
          `apps.${name}.host`,
          "has no effect without platform.traefik.enabled",
        ),
      ),
      ...gateWarnings(config),
    ],
  };
}

/** Only a warning, because 31 February is a known way to have a job that runs by hand only. */
function scheduleWarnings({ apps, media }: Config): Problem[] {
  const rows = Object.entries(apps).map(([name, row]) => [`apps.${name}`, row] as const);
  return [...rows, ["media.wiring", media.wiring] as const].flatMap(([path, { schedule = "" }]) =>
    when(neverRuns(schedule), `${path}.schedule`, `${schedule} never runs: there is no such day`),
  );
}

function placeWarnings(config: Config): Problem[] {
  const message = backupWarning(config);
  const path = config.cluster.source === "existing" ? "ops.appBackups" : "k3s.snapshots.offHost";
  return message === undefined ? [] : [{ path, message }];
}

/** Reports list entries with the same name as an earlier one. */
function repeatedNames(rows: readonly { readonly name: string }[], list: string): Problem[] {
  return rows.flatMap(({ name }, index) => {
    const first = rows.findIndex((row) => row.name === name);
    return when(
      first !== index,
      `${list}[${String(index)}].name`,
      `${name} is already the name of ${list}[${String(first)}]: names must differ`,
    );
  });
}

function clusterProblems({ cluster, hosts }: Config): Problem[] {
  if (cluster.source === "existing") {
    return when(
      hosts.length > 0,
      "hosts",
      "an existing cluster has no hosts of Bramble's: remove the list or set cluster.source to k3s",
    );
  }
  const present = hosts.filter(({ state }) => state === "present");
  return [
    ...when(
      !present.some(({ role }) => role === "server"),
      "hosts",
      present.length === 0
        ? "no host: list at least one with role server, or set cluster.source to existing"
        : "agents need a server: give at least one present host the role server",
    ),
    ...(["kubeconfigPath", "context"] as const).flatMap((key) =>
      when(
        cluster[key] !== undefined,
        `cluster.${key}`,
        `${cluster[key] ?? ""} is for an existing cluster only: remove it or set cluster.source to existing`,
      ),
    ),
  ];
}

function serverCountWarnings({ cluster, hosts }: Config): Problem[] {
  const servers = hosts.filter(({ role, state }) => role === "server" && state === "present");
  const count = servers.length;
  if (cluster.source === "existing") return [];
  return [
    ...when(
      count === 1,
      "hosts",
      "one server: the cluster is down whenever it is; three survive the loss of one",
    ),
    ...when(
      count > 0 && count % 2 === 0,
      "hosts",
      `${String(count)} servers survive no more losses than ${String(count - 1)}: use an odd number`,
    ),
  ];
}

function peopleProblems({ cluster: { people } }: Config): Problem[] {
  return people.flatMap(({ role, namespaces }, index) => {
    const path = `cluster.people[${String(index)}]`;
    if (role === emergencyRole.name) return [{ path: `${path}.role`, message: emergencyRole.why }];
    const first = people.findIndex(
      (row) => row.role === role && (row.namespaces === undefined) === (namespaces === undefined),
    );
    return when(
      first !== index,
      path,
      `${role} is already in cluster.people[${String(first)}]: list its namespaces there`,
    );
  });
}

function sudoProblems({ ssh, hosts }: Config): Problem[] {
  return hosts.flatMap(({ user = ssh.user, state }, index) =>
    when(
      ssh.sudo === "scripts" && user === "root" && state === "present",
      `hosts[${String(index)}].user`,
      "root needs no sudo, so ssh.sudo: scripts would limit nothing: log in as another user, or set it to all",
    ),
  );
}

function hostKeyProblems({ ssh, hosts }: Config): Problem[] {
  if (!ssh.requireHostKeys) return [];
  return [
    ...hosts.flatMap(({ name, address, hostKey, state }, index) =>
      when(
        hostKey === undefined && state === "present",
        `hosts[${String(index)}].hostKey`,
        `${name} has no pinned host key: run \`bramble hosts trust\` (or set ssh.requireHostKeys to false and accept any machine at ${address})`,
      ),
    ),
    ...when(
      ssh.bastion !== undefined && ssh.bastion.hostKey === undefined,
      "ssh.bastion.hostKey",
      "the bastion has no pinned host key: run `bramble hosts trust` (or set ssh.requireHostKeys to false)",
    ),
  ];
}

/**
 * The first Kubernetes 1.x minor version in which k3s can rotate each credential of a running
 * cluster.
 *
 * @see https://docs.k3s.io/cli/token
 * @see https://docs.k3s.io/cli/certificate
 * @see https://docs.k3s.io/cli/secrets-encrypt
 */
const rotatableSince: Readonly<Record<RotationItem, number>> = {
  serverToken: 28,
  agentToken: 28,
  certificates: 22,
  certificateAuthority: 27,
  secretsKey: 28,
};

function rotationProblems({ version, rotation }: K3sConfig): Problem[] {
  const minor = Number(/^v1\.(\d+)\./.exec(version)?.[1] ?? 0);
  return (Object.keys(rotatableSince) as RotationItem[]).flatMap((item) =>
    when(
      rotation[item] > 1 && minor < rotatableSince[item],
      `k3s.rotation.${item}`,
      `k3s ${version} cannot rotate this: it needs v1.${String(rotatableSince[item])} or newer`,
    ),
  );
}

/** Registry settings that k3s would silently ignore. */
function registryProblems({ registries: { mirrors, configs } }: K3sConfig): Problem[] {
  return [
    ...Object.entries(mirrors).flatMap(([name, { endpoints, rewrite }]) =>
      when(
        endpoints.length === 0 && Object.keys(rewrite).length > 0,
        `k3s.registries.mirrors.${name}.rewrite`,
        "rewrites names at endpoints, but there is none: list `endpoints` or remove it",
      ),
    ),
    ...Object.entries(configs).flatMap(([name, { tls }]) =>
      when(
        tls.caFile !== undefined && tls.insecureSkipVerify,
        `k3s.registries.configs.${name}.tls`,
        "a CA to check against and no check at all: drop `insecureSkipVerify` or `caFile`",
      ),
    ),
  ];
}

/** Settings with which an image would run unchecked, or never. */
function signatureProblems({ signedImages, version, registries }: K3sConfig): Problem[] {
  if (signedImages.length === 0) return [];
  const [, minor, patch] = /^v1\.(\d+)\.(\d+)/.exec(version) ?? [];
  const named = Object.entries(registries.mirrors).flatMap(([name, { endpoints }]) =>
    endpoints.filter((endpoint) => new URL(endpoint).host !== name),
  );
  return [
    ...when(
      Number(minor) * 1000 + Number(patch) < 35_003,
      "k3s.signedImages",
      `k3s ${version} checks no signatures: it needs v1.35.3 or newer`,
    ),
    ...signedImages.flatMap(({ images, repository, key }, index) =>
      when(
        key === undefined
          ? repository === undefined && !images.startsWith("ghcr.io/")
          : repository !== undefined,
        `k3s.signedImages[${String(index)}]`,
        `does not say who signs ${images}: set either \`repository\` or \`key\``,
      ),
    ),
    ...Object.entries(registries.configs).flatMap(([name, { auth }]) =>
      when(
        auth && named.some((endpoint) => new URL(endpoint).host === name),
        `k3s.registries.configs.${name}.auth`,
        "a mirror with a login does not work with k3s.signedImages: let it answer without one, or name its images directly",
      ),
    ),
  ];
}

/**
 * Each kind of backup needs exactly one destination. App backups without a destination use that of
 * the snapshots.
 */
function destinationProblems({ k3s: { snapshots }, ops: { appBackups } }: Config): Problem[] {
  const { offHost } = snapshots;
  const placesOf = (copies: typeof appBackups | typeof offHost) =>
    destinationKinds.filter((kind) => copies?.[kind] !== undefined);
  const several = (path: string, places: readonly string[]) =>
    when(places.length > 1, path, `names ${places.join(" and ")}: keep exactly one`);
  return [
    ...when(
      offHost !== undefined && placesOf(offHost).length === 0,
      "k3s.snapshots.offHost",
      `names no destination: set one of ${destinationKinds.join(", ")}`,
    ),
    ...several("k3s.snapshots.offHost", placesOf(offHost)),
    ...several("ops.appBackups", placesOf(appBackups)),
  ];
}

function storageProblems({ storage: { nfs }, media, cluster, hosts }: Config): Problem[] {
  if (nfs === undefined) {
    // On a k3s cluster of Bramble, only `storage.nfs` provides the class `nfs-client`.
    return (["mediaClass", "configClass"] as const).flatMap((key) =>
      when(
        media.enabled && cluster.source === "k3s" && media.storage[key] === "nfs-client",
        `media.storage.${key}`,
        "nfs-client needs an NFS server: set storage.nfs, name another class (local-path keeps the data on one host), or set media.enabled to false",
      ),
    );
  }
  if ((nfs.server === undefined) === (nfs.host === undefined)) {
    const message =
      "name either `server` (a NAS) or `host` (a host that exports its SSD), not both";
    return [{ path: "storage.nfs", message }];
  }
  return when(
    nfs.host !== undefined && !hosts.some(({ name }) => name === nfs.host),
    "storage.nfs.host",
    `${nfs.host ?? ""} is not the name of a host in \`hosts\``,
  );
}

function upsProblems({ ups, hosts }: Config): Problem[] {
  return [
    ...when(
      ups.shutdownAt !== undefined && ups.server === undefined && ups.host === undefined,
      "ups",
      "name the UPS: `host` (it has the USB cable) or `server` (a NAS); without it no host is shut down",
    ),
    ...when(
      ups.server !== undefined && ups.host !== undefined,
      "ups",
      "name either `host` (it has the USB cable) or `server` (a NAS), not both",
    ),
    ...when(
      ups.host !== undefined && !hosts.some(({ name }) => name === ups.host),
      "ups.host",
      `${ups.host ?? ""} is not the name of a host in \`hosts\``,
    ),
  ];
}

/** Private DNS zones. Nobody can prove ownership of a name in them, as public CAs require. */
const privateZones = ["arpa", "home", "internal", "invalid", "lan", "local", "localhost", "test"];

/** Certificate settings that Let's Encrypt or cert-manager does not support. */
function certificateProblems(config: CertManagerConfig, domain: string): Problem[] {
  const { enabled, issuer, email, dns01 } = config;
  if (!enabled) return [];
  const isPrivate = issuer === "bramble-ca";
  const path = "platform.certManager";
  return [
    ...when(
      email === undefined && !isPrivate,
      `${path}.email`,
      `${issuer} needs an account: set your e-mail address, or set issuer to bramble-ca`,
    ),
    ...when(
      email === undefined && isPrivate && dns01 !== undefined,
      `${path}.dns01`,
      "is for Let's Encrypt, which needs an account: set email, or remove it",
    ),
    ...when(
      !isPrivate && privateZones.includes(domain.split(".").at(-1) ?? ""),
      `${path}.issuer`,
      `${issuer} signs no names under ${domain}, a private zone: set network.domain to a domain you own, or issuer to bramble-ca`,
    ),
    ...when(
      usesWildcard(config) && !signsWildcards(config),
      `${path}.certificates`,
      `${issuer} signs a wildcard for DNS-01 alone: set dns01, or certificates to perHost`,
    ),
  ];
}

/** Names and routes need an address to lead to, and a record needs a token. */
function nameProblems({ network, platform: { certManager } }: Config): Problem[] {
  const wanted = (["dnsRecord", "dnsAddress", "remote"] as const).filter((key) => network[key]);
  const message = "has no address to lead to: set network.ingressAddress to an address of a pool";
  return [
    ...(network.ingressAddress ? [] : wanted.map((key) => ({ path: `network.${key}`, message }))),
    ...when(
      network.dnsRecord && !(certManager.enabled && certManager.dns01),
      "network.dnsRecord",
      "has no token for the DNS zone: set platform.certManager.dns01, or dnsRecord to false",
    ),
  ];
}

function ingressProblems(config: Config): Problem[] {
  const { type, url } = config.platform.ingress.authentication;
  const path = "platform.ingress.authentication.url";
  return [
    ...loginProblems(config),
    ...when(
      type === "forward" && url === undefined,
      path,
      "is missing: name the server that checks requests, or set type to basic",
    ),
    ...when(
      type !== "forward" && url !== undefined,
      path,
      `${url ?? ""} is for type forward only: set type to forward or remove it`,
    ),
  ];
}

function loginProblems({ platform: { ingress, traefik }, network: { domain } }: Config): Problem[] {
  const { type, users } = ingress.authentication;
  const path = "platform.ingress.authentication";
  const isOn = type === "users";
  return [
    ...repeatedNames(users, `${path}.users`),
    ...when(
      !isOn && users.length > 0,
      `${path}.users`,
      "is for type users only: set type to users or remove it",
    ),
    ...when(
      isOn && !users.some(({ role }) => role === "admin"),
      `${path}.users`,
      "has no admin: give one of them the role admin",
    ),
    ...when(
      isOn && !traefik.enabled,
      `${path}.type`,
      "users needs Traefik, which sends people to the login page: set platform.traefik.enabled to true",
    ),
    ...when(
      isOn && domain === "home.arpa",
      "network.domain",
      "browsers share no login between names directly under home.arpa: use a name below it, such as bramble.home.arpa",
    ),
  ];
}

function fieldProblems(row: ReceiverConfig, index: number): Problem[] {
  const path = `platform.monitoring.receivers[${String(index)}]`;
  const { needs, takes } = receiverKind(row.type);
  return [
    ...needs.flatMap((field) =>
      when(
        row[field] === undefined,
        `${path}.${field}`,
        `is missing: a receiver of type ${row.type} needs ${needs.join(", ")}`,
      ),
    ),
    ...receiverFields.flatMap((field) =>
      when(
        row[field] !== undefined && ![...needs, ...takes].includes(field),
        `${path}.${field}`,
        `a receiver of type ${row.type} does not take it: remove it`,
      ),
    ),
  ];
}

function receiverProblems({ receivers }: MonitoringConfig): Problem[] {
  return [
    ...repeatedNames(receivers, "platform.monitoring.receivers"),
    ...receivers.flatMap(fieldProblems),
  ];
}

/** Valid settings with which nobody receives alerts. */
export function monitoringWarnings({ enabled, receivers }: MonitoringConfig): Problem[] {
  if (!enabled) return [];
  const path = "platform.monitoring.receivers";
  if (receivers.length === 0) {
    const message =
      "nobody gets alerts: they only show in Alertmanager and Grafana; list a receiver";
    return [{ path, message }];
  }
  return (["critical", "warning"] as const).flatMap((severity) =>
    when(
      !receivers.some((row) => row.severities.includes(severity)),
      path,
      `no receiver takes alerts of severity ${severity}`,
    ),
  );
}

function mediaProblems({ media, cluster, platform }: Config): Problem[] {
  if (!media.enabled) return [];
  const { transcoding, podSecurity, exporters, login, wiring } = media;
  return [
    ...when(
      transcoding !== undefined &&
        (transcoding.device === undefined) === (transcoding.resource === undefined),
      "media.transcoding",
      "name either `device` (a path on the node) or `resource` (of a device plugin)",
    ),
    ...when(
      transcoding?.device !== undefined && podSecurity !== "privileged",
      "media.transcoding.device",
      `a device of the node is for privileged pods alone, which ${podSecurity} refuses: set media.podSecurity to privileged, or use a device plugin's \`resource\``,
    ),
    ...when(
      exporters.enabled === true && cluster.source === "k3s" && !platform.monitoring.enabled,
      "media.exporters.enabled",
      "nothing would collect the metrics: set platform.monitoring.enabled to true",
    ),
    ...when(
      login.method === "external" && !wiring.enabled,
      "media.login.method",
      "external is for wired apps: set media.wiring.enabled to true, or leave it out",
    ),
  ];
}

/** Names at `https://<name>.<network.domain>` that an app cannot have, and what they belong to. */
function takenHosts(config: Config, before: string): Map<string, string> {
  const { media, apps, platform } = config;
  const { type } = platform.ingress.authentication;
  return new Map([
    ...routes.map(({ host }) => [host, "the platform"] as const),
    ["status", "the status page"],
    ...(type === "users" ? [["login", "the login page"] as const] : []),
    ...usedServices(config).flatMap((name) => {
      const settings = config.services[name];
      return "host" in settings ? [[settings.host, `services.${name}`] as const] : [];
    }),
    ...shippedApps(media).map((name) => [name, `media.apps.${name}`] as const),
    ...Object.entries(apps)
      .slice(0, Object.keys(apps).indexOf(before))
      .flatMap(([name, { host }]) => (host === undefined ? [] : [[host, `apps.${name}`] as const])),
  ]);
}

function shippedApps(media: MediaConfig): string[] {
  return media.enabled ? mediaAppNames.filter((name) => media.apps[name].enabled) : [];
}

/** Settings of one of the user's apps that contradict each other or the rest of the stack. */
function appProblems(config: Config, name: string, app: OwnAppConfig): Problem[] {
  const { port, host, schedule, replicas, volumes, uses, previous, canary } = app;
  const { domain } = config.network;
  const path = `apps.${name}`;
  const most = typeof replicas === "number" ? replicas : replicas.max;
  const owner = host === undefined ? undefined : takenHosts(config, name).get(host);
  const isReachable = port !== undefined || Object.keys(app.ports).length > 0;
  const lasting = {
    port,
    ports: Object.keys(app.ports)[0],
    host,
    address: app.address,
    replicas: replicas === 1 ? undefined : replicas,
    before: app.before,
    metrics: app.metrics,
  };
  return [
    ...when(
      shippedApps(config.media).includes(name),
      path,
      `${name} is already an app of the media stack: choose another name, or turn that one off (media.apps.${name}.enabled)`,
    ),
    ...formerNames(app).flatMap((former) =>
      when(
        Object.hasOwn(config.apps, former) ||
          serviceNames.some((service) => service === former) ||
          Object.values(config.apps).some(
            (other) => other !== app && formerNames(other).includes(former),
          ),
        `${path}.formerly`,
        `${former} is in use, and two apps cannot have the same data: remove it here or there`,
      ),
    ),
    ...when(
      dataName(name, app) === "app" && app.uses.includes("postgres"),
      path,
      "PostgreSQL has a user of this name already: choose another name",
    ),
    ...when(
      serviceNames.some((service) => service === name),
      path,
      `${name} is the name of a service that apps can use: choose another name`,
    ),
    ...Object.entries(lasting).flatMap(([key, value]) =>
      when(
        schedule !== undefined && value !== undefined,
        `${path}.${key}`,
        "is for apps that run always: remove it, or `schedule`",
      ),
    ),
    ...(["host", "health", "metrics"] as const).flatMap((key) =>
      when(
        app[key] !== undefined && port === undefined && schedule === undefined,
        `${path}.${key}`,
        "needs an HTTP server: set `port` to the port it listens on",
      ),
    ),
    ...when(
      (app.metrics !== undefined || Object.keys(app.alerts).length > 0) &&
        config.cluster.source === "k3s" &&
        !config.platform.monitoring.enabled,
      `${path}.${app.metrics === undefined ? "alerts" : "metrics"}`,
      "needs Prometheus: set platform.monitoring.enabled to true",
    ),
    ...when(
      app.address !== undefined && !isReachable && schedule === undefined,
      `${path}.address`,
      "leads to no port: set `port` or `ports`",
    ),
    ...when(
      app.login === "gate" && host === undefined,
      `${path}.login`,
      "gate stands before a `host` only: set one, or remove it",
    ),
    ...(["previous", "canary"] as const).flatMap((key) =>
      when(
        app[key] !== undefined && host === undefined,
        `${path}.${key}`,
        "shares the requests to a `host`: set one, or remove it",
      ),
    ),
    ...when(
      canary !== undefined && previous !== undefined,
      `${path}.canary`,
      "has to wait until `previous` is gone: requests are shared by two sides only",
    ),
    ...when(
      canary?.image === app.image,
      `${path}.canary.image`,
      "is the version that runs already: name the new one, or remove `canary`",
    ),
    ...when(
      previous !== undefined && serverOf(previous.url).hostname === `${host ?? ""}.${domain}`,
      `${path}.previous.url`,
      `${previous?.url ?? ""} leads to this app: name the old system by its IP address`,
    ),
    ...when(
      owner !== undefined,
      `${path}.host`,
      `${host ?? ""} is taken by ${owner ?? ""}: choose another name`,
    ),
    ...when(
      typeof replicas !== "number" && replicas.min > replicas.max,
      `${path}.replicas`,
      "has a `min` above its `max`: swap them",
    ),
    ...Object.entries(volumes).flatMap(([folder, { shared }]) => [
      ...when(
        !shared && most > 1,
        `${path}.volumes.${folder}`,
        `is on one host's disk, but ${String(most)} replicas want it: set \`shared: true\`, or replicas to 1`,
      ),
      ...when(
        !shared && canary !== undefined,
        `${path}.canary`,
        `would write to ${folder} together with the old version: set \`shared: true\` there, or put the new version into \`image\``,
      ),
      ...when(
        shared && config.storage.nfs === undefined && config.cluster.source === "k3s",
        `${path}.volumes.${folder}.shared`,
        "needs an NFS server: set storage.nfs, or leave it out and run one replica",
      ),
    ]),
    ...uses.flatMap((used, index) => {
      const known = [...serviceNames, ...Object.keys(config.apps).filter((one) => one !== name)];
      return when(
        !known.includes(used),
        `${path}.uses[${String(index)}]`,
        `${used} is no service and not in bramble:apps${nearest(used, known)}`,
      );
    }),
    ...Object.values(secretVariables(app)).flatMap((key) =>
      when(
        key in config,
        `${path}.secrets`,
        `${key} is a section of the configuration, not a secret: choose another key`,
      ),
    ),
  ];
}

/** Objects of apps that would get the same name, which is put together from several. */
function sharedNameProblems(config: Config): Problem[] {
  const { apps, platform } = config;
  const hasBackups = hasAppBackups(config) && Object.values(apps).some(hasCopiedVolume);
  const reserved = [
    ...(platform.namespaces.networkPolicies
      ? [{ path: "platform.namespaces.networkPolicies", what: "the name default-deny" }]
      : []),
    ...(hasBackups ? [{ path: "ops.appBackups", what: "the name app-backups" }] : []),
  ];
  const objects = Object.entries(apps).flatMap(([name, row]) => {
    const object = (key: string, what: string) => ({ path: `apps.${name}${key}`, what });
    const workload = (key: string, suffix: string) => object(key, `the name ${name}${suffix}`);
    return [
      workload("", ""),
      ...(row.before ? [workload(".before", "-before")] : []),
      ...(row.canary ? [workload(".canary", "-canary")] : []),
      ...(row.canary && row.before ? [workload(".canary", "-canary-before")] : []),
      ...(row.login === "gate" && row.address && Object.keys(row.ports).length > 0
        ? [workload(".address", "-address")]
        : []),
      ...(row.schedule ? [object("", `the CronJob ${name}`)] : []),
      ...Object.entries(row.volumes).flatMap(([folder, { backup }]) => {
        const [key, claim] = [`.volumes.${folder}`, claimName(dataName(name, row), folder)];
        const job = backup && hasBackups ? [object(key, `the CronJob backup-${claim}`)] : [];
        return [object(key, `the claim ${claim}`), ...job];
      }),
    ];
  });
  const problems = objects.flatMap((object) => {
    const first = [...reserved, ...objects].find(({ what }) => what === object.what) ?? object;
    return when(
      first !== object,
      object.path,
      `needs ${object.what}, and so does ${first.path}: give the newer one another name or path`,
    );
  });
  return problems.filter(({ path }, index) => path !== problems[index - 1]?.path);
}

/** Settings that Argo CD needs to deploy the workloads. */
export function deliveryProblems({ delivery, platform, cluster, media }: Config): Problem[] {
  if (delivery.by === "pulumi") return [];
  const installed = platform.argocd.enabled;
  return [
    ...when(
      delivery.repository === undefined,
      "delivery.repository",
      "is missing: name the Git repository that holds the rendered files, or set delivery.by to pulumi",
    ),
    ...when(
      !installed && cluster.source === "k3s",
      "platform.argocd.enabled",
      "is false, but Argo CD is to deliver: set it to true, or delivery.by to pulumi",
    ),
    ...when(
      !installed && delivery.notifications !== "none",
      "delivery.notifications",
      "can be set up in Bramble's own Argo CD only: set it to none, or platform.argocd.enabled to true",
    ),
    ...when(
      Object.keys(media.adopted).length > 0,
      "media.adopted",
      "Argo CD delivers whole objects only: remove these lines and run `pulumi up`, before delivery.by is argocd",
    ),
    ...repeatedNames(delivery.environments, "delivery.environments"),
  ];
}

function texts(value: unknown, path: readonly PropertyKey[]): [readonly PropertyKey[], string][] {
  if (typeof value === "string") return [[path, value]];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    texts(part, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

/**
 * Reports unencrypted secrets in any setting, because they would be visible in Git, previews and
 * logs. The message does not contain the secret.
 */
export function clearSecretProblems(config: object): Problem[] {
  return texts(config, []).flatMap(([path, text]) => {
    const what = secretForm(text, "configuration");
    if (what === undefined) return [];
    return {
      path: formatPath(path),
      message: `holds ${what} in clear text: take it out, change it where it is valid, and keep the new one as a secret (docs/secrets.md)`,
    };
  });
}
