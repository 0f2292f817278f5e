#!/bin/sh
# shellcheck shell=dash source-path=SCRIPTDIR
# The step of a backup job that has the keys. It runs in restic's image. ACTION is one of:
#   save      saves what the step before has prepared, as TAG
#   safety    saves a dump, or files at rest, before a restore: one keeper is enough, and it never counts as the newest
#   checkpoint  saves a draft while the app runs; with KEEPER, the places of that draft, it makes the backup before an update
#   fill      brings the newest backup back, unless the volume has its data, or newer data
#   compare   tells whether a volume that no gate guards has lost its data, with the result `lost`
#   restore   brings the backup COPY back: latest, a day, a time, an ID, or @ and its generation
#             With the ending +unless-newer, data that has the mark of that backup stays as it is
#             COPY=folder puts in place what `apps migrate` has sent; see folder.sh
#   create    tells whether the volume is empty, without the destination
#   empty     saves the volume and empties it
#   emptied   records that a volume which was empty already has been given up
#   settle    puts files in place that volume-archive.sh has unpacked
#   list      prints the newest backup of each tag
#   backups   prints all backups; see operations/apps/backups.ts
#   owned     prints all backups, and whether this stack may delete them; see operations/apps/removed/
#   forget    deletes this stack's backups of TAGS at every place
#   hold      keeps the pod for `kubectl exec` with the next two; see operations/apps/download.ts
#   inspect   prints which backup COPY is, and what it has at the path ENTRY of the volume
#   stream    prints the file ENTRY of the backup COPY at KEEPER, or the folder as a tar archive
#   sync      gives each keeper the present password, and the backups that it lacks
#   verify    restores the newest backup of each of TAGS for a trial; with KEEP, prunes first
#   trial     downloads the newest dump of a database that runs as an app, for the next step to load
#   sample    restores a few files of the newest backup of TAGS onto the volume, and deletes them
#   prove     makes the repository of a destination unless it has been PROVEN before; writes, reads and deletes there
. "$(dirname "$0")/common.sh"
. "$(dirname "$0")/run.sh"
. "$(dirname "$0")/repository.sh"
. "$(dirname "$0")/volume.sh"
. "$(dirname "$0")/progress.sh"
. "$(dirname "$0")/fetch.sh"
. "$(dirname "$0")/reuse.sh"
. "$(dirname "$0")/room.sh"
. "$(dirname "$0")/save.sh"
. "$(dirname "$0")/verify.sh"
. "$(dirname "$0")/prove.sh"
. "$(dirname "$0")/sample.sh"
. "$(dirname "$0")/forget.sh"

# An NFS export is shared by jobs of different users with one group.
umask 007
: >"$work/notes"
: >"$work/places"

note() { say "$*" | tee -a "$work/notes"; }

# What the volume takes on its disk. The preview of a move reads that in the result of a backup.
size_file=$backup/databases/.bramble-kilobytes

# Usage: finish RESULT [TIME]
finish() {
  jq -cn --arg result "$1" --arg time "${2:-}" --rawfile notes "$work/notes" --rawfile places "$work/places" --arg generation "${generation:-}" \
    --arg missing "$([ ! -e "$missing" ] || say yes)" --arg size "$([ ! -e "$size_file" ] || cat "$size_file")" \
    '{$result, $time, notes: [$notes | split("\n")[:-1][:8][] | .[:400]]}
    + if $time != "" and $places != "" then {generation: ($generation | tonumber), places: ($places | split("\n")[:-1])} else {} end
    + if $size == "" then {} else {bytes: (($size | tonumber) * 1024)} end
    + if $missing == "" then {} else {isIncomplete: true} end' >"$result_file"
  [ "$1" != failed ] || exit 1
  exit 0
}

# The data of a disabled app comes back when the app does, and is safe in its backups until then.
lacks_data() {
  [ -n "${UNUSED:-}" ] || fail "not saved: $1"
  note "its app is disabled, and gets the newest backup when it starts"
  finish unchanged
}

# Whether `apps restore --empty` has given up the volume's data, and no backup or restore has followed.
# That leaves a safety copy which is not `spare`, or the record of the action `emptied`.
is_emptied() { [ ! -e "$config/.bramble" ] && was_given_up; }

