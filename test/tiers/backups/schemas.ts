// One hard schema for each kind of database. `read` prints its definitions and its rows.

export const postgresSchema = {
  /** What only a superuser may do. */
  extensions: `CREATE EXTENSION unaccent; CREATE EXTENSION citext; CREATE EXTENSION btree_gist;
CREATE SCHEMA "Their tools"; CREATE EXTENSION hstore SCHEMA "Their tools"; GRANT USAGE ON SCHEMA "Their tools" TO PUBLIC;`,
  create: String.raw`
CREATE SCHEMA app; CREATE SCHEMA audit;
ALTER ROLE app SET search_path = app, public, "Their tools"; SET search_path = app, public, "Their tools";
ALTER ROLE app IN DATABASE :"DBNAME" SET timezone = 'Asia/Tokyo'; ALTER DATABASE :"DBNAME" SET statement_timeout = '77s';
CREATE COLLATION numbers (provider = icu, locale = 'und-u-kn', deterministic = false);
CREATE FUNCTION audit.mark(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT 'wrong'$$;
CREATE FUNCTION app.mark(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT $1 || '!'$$;
CREATE FUNCTION public.plain(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT mark(lower(unaccent($1)))';
CREATE FUNCTION has_name(hstore) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN exist($1, ''name''); END';
CREATE FUNCTION make_schema() RETURNS void LANGUAGE plpgsql AS $$BEGIN
CREATE SCHEMA later;
END$$;
CREATE TYPE course AS ENUM ('starter', 'dessert'); CREATE DOMAIN label AS citext CHECK (plain(VALUE) <> '');
CREATE TABLE recipes (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, title label, kind course, step text COLLATE numbers,
  search text GENERATED ALWAYS AS (plain(title)) STORED, doubled int GENERATED ALWAYS AS (id * 2) VIRTUAL,
  facts hstore CHECK (has_name(facts)), photo oid, raw bytea, made timestamptz, amounts float8[], more jsonb);
CREATE TABLE audit.log (line text) PARTITION BY HASH (line); CREATE TABLE audit.all_lines PARTITION OF audit.log FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE slots (room int REFERENCES recipes DEFERRABLE, during int4range, EXCLUDE USING gist (room WITH =, during WITH &&));
CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit.log VALUES (NEW.search); RETURN NEW; END';
CREATE TRIGGER logged AFTER INSERT ON recipes FOR EACH ROW EXECUTE FUNCTION logged();
INSERT INTO recipes (title, kind, step, facts, photo, raw, made, amounts, more) VALUES
  ('Crème', 'dessert', 'step 10', 'name=>a', lo_from_bytea(0, '\x00ff0d0a5c'), '\x00', '2020-02-29 12:00Z', '{0.1,NaN,1e-320}', '{"a": [1.0]}'),
  (E'\\.\r\n\t🍇', 'starter', 'step 9', 'name=>b', lo_from_bytea(0, repeat('x', 70000)::bytea), repeat('y', 3000000)::bytea, 'infinity', NULL, 'null');
INSERT INTO audit.log VALUES ('SELECT pg_catalog.set_config(''search_path'', '''', false);'), ('CREATE SCHEMA x;'); INSERT INTO slots VALUES (1, '[1,3)');
CREATE INDEX ON recipes USING gin (to_tsvector('simple', search)); CREATE VIEW desserts AS SELECT plain(title) FROM recipes WHERE kind = 'dessert';
CREATE MATERIALIZED VIEW counted AS SELECT kind, count(*) FROM recipes GROUP BY 1 ORDER BY 1;
CREATE TABLE private (who name, line text); INSERT INTO private VALUES ('app', 'mine'), ('other', 'theirs');
ALTER TABLE private ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY own ON private USING (who = current_user);`,
  read: `SELECT id, title, kind, search, doubled, facts, md5(lo_get(photo)), md5(raw), made, amounts, more FROM recipes ORDER BY step;
TABLE audit.log; TABLE slots; TABLE desserts; TABLE counted; TABLE private; SELECT last_value FROM recipes_id_seq;
SELECT proname, prosrc FROM pg_proc WHERE proowner = 'app'::regrole ORDER BY 1, 2; SELECT tgname FROM pg_trigger WHERE NOT tgisinternal;
SELECT indexdef FROM pg_indexes WHERE schemaname = 'app' ORDER BY 1; SHOW statement_timeout;`,
};

const ofMariadb = {
  create: `CREATE SEQUENCE tickets START 100; CREATE TABLE queue (ticket INT DEFAULT NEXTVAL(tickets), id UUID, address INET6);
INSERT INTO queue (id) VALUES ('123e4567-e89b-12d3-a456-426655440000');
CREATE TABLE prices (price INT) WITH SYSTEM VERSIONING; INSERT INTO prices VALUES (1); UPDATE prices SET price = 2;
CREATE TABLE fast (line TEXT) ENGINE Aria; INSERT INTO fast VALUES ('aria');`,
  read: "SELECT * FROM queue; SELECT price FROM prices FOR SYSTEM_TIME ALL ORDER BY 1; SELECT * FROM fast;",
};

