import { type Image, images } from "./images";
import type { WebAccess } from "./routes";

/** The media apps in deployment order. */
export const mediaAppNames = [
  "prowlarr",
  "qbittorrent",
  "sabnzbd",
  "radarr",
  "sonarr",
  "lidarr",
  "overseerr",
  "plex",
] as const;

/** Name of a media app, also used for its Deployment and Service. */
export type MediaAppName = (typeof mediaAppNames)[number];

/** A port, with the same number in the container and on the Service. */
interface AppPort {
  /** Port name, at most 15 characters. */
  readonly name: string;
  readonly number: number;
  readonly protocol: "TCP" | "UDP";
}

/** A value of the stack's Secret that an app uses. */
interface AppSecret {
  readonly key: MediaSecretKey;
  /** Environment variable that contains the value. */
  readonly variable: string;
  /**
   * `environment`: the app reads the variable itself. `file`: the app only reads a settings file,
   * so an init container writes the value into it before the app starts.
   */
  readonly appliedBy: "environment" | "file";
  /** The app also starts if the key is missing from the Secret. */
  readonly optional?: true;
}

/** An amount of CPU and memory, as Kubernetes quantities. */
interface Amount {
  readonly cpu: string;
  readonly memory: string;
}

/** An app of the media stack: everything that is the same on every cluster. */
export interface MediaAppRow {
  /** Name of its Deployment, Service and DNS entry. */
  readonly name: MediaAppName;
  /** Label `app.kubernetes.io/component`. */
  readonly component: string;
  /** A one-sentence description. */
  readonly description: string;
  /** Project page. */
  readonly website: string;
  readonly image: Image;
  /** Sync wave. The app is deployed when all apps of lower waves are ready. */
  readonly wave: number;
  /** The first port serves the web interface. */
  readonly ports: readonly [AppPort, ...AppPort[]];
  /** Path of the web interface. Default: `/`. */
  readonly webPath?: string;
  /** Access to its web interface through the ingress. */
  readonly access: WebAccess;
  /** HTTP health check on the web port that needs no credentials. */
  readonly health: { readonly path: string };
  /**
   * Set if its first visitor would become its administrator. The app then listens on this port of
   * `localhost`, behind a proxy that asks for this key until there is one.
   */
  readonly firstVisitor?: { readonly port: number; readonly key: MediaSecretKey };
  /** Directory in the container for settings and database. */
  readonly configPath: string;
  /**
   * Access to the shared media volume. Apps with `none` keep running when the NFS server is down.
   */
  readonly media: "none" | "read" | "write";
  /**
   * User that the image runs as. `rootFirst`: starts as root and drops to PUID and PGID. `either`:
   * like `rootFirst`, but can also start unprivileged. `unprivileged`: never root.
   */
  readonly user: "rootFirst" | "either" | "unprivileged";
  /** Environment variables in addition to those of the stack. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly secrets: readonly AppSecret[];
  readonly requests: Amount;
  readonly limits: Amount;
  /** Prefers nodes without etcd, if there are any. */
  readonly avoidsEtcd?: true;
  /** Apps of the stack that it connects to. */
  readonly calls: readonly MediaAppName[];
}

/** A value in the Secret `media-stack-secrets`. */
interface MediaSecretRow {
  /** The app that uses it. */
  readonly app: MediaAppName;
  /**
   * How the value is generated if the stack's config does not set it. `apiKey`: 32 random
   * hexadecimal digits, like the keys that the apps generate. `password`: 32 random letters and
   * digits. `never`: only the user can obtain it, and the Secret lacks the key until it is set.
   */
  readonly generated: "apiKey" | "password" | "never";
  /** Key in the stack's encrypted config that overrides the generated value. */
  readonly configKey: string;
}

/** All keys of the Secret, in order. */
export const mediaSecrets = {
  "prowlarr-api-key": { app: "prowlarr", generated: "apiKey", configKey: "prowlarrApiKey" },
  "radarr-api-key": { app: "radarr", generated: "apiKey", configKey: "radarrApiKey" },
  "sonarr-api-key": { app: "sonarr", generated: "apiKey", configKey: "sonarrApiKey" },
  "lidarr-api-key": { app: "lidarr", generated: "apiKey", configKey: "lidarrApiKey" },
  "sabnzbd-api-key": { app: "sabnzbd", generated: "apiKey", configKey: "sabnzbdApiKey" },
  "overseerr-api-key": { app: "overseerr", generated: "apiKey", configKey: "overseerrApiKey" },
  "plex-claim-token": { app: "plex", generated: "never", configKey: "plexClaimToken" },
  "qbittorrent-password": {
    app: "qbittorrent",
    generated: "password",
    configKey: "qbittorrentPassword",
  },
} as const satisfies Record<string, MediaSecretRow>;

