// The rules that only media apps have, besides those that they share with the user's apps.
import { posix } from "node:path";
import { appsNamespace } from "../../catalogue/network";
import { configClaim, mediaClaim, mediaPath } from "../../catalogue/media/definition";
import { type MediaAppName, mediaApps, mediaDownloads } from "../../catalogue/media/mediaApps";
import { manualPage } from "../problems/manual";
import { problem, type Problems } from "../problems/problems";
import { siteOf } from "../rules/sites";
import type { Config, MediaConfig } from "../schema";
import { nfsExportOf } from "../sections/storage";
import type { VolumeConfig } from "./container";
import {
  downloadsFolder,
  type NamedFolder,
  namedFolders,
  pinsOf,
  plainPath,
  type SharedVolume,
  sharedVolumes,
  volumesFor,
} from "./mediaFolders";
import { isAtOrBelow } from "./names";
import { folderProblems, nodeProblems } from "./podRules";
import { enabledMediaApps, mediaRow, mediaRows } from "./stackApps";
import { type Mount, mountsOf, ownClaims } from "./volumes";
import { enabledApps } from "./schema";

/** Folders that Bramble mounts in the apps or in the wiring job. */
const takenPaths = [mediaPath, "/wiring", "/plex"];

/** When they start, the images of linuxserver.io give these folders, or what is in them, to `media.puid`. */
const chownedPaths = [
  "/config",
  "/app",
  "/defaults",
  "/run",
  "/downloads",
  "/incomplete-downloads",
];

const overlap = (one: string, other: string) => isAtOrBelow(one, other) || isAtOrBelow(other, one);

/** Where a folder really is, as a path that begins with its NFS server or its host. */
function sourceOf({ nfs, hostPath }: VolumeConfig, node = "", inside = ""): string {
  const [server = node, path = hostPath ?? ""] = nfs?.split(/:(.*)/s) ?? [];
  return posix.join("/", server.toLowerCase(), plainPath(posix.join(path, inside)));
}

const placeOf = (folder: string, { volume, node, mountPath }: SharedVolume) =>
  sourceOf(volume, node, posix.relative(mountPath, folder));

/** Checks what a folder of a host or a NAS needs of the media stack's namespace and images. */
function* mountProblems(
  { podSecurity }: MediaConfig,
  { mountPath, volume, path }: Pick<Mount, "mountPath" | "volume" | "path">,
): Problems {
  const isNfs = volume.nfs !== undefined || volume.media === true;
  if (volume.hostPath !== undefined && podSecurity !== "privileged")
    yield problem(
      `${path}.hostPath`,
      `${podSecurity} does not admit a host's folder: set media.podSecurity to privileged`,
    );
  if (isNfs && podSecurity === "restricted")
    yield problem(
      path,
      "restricted does not admit an NFS folder: set media.podSecurity to baseline",
    );
  const chowned = chownedPaths.find((one) => overlap(one, plainPath(mountPath)));
  if ((isNfs || volume.hostPath !== undefined) && chowned !== undefined)
    yield problem(
      path,
      `the apps' images change the owner of ${chowned}: mount it at another path, such as /nas`,
    );
}

function* volumeProblems(config: Config, shared: SharedVolume): Problems {
  const { mountPath, volume, node, path } = shared;
  const taken = takenPaths.find((one) => overlap(one, mountPath));
  if ((volume.nfs ?? volume.hostPath) === undefined)
    yield problem(path, "names no folder: set `nfs`, such as nas.lan:/export/media, or `hostPath`");
  if (node !== undefined && volume.hostPath === undefined)
    yield problem(`${path}.node`, "is the host of a `hostPath`: remove it");
  if (taken !== undefined)
    yield problem(
      path,
      `the apps need ${taken} themselves: mount it at another path, such as /nas`,
    );
  if (sharedVolumes(config.media).find((one) => one.mountPath === mountPath)?.path !== path)
    yield problem(path, `${mountPath} is mounted twice: remove one`);
  yield* folderProblems(config, { node, enabled: true }, shared);
  yield* nodeProblems(config, { node }, path);
  yield* mountProblems(config.media, shared);
}

