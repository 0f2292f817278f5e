import type { MediaAppName } from "../../catalogue/media";

const servarr = ["logs", "MediaCover", "Sentry", "Backups/scheduled", "*.pid"];

const plexFolder = "Library/Application Support/Plex Media Server";

/**
 * Paths to exclude, as restic patterns relative to an app's configuration: files that the app can
 * regenerate or download again.
 */
export const excluded: Readonly<Record<MediaAppName, readonly string[]>> = {
  prowlarr: servarr,
  radarr: servarr,
  sonarr: servarr,
  lidarr: servarr,
  qbittorrent: ["qBittorrent/logs", "qBittorrent/cache", ".cache"],
  sabnzbd: ["logs", "Downloads"],
  overseerr: ["logs", "cache"],
  // Posters and previews take gigabytes; a library scan creates them again.
  plex: ["Cache", "Codecs", "Crash Reports", "Diagnostics", "Logs", "Media", "Metadata"].map(
    (name) => `${plexFolder}/${name}`,
  ),
};
