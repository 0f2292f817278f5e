#!/usr/bin/env bash
# Makes a card as Raspberry Pi OS is flashed: a FAT boot partition, and a root without a user or host
# keys, whose sshd is off. The kernel and its initramfs lie beside it.
# Usage: image.sh TARGET ROOT      ROOT: the folder made by root.sh
set -euo pipefail

target=${1:?target folder}
root=$target/root
cp -a "${2:?root}" "$root"
umask 022

put() { install -D -m 644 /dev/stdin "$root/$1"; }

rm -f "$root"/etc/{ssh/ssh_host_*,resolv.conf}
echo uninitialized | put etc/machine-id
echo raspberrypi | put etc/hostname
# The gateway passes port 80 on to the mirror.
printf '127.0.0.1 localhost\n127.0.1.1 raspberrypi\n10.77.0.1 deb.debian.org\n' | put etc/hosts
printf '[Time]\nNTP=10.77.0.1\nFallbackNTP=\n' | put etc/systemd/timesyncd.conf.d/lab.conf
printf 'network:\n  version: 2\n  renderer: NetworkManager\n' | put usr/lib/netplan/00-network-manager-all.yaml
chmod 600 "$root/usr/lib/netplan/00-network-manager-all.yaml"
# An emulator's network comes up so late that timesyncd has begun to wait minutes between its tries.
# shellcheck disable=SC2016 # $2 belongs to that script
printf '#!/bin/sh\n[ "$2" != up ] || systemctl try-restart --no-block systemd-timesyncd\n' |
  put etc/NetworkManager/dispatcher.d/lab
chmod 755 "$root/etc/NetworkManager/dispatcher.d/lab"
mkdir "$root/boot/firmware"
put etc/fstab <<'FSTAB'
PARTUUID=4e2b1c9f-01 /boot/firmware vfat defaults 0 2
PARTUUID=4e2b1c9f-02 / ext4 defaults,noatime 0 1
FSTAB
# With NoCloud alone, cloud-init asks no metadata service.
put etc/cloud/cloud.cfg.d/99_raspberry-pi.cfg <<'CONFIG'
datasource_list: [NoCloud, None]
datasource:
  NoCloud:
    seedfrom: file:///boot/firmware
ssh_deletekeys: false
ssh_genkeytypes: []
CONFIG
printf '[Unit]\nRequiresMountsFor=/boot/firmware\n' | put etc/systemd/system/cloud-init-main.service.d/card.conf
# A first boot turns on every unit that no preset names.
echo 'ignore *' | put etc/systemd/system-preset/00-lab.preset
# `systemctl disable` would run a program of that root, whose architecture may be another.
rm "$root"/etc/systemd/system/{multi-user.target.wants/ssh,sshd}.service
# The first would ask questions, the others take an emulator's time at any moment.
systemctl --quiet --root "$root" mask systemd-firstboot.service apt-daily{,-upgrade}.timer

cp "$root"/boot/vmlinuz-* "$target/kernel"
cp "$root"/boot/initrd.img-* "$target/initrd"
card=$target/card.img
truncate -s 6G "$card"
sfdisk --quiet "$card" <<'TABLE'
label: dos
label-id: 0x4e2b1c9f
start=1MiB, size=64MiB, type=c
start=65MiB, type=83
TABLE
mkfs.vfat -F 32 -s 1 -n BOOTFS --offset 2048 "$card" 65536 >/dev/null
mke2fs -q -F -t ext4 -d "$root" -E "offset=$((65 << 20)),lazy_itable_init=0,nodiscard" "$card" "$((6144 - 65))M"
rm -rf --one-file-system "$root"

on_card() { mcopy -i "$card@@1M" - "::$1"; }
echo 'console=serial0,115200 root=PARTUUID=4e2b1c9f-02 rootfstype=ext4 fsck.repair=yes rootwait net.ifnames=0' | on_card cmdline.txt
printf '[all]\narm_64bit=1\n' | on_card config.txt
echo 'Raspberry Pi reference 2025-12-04' | on_card issue.txt
printf 'dsmode: local\ninstance_id: rpios-image\n' | on_card meta-data