/** The places that a folder takes. Of the folder for downloads, these are the clients' own folders. */
function placesOf({ kind, folder, within }: NamedFolder): string[] {
  const inside = mediaDownloads.map(({ complete }) => posix.relative(mediaPath, complete));
  const folders = kind === "downloads" ? inside.map((one) => posix.join(folder, one)) : [folder];
  // The volume's own rules report a missing server or host.
  if (within === undefined || (within.volume.nfs ?? within.node) === undefined) return [];
  return folders.map((one) => placeOf(one, within));
}

/** The folders of the NFS server that Bramble makes for claims, and may delete with them. */
function claimFolders(config: Config): string[] {
  const { server, path } = nfsExportOf(config) ?? {};
  if (server === undefined || path === undefined) return [];
  const { media } = config;
  const claims = [mediaClaim, configClaim, ...ownClaims(mediaRows(media)).keys()];
  // A host that exports its disk has the folders under its own name too.
  return [server, config.storage.nfs?.host ?? []]
    .flat()
    .flatMap((host) =>
      [appsNamespace, ...claims.map((claim) => `${media.namespace}/${claim}`)].map((one) =>
        posix.join("/", host.toLowerCase(), path, one),
      ),
    );
}

function* namedFolderProblems(config: Config): Problems {
  const all = namedFolders(config.media);
  for (const [index, one] of all.entries()) {
    const { kind, folder, within, path } = one;
    const meets = (places: readonly string[]) =>
      placesOf(one).some((place) => places.some((other) => overlap(place, other)));
    const earlier = all.slice(0, index).find((other) => meets(placesOf(other)));
    if (within === undefined)
      yield problem(
        path,
        isAtOrBelow(folder, mediaPath)
          ? `${folder} is on Bramble's own volume, which the apps use anyway: remove it`
          : `${folder} is in no volume: mount its share in media.volumes, such as \`/nas: { nfs: nas.lan:/export/media }\`, and name a folder below that path`,
      );
    else if (earlier !== undefined)
      yield problem(
        path,
        placesOf(earlier).join() === placesOf(one).join()
          ? `${folder} is named twice, also in ${earlier.path}: remove one`
          : `${folder} and ${earlier.folder} (${earlier.path}) would hold the same files: name folders that lie beside each other`,
      );
    else if (meets(claimFolders(config)))
      yield problem(
        path,
        `${folder} overlaps with the folders of Bramble's own volumes in storage.nfs.path, which Bramble may delete: name a folder beside them`,
      );
    else if (kind === "downloads" && within.volume.readOnly)
      yield problem(path, `${folder} is read-only: remove ${within.path}.readOnly, or this line`);
  }
  // A folder that lies in no volume is the likely reason for a volume without a folder.
  if (all.some(({ within }) => within === undefined)) return;
  for (const { mountPath, path } of sharedVolumes(config.media)) {
    if (!all.some(({ within }) => within?.mountPath === mountPath))
      yield problem(
        path,
        `no app would mount it: say in media.folders what it holds, such as \`movies: [${mountPath}]\``,
      );
  }
}

function* appProblems(config: Config, name: MediaAppName): Problems {
  const { media, hosts } = config;
  const hostname = media.transcoding?.nodeLabels["kubernetes.io/hostname"];
  const [first, ...others] = pinsOf(media, name);
  if (mediaApps[name].transcodes && hostname !== undefined)
    others.push({ name: hostname, path: "media.transcoding.nodeLabels" });
  const other = others.find((pin) => pin.name !== first?.name);
  if (first && other)
    yield problem(
      other.path,
      `${name} cannot run on ${other.name} and on ${first.name} (${first.path}) at once: name one host, or share the folder by NFS`,
    );
  if (first && siteOf(hosts, first.name) !== undefined)
    yield problem(
      first.path,
      `${first.name} is at another site, whose link may be down: name a host beside the servers`,
    );
  const mounted = [
    "/config",
    "/app/config",
    "/run",
    ...(mediaApps[name].media === "none" ? [] : [mediaPath]),
    ...volumesFor(media, name).map(({ mountPath }) => mountPath),
  ];
  for (const mount of mountsOf(name, { ...mediaRow(media, name), sidecars: {} })) {
    const at = plainPath(mount.mountPath);
    if (mounted.includes(at))
      yield problem(mount.path, `${at} is mounted twice: choose another path`);
    if (mount.claim?.startsWith("media-"))
      yield problem(
        `${mount.path}.name`,
        "media- begins the names of Bramble's claims: choose another",
      );
    if (mount.claim !== undefined && ownClaims(config.apps).has(mount.claim))
      yield problem(
        mount.path,
        `cannot share the volume ${mount.claim} with an app of bramble:apps, which is in another namespace: give it another \`name\`, or share a folder by \`nfs\``,
      );
    yield* mountProblems(media, mount);
  }
}

