# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, volume.sh, fetch.sh and reuse.sh
# Sourced: how much room a restore may use, and how it makes more. All sizes are in kilobytes.

# What was free on the volume's disk when the restore began.
first_free=""

free_in() { stat -f -c '%a %S' "$1" | awk '{printf "%.0f\n", $1 * $2 / 1024}'; }

# What must stay free on the disk of a folder: 5 % or 1 GiB, and more on the kubelet's. People restore
# when a disk is fuller than that, so a restore may always use what it frees, and a little of the rest.
reserve_in() {
  local reserve little
  if [ "$(stat -c %d "$1")" = "$(stat -c %d "$work")" ]; then
    reserve=$(($(free_in "$1") - $(scratch_room "$1")))
  else
    reserve=$(df -Pk "$1" | awk 'END {part = ($(NF-3) + $(NF-2)) / 20; printf "%.0f\n", part < 1048576 ? part : 1048576}')
  fi
  if [ -n "$first_free" ]; then
    little=$((first_free / 4 < 65536 ? first_free / 4 : 65536))
    reserve=$((reserve < first_free - little ? reserve : first_free - little))
  fi
  say "$reserve"
}

room_in() { say $(($(free_in "$1") - $(reserve_in "$1"))); }

# As `du -sk`, which in BusyBox takes quadratic time for hard links.
kilobytes_in() { find "$1" -exec stat -c '%i %b' {} + 2>/dev/null | sort -u | awk '{sum += $2} END {printf "%.0f\n", sum / 2}'; }

# What deleting the app's files would free. A file that has a name elsewhere, as in the download, stays.
freeable() {
  # shellcheck disable=SC2016 # the inner shell expands it
  own_files -print0 | xargs -0r sh -c 'find "$@" -exec stat -c "%i %h %b %F" {} +' sh 2>/dev/null | sort | uniq -c |
    awk '$1 >= $3 || $5 == "directory" {sum += $4} END {printf "%.0f\n", sum / 2}'
}

# Whether the volume's disk can take some folders for links. Those spare a download, so root may use
# the blocks that are reserved for it, but ext4 keeps up to 4096 of them for itself. Usage: has_room_for_folders COUNT
has_room_for_folders() {
  stat -f -c '%a %f %S' "$config" | awk -v user="$(id -u)" -v count="$1" '
    {exit (user == 0 && $2 - 4096 > $1 ? $2 - 4096 : $1) * $3 / 2 < 4096 * (count + 4)}'
}

# What the chosen backup took on its disk, if that is known. Sparse files take less than their sizes.
measured() { read_saved .bramble-kilobytes "$work/measured" && measured=$(cat "$work/measured") && [ -n "$measured" ]; }

# Whether the whole of the chosen backup fits. Usage: fits KILOBYTES
fits() {
  if [ "$kilobytes" = 0 ]; then
    kilobytes=$(run --no-lock --json stats "$id" | jq '.total_size / 1024 + 2 * .total_file_count | ceil')
  fi
  # If its size cannot be read, neither can the backup, and the download says so.
  [ "${kilobytes:=0}" -le "$1" ] || { measured && [ "$measured" -le "$1" ]; }
}

# Usage: no_room NEEDED ROOM
no_room() {
  local outcome="no changes made"
  ! is_cleared || outcome="the volume waits for its data: free some space, or restore a smaller backup"
  fail "not enough space: the backup of $time needs $(($1 / 1024 + 1)) MiB, and $(($2 < 0 ? 0 : $2 / 1024)) MiB are free; $outcome"
}

# Ends a run of restic that takes the volume's reserve: others write to that disk too, and a backup from
# a disk that compresses needs more than it has measured. Usage: within_room COMMAND...
within_room() {
  local least guard ended=0
  [ -n "$first_free" ] || { "$@"; return; }
  least=$(($(reserve_in "$config") * 3 / 4))
  (exec >/dev/null 2>&1 && while sleep 1; do
    [ "$(df -Pk "$config" | awk 'END {print $(NF-2)}')" -ge "$least" ] || kill "$(cat "$work/pid")"
  done) &
  guard=$!
  "$@" || ended=$?
  # It may have ended by itself.
  { kill -KILL "$guard" && wait "$guard"; } 2>/dev/null || true
  return "$ended"
}

# Prints the files of the volume that the download has no link to, each with a null byte. It fails
# if that is all of them.
unshared_files() {
  find "$stage/fetched" -type f -links +1 -exec stat -c %i {} + >"$work/shared" && [ -s "$work/shared" ] &&
    find "$config" -path "$stage" -prune -o -type f ! -path "$with_newline" -exec stat -c '%i %n' {} + >"$work/inodes" &&
    awk 'FILENAME == ARGV[1] {shared[$1]; next} !($1 in shared)' "$work/shared" "$work/inodes" | cut -d ' ' -f 2- | tr '\n' '\0' &&
    find "$config" -path "$stage" -prune -o -type f -path "$with_newline" -print0
}

