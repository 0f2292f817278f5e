#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# The commands of dump.sh for the official images of PostgreSQL, MariaDB, MySQL and MongoDB.
#   dump-presets.sh save              prints a dump of the server at DUMP_HOST
#   dump-presets.sh load OPTION...    reads one into a new server that has no network
#   dump-presets.sh upgrade OPTION... brings MariaDB's own tables up to the series of the image
# The images' entrypoints are not used: their scripts for a first start would create what the dump has.
set -euo pipefail
shopt -s nullglob
. "${0%/*}/sql-dumps.sh"
# Not a hidden folder: MySQL does not find its files in one.
verb=$1 kind=${DUMP_PRESET/mariadb/mysql} new=$DUMP_FOLDER/loading.tmp as_owner=()
shift

# The first of these variables that is set, each also as NAME_FILE.
setting() {
  local name file
  for name; do
    file=${name}_FILE
    [[ -z ${!name:-} ]] || { printf %s "${!name}" && return; }
    [[ -z ${!file:-} ]] || { cat "${!file}" && return; }
  done
}

# Starts the private server, and returns once the command in `ready` succeeds.
serve() {
  "${as_owner[@]}" "$@" </dev/null >"$run/log" 2>&1 &
  server=$!
  until "${ready[@]}" </dev/null &>/dev/null; do
    kill -0 "$server" 2>/dev/null || { tail "$run/log" >&2 && exit 1; }
    sleep 0.2
  done
}

save_postgres() {
  PGUSER=$(setting POSTGRES_USER) PGPASSWORD=$(setting POSTGRES_PASSWORD PGPASSWORD)
  export PGHOST=$DUMP_HOST PGPORT=$DUMP_PORT PGUSER=${PGUSER:-postgres} PGPASSWORD PGCONNECT_TIMEOUT=5
  # What the new server needs before it reads the rest. Images set libraries in many ways.
  psql -XAtw --dbname template1 --command "SELECT '-- ' || unnest(ARRAY[rolname::text, quote_ident(rolname),
    current_setting('shared_preload_libraries')]) FROM pg_roles WHERE oid = 10"
  pg_dumpall --no-password
}

