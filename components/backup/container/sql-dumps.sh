# shellcheck shell=dash
# Sourced: what Bramble's own database servers and those that run as apps have in common.

# Loads the SQL of a PostgreSQL dump from standard input. Usage: load_postgres_dump PSQL_OPTION...
load_postgres_dump() {
  LC_ALL=C sed -f "${0%/*}/search-path.sed" |
    psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 --set VERBOSITY=terse "$@" >/dev/null
}

# Edits a dump of MariaDB or MySQL on its way to the client. A table that is locked for its load cannot
# reach the sequence in the default of a column, and nobody else uses it meanwhile.
# shellcheck disable=SC2016 # these are the quotes of SQL
without_locks() { LC_ALL=C sed '/^LOCK TABLES `.*` WRITE;$/d'; }

# Prints a dump of MariaDB or MySQL. The caller's function `sql` asks the same server.
# Usage: dump_mysql CONDITION_ON_TABLE_SCHEMA PROGRAM FIRST_OPTION MORE...
dump_mysql() {
  local condition="$1" program="$2" first="$3" others
  shift 3
  # Only InnoDB has a snapshot to read from. Without this option, the tables are locked instead.
  others=$(sql -e "SELECT count(*) FROM information_schema.tables WHERE engine NOT IN ('InnoDB', 'MEMORY') AND table_schema $condition") || return
  [ "$others" != 0 ] || set -- --single-transaction "$@"
  # MariaDB has this option since 10.11, and fails with it on a history that goes by transactions.
  case $("$program" --help) in *--dump-history*)
    others=$(sql -e "SELECT count(*) FROM information_schema.columns WHERE generation_expression = 'ROW START' AND data_type = 'bigint' AND table_schema $condition") || return
    [ "$others" != 0 ] || set -- --dump-history "$@"
    ;;
  esac
  "$program" "$first" --routines --triggers --events --hex-blob --no-tablespaces --skip-dump-date "$@"
}
