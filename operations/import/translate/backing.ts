import { kindOfImage, layoutsOf, type ServerKind } from "../../../config/apps/databaseImages";
import { databaseServers } from "../../../catalogue/databases";
import type { Mention } from "../network/mentions";
import { programOf, type Source } from "../source";

/** Images whose container Bramble's own service can replace. */
export const backingImages = {
  postgres:
    /^(docker\.io\/)?(((library|arm64v8|amd64)\/)?postgres|(pgvector|ankane)\/pgvector)([:@]|$)/,
  mariadb:
    /^((docker|lscr|ghcr)\.io\/)?((library|linuxserver|arm64v8|amd64)\/)?(mariadb|mysql)([:@]|$)/,
} as const;

const kinds = {
  postgres: {
    port: 5432,
    variables: ["PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGDATABASE", "DATABASE_URL"],
    settings: /^POSTGRES_(INITDB_\w+|HOST_AUTH_METHOD|\w+_FILE)$/,
    loginOf: ({ POSTGRES_USER: user = "postgres", ...more }: Source["environment"]) => ({
      user,
      password: more["POSTGRES_PASSWORD"],
      database: more["POSTGRES_DB"] ?? user,
    }),
  },
  mariadb: {
    port: 3306,
    variables: ["HOST", "PORT", "USER", "PASSWORD", "DATABASE", "URL"].map((one) => `MYSQL_${one}`),
    settings: /^(MYSQL|MARIADB)_(\w+_(FILE|HASH)|REPLICATION_\w+|MASTER_\w+|TCP_PORT)$/,
    loginOf: (given: Source["environment"]) => {
      const of = (key: string) => given[`MARIADB_${key}`] ?? given[`MYSQL_${key}`];
      return { user: of("USER"), password: of("PASSWORD"), database: of("DATABASE") };
    },
  },
} as const;

/**
 * A placeholder for one of Bramble's variables. `escaped` in variables.ts turns it into `$(NAME)`.
 */
export const reference = (variable: string): string => `\0${variable}\0`;

/** A service of Bramble that takes the place of a container. */
export interface Backing {
  /** The name under `uses`. */
  readonly kind: keyof typeof kinds;
  readonly source: Source;
  readonly extensions: readonly string[];
  /**
   * The containers that use it, with their changed variables. `undefined` removes a variable that
   * Bramble sets itself.
   */
  readonly callers: ReadonlyMap<Source, Readonly<Record<string, string | undefined>>>;
}

/**
 * Whether a caller needs a superuser: it creates extensions, or it has a second login and so
 * creates roles.
 */
export const needsSuperuser = ({ image, environment }: Source, changed: object): boolean =>
  /teslamate|immich|lemmy|zitadel|windmill|logto|supabase|metabrainz/.test(image) ||
  Object.entries(environment).some(
    ([name, value]) =>
      /(^|_)(DB|DATABASE)_\w*USER(NAME)?$/.test(name) && value && !(name in changed),
  );

const ofDatabase = /db|database|sql|postgres|^pg|maria/i;

const urlParts =
  /^([\w+.:-]+:\/\/)(?:([^:@/]*)(?::([^/]*))?@)?([\w.-]+)((?::\d+)?)(?:\/([^?]*))?(\?.*)?$/s;

/** Whether a part of a URL is this text. */
const isEncoded = (part: string, text = "") => [text, encodeURIComponent(text)].includes(part);

/**
 * Whether a variable belongs to the connection to another container, as `STATS_DB` does if
 * `STATS_HOST` names one.
 */
function belongsToOther(
  others: readonly Source[],
  { environment, image }: Source,
  name: string,
): boolean {
  const prefix = name.replace(/_(DB|DATABASE|NAME|USER|PASS|PW).*/i, "");
  const words = ["HOST", "DB_HOST", "URL", "URI"].flatMap(
    (end) => environment[`${prefix}_${end}`]?.split(/[/@:]/) ?? [],
  );
  return others.some((one) => one.image !== image && words.includes(one.name));
}

/**
 * A caller's variables, changed to lead to Bramble's server. Undefined unless the caller gets all
 * of host, user, password and database from variables.
 */
