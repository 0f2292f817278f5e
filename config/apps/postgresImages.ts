import type { ContainerConfig } from "./container";
import { manualPage } from "../problems/manual";
import { dataProgramOf, programOf } from "../../catalogue/databases";

/** The end of each message that refuses a new major version of PostgreSQL. */
export const postgresUpgrade = `see ${manualPage("apps/postgres-upgrade.md")}`;

/** Whether an image with a tag or a digest is of a PostgreSQL that cannot open older data. */
export const isPostgresImage = (image: string): boolean =>
  dataProgramOf(image) === "postgres" &&
  programOf(image) !== "pgautoupgrade" &&
  /[:@][^/]*$/.test(image);

/** The major version that a tag names: 16 for `16.4-alpine`, `16-3.4` and `2.17.2-pg16`, or 9.6. */
export function postgresMajor(image: string): number | undefined {
  const [, tag = ""] = /:([^:/]+)$/.exec(image.replace(/@.*/, "")) ?? [];
  const [, major] =
    /(?:^|[-_])(?:pg|postgres(?:ql)?)-?(9\.\d|[1-4]\d)(?!\d)/.exec(tag) ??
    /^v?(9\.\d|[1-9]\d)(?=$|[-._]|beta|rc)/.exec(tag) ??
    [];
  return major === undefined ? undefined : Number(major);
}

const usualFolder = /^\/(var\/lib\/(postgresql|pgsql)|bitnami|home\/postgres)(\/|$)/;

/** The mount paths at which a container keeps a PostgreSQL server's data; none if it is no server. */
export function postgresFolders(container: ContainerConfig): string[] {
  const { image, volumes, environment, command = container.args } = container;
  const isDumped = container.dump === "postgres";
  if (!isDumped && !isPostgresImage(image)) return [];
  const writable = Object.keys(volumes).filter(
    (at) => !volumes[at]?.tmpfs && !volumes[at]?.readOnly,
  );
  const given = `${String(environment["PGDATA"] ?? "")}/`;
  const named = writable.filter((at) => given.startsWith(at.replace(/\/*$/, "/")));
  const usual = writable.filter((at) => usualFolder.test(at) && !/backup|dump/.test(at));
  // A container with another command may use the image only for psql or pg_dump.
  const isServer = isDumped || /^-|(^|\/)postgres$|entrypoint/.test(command?.[0] ?? "postgres");
  return [named, usual].find((some) => some.length > 0) ?? (isServer ? writable : []);
}
