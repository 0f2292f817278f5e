import { lidarr } from "./apps/lidarr";
import { seerr } from "./apps/overseerr";
import { plex } from "./apps/plex";
import { prowlarr } from "./apps/prowlarr";
import { qbittorrent, qbittorrentUser } from "./apps/qbittorrent";
import { radarr } from "./apps/radarr";
import { sabnzbd } from "./apps/sabnzbd";
import { sonarr } from "./apps/sonarr";
import type { MediaAppDefinition } from "./definition";
import type { Link } from "./links";

const managers = [radarr, sonarr, lidarr];

/** The one list of media apps, in deployment order. Every other list is derived from it. */
const apps = [prowlarr(managers), qbittorrent, sabnzbd, ...managers, seerr, plex];

export type MediaAppName = (typeof apps)[number]["name"];

/** Config keys that can set a value of the Secret. */
export type MediaSecretConfigKey = (typeof apps)[number]["secrets"][number]["configKey"];

export type MediaAppRow = MediaAppDefinition<MediaAppName, MediaSecretConfigKey>;

const rows: readonly MediaAppRow[] = apps;

export const mediaAppNames = rows.map(({ name }) => name);

export const mediaApps = Object.fromEntries(rows.map((row) => [row.name, row])) as Readonly<
  Record<MediaAppName, MediaAppRow>
>;

/** The values of the Secret: those of the Servarr apps first, and passwords last. */
export const mediaSecrets = rows
  .toSorted((a, b) => Number(b.servarr ?? false) - Number(a.servarr ?? false))
  .flatMap(({ name, secrets }) => secrets.map((secret) => ({ app: name, ...secret })))
  .sort((a, b) => Number(a.generated === "password") - Number(b.generated === "password"));

const variableOf = (key: string) => key.toUpperCase().replaceAll("-", "_");

/** The variables that an app gets if it uses this one. `secrets` has their keys in the Secret. */
export function variablesFor({ name, secrets }: MediaAppRow) {
  const plain: Record<string, string> =
    name === "qbittorrent" ? { QBITTORRENT_USERNAME: qbittorrentUser } : {};
  return {
    url: variableOf(`${name}-url`),
    plain,
    secrets: secrets
      .filter(({ generated }) => generated !== "never")
      .map(({ key }) => [variableOf(key), key] as const),
  };
}

/** The exporters, by port. The container and the port of each are named like its app. */
export const mediaExporters = rows
  .flatMap(({ name, exporter }) => (exporter ? { app: name, ...exporter } : []))
  .sort((a, b) => a.port - b.port);

export const mediaLibraries = rows.flatMap(({ name, library }) =>
  library ? { manager: name, ...library } : [],
);

export const mediaDownloads = rows.flatMap(({ name, downloads }) =>
  downloads ? { client: name, ...downloads } : [],
);

const linkOrder: readonly Link["as"][] = [
  "application",
  "downloadClient",
  "notification",
  "mediaServer",
  "server",
];

/** All connections between the apps, by kind. */
export const mediaLinks = rows
  .flatMap(({ name: from, links = [] }) =>
    links.flatMap(({ to, ...link }) =>
      rows
        .filter(({ name, component }) => to === name || to === component)
        .map(({ name }) => ({ from, to: name, ...link })),
    ),
  )
  .sort((a, b) => linkOrder.indexOf(a.as) - linkOrder.indexOf(b.as));

/** Whether one app connects to another. An `application` searches through the app that adds it. */
export function calls(caller: string, called: string): boolean {
  return mediaLinks.some(
    ({ from, to, as }) =>
      (from === caller && to === called) ||
      (as === "application" && from === called && to === caller),
  );
}
