// The names of the claims that the media stack has.
import { configClaim, mediaClaim } from "../../catalogue/media/definition";
import { type MediaAppName, mediaAppNames } from "../../catalogue/media/mediaApps";
import { nodeLocalClasses } from "../../catalogue/storageClasses";
import type { MediaConfig } from "../sections/media";
import { mediaRows } from "./stackApps";
import { ownClaims } from "./volumes";

/**
 * With a node-local storage class, each app gets its own claim for its settings: a shared volume
 * would force all apps onto the same host.
 */
function hasOwnClaims(media: MediaConfig): boolean {
  return nodeLocalClasses.includes(media.storage.configClass);
}

/** The claim with an app's settings, and the app's folder in it. */
export function configVolume(media: MediaConfig, app: MediaAppName) {
  return hasOwnClaims(media)
    ? { claim: `${configClaim}-${app}`, folder: undefined }
    : { claim: configClaim, folder: app };
}

/** The claims with the settings of all apps. */
export function configClaims(media: MediaConfig): string[] {
  if (!hasOwnClaims(media)) return [configClaim];
  const enabled = mediaAppNames.filter((name) => media.apps[name].enabled);
  return enabled.map((name) => configVolume(media, name).claim);
}

export const mediaClaimNames = (media: MediaConfig): string[] => [
  mediaClaim,
  ...configClaims(media),
  ...[...ownClaims(mediaRows(media)).values()].map(({ claim }) => claim),
];
