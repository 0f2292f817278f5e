# shellcheck shell=dash
# shellcheck disable=SC2154 # common.sh and the job assign the rest
# Sourced: opening, listing and writing the restic repositories. RESTIC_REPOSITORY and those in MIRROR
# may get backups, and two of them do: the keepers. Those in FORMER are only read.
# `set -e` does not act inside a condition, so these functions check each command themselves.

candidates="$RESTIC_REPOSITORY ${MIRROR:-}"
present=$RESTIC_PASSWORD_FILE
lookup=s3.bucket-lookup=auto
# How long to wait for a lock. That of a killed job counts as stale after 30 minutes.
lock_minutes=120

case "$candidates ${FORMER:-}" in
  *sftp:*)
    mkdir "$work/bin"
    cp "$(dirname "$0")/ssh.sh" "$work/bin/ssh"
    chmod 755 "$work/bin/ssh"
    PATH=$work/bin:$PATH
    ;;
esac

# Earlier passwords, one per line in the file `former`, each in a file of its own.
awk -v to="$work/former-" 'NR == FNR {own = $0; next} $0 != "" && $0 != own {print >(to FNR)}' \
  "$present" "$(dirname "$present")/former"

# Each bucket has its own keys, and restic takes them from its environment.
{
  say "$RESTIC_REPOSITORY ${BUCKET_LOOKUP:-auto} ${AWS_DEFAULT_REGION:--} ${AWS_ACCESS_KEY_ID:-} ${AWS_SECRET_ACCESS_KEY:-}"
  [ ! -e "${present%/*}/buckets" ] || cat "${present%/*}/buckets"
} >"$work/buckets"

# Usage: log_in REPOSITORY
log_in() {
  case $1 in s3:*) ;; *) return 0 ;; esac
  awk -v wanted="$1" '$1 == wanted {$1 = ""; print}' "$work/buckets" >"$work/bucket"
  read -r lookup AWS_DEFAULT_REGION AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY <"$work/bucket"
  lookup=s3.bucket-lookup=$lookup
  export AWS_DEFAULT_REGION AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
}

# Notes what is wrong with the repository in use, and the request that it has refused. Usage: problem TEXT
problem() {
  say "$RESTIC_REPOSITORY: $*$([ ! -s "$work/refusal" ] || say ": $(cause)")" >>"$work/problems"
  : >"$work/refusal"
}

# As `problem`, with whatever restic has said.
problem_with_cause() { if [ -s "$work/refusal" ]; then problem "$1"; else problem "$1: $(cause)"; fi; }

# Usage: problems [unread]
problems() { awk '{printf "%s%s", (NR > 1 ? "; " : ""), $0}' "$work/${1:-problems}"; }

# Takes no lock, so that a full disk or a killed job is not in the way. Usage: read_snapshots PASSWORD_FILE
read_snapshots() {
  # shellcheck disable=SC2034 # `run` reads it
  local code=0 request_seconds="${PATIENCE_SECONDS:-30}"
  # Another job may delete a snapshot between the list and its reading.
  for _ in 1 2 3; do
    run --password-file "$1" --no-lock --json snapshots --host "$CLUSTER" >"$work/snapshots" 2>/dev/null || code=$?
    { [ "$code" = 0 ] && grep -Eq 'does not exist|no such file' "$work/refusal"; } || break
  done
  # restic closes the pipe from ssh as soon as ssh has ended, at times before it has read the reason.
  if grep -q 'unable to start the sftp session' "$work/complaints" && [ -s "$work/bin/ssh.reason" ]; then
    mv "$work/bin/ssh.reason" "$work/complaints"
  fi
  # A restic that is ended while it asks for the keys says that none of them fits.
  [ "$code" != 12 ] || [ ! -s "$work/refusal" ] || code=1
  [ "$code" = 0 ] || return "$code"
  # restic only warns of what it cannot read. A damaged file never heals, so it must not stop all backups.
  ! grep -E '^(Ignoring |could not load snapshots)' "$work/complaints" | grep -qv 'invalid data returned' || return 1
  ! grep -q '^Ignoring ' "$work/complaints" || say "$RESTIC_REPOSITORY: a damaged backup of unknown age was left out" >>"$work/damaged"
}

is_former() { case " $candidates " in *" $RESTIC_REPOSITORY "*) return 1 ;; esac; }