# Reads from the chosen safety copy the files that are about to be deleted, or all if the command cannot
# print them. restic can read only one path of a snapshot, so they get a draft of their own, which has the
# same blocks. Its header lists them all. Usage: read_back COMMAND...
read_back() {
  local draft="" ended=0
  if "$@" >"$work/leaving" 2>/dev/null && [ "$(wc -c <"$work/leaving")" -lt 4000000 ]; then
    run --no-lock ls "$id" >/dev/null || return
    [ -s "$work/leaving" ] || return 0
    write --quiet --json backup --host "$CLUSTER" --time "$now" --tag "$TAG+draft,format=$format,stack=$STACK" --parent "$id" \
      --files-from-raw "$work/leaving" >"$work/summary" && draft=$(jq -Rr 'fromjson? | .snapshot_id // empty' "$work/summary")
  fi
  run --no-lock dump "${draft:-$id}" / >/dev/null || ended=$?
  # If another job has a lock, a prune removes the draft.
  [ -z "$draft" ] || aside run --quiet forget "$draft" >/dev/null 2>&1 || true
  return "$ended"
}

# Saves everything as it is, reads that back, and deletes the volume's files. Usage: give_up_files [FOR_GENERATION]
give_up_files() (
  before=$(restores) lock_minutes=0
  measure
  save_anywhere "$TAG-before-restore" --exclude "$stage" || fail "what is there cannot be saved first: $(problems); no changes made"
  [ ! -e "$missing" ] || fail "what is there cannot be saved first: user $(id -u) cannot read $(some_of "$missing"); no changes made"
  survey
  { choose "$TAG" "$saved" && next_copy <"$work/chosen" && read_back unshared_files; } || fail "the backup of what is there cannot be read; no changes made"
  # A keeper may share the volume's disk.
  [ $# = 0 ] || [ "$needed" -le $(($(room_in "$config") + $(freeable))) ] ||
    fail "not enough space: the disk has filled up while what is there was saved; no changes made"
  note_safety_copy "$saved"
  clear_volume "$saved ${1:-$order} ${first_free:-$(free_in "$config")}"
)

note_safety_copy() { note "what was there is the backup $(say "$1" | cut -c 1-8)"; }

# Chooses the safety copy of a cleared volume, at each place that has it.
choose_safety_copy() {
  is_cleared && read_cleared && [ -n "$safety_copy" ] && choose "$TAG" "$safety_copy" &&
    choose "$TAG" "@$(awk '{print $2; exit}' "$work/chosen")"
}

# The files that a cleared volume has shared with its download were not read back, and may be whole only
# there. Whether the safety copy can do without those that `dropped` lists. Usage: can_drop FOLDER
can_drop() (
  [ -s "$work/dropped" ] || exit 0
  now=$(date '+%F %T') lock_minutes=0
  choose_safety_copy && next_copy <"$work/chosen" && read_back dropped_files "$1"
)

dropped_files() { awk -v folder="$1" '{print folder substr($0, 2)}' "$work/dropped" | tr '\n' '\0'; }

# Any backup but the one for which a volume was cleared may drop or overwrite such files. If they cannot be
# read back, they move into the volume. It fails for the safety copy, which lacks them. Usage: rescue_files FOLDER
rescue_files() (
  is_cleared && read_cleared && [ "$order" != "$intended" ] && [ -d "$1/config" ] || exit 0
  planned unchanged | sed 's|^\./config/|./|' >"$work/useful"
  (cd "$1/config" && find . -type f -links 1) | lines_of - outside "$work/useful" >"$work/dropped"
  ! can_drop "$1/config" || exit 0
  ! is_safety_copy || exit 1
  kept=$(mktemp -u "$config/.before-restore-$(stamp)-XXXXXX")
  # shellcheck disable=SC2016 # the inner shell expands them
  on_files "$1/config" sh -ec 'for f; do mkdir -p "$0/${f%/*}"; mv "$f" "$0/$f"; done' "$kept" <"$work/dropped" || exit
  note "what the backup of what was there cannot give back is in ${kept##*/} in the volume"
)

# Prepares the folder for a download of the chosen backup, and sets `verdict` to ready, unreadable or
# large. If the disk cannot hold the changed files twice, a restore gives up those of the volume.
# Usage: make_room FOLDER
make_room() {
  local folder="$1" copies
  # A full disk may not even take a folder.
  [ -d "$folder" ] || { has_room_for_folders 0 && mkdir -p "$folder" 2>/dev/null; } || folder=$(mktemp -d)
  verdict=unreadable
  list_backup || return 0
  gather "$folder"
  { compare "$folder" && rescue_files "$folder"; } || return 0
  drop_useless "$folder"
  estimate "$folder"
  copies=$(total <"$work/retouched")
  room=$(room_in "$config")
  verdict=ready
  if [ $((needed + copies)) -le "$room" ]; then
    copy_retouched "$folder"
    return
  fi
  verdict=large
  { [ "$ACTION" = restore ] && has_files; } || { needed=$((needed + copies)) && return 0; }
  # A restore that is interrupted must still fit beside its own folders.
  room=$((room + $(freeable) - 16))
  [ "$needed" -le "$room" ] || return 0
  if [ "$folder" = "$1" ] && link_renamed "$1"; then
    compare "$1" || cannot_read
    drop_useless "$1"
    estimate "$1"
  fi
  give_up_files "$order"
  verdict=ready
}
