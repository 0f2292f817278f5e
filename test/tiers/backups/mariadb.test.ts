import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { copyDatabase } from "../../../operations/apps/migrate/databases";
import { kubectlWith } from "../../../operations/lib/kubectl/kubectl";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { Bench, checkpoint, scripts } from "./bench";
import { databasePrefix } from "./programs";
import { mysqlSchema } from "./schemas";

const everything = `
ALTER DATABASE COLLATE utf8mb4_bin;
CREATE TABLE posts (id INT PRIMARY KEY AUTO_INCREMENT, title TEXT, picture LONGBLOB);
CREATE TABLE \`a\`\`log\` (line TEXT) ENGINE MyISAM;
CREATE SEQUENCE numbers;
CREATE TRIGGER logged AFTER INSERT ON \`my-blog\`.posts FOR EACH ROW INSERT INTO \`a\`\`log\` VALUES (NEW.title);
CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
CREATE VIEW titles AS SELECT twice(id) AS id, title FROM posts;
CREATE EVENT tidy ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO DELETE FROM posts;
INSERT INTO posts (title, picture) VALUES ('Grüße 🍇', x'00ff0d0a5c27');`;

const contents = `
SELECT id, title FROM titles; SELECT HEX(picture) FROM posts; SELECT count(*) FROM \`a\`\`log\`;
SELECT trigger_name FROM information_schema.triggers; SELECT event_name FROM information_schema.events;
SELECT @@collation_database`;

const whole = "2\tGrüße 🍇\n00FF0D0A5C27\n1\nlogged\ntidy\nutf8mb4_bin";

