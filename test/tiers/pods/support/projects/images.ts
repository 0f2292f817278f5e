import type { LabImage } from "../../../../../lab/images/layers";

/**
 * Stands in for every app of the projects. `/write` adds an entry to its volume, and answers with it.
 * For its database it buffers the entries, until `/save` or one second after SIGTERM.
 *
 * Version `crash` destroys its data and ends, and `hang` never listens. Version `unfit` takes writes
 * for some seconds, but never passes its health check.
 */
const journal = `
const { execFileSync } = require("node:child_process"), fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const { VERSION = "1", PGHOST, CACHE_HOST, NEEDS } = process.env;
const sql = (text, input) => execFileSync("psql", ["-qc", text], { input });
const buffer = [];
const save = () => PGHOST && buffer.length && sql("COPY entries FROM STDIN", buffer.splice(0).join(""));
process.on("SIGTERM", () => setTimeout(() => (save(), process.exit()), 1000));

// Network policies take a moment to learn of a new pod.
async function reach(tries, call) {
  for (;; await sleep(1000)) try { return await call(); } catch (error) { if (--tries === 0) throw error; }
}

function respond({ url }, answer) {
  const entry = VERSION + " " + require("node:crypto").randomUUID();
  if (url === "/write") fs.appendFileSync("/data/entries", entry + "\\n"), buffer.push(entry + "\\n");
  if (url === "/save") save();
  answer.end(entry);
}

(async () => {
  if (NEEDS) await reach(5, () => fetch("http://" + NEEDS + ":8080"));
  if (CACHE_HOST) await reach(60, () => execFileSync("valkey-cli", ["-h", CACHE_HOST, "ping"]));
  if (PGHOST) await reach(60, () => sql("SELECT"));
  if (VERSION === "crash") {
    sql("TRUNCATE entries");
    fs.writeFileSync("/data/entries", "");
    console.error("the entries are destroyed");
    process.exit(3);
  }
  if (VERSION === "hang") return sleep(2 ** 30);
  require("node:http").createServer(respond).listen(8080);
  if (VERSION === "unfit") setTimeout(() => process.exit(4), 4000);
  else fs.writeFileSync("/tmp/healthy", "");
})();`;

/** The server is real. This script stands in for the entrypoint of its image. */
const startPostgres = `if [ ! -s $PGDATA/PG_VERSION ]; then
  initdb -N -U postgres
  echo host all all all $POSTGRES_HOST_AUTH_METHOD >>$PGDATA/pg_hba.conf
  cat /docker-entrypoint-initdb.d/*.sql | postgres --single postgres
fi
chmod 700 $PGDATA; exec postgres -h '*'`;

const image = (name: string, tag: string, ...entrypoint: string[]): LabImage => ({
  replaces: { repository: `docker.io/${name}`, tag },
  layers: ["base", "node", "debian", "databases"],
  entrypoint,
});

/** The images of the projects in this folder. They have the lab's versions, whatever the tags say. */
export const projectImages: readonly LabImage[] = [
  image("example/journal", "1", "node", "--eval", journal),
  // A dump needs Bash, which the layer `mariadb` has.
  { ...image("postgres", "18.0", "sh", "-ec", startPostgres), layers: ["mariadb", "databases"] },
  image("valkey/valkey", "8.0.0", "valkey-server", "--protected-mode", "no", "--save", ""),
];
