#!/usr/bin/env bash
# Makes a Debian with WordPress like the makers' image: it starts as root, copies WordPress to an
# empty /var/www/html, and takes its settings from variables.
set -euo pipefail

cp -rL /usr/share/wordpress /usr/src/wordpress
rm -r /usr/share/wordpress /var/www/html/index.html
ln -sf /dev/stderr /var/log/apache2/error.log
a2disconf -q other-vhosts-access-log
sed -i '/CustomLog/d' /etc/apache2/sites-available/000-default.conf

cat >/usr/src/wordpress/wp-config.php <<'PHP'
<?php
foreach (['HOST', 'NAME', 'USER', 'PASSWORD'] as $name) {
    define("DB_$name", getenv("WORDPRESS_DB_$name"));
}
define('DB_CHARSET', 'utf8mb4');
define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') {
    $_SERVER['HTTPS'] = 'on';
}
defined('ABSPATH') || define('ABSPATH', __DIR__ . '/');
require_once ABSPATH . 'wp-settings.php';
PHP

cat >/usr/local/bin/start-wordpress <<'START'
#!/bin/sh -e
if [ ! -e /var/www/html/index.php ]; then
  cp -rT /usr/src/wordpress /var/www/html
  chown -R www-data:www-data /var/www/html
fi
. /etc/apache2/envvars
mkdir -p "$APACHE_RUN_DIR" "$APACHE_LOCK_DIR"
exec apache2 -DFOREGROUND
START
chmod +x /usr/local/bin/start-wordpress
