#!/bin/bash
# Runs MariaDB on the folder DATA, with MYSQL_PWD as the password of root. The arguments are more
# options of the server. A change of this file restarts MariaDB.
set -euo pipefail
umask 077
run=$(mktemp -d)
# The user of backup jobs is a setting, and may be root.
[[ $EUID != 0 ]] || set -- --user=root "$@"
options=(--no-defaults --skip-name-resolve --character-set-server=utf8mb4 --tmpdir="$run"
  --pid-file="$run/pid" --socket="$run/socket" --max-allowed-packet=1G "$@")
version=$(mariadbd --no-defaults --version)

# Under another name, so that a power cut leaves nothing that looks like a server's data.
if [[ ! -d $DATA ]]; then
  rm -rf "$DATA.new"
  mariadb-install-db --no-defaults --datadir="$DATA.new" --auth-root-authentication-method=normal \
    --skip-test-db --skip-name-resolve --force --tmpdir="$run" "$@" >"$run/log" 2>&1 || { cat "$run/log" >&2 && exit 1; }
  echo "$version" >"$DATA.new/bramble-version"
  sync -f "$DATA.new"
  mv "$DATA.new" "$DATA"
fi

if [[ $(<"$DATA/bramble-version") != "$version" ]]; then
  mariadbd "${options[@]}" --datadir="$DATA" --skip-networking --skip-grant-tables &
  until [[ -S $run/socket ]]; do kill -0 $! && sleep 0.2 || exit; done
  mariadb-upgrade --no-defaults --host=localhost --socket="$run/socket" --user=root --upgrade-system-tables
  kill $!
  wait $!
  echo "$version" >"$DATA/bramble-version"
fi

# At each start, so that a new password counts, and one that was lost does not matter.
cat >"$run/init.sql" <<END
DELETE FROM mysql.global_priv WHERE user = 'root' AND host <> '%';
FLUSH PRIVILEGES;
CREATE OR REPLACE USER root@'%' IDENTIFIED BY '$MYSQL_PWD';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
END
exec mariadbd "${options[@]}" --datadir="$DATA" --init-file="$run/init.sql"
