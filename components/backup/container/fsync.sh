# shellcheck shell=bash
# Passes restic's SFTP requests on, and has the server put each file on its disk first. It runs in BusyBox's ash.
# restic writes a file under another name and renames it, but over SFTP it never syncs. So a power cut
# would leave empty files with good names, also after a pruning has deleted what they replace.
# restic accepts no answer that it has not asked for, so the syncs have a connection of their own.
# Bytes are written as od prints them: " 00 1f". The packets are those of version 3 of SFTP.
# Usage: fsync.sh COMMAND...      which connects to the server
set -eu

# Programs would read ahead, and each costs a process. A zero is the empty text. Usage: byte VARIABLE
byte() { IFS='' read -r -d '' -n 1 "$1"; }

# Prints the next bytes, and fails if there are fewer. Usage: take COUNT
take() {
  local left="$1" one
  while [ $((left -= 1)) -ge 0 ]; do
    byte one || return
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

# Fails if the server cannot open the path, or reports an error of its disk. Some servers cannot sync. Usage: flush PATH
flush() {
  local handle status
  case $greeting in *"$fsync"*) ;; *) return 0 ;; esac
  ask " 03$zero$(with_length "$1") 00 00 00 01$zero"
  [ "${answer:0:3}" = " 66" ] || return 1
  handle=${answer:15}
  ask " c8$zero$fsync$handle"
  status=${answer:15:12}
  ask " 04$zero$handle"
  [ "$status" != " 00 00 00 04" ]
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

# A packet begins with four bytes of length and one of type. Most are writes of one size, and cost one process each.
# shellcheck disable=SC2154 # `byte` assigns them
while byte a && byte b && byte c && byte d && byte e; do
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
      body=$(take "$size")
      request=${body:12}
      case ${header:12}$request in
        " 0d"*) if [ -n "$folder" ]; then connect "$@" && flush_folder; fi ;;
        " 12"* | " c8$rename"*) before_rename "${request#"$rename"}" "$@" ;;
      esac
      send "$header$body"
      ;;
    *)
      send "$header"
      dd bs="$size" count=1 iflag=fullblock status=none
      ;;
  esac
done
