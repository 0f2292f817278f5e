#!/usr/bin/env bash
# Exports one directory of this host by NFS to the hosts of the cluster. Data in it is never touched.
# Usage: nfs-export.sh check|converge --path PATH --clients 'ADDRESS ADDRESS'
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/disks.sh"

readonly exports_file=/etc/exports.d/bramble.exports
readonly settings_file=/etc/nfs.conf.d/bramble.conf
# It leads to the mount point of the folder's disk, whose own name may not fit into an option.
readonly disk_link=$state_dir/nfs-disk

# Debian's nfs.conf replaces the groups that a client sends with those of the host's own accounts.
# A pod would then lose its fsGroup, and with it the right to write to its volume.
settings_text() { printf '%s\n' '[mountd]' 'manage-gids=n'; }

restart_mountd() {
  systemctl restart nfs-mountd.service ||
    fail "nfs-mountd does not start: see 'sudo journalctl -u nfs-mountd'"
  # For 30 seconds the kernel still asks mountd for groups. A client whose request gets no answer then
  # hangs until the kernel's cache is flushed, which also drops the groups that it remembers.
  [[ ! -e /proc/net/rpc/auth.unix.gid ]] || sleep 32
  exportfs -f
}

# exports(5) takes what would end a path in octal. Usage: exports_text PATH CLIENTS MORE_OPTIONS
exports_text() {
  local path client clients=""
  path=$(sed 's/\\/\\134/g; s/ /\\040/g; s/\t/\\011/g; s/"/\\042/g; s/#/\\043/g' <<<"$1")
  for client in $2; do clients="$clients $client(rw,sync,no_subtree_check,no_root_squash$3)"; done
  printf '%s%s\n' "$path" "$clients"
}

# Whether the table that the server reads has the folder for each client. Usage: is_exported PATH CLIENTS
is_exported() {
  local table client
  table=$(sed 's/\\/\\0/g' /var/lib/nfs/etab 2>/dev/null) || return 1
  printf -v table '\n%b' "$table"
  for client in $2; do [[ $table == *$'\n'"$(readlink -f "$1")"$'\t'"$client("* ]] || return 1; done
}

export_all() {
  # It also fails for the exports of others, such as a disk that is unplugged.
  exportfs -ra || say "note: exportfs refuses an export of this host"
  is_exported "$@" || fail "$1 is not exported: see why with 'sudo exportfs -rav' on the host"
}

main() {
  set_mode "$1"
  local -A option=()
  read_options option "${@:2}"
  lock
  local path=${option[path]} before real disk guard=""
  real=$(realpath --canonicalize-missing "$path")
  note_disk "$real"
  if is_away "$disk"; then fail "storage.nfs.path: $(away_line "$path" "$disk")"; fi
  # With `mountpoint`, clients wait while the disk is away. mountd may overlook a mount within one file system.
  if [[ -n $disk && $(stat -c %d "$disk/.") != $(stat -c %d "$disk/..") ]]; then
    install_link "$disk" "$disk_link"
    guard=",mountpoint=$disk_link/."
  fi
  if [[ ! -d $path ]]; then
    if change "create $path"; then (umask 022 && mkdir -p "$path"); fi
  elif [[ $(disk_kind "$path") == sd ]]; then
    say "note: $path lies on an SD card; mount an SSD there for media"
  fi
  if ! runs_always nfs-server.service && change "start nfs-server"; then
    systemctl enable --now --quiet nfs-server.service ||
      fail "nfs-server does not start: see 'sudo journalctl -u nfs-server'"
  fi
  before=$changes
  settings_text | install_text "$settings_file" 0644
  take_effect "$before" nfs-mountd restart_mountd
  before=$changes
  exports_text "$path" "${option[clients]}" "$guard" | install_text "$exports_file" 0644
  [[ $changes -gt $before ]] || is_exported "$path" "${option[clients]}" ||
    change "export $path" "NFS export $path" missing exported || true
  take_effect "$before" nfs-server export_all "$path" "${option[clients]}"
  finish
}

main "$@"
