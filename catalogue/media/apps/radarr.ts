import { mediaPath } from "../definition";
import { libraryManager } from "../servarr";

export const radarr = libraryManager({
  name: "radarr",
  title: "Radarr",
  description: "Finds films, has them downloaded and files them in the library",
  image: {
    // renovate: datasource=docker depName=lscr.io/linuxserver/radarr
    repository: "lscr.io/linuxserver/radarr",
    tag: "7.1.2.11103-ls333",
  },
  port: 7878,
  exporterPort: 9708,
  library: {
    title: "Movies",
    folder: `${mediaPath}/media/movies`,
    category: "movies",
    section: { type: "movie", agent: "tv.plex.agents.movie", scanner: "Plex Movie" },
  },
  missing: { metric: "radarr_movie_missing_total", legend: "films" },
});
