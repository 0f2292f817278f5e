#!/usr/bin/env bash
# Makes a Debian with MariaDB like the makers' image: without a database, and open to the network.
set -euo pipefail

groupmod --gid 999 --non-unique mysql
usermod --uid 999 --non-unique mysql
find /var/lib/mysql -mindepth 1 -delete
sed -i -E '/^(bind-address|user)\b/d' /etc/mysql/mariadb.conf.d/50-server.cnf
install -d -m 1777 /run/mysqld
