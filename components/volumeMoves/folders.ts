// A rebuilt cluster finds the data of a claim by the name of its folder: see found-volumes.sh, and
// `subDir` of the NFS class. So only the folder that is in use may have that name.
import { posix } from "node:path";
import { hostsOf } from "../cluster/nodes";
import type { Volume } from "./claims";

/** The folder of a volume, on a host or on an NFS server. */
export interface Folder {
  readonly host?: string | undefined;
  readonly server?: string | undefined;
  readonly path: string;
}

/** `storage_dir` of components/k3s/scripts/volumes.sh. */
export const storageFolder = "/var/lib/rancher/k3s/storage";

export const placeOf = ({ host, server }: Folder): string => host ?? server ?? "";

/** How messages name a folder, such as `nas.lan:/export/apps/notes-data`. */
export const nameOfFolder = (folder: Folder): string => `${placeOf(folder)}:${folder.path}`;

export const parentOf = (folder: Folder): Folder => ({
  ...folder,
  path: posix.dirname(folder.path),
});

export const isSameFolder = (one: Folder | undefined, other: Folder | undefined): boolean =>
  one !== undefined && other !== undefined && nameOfFolder(one) === nameOfFolder(other);

/** Undefined for other storage, and for a folder that is not named after its claim. */
export function folderOf(volume: Volume | undefined): Folder | undefined {
  const { local, hostPath, csi, claimRef } = volume?.spec ?? {};
  const { name = "", namespace = "" } = claimRef ?? {};
  const path = (local ?? hostPath)?.path;
  const [host] = hostsOf(volume ?? {});
  if (host !== undefined && path?.endsWith(`_${namespace}_${name}`)) return { host, path };
  const { server, share = "", subDir = "" } = csi?.volumeAttributes ?? {};
  const isNamed = csi?.driver === "nfs.csi.k8s.io" && subDir.endsWith(name);
  return isNamed ? { server, path: posix.join("/", share, subDir) } : undefined;
}

/** A volume after its folder has been renamed. `rename` changes only the end of a path. */
export function renamed(volume: Volume, rename: (path: string) => string): Volume {
  if (folderOf(volume) === undefined) return volume;
  const { local, hostPath, csi } = volume.spec ?? {};
  const { subDir = "" } = csi?.volumeAttributes ?? {};
  const spec = {
    ...volume.spec,
    local: local && { ...local, path: rename(local.path ?? "") },
    hostPath: hostPath && { ...hostPath, path: rename(hostPath.path ?? "") },
    csi: csi && {
      ...csi,
      volumeHandle: csi.volumeHandle?.replace(`#${subDir}#`, `#${rename(subDir)}#`),
      volumeAttributes: { ...csi.volumeAttributes, subDir: rename(subDir) },
    },
  };
  return { ...volume, spec };
}

/** The name that `put_aside` in volumes.sh gives to an outdated folder. */
export const unusedAt = (time: number) => (path: string) =>
  `${path}.unused-${new Date(time).toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
