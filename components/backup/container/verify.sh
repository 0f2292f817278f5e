# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, repository.sh and restic.sh
# Sourced: the upkeep of the repositories, and the weekly check of the backups.

sync_one() { prepare && catch_up ""; }

retire() { RESTIC_PASSWORD_FILE=$present && remove_former_passwords; }

# Only what this stack wrote in this format is ever forgotten. restic goes by the time, so it would not
# spare the newest backup if the clock was wrong. Of drafts, only the newest is of use, as a parent.
prune() {
  local daily weekly monthly
  read -r daily weekly monthly <<END
$KEEP
END
  RESTIC_PASSWORD_FILE=$present
  remove_unfinished
  # shellcheck disable=SC2046 # one word for each ID
  patiently --json forget --dry-run --host "$CLUSTER" --tag "format=$format,stack=$STACK" --group-by host,tags \
    --keep-within 7d --keep-daily "$daily" --keep-weekly "$weekly" --keep-monthly "$monthly" >"$work/groups" &&
    jq -r '.[]? | (.keep + .remove | max_by([.paths[] | capture("/\\.bramble-(?<n>[0-9]+)-").n | tonumber], .time).id) as $newest
      | (if any(.tags[]; endswith("+draft")) then .keep + .remove else .remove end)[]?.id | select(. != $newest)' "$work/groups" >"$work/old" &&
    { [ ! -s "$work/old" ] || patiently --quiet forget $(cat "$work/old"); } &&
    patiently --quiet prune --max-repack-size 1g && patiently --quiet check --read-data-subset 10% && return
  problem "it cannot be pruned, or is damaged"
  return 1
}

# Restores a backup to TAG in the job's folder. Of a large volume: its databases and a sample of files.
try() {
  local folder="$backup/$TAG" count
  choose "$TAG" latest || choose "$TAG-empty" latest || fail "$TAG: it has no backup"
  next_copy <"$work/chosen"
  set -- --exclude-xattr '*' --verify
  if [ "$KIND" = database ] || fits "${SAMPLE_ABOVE_KILOBYTES:-1048576}"; then
    fits "$(room_in "$backup")" || no_room "$backup"
  else
    say /databases >"$work/sample"
    run --no-lock --json ls "$id" |
      jq -r --arg root "$root" 'select(.type == "file" and (.name | startswith(".bramble") | not)) | "\(.size // 0) \(.path | ltrimstr($root) | gsub("[^A-Za-z0-9/._-]"; "?"))"' |
      awk 'BEGIN {srand()} {at = NR <= 100 ? NR : int(rand() * NR) + 1; if (at <= 100) {size[at] = $1; path[at] = $2}}
        END {for (at in path) if (sum < 268435456) {sum += size[at]; print path[at]}}' >>"$work/sample"
    set -- "$@" --include-file "$work/sample"
  fi
  download "$folder" "$@" || fail "$TAG: the backup of $time cannot be restored"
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
    for task in sync_one retire prune; do each "$task" || true; done
    cp "$work/problems" "$work/upkeep"
    # The list names the password that opened each backup, and that one may be retired now.
    survey
  fi
  awk '!seen[$0]++' "$work/upkeep" "$work/problems" >"$backup/problems"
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
  kilobytes=$(run --no-lock --json ls --recursive "$id" "$root/databases" | jq -n '[inputs.size // 0] | add * 4 / 1024 | ceil')
  [ "$kilobytes" -le "$(room_in "$backup")" ] || no_room "$backup"
  download "$backup/trial" --include /databases --exclude-xattr '*' || fail "$TAGS: the backup of $time cannot be restored"
  chmod -R a+rwX "$backup/trial"
  if [ -e "$backup/trial/databases/.bramble-dump" ]; then
    say "$TAGS: trying the dump of $time"
  else
    say "$TAGS: the backup of $time has the files of a stopped server, and no dump to try"
  fi
}
