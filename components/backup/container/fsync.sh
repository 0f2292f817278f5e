# shellcheck shell=bash source-path=SCRIPTDIR
# Passes restic's SFTP requests on, and has the server put each file on its disk first. It runs in BusyBox's ash.
# restic writes a file under another name and renames it, but over SFTP it never syncs. So a power cut
# would leave empty files with good names, also after a pruning has deleted what they replace.
# restic accepts no answer that it has not asked for, so the syncs have a connection of their own.
# Bytes are written as od prints them: " 00 1f". The packets are those of version 3 of SFTP.
# Usage: fsync.sh COMMAND...      which connects to the server
# If the server cannot sync, this makes the file that UNSYNCED names.
set -eu
. "${0%/*}/spool.sh"

# Programs would read ahead, and each costs a process. A zero is the empty text. Usage: byte VARIABLE
byte() { IFS='' read -r -d '' -n 1 "$1"; }

# Prints the next bytes, and fails if there are fewer. Usage: take COUNT [READER]
take() {
  local left="$1" one
  while [ $((left -= 1)) -ge 0 ]; do
    "${2:-byte}" one || return
    printf ' %02x' "'$one"
  done
}

send() { printf %b "${1// /\\x}"; }
with_length() { printf ' 00 00 %02x %02x%s' $((${#1} / 3 / 256)) $((${#1} / 3 % 256)) "$1"; }
string() { with_length "$(printf %s "$1" | take ${#1})"; }

zero=" 00 00 00 00"
fsync=$(string fsync@openssh.com)
rename=$(string posix-rename@openssh.com)
here=$(string .)
greeting="" folder="" last=""

fail() { echo "the server cannot put the backup on its disk: $1" >&2 && exit 1; }

# Leaves the server's packet in `answer`. Usage: answers PACKET
answers() {
  (send "$(with_length "$1")") >&5 2>/dev/null || return
  answer=$(take 4 <&6) && answer=$(take $((0x${answer// /})) <&6)
}

ask() { answers "$1" || fail "its second connection has ended"; }

# A NAS may end a connection that is idle while restic reads the volume. Usage: connect COMMAND...
connect() {
  local pipes
  if [ -n "$greeting" ] && answers " 10$zero$here"; then return; fi
  pipes=$(mktemp -d)
  mkfifo "$pipes/to" "$pipes/from"
  # No open may wait for the other end: BusyBox's shell exits if a child of it ends meanwhile.
  # shellcheck disable=SC2094 # pipes, not files
  exec 9<>"$pipes/to" 5>"$pipes/to" 7<"$pipes/to" 9<>"$pipes/from" 8>"$pipes/from" 6<"$pipes/from" 9>&-
  "$@" <&7 >&8 5>&- 6<&- &
  exec 7<&- 8>&-
  ask " 01 00 00 00 03"
  greeting=$answer
}

cannot_sync() { : >"${UNSYNCED:-/dev/null}"; }

# Fails if the server cannot open the path, or reports an error of its disk. Some servers cannot sync. Usage: flush PATH
flush() {
  local handle status
  case $greeting in *"$fsync"*) ;; *) cannot_sync; return ;; esac
  ask " 03$zero$(with_length "$1") 00 00 00 01$zero"
  [ "${answer:0:3}" = " 66" ] || return 1
  handle=${answer:15}
  ask " c8$zero$fsync$handle"
  status=${answer:15:12}
  ask " 04$zero$handle"
  [ "$status" != " 00 00 00 04" ] || return
  # A server may offer the extension and still refuse it. For a folder that is common.
  [ "$status" = "$zero" ] || [ "$1" = "$folder" ] || cannot_sync
}

# A new name is on the disk once its folder is. restic removes its lock last, so that follows every rename.
# Some servers open no folder.
flush_folder() {
  [ -z "$folder" ] || flush "$folder" || true
  folder=""
}

# Usage: before_rename PATHS COMMAND...
before_rename() {
  local path="${1:12:$((3 * 0x${1:7:2}${1:10:2}))}"
  shift
  # restic ignores an empty lock.
  case $(send "${path% 2f *}") in */locks) return ;; esac
  connect "$@"
  flush "$path" || fail "check that its disk has room and no errors, and that the user may read the backups"
  flush_folder
  folder=${path% 2f *}
}

# A packet begins with four bytes of length and one of type. Most are writes of one size.
# shellcheck disable=SC2154 # `request_byte` assigns them
while request_byte a && request_byte b && request_byte c && request_byte d && request_byte e; do
  # A zero is read as an empty text, and another byte may be a comma.
  bytes=${a:-00},${b:-00},${c:-00},${d:-00},$e
  if [ "$bytes" != "$last" ]; then
    last=$bytes
    header=$(printf ' %02x' "'$a" "'$b" "'$c" "'$d" "'$e")
    size=$((0x${header// /} / 256 - 1))
  fi
  case ${header:12} in
    # REMOVE, RENAME and EXTENDED.
    " 0d" | " 12" | " c8")
      body=$(take "$size" request_byte)
      request=${body:12}
      case ${header:12}$request in
        " 0d"*) if [ -n "$folder" ]; then connect "$@" && flush_folder; fi ;;
        " 12"* | " c8$rename"*) before_rename "${request#"$rename"}" "$@" ;;
      esac
      send "$header$body"
      ;;
    *)
      send "$header"
      pass "$size"
      # A WRITE of the full 32 KiB is seldom the last.
      if [ "${header:12}" = " 06" ] && [ "$size" -gt 32768 ]; then
        start_spool
        pass_alike "$header" "$size"
      fi
      ;;
  esac
done