function redirectedVariables(
  caller: Source,
  kind: Backing["kind"],
  server: Source,
  found: readonly Mention[],
  others: readonly Source[],
  isReplaced: boolean,
) {
  const { port, variables, loginOf } = kinds[kind];
  const { user, password, database } = loginOf(server.environment);
  const [HOST = "", PORT = "", USER = "", PASSWORD = "", DATABASE = ""] = variables.map(reference);
  const hosts = found.filter(({ text, isHost }) => text.source === caller && isHost);
  const changed: Record<string, string | undefined> = {};
  for (const [name, value] of Object.entries(caller.environment)) {
    const host = hosts.find(({ text }) => text.name === name);
    const [, scheme, login, secret, at, number = "", path, query = ""] = urlParts.exec(value) ?? [];
    if (host === undefined) {
      if (!ofDatabase.test(name) || /root|engine|type|driver|client|dialect/i.test(name)) continue;
      if (belongsToOther(others, caller, name)) continue;
      if (/user/i.test(name)) {
        if (value === user) changed[name] = USER;
      } else if (/pass|pw/i.test(name)) {
        if (value === password) changed[name] = PASSWORD;
      } else if (/(db|database|name)$/i.test(name) && value === database) changed[name] = DATABASE;
    } else if ((host.port ?? port) !== port) {
      return undefined;
    } else if (value.toLowerCase().replace(/:\d+$/, "") === host.word) {
      changed[name] = HOST + (name === variables[0] ? "" : value.slice(host.word.length));
    } else if (scheme !== undefined && at?.toLowerCase() === host.word) {
      const isSame =
        (login === undefined || isEncoded(login, user)) &&
        (secret === undefined || isEncoded(secret, password)) &&
        (path === undefined || isEncoded(path, database));
      if (!isSame || /user|pass|key|token/i.test(query)) return undefined;
      const who = login === undefined ? "" : `${USER}${secret ? `:${PASSWORD}` : ""}@`;
      changed[name] = `${scheme}${who}${HOST}${number}${path ? `/${DATABASE}` : ""}${query}`;
    } else return undefined;
  }
  // If an app has its own variables for the login, ignore the server's (`POSTGRES_*`): the app has
  // those only because both share an `env_file`.
  const isOfServer = (name: string) => /^(POSTGRES|MYSQL|MARIADB)_/.test(name);
  const own = Object.entries(changed).flatMap(([name, one]) => (isOfServer(name) ? [] : one));
  const readsAll =
    isReplaced || hosts.some(({ text }) => isOfServer(text.name)) || !own.join().includes(PASSWORD);
  const references = (readsAll ? Object.values(changed) : own).join();
  if (![HOST, USER, PASSWORD, DATABASE].every((one) => references.includes(one))) return undefined;
  for (const name of variables.filter((one) => one in caller.environment)) {
    const isPort = reference(name) === PORT && caller.environment[name] === String(port);
    if (isPort || changed[name] === reference(name)) changed[name] = undefined;
    // Bramble sets a variable of this name too, and one would override the other.
    else if (!name.endsWith("_URL") || changed[name] === undefined) return undefined;
  }
  return changed;
}

/** Options that change nothing for an app that has Bramble's MariaDB. */
const usualOption =
  /^(--(default.authentication.plugin|transaction.isolation|log.bin|binlog.format|character.set.server=utf8mb4|collation.server=utf8mb4_(unicode|general)_ci)(=|$)|(mysqld|mariadbd|postgres)$)/;

const dataFolder =
  /^\/(var\/lib\/(postgresql|mysql)(\/|$)|etc\/(localtime|timezone)$|data\/(config)?db$|dev\/shm$|config$)/;

/** Why Bramble's own server cannot simply replace this one; undefined if it can. */
export function customizationOf(source: Source) {
  const { environment, ports, entrypoint, command, volumes } = source;
  const { configs, secrets } = source.service.values;
  const setting = Object.keys(environment).find((one) =>
    Object.values(kinds).some(({ settings }) => settings.test(one)),
  );
  if (ports.length > 0) return "its port is published";
  if (setting !== undefined) return `it has ${setting}`;
  if (entrypoint || command?.some((one) => !usualOption.test(one))) return "it has its own command";
  const hasFiles =
    (configs ?? secrets) !== undefined || volumes.some(({ target }) => !dataFolder.test(target));
  return hasFiles ? "it has scripts or files of its own" : undefined;
}

/**
 * The service of Bramble that replaces a database server, or the reason as a string if the server
 * must stay.
 *
 * @param others the other containers of its project.
 * @param found the mentions of its names.
 * @param isReplaced an earlier import has put its data into Bramble's server.
 */
