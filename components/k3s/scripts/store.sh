# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh assigns the rest
# Sourced: where a keeper's store is. With a data disk, a folder of that disk is mounted on the store's
# path. The folder below the mount belongs to root, so without the disk SFTP answers "permission denied".
# A link would answer "no such file", which restic takes for a host without backups. Needs lib.sh.

readonly account=bramble-copies
readonly home=/var/lib/$account
readonly store=$home/store
readonly store_mount='var-lib-bramble\x2dcopies-store.mount'
readonly store_mount_file=/etc/systemd/system/$store_mount

# The mount point of the disk that has the store; empty for the system's own.
store_disk() { [[ ! -e $store_mount_file ]] || sed -n 's/^AssertPathIsMountPoint=//p' "$store_mount_file"; }

# Usage: store_folder DISK
store_folder() { if [[ -n $1 ]]; then say "$1/$account"; else say "$store"; fi; }

# A folder that cannot be read is not empty. Usage: is_empty FOLDER
is_empty() {
  local names
  names=$(ls -A "$1") && [[ -z $names ]]
}

is_mounted() { [[ -z $1 ]] || mountpoint --quiet "$1"; }

# Usage: has_store DISK
has_store() { is_mounted "$1" && [[ -d $(store_folder "$1") ]]; }

is_placed_by_user() {
  [[ ! -e $store_mount_file ]] && { [[ -L $home || -L $store ]] || is_mounted "$home" || is_mounted "$store"; }
}

# The unit is like that in data-disk.sh. The disk wants it too, so a disk that is mounted late brings it along.
store_mount_text() {
  cat <<UNIT
[Unit]
Description=The backups that this host keeps, on $1
RequiresMountsFor=$1
After=zfs-mount.service
AssertPathIsMountPoint=$1
AssertPathIsDirectory=$(store_folder "$1")

[Mount]
What=$(store_folder "$1")
Where=$store
Type=none
Options=bind,nofail

[Install]
WantedBy=multi-user.target $(systemd-escape --path --suffix mount "$1")
UNIT
}

# A shell whose working directory is in the store must not stop a move.
unmount_store() { while is_mounted "$store"; do umount --lazy "$store"; done; }

# Mounts the store of a disk, now and at every boot. Usage: mount_store DISK
mount_store() {
  local before=$changes folder
  folder=$(store_folder "$1")
  store_mount_text "$1" | install_text "$store_mount_file" 0644
  if [[ $changes -ne $before || ! $store -ef $folder ]] && change "mount $folder on $store"; then
    unmount_store
    install -d -m 0700 -o root "$store"
    systemctl enable --quiet "$store_mount"
    systemctl daemon-reload
    is_mounted "$store" || mount --bind "$folder" "$store"
  fi
}

# Ends the script while the disk with the store is away: a new store would pass for a host without backups.
require_store() {
  local disk
  disk=$(store_disk)
  [[ -z $disk ]] || has_store "$disk" ||
    fail "this host's backups are in $(store_folder "$disk"), which is not there: mount that disk. If it is lost, run 'sudo rm /etc/systemd/system/var-lib-bramble*store.mount' on the host, reboot it, and run pulumi up again"
}

# The files may have the user ID of an account from before a destroy, or from before a new SD card.
# Usage: own_folder FOLDER
own_folder() {
  if [[ $(stat --dereference --format %U "$1" 2>/dev/null) != "$account" ]] && change "give $1 to $account"; then
    install -d -m 0700 "$1"
    chown -R "$account" "$1/"
    sync -f "$1"
  fi
}

as_account() { setpriv --reuid "$account" --regid "$(id -g "$account")" --clear-groups "$@"; }

# Prints the kilobytes that a disk has and has free, as the backup jobs count them. Usage: room_of PATH
room_of() { df -k --output=used,avail "$1" | awk 'NR == 2 {printf "%.0f %s\n", $1 + $2, $2}'; }

# keeperRoom.ts describes the result. A host without the account prints nothing.
store_status() {
  local size=0 free=0 is_readable
  id "$account" &>/dev/null || return 0
  is_readable=$(yes_if as_account ls "$store/.")
  [[ $is_readable == false ]] || read -r size free <<<"$(room_of "$store")"
  object disk "$(json_text "$(store_disk)")" isReadable "$is_readable" isPlacedByUser "$(yes_if is_placed_by_user)" \
    hasAppBackups "$(yes_if test -d "$store/app-configs")" sizeKb "$size" freeKb "$free"
}
