import { posix } from "node:path";
import { type ContainerConfig, secretVariables, variablesOf } from "./container";
import { type Apps, containerPath, containersOf, type OwnAppConfig, portOf } from "./schema";
import { folderOf, mountsOf, ownClaims } from "./volumes";
import { kindOfImage, layoutsOf, type ServerKind } from "./databaseImages";
import { databaseServers, processesOf } from "../../catalogue/databases";
import { problem, type Problem, type Problems } from "../problems/problems";

const serverPath = String.raw`(\S*/)?(${processesOf(databaseServers)})`;
const serverProgram = new RegExp(`^${serverPath}$`);

/** What decides how a container starts its server. */
export interface Start extends Pick<ContainerConfig, "image" | "environment"> {
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
}

/** The options that a container passes to its server; none if its own script starts the server. */
export function serverOptions({ command = [], args = [] }: Start): string[] {
  const words = [...command, ...args];
  if (words[0]?.startsWith("-")) return words;
  const at = words.findIndex((word) => serverProgram.test(word));
  return at < 0 ? [] : words.slice(at + 1);
}

/** The program that a container starts in place of its image's server; `undefined` for the server. */
export function otherProgram({ command = [], args = [] }: ContainerConfig): string | undefined {
  const [first = "-", ...rest] = [...command, ...args];
  const program = posix.basename(first);
  if (first.startsWith("-") || serverProgram.test(first)) return undefined;
  // Clients have `postgres` among their arguments too, as a user or a database.
  const isScript = /^((ba)?sh|.*\.sh)$/.test(program);
  const starts = new RegExp(String.raw`(^|[;&\n]|exec|\.sh|gosu \S+)\s*${serverPath}(\s|$)`);
  return isScript && rest.some((word) => starts.test(word)) ? undefined : program;
}

export const isClient = (container: ContainerConfig) =>
  /^(psql|pg_(dump|dumpall|restore|isready)|mariadb(-\w+)?|mysql(dump|admin)?|mongo(sh|dump|restore)?|sleep|tail)$/.test(
    otherProgram(container) ?? "",
  );

const option = (container: Start, names: string) =>
  new RegExp(`(?:^|\n)(?:${names})[=\n](.+)`).exec(serverOptions(container).join("\n"))?.[1];

/** The data folder that a container names for its server. */
export const givenFolder = (container: Start, kind: ServerKind): string | undefined =>
  kind === "postgres"
    ? variablesOf(container.environment)["PGDATA"]
    : option(container, "--datadir|--dbpath");

type Dump = Exclude<ContainerConfig["dump"], false | undefined>;

type Server = Start & { readonly volumes: object };

function dataFolder(container: Server, dump: Dump) {
  if (typeof dump !== "string") return dump.folder;
  // From PostgreSQL 18 on, the path of the data folder contains the major version.
  const versioned = Object.keys(container.volumes).find(
    (one) => dump === "postgres" && /^\/var\/lib\/postgresql\/\d/.test(one),
  );
  return givenFolder(container, dump) ?? versioned ?? databaseServers[dump].folder;
}

/** The folder that a dump is of, and the mount path of the volume that holds it. */
export function dumpedFolder(container: Server, dump: Dump) {
  const folder = posix.resolve("/", dataFolder(container, dump));
  // dump.sh reads PostgreSQL's data folder from the image. Here, only the image's tag can tell it.
  const [layout, other] =
    dump === "postgres" && !givenFolder(container, dump) ? layoutsOf(container.image) : [];
  return {
    folder,
    mountPath: folderOf(container, `${layout && !other ? layout.folder : folder}/`),
  };
}

function serverPort(
  container: ContainerConfig,
  defaultPort: number,
  exposed: readonly number[],
): number {
  const { PGPORT, MYSQL_TCP_PORT } = variablesOf(container.environment);
  const given = Number(option(container, "--port|port|-p|-P") ?? PGPORT ?? MYSQL_TCP_PORT);
  return given || (exposed.includes(defaultPort) ? defaultPort : (exposed[0] ?? defaultPort));
}

/** The containers of an app that have `dump`, each with the volume that holds its data. */
export function dumpsOf(app: string, row: OwnAppConfig) {
  return containersOf(row).flatMap(([sidecar, container]) => {
    const { dump } = container;
    if (!dump) return [];
    const { folder, mountPath } = dumpedFolder(container, dump);
    const mount = mountsOf(app, row).find(
      (one) => one.sidecar === sidecar && one.mountPath === mountPath,
    );
    const isAlone = Object.keys(row.sidecars).length === 0;
    const exposed = isAlone ? row.expose.map((one) => Number(portOf(one).number)) : [];
    const port =
      typeof dump === "string"
        ? serverPort(container, databaseServers[dump].port, exposed)
        : undefined;
    return { app, row, sidecar, container, dump, folder, mount, port };
  });
}