was_given_up() {
  jq -e 'map(select(IN(.tag, .of; env.TAG + ("", "-before-restore", "+emptied"))))[0]
    | . != null and (IN(.tag, .of; env.TAG) or .spare | not)' "$work/copies" >/dev/null
}

# A backup of a folder that is outdated would bury a newer one. Its app has no gate, or has not run yet.
refuse_outdated() {
  if [ -e "$stage" ] && has_files && is_outdated; then
    "$1" "the folder that was found on the host is older than the backup of $time: run bramble apps restore"
  fi
}

# Whether a chart has started on an empty folder, or on one from before its newest backup. The lack of that
# backup's mark is not enough, because a program may delete the files that it does not know.
# With `.bramble-keep`, the owner says that the new files are meant.
is_lost() {
  [ ! -e "$config/.bramble-keep" ] && choose "$TAG" latest && ! was_given_up || return
  next_copy <"$work/chosen"
  has_files || return 0
  is_outdated || return
  jq -r 'map(select(IN(.tag, .of; env.TAG)).mark | select(. != ""))[]' "$work/copies" >"$work/marks"
  ! grep -qsFf "$work/marks" "$config/.bramble" || return 0
  # No program can set the time of the last change back, as it can that of the content.
  find "$config" -mindepth 1 -name lost+found -prune -o -exec stat -c %Z {} + >"$work/changes" || fail "the volume cannot be read"
  awk -v saved="$order" '$1 <= saved {exit 1}' "$work/changes"
}

find_loss() {
  [ ! -e "$stage" ] || [ "$(ls "$stage")" = found ] || fail "a restore of it has not ended"
  survey
  if is_lost; then finish lost "$time"; fi
  choose "$TAG" latest || [ ! -s "$work/unread" ] || fail "$(problems unread)"
  finish unchanged
}

save() {
  before=$(restores)
  [ ! -e "$stage" ] || [ "$(ls "$stage")" = found ] || lacks_data "the volume waits for its data"
  survey
  if [ -n "${UNGATED:-}" ] && is_lost; then
    fail "not saved: the volume has lost the data of its backup of $time: pulumi up brings that back, unless you create the file .bramble-keep at the top of the volume"
  fi
  # The step before writes this file last, and not for an empty volume.
  if [ ! -e "$backup/excluded" ]; then
    ! choose "$TAG" latest || is_emptied || lacks_data "the volume is empty although it has backups; restart the app to get its data back"
    # Under a tag of its own: no volume is ever filled from it.
    if ! save_as "$TAG-empty" --exclude "$stage" || [ -s "$work/problems" ]; then fail "$(problems)"; fi
    finish empty
  fi
  refuse_outdated lacks_data
  find_cut_databases
  [ ! -e "$backup/databases/.bramble-damaged" ] ||
    while IFS= read -r name; do note "$name is damaged, and was saved as it is"; done <"$backup/databases/.bramble-damaged"
  write_patterns
  if save_as "$TAG" --exclude-caches --exclude-file "$backup/excluded" --exclude-file "$work/patterns" &&
    each catch_up "$TAG" && each catch_up "$TAG-before-update" && [ ! -s "$work/problems" ]; then
    # The backup counts, and the job fails all the same, so that an alert tells of the files.
    [ ! -e "$missing" ] || finish failed "$saved_at"
    finish saved "$saved_at"
  fi
  [ -n "$saved" ] || fail "$(problems)"
  note "saved, but not everywhere: $(problems)"
  finish failed "$saved_at"
}

# As save_as, but one keeper is enough.
save_anywhere() {
  # Whether one keeper has it is in `saved`.
  save_as "$@" || true
  [ -n "$saved" ]
}

# Saves a dump, or the files without copies of their databases. Usage: save_plain TAG
save_plain() {
  write_patterns
  # A volume that moves takes its caches along.
  [ -n "${WITH_CACHES:-}" ] || set -- "$1" --exclude-caches
  save_anywhere "$@" --exclude-file "$work/patterns" || fail "$(problems)"
}

