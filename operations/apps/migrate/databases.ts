import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pods } from "../../../catalogue/network";
import type { DatabaseServer } from "../../../catalogue/services";
import { accountName } from "../../../components/platform/mariadb/renderMariadb";
import { shellQuote } from "../../../components/remote/render";
import type { Kubectl } from "../../lib/kubectl/kubectl";
import { type OldContainer, onOldHost, stream } from "./oldHost";

export interface DatabaseMove {
  readonly cluster: readonly string[];
  readonly kubectl: Kubectl;
  /** SSH destination of the old host. */
  readonly from: string;
  readonly server: DatabaseServer;
  /** Its name in the cluster. */
  readonly own: string;
  readonly old: Pick<OldContainer, "name" | "execute" | "environment">;
}

/** Counts the rows of all tables. */
const countRows = `SELECT format('SELECT %L, count(*) FROM %I.%I', tablename, schemaname, tablename)
FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
ORDER BY schemaname, tablename \\gexec
`;

/** Loads the dump in one transaction, so that a failure leaves the database as it was. */
async function copyPostgres(move: DatabaseMove): Promise<string[]> {
  const { kubectl, from, own } = move;
  const { execute, environment } = move.old;
  const user = environment.get("POSTGRES_USER") ?? "postgres";
  const login = `-U ${shellQuote(user)} ${shellQuote(environment.get("POSTGRES_DB") ?? user)}`;
  const dump = [
    "echo 'BEGIN; DROP OWNED BY CURRENT_USER CASCADE;'",
    `${execute} pg_dump --no-owner --no-acl ${login}`,
    "echo 'COMMIT;'",
  ].join(" && ");
  const load = [
    ...["--namespace", pods.postgres.namespace, `service/${pods.postgres.name}-rw`, "--"],
    ...["env", `PGOPTIONS=-c role=${own}`, "psql", "--quiet", "--set", "ON_ERROR_STOP=1"],
    ...["--no-align", "--tuples-only", own],
  ];
  const searchPath = join(__dirname, "../../../components/backup/container/search-path.sed");
  // Drop the comments on extensions: the superuser owns those of `database.extensions`, so the
  // app's role may not change them.
  const edit = `1,/^COPY /{/^COMMENT ON EXTENSION /d;}\n${readFileSync(searchPath, "utf8")}`;
  await stream(move, dump, load, { edit });
  return Promise.all([
    onOldHost(from, `${execute} psql -qAt ${login}`, countRows),
    kubectl(["exec", "--stdin", ...load], countRows),
  ]);
}

/**
 * A script for the old container. It runs the first of two clients that is installed, and takes
 * login and database from the variables of the MariaDB or MySQL image.
 */
const oldClient = `value() { printenv "MARIADB_$1" || printenv "MYSQL_$1" || cat "$(printenv "MARIADB_$1_FILE" || printenv "MYSQL_$1_FILE")" 2>/dev/null; }
client=$(command -v "$1" || command -v "$2") user=root MYSQL_PWD=$(value ROOT_PASSWORD)
[ -n "$MYSQL_PWD" ] || ! value PASSWORD >/dev/null || user=$(value USER) MYSQL_PWD=$(value PASSWORD)
database=$(value DATABASE) || { echo "its server names no database: set MYSQL_DATABASE there" >&2; exit 1; }
shift 2
case $("$client" --help) in *set-gtid-purged*) set -- "$@" --set-gtid-purged=OFF ;; esac
export MYSQL_PWD
exec "$client" --user="$user" --default-character-set=utf8mb4 --max-allowed-packet=1G "$@" "$database"`;

/** Connects as the app's user, so that a dump cannot write to another database. */
const newClient = `MYSQL_PWD=$PASSWORD exec mariadb --no-defaults --host="$MYSQL_HOST" --port="$MYSQL_PORT" --user="$DATABASE" --skip-ssl \\
  --default-character-set=utf8mb4 --max-allowed-packet=1G --binary-mode --skip-print-query-on-error --batch --raw --skip-column-names "$DATABASE"`;

const listTables = `SELECT CONCAT('SELECT count(*) FROM \`', REPLACE(table_name, '\`', '\`\`'), '\`;')
FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type <> 'VIEW'`;

async function copyMariadb(move: DatabaseMove): Promise<string[]> {
  const { kubectl, from, own, old } = move;
  const client = `${old.execute} sh -c ${shellQuote(oldClient)} sh`;
  const query = (sql: string) =>
    onOldHost(from, `${client} mariadb mysql --batch --raw --skip-column-names`, sql);
  const counts = await query(listTables);
  // Keep the old database's character set and collation, which new tables inherit.
  const defaults = await query(
    "SELECT CONCAT('CHARACTER SET ', @@character_set_database, ' COLLATE ', @@collation_database)",
  );
  const recreate = `DROP DATABASE \`${own}\`; CREATE DATABASE \`${own}\` ${defaults.trim()}; USE \`${own}\`;`;
  const options =
    "--single-transaction --routines --events --hex-blob --no-tablespaces --skip-add-locks";
  const dump = `echo ${shellQuote(recreate)} && ${client} mariadb-dump mysqldump ${options}`;
  const load = [
    ...["--namespace", pods.mariadb.namespace, `deployment/${accountName(own)}`],
    ...["--container", "watch", "--", "bash", "-c", newClient],
  ];
  // Remove the old users and the old database name, which do not exist here. The patterns match no
  // line that holds rows.
  const definer = "s/DEFINER=`[^`]*`@`[^`]*`/DEFINER=CURRENT_USER/";
  const edit = `/^\\/\\*!/${definer};/^CREATE /${definer};s/^ALTER DATABASE \`[^\`]*\`/ALTER DATABASE/`;
  await stream(move, dump, load, { edit });
  return Promise.all([query(counts), kubectl(["exec", "--stdin", ...load], counts)]);
}

/** Replaces a database in the cluster by the old one. */
export async function copyDatabase(move: DatabaseMove): Promise<void> {
  const [there, here] = await (move.server === "postgres" ? copyPostgres : copyMariadb)(move);
  if (there === here) return;
  throw new Error(
    `database ${move.own}: its tables have other numbers of rows than in ${move.old.name}`,
  );
}
