// The folders that the owner had before Bramble: `media.volumes` mounts them, and `media.folders`
// says what they hold.
import { posix } from "node:path";
import { type MediaAppName, mediaApps, mediaLibraries } from "../../catalogue/media/mediaApps";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import type { MediaConfig } from "../schema";
import { emptyVolume, type VolumeConfig } from "./container";
import { isAtOrBelow } from "./names";
import { enabledMediaApps } from "./stackApps";

/** A path without dots, doubled slashes and a slash at its end. */
export const plainPath = (path: string): string => posix.resolve("/", path);

/** An entry of `media.volumes`. */
export interface SharedVolume {
  readonly mountPath: string;
  readonly volume: VolumeConfig;
  readonly node: string | undefined;
  /** Its path in the stack file. */
  readonly path: string;
}

export const sharedVolumes = ({ volumes }: MediaConfig): SharedVolume[] =>
  Object.entries(volumes).map(([at, { node, ...source }]) => ({
    mountPath: plainPath(at),
    volume: { ...emptyVolume, ...source },
    node,
    path: `media.volumes.${at}`,
  }));

/** An entry of `media.folders`. */
export interface NamedFolder {
  /** The category of a library, or `downloads`. */
  readonly kind: string;
  /** Its path in the apps. */
  readonly folder: string;
  /** The innermost volume that has it. The rules refuse a folder without one. */
  readonly within: SharedVolume | undefined;
  /** Its path in the stack file. */
  readonly path: string;
}

export function namedFolders(media: MediaConfig): NamedFolder[] {
  const volumes = sharedVolumes(media).sort((a, b) => b.mountPath.length - a.mountPath.length);
  return Object.entries(media.folders).flatMap(([kind, given = []]) =>
    [given].flat().map((text, index) => ({
      kind,
      folder: plainPath(text),
      within: volumes.find(({ mountPath }) => isAtOrBelow(plainPath(text), mountPath)),
      path: `media.folders.${kind}${Array.isArray(given) ? `[${index}]` : ""}`,
    })),
  );
}

export const downloadsFolder = (media: MediaConfig): NamedFolder | undefined =>
  namedFolders(media).find(({ kind }) => kind === "downloads");

/**
 * The volumes that a media app mounts: only those with a folder that it works on. It then keeps
 * running while another share is down, and a download client cannot touch a library elsewhere.
 */
export function volumesFor(media: MediaConfig, app: MediaAppName): SharedVolume[] {
  const { media: access, library } = mediaApps[app];
  const isNeeded = ({ kind, within }: NamedFolder) =>
    access === "read"
      ? mediaLibraries.some(({ category }) => category === kind)
      : access === "write" &&
        (kind === "downloads" || (kind === library?.category && !within?.volume.readOnly));
  const needed = namedFolders(media).filter(isNeeded);
  return sharedVolumes(media)
    .filter(({ path }) => needed.some(({ within }) => within?.path === path))
    .map((one) =>
      access === "read" ? { ...one, volume: { ...one.volume, readOnly: true } } : one,
    );
}

/** A host on which a media app has to run, and the key of the stack file that says so. */
export interface Pin {
  readonly name: string;
  readonly path: string;
}

/**
 * The pins of a media app. If they name different hosts, the rules refuse the stack file. Apps that
 * share a volume on a host's disk have each other's pins, because the first pod to start would
 * otherwise decide which host gets that volume.
 */
export function pinsOf(media: MediaConfig, app: MediaAppName): Pin[] {
  const isLocal = (key: "mediaClass" | "configClass") =>
    nodeLocalClasses.includes(media.storage[key]);
  const direct = (name: MediaAppName) => [
    { node: media.apps[name].node, path: `media.apps.${name}` },
    ...volumesFor(media, name),
    // The wiring job mounts both the downloads and Plex's settings.
    ...(name === "plex" && isLocal("configClass")
      ? [downloadsFolder(media)?.within ?? []].flat()
      : []),
  ];
  const sharesDisk = (name: MediaAppName) =>
    isLocal("mediaClass") && mediaApps[name].media !== "none";
  const names = enabledMediaApps(media);
  return [app, ...(sharesDisk(app) ? names.filter(sharesDisk) : [])]
    .flatMap(direct)
    .flatMap(({ node, path }) => (node === undefined ? [] : { name: node, path: `${path}.node` }));
}
