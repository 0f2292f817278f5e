# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # shared with common.sh, volume.sh and fetch.sh
# Sourced: lets a download start from the files that are there already. The folder of the download gets
# a hard link to each file of the volume that has the backup's contents, and keeps what an interrupted
# download has fetched. restic writes into existing files, so no link to any other file may stay.

# The changed files of a database are useless without its others, so all of them are kept aside. The names
# are those of SQLite, PostgreSQL, MariaDB, MongoDB, and LevelDB or RocksDB. Usage: unlink_databases FOLDER
unlink_databases() {
  find "$1" -type f \( -name '*-wal' -o -name '*-journal' -o -name PG_VERSION -o -name ibdata1 -o -name WiredTiger \
    -o -name 'MANIFEST-[0-9]*' \) -print0 >"$work/signs"
  # shellcheck disable=SC2016 # the inner shell expands them
  xargs -0r sh -ec 'for f; do
    case $f in
      *-wal | *-journal) [ ! -f "${f%-*}" ] || rm -f "$f" "${f%-*}" ;;
      *) find "${f%/*}" -type f -exec rm -f {} + ;;
    esac
  done' sh <"$work/signs"
}

# Links the volume's files into an empty folder. Usage: link_volume FOLDER
link_volume() {
  local user
  user=$(stat -c %u "$1")
  # A file that cannot be linked is downloaded.
  # shellcheck disable=SC2016 # the inner shell expands them
  own_files ! -name .bramble -exec sh -c 'cp -al "$@" "$0/"' "$1" {} + 2>/dev/null || true
  open_folders "$1"
  unlink_databases "$1"
  # Two names of one file may be two files in the backup.
  find "$1" ! -type d \( ! -type f -o ! -links 2 \) -exec rm -f {} +
  # Only root can give the backup's mode and time to a file of another user.
  [ "$user" = 0 ] || find "$1" -type f ! -user "$user" -exec rm -f {} +
}

# Prints a line for files in a folder: size, day, time, zone, mode, user, group and path. Usage: describe FOLDER TEST...
describe() (cd "$1" && shift && find . -type f ! -path "$with_newline" "$@" -exec stat -c '%s %y %a %u %g %n' {} +)

paths() { cut -d ' ' -f 8-; }

# Adds up the sizes with which lines begin, as kilobytes in whole blocks.
total() { awk '{sum += int(($1 + 4095) / 4096) * 4} END {printf "%.0f\n", sum}'; }

# Describes the files of the chosen backup in the same way in `listed`, and counts its `folders`.
# Go has the bits for setuid, setgid and sticky at 23, 22 and 20.
list_backup() {
  run --no-lock --json ls "$id:$root" | jq -r 'def bits($from; $count): (.mode // 0) / pow(2; $from) | floor % pow(2; $count);
    if .type == "dir" then "folder" else select(.type == "file" and (.path | contains("\n") | not))
    | (2000 * bits(22; 2) + 1000 * bits(20; 1) + 100 * bits(6; 3) + 10 * bits(3; 3) + bits(0; 3)) as $mode
    | "\(.size) \(.mtime[:10]) \(.mtime[11:19]).\((.mtime[20:-1] + "000000000")[:9]) +0000 \($mode) \(.uid) \(.gid) .\(.path)" end' >"$work/listed" &&
    [ "$(cat "$work/code")" = 0 ] && folders=$(awk '$0 == "folder" {count++} END {print count + 0}' "$work/listed")
}

# Prints the files for which restic has planned an action. JSON has no way to write a name that is not
# UTF-8, so such a file is downloaded. Usage: planned unchanged|updated
planned() { jq -r --arg action "$1" 'select(.action == $action).item | select(contains("\n") or contains("\ufffd") | not) | "." + .' "$work/plan"; }

# Puts into the folder all files that may be of use. Usage: gather FOLDER
gather() {
  keep_downloaded "$1"
  if [ "$1" = "$stage/fetched" ] && has_files &&
    has_room_for_folders "$(find "$config" -type d 2>/dev/null | wc -l)" && mkdir "$1/linked" 2>/dev/null; then
    link_volume "$1/linked"
    if [ -d "$1/config" ]; then
      # A name may be a file on one side and a folder on the other. That file is downloaded again.
      cp -alf "$1/config/." "$1/linked/" 2>/dev/null || true
      remove "$1/config"
    fi
    mv "$1/linked" "$1/config"
  fi
  find "$1" -type f -path "$with_newline" -exec rm -f {} +
}

# Leaves in `plan` what a download would do. This compares contents, since a file that has gone bad keeps
# its size and its time. Usage: compare FOLDER OPTION...
compare() {
  with_progress "$work/plan" run --json --no-lock restore "$id:$root" --dry-run --verbose=2 --target "$@" 2>"$work/errors" ||
    { show_errors "$work/errors" && return 1; }
}