/** A key of the Secret. */
export type MediaSecretKey = keyof typeof mediaSecrets;

/** Config keys that can set a value of the Secret. */
export type MediaSecretConfigKey = (typeof mediaSecrets)[MediaSecretKey]["configKey"];

export const mediaSecretKeys = Object.keys(mediaSecrets) as MediaSecretKey[];

const downloadClients = ["qbittorrent", "sabnzbd"] as const;

const libraryManagers = ["radarr", "sonarr", "lidarr"] as const;

function web(number: number): AppPort {
  return { name: "http", number, protocol: "TCP" };
}

/**
 * Without a configured login, these apps are open to everyone. `/api` and `/feed` always require
 * the API key.
 */
const servarrAccess: WebAccess = {
  authentication: "gate",
  keyedPaths: [
    { path: "/api/", type: "Prefix" },
    { path: "/feed/", type: "Prefix" },
  ],
};

interface ServarrFields {
  readonly name: "prowlarr" | (typeof libraryManagers)[number];
  readonly component: string;
  readonly description: string;
  readonly image: Image;
  readonly wave: number;
  readonly port: number;
  readonly media: MediaAppRow["media"];
  readonly limits: MediaAppRow["limits"];
  readonly calls: readonly MediaAppName[];
}

/**
 * Prowlarr, Radarr, Sonarr and Lidarr share a code base. Each reads its API key from
 * `<NAME>__AUTH__APIKEY`, which overrides the key in its config.xml, and has the health check
 * `/ping`.
 *
 * @see https://wiki.servarr.com/radarr/environment-variables
 */
function servarr({ port, ...fields }: ServarrFields): MediaAppRow {
  const { name } = fields;
  return {
    ...fields,
    website: `https://wiki.servarr.com/${name}`,
    ports: [web(port)],
    access: servarrAccess,
    health: { path: "/ping" },
    configPath: "/config",
    user: "either",
    secrets: [
      {
        key: `${name}-api-key`,
        variable: `${name.toUpperCase()}__AUTH__APIKEY`,
        appliedBy: "environment",
      },
    ],
    requests: { cpu: "50m", memory: "256Mi" },
  };
}

const overseerr: MediaAppRow = {
  name: "overseerr",
  component: "request-manager",
  description: "Takes requests for films and series and hands them to Radarr and Sonarr",
  website: "https://overseerr.dev",
  image: images.overseerr,
  wave: 3,
  ports: [web(5055)],
  access: { authentication: "own" },
  // `/api/v1/status` asks GitHub for updates, and hangs without the Internet.
  health: { path: "/api/v1/settings/public" },
  firstVisitor: { port: 5056, key: "overseerr-api-key" },
  configPath: "/config",
  media: "none",
  user: "rootFirst",
  // Overseerr only reads its API key from settings.json. Seerr reads the variable.
  secrets: [{ key: "overseerr-api-key", variable: "API_KEY", appliedBy: "file" }],
  requests: { cpu: "50m", memory: "256Mi" },
  limits: { cpu: "1", memory: "1Gi" },
  calls: ["plex", "radarr", "sonarr"],
};

