import { mediaPath } from "../definition";
import { libraryManager } from "../servarr";

export const sonarr = libraryManager({
  name: "sonarr",
  title: "Sonarr",
  description: "Finds series, has them downloaded and files them in the library",
  image: {
    // The count of builds began again after ls329, so ls12 is newer than that.
    // renovate: datasource=docker depName=lscr.io/linuxserver/sonarr
    repository: "lscr.io/linuxserver/sonarr",
    tag: "4.0.20.3014-ls12",
  },
  port: 8989,
  exporterPort: 9709,
  library: {
    title: "TV Shows",
    folder: `${mediaPath}/media/tv`,
    category: "tv",
    section: { type: "show", agent: "tv.plex.agents.series", scanner: "Plex TV Series" },
  },
  missing: { metric: "sonarr_episode_missing_total", legend: "episodes" },
});
