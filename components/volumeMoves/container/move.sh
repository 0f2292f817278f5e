#!/bin/sh
# shellcheck shell=dash
# The small steps of a volume's move. They run in BusyBox, in the folder that the pod has mounted.
# Usage: move.sh measure                           tells the size of the volume that moves
#        move.sh check KILOBYTES RESERVE OWNERS    fails unless this volume can take that one
#        move.sh delete PATTERN                    deletes the entries that match
#        move.sh rename FROM TO                    succeeds only if TO is what FROM was
#        move.sh aside FROM TO                     the same, but FROM may be missing
set -eu
export LC_ALL=C

fail() { printf '%s\n' "$*" >&2 && exit 1; }

# Runs find over the files of the volume that a backup has.
find_in_entries() { find . -mindepth 1 \( -path ./lost+found -o -path './.before-restore-*' \) -prune -o "$@"; }

# BusyBox's du takes quadratic time for hard links. The app runs, so files vanish meanwhile; the
# restore looks for room again, with the exact size. Usage: kilobytes FIND...
kilobytes() { "$@" -exec stat -c '%i %b' {} + 2>/dev/null | sort -u | awk '{sum += $2} END {printf "%.0f\n", sum / 2}'; }

# Only a try tells whether a file can be read, because a NAS may map users. As for a backup, the
# shell history of another user does not count.
first_unreadable() {
  # shellcheck disable=SC2016 # the inner shell expands it
  find_in_entries -type f ! -name '.*[_-]history' -exec sh -c 'for f; do true <"$f"; done' sh {} + 2>&1 |
    sed -n 's|^[^/]*/\(.*\): Permission denied$|\1|p' | head -n 1
}

measure() {
  local entries denied result=unchanged owners=false caches=false
  entries=$(find_in_entries -prune -print) || fail "the volume cannot be read"
  [ -n "$entries" ] || result=empty
  denied=$(first_unreadable)
  [ -z "$denied" ] || fail "user $(id -u) cannot read $denied: give it to that user, or delete it"
  [ -z "$(find_in_entries ! -user 0 -print 2>/dev/null | head -n 1)" ] || owners=true
  [ -z "$(find_in_entries -name CACHEDIR.TAG -print 2>/dev/null | head -n 1)" ] || caches=true
  printf '{"result":"%s","kilobytes":%s,"hasOwners":%s,"hasCaches":%s}\n' "$result" "$(kilobytes find_in_entries)" "$owners" "$caches" >"${RESULT_FILE:-/dev/termination-log}"
}

# RESERVE is the percentage of the disk that stays free. What an earlier try has copied counts as room.
check() {
  local free probe=.before-restore-probe
  free=$(df -Pk . | awk -v reserve="$2" -v copied="$(kilobytes find .)" \
    'END {free = $(NF - 2) + copied - ($(NF - 3) + $(NF - 2)) * reserve / 100; printf "%.0f\n", (free > 0 ? free : 0)}')
  [ "$1" -le "$free" ] || fail "it needs $((($1 + 1023) / 1024)) MiB, and there is room for $((free / 1024)) MiB: free space there, or choose another place"
  rm -f "$probe"
  touch "$probe" || fail "user $(id -u) cannot write there: for NFS, export the folder with rw and no_root_squash"
  if [ "$3" = true ] && [ "$(id -u)" = 0 ] && ! { chown 1:1 "$probe" && [ "$(stat -c %u "$probe")" = 1 ]; }; then
    rm "$probe"
    fail "its files would lose their owners there: export the folder with no_root_squash, or give the app a numeric user"
  fi
  rm "$probe"
}

# Files may be links to those that stay, so only folders get another mode.
delete() {
  local entry
  ls >/dev/null || fail "the folder that holds $1 cannot be read"
  for entry in ./* ./.[!.]* ./..?*; do
    # shellcheck disable=SC2254 # it is a pattern
    case ${entry#./} in
      lost+found) ;;
      $1) rm -rf "$entry" 2>/dev/null || { find "$entry" -type d ! -perm -700 -exec chmod u+rwx {} \; && rm -rf "$entry"; } || exit ;;
    esac
  done
  sync -f .
}

# Unlike `test -e`, this fails the script if the folder cannot be read.
has() {
  local found
  found=$(find . -mindepth 1 -maxdepth 1 -name "$1") || fail "the folder that holds $1 cannot be read"
  [ -n "$found" ]
}

aside() {
  ! has "$1" || mv -T "./$1" "./$2"
  sync -f .
}

rename() {
  aside "$1" "$2"
  has "$2" || fail "the folder $1 is missing"
}

"$@"