# Prints the size and the path of each file that the plan would write.
planned_writes() { jq -r 'select(.action == "restored" or .action == "updated") | "\(.size // 0) \(.item | split("\n") | join("?"))"' "$work/plan"; }

# Leaves in the folder only what the plan can use. Lists in `begun` the files of which a part was downloaded,
# and in `retouched` the links whose owner, mode or time is not that of the backup. Usage: drop_useless FOLDER
drop_useless() {
  (cd "$1" && find . -type f -links 1) >"$work/downloaded"
  planned updated | lines_of - in "$work/downloaded" >"$work/begun"
  # restic trusts a file that has the backup's size and time, whatever a power cut has left of it.
  on_files "$1" touch <"$work/begun"
  planned unchanged | cat - "$work/begun" >"$work/useful"
  (cd "$1" && find . -type f) >"$work/present"
  lines_of "$work/present" outside "$work/useful" >"$work/useless"
  on_files "$1" rm -f <"$work/useless"
  remove_empty "$1"
  describe "$1" -links +1 >"$work/links"
  lines_of "$work/links" outside "$work/listed" >"$work/retouched"
}

# Sets `needed` to the kilobytes that the download will add to the disk. Usage: estimate FOLDER
estimate() {
  local files rest
  planned_writes >"$work/writes"
  files=$(total <"$work/writes")
  # Folders, the names in them, the restore's own files, and what comes from older backups.
  rest=$((4 * (folders - $(find "$1" -type d | wc -l)) + $(wc -l <"$work/writes") / 16 + 24))
  older_kilobytes >"$work/older-size"
  rest=$((rest + $(cat "$work/older-size")))
  needed=$((files + rest))
  [ "$needed" -gt "$(room_in "$config")" ] || return 0
  # restic fills the holes of a file that it continues. So only those stay that have all their blocks.
  on_files "$1" stat -c '%b %s %n' <"$work/begun" | awk '$1 * 512 >= $2' | sed 's/^[0-9]* //; s/ \./ /' |
    lines_of - in "$work/writes" >"$work/allocated"
  sed 's/^[0-9]* /./' "$work/allocated" >"$work/continued"
  lines_of "$work/begun" outside "$work/continued" | on_files "$1" rm -f
  files=$((files - $(total <"$work/allocated")))
  # A dump was not among the files that were measured.
  if ! grep -q ' \./databases/\.bramble-dump$' "$work/listed" && measured; then
    measured=$((measured - $(kilobytes_in "$1") + 4 * $(find "$1" -type d | wc -l)))
    [ "$measured" -lt 0 ] || [ "$measured" -ge "$files" ] || files=$measured
  fi
  needed=$((files + rest))
}

# A link shares its owner, mode and time with the volume's file, which must keep its own. Usage: copy_retouched FOLDER
copy_retouched() {
  # shellcheck disable=SC2016 # the inner shell expands them
  paths <"$work/retouched" | on_files "$1" sh -ec 'rm -f "$@"; for f; do cat "$0/$f" >"$f"; done' "$backup"
}

# Links files of the volume to the paths at which the backup has one of their size and time, if possible
# of their name too. Nothing of them could be kept aside, so this is for a volume that gets a safety copy.
# It fails if there are none. Usage: link_renamed FOLDER
link_renamed() {
  local user from to
  has_room_for_folders "$folders" || return
  user=$(stat -c %u "$1")
  describe "$config" -links 1 -size +0 ! -path './.restoring/*' ! -path './lost+found/*' 2>/dev/null >"$work/loose"
  awk -v user="$user" -v ignored=" .bramble ${IGNORED:-} " '
    FILENAME == ARGV[1] {has[$0]; next}
    {path = substr($0, index($0, " ./") + 1); last = split(path, parts, "/"); alike = $1 " " $2 " " $3; named = alike " " parts[last]}
    FILENAME == ARGV[2] {if ((user == 0 || user == $6) && !index(ignored, " " parts[2] " ")) source[alike] = source[named] = path; next}
    (path in has) || !(alike in source) {next}
    {from = source[named in source ? named : alike]; if (!used[from]++) print from "\n" path}
  ' "$work/useful" "$work/loose" "$work/listed" >"$work/renamed"
  # A file that cannot be linked is downloaded.
  while IFS= read -r from && IFS= read -r to; do
    { [ -d "$1/${to%/*}" ] || mkdir -p "$1/${to%/*}"; } && ln "$config/$from" "$1/$to"
  done <"$work/renamed" 2>/dev/null
  [ -s "$work/renamed" ]
}
