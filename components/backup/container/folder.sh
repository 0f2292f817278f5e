#!/bin/sh
# shellcheck shell=dash
# Puts the files in place that `apps migrate` has sent to a volume, while its apps are stopped. It only
# renames, and continues after a power cut. See operations/apps/migrate/folder/receive.py for the names.
# Usage: folder.sh VOLUME
set -eu
volume=$1
incoming=$volume/.before-restore-incoming

# The names of one list are in the same folder. Those that are gone have been moved already.
# shellcheck disable=SC2016 # the inner shell expands them
move_names='for name; do
  shift
  if [ -e "$name" ] || [ -L "$name" ]; then set -- "$@" "$name"; fi
done
[ $# = 0 ] || mv -f "$@" "$0/${1%/*}/"'

# Usage: move LISTS FROM TO
move() {
  local list
  [ -d "$1" ] || return 0
  cd "$2"
  for list in "$1"/*; do [ ! -e "$list" ] || xargs -0 sh -ec "$move_names" "$3" <"$list"; done
  sync -f "$volume"
  mv "$1" "$1.done"
  sync -f "$volume"
}

if [ -d "$incoming/ready" ]; then mv "$incoming/ready" "$incoming/moving"; fi
# With the exit code of a signal, the apps stay stopped; see `wasCutOff` in restorer/jobs.ts.
trap '[ $? = 0 ] || exit 143' EXIT
if [ -d "$incoming/moving" ]; then
  # No backup saves the volume meanwhile.
  mkdir -p "$volume/.restoring/folder"
  move "$incoming/moving/out" "$volume" "$incoming/old"
  move "$incoming/moving/in" "$incoming/files" "$volume"
  if [ -d "$incoming/old" ] && ! rmdir "$incoming/old" 2>/dev/null; then
    kept=$(mktemp -u "$volume/.before-restore-$(date -u +%Y%m%dT%H%M%SZ)-XXXXXX")
    mv "$incoming/old" "$kept"
    echo "what was replaced is in ${kept##*/} in the volume: delete it when all is well"
  fi
  rmdir "$volume/.restoring/folder"
  rmdir --ignore-fail-on-non-empty "$volume/.restoring"
  mv "$incoming/moving" "$incoming/moved"
  sync -f "$volume"
fi
[ ! -d "$incoming/moved" ] || rm -rf "$incoming"
