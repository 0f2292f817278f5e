#!/usr/bin/env bash
# Fills a folder with Debian 13 and its kernel. It lacks what Bramble is to install with apt.
# Usage: root.sh TARGET amd64|arm64 [PACKAGE...]
set -euo pipefail

target=${1:?target folder}
architecture=${2:?amd64 or arm64}
here=$(dirname "$(readlink -f "$0")")

packages=(
  "linux-image-cloud-$architecture" initramfs-tools systemd-sysv dbus udev kmod procps iproute2
  e2fsprogs dosfstools openssh-server sudo
  # As on Raspberry Pi OS.
  cloud-init netplan.io network-manager systemd-timesyncd systemd-zram-generator
  "${@:3}"
)
# shellcheck disable=SC2016 # $1 belongs to the shell that runs the hook
build=(
  env DEBIAN_SUITE=trixie "$here/../hosts/debian.sh" "$target" http://deb.debian.org
  --variant=apt --architectures="$architecture" --skip=check/qemu
  --include="$(IFS=, && echo "${packages[*]}")"
  --dpkgopt='path-exclude=/usr/share/'{doc,man,locale}'/*'
  # All modules take an emulator minutes to pack and to unpack.
  --setup-hook='mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"'
  --setup-hook='printf "MODULES=list\nCOMPRESS=gzip\nRESUME=none\nFSTYPE=ext4\n" >"$1/etc/initramfs-tools/conf.d/lab"'
  --setup-hook='printf "%s\n" virtio_pci virtio_blk crc32c_generic ext4 >"$1/usr/share/initramfs-tools/modules.d/lab"'
)
[[ $architecture != "$(dpkg --print-architecture)" ]] || exec "${build[@]}"

# Packages of another architecture run their scripts under QEMU. binfmt_misc is the whole machine's,
# unless it is mounted in a user namespace (Linux 6.7), whose users only its parent can map.
rule=$(<"/usr/lib/binfmt.d/qemu-$([[ $architecture == arm64 ]] && echo aarch64 || echo x86_64).conf")
# shellcheck disable=SC2016 # for the shell in the namespace
unshare --user --mount --keep-caps bash -ec '
  until [[ $(id -u):$(id -g) == 0:0 ]]; do sleep 0.1; done
  exec unshare --pid --kill-child --mount-proc bash -ec "$@"' bash '
  mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
  printf %s "$0" >/proc/sys/fs/binfmt_misc/register
  exec "$@"' "$rule" "${build[@]}" &
while [[ $(readlink "/proc/$!/ns/user") == "$(readlink /proc/self/ns/user)" ]]; do sleep 0.1; done
for map in uid_map gid_map; do echo "0 0 65536" >"/proc/$!/$map"; done
wait "$!"
