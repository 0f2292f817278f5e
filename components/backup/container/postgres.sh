#!/bin/sh
# shellcheck shell=dash source-path=SCRIPTDIR
# The step of a backup job that talks to PostgreSQL; see restic.sh for ACTION. It is the superuser:
# an app's role can neither read past forced row-level security nor create most extensions.
# A dump is loaded under another name and then renamed, so DATABASE exists only with all its data.
. "$(dirname "$0")/common.sh"
. "$(dirname "$0")/sql-dumps.sh"
. "$(dirname "$0")/watchdog.sh"

awaited() { say "PostgreSQL, in which a table may be locked,"; }

# No app has an underscore in its name.
target=${DATABASE:-trial}_restoring
aside=${DATABASE:-}_before_$(date +%Y%m%d%H%M%S)

# Runs the SQL on standard input. Usage: sql [DATABASE]
sql() {
  psql --no-psqlrc --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 --set "name=${DATABASE:-}" \
    --set "target=$target" --set "aside=$aside" --dbname "${1:-postgres}"
}

# Usage: await SQL PROBLEM
await() {
  local seconds=0
  until [ "$(say "$1" | sql 2>"$work/error")" = 1 ]; do
    [ $((seconds += 1)) -lt 90 ] || fail "$2 $(head -n 1 "$work/error")"
    sleep 1
  done
}

exists() {
  say "SELECT 1 FROM pg_database WHERE datname = :'name'" | sql >"$work/found" || fail "PostgreSQL does not answer"
  [ -s "$work/found" ]
}

drop_target() { say 'SET client_min_messages = warning; DROP DATABASE IF EXISTS :"target" WITH (FORCE)' | sql; }

# With the locale of `unicode` in renderPostgres.ts. Only the superuser can connect yet.
create_target() {
  drop_target && sql <<'END'
CREATE DATABASE :"target" TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER icu ICU_LOCALE 'und'
  LC_CTYPE 'C.UTF-8' CONNECTION LIMIT 0
END
}

# Runs SQL with the table of marks; see common.sh. It is in the server's own database, out of the app's sight.
marks() {
  say "SET client_min_messages = warning; SELECT FROM pg_advisory_lock(1) \\g /dev/null
    CREATE TABLE IF NOT EXISTS bramble_marks (name text, mark text); $1" | sql
}

# Usage: add_mark MARK
add_mark() { marks "INSERT INTO bramble_marks VALUES (:'name', '$1')"; }

# Whether the database is at least as new as a backup. Usage: is_current FILE_WITH_ITS_MARK
is_current() {
  [ -s "$1" ] || return 0
  marks "SELECT mark FROM bramble_marks WHERE name = :'name'" >"$work/marks" || fail "PostgreSQL does not answer"
  grep -qFf "$1" "$work/marks"
}

dump() {
  local mark
  exists || fail "not saved: the database waits for its data"
  mark=$(new_mark)
  # A server that cannot write is saved without it.
  if add_mark "$mark"; then say "$mark" >"$backup/mark"; fi
  mkdir -p "$config"
  # Uncompressed, because restic compresses, and only stores what changed.
  pg_dump --format custom --compress 0 --file "$config/database.dump" --dbname "$DATABASE"
  # What a dump lacks on a new server: the roles that it names, and the settings of the database and its owner.
  sql >"$config/roles.sql" <<'END'
SELECT DISTINCT format('SELECT %L WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = %L) \gexec',
  format('CREATE ROLE %I', rolname), rolname)
FROM pg_shdepend JOIN pg_roles ON pg_roles.oid = refobjid JOIN pg_database ON pg_database.oid = dbid
WHERE datname = :'name'
END
  sql >"$config/settings.sql" <<'END'
SELECT format('BEGIN READ WRITE; SELECT set_config(%1$L, %2$L, true); ALTER DATABASE :"target" SET %1$I FROM CURRENT; COMMIT;',
  split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1))
FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase, unnest(setconfig) AS setting
WHERE datname = :'name' AND setrole = 0
END
  sql >"$config/owner.sql" <<'END'
SELECT format('BEGIN READ WRITE; SELECT set_config(%1$L, %2$L, true); ALTER ROLE :"name" %3$s SET %1$I FROM CURRENT; COMMIT;',
  split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1), CASE WHEN setdatabase <> 0 THEN 'IN DATABASE :"target"' END)
FROM pg_db_role_setting JOIN pg_roles ON pg_roles.oid = setrole LEFT JOIN pg_database ON pg_database.oid = setdatabase, unnest(setconfig) AS setting
WHERE rolname = :'name' AND coalesce(datname, :'name') = :'name'
END
  : >"$backup/excluded"
}

