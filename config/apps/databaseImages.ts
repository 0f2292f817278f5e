// Facts about the images of database servers, for the rules of the stack file and for the import.
import type { dumpPresets } from "./container";

export type ServerKind = (typeof dumpPresets)[number];

const mysql = { folder: "/var/lib/mysql", port: 3306 };

/**
 * For each kind of server: a pattern for the last part of the image name, and the data folder and
 * port of the official image.
 */
export const serverKinds = {
  postgres: {
    name: /^(postg(res|resql|is)|pgvect.*|timescaledb.*|pgautoupgrade|paradedb|vchord-.*)$/,
    folder: "/var/lib/postgresql/data",
    port: 5432,
  },
  mysql: { ...mysql, name: /^(mysql|mysql-server|percona|percona-server)$/ },
  mariadb: { ...mysql, name: /^mariadb(-aria)?$|-mariadb$/ },
  mongodb: { name: /^(mongo|mongodb|mongodb-community-server)$/, folder: "/data/db", port: 27017 },
} satisfies Record<ServerKind, object>;

function partsOf(image: string) {
  const [, repository = "", tag = ""] = /^(.*?)(?::([^:/@]+))?(?:@.*)?$/.exec(image) ?? [];
  return { repository, tag };
}

/** The kind of server that an image is named after. */
export function kindOfImage(image: string): ServerKind | undefined {
  const name = partsOf(image).repository.replace(/.*\//, "");
  return (Object.keys(serverKinds) as ServerKind[]).find((one) => serverKinds[one].name.test(name));
}

/** The official images, also from a mirror, and those that are known to be built on them. */
const official =
  /^(docker\.io\/)?((arm64v8|amd64)\/)?\w+$|(^|\/)(library\/\w+|postgis|pgvector|pgvecto-rs|vchord-postgres|immich-app\/postgres|timescale\/timescaledb)$/;

/** Where an image has its `VOLUME`, and in which folder its server keeps its data by default. */
export interface Layout {
  readonly volume: string;
  readonly folder: string;
}

/**
 * The layouts that an image may have. None is known unless the image is official or built on an
 * official one. There are two if the tag does not give the version of PostgreSQL.
 */
export function layoutsOf(image: string): Layout[] {
  const [kind, { repository, tag }] = [kindOfImage(image), partsOf(image)];
  if (kind === undefined || !official.test(repository)) return [];
  const { folder } = serverKinds[kind];
  const usual = { volume: folder, folder };
  if (kind !== "postgres") return [usual];
  const major = (/pg(\d+)/.exec(tag) ?? /^(9|[1-9]\d)/.exec(tag))?.[1];
  const volume = "/var/lib/postgresql";
  const since18 = { volume, folder: `${volume}/${major ?? "18"}/docker` };
  if (major === undefined) return [since18, usual];
  return [Number(major) >= 18 ? since18 : usual];
}