# Does what databases.py does for a regular backup, so that a restore knows the room that sparse files need.
measure() { mkdir -p "$backup/databases" && kilobytes_in "$config" >"$size_file"; }

# As in databases.py, a volume that is full is saved without a mark.
leave_mark() {
  local mark
  mark=$(new_mark)
  if [ ! -L "$config/.bramble" ] && (umask 022 && say "$mark" >>"$config/.bramble") && sync "$config/.bramble"; then
    say "$mark" >"$backup/mark"
  fi
}

# The app is down during the second half. So that asks only the keepers that have the draft, and waits
# for no lock. No name of a volume or a database has a `+`, so no draft is taken for a backup of another.
checkpoint() {
  before=$(restores)
  [ ! -e "$stage" ] || [ "$(ls "$stage")" = found ] || fail "not saved: the volume waits for its data"
  [ -z "${KEEPER:-}" ] || candidates=$KEEPER lock_minutes=0
  FORMER=""
  survey
  refuse_outdated fail
  if [ -z "${KEEPER:-}" ]; then
    # Only a move restores its draft.
    [ -z "${WITH_CACHES:-}" ] || measure
    save_plain "$TAG+draft"
  elif has_files; then
    [ "$KIND" != volume ] || { leave_mark && measure; }
    save_plain "$TAG-before-update"
  else
    save_plain "$TAG-empty"
    finish empty "$saved_at"
  fi
  finish saved "$saved_at"
}

# Nothing is deleted after this copy, so it is `spare`, and leaves out what a backup leaves out.
safety() {
  recover
  survey
  if is_cleared; then
    choose_safety_copy || no_backup "not saved: the volume waits for its data"
    next_copy <"$work/chosen"
    generation=$order
    cut -d ' ' -f 9- "$work/chosen" >"$work/places"
    finish saved "$time"
  fi
  before=$(restores) lock_minutes=0
  measure
  save_plain "$TAG-before-restore,spare"
  note_safety_copy "$saved"
  finish saved "$saved_at"
}

# The app runs again, so its job has no mount of the volume.
emptied() {
  mkdir -p "$config"
  survey
  before=$(restores) lock_minutes=0
  save_anywhere "$TAG+emptied" --exclude "$config/*" || fail "$(problems)"
  finish empty
}

# Puts the first of `chosen` that can be read in the place of the data.
put_back() {
  # Also if an older backup is restored, the newest one must not replace it in the next cluster.
  newest_mark >"$backup/newest"
  if [ "$KIND" = volume ]; then
    # With this file, the folder outlasts a failure. The gate of an empty volume takes it for data if
    # it vanishes between two looks, and another script for the gate would restart every app.
    is_cleared || has_files || { mkdir -p "$stage" && : >"$stage/found"; }
    trap settle EXIT
    first_free=${was_free:-$(free_in "$config")}
    if [ -d "$unfinished" ]; then
      { [ ! -e "$stage/fetched" ] && mkdir -p "$stage" && mv "$unfinished" "$stage/fetched"; } || remove "$unfinished"
    fi
    fetch "$stage/fetched"
    # The folder may be read-only.
    [ ! -s "$backup/newest" ] || cat "$backup/newest" >>"$stage/fetched/config/.bramble" || true
    commit
  else
    fetch "$backup/fetched"
  fi
}

# Whether the newest backup has newer data than the volume.
is_outdated() {
  local mark
  choose "$TAG" latest || return
  next_copy <"$work/chosen"
  ! is_emptied || return
  mark=$(newest_mark)
  if [ -n "$mark" ]; then
    if grep -qsF "$mark" "$config/.bramble"; then return 1; fi
  else
    # Earlier releases left no marks. Only the clocks can tell whether a backup of another folder is newer.
    run --no-lock --json ls "$id" "$root" >"$work/top" || cannot_read
    touch -d "$(say "$time" | tr TZ '  ' | cut -c -19)" "$work/then"
    [ "$(jq 'select(.name == "config").inode' "$work/top")" != "$(stat -c %i "$config")" ] &&
      [ -z "$(find "$config" -mindepth 1 -name '.restoring' -prune -o ! -name .bramble -newer "$work/then" -print | head -n 1)" ]
  fi
}

