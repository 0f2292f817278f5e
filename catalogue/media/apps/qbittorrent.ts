import { images } from "../../images";
import { type MediaAppDefinition, mediaPath } from "../definition";

/** User of qBittorrent's web page. */
export const qbittorrentUser = "admin";

export const qbittorrent = {
  name: "qbittorrent",
  title: "qBittorrent",
  component: "download-client",
  description: "Downloads by BitTorrent",
  website: "https://www.qbittorrent.org",
  image: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/qbittorrent
    repository: "lscr.io/linuxserver/qbittorrent",
    tag: "5.3.2_v2.1.3-ls498",
  },
  wave: 1,
  ports: [
    { name: "http", number: 8080 },
    { name: "torrent-tcp", number: 6881 },
    { name: "torrent-udp", number: 6881, protocol: "UDP" },
  ],
  access: { authentication: "own" },
  health: { path: "/" },
  configPath: "/config",
  media: "write",
  user: "either",
  environment: { WEBUI_PORT: "8080", TORRENTING_PORT: "6881" },
  // No environment variable sets the password. The settings file contains a PBKDF2 hash.
  secrets: [
    {
      key: "qbittorrent-password",
      configKey: "qbittorrentPassword",
      generated: "password",
      variable: "QBITTORRENT_PASSWORD",
      appliedBy: "file",
    },
  ],
  requests: { cpu: "100m", memory: "1Gi" },
  limits: { cpu: "2", memory: "2Gi" },
  notBackedUp: ["qBittorrent/logs", "qBittorrent/cache", ".cache"],
  downloads: { complete: `${mediaPath}/torrents` },
  // https://github.com/martabal/qbittorrent-exporter
  exporter: {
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
} as const satisfies MediaAppDefinition;