/** Settings of the media apps' folders and hosts that contradict each other or the stack. */
export function* mediaFolderProblems(config: Config): Problems {
  if (!config.media.enabled) return;
  const names = enabledMediaApps(config.media);
  const all = [
    ...sharedVolumes(config.media).flatMap((one) => [...volumeProblems(config, one)]),
    ...namedFolderProblems(config),
    ...names.flatMap((name) => [...appProblems(config, name)]),
  ];
  // Several apps may have the same pin.
  yield* all.filter(({ path }, index) => all.findIndex((one) => one.path === path) === index);
}

/** Warns of the libraries into which a download has to be copied. */
function* hardLinkWarnings({ media }: Config): Problems {
  if (!mediaDownloads.some(({ client }) => client in mediaRows(media))) return;
  const downloads = downloadsFolder(media);
  const apart = namedFolders(media).filter(
    ({ within }) => within?.volume.readOnly === false && within.path !== downloads?.within?.path,
  );
  const [first] = apart;
  if (first?.within === undefined) return;
  const { mountPath } = first.within;
  const fix =
    downloads === undefined && first.folder !== mountPath
      ? `set media.folders.downloads to a folder in the same volume, such as ${mountPath}/downloads`
      : `see ${manualPage("media.md#hard-links")}`;
  yield problem(
    first.path,
    `downloads in ${downloads?.folder ?? mediaPath} cannot be hard links in ${apart.map(({ folder }) => folder).join(", ")}, so they are copied, and take their space twice while they seed: ${fix}`,
  );
}

/** Warns of a volume through which the apps reach the folders of Bramble's claims. */
function* wideVolumeWarnings(config: Config): Problems {
  for (const { volume, node, path } of sharedVolumes(config.media)) {
    if (claimFolders(config).some((folder) => isAtOrBelow(folder, sourceOf(volume, node))))
      yield problem(
        path,
        "also holds storage.nfs.path, so each app that mounts it can reach the settings, keys and shared volumes of all others: if you can, mount a folder beside those",
      );
  }
}

/** Warns of an app that mounts the whole media volume, but none of the owner's libraries. */
function* missingLibraryWarnings({ apps, media }: Config): Problems {
  const libraries = namedFolders(media).filter(({ kind }) => kind !== "downloads");
  const wanted = sharedVolumes(media).filter(({ path }) =>
    libraries.some(({ within }) => within?.path === path),
  );
  for (const [name, row] of Object.entries(enabledApps(apps))) {
    const mounts = mountsOf(name, row);
    const whole = mounts.find(({ volume }) => volume.media && volume.subPath === undefined);
    const hasAny = mounts.some(({ volume }) => (volume.nfs ?? volume.hostPath) !== undefined);
    if (whole !== undefined && wanted.length > 0 && !hasAny)
      yield problem(
        whole.path,
        `lacks your own library: also mount ${wanted.map(({ mountPath }) => mountPath).join(", ")} in ${name}, as in media.volumes`,
      );
  }
}

export function* mediaFolderWarnings(config: Config): Problems {
  if (!config.media.enabled) return;
  yield* hardLinkWarnings(config);
  yield* wideVolumeWarnings(config);
  yield* missingLibraryWarnings(config);
}
