import {
  deviceOf,
  secretVariables,
  tunDevice,
  type ContainerConfig,
  writableFiles,
} from "./appContainer";
import { containerPath, containersOf, type OwnAppConfig, portOf } from "./apps";
import {
  folderOf,
  foreignSources,
  mediaLibrary,
  type Mount,
  mountsOf,
  ownClaims,
} from "./appVolumes";
import { clusterDns } from "./derived";
import { nearest, type Problem, when } from "./problems";
import type { Config } from "./schema";

const mostReplicas = ({ replicas }: OwnAppConfig): number =>
  typeof replicas === "number" ? replicas : replicas.max;

/** Problems of a volume that Bramble keeps. */
function claimProblems(config: Config, row: OwnAppConfig, mount: Mount): Problem[] {
  const { app, mountPath, volume, claim = "", path } = mount;
  const owner = ownClaims(config.apps).get(claim);
  if (owner === undefined || (volume.size ?? volume.name) === undefined) {
    const message =
      volume.name === undefined
        ? "is missing: set it, such as 5Gi, or name an existing folder with `nfs` or `hostPath`"
        : `is missing: one of the apps with the volume ${claim} has to give it, such as 5Gi`;
    return [{ path: `${path}.size`, message }];
  }
  const { shared, storageClass } = owner.volume;
  const usual = { size: undefined, storageClass: undefined, shared: false, backup: true };
  const differing = (["size", "storageClass", "shared", "backup"] as const).find(
    (key) => volume[key] !== owner.volume[key] && (volume.size ?? volume[key] !== usual[key]),
  );
  const nodes = owner.users.flatMap((user) => config.apps[user]?.node ?? []);
  return [
    ...when(
      owner.isNamed && differing !== undefined,
      `${path}.${differing ?? ""}`,
      `differs from that of ${owner.path}, which is the same volume: give only its \`name\` here`,
    ),
    ...when(
      !shared && mostReplicas(row) > 1,
      path,
      `is on one host's disk, but ${mostReplicas(row)} replicas want it: set \`shared: true\`, or replicas to 1`,
    ),
    ...when(
      !shared && row.canary !== undefined,
      `apps.${app}.canary`,
      `would write to ${mountPath} together with the old version: set \`shared: true\` there, or put the new version into \`image\``,
    ),
    ...when(
      !shared && row.node !== undefined && row.node !== nodes[0],
      `apps.${app}.node`,
      `${row.node ?? ""} cannot have the volume ${claim}, which is on the disk of ${nodes[0] ?? ""}: choose that host, or set \`shared: true\``,
    ),
    ...when(
      volume.shared &&
        storageClass === undefined &&
        config.storage.nfs === undefined &&
        config.cluster.source === "k3s",
      `${path}.shared`,
      "needs an NFS server: set storage.nfs, or leave it out and run one replica",
    ),
  ];
}

/** Problems of a volume whose files Bramble does not keep. */
function folderProblems(config: Config, row: OwnAppConfig, { volume, path }: Mount): Problem[] {
  const [source = "", ...others] = foreignSources.filter((key) => volume[key]);
  const ofClaims = (["size", "name", "storageClass", "shared"] as const).filter(
    (key) => volume[key],
  );
  return [
    ...[...others, ...ofClaims].map((key) => ({
      path: `${path}.${key}`,
      message: `does not go with \`${source}\`: remove one of them`,
    })),
    ...when(
      volume.hostPath !== undefined && row.node === undefined,
      `${path}.hostPath`,
      "is on one host: name that host in `node`",
    ),
    ...when(
      volume.media === true && mediaLibrary(config) === undefined,
      `${path}.media`,
      "needs the media stack, with its library on the server in storage.nfs: name the folder with `nfs` or `hostPath` instead",
    ),
  ];
}

function containerProblems(
  config: Config,
  row: OwnAppConfig,
  container: ContainerConfig,
  path: string,
): Problem[] {
  const { files, volumes, devices } = container;
  const keys = [
    ...Object.values(secretVariables(container)).map((key) => ["secrets", key] as const),
    ...Object.entries(files).flatMap(([at, file]) =>
      typeof file !== "string" && "secret" in file ? [[`files.${at}`, file.secret] as const] : [],
    ),
  ];
  const places = [
    ...Object.keys(volumes).map((at) => [`volumes.${at}`, at.replace(/\/+$/, "")] as const),
    ...Object.keys(files).map((at) => [`files.${at}`, at] as const),
    ...devices.map((one) => ["devices", deviceOf(one).inApp] as const),
  ];
  const hardware = devices.find((one) => deviceOf(one).onHost !== tunDevice);
  return [
    ...keys.flatMap(([at, key]) =>
      when(
        key in config,
        `${path}.${at}`,
        `${key} is a section of the configuration, not a secret: choose another key`,
      ),
    ),
    ...places.flatMap(([key, at], index) =>
      when(
        places.findIndex(([, other]) => other === at) !== index,
        `${path}.${key}`,
        `${at} is mounted twice: remove one`,
      ),
    ),
    ...writableFiles(container).flatMap((file) => {
      const folder = folderOf(container, file);
      const volume = folder === undefined ? undefined : volumes[folder];
      return when(
        (volume?.nfs ?? volume?.hostPath) !== undefined ||
          volume?.media === true ||
          volume?.readOnly === true,
        `${path}.files.${file}`,
        `would be written to ${folder ?? ""}, which Bramble does not change: put the file there yourself`,
      );
    }),
    ...when(
      hardware !== undefined && row.node === undefined,
      `${path}.devices`,
      `${hardware ?? ""} is on one host: name that host in \`node\``,
    ),
    ...when(
      container !== row && typeof container.health === "string",
      `${path}.health`,
      "needs its port: write { port: <port>, path: <path> }",
    ),
  ];
}

