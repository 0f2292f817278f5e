# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, room.sh and restic.sh
# Sourced: replaces the files of a volume so that a power cut at any moment loses nothing. While
# `.restoring` exists, the app does not start (gate.ts) and the volume is not saved. In it:
#   fetched   what is being downloaded; the volume's own files are untouched; see reuse.sh
#   ready     complete and on disk; from here on a restore is finished, never taken back
#   moving    the same, once the volume's own files are in `old`
#   cleared   the volume's own files are in a safety copy, and are deleted; any backup may take their place
#   deleted   with `cleared`: the deletion has ended, so what an app without a gate has written since is kept
#   found     the folder is empty or from an earlier cluster, and waits to be compared with the backups
# On a disk without a block for a folder, `.restoring` is an empty file at first, which means `cleared`.

stage=$config/.restoring

# What a restore that has failed had downloaded. The app may run beside it, and the next restore uses it.
unfinished=$config/.before-restore-unfinished

# Such paths cannot be in a list of lines, so their files are never shared with a download.
with_newline='*
*'

# Usage: lines_of FILE in|outside OTHER_FILE
lines_of() { awk -v where="$2" 'FILENAME == ARGV[1] {other[$0]; next} ($0 in other) == (where == "in")' "$3" "$1"; }

# Runs a command on the files whose names come as lines. Usage: on_files FOLDER COMMAND...
on_files() (cd "$1" && shift && tr '\n' '\0' | xargs -0r "$@")

# Runs find over what belongs to the app. IGNORED names what its pod writes before the gate.
own_files() {
  local name
  for name in lost+found .restoring ${IGNORED:-}; do set -- ! -name "$name" "$@"; done
  find "$config" -mindepth 1 -maxdepth 1 "$@"
}

has_files() { own_files ! -name "${unfinished##*/}" -print >"$work/files" || fail "the volume cannot be read"; [ -s "$work/files" ]; }

# Also what is read-only. Its files may be links to those of the volume, so their modes stay.
remove() { rm -rf "$1" 2>/dev/null || { open_folders "$1" && rm -rf "$1"; }; }

# Only root and the owner can do this, and a NAS may let nobody. Usage: copy_access FROM TO
copy_access() { { chown "$(stat -c %u:%g "$1")" "$2" || true; chmod "$(stat -c %a "$1")" "$2" || true; } 2>/dev/null; }

# A gate that may not enter the volume would miss `.restoring`. The volume later gets the backup's mode.
show_stage() { chmod a+x "$config" 2>/dev/null || true; }

open_folders() { find "$1" -type d ! -perm -700 -exec chmod u+rwx {} \;; }

remove_empty() { find "$1" -depth -mindepth 1 -type d -exec rmdir --ignore-fail-on-non-empty {} +; }

# Leaves of a download only the files that it does not share with the volume. Usage: keep_downloaded FOLDER
keep_downloaded() {
  open_folders "$1"
  [ ! -e "$1/linked" ] || remove "$1/linked"
  find "$1" ! -type d \( ! -type f -o -links +1 \) -exec rm -f {} +
  remove_empty "$1"
}

# Prints mode, owner, time and path of each folder that is not empty, the inner ones first. Usage: folders_in FOLDER
folders_in() (cd "$1" && find . -depth -mindepth 1 -type d ! -path "$with_newline" ! -empty -exec stat -c '%a %u:%g %Y %n' {} +)

