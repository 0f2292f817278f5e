# shellcheck shell=bash
# Sourced: k3s's data and the volumes on another disk. A folder of that disk is mounted on k3s's own
# folder, so every path is the same on all hosts, and volumes can move between them. Needs lib.sh; to
# move the data of a k3s that is installed also stopping.sh.
# shellcheck disable=SC2154

readonly k3s_data=/var/lib/rancher/k3s
readonly data_mount=var-lib-rancher-k3s.mount
readonly data_mount_file=/etc/systemd/system/$data_mount
# Names the folder that the data leaves, until that folder is cleared.
readonly old_folder_note=$state_dir/k3s/old-data-folder

# The mount point of the disk that has the data; empty for the system's own.
data_disk() { [[ ! -e $data_mount_file ]] || sed -n 's/^AssertPathIsMountPoint=//p' "$data_mount_file"; }

# Usage: data_folder DISK
data_folder() { if [[ -n $1 ]]; then say "$1/bramble-k3s"; else say "$k3s_data"; fi; }

# Without the assertions, systemd would make an empty folder and mount that. With `nofail`, the host
# boots and answers SSH while the disk is away.
data_mount_text() {
  cat <<UNIT
[Unit]
Description=The data of k3s, on $1
RequiresMountsFor=$1
AssertPathIsMountPoint=$1
AssertPathIsDirectory=$(data_folder "$1")

[Mount]
What=$(data_folder "$1")
Where=$k3s_data
Type=none
Options=bind,nofail
UNIT
}

# Ends the script while the disk is away: the empty folder below it would pass for a new host.
require_data_disk() {
  [[ -e $data_mount_file ]] || return 0
  mountpoint --quiet "$k3s_data" || systemctl start "$data_mount" 2>/dev/null ||
    fail "k3s's data is in $(data_folder "$(data_disk)"), which is not there; no changes made: mount that disk. If it is lost, see docs/runbooks/rebuild.md"
}

has_k3s_unit() { [[ -e /etc/systemd/system/k3s.service || -e /etc/systemd/system/k3s-agent.service ]]; }

# Refuses a move that cannot end well, before anything stops. Usage: may_move_data DISK
may_move_data() {
  local from needed free other
  [[ $(data_disk) != "$1" ]] || return 0
  [[ -z $1 ]] || mountpoint --quiet "$1" || fail "dataDisk: nothing is mounted at $1: mount the disk there"
  from=$(data_folder "$(data_disk)")
  [[ -e $from ]] || return 0
  other=$(findmnt --raw --noheadings --output TARGET | grep -E "^$k3s_data(/|\$)" | grep -v "^$k3s_data/agent/containerd/.") || other=""
  [[ ! -L $k3s_data ]] || other=$k3s_data
  [[ -z $other || (-e $data_mount_file && $other == "$k3s_data") ]] ||
    fail "dataDisk: ${other%%$'\n'*} is a mount or a link of your own: remove dataDisk, or move its files back first"
  # Files come and go while k3s runs.
  needed=$(du --summarize --block-size=1M "$from" 2>/dev/null | cut -f 1) || true
  free=$(free_megabytes "${1:-$(dirname "$k3s_data")}")
  [[ $free -gt $((needed + needed / 10)) ]] ||
    fail "dataDisk: k3s's data and the volumes take $needed MB, and ${1:-the system disk} has $free MB free; no changes made: free some, or set it as it was"
}

set_aside() { [[ ! -e $1 ]] || mv --verbose -T "$1" "$1.unused-$(date -u +%Y%m%dT%H%M%SZ)"; }

