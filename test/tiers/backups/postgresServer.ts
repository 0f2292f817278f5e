import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { freePort } from "../../../operations/apps/podCommands";
import { eventually } from "../support/eventually";
import type { Bench } from "./bench";

/** Starts PostgreSQL beside a bench, whose jobs are then those of an app's database. */
export async function usePostgres(bench: Bench, app: string) {
  let server: ChildProcess | undefined;
  const sql = (SQL: string, user = app, database = app) =>
    bench.sh(`psql -XAtq -v ON_ERROR_STOP=1 -U ${user} ${database} <<<"$SQL"`, { SQL });
  const stop = async () => {
    if (server?.kill("SIGINT")) await once(server, "exit");
  };
  /** As CloudNativePG leaves it: with the app's role, and without its database. */
  const newServer = async () => {
    await stop();
    const user = ["--userspec=65534:65534", "/"];
    bench.sh(`rm -rf server; install -d -o 65534 server
      chroot ${user.join(" ")} initdb -N -E UTF8 -U postgres -A trust -D $PWD/server`);
    const options = ["-D", bench.path("server"), "-h", "127.0.0.1", "-k", "", "-F"];
    server = spawn("chroot", [...user, "postgres", ...options], {
      env: bench.environment,
      stdio: "ignore",
    });
    await eventually(() => bench.sh("pg_isready"), Boolean, 60);
    sql(`CREATE USER ${app}`, "postgres", "postgres");
  };
  await bench.useServer("postgres");
  bench.runAs(1000);
  Object.assign(bench.environment, {
    KIND: "database",
    TAG: `postgres-${app}`,
    TAGS: `postgres-${app}`,
    DATABASE: app,
    PGHOST: "127.0.0.1",
    PGPORT: String(await freePort()),
    PGUSER: "postgres",
  });
  await newServer();
  return { sql, stop, newServer };
}