describe("a database of MariaDB", () => {
  inTurn();
  let bench: Bench;
  let server: ChildProcess | undefined;
  let watcher: ChildProcess | undefined;
  const script = (name: string) => join(scripts, `${name}.sh`);
  const background = (name: string, args: string[], more = {}) =>
    spawn("bash", [script(name), ...args], {
      // The jobs empty their own folder.
      env: { ...bench.environment, TMPDIR: bench.path("server"), ...more },
      stdio: "ignore",
    });
  const stop = async (child: ChildProcess | undefined) => {
    if (child?.kill()) await once(child, "exit");
  };
  const account = (more = {}) => bench.sh(`ACTION=account bash ${script("mariadb")}`, more);
  const start = async (more = {}) => {
    await stop(server);
    const port = `--port=${bench.environment["MYSQL_PORT"] ?? ""}`;
    const small = ["--bind-address=127.0.0.1", "--innodb-log-file-size=8M"];
    server = background("mariadb-server", [port, ...small], more);
  };
  const sql = (SQL: string, user = "my-blog", MYSQL_PWD = "ofTheApp") =>
    bench.sh(
      `mariadb --no-defaults --host=127.0.0.1 --port=$MYSQL_PORT --user=${user} --default-character-set=utf8mb4 -NB -e "$SQL" my-blog`,
      { SQL, MYSQL_PWD },
    );
  const isReady = () => existsSync(bench.path("server/ready"));
  /** Runs a step with this in the place of the downloaded dump. */
  const load = (ACTION: string, DUMP: string) =>
    bench.sh(
      `mkdir -p backup/fetched/config; echo "$DUMP" >backup/fetched/config/database.sql; bash ${script("mariadb")}`,
      { ACTION, DUMP },
    );

  before(async () => {
    bench = new Bench();
    const free = createServer().listen(0, "127.0.0.1");
    await once(free, "listening");
    bench.sh("mkdir server");
    await bench.useServer("mariadb");
    bench.runAs(1000);
    Object.assign(bench.environment, {
      KIND: "database",
      TAG: "mariadb-my-blog",
      TAGS: "mariadb-my-blog",
      DATABASE: "my-blog",
      PASSWORD: "ofTheApp",
      MYSQL_PWD: "ofRoot",
      MYSQL_HOST: "127.0.0.1",
      MYSQL_PORT: String((free.address() as AddressInfo).port),
      DATA: bench.path("server/data"),
      READY: bench.path("server/ready"),
    });
    free.close();
    await start();
    account();
  });
  after(async () => {
    await Promise.all([stop(watcher), stop(server)]);
    bench.close();
  });

  it("lets no app in and is not saved before the restorer has made it", () => {
    assert.throws(() => sql("DO 1"), /account is locked/);
    bench.fails("save", /waits for its data/);
    assert.equal(isReady(), false);
    bench.succeeds("create");
    sql(everything);
    assert.equal(bench.succeeds("create").result, "unchanged");
    assert.equal(sql(contents), whole);
  });

  it("comes back from the backup before an update, and from a safety copy only by its generation", () => {
    assert.equal(checkpoint(bench).result, "saved");
    sql("UPDATE posts SET title = 'later'");
    const { generation } = bench.succeeds("safety");
    const safe = { HAS_SAFETY_COPY: "yes" };
    sql("DELETE FROM posts");
    bench.succeeds("restore", { ...safe, COPY: `@${generation ?? ""}` });
    assert.equal(sql("SELECT title FROM posts"), "later");
    bench.succeeds("restore", safe);
    assert.equal(sql(contents), whole);
  });

  it("is made at once without backups, and is closed to other apps", async () => {
    const shop = { DATABASE: "shop", READY: bench.path("server/shop"), IS_NOT_BACKED_UP: "yes" };
    watcher = background("mariadb", [], { ...shop, ACTION: "watch" });
    await eventually(() => existsSync(shop.READY), Boolean, 30);
    await stop(watcher);
    assert.throws(() => sql("DO 1", "shop"), /Access denied for user 'shop'@'%' to database/);
    assert.equal(sql("SHOW DATABASES"), "information_schema\nmy-blog");
  });

  it("is saved, and tried in a server of the job", () => {
    assert.equal(bench.succeeds("save").result, "saved");
    sql("INSERT INTO posts (title) VALUES ('later')");
    assert.match(bench.succeeds("verify").log, /my-blog: 3 table\(s\) loaded/);
    assert.equal(sql("SELECT count(*) FROM posts"), "2");
  });

  it("stays as it is when a dump cannot be loaded", () => {
    assert.throws(() => load("restore", "CREATE TABLE t (a INT); nonsense"), /no changes made/);
    assert.equal(sql("SELECT count(*) FROM posts"), "2");
  });

  it("keeps the tables that a restore replaces without a safety copy", () => {
    const [aside] = /my-blog_before_\d+/.exec(bench.succeeds("restore").notes.join()) ?? [];
    assert.equal(sql(contents), whole);
    assert.equal(sql(`SELECT count(*) FROM \`${aside ?? ""}\`.posts`, "root", "ofRoot"), "2");
  });

  it("stays if it has seen the newest backup, and is put aside for that backup otherwise", () => {
    sql("INSERT INTO posts (title) VALUES ('unsaved')");
    assert.equal(bench.succeeds("fill").result, "kept");
    assert.equal(bench.succeeds("restore", { COPY: "latest+unless-newer" }).result, "unchanged");
    // As in a folder from before that backup.
    sql("DELETE FROM mysql.bramble_marks; DO SLEEP(1)", "root", "ofRoot");
    const [aside] = /my-blog_before_\d+/.exec(bench.succeeds("fill").notes.join()) ?? [];
    assert.equal(sql(contents), whole);
    assert.equal(sql(`SELECT count(*) FROM \`${aside ?? ""}\`.posts`, "root", "ofRoot"), "2");
    assert.equal(bench.succeeds("fill").result, "kept");
  });

  it("takes new passwords and a new version with its data", async () => {
    bench.sh("echo earlier >$DATA/bramble-version; rm $DATA/*_upgrade_info");
    await start({ MYSQL_PWD: "newRoot" });
    account({ MYSQL_PWD: "newRoot", PASSWORD: "newApp" });
    assert.equal(sql(contents, "my-blog", "newApp"), whole);
    assert.throws(() => sql("DO 1", "root", "ofRoot"), /Access denied/);
    assert.equal(isReady(), true);
  });

  it("calls the restorer when the server has lost its volume", async () => {
    watcher = background("mariadb", [], { ACTION: "watch", PERIOD: "0.2" });
    const ended = once(watcher, "exit");
    await start({ DATA: bench.path("server/other") });
    assert.deepEqual([(await ended)[0], isReady()], [1, false]);
    watcher = background("mariadb", [], { ACTION: "watch" });
    bench.fails("save", /waits for its data/);
  });

  it("does not count as filled after a load that was cut off", async () => {
    const cut = "CREATE TABLE half (a INT); KILL CONNECTION_ID(); CREATE TABLE rest (a INT)";
    assert.throws(() => load("fill", cut), /cannot be loaded/);
    assert.throws(() => sql("DO 1"), /account is locked/);
    // What a power cut leaves.
    bench.sh(`mariadb --no-defaults --host=127.0.0.1 --port=$MYSQL_PORT --user=root -e "$SQL"`, {
      SQL: "CREATE DATABASE `my-blog` COMMENT 'being loaded'; CREATE TABLE `my-blog`.half (a INT)",
    });
    bench.fails("save", /waits for its data/);
    assert.equal(isReady(), false);
    const { result, notes } = bench.succeeds("fill");
    assert.deepEqual([result, notes, sql(contents)], ["restored", [], whole]);
    assert.equal(sql("SHOW TABLES LIKE 'half'"), "");
    await eventually(isReady, Boolean, 30);
  });

  it("brings a hard schema back, which the weekly check has loaded too", () => {
    const { create, read } = mysqlSchema("mariadb");
    const shop = { DATABASE: "hard", TAG: "mariadb-hard", TAGS: "mariadb-hard" };
    const inHard = (SQL: string) =>
      bench.sh(
        'mariadb --no-defaults --host=127.0.0.1 --port=$MYSQL_PORT --user=hard --default-character-set=utf8mb4 -NB hard <<<"$SQL"',
        { SQL, MYSQL_PWD: "ofTheApp" },
      );
    account(shop);
    bench.succeeds("create", shop);
    inHard(create);
    const before = inHard(read);
    assert.match(before, /Crème/);
    bench.succeeds("save", shop);
    assert.match(bench.succeeds("verify", shop).log, /hard: \d+ table\(s\) loaded/);
    inHard("DELETE FROM recipes");
    bench.succeeds("restore", { ...shop, HAS_SAFETY_COPY: "yes" });
    assert.equal(inHard(read), before);
    inHard(`CREATE TABLE exact (a INT, s BIGINT UNSIGNED GENERATED ALWAYS AS ROW START, e BIGINT UNSIGNED GENERATED ALWAYS AS ROW END,
      PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING; INSERT INTO exact (a) VALUES (1)`);
    bench.succeeds("save", shop);
    bench.succeeds("restore", { ...shop, HAS_SAFETY_COPY: "yes" });
    assert.equal(inHard("SELECT a FROM exact"), "1");
    sql("DROP DATABASE hard", "root", "ofRoot");
  });

  it("is copied by `bramble apps migrate` from a database with another name and user", async () => {
    const old = everything.replace("`my-blog`.", "");
    sql(
      `CREATE DATABASE wordpress; USE wordpress; ${old}; DELETE FROM \`a\`\`log\``,
      "root",
      "ofRoot",
    );
    const programs = {
      ssh: 'exec bash -c "${@: -1}"',
      kubectl: 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"',
      container:
        'MYSQL_TCP_PORT=$MYSQL_PORT MYSQL_DATABASE=wordpress MYSQL_ROOT_PASSWORD=ofRoot exec "$@"',
      "mariadb-dump": `exec ${databasePrefix}/bin/mariadb-dump --no-defaults --host=127.0.0.1 "$@"`,
      mariadb: `exec ${databasePrefix}/bin/mariadb --no-defaults --host=127.0.0.1 "\${@/#--no-defaults/--batch}"`,
    };
    bench.sh("mkdir bin");
    for (const [name, text] of Object.entries(programs))
      writeFileSync(bench.path(`bin/${name}`), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
    const before = process.env;
    process.env = { ...bench.environment, PATH: `${bench.path("bin")}:${before["PATH"] ?? ""}` };
    try {
      await copyDatabase({
        cluster: [],
        kubectl: kubectlWith("/dev/null", undefined),
        from: "old",
        server: "mariadb",
        own: "my-blog",
        old: { name: "db", execute: "container", environment: new Map() },
      });
    } finally {
      process.env = before;
    }
    assert.equal(sql(contents), whole.replace("\n1\n", "\n0\n"));
  });
});
