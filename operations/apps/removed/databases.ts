// Finds and drops databases, their earlier copies and their roles on the shared servers.
import { pods } from "../../../catalogue/network";
import type { DatabaseServer } from "../../../catalogue/services";
import { databaseTag } from "../../../components/backup/restorer/objects.ts";
import { type Kubectl, wholeOutput } from "../../lib/kubectl/kubectl";
import { sizeOf } from "../backups";
import type { Leftover, Search } from "./search";

const dialects = {
  postgres: {
    title: "PostgreSQL",
    pod: "svc/postgres-rw",
    client: "psql --no-psqlrc -qAt --field-separator=/ --dbname=postgres --command",
    list: `SELECT 'database', pg_database_size(oid), datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'
      UNION ALL SELECT 'role', 0, rolname FROM pg_roles WHERE rolname <> 'postgres' ORDER BY 1, 3`,
    // Without FORCE, PostgreSQL refuses while anybody is connected.
    database: (name: string) => `DROP DATABASE IF EXISTS "${name}"`,
    role: (name: string) => `DROP ROLE IF EXISTS "${name}"`,
  },
  mariadb: {
    title: "MariaDB",
    pod: "deployment/mariadb",
    client: "mariadb --no-defaults --host=127.0.0.1 --user=root --skip-ssl -NB --execute",
    // The user goes first: without it, a database that is half dropped does not count as data.
    list: `SELECT CONCAT('role/0/', user) FROM mysql.global_priv WHERE host = '%' AND user <> 'root';
      SELECT CONCAT('database/', COALESCE(SUM(data_length + index_length), 0), '/', schema_name)
      FROM information_schema.schemata LEFT JOIN information_schema.tables ON table_schema = schema_name
      WHERE schema_name NOT IN ('mysql', 'sys') GROUP BY schema_name`,
    database: (name: string) => `SET lock_wait_timeout = 60; DROP DATABASE IF EXISTS \`${name}\``,
    role: (name: string) => `DROP USER IF EXISTS '${name}'@'%'`,
  },
};

export const titleOf = (server: DatabaseServer): string => dialects[server].title;

/** Only names that Bramble gives, which also makes them safe in SQL; see postgres.sh and mariadb.sh. */
const listed = /^(database|role)\/(\d+)\/([a-z0-9-]+)(_before_\d+|_restoring)?$/gm;

export async function findDatabases(
  kubectl: Kubectl,
  server: DatabaseServer,
  { offers }: Pick<Search, "offers">,
): Promise<Leftover[]> {
  const { title, pod, client, list, ...drop } = dialects[server];
  const sql = (text: string) =>
    wholeOutput(
      kubectl,
      [pod, "--namespace", pods[server].namespace],
      [...client.split(" "), text],
    );
  return [...(await sql(list)).matchAll(listed)].flatMap(
    ([, word, bytes, name = "", suffix = ""]) => {
      const [tag, isCopy] = [databaseTag(name, server), suffix.startsWith("_before_")];
      if (!offers(tag, isCopy)) return [];
      const kind = word === "role" ? word : "database";
      const size = sizeOf(kind === "role" ? undefined : Number(bytes));
      const remove = () => sql(drop[kind](name + suffix));
      return { tag, what: `${kind} ${name}${suffix}`, where: title, size, isCopy, remove };
    },
  );
}
