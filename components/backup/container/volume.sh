# shellcheck shell=dash
# shellcheck disable=SC2154 # common.sh assigns the rest
# Sourced: replaces the files of a volume so that a power cut at any moment loses nothing. While
# `.restoring` exists, the app does not start (gate.ts) and the volume is not saved. In it:
#   fetched   what is being downloaded; the volume's own files are untouched
#   ready     complete and on disk; from here on a restore is finished, never taken back
#   moving    the same, once the volume's own files are in `old`
#   cleared   the ID of a safety copy: the volume's own files are deleted to make room
#   found     the folder is empty or from an earlier cluster, and waits to be compared with the backups

stage=$config/.restoring

# Runs find over what belongs to the app. IGNORED names what its pod writes before the gate.
own_files() {
  local name
  for name in lost+found .restoring ${IGNORED:-}; do set -- ! -name "$name" "$@"; done
  find "$config" -mindepth 1 -maxdepth 1 "$@"
}

has_files() { own_files -print >"$work/files" || fail "the volume cannot be read"; [ -s "$work/files" ]; }

# Also what is read-only.
remove() { rm -rf "$1" 2>/dev/null || { chmod -R u+rwX "$1" && rm -rf "$1"; }; }

# Moves files to the folder $0. Only root can move a folder that it may not write to. One of another
# user can still be renamed where it is. With `+`, find fails when the command does.
# shellcheck disable=SC2016 # the inner shell expands them
move_read_only='for f; do
  if [ -w "$f" ]; then continue; fi
  if chmod u+w "$f" 2>/dev/null; then mv "$f" "$0/" && chmod u-w "$0/${f##*/}"; else mv "$f" "$(mktemp -u "${f%/*}/.before-restore-XXXXXX")"; fi || exit
done'
# shellcheck disable=SC2016 # the inner shell expands them
move='mv "$@" "$0/"'

commit() {
  [ -w "$stage/fetched/config" ] || chmod u+w "$stage/fetched/config"
  sync -f "$stage"
  mv "$stage/fetched/config" "$stage/ready"
  settle
}

# Finishes a restore whose files are complete, and takes back any other.
settle() {
  local name kept
  if [ -d "$stage/ready" ]; then
    rm -f "$stage/cleared" "$stage/found"
    mkdir -p "$stage/old"
    own_files ! -name '.before-restore-*' -type d -exec sh -c "$move_read_only" "$stage/old" {} +
    own_files ! -name '.before-restore-*' -exec sh -c "$move" "$stage/old" {} +
    mv "$stage/ready" "$stage/moving"
  fi
  if [ -d "$stage/moving" ]; then
    for name in lost+found ${IGNORED:-}; do remove "$stage/moving/$name"; done
    find "$stage/moving" -mindepth 1 -maxdepth 1 -type d -exec sh -c "$move_read_only" "$config" {} +
    find "$stage/moving" -mindepth 1 -maxdepth 1 -exec sh -c "$move" "$config" {} +
    # A new volume is open to all, which some apps refuse. Only its owner and root can change that.
    { chown "$(stat -c %u:%g "$stage/moving")" "$config" && chmod "$(stat -c %a "$stage/moving")" "$config"; } 2>/dev/null || true
    if [ -d "$stage/old" ] && ! rmdir "$stage/old" 2>/dev/null; then
      kept=$(mktemp -u "$config/.before-restore-$(stamp)-XXXXXX")
      mv "$stage/old" "$kept"
      note "what was there is in $(basename "$kept") in the volume: delete it when all is well"
    fi
    has_files || : >"$config/.bramble"
  fi
  if [ -e "$stage/cleared" ] || [ -e "$stage/found" ]; then
    remove "$stage/fetched"
  elif [ -e "$stage" ]; then
    remove "$stage"
    sync -f "$config"
  fi
}

# Deletes the app's files. Usage: clear_volume SAFETY_COPY
clear_volume() {
  mkdir -p "$stage"
  say "$1" >"$stage/clearing"
  sync -f "$stage"
  mv "$stage/clearing" "$stage/cleared"
  own_files -exec sh -c 'rm -rf "$@" 2>/dev/null || { chmod -R u+rwX "$@" && rm -rf "$@"; }' sh {} +
}