# Ends what an interrupted job has left, without any backup. The volume is then whole, empty or cleared.
recover() {
  [ "$KIND" = volume ] || return 0
  settle
  is_cleared || return 0
  [ -e "$stage/deleted" ] || clear_volume ""
  read_cleared
  [ -z "$safety_copy" ] || note_safety_copy "$safety_copy"
}

# A cleared volume gets back what it had, like the app's other data after a restore that has failed. If
# that would fill the disk again, or was never compared with the backups, the restore is finished instead.
choose_after_clearing() {
  : >"$work/undo"
  if choose_safety_copy; then
    next_copy <"$work/chosen"
    if [ "$intended" = "$order" ]; then
      # The volume was being emptied, so the newest backup is only the last resort.
      intended=""
      cp "$work/chosen" "$work/undo"
    elif { [ -z "$intended" ] || [ ! -e "$stage/found" ]; } && fits $(($(room_in "$config") + $(kilobytes_in "$stage"))); then
      cp "$work/chosen" "$work/undo"
    fi
  elif [ -s "$work/unread" ]; then
    fail "an interrupted restore needs the backup that it made first: $(problems unread)"
  fi
  if ! choose "$TAG" "@$intended" && ! choose "$TAG-empty" "@$intended"; then
    [ -s "$work/undo" ] || require_newest
    choose "$TAG" latest || choose_safety_copy || no_backup "it has had backups, but the destination has none"
  fi
  awk '!seen[$0]++' "$work/undo" "$work/chosen" >"$work/both"
  mv "$work/both" "$work/chosen"
}

no_backup() {
  [ ! -s "$work/unread" ] || fail "$(problems unread)"
  fail "$1"
}

fill() {
  recover
  if is_cleared; then
    survey
    choose_after_clearing
    put_back
    if choose "$TAG" "${safety_copy:-none}" && grep -q "^[^ ]* $order " "$work/chosen"; then finish unchanged; fi
    finish restored "$time"
  fi
  if [ "$KIND" = volume ] && has_files && [ ! -e "$stage/found" ]; then finish unchanged; fi
  survey
  require_newest
  if [ "$KIND" = volume ] && has_files; then
    if ! is_outdated; then
      rm "$stage/found"
      settle
      finish kept "${time:-}"
    fi
    note "the folder that was found on the host is older"
  fi
  choose "$TAG" latest || no_backup "it has had backups, but the destination has none"
  put_back
  finish restored "$time"
}

place_folder() {
  ! is_cleared || fail "a restore of the volume was interrupted: end it with bramble apps restore; no changes made"
  sh "${0%/*}/folder.sh" "$config" >>"$work/notes"
  finish restored
}

choose_copy() { choose "$TAG" "$COPY" || choose "$TAG-empty" "$COPY"; }

# Ends the job if the volume has gone on from the backup COPY, or has files and no backup. The step for a
# database finds the mark in the file `base`, and decides itself.
spare_newer() {
  if choose "$TAG" "$COPY"; then
    next_copy <"$work/chosen"
    jq -r --arg id "$id" 'map(select(.id == $id))[0].mark | select(. != "")' "$work/copies" >"$backup/base"
    [ -s "$backup/base" ] && grep -qsFf "$backup/base" "$config/.bramble" || return 0
  else
    [ ! -s "$work/unread" ] || return 0
  fi
  [ "$KIND" = volume ] && [ ! -e "$stage" ] && has_files || return 0
  note "no backup is newer than its files"
  finish unchanged
}