# Whether a place without a repository has never had one. A destination gets its own from the proof,
# so later that answer comes from a proxy, or from a NAS whose disk is not mounted.
may_be_missing() {
  case $RESTIC_REPOSITORY in
    # Most hosts keep no backups.
    */bramble-copies/store/*) ;;
    # Only the jobs that read backups mount a former export.
    /former/*) [ ! -d "${RESTIC_REPOSITORY%/app-configs/*}" ] ;;
    # bucket.py leaves this file.
    s3:*) [ -e "$backup/vacant" ] && [ -z "${PROVEN:-}" ] ;;
    *) if [ -n "${MIRROR:-}" ]; then ! is_former; else [ "$ACTION" = prove ] && [ -z "${PROVEN:-}" ]; fi ;;
  esac
}

no_repository() {
  local check="check that its disk is mounted" fix="name another path in ops.appBackups"
  case $RESTIC_REPOSITORY in s3:*) check="it answers 404, so check the server and the bucket" fix="set another ops.appBackups.s3.prefix" ;; esac
  ! is_former || fix="add it to ops.appBackups.ignoredPlaces"
  problem "it has no repository: $check; if its backups are gone for good, $fix and run pulumi up"
}

# Lists the backups of all repositories in the file `copies`, the newest first, and how each one
# answered in `states`: open, missing, foreign (no password opens it) or away. Why one cannot be read
# is in `unread`, and for a keeper also in `problems`.
# `of` is the tag that a backup counts for. Earlier releases saved an empty volume before an update like
# any other: such a backup has no file but that with its generation.
survey() {
  local code password state
  : >"$work/states"
  : >"$work/problems"
  : >"$work/found"
  : >"$work/damaged"
  for RESTIC_REPOSITORY in $candidates ${FORMER:-}; do
    log_in "$RESTIC_REPOSITORY"
    for password in "$present" "$work"/former-*; do
      [ -e "$password" ] || continue
      read_snapshots "$password" && code=0 || code=$?
      [ "$code" = 12 ] || break
    done
    case $code in
      0) state=open ;;
      10) if may_be_missing; then state=missing; else state=away && no_repository; fi ;;
      12) state=foreign && problem "it was made with another password: set that one (pulumi config set --secret appBackupPassword), or name another destination" ;;
      *) state=away && problem_with_cause "it cannot be read" ;;
    esac
    say "$state $password $RESTIC_REPOSITORY" >>"$work/states"
    [ "$state" != open ] || jq --arg password "$password" '.[] | (.tags // []) as $tags | {
      id, $password, repository: env.RESTIC_REPOSITORY, time: (.time[:19] + "Z"), tag: ($tags[0] // ""),
      of: ((if .summary.total_files_processed == 1 then "-empty" else "" end) as $kind | $tags[0] // "" | sub("-before-update$"; $kind)),
      generation: (.time[:19] + "Z" | fromdate), mark: "", spare: any($tags[]; . == "spare"),
      version: ([.paths[] | capture("/\\.bramble-version-(?<name>[^/]+)$").name][0] // ""), bytes: .summary.total_bytes_processed,
      root: (.paths[0] | sub("/[^/]*$"; "")),
      format: ([$tags[] | capture("^format=(?<n>[0-9]+)$").n | tonumber][0] // 2),
      own: all($tags[] | select(startswith("stack=")); . == "stack=" + env.STACK),
      whole: all($tags[]; . != "incomplete"),
      kilobytes: (if .summary then .summary.total_bytes_processed / 1024 + 2 * .summary.total_files_processed | ceil else 0 end)
    } + ([.paths[] | capture("/\\.bramble-(?<generation>[0-9]+)-(?<mark>[0-9a-f]*)$") | .generation |= tonumber][0] // {})
    ' "$work/snapshots" >>"$work/found" || fail "$RESTIC_REPOSITORY: its list of backups cannot be read"
  done
  # An incomplete backup is made twice, and the first snapshot may be left; see `save_to` in save.sh.
  jq --slurp '[group_by(.repository, .tag, .generation)[] | if all(.whole) then .[] else .[] | select(.whole | not) end]
    | sort_by(.own, .generation, .whole) | reverse' "$work/found" >"$work/copies"
  choose_keepers
  cp "$work/problems" "$work/unread"
  awk 'NR == FNR {keepers[$3 ":"]; next} $1 in keepers' "$work/keepers" "$work/unread" >"$work/problems"
}

# The keepers are the two that have the newest backups, so nothing has to remember who they are. One
# that cannot be read may be a keeper, and is not replaced by a host that would start from nothing.
choose_keepers() {
  jq -Rnr --slurpfile copies "$work/copies" --arg candidates "$candidates" '
    [inputs | split(" ") | select(.[2] | IN($candidates | split(" ")[]))]
    | sort_by(.[0] != "open", .[0] == "missing", (.[2] as $at | [0, ($copies[0][] | select(.own and .repository == $at).generation)] | -max))
    | .[:2] | sort_by(.[2])[] | join(" ")' "$work/states" >"$work/keepers" || fail "the keepers cannot be told"
}

# Runs a function for each keeper that answered, and fails if it did for one. Usage: each FUNCTION ARGUMENT...
each() {
  local failed=0
  while read -r state RESTIC_PASSWORD_FILE RESTIC_REPOSITORY <&3; do
    log_in "$RESTIC_REPOSITORY"
    case $state in open | missing) "$@" || failed=1 ;; esac
  done 3<"$work/keepers"
  return "$failed"
}

# Runs restic once it has its lock. Also a job that must not wait removes stale locks.
patiently() {
  local code minutes=0 patience=1m
  [ "$lock_minutes" != 0 ] || patience=5s
  run "$@" && return 0 || code=$?
  while [ "$code" = 11 ] && [ "$minutes" -le "$lock_minutes" ]; do
    run --quiet unlock || return
    run --retry-lock "$patience" "$@" && return 0 || code=$?
    minutes=$((minutes + 1))
  done
  return "$code"
}

# With --json, restic reports an object for each error. Prints what a file of them says. Usage: show_errors FILE
show_errors() { jq -Rr '(fromjson? | .error.message? // .message?) // .' "$1" | awk '!seen[$0]++ && ++count <= 20' >&2; }

on_server() {
  local rest="${RESTIC_REPOSITORY#sftp:}"
  sftp -q -S ssh -b - "${rest%%:*}"
}

# Makes the repository under another name first: two jobs at once, or a killed one, would leave a
# repository with two master keys, or none.
create() {
  local path="${RESTIC_REPOSITORY#sftp:*:}" new
  new=.new-$(basename "$work")
  case $RESTIC_REPOSITORY in
    # restic gives its later files the permissions that the group has on these.
    /*) mkdir -p "$path$new" && run --quiet --repo "$path$new" "$@" && chmod -R g+rwX "$path$new" && mv -T "$path$new" "$path" ;;
    sftp:*) run --quiet --repo "$RESTIC_REPOSITORY$new" "$@" && say "rename \"$path$new\" \"$path\"" | on_server >/dev/null ;;
    *) run --quiet "$@" ;;
  esac
}

# Removes what jobs have left that lost the race in `create`, or were killed there. Call it only once
# the repository exists. A failure is harmless: nothing reads these folders, and the weekly job tries again.
# Usage: remove_unfinished [JOB]
remove_unfinished() {
  local path="${RESTIC_REPOSITORY#sftp:*:}" new=".new-${1:-}" folder
  case $RESTIC_REPOSITORY in
    /*) rm -rf "$path$new"* ;;
    sftp:*)
      say "ls -1 \"${path%/*}\"" | on_server | while IFS= read -r folder; do
        case ${folder##*/} in "${path##*/}$new"*) folder=${path%/*}/${folder##*/} ;; *) continue ;; esac
        # sftp removes no folder with contents, and goes on after a command that begins with `-`.
        printf -- '-rm "%s"/%s\n' "$folder" 'config*' "$folder" 'keys/*'
        { seq 0 255 | xargs printf 'data/%02x\n' && printf '%s\n' data index keys locks snapshots ''; } |
          while read -r part; do say "-rmdir \"$folder/$part\""; done
      done >"$work/removals"
      [ ! -s "$work/removals" ] || on_server <"$work/removals"
      ;;
  esac >/dev/null 2>&1 || true
}

