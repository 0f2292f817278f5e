# shellcheck shell=bash
# Sourced by fsync.sh: reads restic's requests, and passes its writes on in bulk.
# Only a new `dd` copies an exact number of bytes, and one for each write of 32 KiB would add half to
# the cost of a backup. A pipe does not show how many writes follow. So during an upload, the input goes
# through a file in memory: the spool, on descriptor 4. Once that is used up, the input is read directly again.

has_spool=""

cannot_spool() { echo "the job cannot buffer its upload in /dev/shm" >&2 && exit 1; }

# Collects the next 16 MiB at most; a pod has 64 MiB there. Without that folder, the writes pass one by one.
# The file on descriptor 3 gets the exit code. Both lose their names, so that a killed job leaves nothing.
start_spool() {
  local folder
  [ -z "$has_spool" ] && [ -w /dev/shm ] || return 0
  folder=$(mktemp -d -p /dev/shm)
  has_spool=yes
  # shellcheck disable=SC2094 # it is read while it grows
  exec 7<&0 8>"$folder/data" 4<"$folder/data" 3>"$folder/code"
  rm -r "$folder"
  # This reserves room for the code, which must also arrive when the data has filled the folder.
  printf ' ' >&3 || cannot_spool
  # It is no child of this shell, since the end of a child would interrupt a write of BusyBox's printf.
  (
    exec >&8 5>&- 6<&-
    set +e
    { dd bs=64k count=256 status=none <&7; echo $? >&3; } &
  )
  exec 7<&- 8>&-
}

# Repeats a command until the spool has a byte for it, and fails if no more will come. Usage: from_spool COMMAND...
from_spool() {
  local code tries=0
  while [ -n "$has_spool" ]; do
    # The code is read first, because the last bytes may arrive between the two looks.
    read -r code </proc/self/fd/3 || code=""
    if "$@" <&4; then return 0; fi
    case $code in
      "") if [ $((tries += 1)) -le 10 ]; then sleep 0.01; else sleep 0.1; fi ;;
      0) has_spool="" && exec 3>&- 4<&- ;;
      *) cannot_spool ;;
    esac
  done
  return 1
}

# Usage: request_byte VARIABLE
request_byte() { from_spool byte "$1" || byte "$1"; }

# Leaves in `position` how much of the spool has been read, and in `unread` how much has not.
has_unread() {
  read -r _ position </proc/self/fdinfo/4 && unread=$(stat -Lc %s /proc/self/fd/4) || exit
  [ $((unread -= position)) -gt 0 ]
}

copy() { dd bs="$1" count=1 iflag=fullblock status=none; }

# Passes the next bytes on. Usage: pass COUNT
pass() {
  local left="$1" part
  while [ "$left" -gt 0 ] && from_spool has_unread; do
    part=$((unread < left ? unread : left))
    copy "$part" <&4
    left=$((left - part))
  done
  [ "$left" = 0 ] || copy "$left"
}

# Passes on the whole packets in the spool, up to the first with another header. Usage: pass_alike HEADER SIZE_OF_BODY
pass_alike() {
  local length=$((5 + $2)) count
  from_spool has_unread || return 0
  # A batch costs several processes, so a small one gets a moment to grow. restic sends 4 MiB ahead.
  if [ "$unread" -lt 1048576 ]; then sleep 0.03 && has_unread; fi
  [ "$unread" -ge "$length" ] || return 0
  # This format prints the first five bytes of each packet, and skips the others.
  count=$(busybox hexdump -v -s "$position" -n $((unread / length * length)) -e '5/1 " %02x" 1/'"$2"' "%.0s" "\n"' /proc/self/fd/4 |
    awk -v header="$1" '$0 != header {exit} {count++} END {print count + 0}')
  [ "$count" = 0 ] || dd bs="$length" count="$count" iflag=fullblock status=none <&4
}