export const mysqlSchema = (kind: "mariadb" | "mysql") => ({
  create: String.raw`SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
CREATE TABLE recipes (id INT PRIMARY KEY AUTO_INCREMENT, title VARCHAR(50) COLLATE utf8mb4_swedish_ci, old TEXT CHARACTER SET latin1,
  search VARCHAR(50) AS (LOWER(title)) STORED, doubled INT AS (LENGTH(title) * 2) VIRTUAL, hidden INT INVISIBLE, flags BIT(9), kind SET('a', 'b'),
  raw LONGBLOB, more JSON, place POINT, made TIMESTAMP(6) NULL, born DATE, amount DOUBLE, CHECK (title <> ''), FULLTEXT (title));
CREATE TABLE ${"`a``log`"} (line TEXT, recipe INT, FOREIGN KEY (recipe) REFERENCES recipes (id) ON DELETE CASCADE);
CREATE TABLE parts (year INT) PARTITION BY HASH (year) PARTITIONS 2; INSERT INTO parts VALUES (1), (2);
DELIMITER //
CREATE FUNCTION plain(t TEXT) RETURNS TEXT DETERMINISTIC BEGIN /* kept */ RETURN CONCAT(t, ';'); END//
CREATE PROCEDURE counted() BEGIN SELECT count(*) FROM recipes; END//
CREATE TRIGGER noted AFTER INSERT ON recipes FOR EACH ROW BEGIN INSERT INTO ${"`a``log`"} VALUES (plain(NEW.search), NEW.id); END//
DELIMITER ;
CREATE VIEW z_inner AS SELECT plain(title) AS title FROM recipes; CREATE VIEW a_outer AS SELECT title FROM z_inner;
CREATE EVENT yearly ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO DELETE FROM parts;
INSERT INTO recipes (id, title, old, hidden, flags, kind, raw, more, place, made, born, amount) VALUES
  (0, 'Crème', 'ß', 7, b'100000001', 'a,b', x'00ff0d0a5c27', '{"a": [1]}', POINT(1, 2), '2020-02-29 12:00:00.5', '0000-00-00', 1e-300),
  (5, 'Ångström 🍇\r\n\0''', NULL, 8, 0, '', REPEAT('y', 3000000), 'null', NULL, NULL, NULL, 0.1);
${kind === "mariadb" ? ofMariadb.create : ""}`,
  read: `SELECT id, title, old, search, doubled, hidden, HEX(flags), kind, HEX(LEFT(raw, 9)), LENGTH(raw), more, ST_AsText(place), made, born, amount FROM recipes ORDER BY title;
SELECT * FROM \`a\`\`log\` ORDER BY recipe; SELECT * FROM parts ORDER BY 1; SELECT * FROM a_outer ORDER BY 1; CALL counted();
SELECT id FROM recipes WHERE MATCH (title) AGAINST ('Crème');
SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = DATABASE() ORDER BY 1;
SELECT event_name, status FROM information_schema.events WHERE event_schema = DATABASE();
${kind === "mariadb" ? ofMariadb.read : ""}`,
});

const collections = {
  recipes: {
    options: {
      collation: { locale: "sv", numericOrdering: true },
      validator: { title: { $type: "string" } },
    },
    indexes: [
      {
        key: { title: 1 },
        name: "own",
        unique: true,
        partialFilterExpression: { kind: "dessert" },
      },
      { key: { title: "text" }, name: "words", collation: { locale: "simple" } },
      { key: { ends: 1 }, name: "expiry", expireAfterSeconds: 60 },
    ],
  },
  log: { options: { capped: true, size: 65536 }, indexes: [] },
  desserts: {
    options: { viewOn: "recipes", pipeline: [{ $match: { kind: "dessert" } }] },
    indexes: [],
  },
};

const documents = String.raw`{"_id":1,"title":"Crème","kind":"dessert","raw":{"$binary":{"base64":"AP8NCg==","subType":"00"}},"price":{"$numberDecimal":"0.10"},"big":{"$numberLong":"9007199254740993"}}
{"_id":2,"title":5,"a.b":{"$date":"1900-01-01T00:00:00Z"}}`;

/** conda-forge has no shell of MongoDB, so its tools create and show the collections. */
export const mongoSchema = (login: string) => ({
  create: `mkdir -p schema/hard
${Object.entries(collections)
  .map(([name, about]) => `echo '${JSON.stringify(about)}' >schema/hard/${name}.metadata.json`)
  .join("\n")}
: >schema/hard/recipes.bson; : >schema/hard/log.bson; mongorestore ${login} --stopOnError schema
for name in recipes log; do mongoimport ${login} -d hard -c $name --bypassDocumentValidation --maintainInsertionOrder <<<'${documents}'; done`,
  read: `rm -rf schema; mongodump ${login} -d hard -o schema; jq -Sc 'del(.uuid) | .indexes |= sort_by(.name)' schema/hard/*.metadata.json
for name in recipes log desserts; do mongoexport ${login} -d hard -c $name --jsonFormat=canonical; done`,
});
