import type { ServerName } from "./programs";
import { mongoSchema, mysqlSchema, postgresSchema } from "./schemas";

/** A real server, set up as its official image would with these variables. All are lines of bash. */
export interface Server {
  readonly preset: "postgres" | "mariadb" | "mysql" | "mongodb";
  /** Default: those of the preset. */
  readonly programs?: ServerName;
  readonly variables: Record<string, string>;
  readonly options?: string;
  readonly create: string;
  readonly start: string;
  readonly isUp: string;
  readonly fill: string;
  readonly change: string;
  /** Prints `whole`, as the app's user and over the network. */
  readonly read: string;
  readonly whole: string;
  /** Creates the hard schema of its kind, and prints it with its rows. */
  readonly hard: { readonly create: string; readonly read: string };
  /** One of its files, which a dump makes needless. */
  readonly file: string;
}

export const password = `it's a "$ecret" \\ &`;

const withInput = (command: string, input: string) => `${command} <<'INPUT'\n${input}\nINPUT`;

const psql = (user: string, database: string) =>
  `PGPASSWORD=$PASSWORD psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p $DUMP_PORT -U '${user}' ${database}`;

const postgres: Server = {
  preset: "postgres",
  variables: {
    POSTGRES_USER: "The Boss",
    POSTGRES_PASSWORD_FILE: "secret",
    POSTGRES_INITDB_ARGS: "--encoding='UTF8' --locale=C",
  },
  create: `$AS initdb -N -E UTF8 -U "$POSTGRES_USER" --pwfile $PWD/secret -A scram-sha-256 -D $DUMP_FOLDER
    echo "work_mem = 7MB" >>$DUMP_FOLDER/postgresql.conf`,
  start: `chmod 700 $DUMP_FOLDER; exec $AS postgres -D $DUMP_FOLDER -h 127.0.0.1 -p $DUMP_PORT -k ''`,
  isUp: "pg_isready -h 127.0.0.1 -p $DUMP_PORT",
  fill: `${psql("The Boss", "postgres")} -v "password=$PASSWORD" <<'END'
CREATE USER app PASSWORD :'password'; CREATE DATABASE notes OWNER app;
\\c notes
CREATE EXTENSION pg_trgm; SET ROLE app;
CREATE FUNCTION inner_one() RETURNS bool LANGUAGE sql AS 'SELECT true';
CREATE FUNCTION outer_one() RETURNS bool LANGUAGE sql AS 'SELECT inner_one()';
CREATE TABLE notes (line text CHECK (outer_one()));
INSERT INTO notes VALUES ('Grüße 🍇'), ('CREATE ROLE "The Boss";');
END`,
  change: `${psql("app", "notes")} -c 'DELETE FROM notes'`,
  read: `${psql("app", "notes")} -c 'TABLE notes' -c 'SHOW work_mem'`,
  whole: 'Grüße 🍇\nCREATE ROLE "The Boss";\n7MB',
  hard: {
    create: withInput(
      psql("The Boss", "notes"),
      `${postgresSchema.extensions} SET ROLE app; SET search_path = "$user", public; ${postgresSchema.create}`,
    ),
    read: withInput(psql("app", "notes"), postgresSchema.read),
  },
  file: "pg_control",
};

