// Tells in which folder of a volume an app looks for its data, in the same way for the stack file and
// for a pod.
import { posix } from "node:path";
import { kindOfImage, layoutsOf } from "../../config/apps/databaseImages";
import { givenFolder, type Start } from "../../config/apps/dumps";
import type { OwnAppConfig } from "../../config/apps/schema";
import { mountsOf } from "../../config/apps/volumes";
import type { Template } from "../updates/deployed";

export interface DataFolder {
  readonly claim: string;
  /** Relative to the volume, and `.` for all of it. */
  readonly folder: string;
}

/** The mounted folder, or the data folder of a database server if that lies in it. */
function folderAt(container: Start, mountPath: string, subPath = ""): string {
  const kind = kindOfImage(container.image);
  const data = kind && (givenFolder(container, kind) ?? layoutsOf(container.image)[0]?.folder);
  const inner = data?.startsWith("/") ? posix.relative(mountPath, data) : "";
  // The major version of PostgreSQL has a check of its own, and a tag may not name it.
  return posix.join(subPath, inner.startsWith("..") ? "" : inner.replace(/^\d+(?=\/docker$)/, "*"));
}

/** The folders that the stack file lets an app write to, each with the path of its entry. */
export const wantedFolders = (app: string, row: OwnAppConfig) =>
  mountsOf(app, row).flatMap(({ claim, sidecar, mountPath, volume, path }) => {
    if (claim === undefined || volume.readOnly) return [];
    const container = (sidecar === undefined ? undefined : row.sidecars[sidecar]) ?? row;
    return { claim, folder: folderAt(container, mountPath, volume.subPath), path };
  });

/** The folders that the app and the sidecars of a pod write to. */
export function usedFolders({ spec = {} }: Template): DataFolder[] {
  const { containers = [], initContainers = [], volumes = [] } = spec;
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === "Always");
  return [...containers, ...sidecars].flatMap(
    ({ image = "", command, args, env = [], ...rest }) => {
      const environment = Object.fromEntries(env.map(({ name = "", value = "" }) => [name, value]));
      const start = { image, command, args, environment };
      return (rest.volumeMounts ?? []).flatMap(({ name, mountPath = "", subPath, readOnly }) => {
        const claim = volumes.find((one) => one.name === name)?.persistentVolumeClaim?.claimName;
        if (claim === undefined || readOnly) return [];
        return { claim, folder: folderAt(start, mountPath, subPath) };
      });
    },
  );
}
