import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { copyDatabase } from "../../../operations/apps/migrate/databases";
import { kubectlWith } from "../../../operations/lib/kubectl/kubectl";
import { inTurn } from "../support/order";
import { Bench } from "./bench";
import { usePostgres } from "./postgresServer";
import { postgresSchema } from "./schemas";
import { projectDirectory } from "../../../operations/lib/ownPackage";

describe("a database of PostgreSQL", () => {
  inTurn();
  let bench: Bench;
  let server: Awaited<ReturnType<typeof usePostgres>>;
  let whole: string;
  const sql: typeof server.sql = (...words) => server.sql(...words);

  before(async () => {
    bench = new Bench();
    server = await usePostgres(bench, "app");
    bench.succeeds("create");
    sql(postgresSchema.extensions, "postgres");
    sql(postgresSchema.create);
    whole = sql(postgresSchema.read);
    assert.match(whole, /Crème\|dessert\|creme!/);
  });
  after(async () => {
    await server.stop();
    bench.close();
  });

  it("is saved with a hard schema, which the weekly check loads beside it", () => {
    assert.equal(bench.succeeds("save").result, "saved");
    sql("ALTER ROLE app SET search_path = later");
    assert.match(bench.succeeds("verify").log, /postgres-app: \d+ table\(s\) loaded/);
    assert.equal(sql("SHOW search_path"), "later");
  });

  it("comes back on a new server, with the settings of its owner", async () => {
    await server.newServer();
    assert.equal(bench.succeeds("fill").result, "restored");
    assert.equal(sql(postgresSchema.read), whole);
  });

  it("stays as it is for a restore of everything, unless it lacks the mark of the backup", () => {
    const restore = () =>
      bench.succeeds("restore", { COPY: "latest+unless-newer", HAS_SAFETY_COPY: "yes" }).result;
    sql("CREATE TABLE later ()");
    assert.deepEqual([restore(), sql("SELECT to_regclass('later')")], ["unchanged", "later"]);
    sql("DELETE FROM bramble_marks", "postgres", "postgres");
    assert.deepEqual([restore(), sql("SELECT to_regclass('later')")], ["restored", ""]);
  });

  it("comes back from a dump that the scripts of commit 6031f2a made, and could not load", () => {
    bench.sh(`mv container today; mkdir container
      git -C ${projectDirectory} archive 6031f2a:components/backup/container | tar -xC container`);
    bench.succeeds("save");
    bench.fails("restore", /the dump cannot be loaded: .* does not exist/);
    bench.sh("rm -r container; mv today container");
    sql("DELETE FROM slots");
    bench.succeeds("restore", { HAS_SAFETY_COPY: "yes" });
    assert.equal(sql(`SET timezone = 'Asia/Tokyo'; ${postgresSchema.read}`), whole);
  });

  it("stays as it is when its dump ends early", () => {
    bench.sh(
      `mkdir -p backup/fetched/config; pg_dump -Fc -Z0 app >whole; head -c 4000000 whole >backup/fetched/config/database.dump`,
    );
    assert.throws(
      () => bench.sh("ACTION=restore sh container/postgres.sh"),
      /the dump cannot be loaded: pg_restore: error/,
    );
    assert.equal(sql(`SET timezone = 'Asia/Tokyo'; ${postgresSchema.read}`), whole);
  });

  it("is copied by `bramble apps migrate` with a generated column that calls an extension", async () => {
    sql("CREATE USER moved; CREATE DATABASE moved OWNER moved; CREATE DATABASE old", "postgres");
    sql(
      `CREATE EXTENSION unaccent; CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(unaccent($1))';
      CREATE TABLE notes (title text, search text GENERATED ALWAYS AS (plain(title)) STORED); INSERT INTO notes VALUES ('Crème')`,
      "postgres",
      "old",
    );
    const programs = {
      ssh: 'exec bash -c "${@: -1}"',
      kubectl: 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"',
    };
    bench.sh("mkdir bin");
    for (const [name, text] of Object.entries(programs))
      writeFileSync(bench.path(`bin/${name}`), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
    const before = process.env;
    const PATH = `${bench.path("bin")}:${bench.environment["PATH"] ?? ""}`;
    process.env = { ...bench.environment, PATH };
    try {
      await copyDatabase({
        cluster: [],
        kubectl: kubectlWith("/dev/null", undefined),
        from: "old",
        server: "postgres",
        own: "moved",
        old: { name: "db", execute: "env", environment: new Map([["POSTGRES_DB", "old"]]) },
      });
    } finally {
      process.env = before;
    }
    assert.equal(sql("TABLE notes", "moved", "moved"), "Crème|creme");
  });
});
