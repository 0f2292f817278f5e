# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, repository.sh and restic.sh
# Sourced: the upkeep of the repositories, and the weekly check of the backups.

sync_one() { prepare && announced +copy 0 catch_up "" && say "$RESTIC_REPOSITORY" >>"$work/synced"; }

retire() { RESTIC_PASSWORD_FILE=$present && remove_former_passwords; }

# Runs a command of restic, and notes why it has failed. restic only warns of most files that it cannot
# delete. Usage: upkeep PROBLEM COMMAND...
upkeep() {
  local what="$1" code=0
  shift
  "$@" 2>"$work/errors" || code=$?
  show_errors "$work/errors"
  if grep -Eqi '(remove|unlocking).*(denied|forbidden|not permitted)' "$work/errors"; then
    problem "it does not let old backups be deleted, so give its key or user the right to delete"
  elif [ "$code" = 11 ]; then
    problem "$what: another job has locked it"
  elif [ "$code" = 0 ]; then
    return 0
  else
    problem_with_cause "$what"
  fi
  return 1
}

# Whether a long upload has begun and not ended, or that cannot be told; see `announced` in progress.sh.
# It is given up 14 days after its last try or 90 after its first, or when it has filled a host's disk.
is_uploading() {
  local synced=false names
  upkeep "it cannot be pruned" run --no-lock --json snapshots --host "$CLUSTER+unfinished" >"$work/notices" || return 0
  if [ ! -s "$work/unread" ] && grep -qsxF "$RESTIC_REPOSITORY" "$work/synced"; then synced=true; fi
  names=$(jq -r --slurpfile copies "$work/copies" --argjson synced "$synced" '
    def has_ended: .tags as [$tag, $generation] | if $tag == "+copy" then $synced else any($copies[0][];
      .repository == env.RESTIC_REPOSITORY and .generation >= ($generation | tonumber)
      and IN(.tag; $tag + ("", "+draft", "-before-update", "-before-restore"))) end;
    def days: (now - (.time[:19] + "Z" | fromdate)) / 86400 | fabs;
    map(select(has_ended | not)) | group_by(.tags[0]) | map(select(map(days) | min < 14 and max < 90)[0].tags[0]
      | if . == "+copy" then "earlier backups" else . end) | join(", ")' "$work/notices") ||
    { problem "its unfinished backups cannot be listed" && return 0; }
  [ -n "$names" ] || return 1
  [ -z "${RESERVE_PERCENT:-}" ] || [ "$(watch_disk 2>/dev/null | head -n 1)" != full ] || return 1
  say "$RESTIC_REPOSITORY: not pruned, because the upload of $names is unfinished"
}

# Only what this stack wrote in this format is ever forgotten. restic goes by the time, so it would not
# spare the newest backup if the clock was wrong. Of drafts, only the newest is of use, as a parent.
prune() {
  local daily weekly monthly
  read -r daily weekly monthly <<END
$KEEP
END
  RESTIC_PASSWORD_FILE=$present
  remove_unfinished
  ! is_uploading || return 0
  upkeep "it cannot be pruned" patiently --json forget --dry-run --host "$CLUSTER" --tag "format=$format,stack=$STACK" --group-by host,tags \
    --keep-within 7d --keep-daily "$daily" --keep-weekly "$weekly" --keep-monthly "$monthly" >"$work/groups" || return
  jq -r '.[]? | (.keep + .remove | max_by([.paths[] | capture("/\\.bramble-(?<n>[0-9]+)-").n | tonumber], .time).id) as $newest
    | (if any(.tags[]; endswith("+draft")) then .keep + .remove else .remove end)[]?.id | select(. != $newest)' "$work/groups" >"$work/old" ||
    { problem "its old backups cannot be listed" && return 1; }
  # That may have waited for the lock of a backup which had no notice yet.
  ! is_uploading || return 0
  jq -r '.[].id' "$work/notices" >>"$work/old"
  # shellcheck disable=SC2046 # one word for each ID
  [ ! -s "$work/old" ] || upkeep "it cannot be pruned" patiently --quiet forget $(cat "$work/old") || return
  upkeep "it cannot be pruned" patiently --quiet prune --max-repack-size 1g
}

# Takes no lock: on a slow line, that would keep all backups out for days.
check() {
  RESTIC_PASSWORD_FILE=$present
  upkeep "it is damaged, or cannot be read" run --quiet --no-lock check --read-data-subset 10%
}

no_scratch_room() { fail "$1: not enough space: the check of the backup of $time needs $((kilobytes / 1024 + 1)) MiB on the system disk of its host"; }

# The size of the dump, or of the SQLite databases, in the chosen backup.
databases_kilobytes() { run --no-lock --json ls --recursive "$id" "$root/databases" | jq -n '[0, inputs.size] | add / 1024 | ceil'; }

# Restores a backup to TAG in the job's folder. Of a large volume: its databases and a sample of files.
try() {
  local folder="$backup/$TAG" count all room most="${SAMPLE_ABOVE_KILOBYTES:-1048576}"
  choose "$TAG" latest || choose "$TAG-empty" latest || fail "$TAG: it has no backup"
  next_copy <"$work/chosen"
  set -- --exclude-xattr '*' --verify
  room=$(scratch_room "$backup")
  if [ "$KIND" = database ]; then
    fits "$room" || no_scratch_room "$TAG"
  elif ! fits $((room < most ? room : most)); then
    all=$kilobytes
    kilobytes=$(databases_kilobytes)
    [ "$kilobytes" -le "$room" ] || no_scratch_room "$TAG"
    say /databases >"$work/sample"
    run --no-lock --json ls "$id" |
      jq -r --arg root "$root" 'select(.type == "file" and (.name | startswith(".bramble") | not)) | "\(.size // 0) \(.path | ltrimstr($root) | gsub("[^A-Za-z0-9/._-]"; "?"))"' |
      awk -v room=$(((room - kilobytes) * 1024)) 'BEGIN {srand()}
        $1 <= room + 0 {n++; at = n <= 100 ? n : int(rand() * n) + 1; if (at <= 100) {size[at] = $1; path[at] = $2}}
        END {for (at in path) if (sum < 268435456 && sum + size[at] <= room + 0) {sum += size[at]; print path[at]}}' >>"$work/sample"
    kilobytes=$all
    [ "$(wc -l <"$work/sample")" -gt 1 ] || [ "$all" -le "$room" ] || no_scratch_room "$TAG"
    set -- "$@" --include-file "$work/sample"
  fi
  download "$folder" "$@" || fail "$TAG: the backup of $time cannot be restored: $(last_failure)"
  [ ! -e "$folder/databases/.bramble-damaged" ] || fail "$TAG: damaged in the volume itself: $(cat "$folder/databases/.bramble-damaged")"
  count=$(find "$folder" -type f ! -name '.bramble*' | wc -l)
  [ "$KIND" = database ] || remove "$folder/config"
  if [ "$count" -gt 0 ]; then
    say "$TAG: $count file(s) of $time restored and compared"
  else
    [ "$kilobytes" -le 16 ] || fail "$TAG: no file of the backup of $time was restored"
    say "$TAG: the volume had no files at $time"
  fi
}

# Leaves what is wrong to the next step, which checks the rest and then fails.
verify() {
  survey
  : >"$work/upkeep"
  if [ -n "${KEEP:-}" ]; then
    # Each notes its own problems.
    for task in sync_one retire prune check; do each "$task" || true; done
    cp "$work/problems" "$work/upkeep"
    # The list names the password that opened each backup, and that one may be retired now.
    survey
  fi
  awk '!seen[$0]++' "$work/upkeep" "$work/problems" >"$backup/problems"
  # Only the cluster knows the claims of a chart, so those count that have had a backup this week.
  [ -z "${TAG_PREFIX:-}" ] || TAGS=$(jq -r --arg listed "${TAGS:-}" '($listed | split(" ")) + map(select(.own and .generation > now - 7 * 86400)
    | .tag | select(startswith(env.TAG_PREFIX) and (test("[+]|-(empty|before-(update|restore))$") | not))) | unique[]' "$work/copies")
  for TAG in $TAGS; do
    (try) 2>"$work/error" || { cat "$work/error" && tail -n 1 "$work/error" >>"$backup/problems" && remove "$backup/$TAG"; }
  done
}

# The next step mounts the folder in the place of the volume, and may be another user.
trial() {
  survey
  choose "$TAGS" latest || choose "$TAGS-empty" latest || no_backup "$TAGS: it has no backup"
  next_copy <"$work/chosen"
  # The dump, and three times as much for tables, indexes and log, so that no trial fills a host's disk.
  kilobytes=$((4 * $(databases_kilobytes)))
  [ "$kilobytes" -le "$(scratch_room "$backup")" ] || no_scratch_room "$TAGS"
  download "$backup/trial" --include /databases --exclude-xattr '*' || fail "$TAGS: the backup of $time cannot be restored: $(last_failure)"
  chmod -R a+rwX "$backup/trial"
  if [ -e "$backup/trial/databases/.bramble-dump" ]; then
    say "$TAGS: trying the dump of $time"
  else
    say "$TAGS: the backup of $time has the files of a stopped server, and no dump to try"
  fi
}