# Deletes those of the replaced files that the volume still has, and the unchanged folders that had only
# such files. The other folders keep their modes and times. What cannot be deleted takes no room.
drop_unchanged() (
  cd "$stage/old" || exit
  [ -e ../folders ] || { folders_in . >../listing; sync ../listing; mv ../listing ../folders; }
  grep -v '^[0-7]\?7[0-7][0-7] ' ../folders | cut -d ' ' -f 4- | on_files . chmod u+rwx
  # shellcheck disable=SC2016 # the inner shell expands them
  find . -type f -links +1 -exec sh -c 'for f; do [ -L "$0/$f" ] || [ ! "$f" -ef "$0/$f" ] || printf "%s\0" "$f"; done' "$config" {} + | xargs -0r rm -f
  folders_in "$config" >"$work/folders"
  lines_of ../folders in "$work/folders" | cut -d ' ' -f 4- | on_files . rmdir
  find . -type d -exec stat -c '%a %u:%g %Y %n' {} + >"$work/folders"
  lines_of ../folders outside "$work/folders" | while IFS= read -r line; do
    rest=${line#* * }
    [ ! -d "${rest#* }" ] || { touch -d "@${rest%% *}" "${rest#* }"; chmod "${line%% *}" "${rest#* }"; }
  done
)

# Moves files to the folder $0. What has their name there already is renamed. Only root can move a folder
# that it may not write to; its mode is also noted, in case of a power cut. One of another user can still
# be renamed where it is. With `+`, find fails when the command does. Only a try tells what is allowed:
# BusyBox's `test -w` compares IDs, which a NAS may map to others.
# shellcheck disable=SC2016 # the inner shell expands them
move='put_aside() { mv "$1" "$(mktemp -u "${1%/*}/.before-restore-XXXXXX")"; }
for f; do
  to=$0/${f##*/}
  if [ -e "$to" ] || [ -L "$to" ]; then put_aside "$to" || exit; fi
done
mv "$@" "$0/" 2>/dev/null || for f; do
  [ -e "$f" ] || [ -L "$f" ] || continue
  to=$0/${f##*/} mode=$(stat -c %a "$f") || exit
  printf "%s\0" "$mode" "$to" >>"${0%/.restoring/old}/.restoring/modes"
  if [ ! -L "$f" ] && chmod u+w "$f" 2>/dev/null; then mv "$f" "$to" && chmod "$mode" "$to"; else put_aside "$f"; fi || exit
done'

commit() {
  mkdir -p "$stage/old"
  copy_access "$config" "$stage/old"
  chmod u+rwx "$stage/old"
  sync -f "$stage"
  if ! mv "$stage/fetched/config" "$stage/ready" 2>/dev/null; then
    chmod u+w "$stage/fetched/config"
    mv "$stage/fetched/config" "$stage/ready"
  fi
  settle
}

# Finishes a restore whose files are complete, and takes back one that has not touched the volume.
settle() {
  local name kept
  if [ -d "$stage/ready" ]; then
    show_stage
    rm -f "$stage/cleared" "$stage/found"
    remove "$stage/fetched"
    mkdir -p "$stage/old"
    # What earlier restores have kept aside stays where it is, unless a safety copy brings it too.
    # shellcheck disable=SC2016 # the inner shell expands them
    own_files \( ! -name '.before-restore-*' -o -exec sh -c '[ -e "$0/${1##*/}" ]' "$stage/ready" {} \; \) -print0 >"$work/replaced"
    xargs -0r sh -c "$move" "$stage/old" <"$work/replaced"
    mv "$stage/ready" "$stage/moving"
  fi
  if [ -d "$stage/moving" ]; then
    for name in lost+found ${IGNORED:-}; do remove "$stage/moving/$name"; done
    find "$stage/moving" -mindepth 1 -maxdepth 1 -exec sh -c "$move" "$config" {} +
    # The list also has the folders that could not be moved.
    # It comes through a pipe, because the children of xargs in some builds of BusyBox rewind a file as they end.
    # shellcheck disable=SC2002 # see above
    [ ! -e "$stage/modes" ] || cat "$stage/modes" | xargs -0rn 2 chmod 2>/dev/null || true
    # A new volume is open to all, which some apps refuse.
    copy_access "$stage/moving" "$config"
    drop_unchanged 2>/dev/null || true
    if [ -d "$stage/old" ] && ! rmdir "$stage/old" 2>/dev/null; then
      kept=$(mktemp -u "$config/.before-restore-$(stamp)-XXXXXX")
      mv "$stage/old" "$kept"
      note "what was there is in $(basename "$kept") in the volume, without the files that are unchanged: delete it when all is well"
    fi
    has_files || : >"$config/.bramble"
  fi
  if [ -d "$stage/fetched" ] && [ ! -d "$stage/moving" ] && ! is_cleared && has_files; then
    keep_downloaded "$stage/fetched"
    if ! rmdir "$stage/fetched" 2>/dev/null; then
      remove "$unfinished"
      mv "$stage/fetched" "$unfinished"
    fi
  fi
  if [ -e "$stage" ] && ! is_cleared && [ ! -e "$stage/found" ]; then
    remove "$stage"
    sync -f "$config"
  fi
}

is_cleared() { [ -f "$stage" ] || [ -e "$stage/cleared" ]; }

# The record has the ID of the safety copy, the generation that was to be restored, and the kilobytes that
# were free. Earlier releases wrote only the first, and a full disk may have taken nothing.
read_cleared() {
  safety_copy="" intended="" was_free=""
  [ ! -s "$stage/cleared" ] || read -r safety_copy intended was_free <"$stage/cleared" || true
}

# Usage: mark_cleared RECORD
mark_cleared() {
  if mkdir -p "$stage" 2>/dev/null; then
    say "$1" 2>/dev/null >"$stage/clearing" || touch "$stage/clearing"
    sync -f "$stage"
    mv "$stage/clearing" "$stage/cleared"
  else
    touch "$stage" || fail "the volume cannot be written: free some space on its disk"
  fi
  sync -f "$config"
}

# Deletes the app's files, or goes on with that. A folder of another user can only be renamed.
# Usage: clear_volume RECORD
clear_volume() {
  is_cleared || mark_cleared "$1"
  [ "$ACTION" = empty ] || show_stage
  own_files -print0 >"$work/deleted"
  # shellcheck disable=SC2016 # the inner shell expands them
  xargs -0r sh -c 'rm -rf "$@" || { find "$@" -type d ! -perm -700 -exec chmod u+rwx {} \; ; rm -rf "$@"; }' sh <"$work/deleted" 2>/dev/null ||
    own_files ! -name '.before-restore-*' -exec sh -c 'for f; do mv "$f" "$(mktemp -u "$0/.before-restore-XXXXXX")" || exit; done' "$config" {} +
  sync -f "$config"
  [ ! -f "$stage" ] || rm "$stage"
  [ -s "$stage/cleared" ] || mark_cleared "$1"
  [ ! -d "$stage" ] || touch "$stage/deleted"
}