export function backingOf(
  source: Source,
  others: readonly Source[],
  found: readonly Mention[],
  isReplaced = false,
): Backing | string {
  const { image, service } = source;
  const kind = (["postgres", "mariadb"] as const).find((one) => backingImages[one].test(image));
  if (kind === undefined || "build" in service.values) return "it has a special image";
  const outside = found.filter(({ text }) => text.source !== source);
  const fixed = outside.find(({ text, isHost }) => text.kind !== "variable" && isHost)?.text;
  const inFile = outside.find(({ text }) => text.kind === "file")?.text;
  if (inFile ?? fixed)
    return `${(inFile ?? fixed)?.source.name ?? ""} names it outside of variables`;
  const naming = new Set(outside.filter(({ isHost }) => isHost).map(({ text }) => text.source));
  const callers = new Map<Source, Record<string, string | undefined>>();
  for (const caller of others.filter((one) => naming.has(one) || source.name in one.depends_on)) {
    const changed = redirectedVariables(caller, kind, source, outside, others, isReplaced);
    if (changed === undefined || caller.network_mode === "host") {
      return `${caller.name} does not get host, user, password and database from variables`;
    }
    callers.set(caller, changed);
  }
  if (callers.size === 0) return "no other container names it";
  return { kind, source, callers, extensions: image.includes("pgvector") ? ["vector"] : [] };
}

/** Variables that show the kind of a server whose image has an unknown name. */
const serverVariables = [
  ["postgres", /^POSTGRES_PASSWORD/],
  ["mysql", /^MYSQL_(RANDOM_)?ROOT_/],
  ["mariadb", /^MARIADB_ROOT_/],
  ["mongodb", /^MONGO_INITDB_/],
] as const;

/** The kind of a database server, as `dump` names it. */
export function serverKind(source: Source) {
  const { entrypoint, command, environment, volumes } = source;
  const line = [entrypoint, command].flat().join(" ").trim();
  const holds = (kind: ServerKind) =>
    volumes.some(({ target }) =>
      target.startsWith(databaseServers[kind].folder.replace(/\/data$/, "")),
    );
  const kind =
    kindOfImage(source.image) ??
    serverVariables.find(
      ([server, variable]) =>
        holds(server) &&
        (Object.keys(environment).some((one) => variable.test(one)) ||
          (server === "mongodb" && /^mongod\b/.test(line))),
    )?.[0];
  // A container with a server's image may only run a client, to set up or dump another.
  return (kind && holds(kind)) || /^(-|$|postgres\b)|\b(mysqld|mariadbd|mongod)\b/.test(line)
    ? kind
    : undefined;
}

/** Whether a container is a database server, whose files are not safe to copy while it runs. */
export const isDatabase = (source: Source): boolean => serverKind(source) !== undefined;

/** The VOLUME of a server's official image, for when no registry tells it. */
export function serverVolumes(source: Source): string[] {
  const [layout, other] = layoutsOf(source.image);
  const isKnown = layout && !other && isDatabase(source) && !("PGDATA" in source.environment);
  return isKnown ? [layout.volume] : [];
}

/**
 * Removes the variables that a plain server has only because it shares an `env_file` with its app.
 */
export function dropForeignVariables(source: Source, all: readonly Source[]): void {
  const { environment, entrypoint, command, healthcheck, volumes, service } = source;
  const { configs, build } = service.values;
  const hasScripts =
    (configs ?? build) !== undefined ||
    volumes.some(({ target }) => !dataFolder.test(target) && !target.startsWith("/data"));
  if (hasScripts || !/^(postgres|mariadb|mysql|mongo|redis|valkey)$/.test(programOf(source)))
    return;
  const own = isDatabase(source)
    ? /^(POSTGRES|PG|MYSQL|MARIADB|MONGO|DB_STORAGE)/
    : /^(REDIS|VALKEY)/;
  const commands = JSON.stringify([entrypoint, command, healthcheck]);
  const isForeign = ([name, value]: [string, string]) =>
    !own.test(name) &&
    !/^(TZ|LANG|LC_|ALLOW_EMPTY|P[UG]ID)/.test(name) &&
    !commands.includes(name) &&
    all.some((one) => one.image !== source.image && one.environment[name] === value);
  source.environment = Object.fromEntries(
    Object.entries(environment).filter((one) => !isForeign(one)),
  );
}
