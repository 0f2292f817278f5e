import type { DownloadFolders, Library, Link } from "../../../catalogue/media/links";
import type { qbittorrentUser as shippedUser } from "../../../catalogue/media/apps/qbittorrent";

/** How an app is reached. */
export interface AppTarget {
  /** Address inside the cluster, such as `http://radarr:7878`. */
  readonly url: string;
  /** Other host names and addresses of the same app: what a person may have typed. */
  readonly aliases: readonly string[];
}

/** The folders into which a library's manager may file downloads, the default one first. */
export function rootFoldersOf({ folder, existing = [] }: Library): string[] {
  return [folder, ...existing.filter(({ readOnly }) => readOnly !== true).map((one) => one.folder)];
}

/** Everything that is declared. Holds no secret. */
export interface WiringSpec {
  readonly apps: Readonly<Record<string, AppTarget>>;
  readonly links: readonly Link[];
  readonly libraries: readonly Library[];
  readonly downloads: readonly DownloadFolders[];
  /** Where the media volume is mounted: nothing is stored outside of it. */
  readonly mediaPath: string;
  /** The owner's folder for downloads, in which `downloads` then lie. Default: `mediaPath`. */
  readonly downloadsPath?: string;
  /** Plex's own settings file, which holds its token once it is claimed. */
  readonly plexPreferences?: string;
  /** User of the web pages that Bramble gives a password. Unset: the pages are left alone. */
  readonly webUser?: string;
}

/** Keys and passwords by name: `radarr` is Radarr's key, `web` the password of the web pages. */
export type Keys = Readonly<Record<string, string | undefined>>;

/** User of qBittorrent's web page. The wiring cannot load the catalogue, so `satisfies` keeps the two equal. */
export const qbittorrentUser = "admin" satisfies typeof shippedUser;

/** Name of a key in the environment of the Job. */
export function keyVariable(name: string): string {
  return `${name.toUpperCase()}_KEY`;
}

/** The keys in an environment. */
export function keysOf(
  names: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Keys {
  return Object.fromEntries(
    names.map((name) => {
      const value = environment[keyVariable(name)];
      return [name, value === "" ? undefined : value];
    }),
  );
}