# Makes the repository in use, or gives it the present password. Cut off anywhere, the next job goes on.
prepare() {
  local twin why
  if [ "$state" = missing ]; then
    # With the same chunks as its twin, whose history it gets.
    twin=$(awk '$1 == "open" && $3 !~ /^s3:/ {print $2, $3; exit}' "$work/states")
    set -- init
    [ -z "$twin" ] || set -- init --copy-chunker-params --from-password-file "${twin%% *}" --from-repo "${twin#* }"
    if ! create "$@" 2>"$work/error"; then
      mv "$work/error" "$work/complaints"
      why=$(cause)
      # Another job may have been faster.
      read_snapshots "$present" || { problem "it cannot be made: $why" && return 1; }
    fi
    # Other jobs may still write to their folders, and would retry for minutes if those were gone.
    remove_unfinished "$(basename "$work")"
  elif [ "$RESTIC_PASSWORD_FILE" != "$present" ]; then
    patiently --quiet key add --new-password-file "$present" || { problem "it does not take the new password" && return 1; }
    RESTIC_PASSWORD_FILE=$present
  fi
}

remove_former_passwords() {
  local file id code
  for file in "$work"/former-*; do
    while [ -e "$file" ]; do
      run --password-file "$file" --no-lock --json key list >"$work/keys" 2>/dev/null && code=0 || code=$?
      # Only "wrong password" tells that it is gone.
      [ "$code" != 12 ] || break
      [ "$code" = 0 ] || { problem "its keys cannot be listed" && return 1; }
      id=$(jq -r '.[] | select(.current).id' "$work/keys")
      patiently --quiet key remove "$id" || { problem "a former password still opens it" && return 1; }
    done
  done
}

