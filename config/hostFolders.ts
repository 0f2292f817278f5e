// Pods reach a folder of one of Bramble's hosts through a link to `/` that leads nowhere while the folder's
// disk is not mounted; see components/host/scripts/folders.sh. By its own path, they would get the empty
// folder below the mount point, on the system disk.
import { createHash } from "node:crypto";
import type { VolumeConfig } from "./apps/container";

/** `links` in folders.sh. */
const links = "/var/lib/bramble/folders";

/** What the system itself provides is there whenever k3s runs. */
const ofSystem = /^\/((dev|proc|sys|run|etc|lib|var\/(run|log|lib\/(rancher|kubelet)))(\/|$)|$)/;

export const withSubPath = (path: string, subPath: string | undefined): string =>
  subPath === undefined ? path : `${path.replace(/\/$/, "")}/${subPath}`;

/** The path on the host of an entry with `hostPath`, and the name of its link unless it needs none. */
export function hostFolderOf({ hostPath = "", subPath, type }: VolumeConfig) {
  const path = withSubPath(hostPath, subPath);
  const needsLink = type !== "Socket" && !ofSystem.test(path);
  const link = needsLink ? createHash("sha256").update(path).digest("hex").slice(0, 12) : undefined;
  return { path, link };
}

/** The path by which a pod reaches the folder of an entry with `hostPath`. */
export function linkedPath(volume: VolumeConfig): string {
  const { path, link } = hostFolderOf(volume);
  return link === undefined ? path : `${links}/${link}${path}`;
}

const linkInFront = new RegExp(`^${links}/[0-9a-f]{12}(?=/)`);

/** The path on the host for a `hostPath` of a pod. */
export const withoutLink = (path: string): string => path.replace(linkInFront, "");