# Usage: load FOLDER
load() {
  local free needed
  # Tables, their indexes, and the log.
  needed=$((3 * $(wc -c <"$1/database.dump") / 1024))
  # k3s evicts pods below 5 % free.
  free=$(say "CREATE TEMP TABLE disk (line text); COPY disk FROM PROGRAM 'stat -f -c \"(%a - %b / 20) * %S / 1024\" .'; TABLE disk" | sql) || return
  # shellcheck disable=SC2004 # an expression
  [ $(($free)) -gt "$needed" ] ||
    fail "not enough space: the database needs $((needed / 1024 + 1)) MiB, and PostgreSQL has $(($free > 0 ? $free / 1024 : 0)) MiB free; no changes made"
  create_target || return
  [ ! -e "$1/roles.sql" ] || sql <"$1/roles.sql" || return
  # This shell has no pipefail, and psql would take half a dump for a whole one.
  rm -f "$work/read"
  { { pg_restore --file - "$1/database.dump" && : >"$work/read"; } | load_postgres_dump --dbname "$target" && [ -e "$work/read" ]; } 2>"$work/error" ||
    fail "the dump cannot be loaded: $(grep -m 1 -i error "$work/error")"
  [ ! -e "$1/settings.sql" ] || sql "$target" <"$1/settings.sql" >/dev/null
}

swap() {
  local replaces=false extension
  # CloudNativePG makes them only once, and an earlier dump may lack them.
  for extension in ${EXTENSIONS:-}; do
    say "SET client_min_messages = warning; CREATE EXTENSION IF NOT EXISTS \"$extension\" CASCADE" | sql "$target"
  done
  # A trial leaves these out, since the role is that of the running app.
  [ ! -e "$backup/fetched/config/owner.sql" ] || sql "$target" <"$backup/fetched/config/owner.sql" >/dev/null
  if exists; then replaces=true; fi
  marks ""
  sql >/dev/null <<END
BEGIN;
$([ ! -s "$backup/newest" ] || say "INSERT INTO bramble_marks VALUES (:'name', '$(cat "$backup/newest")');")
\if $replaces
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = :'name';
ALTER DATABASE :"name" RENAME TO :"aside";
\endif
ALTER DATABASE :"target" OWNER TO :"name";
ALTER DATABASE :"target" CONNECTION LIMIT -1;
ALTER DATABASE :"target" RENAME TO :"name";
COMMIT;
END
  [ "$replaces" = true ] || return 0
  if [ -n "${HAS_SAFETY_COPY:-}" ]; then
    say 'DROP DATABASE :"aside" WITH (FORCE)' | sql
  else
    say "{\"notes\":[\"what was there is the database $aside: drop it when all is well\"]}" >"$result_file"
  fi
}

verify() {
  local tag
  for tag in $TAGS; do
    [ -d "$backup/$tag" ] || continue
    if (load "$backup/$tag/config") 2>"$work/problem"; then
      say "$tag: $(say 'SELECT count(*) FROM pg_stat_user_tables' | sql "$target") table(s) loaded into a scratch database"
    else
      say "$tag: $(tail -n 1 "$work/problem")" >>"$backup/problems"
    fi
  done
  [ ! -s "$backup/problems" ] || fail "$(cat "$backup/problems")"
}

# A new pod's address gets into the network policies of the server a moment after it starts.
await "SELECT 1" "PostgreSQL does not answer:"
case $ACTION in
  save | safety | checkpoint)
    watched 60 stop_for_room dump
    exit
    ;;
  create) if exists; then say '{"result":"unchanged"}' >"$result_file" && exit; fi ;;
  fill) if exists && is_current "$backup/newest"; then say '{"result":"kept"}' >"$result_file" && exit; fi ;;
  restore)
    [ -d "$backup/fetched" ] || exit 0
    if [ -s "$backup/base" ] && exists && is_current "$backup/base"; then
      say '{"result":"unchanged","notes":["no backup is newer than its data"]}' >"$result_file" && exit
    fi
    ;;
esac
trap drop_target EXIT
[ "$ACTION" = verify ] ||
  await "SELECT 1 FROM pg_roles WHERE rolname = :'name'" "the role $DATABASE does not exist: run pulumi up"
# The client sees nothing while the server builds an index.
case $ACTION in
  verify) watched 480 : verify ;;
  create | empty) watched 60 : create_target ;;
  fill | restore) watched 480 : load "$backup/fetched/config" ;;
  *) fail "unknown action '$ACTION': run pulumi up" ;;
esac
[ "$ACTION" = verify ] || watched 60 : swap
