# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, repository.sh and restic.sh
# Sourced: making one backup at each keeper.

# The names of the files that could not be read. The list is part of the backup.
missing=$backup/databases/.bramble-missing

# A restore makes `.restoring` first and `.before-restore-*` last, so this list changes if one overlaps a backup.
restores() { find "$config" -maxdepth 1 \( -name .restoring -o -name '.before-restore-*' \) | sort; }

# Prints the files that restic could not read, and fails if it has missed more than files of the volume.
# Nobody misses a file that has vanished meanwhile, or what the shell of another user has left.
unreadable_files() {
  jq -Rnr --arg root "$config/" '[inputs | fromjson? | select(.during == "archival")]
    | if length == 0 or any(.item | startswith($root) | not) then error else . end
    | map(select(.error.message | test("no such file or directory$|changed type|^incomplete metadata") | not).item
      | select(test("/\\.([a-z]+[_-]history|lesshst|viminfo|wget-hsts)$") | not) | ltrimstr($root) | gsub("[[:cntrl:]]"; "?"))
    | unique[]' "$work/errors" 2>/dev/null
}

# A SQLite database for whose copy there was no room is saved from the volume; see databases.py. It is
# whole only if this text is the same before and after.
uncopied_state() {
  local name
  [ -e "$backup/uncopied" ] || return 0
  # Most databases lack a journal.
  while IFS= read -r name; do
    stat -c '%n %i %s %z' "$config/$name" "$config/$name-wal" "$config/$name-journal" 2>/dev/null || true
  done <"$backup/uncopied"
}

# Saves those databases in a draft, and leaves them out of the backup unless they held still for it. A
# restore then takes them from an earlier backup. Usage: draft_uncopied PARENT OPTION...
draft_uncopied() {
  local first
  first=$(uncopied_state)
  # The times of files may advance in whole seconds.
  sleep 1
  snapshot "$TAG+draft" "$@" || return
  if [ "$(uncopied_state)" = "$first" ]; then still=$first && return; fi
  note "saved without $(some_of "$backup/uncopied"), which is in use and too large for a copy: free space on the system disk of its host"
  cat "$backup/uncopied" "$work/unreadable" >>"$missing" &&
    sed 's/[][*?\\]/\\&/g; s/\$/$$/g; s/[[:space:]]/[&]/g' "$backup/uncopied" |
    awk -v root="$config/" '{file = root $0; print file "\n" file "-wal\n" file "-shm\n" file "-journal"}' >>"$backup/excluded" &&
    rm "$backup/uncopied"
}

# Leaves the ID in `made`, and the files that it lacks in `unreadable`. Usage: snapshot TAG PARENT OPTION...
snapshot() {
  local tags="$1,format=$format,stack=$STACK" parent="$2" code=0
  shift 2
  [ ! -e "$missing" ] || tags=$tags,incomplete
  [ -z "${APP_VERSION:-}" ] || set -- "$@" "$backup/.bramble-version-$APP_VERSION"
  : >"$work/unreadable"
  announced "$TAG" "$generation" with_progress "$work/summary" \
    write --quiet --json backup --host "$CLUSTER" --group-by host,tags --time "$now" --tag "$tags" --parent "$parent" \
    "$@" "$config" "$backup/databases" "$label" 2>"$work/errors" || code=$?
  made=$(jq -Rr 'fromjson? | .snapshot_id // empty' "$work/summary")
  [ "$code" != 3 ] || ! unreadable_files >"$work/unreadable" || code=0
  if [ "$code" != 0 ] || [ -s "$work/unreadable" ]; then show_errors "$work/errors"; fi
  case $code in
    0)
      if [ "$(restores)" != "$before" ]; then
        problem "a restore began during the backup"
      elif [ -n "$still" ] && [ "$(uncopied_state)" != "$still" ]; then
        problem "$(some_of "$backup/uncopied") has changed, and is too large for a copy: free space on the system disk of its host"
      else
        return 0
      fi
      ;;
    11) problem "another job has locked it: try again when that has ended, or 30 minutes after it was killed" ;;
    *) problem "the backup failed" ;;
  esac
  [ -z "$made" ] || patiently --quiet forget "$made" >/dev/null || problem "the broken backup $made could not be removed"
  return 1
}

# Usage: save_to TAG OPTION...
save_to() {
  local tag="$1" made first still=""
  shift
  prepare || return
  # restic reads only the files that differ from the parent, and would look for one with the same tags.
  made=$(jq -r --arg tag "$tag" 'map(select(.repository == env.RESTIC_REPOSITORY
    and IN(.of; env.TAG, env.TAG + "+draft", $tag)))[0].id // ""' "$work/copies")
  [ ! -e "$backup/uncopied" ] || draft_uncopied "$made" "$@" || return
  snapshot "$tag" "$made" "$@" || return
  # A second snapshot, which reads nothing again, has the list. A draft is never restored.
  if [ -s "$work/unreadable" ] && [ ! -e "$missing" ] && [ "$tag" != "$TAG+draft" ]; then
    cp "$work/unreadable" "$missing"
    first=$made
    note "saved without what cannot be read: $(some_of "$missing"); give that to user $(id -u), or delete it"
    snapshot "$tag" "$first" "$@" || return
    # If another job has a lock, `survey` hides the first snapshot.
    run --quiet forget "$first" >/dev/null 2>&1 || true
  fi
  saved=$made
  case $ACTION in save | checkpoint | safety) say "$RESTIC_REPOSITORY" >>"$work/places" ;; esac
}

# The generation orders the backups, and tells that two snapshots are one backup. It is the time in
# seconds, as for backups that have none, but always above all earlier ones. It is in the name of a file,
# because restic groups by tags, and so is the app's version. Usage: save_as TAG OPTION...
save_as() {
  saved="" now=$(date '+%F %T')
  saved_at="${now% *}T${now#* }Z"
  generation=$(jq --argjson now "$(date -d "$now" +%s)" '[$now, .[].generation + 1] | max' "$work/copies") || return
  label=$backup/.bramble-$generation-$([ ! -e "$backup/mark" ] || cat "$backup/mark")
  mkdir -p "$backup/databases"
  : >"$label"
  [ -z "${APP_VERSION:-}" ] || : >"$backup/.bramble-version-$APP_VERSION"
  each save_to "$@"
}

write_patterns() {
  printf '%s\n' .restoring '.before-restore-*' lost+found "${EXCLUDED:-}" | awk -v root="$config/" 'NF {print root $0}' >"$work/patterns"
}

# Adds to the damaged databases those of `partial` that have been whole; see databases.py. The others
# are files that only begin like a database, such as the first block of an upload.
find_cut_databases() (
  [ -s "$backup/partial" ] && choose "$TAG" "$(jq -r 'map(select(.tag == env.TAG))[0].id' "$work/copies")" || exit 0
  next_copy <"$work/chosen"
  {
    run --no-lock --json ls --recursive "$id" "$root/databases" | jq -r --arg root "$root/databases/" '.path // empty | ltrimstr($root)'
    run --no-lock dump "$id" "$root/databases/.bramble-cut" 2>/dev/null
  } | grep -xFf "$backup/partial" >"$work/cut" || exit 0
  tee -a "$backup/databases/.bramble-damaged" <"$work/cut" >"$backup/databases/.bramble-cut"
)
