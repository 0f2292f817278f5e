import assert from "node:assert/strict";
import { storeImages } from "../../../lab/images/registry";
import { inTurn } from "../support/order";
import { inApp, placeOf } from "./support/diary";
import { asRoot, command, deploy, kubectl, lab, pulumi, up, writeApps } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const replaces = { repository: "docker.io/example/servers", tag: "1" };
const image = `${replaces.repository}:${replaces.tag}`;

/** The servers are real. These two scripts stand in for the entrypoints of their images. */
const startMariaDb = `mkdir -p /run/mysqld; chown -R mysql: /run/mysqld /var/lib/mysql
if [ ! -d /var/lib/mysql/mysql ]; then
  mariadb-install-db --user=mysql --skip-test-db --force
  echo "CREATE DATABASE notes;
  GRANT ALL ON notes.* TO app IDENTIFIED BY '$MARIADB_PASSWORD';" >/tmp/first
  set -- --init-file=/tmp/first
fi
exec mariadbd --user=mysql --skip-name-resolve "$@"`;

const startPostgres = `if [ ! -s $PGDATA/PG_VERSION ]; then
  initdb -N -U postgres --pwfile $POSTGRES_PASSWORD_FILE
  echo host all all all scram-sha-256 >>$PGDATA/pg_hba.conf
fi
chmod 700 $PGDATA; exec postgres -h '*'`;

const secrets = { MARIADB_PASSWORD: "notesPassword" };

/** MariaDB as an app that starts as root, and PostgreSQL as a sidecar that does not. */
const apps = (hasDumps: boolean) => ({
  db: {
    image,
    command: ["sh", "-ec", startMariaDb],
    environment: { MARIADB_RANDOM_ROOT_PASSWORD: "yes", MARIADB_USER: "app" },
    secrets,
    health: { port: 3306 },
    volumes: { "/var/lib/mysql": { size: "1Gi", name: "of-mariadb" } },
    resources: { memoryLimit: "512Mi" },
    user: "root",
    dump: hasDumps && "mariadb",
  },
  notes: {
    image,
    command: ["sh", "-c", "trap exit TERM; sleep infinity & wait"],
    health: { command: ["true"] },
    secrets: { MYSQL_PWD: secrets.MARIADB_PASSWORD },
    uses: ["db"],
    user: 999,
    sidecars: {
      store: {
        image,
        command: ["sh", "-ec", startPostgres],
        environment: { PGDATA: "/pg/data", POSTGRES_PASSWORD_FILE: "/run/secrets/password" },
        files: { "/run/secrets/password": { secret: secrets.MARIADB_PASSWORD } },
        health: { port: 5432 },
        volumes: { "/pg": { size: "1Gi", name: "of-postgres" } },
        user: 999,
        dump: hasDumps && "postgres",
      },
    },
  },
});

const claims = { db: "of-mariadb", notes: "of-postgres" };

/** It waits only for the network policies to know a new pod. */
const inBoth = (sql: string) =>
  inApp(
    "notes",
    `mariadb-admin -h db --connect-timeout=3 --wait=20 ping >/dev/null 2>&1
    mariadb -h db -u app -NB notes -e "${sql}"; psql -h 127.0.0.1 -U postgres -qtAc "${sql}"`,
  );

const sums = async () => (await inBoth("SELECT sum(n) FROM entries")).split("\n");

describe("databases that run as apps", () => {
  inTurn();
  let beforeDumps: string;

  before(async () => {
    await oneServerIsUp();
    await storeImages(lab, [{ replaces, layers: ["mariadb", "databases"], entrypoint: [] }]);
    writeApps(apps(false));
    await pulumi(["config", "set", "--secret", secrets.MARIADB_PASSWORD], "of-the-notes");
    await up();
    await inBoth("CREATE TABLE entries (n int); INSERT INTO entries VALUES (1)");
    for (const app of Object.keys(claims)) await command("apps", "backup", app);
    beforeDumps = new Date().toISOString().slice(0, 19);
  });

  it("keep their data when they get `dump`", async () => {
    await inBoth("INSERT INTO entries VALUES (2)");
    await deploy(apps(true));
    assert.deepEqual(await sums(), ["3", "3"]);
  });

  it("come back from their dumps, which the check has loaded, when their volumes are lost", async () => {
    const tried = await command("apps", "backup");
    assert.equal(tried.match(/the dump is loaded/g)?.length, 2, tried);
    await inBoth("INSERT INTO entries VALUES (4)");
    const pods = "pods -n apps -l 'app.kubernetes.io/name in (db, notes)'";
    await kubectl("scale -n apps deployment db notes --replicas 0");
    await kubectl(`delete ${pods}`);
    for (const claim of Object.values(claims)) {
      const { node, folder } = await placeOf(claim);
      assert.ok(folder.endsWith(claim));
      await asRoot(node, `find ${folder} -mindepth 1 -delete`);
    }
    await kubectl("scale -n apps deployment db notes --replicas 1");
    for (const app of Object.keys(claims)) {
      await kubectl(`rollout status -n apps deployment/${app} --timeout 180s`);
      const log = await kubectl(`logs -n apps deployment/${app} --all-containers`);
      assert.match(log, /loading the dump/);
    }
    assert.deepEqual(await sums(), ["3", "3"]);
  });

  it("are restored together on request, from a dump and from the files of an earlier backup", async () => {
    await inBoth("INSERT INTO entries VALUES (8)");
    await command("apps", "restore", "db", "--yes");
    assert.deepEqual(await sums(), ["3", "3"]);
    await command("apps", "restore", "notes", "--yes", "--copy", beforeDumps);
    assert.deepEqual(await sums(), ["1", "1"]);
  });
});