function mysql(preset: "mariadb" | "mysql", variables: Record<string, string>): Server {
  const options = "--no-defaults --lower-case-table-names=1 --skip-name-resolve";
  const own = `${options} --datadir=$DUMP_FOLDER`;
  const client = `${preset} --no-defaults --default-character-set=utf8mb4 -NB`;
  const app = `MYSQL_PWD=$PASSWORD ${client} -h 127.0.0.1 -P $DUMP_PORT -u app my_notes`;
  const literal = `'${password.replace(/['\\]/g, "\\$&")}'`;
  const isRandom = Object.keys(variables).some((name) => name.includes("RANDOM"));
  const root = isRandom ? "'unknown'" : literal;
  const health = `${client.replace("--no-defaults", "--defaults-file=$DUMP_FOLDER/.my-healthcheck.cnf")} -S run/socket`;
  return {
    preset,
    variables,
    options,
    create:
      preset === "mysql"
        ? `$AS mysqld ${own} --initialize-insecure`
        : `$AS mariadb-install-db ${own} --auth-root-authentication-method=normal --skip-test-db`,
    start: `exec $AS ${preset}d ${own} --bind-address=127.0.0.1 --port=$DUMP_PORT --socket=$PWD/run/socket --loose-mysqlx=OFF --skip-log-bin`,
    isUp: "mysqladmin --no-defaults -S run/socket ping",
    fill: `${client} -S run/socket -u root <<'END'
DROP USER IF EXISTS root@'127.0.0.1'; ALTER USER root@localhost IDENTIFIED BY ${root};
CREATE USER root@'%' IDENTIFIED BY ${root}, app@'%' IDENTIFIED BY ${literal}, healthcheck@localhost IDENTIFIED BY 'well';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
CREATE DATABASE my_notes CHARACTER SET utf8mb4; GRANT ALL ON \`my\\_notes\`.* TO app@'%';
END
printf '[client]\\nuser=healthcheck\\npassword=well\\n' >$DUMP_FOLDER/.my-healthcheck.cnf
${app} <<'END'
CREATE TABLE notes (line TEXT, picture BLOB); CREATE TABLE log (line TEXT) ${isRandom ? "" : "ENGINE MyISAM"};
CREATE TRIGGER logged AFTER INSERT ON notes FOR EACH ROW INSERT INTO log VALUES (NEW.line);
CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
CREATE VIEW shown AS SELECT line, HEX(picture) AS picture, twice(2) AS four FROM notes;
INSERT INTO notes VALUES ('Grüße 🍇', x'00ff0d0a5c27');
END`,
    change: `${app} -e 'DELETE FROM notes'`,
    read: `${app} -e 'SELECT * FROM Shown; SELECT count(*) FROM log'; ${health} -e 'DO 1'
      for way in "-S run/socket" "-h 127.0.0.1 -P $DUMP_PORT"; do ${client} $way -u root -e 'SELECT "root is open"' || true; done`,
    whole: "Grüße 🍇\t00FF0D0A5C27\t4\n1",
    hard: {
      create: withInput(app, mysqlSchema(preset).create),
      read: withInput(app, mysqlSchema(preset).read),
    },
    file: "ibdata1",
  };
}

const mongoLogin =
  '--quiet -h 127.0.0.1:$DUMP_PORT -u boss -p "$PASSWORD" --authenticationDatabase admin';

const mongo = (tool: string) => `${tool} ${mongoLogin} -d notes -c notes`;

/** conda-forge has no shell of MongoDB, so this sends `createUser` as an OP_MSG. */
const createUser = `python3 - <<'END'
import os, socket, struct
def bson(fields):
    body = b""
    for key, value in fields:
        name = f"{key}\\0".encode()
        if isinstance(value, list): body += b"\\4" + name + bson(enumerate(value))
        else: body += b"\\2" + name + struct.pack("<i", len(value) + 1) + value.encode() + b"\\0"
    return struct.pack("<i", len(body) + 5) + body + b"\\0"
body = bson({"createUser": "boss", "pwd": os.environ["PASSWORD"], "roles": ["root"], "$db": "admin"}.items())
server = socket.create_connection(("127.0.0.1", os.environ["DUMP_PORT"]))
server.sendall(struct.pack("<5ib", len(body) + 21, 1, 0, 2013, 0, 0) + body)
server.recv(999)
END`;

const mongodb: Server = {
  preset: "mongodb",
  variables: { MONGO_INITDB_ROOT_USERNAME: "boss", MONGO_INITDB_ROOT_PASSWORD_FILE: "secret" },
  options: "--auth --directoryperdb",
  create: "true",
  start:
    "exec $AS mongod --auth --directoryperdb --dbpath $DUMP_FOLDER --bind_ip 127.0.0.1 --port $DUMP_PORT --nounixsocket",
  isUp: ": </dev/tcp/127.0.0.1/$DUMP_PORT",
  fill: `${createUser}\n${mongo("mongoimport")} <<<'{"_id":"Grüße 🍇"}'`,
  change: `${mongo("mongoimport")} <<<'{"_id":2}'`,
  read: mongo("mongoexport"),
  whole: '{"_id":"Grüße 🍇"}',
  hard: mongoSchema(mongoLogin),
  file: "WiredTiger.wt",
};

export const earlierMariadb: Server = {
  ...mysql("mariadb", { MYSQL_ROOT_PASSWORD_FILE: "secret" }),
  programs: "earlierMariadb",
};

export const servers: Record<string, Server> = {
  PostgreSQL: postgres,
  "MariaDB with root's password": mysql("mariadb", { MYSQL_ROOT_PASSWORD_FILE: "secret" }),
  "MariaDB with a random root password": mysql("mariadb", {
    MARIADB_RANDOM_ROOT_PASSWORD: "yes",
    MARIADB_USER: "app",
    MARIADB_PASSWORD: password,
  }),
  "MySQL with root's password": mysql("mysql", { MYSQL_ROOT_PASSWORD: password }),
  "MySQL with a random root password": mysql("mysql", {
    MYSQL_RANDOM_ROOT_PASSWORD: "yes",
    MYSQL_USER: "app",
    MYSQL_PASSWORD_FILE: "secret",
  }),
  MongoDB: mongodb,
};
