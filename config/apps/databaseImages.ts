// Facts about the images of database servers, for the rules of the stack file and for the import.
import type { dumpPresets } from "./container";
import { databaseServers, dataProgramOf } from "../../catalogue/databases";

export type ServerKind = (typeof dumpPresets)[number];

function partsOf(image: string) {
  const [, repository = "", tag = ""] = /^(.*?)(?::([^:/@]+))?(?:@.*)?$/.exec(image) ?? [];
  return { repository, tag };
}

/** The kind of server that an image is named after. */
export function kindOfImage(image: string): ServerKind | undefined {
  const name = dataProgramOf(image);
  return name === "redis" ? undefined : name;
}

/**
 * Whether the dump of its kind is known not to suit an image. That of TimescaleDB loads only with
 * steps of its own, and the others start their server in their own way.
 */
export const needsOwnDump = (image: string): boolean => /bitnami|linuxserver|timescale/.test(image);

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
  const { folder } = databaseServers[kind];
  const usual = { volume: folder, folder };
  if (kind !== "postgres") return [usual];
  const major = (/pg(\d+)/.exec(tag) ?? /^(9|[1-9]\d)/.exec(tag))?.[1];
  const volume = "/var/lib/postgresql";
  const since18 = { volume, folder: `${volume}/${major ?? "18"}/docker` };
  if (major === undefined) return [since18, usual];
  return [Number(major) >= 18 ? since18 : usual];
}
