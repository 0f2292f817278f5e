#!/usr/bin/env bash
# The folders of volumes on a host, for `bramble apps delete`.
# Usage: left-folders.sh list            prints their names, each with the databases that MariaDB has in it
#        left-folders.sh measure NAME    prints its kilobytes
#        left-folders.sh examine NAME    prints what `examine` in volumeMoves/container/move.sh finds
#        left-folders.sh marks NAME MARK does the same for `marks`
#        left-folders.sh delete NAME
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/volumes.sh
source "$(dirname "$0")/volumes.sh"
# shellcheck source=components/host/scripts/data-disk.sh
source "$(dirname "$0")/data-disk.sh"

list() {
  local folder
  for folder in "$storage_dir"/pvc-*_*_*; do
    [[ -d $folder ]] || continue
    printf '%s' "${folder##*/}"
    [[ $folder != *_mariadb_mariadb || ! -d $folder/data ]] || find "$folder/data" -mindepth 1 -maxdepth 1 -type d -printf '/%f'
    printf '\n'
  done
}

measure() { du -skx "$storage_dir/$1" | cut -f 1; }

ask() {
  local script
  script=$(realpath "$(dirname "$0")/move.sh")
  cd "$storage_dir" && RESULT_FILE=- sh "$script" "$@"
}

examine() { ask examine "$@"; }

marks() { ask marks "$@"; }

delete() {
  local folder=$storage_dir/$1 errors
  [[ -e $folder ]] || return 0
  # After a power cut, no later cluster may take half a folder for the app's data.
  if [[ $1 != *.unused-* ]]; then
    folder=${folder%.incoming}.unused-$(date -u +%Y%m%dT%H%M%SZ)-$$
    mv -T "$storage_dir/$1" "$folder"
    sync "$storage_dir"
  fi
  errors=$(rm -rf --one-file-system "$folder" 2>&1) || fail "${errors%%$'\n'*}"
  sync -f "$storage_dir"
}

require_data_disk
case $1 in
  list) list ;;
  measure | examine | marks | delete)
    [[ $2 == pvc-*_*_* && $2 != */* ]] || fail "$2 is not the folder of a volume"
    "$@"
    ;;
  *) fail "unknown verb '$1': use list, measure, examine, marks or delete" ;;
esac
