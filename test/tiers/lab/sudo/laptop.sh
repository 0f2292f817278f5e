#!/usr/bin/env bash
# Runs commands as an ordinary user with Debian's PATH, Node from nvm, a clone and the real sudo.
# The user and the changes to /etc exist only in a mount namespace, and there is no network.
# Usage: laptop.sh EMPTY_FOLDER PROJECT NODE MEMORY_KIB COMMANDS
set -euo pipefail

[[ $1 == --inside ]] || exec unshare --mount --net --uts "$0" --inside "$@"
folder=$2 project=$3 node=$4 memory=$5 commands=$6
home=$folder/home
nvm=$home/.nvm/versions/node/current/bin

mount -t tmpfs -o mode=755 tmpfs "$folder"
cd "$folder"
mkdir -p upper work system "$nvm" home/clone/node_modules
mkdir -m 700 root
git -C "$project" ls-files -z --cached --others --exclude-standard |
  tar -C "$project" --null --ignore-failed-read -T - -c | tar -C home/clone -x
cp "$node" "$nvm/node"
cat >home/.bashrc <<BASHRC
[[ \$- == *i* ]] || return
printf 'A greeting'
PATH=$nvm:\$PATH
BASHRC
echo '. ~/.bashrc' >home/.profile

mount -t overlay overlay -o lowerdir=/etc,upperdir=upper,workdir=work /etc
hostname localhost
useradd --no-log-init --no-create-home --user-group --home-dir "$home" --shell /bin/bash laptop
sed -i "/^root:/s|:/root:|:$folder/root:|" /etc/passwd
: >/etc/profile
# This machine's own Node and Go are hidden behind programs that fail.
ln -s /bin/false system/node
ln -s /bin/false system/go
cat >/etc/sudoers <<SUDOERS
Defaults env_reset, use_pty, secure_path="$folder/system:/usr/sbin:/usr/bin:/sbin:/bin"
root ALL=(ALL:ALL) ALL
laptop ALL=(ALL:ALL) NOPASSWD: ALL
SUDOERS
chown -R laptop: home
mount --bind -o ro "$project/node_modules" home/clone/node_modules
printf 'MemTotal: %s kB\nMemAvailable: %s kB\n' "$memory" "$memory" >meminfo
mount --bind meminfo /proc/meminfo

cd home/clone
exec setpriv --reuid laptop --regid laptop --init-groups \
  env -i "HOME=$home" "PATH=$nvm:$folder/system:/usr/bin:/bin" bash -ec "$commands"
