// Finds the apps' containers that are database servers, and the volumes that hold their data.
import { posix } from "node:path";
import { type ContainerConfig, secretVariables } from "./container";
import { kindOfImage, type Layout, layoutsOf, needsOwnDump } from "./databaseImages";
import { givenFolder, isClient, otherProgram, serverOptions } from "./dumps";
import { type Apps, containerPath, containersOf } from "./schema";
import { folderOf } from "./volumes";

export const isWithin = (path: string, folder: string) =>
  `${posix.resolve(path)}/`.startsWith(posix.join(folder, "/"));

/** Whether a file or a secret may name the data folder. */
const hasHiddenFolder = (container: ContainerConfig) =>
  "PGDATA" in secretVariables(container) ||
  /(^|\n)(--config|-f|--defaults|-D|(--)?(data.directory|config.file))/.test(
    serverOptions(container).join("\n"),
  ) ||
  /datadir|dbPath|data_directory/.test(JSON.stringify(container.files));

/** The containers that run the server of an official image, with each layout that it may have. */
export function serversIn(apps: Apps) {
  return Object.entries(apps).flatMap(([app, row]) =>
    containersOf(row).flatMap(([sidecar, container]) => {
      const { image, dump } = container;
      const kind = kindOfImage(image);
      const isServer = dump ? !isClient(container) : otherProgram(container) === undefined;
      if (kind === undefined || !isServer || hasHiddenFolder(container)) return [];
      const given = givenFolder(container, kind);
      const layouts = layoutsOf(image).map((one) => ({ ...one, folder: given ?? one.folder }));
      const path = containerPath(app, sidecar);
      return layouts.length === 0 ? [] : { app, sidecar, path, container, kind, layouts };
    }),
  );
}

/**
 * The mount path of the volume that gets the data. A volume above the image's own `VOLUME` does not
 * count, because the container runtime mounts that `VOLUME` over it.
 */
export function dataMountOf(
  container: ContainerConfig,
  { volume, folder }: Layout,
): string | undefined {
  const dataMount = folderOf(container, `${folder}/`);
  const isCovered =
    dataMount !== undefined && isWithin(folder, volume) && !isWithin(dataMount, volume);
  return isCovered ? undefined : dataMount;
}

/** Gives each server whose data is backed up its `dump`: files that it is writing may not restore. */
export function withDumps(given: Apps): Apps {
  const apps = structuredClone(given);
  for (const { container, kind, layouts } of serversIn(apps)) {
    const dataMount = layouts.map((one) => dataMountOf(container, one)).find(Boolean);
    const { size, backup } = container.volumes[dataMount ?? ""] ?? {};
    if (size !== undefined && backup && !needsOwnDump(container.image)) container.dump ??= kind;
  }
  return apps;
}