# Copies the data into a folder. What an earlier installation has left there must not start again; its
# volumes stay, so a host whose SD card was replaced has them back. Usage: copy_data FROM TO
copy_data() {
  local from=$1 to=$2 path
  rm -rf --one-file-system "$to.incoming"
  install -d -m 0755 "$from" "$to"
  if ! { cp --archive "$from" "$to.incoming" && sync -f "$to.incoming"; }; then
    rm -rf --one-file-system "$to.incoming"
    fail "$from cannot be copied to $to, and stays where it is: see that the disk has room and works"
  fi
  set_aside "$to/server"
  rm -rf --one-file-system "$to/agent" "$to/data"
  if [[ -d $to/storage && -d $to.incoming/storage ]]; then
    for path in "$to.incoming"/storage/*; do
      [[ -e $path ]] || continue
      set_aside "$to/storage/${path##*/}"
      mv -T "$path" "$to/storage/${path##*/}"
    done
    rm -r "$to.incoming/storage"
  fi
  for path in "$to.incoming"/*; do
    [[ -e $path ]] || continue
    set_aside "$to/${path##*/}"
    mv -T "$path" "$to/${path##*/}"
  done
  rm -r "$to.incoming"
  sync -f "$to"
}

forget_data_mount() {
  rm -f "$data_mount_file" /etc/systemd/system/k3s{,-agent}.service.d/bramble-disk.conf
  # They may hold other drop-ins.
  rmdir /etc/systemd/system/k3s{,-agent}.service.d 2>/dev/null || true
}

# The drop-ins come first: alone they do no harm, but without them k3s would start before the mount.
write_data_mount() {
  local unit
  for unit in k3s k3s-agent; do
    printf '[Unit]\nRequiresMountsFor=%s\n' "$k3s_data" |
      install_text "/etc/systemd/system/$unit.service.d/bramble-disk.conf" 0644
  done
  data_mount_text "$1" | install_text "$data_mount_file" 0644
}

unmount_data() {
  [[ -e $data_mount_file ]] || return 0
  systemctl stop "$data_mount" || fail "$k3s_data cannot be unmounted: end what uses it, and run again"
}

# Usage: release_data UNIT
release_data() {
  if [[ -n $1 ]]; then
    systemctl stop "$1"
    end_containers 60
    unmount_pods
  fi
  unmount_data
}

# Below the mount nobody would find the old copy, and after a teardown its etcd would start again.
# Usage: clear_old_folder OLD NEW
clear_old_folder() {
  local aside
  [[ ! $1 -ef $2 ]] || fail "$2 is still mounted on $1: unmount it, and run again"
  rm -rf --one-file-system "$1/server" "$1/agent" "$1/data"
  if [[ -n $(ls -A "$1/storage" 2>/dev/null) ]]; then
    # Beside the folder, where no mount hides it.
    aside=$1.unused-$(date -u +%Y%m%dT%H%M%SZ)
    mv -T "$1/storage" "$aside"
    say "note: the volumes as they were before the move are in $aside; delete it when all is well"
  fi
  [[ ! -e $1 ]] || sync -f "$1"
  rm "$old_folder_note"
}

# Brings the data to a disk, or to the system's own. Writing the mount unit is the one step that switches
# over, so after a power cut k3s starts with all its data, in the old place or in the new one.
# Usage: place_data DISK [UNIT]       UNIT is the k3s that runs here; it is left stopped
place_data() {
  local disk=$1 unit=${2:-} from to
  from=$(data_folder "$(data_disk)")
  to=$(data_folder "$disk")
  if [[ $from == "$to" ]]; then
    [[ -z $disk ]] || write_data_mount "$disk"
    [[ ! -s $old_folder_note ]] || from=$(<"$old_folder_note")
    if [[ $from == "$to" ]]; then
      # A move may have been taken back before it switched over.
      [[ $mode == check ]] || rm -f "$old_folder_note"
      return 0
    fi
    change "finish the move of k3s's data from $from" "the old data in $from" present removed || return 0
    release_data "$unit"
  else
    change "move k3s's data from $from to $to" "k3s's data" "$from" "$to" || return 0
    may_move_data "$disk"
    release_data "$unit"
    # shellcheck disable=SC2064 # the variable is gone when the script ends
    [[ -z $unit ]] || trap "systemctl start --no-block $unit" EXIT
    copy_data "$from" "$to"
    install_text "$old_folder_note" 0600 <<<"$from" >/dev/null
    trap - EXIT
    if [[ -n $disk ]]; then write_data_mount "$disk"; else forget_data_mount; fi
  fi
  sync -f /etc/systemd/system
  clear_old_folder "$from" "$to"
  systemctl daemon-reload
  require_data_disk
}