restore() {
  [ "$COPY" != folder ] || place_folder
  recover
  survey
  case $COPY in *+unless-newer) COPY=${COPY%+*} && spare_newer ;; esac
  # What the other places have from before that time may be much older.
  case $COPY in latest | *-*) [ ! -s "$work/problems" ] || grep -q '^open ' "$work/keepers" || fail "$(problems unread)" ;; esac
  [ "$COPY" != latest ] || ! choose "$TAG" latest || require_newest
  if ! choose_copy; then
    case $COPY in
      latest) no_backup "it has no backup" ;;
      *-* | @*) no_backup "it has no backup from then" ;;
      # An app has backups of several things, and an ID is that of one.
      *)
        [ ! -s "$work/unread" ] || jq -e 'any(.id | startswith(env.COPY))' "$work/copies" >/dev/null || fail "$(problems unread)"
        finish unchanged
        ;;
    esac
  fi
  put_back
  [ -z "${given_up:-}" ] || fail "the backup of $given_up is damaged, and the volume has its files back: choose another with --copy"
  finish restored "$time"
}

empty() {
  recover
  remove "$unfinished"
  if is_cleared && [ -d "$stage/fetched/config" ]; then
    survey
    (cd "$stage/fetched/config" && find . -type f ! -path "$with_newline") >"$work/dropped"
    can_drop "$stage/fetched/config" ||
      fail "a restore was interrupted, and the backup of what was there cannot be read: end it with bramble apps restore; no changes made"
  fi
  if has_files; then
    survey
    give_up_files
  fi
  remove "$stage"
  finish empty
}

list() {
  survey
  jq -c --rawfile states "$work/states" --arg problem "$(problems unread)" '
    map(select(.tag | contains("+") | not) | .tag = ([.tag, .of] | unique[])) | {
    newest: (reverse | map({key: .tag, value: .time}) | from_entries),
    states: [$states | split("\n")[:-1][] | split(" ")[0]], $problem,
    heads: (reduce .[] as {$tag, $generation, $repository} ({}; .[$tag] //= {$generation, places: []}
      | if .[$tag].generation == $generation then .[$tag].places += [$repository] else . end)) }' "$work/copies"
}

backups() {
  survey
  jq -c --rawfile unread "$work/unread" '{unread: ($unread | split("\n")[:-1]),
    snapshots: map({id, tag, of, generation, time, version, bytes, whole, own, repository})}' "$work/copies"
}

# Ends five minutes after the last download, since the command that has made the pod may be killed.
hold() {
  local seconds=0
  while [ $((seconds += 1)) -lt 300 ]; do
    sleep 1
    ! pidof restic >/dev/null || seconds=0
  done
}

inspect() {
  survey
  choose_copy || { say '{}' && return; }
  next_copy <"$work/chosen"
  run --no-lock --json ls "$id" "$root/config$ENTRY" "$root/databases$ENTRY" >"$work/entries" || cannot_read
  jq -cn --arg id "$id" --arg time "$time" --argjson whole "$whole" --arg root "$root" '{
    $id, $time, $whole, repository: env.RESTIC_REPOSITORY,
    types: ([inputs | ("config", "databases") as $part | select(.path == "\($root)/\($part)\(env.ENTRY)") | {($part): .type}] | add // {})}' "$work/entries"
}

stream() {
  candidates=$KEEPER FORMER=""
  survey
  choose_copy || no_backup "the backup is gone"
  next_copy <"$work/chosen"
  # The names in the archive are relative to the folder that follows the ID.
  if [ "$TYPE" = dir ]; then run --no-lock dump "$id:$root$ENTRY" /; else run --no-lock dump "$id" "$root$ENTRY"; fi
}

release_folder() {
  [ ! -e "$stage/found" ] || rm "$stage/found"
  settle
  if has_files || [ -e "$stage" ]; then finish unchanged; else finish empty; fi
}

settle_archive() {
  settle
  finish restored
}

sync_keepers() {
  survey
  { each sync_one && each retire && [ ! -s "$work/problems" ]; } || fail "$(problems)"
}

case $ACTION in
  save | checkpoint | safety | fill | restore | empty | sample | verify | trial | forget) while_progressing "$ACTION" ;;
  compare) while_progressing find_loss ;;
  create) while_progressing release_folder ;;
  settle) while_progressing settle_archive ;;
  sync) while_progressing sync_keepers ;;
  # Somebody waits for it, and it moves little.
  prove) watched 5 drop_cache prove ;;
  emptied | list | backups | owned | hold | inspect | stream) "$ACTION" ;;
  *) fail "unknown action '$ACTION': run pulumi up" ;;
esac