load_postgres() {
  local user quoted libraries wrapper options=() known=()
  { read -r _ user && read -r _ quoted && read -r _ libraries; }
  unset PGHOSTADDR
  export PGHOST=$run PGPORT=5432 PGUSER=$user
  # initdb refuses a user who has no name.
  echo "postgres:x:$owner::/:/bin/false" >"$run/passwd"
  for wrapper in /usr/lib/libnss_wrapper.s[o] /usr/lib/*/libnss_wrapper.so; do
    known=(env "LD_PRELOAD=$wrapper" "NSS_WRAPPER_PASSWD=$run/passwd" NSS_WRAPPER_GROUP=/etc/group)
  done
  # The image reads this variable as words of a shell too.
  eval "options=($(setting POSTGRES_INITDB_ARGS))"
  "${as_owner[@]}" "${known[@]}" initdb "${options[@]}" --auth-local=trust --auth-host=trust --no-sync --username="$user" --pgdata="$new" >/dev/null
  # For a folder without the former server's file. md5 also lets SCRAM in.
  echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-md5}" >>"$new/pg_hba.conf"
  ready=(pg_isready)
  serve postgres -D "$new" -k "$run" -c listen_addresses= -c fsync=off -c "shared_preload_libraries=$libraries"
  # initdb has made the first role.
  quoted=$(printf %s "$quoted" | sed 's,[][\\.*^$/],\\&,g')
  LC_ALL=C sed "1,/^\\\\connect /{/^CREATE ROLE $quoted;\$/d}" | load_postgres_dump --dbname postgres
}

mysql_setting() { setting "${DUMP_PRESET^^}_$1" "MYSQL_$1"; }

# MariaDB's programs had MySQL's names up to 10.3. Usage: program OF_MARIADB OF_MYSQL
program() { { [[ $DUMP_PRESET == mariadb ]] && command -v "$1"; } || echo "$2"; }

sql() { "$(program mariadb mysql)" "${login[@]}" --connect-timeout=5 --binary-mode --comments --batch --raw --skip-column-names "$@"; }

client=(--no-defaults --default-character-set=utf8mb4 --max-allowed-packet=1G --user=root)

save_mysql() {
  local answer names folders=() folder user=root options=()
  local system="'information_schema', 'performance_schema', 'sys', 'mysql'"
  login=("${client[@]}" --protocol=tcp --host="$DUMP_HOST" --port="$DUMP_PORT")
  [[ $DUMP_PRESET == mariadb ]] || { login+=(--loose-get-server-public-key) && options+=(--set-gtid-purged=OFF); }
  MYSQL_PWD=$(mysql_setting ROOT_PASSWORD)
  export MYSQL_PWD
  if ! answer=$(sql -e 'DO 1' 2>&1); then
    user=$(mysql_setting USER) MYSQL_PWD=$(mysql_setting PASSWORD)
    # Numbers below 2000 are the server's: it is there, and refuses root.
    [[ $answer == *"ERROR 1"* && -n $user ]] || { echo "$answer" >&2 && exit 1; }
    login+=(--user="$user")
  fi
  answer=$(sql -e "SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN ($system) AND schema_name NOT LIKE '#mysql50#%'")
  mapfile -t names < <(printf %s "$answer")
  for folder in "$DUMP_FOLDER"/*/; do
    [[ $folder =~ /(mysql|sys|performance_schema|[^/]*[#+.][^/]*)/$ ]] || folders+=("$folder")
  done
  if [[ $user == root ]]; then
    echo "-- with accounts"
    # Accounts come first, because views need those who defined them.
    names=(mysql "${names[@]}") options+=(--flush-privileges)
  elif ((${#names[@]} < ${#folders[@]})); then
    echo "$user cannot read all databases: put root's password in ${DUMP_PRESET^^}_ROOT_PASSWORD" >&2 && exit 1
  else
    echo "-- without accounts"
    sql -e 'SHOW GRANTS' | sed 's/$/;/'
  fi
  if [[ $user == root && $DUMP_PRESET == mysql ]]; then
    # Only so does it leave out the system tables that nobody may write.
    options+=(--all-databases)
  else
    options+=(--databases -- "${names[@]}")
  fi
  dump_mysql "NOT IN ($system)" "$(program mariadb-dump mysqldump)" "${login[@]}" "${options[@]}" && return
  ! needs_upgrade || echo "its tables are of an earlier MariaDB: restart the app, which upgrades them" >&2
  exit 1
}

# Usage: account USER HOST PASSWORD [RIGHTS]
account() {
  local quote="'" name
  name="'${1//$quote/$quote$quote}'@'${2//$quote/$quote$quote}'"
  echo "CREATE USER IF NOT EXISTS $name; ALTER USER $name IDENTIFIED BY '${3//$quote/$quote$quote}';"
  [[ -z ${4:-} ]] || echo "GRANT $4 ON *.* TO $name WITH GRANT OPTION;"
}

# What the image sets up at its first start, and only root could have dumped.
first_accounts() {
  local password host health=$DUMP_FOLDER/.my-healthcheck.cnf
  echo "USE mysql;"
  [[ -n $(mysql_setting INITDB_SKIP_TZINFO) || ! -d /usr/share/zoneinfo ]] || "$(program mariadb-tzinfo-to-sql mysql_tzinfo_to_sql)" /usr/share/zoneinfo 2>/dev/null
  echo "DELETE FROM user WHERE user = '' OR (user = 'root' AND host <> 'localhost'); FLUSH PRIVILEGES; SET sql_mode = NO_BACKSLASH_ESCAPES;"
  password=$(mysql_setting ROOT_PASSWORD) host=$(mysql_setting ROOT_HOST)
  for host in "${host:-%}" localhost; do account root "$host" "${password:-$(head -c 24 /dev/urandom | base64)}" ALL; done
  account "$(mysql_setting USER)" "${MARIADB_USER_HOST:-%}" "$(mysql_setting PASSWORD)"
  [[ -z ${MARIADB_MYSQL_LOCALHOST_USER:-} ]] || echo "CREATE USER mysql@localhost IDENTIFIED VIA unix_socket;"
  [[ -e $health ]] || return 0
  for host in localhost 127.0.0.1 ::1; do account healthcheck "$host" "$(sed -n 's/^password=//p' "$health")"; done
}

# Sets `options` for a private server. Those of the app count, because some decide the format of the files.
# Usage: mysql_options FOLDER OPTION...
mysql_options() {
  local word own
  options=() own=(--datadir="$1" --default-time-zone=SYSTEM --skip-log-bin)
  [[ $owner != 0:* || $EUID != 0 ]] || own+=(--user=root)
  unset MYSQL_PWD MYSQL_HOST MARIADB_HOST
  for word in "${@:2}"; do [[ $word == *[[:space:]]* || $word == --init[-_]file=* ]] || options+=("$word"); done
  options+=("${own[@]}")
}

serve_mysql() {
  login=("${client[@]}" --protocol=socket --socket="$run/socket") ready=(sql -e 'DO 1')
  serve "$(program mariadbd mysqld)" "${options[@]}" --skip-networking --loose-mysqlx=OFF --socket="$run/socket" \
    --pid-file="$run/pid" --max-allowed-packet=1G "$@"
}

# Whether the files are of an earlier series than the image. MySQL upgrades its tables by itself.
needs_upgrade() {
  local series oldest
  [[ $DUMP_PRESET == mariadb && -d $DUMP_FOLDER/mysql ]] || return
  series=$("$(program mariadbd mysqld)" --no-defaults --version | sed -E 's/.* Ver ([0-9]+\.[0-9]+).*/\1/')
  # The file has had two names, and old servers wrote none.
  oldest=$(grep -Eoha '^[0-9]+\.[0-9]+' /dev/null "$DUMP_FOLDER"/*_upgrade_info | sort -V | head -n 1) || oldest=0
  [[ $oldest != "$series" ]] && printf '%s\n' "$oldest" "$series" | sort -VC
}

# The image does this only with MARIADB_AUTO_UPGRADE. Without it, events and routines cannot be dumped.
upgrade_mysql() {
  echo "upgrading the tables of MariaDB in $DUMP_FOLDER"
  mysql_options "$DUMP_FOLDER" "$@"
  serve_mysql --skip-grant-tables --loose-skip-slave-start
  "${as_owner[@]}" "$(program mariadb-upgrade mysql_upgrade)" --no-defaults --user=root --protocol=socket --socket="$run/socket" \
    --upgrade-system-tables --force --silent
}

# A dump has each routine and event twice: as a statement, and as a row of these two tables. With the
# tables of an earlier series, the new server could run none of those statements.
without_stored_programs() {
  # shellcheck disable=SC2016 # these are the quotes of SQL
  LC_ALL=C sed -E '/^USE `mysql`;$/,/^-- Current Database: /{/^-- Table structure for table `(proc|event)`$/,/^UNLOCK TABLES;$/d}'
}

load_mysql() {
  local header
  read -r header
  mysql_options "$new" "$@"
  if [[ $DUMP_PRESET == mariadb ]]; then
    set -- "$(program mariadb-install-db mysql_install_db)" "${options[@]}" --auth-root-authentication-method=normal --skip-test-db --force
  else
    set -- mysqld "${options[@]}" --initialize-insecure
  fi
  "${as_owner[@]}" "$@" </dev/null >"$run/log" 2>&1 || { tail -n 40 "$run/log" >&2 && exit 1; }
  serve_mysql --event-scheduler=OFF --innodb-flush-log-at-trx-commit=0
  # One session, since root gets its password on the way. MariaDB's client would print a statement that fails.
  {
    [[ $header == "-- with accounts" ]] || first_accounts
    without_stored_programs | without_locks
  } | sql 2>&1 | sed -n '/^ERROR/p' >&2
}

save_mongodb() {
  local user login=()
  user=$(setting MONGO_INITDB_ROOT_USERNAME)
  [[ -z $user ]] || login=(--username="$user" --authenticationDatabase=admin)
  # mongodump would wait for ever for a server that is not there.
  timeout 5 bash -c ": </dev/tcp/$DUMP_HOST/$DUMP_PORT" || { echo "the server does not answer" >&2 && exit 1; }
  mongodump --host="$DUMP_HOST" --port="$DUMP_PORT" "${login[@]}" --archive <<<"$(setting MONGO_INITDB_ROOT_PASSWORD)"
}

load_mongodb() {
  local word layout=()
  for word; do [[ $word != --directoryperdb && $word != --wiredTigerDirectoryForIndexes ]] || layout+=("$word"); done
  ready=(test -S "$run/mongo.sock")
  serve mongod "${layout[@]}" --dbpath "$new" --bind_ip "$run/mongo.sock" --unixSocketPrefix "$run" --wiredTigerCacheSizeGB 0.25
  mongorestore --uri="mongodb://${run//\//%2F}%2Fmongo.sock" --archive --stopOnError --bypassDocumentValidation --numParallelCollections=1
}

if [[ $verb == save ]]; then
  "save_$kind"
  exit
fi

[[ $verb != upgrade ]] || needs_upgrade || exit 0

# In lower case, as MongoDB's tools read the path of a socket.
run=/tmp/load-$$-$RANDOM owner=$(id -u):$(id -g) server=""
rm -rf "$new"
mkdir -m 700 "$run" "$new"
trap 'set +e; [[ -z $server ]] || { kill "$server" && wait "$server"; } 2>/dev/null; rm -rf "$run"' EXIT
if [[ $EUID == 0 ]]; then
  # A restore gives the folder its former owner. That of a new major version of PostgreSQL has had none.
  [[ $kind != postgres || ! -O $DUMP_FOLDER ]] || chown postgres: "$DUMP_FOLDER"
  owner=$(stat -c %u:%g "$DUMP_FOLDER")
  chown "$owner" "$run" "$new"
  if tool=$(command -v gosu || command -v su-exec); then as_owner=("$tool" "$owner"); else as_owner=(chroot --userspec="$owner" /); fi
fi
"${verb}_$kind" "$@"
kill "$server"
wait "$server"
server=""
# Settings and keys that came from the backup stay.
for file in "$new"/*; do [[ -e $DUMP_FOLDER/${file##*/} ]] || mv "$file" "$DUMP_FOLDER/"; done
rm -rf "$new"