/** The media apps, in the order they are deployed. */
export const mediaApps: Readonly<Record<MediaAppName, MediaAppRow>> = {
  prowlarr: servarr({
    name: "prowlarr",
    component: "indexer-manager",
    description: "Keeps the indexers and hands them to Radarr, Sonarr and Lidarr",
    image: images.prowlarr,
    wave: 1,
    port: 9696,
    media: "none",
    limits: { cpu: "1", memory: "512Mi" },
    calls: [...libraryManagers, ...downloadClients],
  }),
  qbittorrent: {
    name: "qbittorrent",
    component: "download-client",
    description: "Downloads by BitTorrent",
    website: "https://www.qbittorrent.org",
    image: images.qbittorrent,
    wave: 1,
    ports: [
      web(8080),
      { name: "torrent-tcp", number: 6881, protocol: "TCP" },
      { name: "torrent-udp", number: 6881, protocol: "UDP" },
    ],
    access: { authentication: "own" },
    health: { path: "/" },
    configPath: "/config",
    media: "write",
    user: "either",
    environment: { WEBUI_PORT: "8080", TORRENTING_PORT: "6881" },
    // No environment variable sets the password. The settings file contains a PBKDF2 hash.
    secrets: [{ key: "qbittorrent-password", variable: "QBITTORRENT_PASSWORD", appliedBy: "file" }],
    requests: { cpu: "100m", memory: "1Gi" },
    limits: { cpu: "2", memory: "2Gi" },
    calls: [],
  },
  sabnzbd: {
    name: "sabnzbd",
    component: "download-client",
    description: "Downloads from Usenet",
    website: "https://sabnzbd.org",
    image: images.sabnzbd,
    wave: 1,
    ports: [web(8080)],
    // SABnzbd has no login by default, and only accepts requests for the host name of its pod.
    access: {
      authentication: "gate",
      keyedPaths: [
        { path: "/api", type: "Exact" },
        { path: "/sabnzbd/api", type: "Exact" },
      ],
      hostHeader: "sabnzbd",
    },
    health: { path: "/api?mode=version" },
    configPath: "/config",
    media: "write",
    user: "either",
    // SABnzbd only reads its API key from sabnzbd.ini.
    secrets: [{ key: "sabnzbd-api-key", variable: "SABNZBD_API_KEY", appliedBy: "file" }],
    requests: { cpu: "100m", memory: "256Mi" },
    limits: { cpu: "2", memory: "1Gi" },
    calls: [],
  },
  radarr: servarr({
    name: "radarr",
    component: "library-manager",
    description: "Finds films, has them downloaded and files them in the library",
    image: images.radarr,
    wave: 2,
    port: 7878,
    media: "write",
    limits: { cpu: "2", memory: "1Gi" },
    calls: ["prowlarr", ...downloadClients, "plex"],
  }),
  sonarr: servarr({
    name: "sonarr",
    component: "library-manager",
    description: "Finds series, has them downloaded and files them in the library",
    image: images.sonarr,
    wave: 2,
    port: 8989,
    media: "write",
    limits: { cpu: "2", memory: "1Gi" },
    calls: ["prowlarr", ...downloadClients, "plex"],
  }),
  lidarr: servarr({
    name: "lidarr",
    component: "library-manager",
    description: "Finds music, has it downloaded and files it in the library",
    image: images.lidarr,
    wave: 2,
    port: 8686,
    media: "write",
    limits: { cpu: "2", memory: "1Gi" },
    calls: ["prowlarr", ...downloadClients, "plex"],
  }),
  overseerr,
  plex: {
    name: "plex",
    component: "media-server",
    description: "Serves the library to televisions, phones and browsers",
    website: "https://www.plex.tv",
    image: images.plex,
    wave: 4,
    ports: [web(32400)],
    webPath: "/web",
    access: { authentication: "own" },
    health: { path: "/identity" },
    configPath: "/config",
    media: "read",
    user: "rootFirst",
    // Exchanged for a permanent token on first start. Ignored once the server is claimed.
    secrets: [
      {
        key: "plex-claim-token",
        variable: "PLEX_CLAIM",
        appliedBy: "environment",
        optional: true,
      },
    ],
    requests: { cpu: "500m", memory: "4Gi" },
    limits: { cpu: "4", memory: "8Gi" },
    avoidsEtcd: true,
    calls: [],
  },
};

/**
 * Overseerr's successor. It is deployed under the name `overseerr`, so that its address, API key
 * and all links remain valid. It migrates Overseerr's configuration automatically.
 *
 * @see https://docs.seerr.dev/migration-guide
 */
export const seerr: MediaAppRow = {
  ...overseerr,
  website: "https://seerr.dev",
  image: images.seerr,
  configPath: "/app/config",
  user: "unprivileged",
  secrets: [{ key: "overseerr-api-key", variable: "API_KEY", appliedBy: "environment" }],
};

/** An exporter that provides an app's metrics for Prometheus. */
export interface ExporterRow {
  /** The app. Also the name of the exporter's container and port. */
  readonly app: MediaAppName;
  readonly image: Image;
  readonly args: readonly string[];
  /** Port of `/metrics`. Must be unique, because all exporters share a pod. */
  readonly port: number;
  /** Health check path that does not query the app. Default: a TCP check of the port. */
  readonly healthPath?: string;
  /** Environment variable for the app's address. */
  readonly addressVariable: string;
  /** Environment variable for the app's API key or password. */
  readonly secretVariable: string;
  readonly secretKey: MediaSecretKey;
  readonly environment: Readonly<Record<string, string>>;
}

function exportarr(
  app: "prowlarr" | "radarr" | "sonarr" | "lidarr" | "sabnzbd",
  port: number,
): ExporterRow {
  return {
    app,
    image: images.exportarr,
    args: [app],
    port,
    healthPath: "/healthz",
    addressVariable: "URL",
    secretVariable: "APIKEY",
    secretKey: `${app}-api-key`,
    environment: { PORT: String(port), LOG_LEVEL: "warn" },
  };
}

/**
 * The exporters. There is no maintained exporter for Plex and Overseerr; probes monitor their
 * availability.
 *
 * @see https://github.com/onedr0p/exportarr
 * @see https://github.com/martabal/qbittorrent-exporter
 */
