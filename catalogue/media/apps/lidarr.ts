import { mediaPath } from "../definition";
import { libraryManager } from "../servarr";

export const lidarr = libraryManager({
  name: "lidarr",
  title: "Lidarr",
  description: "Finds music, has it downloaded and files it in the library",
  image: {
    // 3.1.0 and older cannot log in to qBittorrent 5.2, which answers 204 instead of "Ok.".
    // renovate: datasource=docker depName=lscr.io/linuxserver/lidarr
    repository: "lscr.io/linuxserver/lidarr",
    tag: "3.1.6.5079-ls55",
  },
  port: 8686,
  exporterPort: 9710,
  library: {
    title: "Music",
    folder: `${mediaPath}/media/music`,
    category: "music",
    section: { type: "artist", agent: "tv.plex.agents.music", scanner: "Plex Music" },
  },
  missing: { metric: "lidarr_albums_missing_total", legend: "albums" },
});
