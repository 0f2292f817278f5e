# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, repository.sh and restic.sh
# Sourced: deletes the backups of a removed app at every place, also at those that are otherwise only read.

# Lists all snapshots in the file `owned`. Those before format 3 name no stack, so they count as this
# stack's only in a repository that no other stack writes to.
find_owned() {
  survey
  jq --slurp '[group_by(.repository)[] | all(.own) as $alone | .[]
    | {id, tag, generation, bytes, repository, isOwn: (.own and (.format >= 3 or $alone))}]' "$work/found" >"$work/owned"
}

owned() {
  find_owned
  jq -c --rawfile unread "$work/unread" '{unread: ($unread | split("\n")[:-1]), snapshots: .}' "$work/owned"
}

# Prints the IDs of the backups of TAGS in the repository in use.
unwanted_ids() {
  jq -r '.[] | select(.isOwn and .repository == env.RESTIC_REPOSITORY and IN(.tag; env.TAGS | split(" ")[])).id' "$work/owned"
}

forget_here() {
  unwanted_ids >"$work/unwanted" || { problem "its backups cannot be listed" && return 1; }
  if [ -s "$work/unwanted" ]; then
    # shellcheck disable=SC2046 # one word for each ID
    upkeep "its backups cannot be deleted" patiently --quiet forget $(cat "$work/unwanted") || return
  elif [ -z "${IS_RESUMED:-}" ]; then
    # Only an interrupted run can have left data here that no backup names.
    return 0
  fi
  # Pruning would delete what another app has uploaded so far. The weekly job makes up for it.
  ! is_uploading || return 0
  # The disk may be full, so first delete what needs no repacking.
  upkeep "its space cannot be freed" patiently --quiet prune --max-repack-size 0 || return
  # By default, restic leaves up to 5 % of unused data, which could be all files of a small app.
  upkeep "its space cannot be freed" patiently --quiet prune --max-unused 0 --max-repack-size 1g
}

forget() {
  # Somebody waits for this job, and can run it again.
  lock_minutes=2
  find_owned
  cp "$work/unread" "$work/problems"
  while read -r state RESTIC_PASSWORD_FILE RESTIC_REPOSITORY <&3; do
    log_in "$RESTIC_REPOSITORY"
    # It notes its own problems, and the other places get their turn.
    [ "$state" != open ] || forget_here || true
  done 3<"$work/states"
  mv "$work/problems" "$work/refused"
  # restic only warns of a file that it cannot delete, and a keeper may have caught up meanwhile.
  find_owned
  for RESTIC_REPOSITORY in $candidates ${FORMER:-}; do
    [ -z "$(unwanted_ids)" ] || say "$RESTIC_REPOSITORY: it still has some of these backups" >>"$work/refused"
  done
  awk '!seen[$1]++' "$work/refused" "$work/unread" | jq -Rcn '{problems: [inputs]}'
}
