# shellcheck shell=dash
# shellcheck disable=SC2154 # common.sh, repository.sh and room.sh assign the rest
# Sourced: choosing a backup and downloading it.

# Lists the backups to try in the file `chosen`, the best first. Usage: choose TAG latest|DAY|TIME|ID|@GENERATION
choose() {
  jq -r --arg tag "$1" --arg copy "$2" '.[] | IN(.tag, .of; $tag) as $counts | select(
      if $copy == "latest" then $counts
      elif $copy | contains("-") then $counts and .time[:$copy | length] <= $copy
      else ($counts or .tag == $tag + "-before-restore") and ("@\(.generation)" == $copy or (.id | startswith($copy))) end)
    | "\(.id) \(.generation) \(.time) \(.format) \(.whole) \(.kilobytes) \(.password) \(.root) \(.repository)"' "$work/copies" >"$work/chosen" ||
    fail "the list of backups cannot be read"
  [ -s "$work/chosen" ]
}

# Fails if TAG may have a newer backup than those that were found. Each backup is at the destination
# or on two hosts. NEWEST is the highest generation that the cluster has seen.
require_newest() {
  [ -s "$work/unread" ] || { require_known; return; }
  awk -v candidates=" $candidates " '$1 != "open" && $1 != "missing" && index(candidates, " " $3 " ")' "$work/states" >"$work/silent"
  jq -e --rawfile keepers "$work/keepers" --argjson silent "$(wc -l <"$work/silent")" 'map(select(IN(.tag, .of; env.TAG))) | .[0].generation as $best
    | $silent < 2 and $best >= (env.NEWEST // 0 | tonumber)
    and any(.generation == $best and (.repository as $at | $keepers | contains(" \($at)\n")))' "$work/copies" >/dev/null ||
    fail "$(problems unread)"
}

# All places have answered, but one may have lost files, or have been left out. Only the user may settle
# for older data. Releases without marks wrote a backup to each keeper at another time of the same day.
require_known() {
  local found
  found=$(jq -r '(env.NEWEST // 0 | tonumber) as $known | select(any(.generation == $known and .of == env.TAG + "-empty") | not)
    | map(select(IN(.tag, .of; env.TAG)))[0] // empty
    | select(.generation < $known and (.mark != "" or .time[:10] != ($known | todate[:10])))
    | "\(.repository) has that of \(.time)"' "$work/copies") || fail "the list of backups cannot be read"
  [ -z "$found" ] || fail "no place has its newest backup, and $found: bring the newest back, or take the older one with bramble apps restore"
}

# That of the newest backup of TAG that has one; see common.sh.
newest_mark() { jq -r 'map(select(.own and IN(.tag, .of; env.TAG) and .mark != ""))[0].mark // empty' "$work/copies"; }

# Reads a line of `chosen`, and makes its repository the one in use.
# shellcheck disable=SC2034 # restic reads them
next_copy() {
  read -r id order time written whole kilobytes RESTIC_PASSWORD_FILE root RESTIC_REPOSITORY || return
  log_in "$RESTIC_REPOSITORY"
  [ "$written" -le "$format" ] ||
    fail "the backup of $time has format $written, and this Bramble reads up to $format: update Bramble"
}

cannot_read() { fail "the backup of $time cannot be read: $(last_failure)"; }

# Reads a file of the backup's folder `databases`. It returns a failure if the backup lacks the file or
# has lost it, and exits if that cannot be told. Usage: read_saved NAME FILE
read_saved() {
  ! run --no-lock dump "$id" "$root/databases/$1" >"$2" 2>/dev/null || return 0
  grep -q 'not found in snapshot' "$work/complaints" || shows_damage || cannot_read
  return 1
}

# Usage: some_of FILE
some_of() { awk 'NR <= 3 {printf "%s%s", (NR > 1 ? ", " : ""), $0} END {if (NR > 3) printf " and %d more", NR - 3}' "$1"; }

# restic checks each block against its hash. A job may make no device files, a volume may take no
# extended attributes, and a NAS may let nobody give files away: none is a reason to give up the other
# files. Nor is a link without a target, which restic saves if the link vanishes while it is read. An NFS
# client shows each file's mode as the attribute system.nfs4_acl, which cannot be removed.
# Usage: restore_to FOLDER OPTION...
restore_to() {
  : >"$work/left-out"
  within_room with_progress "$work/summary" run --quiet --json --no-lock restore "$id:$root" --sparse \
    --exclude-xattr 'security.*' --exclude-xattr 'trusted.*' --exclude-xattr 'system.nfs4_*' --target "$@" 2>"$work/errors" ||
    jq -Rnr '[inputs | fromjson?] | map(select(.item and (.error.message | startswith("symlink  /") | not))) as $errors
      | if any(.message // "" | test("There were [0-9]+ errors")) and all($errors[]; .error.message | test("^(mknod|xattr|lchown).*(not permitted|not supported)$"; "ip"))
        then $errors[].item | ltrimstr("/config/") else error end' "$work/errors" >"$work/left-out" 2>/dev/null || { show_errors "$work/errors" && return 1; }
}

# Usage: download FOLDER OPTION...
download() {
  restore_to "$@" || return
  if grep -qi '"message":"lchown' "$work/errors"; then
    note "the files do not get their owners back, because the volume does not let root change them: on a NAS, set no_root_squash"
  elif [ -s "$work/left-out" ]; then
    note "device files or extended attributes are not restored: $(some_of "$work/left-out")"
  fi
  mkdir -p "$1/config" "$1/databases"
}

# Prints the names in a file that a download lacks. Usage: lacking FOLDER FILE
lacking() { while IFS= read -r name; do [ -e "$1/config/$name" ] || [ -e "$1/databases/$name" ] || say "$name"; done <"$2"; }

# In restic's patterns, `?` stands for any one character. A database needs its journals. Usage: patterns_of FILE FOLDERS
patterns_of() {
  jq -Rr --arg folders "$2" 'gsub("[\\[\\]*\\\\$\\s\ufffd]"; "?") | . + ("", "-wal", "-journal") | "/\($folders | split(" ")[])/\(.)"' "$1"
}

# Prints the size and the path of what older backups have for a list in the chosen one.
# Usage: older_files missing|damaged FOLDERS
older_files() (
  local newest="$order"
  { grep -q " \./databases/\.bramble-$1\$" "$work/listed" && read_saved ".bramble-$1" "$work/sought" && choose "$TAG" latest; } || exit 0
  while [ -s "$work/sought" ] && next_copy <&6; do
    [ "$order" -lt "$newest" ] || continue
    patterns_of "$work/sought" "$2" >"$work/wanted"
    compare "$work/nothing" --include-file "$work/wanted" >&2 || { shows_damage && continue; } || cannot_read
    newest=$order
    planned_writes >"$work/offered"
    cat "$work/offered"
    cut -d / -f 3- "$work/offered" >"$work/names"
    lines_of "$work/sought" outside "$work/names" >"$work/rest"
    mv "$work/rest" "$work/sought"
    [ "$1 $whole" != "missing true" ] || break
  done 6<"$work/chosen"
)

# The room that `fetch_missing` and `replace_damaged` need.
older_kilobytes() {
  older_files missing "config databases" >"$work/older-files"
  older_files damaged databases >>"$work/older-files"
  awk '!seen[substr($0, length($1) + 1)]++ {print $1 + 1}' "$work/older-files" | total
}

# Files that a backup could not read come from the last one that could. They are downloaded first, so
# that their folders get the owners, modes and times of the newer backup. Usage: fetch_missing FOLDER
fetch_missing() (
  local newest="$order"
  read_saved .bramble-missing "$work/missing" || : >"$work/missing"
  # A backup of an earlier release has no such list.
  [ -s "$work/missing" ] || note "this backup lacks files that could not be read: bramble apps backups lists the complete ones"
  choose "$TAG" latest || : >"$work/chosen"
  while [ -s "$work/missing" ] && next_copy <&6; do
    [ "$order" -lt "$newest" ] || continue
    patterns_of "$work/missing" "config databases" >"$work/wanted"
    download "$1" --include-file "$work/wanted" --overwrite never || {
      shows_damage || cannot_read
      # restic leaves the files that it could not complete, and would not write them again.
      jq -Rr 'fromjson? | .item // empty' "$work/errors" | while IFS= read -r name; do [ ! -f "$1$name" ] || rm -f "$1$name"; done
      continue
    }
    newest=$order
    lacking "$1" "$work/missing" >"$work/rest"
    grep -vxFf "$work/rest" "$work/missing" >"$work/older" || :
    [ -s "$work/rest" ] || cp "$work/missing" "$work/older"
    [ ! -s "$work/older" ] || note "$(some_of "$work/older") could not be read for this backup, and came from that of $time"
    mv "$work/rest" "$work/missing"
    [ "$whole" = false ] || break
  done 6<"$work/chosen"
  [ ! -s "$work/missing" ] || note "this backup lacks what could not be read: $(some_of "$work/missing")"
  find "$1" -type d ! -perm -200 -exec chmod u+w {} +
)

# A database that was damaged when it was saved comes from the newest backup that has it whole. The
# damaged file stays too: SQLite can recover much of it, and earlier releases took healthy ones for damaged.
replace_damaged() {
  local name part wanted="$time" kept
  kept=.before-restore-$(stamp)-damaged
  [ -e "$1/databases/.bramble-damaged" ] || return 0
  while IFS= read -r name; do
    (
      choose "$TAG" "$wanted"
      while next_copy <&6; do
        read_saved "$name" "$1/whole" || continue
        mkdir -p "$(dirname "$1/config/$kept/$name")" || exit
        mv "$1/config/$name" "$1/config/$kept/$name" && mv "$1/whole" "$1/config/$name" && rm -f "$1/config/$name-shm" || exit
        copy_access "$1/config/$kept/$name" "$1/config/$name"
        for part in "$name-wal" "$name-journal"; do
          [ ! -e "$1/config/$part" ] || mv "$1/config/$part" "$1/config/$kept/$part" || exit
          read_saved "$part" "$1/whole" || continue
          mv "$1/whole" "$1/config/$part" || exit
          copy_access "$1/config/$name" "$1/config/$part"
        done
        note "$name was damaged, and comes from the backup of $time; the damaged file is in $kept in the volume"
        exit 0
      done 6<"$work/chosen"
      note "$name is damaged in every backup"
    ) || return
  done <"$1/databases/.bramble-damaged"
}

# Runs in `databases`, with a scratch file as $0. Each folder keeps its mode and its time.
# shellcheck disable=SC2016 # the inner shell expands them
replace_originals='for f; do
  to=../config/${f%/*} && mkdir -p "$to" && mode=$(stat -c %a "$to") && touch -r "$to" "$0"
  chmod u+w "$to"
  if [ "$STEP" = move ]; then mv -f "$f" "../config/$f"; else
    for old in "../config/$f-wal" "../config/$f-shm" "../config/$f-journal"; do [ ! -f "$old" ] || [ -L "$old" ] || rm -f "$old"; done
  fi
  chmod "$mode" "$to" && touch -r "$0" "$to"
done'

# The copies of SQLite databases take the places of the originals.
assemble() {
  local step
  [ ! -e "$1/databases/.bramble-dump" ] || [ -n "${LOADS_DUMP:-}" ] ||
    fail "the backup of $time is a dump, which the app would not load: give it the key dump again"
  replace_damaged "$1" && rm -f "$1"/databases/.bramble-* || return
  # A copy may have journals of its own, so those of the originals go first.
  for step in clear move; do
    (cd "$1/databases" && STEP=$step find . -type f -exec sh -ec "$replace_originals" "$work/time" {} +) || return
  done
}

# As `make_room`, for the dump of a database. Usage: prepare_folder FOLDER
prepare_folder() {
  remove "$1"
  mkdir -p "$1"
  room=$(room_in "$1") verdict=ready
  fits "$room" || verdict=large needed=$kilobytes
}

is_safety_copy() { choose_safety_copy && grep -q "^$id " "$work/chosen"; }

# Downloads the first of `chosen` that can be read. If that is the safety copy in the place of a damaged
# backup, `given_up` is the time of that backup. Usage: fetch FOLDER
fetch() {
  local unread="" first="" tried=0 why="" doubt=""
  cp "$work/chosen" "$work/trying"
  # shellcheck disable=SC2094 # it is only read
  while next_copy <&5; do
    if [ "$KIND" = volume ]; then make_room "$1"; else prepare_folder "$1"; fi
    if [ "$verdict" = large ]; then
      # See `choose_after_clearing` in restic.sh.
      if is_safety_copy && ! tail -n 1 "$work/trying" | grep -q "^[^ ]* $order "; then continue; fi
      no_room "$needed" "$room"
    fi
    [ "$verdict" != ready ] || mkdir -p "$1"
    first=${first:-$order}
    cp "$work/notes" "$work/earlier-notes"
    if [ "$verdict" = ready ] && { [ "$whole" = true ] || fetch_missing "$1"; } &&
      download "$1" --overwrite if-changed && assemble "$1"; then
      [ "$first" = "$order" ] || note "the newer backup of $unread is damaged"
      [ ! -s "$work/unread" ] || note "$(problems unread)"
      [ ! -s "$work/damaged" ] || note "$(problems damaged)"
      return 0
    fi
    cp "$work/earlier-notes" "$work/notes"
    if [ "$verdict" = ready ] && [ "$(room_in "$1")" -le 0 ]; then
      # The download of a cleared volume has the last whole copy of a file that is damaged in the backups.
      if ! is_cleared || is_readable; then remove "$1"; fi
      fail "the disk ran full while the backup of $time was downloaded"
    fi
    # Only damage to each of its copies is a reason to take an older backup. It must show twice, since
    # a prune moves data while it is read. A keeper that is away may have a whole copy.
    why=$(last_failure)
    { shows_damage && ! is_readable && shows_damage; } || doubt=$why
    if [ "$(grep -c "^[^ ]* $order " "$work/trying")" -le $((tried += 1)) ]; then
      [ -z "$doubt" ] || fail "the backup of $time could not be downloaded: $doubt"
      [ ! -s "$work/problems" ] || fail "the backup of $time is damaged at $RESTIC_REPOSITORY, and may be whole at $(problems)"
      tried=0
      # The download has files of the volume that were not read back, and an older backup would drop them.
      if ! is_safety_copy && choose_safety_copy; then
        # shellcheck disable=SC2034 # restic.sh reads it
        given_up=$time
        fetch "$1"
        return
      fi
    fi
    unread=${unread:-$time}
  done 5<"$work/trying"
  fail "no backup can be read: $why"
}

is_readable() { run --no-lock dump "$id" / >/dev/null; }
