#!/bin/bash
# shellcheck source-path=SCRIPTDIR
# Talks to MariaDB as root: a step of a backup job (see restic.sh for ACTION), or the pod that looks
# after DATABASE (`account`, then `watch`).
# MariaDB cannot rename a database. So its user is locked until it has all its data: until then no app
# gets in, no backup saves it, and the restorer fills it.
. "$(dirname "$0")/common.sh"
. "$(dirname "$0")/sql-dumps.sh"

# Without --host, the clients would look for a socket.
login=(--no-defaults --user=root --skip-ssl --default-character-set=utf8mb4 --max-allowed-packet=1G
  --protocol=tcp --host="$MYSQL_HOST" --port="$MYSQL_PORT")

# Runs the SQL on standard input. Usage: sql [DATABASE]
sql() { mariadb "${login[@]}" --connect-timeout=5 --batch --raw --skip-column-names --binary-mode --comments "$@"; }

# Names of databases have only letters, digits and `-`.
use() { name=$1 database="\`$1\`" user="'$1'@'%'"; }

# Prints `complete`, `locked`, or nothing while the user does not exist.
state() {
  sql <<END
SELECT IF(JSON_EXTRACT(priv, '$.account_locked') = 'true' OR schema_name IS NULL, 'locked', 'complete')
FROM mysql.global_priv LEFT JOIN information_schema.schemata ON schema_name = '$name'
WHERE user = '$name' AND host = '%'
END
}

is_complete() {
  local found
  found=$(state) || fail "MariaDB does not answer"
  [[ $found == complete ]]
}

answers() { sql <<<"DO 1"; }

has_user() { [[ -n $(state) ]]; }

# Usage: await TEST PROBLEM
await() {
  local deadline=$((SECONDS + 90))
  until "$1" 2>"$work/error"; do
    ((SECONDS < deadline)) || fail "$2 $(tail -n 1 "$work/error")"
    sleep 0.5
  done
}

# The client would repeat a statement that fails. Usage: account PASSWORD
account() {
  sql --skip-print-query-on-error <<END
CREATE USER IF NOT EXISTS $user ACCOUNT LOCK;
ALTER USER $user IDENTIFIED BY '$1';
GRANT ALL ON $database.* TO $user;
END
}

# Runs SQL with the table of marks; see common.sh. It is in the server's own database, out of the app's sight.
marks() { sql mysql <<<"CREATE TABLE IF NOT EXISTS bramble_marks (name text, mark text) ENGINE InnoDB; $1"; }

# Usage: add_mark MARK
add_mark() { marks "INSERT INTO bramble_marks VALUES ('$name', '$1')"; }

# Whether the database is at least as new as a backup. Usage: is_current FILE_WITH_ITS_MARK
is_current() {
  [[ -s $1 ]] || return 0
  marks "SELECT mark FROM bramble_marks WHERE name = '$name'" >"$work/marks" || fail "MariaDB does not answer"
  grep -qFf "$1" "$work/marks"
}

dump() {
  local mark
  is_complete || fail "not saved: the database waits for its data"
  mark=$(new_mark)
  # A server that cannot write is saved without it.
  if add_mark "$mark"; then say "$mark" >"$backup/mark"; fi
  mkdir -p "$config"
  {
    sql <<<"SELECT CONCAT('ALTER DATABASE COLLATE ', default_collation_name, ';') FROM information_schema.schemata WHERE schema_name = '$name'"
    dump_mysql "= '$name'" mariadb-dump "${login[@]}" "$name"
  } >"$config/database.sql"
  is_complete || fail "not saved: a restore began"
  : >"$backup/excluded"
}

# Locks the user and ends the sessions in the database, also that of a backup.
lock() {
  local id ids
  ids=$(sql <<<"ALTER USER $user ACCOUNT LOCK; SELECT id FROM information_schema.processlist WHERE user = '$name' OR db = '$name'")
  # It may have ended by itself.
  for id in $ids; do sql <<<"KILL $id" 2>/dev/null || true; done
}

# Moves the tables to another database, unless they are those of a load that was cut off.
put_aside() {
  local aside
  aside=${name:0:42}_before_$(date +%Y%m%d%H%M%S)
  sql >"$work/moves" <<END
SELECT CONCAT('DROP TRIGGER \`', REPLACE(trigger_name, '\`', '\`\`'), '\`;') FROM information_schema.triggers WHERE trigger_schema = '$name';
SELECT CONCAT('RENAME TABLE \`', REPLACE(table_name, '\`', '\`\`'), '\` TO \`$aside\`.\`', REPLACE(table_name, '\`', '\`\`'), '\`;')
FROM information_schema.tables WHERE table_schema = '$name' AND table_type <> 'VIEW'
  AND NOT EXISTS (SELECT 1 FROM information_schema.schemata WHERE schema_name = '$name' AND schema_comment = 'being loaded')
END
  [[ $(<"$work/moves") == *'RENAME TABLE'* ]] || return 0
  sql <<<"CREATE DATABASE \`$aside\`"
  sql "$name" <"$work/moves"
  say "{\"notes\":[\"the tables that were there are in the database $aside: drop it when all is well\"]}" >"$result_file"
}

