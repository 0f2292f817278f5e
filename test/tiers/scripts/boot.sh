#!/usr/bin/env bash
# The first process of a throw-away host, in namespaces of its own. Prints its process id when the host is
# ready; the host and all that it wrote are gone when standard input ends.
# Usage: boot.sh DEBIAN_ROOT EMPTY_FOLDER [IMAGE IMAGE]
#          with images of ext4, what it wrote stays: on its own disk, and on a second one at /mnt/disk
set -euo pipefail
umask 022

lower=$1 memory=$2 root=$2/root
# /proc is still the machine's.
read -r pid _ </proc/self/stat

mount -t tmpfs -o size=8G,mode=755 tmpfs "$memory"
mkdir "$memory"/{root,disk}
# The journal is written when somebody syncs, and not by the clock: each cut has the same result every time.
[[ $# -eq 2 ]] || mount -o loop,commit=600,nobarrier "$3" "$memory/disk"
mkdir -p "$memory"/disk/{upper,work}
mount -t overlay -o "lowerdir=$lower,upperdir=$memory/disk/upper,workdir=$memory/disk/work" overlay "$root"
if [[ ! -e $root/usr/local/sbin/systemctl ]]; then
  install -m 755 "$(dirname "$0")"/stand-ins/* "$root/usr/local/sbin"
  echo pi-1 >"$root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 pi-1\n' >"$root/etc/hosts"
  : >"$root/etc/resolv.conf"
fi
if [[ $# -gt 2 ]]; then
  mkdir -p "$root/mnt/disk" "$root/mnt/written"
  mount -o loop,commit=600,nobarrier "$4" "$root/mnt/disk"
  mount --bind "$memory/disk/upper" "$root/mnt/written"
  mount -t tmpfs tmpfs "$root/tmp"
fi
mount -t tmpfs -o mode=755,noexec tmpfs "$root/run"
mkdir -p "$root"/run/{lock,systemd/system,stand-in/units}
touch "$root/run/stand-in/calls"
[[ $# -eq 2 ]] || mount --mkdir --bind "$(dirname "$3")" "$root/run/images"

# Puts a plain file in the place of one of the kernel. Usage: replace PATH TEXT
replace() {
  local file=$memory/${1//\//-}
  printf '%s\n' "$2" >"$file"
  mount --bind "$file" "$root/$1"
}

mount -t proc proc "$root/proc"
mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
for name in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops} \
  kernel/keys/root_max{keys,bytes} fs/inotify/max_user_{instances,watches}; do
  [[ ! -e /proc/sys/$name ]] || replace "proc/sys/$name" 0
done
[[ ! -e /proc/sysrq-trigger ]] || replace proc/sysrq-trigger ""
replace proc/sys/kernel/random/boot_id "$(</proc/sys/kernel/random/uuid)"
replace proc/cmdline "root=/dev/sda2 rootwait"
replace proc/swaps "Filename Type Size Used Priority"

# Plain folders, which tests fill with the hardware that they need.
mkdir -p "$root"/sys/{block,module,fs/cgroup}
echo "cpuset cpu io memory pids" >"$root/sys/fs/cgroup/cgroup.controllers"

mount -t tmpfs -o mode=755 tmpfs "$root/dev"
for name in null zero full random urandom tty; do cp -a "/dev/$name" "$root/dev"; done
mkdir -m 1777 "$root/dev/shm"
ln -s /proc/self/fd "$root/dev/fd"
ln -s fd/0 "$root/dev/stdin"
ln -s fd/1 "$root/dev/stdout"
ln -s fd/2 "$root/dev/stderr"

# A cable that leads nowhere, unless the host shares the network of another.
if ! ip link show eth0 &>/dev/null; then
  ip link set lo up
  ip link add eth0 type veth peer name switch
  ip address add 192.0.2.11/24 dev eth0
  ip link set switch up
  ip link set eth0 up
  ip route add default via 192.0.2.1
fi

hostname pi-1

cd "$root"
mkdir .machine
pivot_root . .machine
# The shell stays to collect orphans.
exec /bin/bash -ec "umount -l /.machine; rmdir /.machine; echo $pid; until cat >/dev/null; do :; done; exit"
