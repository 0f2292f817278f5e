#!/bin/sh
# shellcheck shell=dash
# The small steps of a volume's move. They run in BusyBox, in the folder that the pod has mounted.
# Usage: move.sh measure                           tells the size of the volume that moves
#        move.sh check KILOBYTES RESERVE OWNERS    fails unless this volume can take that one
#        move.sh delete PATTERN                    deletes the entries that match
#        move.sh rename FROM TO                    succeeds only if TO is what FROM was
#        move.sh aside FROM TO                     the same, but FROM may be missing; tells whether it was
#        move.sh list FOLDER PATTERN...            tells the folders in FOLDER that match
#        move.sh examine FOLDER                    tells what `Contents` in copies.ts describes
#        move.sh marks FOLDER MARK...              tells which of these marks the folder has
#        move.sh hold FOLDER                       has the restorer compare the folder with the backups
#        move.sh make FOLDER...                    makes the folders that are missing
#        move.sh own FILE ID STACK                 writes both to FILE unless it names a stack; tells what it names
set -eu
export LC_ALL=C

fail() { printf '%s\n' "$*" >&2 && exit 1; }

# `apps delete` runs this script over SSH, and reads the result from its output.
# Usage: report RESULT FIELDS
report() {
  local text="{\"result\":\"$1\",$2}"
  if [ "${RESULT_FILE:-}" = - ]; then printf '%s\n' "$text"; else printf '%s\n' "$text" >"${RESULT_FILE:-/dev/termination-log}"; fi
}

# Turns lines into a JSON array. No name of a claim and no mark needs more than these characters.
as_array() { awk '/^[A-Za-z0-9_.-]+$/ {all = all (all == "" ? "" : ",") "\"" $0 "\""} END {print "[" all "]"}'; }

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
  report "$result" "\"kilobytes\":$(kilobytes find_in_entries),\"hasOwners\":$owners,\"hasCaches\":$caches"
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
  local result=empty
  if has "$1"; then mv -T "./$1" "./$2" && result=unchanged || exit; fi
  sync -f .
  report "$result" '"notes":[]'
}

rename() {
  aside "$1" "$2"
  has "$2" || fail "the folder $1 is missing"
}

# The result is `empty` if FOLDER itself is missing, as on a NAS that has not mounted its disk.
list() {
  local folder="$1" pattern found all=""
  [ "$folder" = . ] || has "$folder" || { report empty '"names":[]' && return; }
  shift
  for pattern; do
    found=$(find "$folder/" -mindepth 1 -maxdepth 1 -type d -name "$pattern") || fail "the folder $folder cannot be read"
    all="$all$found
"
  done
  report unchanged "\"names\":$(printf '%s' "$all" | sed 's|.*/||' | as_array)"
}

# Prints both times of each file of the app, and `unread` if it has missed some. A restore ends by moving
# `.bramble` and changing the top folder, so that folder counts only if a backup has left a mark since.
times_of_files() {
  [ ! -f .bramble ] || [ "$(stat -c %y .bramble)" != "$(stat -c %z .bramble)" ] || stat -c '%Y %Z' .
  find_in_entries \( -path ./.bramble -o -path ./.restoring \) -prune -o -exec stat -c '%Y %Z' {} + 2>/dev/null || echo unread
}

# An app can date a file in the future, and a restore renews the time of its status. So a file was
# written at the earlier of its two times. Both sides of the comparison come from one clock.
examine() {
  local entries times mark="" marked=0 written=true
  has "$1" || { report empty '"isWritten":false,"isMissing":true' && return; }
  cd "$1" || fail "user $(id -u) cannot read $1"
  entries=$(find_in_entries -prune ! -name .restoring -print) || fail "user $(id -u) cannot read $1"
  [ -n "$entries" ] || { report empty '"isWritten":false' && return; }
  times=$(times_of_files | awk '$1 == "unread" {unread = 1; next} {time = $1 < $2 ? $1 : $2; if (time > last) last = time} END {print last + 0, unread + 0}')
  if has_marks; then mark=$(tail -n 1 .bramble | tr -cd '0-9a-f') marked=$(stat -c %Y .bramble); fi
  [ -z "$mark" ] || [ "${times#* }" = 1 ] || [ "${times% *}" -gt "$marked" ] || written=false
  report unchanged "\"isWritten\":$written,\"writtenAt\":${times% *},\"mark\":\"$mark\""
}

# While a restore replaces the files, the marks say nothing about them; see backup/container/volume.sh.
has_marks() {
  local state
  for state in ready moving cleared; do [ ! -e ".restoring/$state" ] || return 1; done
  [ -f .bramble ] && [ ! -L .bramble ] && [ ! -f .restoring ]
}

marks() {
  local mark all=""
  cd "$1" || fail "user $(id -u) cannot read $1"
  shift
  ! has_marks || all=$(cat .bramble)
  report unchanged "\"names\":$(for mark; do case $all in *"$mark"*) echo "$mark" ;; esac done | as_array)"
}

# As in found-volumes.sh. A restore that has begun holds the app back already.
hold() {
  [ ! -e "$1/.restoring" ] || [ -n "$(ls -A "$1/.restoring")" ] || rmdir "$1/.restoring"
  if [ ! -e "$1/.restoring" ] && [ ! -L "$1/.restoring" ]; then
    # The job that compares may run as another user.
    { mkdir -m 0777 "$1/.restoring" && : >"$1/.restoring/found"; } || fail "user $(id -u) cannot write to $1"
  fi
  sync -f "$1"
}

# As the provisioners make them: any user of a pod may write there.
make() {
  (umask 0 && mkdir -p "$@") || fail "user $(id -u) cannot write there: for NFS, export the folder with rw and no_root_squash"
  sync -f .
}

# The file gets its name last, so a power cut leaves no half of it.
own() {
  local names
  if ! has "$1"; then
    { printf '%s\n' "$2" "$3" >"$1.$2" && chmod 0644 "$1.$2" && sync -f . && mv -n "$1.$2" "$1"; } || has "$1" ||
      fail "user $(id -u) cannot write there: export the folder with rw and no_root_squash"
    rm -f "$1.$2"
    sync -f .
  fi
  names=$(cat "$1") || fail "user $(id -u) cannot read $1"
  report unchanged "\"names\":$(printf '%s\n' "$names" | as_array)"
}

"$@"
