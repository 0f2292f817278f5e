// Rules for apps that are database servers: their data must be in a volume, and their dump must load.
import { posix } from "node:path";
import { type ContainerConfig, idsOf, secretVariables } from "./container";
import { dumpProblems, givenFolder, isClient, otherProgram, serverOptions } from "./dumps";
import { containerPath, containersOf } from "./schema";
import { folderOf } from "./volumes";
import { kindOfImage, type Layout, layoutsOf, type ServerKind } from "./databaseImages";
import { manualPage } from "../problems/manual";
import { problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";

const isWithin = (path: string, folder: string) =>
  `${posix.resolve(path)}/`.startsWith(posix.join(folder, "/"));

/** Whether a file or a secret may name the data folder. */
const hasHiddenFolder = (container: ContainerConfig) =>
  "PGDATA" in secretVariables(container) ||
  /(^|\n)(--config|-f|--defaults|-D|(--)?(data.directory|config.file))/.test(
    serverOptions(container).join("\n"),
  ) ||
  /datadir|dbPath|data_directory/.test(JSON.stringify(container.files));

/** The containers that run the server of an official image, with each layout that it may have. */
function serversIn(apps: Config["apps"]) {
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
function dataMountOf(container: ContainerConfig, { volume, folder }: Layout): string | undefined {
  const dataMount = folderOf(container, `${folder}/`);
  const isCovered =
    dataMount !== undefined && isWithin(folder, volume) && !isWithin(dataMount, volume);
  return isCovered ? undefined : dataMount;
}

/** The mount path of a volume that is meant for the data, but does not get it. */
function misplacedVolume(container: ContainerConfig, layouts: readonly Layout[]) {
  if (layouts.some((one) => dataMountOf(container, one) !== undefined)) return undefined;
  return Object.entries(container.volumes).find(
    ([at, { tmpfs }]) =>
      tmpfs === undefined &&
      layouts.some(
        ({ volume }) => isWithin(volume, at) || isWithin(at, volume.replace(/\/data$/, "")),
      ),
  )?.[0];
}

/**
 * Whether PostgreSQL must start as root. It changes the mode of its data folder, and if that folder
 * is the top of a new volume, root owns it.
 */
export const needsRootForFolder = (
  image: string,
  given: string | undefined,
  volumes: Readonly<Record<string, { readonly size?: string | undefined }>>,
): boolean =>
  kindOfImage(image) === "postgres" &&
  layoutsOf(image).some(({ folder }) =>
    Object.entries(volumes).some(
      ([at, { size }]) => size !== undefined && posix.relative(at, given ?? folder) === "",
    ),
  );

/** Commands that print all data of a server. They run in its container; see docs/runbooks/restore.md. */
export const rescueCommands: Record<ServerKind, string> = {
  postgres: 'pg_dumpall -U "${POSTGRES_USER:-postgres}"',
  mariadb:
    "MYSQL_PWD=${MARIADB_ROOT_PASSWORD:-$MYSQL_ROOT_PASSWORD} mariadb-dump -uroot -ARE --skip-add-locks",
  mysql: "MYSQL_PWD=$MYSQL_ROOT_PASSWORD mysqldump -uroot -ARE",
  mongodb:
    'echo "$MONGO_INITDB_ROOT_PASSWORD" | mongodump --archive ${MONGO_INITDB_ROOT_USERNAME:+-u $MONGO_INITDB_ROOT_USERNAME}',
};

function* volumeProblems(apps: Config["apps"]): Problems {
  for (const { app, sidecar = app, path, container, kind, layouts } of serversIn(apps)) {
    const { image, volumes } = container;
    const [{ volume, folder } = { volume: "", folder: "" }] = layouts;
    const wrong = misplacedVolume(container, layouts);
    const save = `kubectl -n apps exec deploy/${app} -c ${sidecar} -- sh -c '${rescueCommands[kind]}' >${app}.dump`;
    if (wrong !== undefined)
      yield problem(
        `${path}.volumes.${wrong}`,
        `${image} keeps its data in ${folder}, outside this volume, and loses it at each restart: change the path to ${isWithin(folder, volume) ? volume : folder}. If the app runs already, first save its data with \`${save}\`, and see ${manualPage("runbooks/restore.md#a-database-outside-its-volume")}`,
      );
    else if (
      idsOf(container).user &&
      needsRootForFolder(image, givenFolder(container, kind), volumes)
    )
      yield problem(
        `${path}.user`,
        `${String(container.user)} cannot set up PostgreSQL in a new volume, which belongs to root: write \`user: root\`. The image then changes to its own user, and keeps existing data`,
      );
  }
}

/** Settings with which a database server would lose its data, or could not start. */
export function* serverProblems(config: Config): Problems {
  const found = [...volumeProblems(config.apps)];
  yield* found;
  yield* dumpProblems(
    config,
    found.map(({ path }) => path),
  );
}

/** Warns of a server without a volume or without a dump. The user may want it that way. */
export function* serverWarnings({ apps }: Config): Problems {
  for (const { path, container, kind, layouts } of serversIn(apps)) {
    if (container.dump !== undefined || misplacedVolume(container, layouts) !== undefined) continue;
    const dataMount = layouts.map((one) => dataMountOf(container, one)).find(Boolean);
    const { size, backup } = container.volumes[dataMount ?? ""] ?? {};
    if (dataMount === undefined)
      yield problem(
        `${path}.volumes`,
        `none holds ${layouts[0]?.folder ?? ""}, so the database is empty after each restart: add one with a \`size\` to keep it, or with \`tmpfs\``,
      );
    else if (size !== undefined && backup)
      yield problem(
        `${path}.dump`,
        `is not set, so the server's files are copied while it writes, and may not restore: write \`dump: ${kind}\``,
      );
  }
}