# Prints `room` or `full` every second, for the disk of the repository in use.
watch_disk() {
  local folder
  folder=$(dirname "$(dirname "${RESTIC_REPOSITORY#sftp:*:}")")
  case $RESTIC_REPOSITORY in
    /*) while df -Pk "$folder" | awk 'NR == 2 {print $2, $3, $4}'; do sleep 1; done ;;
    *) while say "df \"$folder\""; do sleep 1; done | on_server ;;
  esac | while read -r _ used free _; do
    case $used$free in "" | *[!0-9]*) continue ;; esac
    if [ $((free * 100)) -lt $(((used + free) * RESERVE_PERCENT)) ]; then say full; else say room; fi
  done
}

# As `patiently`. On a disk of the cluster, restic is stopped when it reaches the share that stays free.
write() {
  local disk code=0 full="its disk has less than ${RESERVE_PERCENT:-} % free, which the cluster needs: free some, or name another destination"
  [ -n "${RESERVE_PERCENT:-}" ] || { patiently "$@"; return; }
  rm -f "$work/disk" "$work/full"
  mkfifo "$work/disk"
  # No open may wait for the other end: BusyBox's shell exits if a child of it ends meanwhile.
  # shellcheck disable=SC2094 # a pipe, not a file
  exec 9<>"$work/disk" 8>"$work/disk" 4<"$work/disk" 9>&-
  (exec >&8 2>/dev/null 4<&- 8>&- && watch_disk) &
  exec 8>&-
  read -r disk <&4 || full="it does not tell its free space"
  if [ "$disk" = room ]; then
    (while read -r disk; do
      [ "$disk" = room ] || { : >"$work/full" && kill "$(cat "$work/pid")"; }
    done <&4) >/dev/null 2>&1 &
    disk=$!
    patiently "$@" || code=$?
    # It has ended already if the connection has.
    kill "$disk" 2>/dev/null || true
  else
    code=1
    : >"$work/full"
  fi
  exec 4<&-
  if [ "$code" != 0 ] && [ -e "$work/full" ]; then problem "$full"; fi
  return "$code"
}

# Copies what the repository in use lacks: all that the other keeper has, and from other places what is
# newer than its own. They are not pruned, so their older backups would come back after each pruning.
# Earlier formats wrote a backup to each keeper at another time of the same day. Usage: catch_up TAG|''
catch_up() {
  local password from ids
  jq -r --arg tag "$1" --rawfile keepers "$work/keepers" 'env.RESTIC_REPOSITORY as $here
    | map(select(.own and ($tag == "" or .tag == $tag))) | [group_by(.tag)[]
      | (map(select(.repository == $here).generation) | max // 0) as $newest
      | group_by(if .format < 3 then .time[:10] else .generation end)[] | select(all(.repository != $here))
      | map(select(.generation > $newest or (.repository as $at | $keepers | contains(" \($at)\n"))))
      # restic has one set of keys for S3.
      | map(select([.repository, $here] | all(startswith("s3:")) | not))
      | .[0].repository as $from | .[] | select(.repository == $from)]
    | group_by(.repository)[] | "\(.[0].password) \(.[0].repository) \(map(.id) | join(" "))"' "$work/copies" >"$work/lacking" || return
  while read -r password from ids <&7; do
    log_in "$from"
    # shellcheck disable=SC2086 # one word for each ID
    write --quiet copy --from-password-file "$password" --from-repo "$from" $ids ||
      { problem "it did not get the backups that it has missed" && return 1; }
  done 7<"$work/lacking"
}
