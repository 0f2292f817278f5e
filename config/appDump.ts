import { posix } from "node:path";
import { type ContainerConfig, variablesOf } from "./appContainer";
import { containersOf, type OwnAppConfig, portOf } from "./apps";
import { folderOf, mountsOf } from "./appVolumes";
import { layoutsOf, type ServerKind, serverKinds } from "./databaseImages";
import type { Config } from "./schema";

export const serverProgram = /^(\S*\/)?(postgres|mariadbd|mysqld|mongod)$/;

/** The options that a container gives its server; none if a script of its own starts that. */
export function serverOptions({ command = [], args = [] }: ContainerConfig): string[] {
  const words = [...command, ...args];
  if (words[0]?.startsWith("-")) return words;
  const at = words.findIndex((word) => serverProgram.test(word));
  return at < 0 ? [] : words.slice(at + 1);
}

const option = (container: ContainerConfig, names: string) =>
  new RegExp(`(?:^|\n)(?:${names})[=\n](.+)`).exec(serverOptions(container).join("\n"))?.[1];

/** The data folder that a container names for its server. */
export const givenFolder = (container: ContainerConfig, kind: ServerKind): string | undefined =>
  kind === "postgres"
    ? variablesOf(container.environment)["PGDATA"]
    : option(container, "--datadir|--dbpath");

function dataFolder(container: ContainerConfig, dump: NonNullable<ContainerConfig["dump"]>) {
  if (typeof dump !== "string") return dump.folder;
  // From version 18 on, the folder has the version in its name.
  const versioned = Object.keys(container.volumes).find(
    (one) => dump === "postgres" && /^\/var\/lib\/postgresql\/\d/.test(one),
  );
  return givenFolder(container, dump) ?? versioned ?? serverKinds[dump].folder;
}

function serverPort(container: ContainerConfig, usual: number, exposed: readonly number[]): number {
  const { PGPORT, MYSQL_TCP_PORT } = variablesOf(container.environment);
  const given = Number(option(container, "--port|port|-p|-P") ?? PGPORT ?? MYSQL_TCP_PORT);
  return given || (exposed.includes(usual) ? usual : (exposed[0] ?? usual));
}

/** The containers of an app that have `dump`, each with the volume that holds its data. */
export function dumpsOf(app: string, row: OwnAppConfig) {
  return containersOf(row).flatMap(([sidecar, container]) => {
    const { dump } = container;
    if (dump === undefined) return [];
    const folder = posix.resolve("/", dataFolder(container, dump));
    // dump.sh takes the folder of PostgreSQL from the image, whose tag may tell it here.
    const [layout, other] =
      dump === "postgres" && !givenFolder(container, dump) ? layoutsOf(container.image) : [];
    const mountPath = folderOf(container, `${layout && !other ? layout.folder : folder}/`);
    const mount = mountsOf(app, row).find(
      (one) => one.sidecar === sidecar && one.mountPath === mountPath,
    );
    const isAlone = Object.keys(row.sidecars).length === 0;
    const exposed = isAlone ? row.expose.map((one) => Number(portOf(one).number)) : [];
    const port =
      typeof dump === "string" ? serverPort(container, serverKinds[dump].port, exposed) : undefined;
    return { app, row, sidecar, container, dump, folder, mount, port };
  });
}

/** The dumps of all apps. */
export const allDumps = (apps: Config["apps"]) =>
  Object.entries(apps).flatMap(([app, row]) => dumpsOf(app, row));

/** The ports at which `uses` reaches an app that has neither `port` nor `ports`. */
export function impliedPorts(app: string, row: OwnAppConfig) {
  const { port, ports, schedule, expose, health } = row;
  if ((port ?? schedule ?? Object.keys(ports)[0]) !== undefined) return [];
  const checked = typeof health === "object" && "port" in health ? [health.port] : [];
  return [...expose, ...checked, ...dumpsOf(app, row).flatMap((one) => one.port ?? [])];
}