export const mediaExporters: readonly ExporterRow[] = [
  exportarr("prowlarr", 9707),
  exportarr("radarr", 9708),
  exportarr("sonarr", 9709),
  exportarr("lidarr", 9710),
  exportarr("sabnzbd", 9711),
  {
    app: "qbittorrent",
    image: images.qbittorrentExporter,
    args: [],
    port: 9712,
    addressVariable: "QBITTORRENT_BASE_URL",
    secretVariable: "QBITTORRENT_PASSWORD",
    secretKey: "qbittorrent-password",
    environment: {
      EXPORTER_PORT: "9712",
      QBITTORRENT_USERNAME: "admin",
      // Since version 5.2, qBittorrent includes its port in the cookie name.
      QBITTORRENT_COOKIE_NAME: "QBT_SID_8080",
      ENABLE_TRACKER: "false",
      LOG_LEVEL: "WARN",
    },
  },
];

/** Mount path of the shared media volume in every app. */
export const mediaPath = "/data";

type Manager = (typeof libraryManagers)[number];

type DownloadClient = (typeof downloadClients)[number];

/** A library: the app that manages it, its directory, and its type in Plex. */
interface MediaLibrary {
  readonly manager: Manager;
  /** Name of the library in Plex. */
  readonly title: string;
  readonly folder: string;
  /** Category for its downloads in every download client. */
  readonly category: string;
  readonly section: {
    readonly type: "movie" | "show" | "artist";
    readonly agent: string;
    readonly scanner: string;
  };
}

/** Download directories of a download client. */
interface MediaDownloads {
  readonly client: DownloadClient;
  readonly complete: string;
  /** Unset if unfinished downloads are in the same directory as finished ones. */
  readonly incomplete?: string;
}

/** A connection from one app to another, with the other app's address and API key. */
interface MediaLink {
  /** The app in which the connection is configured. */
  readonly from: MediaAppName;
  /** The app that it connects to. */
  readonly to: MediaAppName;
  /**
   * `application`: Prowlarr syncs its indexers to the app. `downloadClient`: downloads are sent to
   * the app. `notification`: the app is notified of new files, which requires the server's token.
   * `server`: requests are sent to the app. `mediaServer`: users and libraries are read from the
   * app.
   */
  readonly as: "application" | "downloadClient" | "notification" | "server" | "mediaServer";
  /** For `application`: `fullSync` adds, updates and removes indexers. */
  readonly syncLevel?: "fullSync" | "addOnly" | "disabled";
  /** For `downloadClient`: category of the downloads. Default: the app's name. */
  readonly category?: string;
  /** For `server`: preferred quality profile. If it does not exist, the first one is used. */
  readonly profile?: string;
}

/**
 * The libraries. They are on the same mount as the downloads, because hard links only work within a
 * single mount.
 *
 * @see https://trash-guides.info/File-and-Folder-Structure/
 */
export const mediaLibraries: readonly MediaLibrary[] = [
  {
    manager: "radarr",
    title: "Movies",
    folder: `${mediaPath}/media/movies`,
    category: "movies",
    section: { type: "movie", agent: "tv.plex.agents.movie", scanner: "Plex Movie" },
  },
  {
    manager: "sonarr",
    title: "TV Shows",
    folder: `${mediaPath}/media/tv`,
    category: "tv",
    section: { type: "show", agent: "tv.plex.agents.series", scanner: "Plex TV Series" },
  },
  {
    manager: "lidarr",
    title: "Music",
    folder: `${mediaPath}/media/music`,
    category: "music",
    section: { type: "artist", agent: "tv.plex.agents.music", scanner: "Plex Music" },
  },
];

/** Download directories. SABnzbd needs two directories, neither inside the other. */
export const mediaDownloads: readonly MediaDownloads[] = [
  { client: "qbittorrent", complete: `${mediaPath}/torrents` },
  {
    client: "sabnzbd",
    complete: `${mediaPath}/usenet/complete`,
    incomplete: `${mediaPath}/usenet/incomplete`,
  },
];

function categoryOf(manager: Manager): string {
  return mediaLibraries.find((library) => library.manager === manager)?.category ?? manager;
}

/** All connections between the apps. Connections to or from a disabled app are skipped. */
export const mediaLinks: readonly MediaLink[] = [
  ...libraryManagers.map((to): MediaLink => ({
    from: "prowlarr",
    to,
    as: "application",
    syncLevel: "fullSync",
  })),
  ...downloadClients.map((to): MediaLink => ({
    from: "prowlarr",
    to,
    as: "downloadClient",
    category: "prowlarr",
  })),
  ...libraryManagers.flatMap((from) =>
    downloadClients.map((to): MediaLink => ({
      from,
      to,
      as: "downloadClient",
      category: categoryOf(from),
    })),
  ),
  ...libraryManagers.map((from): MediaLink => ({ from, to: "plex", as: "notification" })),
  { from: "overseerr", to: "plex", as: "mediaServer" },
  { from: "overseerr", to: "radarr", as: "server", profile: "HD-1080p" },
  { from: "overseerr", to: "sonarr", as: "server", profile: "HD-1080p" },
];