export const allDumps = (apps: Apps) =>
  Object.entries(apps).flatMap(([app, row]) => dumpsOf(app, row));

/**
 * Whether a container gives MariaDB or MySQL neither root's password nor a user of its own.
 *
 * @param variables only their names count.
 * @param isPatched a patch may set more of them, and so may an image that is not official.
 */
export function hasNoLogin(image: string, dump: Dump, variables: object, isPatched = false) {
  const has = (end: string) =>
    Object.keys(variables).some((name) =>
      new RegExp(`^(MARIADB|MYSQL)_(${end})(_FILE)?$`).test(name),
    );
  if ((dump !== "mariadb" && dump !== "mysql") || has("USER|ROOT_PASSWORD")) return false;
  const isAllSeen = layoutsOf(image).length > 0 && !isPatched;
  return has("RANDOM_ROOT_PASSWORD") || (isAllSeen && !has("ALLOW_EMPTY(_ROOT)?_PASSWORD"));
}

/** A server gets its `dump` by default, so the owner may never have written that key. */
const impossible = (path: string, message: string): Problem => ({
  path,
  message: `${message}. A database is backed up by its dump, unless you write \`dump: false\``,
  choices: [{ effect: "back up its files instead", keys: path.split("."), value: false }],
});

/**
 * Reports each `dump` that Bramble could not make, or could not load again.
 *
 * @param reported paths that already have a problem. If a container's volume is among them, its
 * dump is not checked.
 */
export function* dumpProblems(
  { apps, ops }: { readonly apps: Apps; readonly ops?: { appBackups: { enabled: boolean } } },
  reported: readonly string[] = [],
): Problems {
  const dumpOfClaim = new Map<string, string>();
  for (const { app, row, sidecar, container, dump, folder, mount } of allDumps(apps)) {
    if (reported.some((one) => one.startsWith(`${containerPath(app, sidecar)}.volumes.`))) continue;
    const path = `${containerPath(app, sidecar)}.dump`;
    const { claim = "", volume } = ownClaims(apps).get(mount?.claim ?? "") ?? {};
    const first = dumpOfClaim.get(claim);
    dumpOfClaim.set(claim, path);
    const { image } = container;
    const kind = kindOfImage(image);
    const isPreset = typeof dump === "string";
    const variables = { ...variablesOf(container.environment), ...secretVariables(container) };
    const isPatched = /"env(From)?":/.test(JSON.stringify(row.patch ?? {}));
    const fix =
      "remove `dump`. It belongs to the app that runs the server, and Bramble's own servers need none";
    if (isPreset && kind !== undefined && kind !== dump)
      yield problem(path, `${dump} is not the server of ${image}: write \`dump: ${kind}\``);
    else if (isPreset && isClient(container))
      yield problem(
        path,
        `this container runs ${otherProgram(container) ?? ""}, not a server: ${fix}`,
      );
    else if (isPreset && kind === undefined && mount === undefined && !givenFolder(container, dump))
      yield problem(
        path,
        `${image} is not known as a server, and has no volume at ${folder}: if it only uses a database, ${fix}`,
      );
    else if (volume?.backup !== true || mount?.volume.readOnly) {
      const at =
        isPreset && givenFolder(container, dump) ? folder : (layoutsOf(image)[0]?.volume ?? folder);
      yield problem(
        path,
        `needs ${at} in a writable volume that is backed up: add { ${at}: { size: 5Gi } } to \`volumes\`, or write \`dump: false\``,
      );
    } else if (ops?.appBackups.enabled === false) {
      // No dump is made then. The key only tells the server's port and its place among the apps.
      continue;
    } else if (first !== undefined)
      yield impossible(path, `shares the volume ${claim} with ${first}: give each server its own`);
    else if (row.replicas !== 1 || (row.schedule ?? row.canary) !== undefined)
      yield impossible(
        path,
        "is for one server that runs all the time: remove `schedule`, `replicas` and `canary`",
      );
    else if (isPreset && hasNoLogin(image, dump, variables, isPatched))
      yield impossible(
        path,
        `cannot log in: give the container root's password as ${dump.toUpperCase()}_ROOT_PASSWORD in \`secrets\`, or its own user with a password`,
      );
  }
}

/** The ports at which `uses` reaches an app that has neither `port` nor `ports`. */
export function impliedPorts(app: string, row: OwnAppConfig) {
  const { port, ports, schedule, expose, health } = row;
  if ((port ?? schedule ?? Object.keys(ports)[0]) !== undefined) return [];
  const checked = typeof health === "object" && "port" in health ? [health.port] : [];
  return [...expose, ...checked, ...dumpsOf(app, row).flatMap((one) => one.port ?? [])];
}