function nodeProblems({ cluster, hosts }: Config, { node }: OwnAppConfig, path: string): Problem[] {
  if (node === undefined || cluster.source === "existing") return [];
  const present = hosts.filter(({ state }) => state === "present").map(({ name }) => name);
  return when(
    !present.includes(node),
    `${path}.node`,
    hosts.some(({ name }) => name === node)
      ? `${node} has left the cluster: choose another host`
      : `${node} is not in bramble:hosts${nearest(node, present)}`,
  );
}

/** No network policy knows a pod on its host's network, so nothing that needs one would work. */
function hostNetworkProblems(row: OwnAppConfig, path: string): Problem[] {
  if (!row.hostNetwork) return [];
  const refused = {
    login: row.login === "gate" && "everybody reaches its port at the host's address",
    internet: row.internet !== true && "no network policy applies to it",
    uses: row.uses.length > 0 && "network policies let it in only at an app's `address`",
    networks: row.networks.length > 0 && "network policies let it in only at an app's `address`",
    sysctls: Object.keys(row.sysctls).length > 0 && "they would change the host",
    replicas: mostReplicas(row) > 1 && "all would want the same ports",
    canary: row.canary !== undefined && "both would want the same ports",
  };
  return [
    ...when(row.node === undefined, `${path}.hostNetwork`, "needs a host: name it in `node`"),
    ...Object.entries(refused).flatMap(([key, why]) =>
      why === false
        ? []
        : {
            path: `${path}.${key}`,
            message: `does not go with \`hostNetwork\`, because ${why}: remove one of them`,
          },
    ),
  ];
}

function networkProblems(config: Config, row: OwnAppConfig, path: string): Problem[] {
  if (row.networks.length === 0) {
    return (["aliases", "expose"] as const).flatMap((key) =>
      when(row[key].length > 0, `${path}.${key}`, "has no effect without `networks`: name one"),
    );
  }
  return when(
    clusterDns(config) === undefined,
    `${path}.networks`,
    "needs cluster.dnsAddress: set it to the address that `kubectl -n kube-system get service kube-dns` shows",
  );
}

/** Names that two apps of a network have. */
export function aliasProblems(apps: Config["apps"]): Problem[] {
  const rows = Object.entries(apps);
  const owners = new Map(
    rows.flatMap(([app, { networks }]) => networks.map((one) => [`${one} ${app}`, app])),
  );
  return rows.flatMap(([app, { networks, aliases }]) =>
    aliases.flatMap((alias) =>
      networks.flatMap((network) => {
        const owner = owners.get(`${network} ${alias}`) ?? app;
        owners.set(`${network} ${alias}`, owner);
        return when(
          owner !== app,
          `apps.${app}.aliases`,
          `${alias} also leads to the app ${owner} in the network ${network}: remove it here or there`,
        );
      }),
    ),
  );
}

function portProblems({ port, ports }: OwnAppConfig, path: string): Problem[] {
  const served = Object.entries({ http: port ?? 0, ...ports }).map(([name, given]) => {
    const { number, before = number, protocol } = portOf(given);
    return [name, `${before}/${protocol.toLowerCase()}`] as const;
  });
  return served.flatMap(([name, one], index) =>
    when(
      served.findIndex(([, other]) => other === one) !== index,
      `${path}.ports.${name}`,
      `${one} is there twice: remove one`,
    ),
  );
}

/** A container of a patch that the pod lacks is added, and so needs an image. */
function patchProblems(name: string, { patch, sidecars }: OwnAppConfig): Problem[] {
  const known = { containers: [name], initContainers: Object.keys(sidecars) };
  return Object.entries(known).flatMap(([key, names]) => {
    const given = patch?.[key] ?? [];
    const path = `apps.${name}.patch.${key}`;
    if (!Array.isArray(given)) return [{ path, message: "is no list: write [{ name: … }]" }];
    return (given as ({ name?: unknown; image?: unknown } | null)[]).flatMap((one, index) =>
      when(
        typeof one?.name !== "string" || (!names.includes(one.name) && one.image === undefined),
        `${path}[${index}].name`,
        `names none of the pod's ${key} (${names.join(", ") || "it has none"}): correct it, or give a new container its \`image\``,
      ),
    );
  });
}

/** Settings of an app's pod that contradict each other or the rest of the stack. */
export function podProblems(config: Config, name: string, row: OwnAppConfig): Problem[] {
  const path = `apps.${name}`;
  const reserved = [name, `${name}-before`, `${name}-canary`, "wait", "sysctls", "write-files"];
  return [
    ...mountsOf(name, row).flatMap((mount) =>
      (mount.claim === undefined ? folderProblems : claimProblems)(config, row, mount),
    ),
    ...containersOf(row).flatMap(([sidecar, container]) =>
      containerProblems(config, row, container, containerPath(name, sidecar)),
    ),
    ...Object.keys(row.sidecars).flatMap((sidecar) =>
      when(
        reserved.includes(sidecar) || sidecar.startsWith("await-data-"),
        `${path}.sidecars.${sidecar}`,
        "is the name of another container in the pod: choose another",
      ),
    ),
    ...when(
      row.scheme === "https" && row.port === undefined,
      `${path}.scheme`,
      "needs an HTTP server: set `port` to the port it listens on",
    ),
    ...portProblems(row, path),
    ...nodeProblems(config, row, path),
    ...hostNetworkProblems(row, path),
    ...networkProblems(config, row, path),
    ...patchProblems(name, row),
  ];
}
