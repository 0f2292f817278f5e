import { z } from "zod";
import type { Mention } from "./mentions";
import type { Source } from "./source";

/** Images whose container Bramble's own service can replace. */
export const backingImages = {
  postgres: /^(docker\.io\/)?((library\/)?postgres|(pgvector|ankane)\/pgvector)([:@]|$)/,
  mariadb: /^(docker\.io\/)?(library\/)?(mariadb|mysql)([:@]|$)/,
} as const;

const kinds = {
  postgres: {
    port: 5432,
    variables: ["PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGDATABASE", "DATABASE_URL"],
    settings: /^(POSTGRES_|PG[A-Z])/,
    usual: /^(POSTGRES_(USER|PASSWORD|DB)|PG(DATA|USER))$/,
    loginOf: ({ POSTGRES_USER: user = "postgres", ...more }: Source["environment"]) => ({
      user,
      password: more["POSTGRES_PASSWORD"],
      database: more["POSTGRES_DB"] ?? user,
    }),
  },
  mariadb: {
    port: 3306,
    variables: ["HOST", "PORT", "USER", "PASSWORD", "DATABASE", "URL"].map((one) => `MYSQL_${one}`),
    settings: /^(MYSQL|MARIADB)_/,
    usual: /_(USER|PASSWORD|DATABASE|HOST|AUTO_UPGRADE|DISABLE_UPGRADE_BACKUP)$/,
    loginOf: (given: Source["environment"]) => {
      const of = (key: string) => given[`MARIADB_${key}`] ?? given[`MYSQL_${key}`];
      return { user: of("USER"), password: of("PASSWORD"), database: of("DATABASE") };
    },
  },
} as const;

/** Stands for a variable of Bramble in a text, until the rest of that text is escaped. */
export const reference = (variable: string): string => `\0${variable}\0`;

/** A service of Bramble that takes the place of a container. */
export interface Backing {
  /** The name under `uses`. */
  readonly kind: keyof typeof kinds;
  readonly source: Source;
  readonly extensions: readonly string[];
  /** The containers that use it, with their changed variables. `undefined`: Bramble sets that one. */
  readonly callers: ReadonlyMap<Source, Readonly<Record<string, string | undefined>>>;
}

const ofDatabase = /db|database|sql|postgres|^pg|maria/i;

const urlParts =
  /^([\w+.:-]+:\/\/)(?:([^:@/]*)(?::([^/]*))?@)?([\w.-]+)((?::\d+)?)(?:\/([^?]*))?(\?.*)?$/s;

/** Whether a part of a URL is this text. */
const isEncoded = (part: string, text = "") => [text, encodeURIComponent(text)].includes(part);

/** The changed variables of a caller, if they tell it host, login and database. */
function connected(
  caller: Source,
  kind: Backing["kind"],
  server: Source,
  found: readonly Mention[],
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
  const told = Object.values(changed).join();
  if (![HOST, USER, PASSWORD, DATABASE].every((one) => told.includes(one))) return undefined;
  for (const name of variables.filter((one) => one in caller.environment)) {
    const isPort = reference(name) === PORT && caller.environment[name] === String(port);
    if (isPort || changed[name] === reference(name)) changed[name] = undefined;
    // Bramble's variable of this name would take its place, or the other way round.
    else if (!name.endsWith("_URL") || changed[name] === undefined) return undefined;
  }
  return changed;
}

/** Options that change nothing for an app that has Bramble's MariaDB. */
const usualOption =
  /^(--(default.authentication.plugin|transaction.isolation|log.bin|binlog.format|character.set.server=utf8mb4)(=|$))/;

const mounts = z.array(z.object({ target: z.string() })).catch([]);
const dataFolder = /^\/(var\/lib\/(postgresql|mysql)(\/|$)|etc\/(localtime|timezone)$|dev\/shm$)/;

/**
 * What takes the place of a database server, if that is certainly right; otherwise why not.
 *
 * @param others the other containers of its project.
 * @param found where its names stand.
 */
export function backingOf(
  source: Source,
  others: readonly Source[],
  found: readonly Mention[],
): Backing | string {
  const { image, environment, ports, entrypoint, command, service } = source;
  const kind = (["postgres", "mariadb"] as const).find((one) => backingImages[one].test(image));
  if (kind === undefined || "build" in service.values) return "it has a special image";
  const { settings, usual } = kinds[kind];
  const setting = Object.keys(environment).find((one) => settings.test(one) && !usual.test(one));
  const { volumes, configs, secrets } = service.values;
  if (ports.length > 0) return "its port is published";
  if (setting !== undefined) return `it has ${setting}`;
  if (entrypoint || command?.some((one) => !usualOption.test(one))) return "it has its own command";
  if (configs || secrets || mounts.parse(volumes).some(({ target }) => !dataFolder.test(target))) {
    return "it has scripts or files of its own";
  }
  const outside = found.filter(({ text }) => text.source !== source);
  const fixed = outside.find(({ text, isHost }) => text.kind !== "variable" && isHost)?.text;
  const inFile = outside.find(({ text }) => text.kind === "file")?.text;
  if (inFile ?? fixed)
    return `${(inFile ?? fixed)?.source.name ?? ""} names it outside of variables`;
  const naming = new Set(outside.filter(({ isHost }) => isHost).map(({ text }) => text.source));
  const callers = new Map<Source, Record<string, string | undefined>>();
  for (const caller of others.filter((one) => naming.has(one) || source.name in one.depends_on)) {
    const changed = connected(caller, kind, source, outside);
    if (changed === undefined || caller.network_mode === "host") {
      return `${caller.name} does not get host, user, password and database from variables`;
    }
    callers.set(caller, changed);
  }
  if (callers.size === 0) return "no other container names it";
  return { kind, source, callers, extensions: image.includes("pgvector") ? ["vector"] : [] };
}

/** Whether a container is a database server, whose files are not safe to copy while it runs. */
export const isDatabase = ({ image }: Source): boolean =>
  /(^|\/)(postg(res|resql|is)|pgvect[\w.-]*|timescaledb|mysql|mariadb|mongo)([:@]|$)/.test(image);