# Usage: replace DUMP
replace() {
  lock
  [[ -n ${HAS_SAFETY_COPY:-} ]] || put_aside
  sql <<<"SET foreign_key_checks = 0; DROP DATABASE IF EXISTS $database; CREATE DATABASE $database CHARACTER SET utf8mb4 COMMENT 'being loaded'"
  if ! (set -o pipefail && without_locks <"$1" | sql --skip-print-query-on-error "$name") >/dev/null 2>"$work/error"; then
    # It may have filled the disk that all databases share.
    sql <<<"DROP DATABASE $database" 2>/dev/null || true
    fail "the dump cannot be loaded: $(tail -n 1 "$work/error")"
  fi
  [[ ! -s $backup/newest ]] || add_mark "$(<"$backup/newest")"
  sql <<<"ALTER DATABASE $database COMMENT ''; ALTER USER $user ACCOUNT UNLOCK"
}

# Loads a dump into a server of this job: a dump names its own database, so it cannot be tried beside
# it. Leaves what is wrong in the file `problem`. Usage: try DUMP
try() {
  local - server code needed
  # Tables, their indexes, and the log.
  needed=$((3 * $(wc -c <"$1") / 1024))
  if ((needed > $(scratch_room "$backup"))); then
    say "not enough space: a trial of the dump needs $((needed / 1024 + 1)) MiB on the system disk of its host" >"$work/problem"
    return 0
  fi
  DATA=$backup/trial bash "$(dirname "$0")/mariadb-server.sh" --skip-networking --socket="$work/socket" \
    --innodb-flush-log-at-trx-commit=0 --innodb-log-file-size=16M >"$work/server" 2>&1 &
  server=$!
  # In a condition, a failure would not end the subshell.
  set +e
  (
    set -e
    login+=(--protocol=socket --host=localhost --socket="$work/socket")
    until answers 2>/dev/null; do
      kill -0 "$server" 2>/dev/null || fail "no server starts for a trial: $(tail -n 1 "$work/server")"
      sleep 0.2
    done
    account "$MYSQL_PWD"
    HAS_SAFETY_COPY=yes replace "$1"
    tables=$(sql <<<"SELECT count(*) FROM information_schema.tables WHERE table_schema = '$name' AND table_type <> 'VIEW'; DROP DATABASE $database")
    say "$name: $tables table(s) loaded into a scratch server"
  ) 2>"$work/problem"
  code=$?
  kill "$server" 2>/dev/null
  wait "$server"
  [[ $code != 0 ]] || rm "$work/problem"
}

verify() {
  local tag
  for tag in $TAGS; do
    [[ -d $backup/$tag ]] || continue
    use "${tag#mariadb-}"
    try "$backup/$tag/config/database.sql"
    [[ ! -e $work/problem ]] || say "$tag: $(tail -n 1 "$work/problem")" >>"$backup/problems"
  done
  [[ ! -s $backup/problems ]] || fail "$(cat "$backup/problems")"
}

# The pod is ready once the file READY exists. It starts again when the data is gone, as after the
# loss of a host: that calls the restorer.
watch() {
  local found
  while :; do
    if found=$(state); then
      if [[ $found == complete ]]; then
        : >"$READY"
      elif [[ -e $READY ]]; then
        rm "$READY"
        fail "the database $name waits for its data"
      elif [[ -z $found ]]; then
        account "$PASSWORD"
      elif [[ -n ${IS_NOT_BACKED_UP:-} ]]; then
        replace /dev/null
        continue
      fi
    fi
    if [[ -e $READY ]]; then sleep "${PERIOD:-10}" & else sleep 1 & fi
    wait $!
  done
}

trap 'exit 143' TERM
trap 'rm -rf "$work"' EXIT
use "${DATABASE:-}"
[[ $ACTION != watch ]] || watch
# The pod that looks after a database lacks this file.
[[ $ACTION == account ]] || . "$(dirname "$0")/watchdog.sh"
awaited() { say "MariaDB, in which a table may be locked,"; }
# The client sees nothing while the server builds an index.
load_minutes=480
if [[ $ACTION == verify ]]; then
  watched "$load_minutes" stop_for_room verify
  exit
fi
# A new pod's address gets into the network policies of the server a moment after it starts.
await answers "MariaDB does not answer:"
[[ $ACTION == account ]] || await has_user "the user $name does not exist: run pulumi up"
fetched=$backup/fetched/config/database.sql
case $ACTION in
  account)
    account "$PASSWORD"
    if is_complete; then : >"$READY"; else rm -f "$READY"; fi
    ;;
  save | safety | checkpoint) watched 60 stop_for_room dump ;;
  create) if is_complete; then say '{"result":"unchanged"}' >"$result_file"; else watched 60 : replace /dev/null; fi ;;
  empty) watched 60 : replace /dev/null ;;
  fill | restore)
    [[ -d $backup/fetched ]] || exit 0
    if is_complete; then
      if [[ $ACTION == fill ]] && is_current "$backup/newest"; then say '{"result":"kept"}' >"$result_file" && exit; fi
      if [[ -s $backup/base ]] && is_current "$backup/base"; then
        say '{"result":"unchanged","notes":["no backup is newer than its data"]}' >"$result_file" && exit
      fi
      watched "$load_minutes" stop_for_room try "$fetched"
      [[ ! -e $work/problem ]] || fail "$(tail -n 1 "$work/problem"); no changes made"
    fi
    watched "$load_minutes" : replace "$fetched"
    ;;
  *) fail "unknown action '$ACTION': run pulumi up" ;;
esac
