#!/usr/bin/env bash
# Keeps apps from the folders whose disk is not mounted. Pods reach a folder through a link of its own, which
# leads to `/` only while that disk is there. The kubelet tries again, so an app starts once the disk is back.
# Usage: folders.sh check|converge [--LINK FOLDER]...
#        folders.sh watch
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/upkeep.sh"
source "$(dirname "$0")/disks.sh"

# Each link leads to one in `open`, which a boot empties. It must dangle and not be missing: when a container
# restarts, containerd makes a path that is missing. Links stay, because an undone update needs the earlier ones.
readonly links=$state_dir/folders
readonly open=/run/bramble/folders

open_folders() {
  local file link disk expected mounted
  expected=$(expected_disks)
  mounted=$(mount_points)
  mkdir -p "$open"
  for file in "$links"/*.path; do
    [[ -e $file ]] || continue
    link=$open/$(basename "$file" .path)
    disk=$(disk_of "$(<"$file")" "$expected")
    if [[ -n $disk ]] && ! has_line "$mounted" "$disk"; then
      rm -f "$link"
    else
      # A run and the service may both be here.
      [[ -L $link ]] || ln -sT / "$link" 2>/dev/null || [[ -L $link ]] || fail "$link cannot be made: see that /run has room"
    fi
  done
}

watch() {
  while :; do
    open_folders
    # The limit is for an edit of the tables, and for a mount just before this line.
    findmnt --poll --first-only --timeout 10000 >/dev/null || sleep 10
  done
}

main() {
  [[ ${1:-} != watch ]] || watch
  set_mode "$1"
  local -A folder=()
  read_options folder "${@:2}"
  lock
  local link path disk
  for link in "${!folder[@]}"; do
    # A disk that has failed answers with errors.
    path=$(realpath --canonicalize-missing "${folder[$link]}") || path=${folder[$link]}
    note_disk "$path"
    if is_away "$disk"; then say "note: $(away_line "${folder[$link]}" "$disk")"; fi
    install_text "$links/$link.path" 0644 <<<"$path"
    install_link "$open/$link" "$links/$link"
  done
  keep_unit bramble-folders.service "[Unit]
Description=Keeps apps from the folders whose disk is not mounted

[Service]
ExecStart=$own_scripts/folders.sh watch
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target"
  [[ $mode == check ]] || open_folders
  finish
}

main "$@"
