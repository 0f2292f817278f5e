// Rules for apps that are database servers: their data must be in a volume, and their dump must load.
import { posix } from "node:path";
import { type ContainerConfig, idsOf } from "./container";
import { dumpedFolder, dumpProblems, givenFolder, otherProgram } from "./dumps";
import { containerPath, containersOf } from "./schema";
import { dataMountOf, isWithin, serversIn } from "./servers";
import {
  kindOfImage,
  type Layout,
  layoutsOf,
  needsOwnDump,
  type ServerKind,
} from "./databaseImages";
import { manualPage } from "../problems/manual";
import { problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";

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
    const rescue = `If the app runs already, first save its data with \`${save}\`, and see ${manualPage("runbooks/restore.md#a-database-outside-its-volume")}`;
    const right = isWithin(folder, volume) ? volume : folder;
    const keys = [...path.split("."), "volumes", right];
    if (wrong !== undefined)
      yield problem(
        `${path}.volumes.${wrong}`,
        `${image} keeps its data in ${folder}, outside this volume, and loses it at each restart: change the path to ${right}. ${rescue}`,
      );
    else if (!container.dump && layouts.every((one) => dataMountOf(container, one) === undefined))
      yield {
        path: `${path}.volumes`,
        message: `none holds ${folder}, so the database is empty after each restart: add one at ${right} with a \`size\` to keep it, or with \`tmpfs\`. ${rescue}`,
        choices: [
          { effect: "keep its data from the next start on", keys, value: { size: "5Gi" } },
          { effect: "start it empty each time", keys, value: { tmpfs: "256Mi" } },
        ],
      };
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

/** Refuses the servers that get no dump by default, until the owner has chosen how they are saved. */
function* undecidedDumps({ apps }: Config): Problems {
  const known = serversIn(apps).map(({ container }) => container);
  for (const [app, row] of Object.entries(apps))
    for (const [sidecar, container] of containersOf(row)) {
      const { image, dump, volumes } = container;
      const kind = kindOfImage(image);
      if (kind === undefined || dump !== undefined || otherProgram(container)) continue;
      // The volume that has the data is known only for some images. Of the others, any may have it.
      const { folder, mountPath = "" } = dumpedFolder(container, kind);
      const holders = known.includes(container) ? [volumes[mountPath]] : Object.values(volumes);
      if (!holders.some((one) => one?.size !== undefined && one.backup && !one.readOnly)) continue;
      const path = `${containerPath(app, sidecar)}.dump`;
      const keys = path.split(".");
      const files = { effect: "back up its files while it runs", keys, value: false };
      const fits = !needsOwnDump(image) && volumes[mountPath] !== undefined;
      const fix = fits
        ? `\`dump: ${kind}\` if it works like the official image, with its data in ${folder}`
        : `a \`dump\` with commands of your own (${manualPage("apps/storage.md#a-database-server-as-an-app")})`;
      yield {
        path,
        message: `is not set, and copies of the files that ${image} is writing may not restore: write ${fix}, or \`dump: false\` to keep such copies`,
        choices: fits ? [{ effect: "back up a dump", keys, value: kind }, files] : [files],
      };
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
  if (config.ops.appBackups.enabled && found.length === 0) yield* undecidedDumps(config);
}
