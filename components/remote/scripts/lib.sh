# shellcheck shell=bash
# Sourced by every script that runs on a host.
set -euo pipefail
# The trap below holds in functions too.
set -o errtrace
# The end of a pipeline runs in this shell, so that `... | install_text` counts its change.
shopt -s lastpipe
umask 077
export LC_ALL=C
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export DEBIAN_FRONTEND=noninteractive

# What Bramble wants (written by the program) and what it knows (written by the scripts).
# shellcheck disable=SC2034
readonly desired_dir=/etc/bramble
# shellcheck disable=SC2034
readonly state_dir=/var/lib/bramble

# A run that would change something in check mode ends with this code.
readonly exit_would_change=10

mode=converge
changes=0
has_locked=no

say() { printf '%s\n' "$*"; }

first_stderr=$(readlink /proc/$$/fd/2) || first_stderr=unknown

# Why a script ends is told even from a function whose errors are hidden, by the copy that bash keeps
# meanwhile. A copy of our own would keep the SSH session open for any process that stays behind.
restore_stderr() {
  local fd
  for fd in "/proc/$$/fd/"[1-9]*; do
    if [[ $(readlink "$fd") == "$first_stderr" ]]; then exec 2>&"${fd##*/}" && return 0; fi
  done
}

# A subshell that has told why it fails ends with this code, and the script then with 1.
readonly exit_explained=113

fail() {
  [[ $BASHPID != "$$" ]] || restore_stderr
  printf 'bramble: %s: %s\n' "$(uname -n)" "$*" >&2
  # Bash skips the trap below a condition, so a caller who expects the failure sees 1.
  (exit "$exit_explained")
  exit 1
}

# Names where `set -e` ends the script, and never the command, which may hold a secret. A subshell leaves
# that to its caller, who may expect the failure. Another script speaks for itself: call it with `|| exit`.
# The line does not begin as those of `fail` do, which the CLI prefers.
unexpected_exit() {
  [[ $1 -ne $exit_explained ]] || exit $((BASHPID == $$ ? 1 : exit_explained))
  [[ $BASHPID == "$$" && $- == *e* ]] || return 0
  local frame places=""
  for ((frame = 1; frame < ${#BASH_SOURCE[@]}; frame++)); do
    places+="${places:+, from }${BASH_SOURCE[frame]##*/} line ${BASH_LINENO[frame - 1]}"
  done
  restore_stderr
  printf '%s: unexpected exit with code %s at %s\n' "$(uname -n)" "$1" "${places:-line ${BASH_LINENO[0]}}" >&2
  # Callers take these for changes in check mode, and for a failure of ssh.
  [[ $1 -ne $exit_would_change && $1 -ne 255 ]] || exit 1
  exit "$1"
}
trap 'unexpected_exit $?' ERR

# The version of all that Bramble stores, as in config/format.ts.
readonly stored_format=3

# Usage: refuse_newer_format WHAT FORMAT
refuse_newer_format() {
  [[ ! $2 =~ ^[0-9]+$ || $2 -le $stored_format ]] || fail "$1 has format $2, and this Bramble reads up to $stored_format: update Bramble"
}

[[ ! -r $state_dir/format ]] || refuse_newer_format "what is in $state_dir" "$(<"$state_dir/format")"

# Takes the verb: `check` looks and tells, `converge` acts.
set_mode() {
  case $1 in
    check | converge) mode=$1 ;;
    *) fail "unknown verb '$1': use check or converge" ;;
  esac
}

# A text as JSON.
json_text() {
  local text=${1//\\/\\\\}
  text=${text//\"/\\\"}
  text=${text//$'\n'/\\n}
  text=${text//$'\t'/\\t}
  printf '"%s"' "${text//[[:cntrl:]]/}"
}

yes_if() { if "$@" >/dev/null 2>&1; then say true; else say false; fi; }

# A JSON object. Usage: object NAME JSON NAME JSON...
object() {
  local comma=""
  printf '{'
  while [[ $# -gt 0 ]]; do
    printf '%s"%s":%s' "$comma" "$1" "${2:-null}"
    comma=,
    shift 2
  done
  printf '}\n'
}

# Lines of JSON as a JSON array.
array() { awk 'BEGIN {printf "["} {printf "%s%s", (NR > 1 ? "," : ""), $0} END {print "]"}'; }

# Names a change; true when it is to be made now. In check mode a line of JSON for commands goes to the file
# that BRAMBLE_CHANGES names: what differs, what was found there and what is wanted.
# `change ... || true` is for a caller that only reports.
# Usage: change TEXT [WHAT FOUND WANTED]
change() {
  changes=$((changes + 1))
  if [[ $mode == check ]]; then
    say "would change: $1"
    if [[ -n ${BRAMBLE_CHANGES:-} ]]; then
      printf '{"what":%s,"found":%s,"wanted":%s}\n' "$(json_text "${2:-$1}")" \
        "$(json_text "${3:-not done}")" "$(json_text "${4:-done}")" >>"$BRAMBLE_CHANGES"
    fi
    return 1
  fi
  say "$1"
}

# Ends a script: in check mode the exit code tells whether anything would change.
finish() {
  if [[ $mode == check && $changes -gt 0 ]]; then exit "$exit_would_change"; fi
  # Also without a change: a run that was killed may have made it.
  [[ $has_locked == no ]] || flush
  if [[ $changes -eq 0 ]]; then say "unchanged"; fi
}

# Waits until COMMAND succeeds. REASON, a command as well, prints what stands in the way, and fails where
# time does not cure it. The script ends with that reason after two minutes without hope, after SECONDS,
# or when `timeout` ends it. REASON does not wait for the API; see kubectl.sh.
# Usage: await SECONDS WHAT REASON COMMAND...
await() {
  local patience=$1 what=$2 reason=$3 began=$SECONDS asked=$SECONDS hopeful=$SECONDS seen=""
  shift 3
  trap 'patience=0' TERM
  until "$@"; do
    if [[ $((SECONDS - asked)) -ge 20 ]]; then
      asked=$SECONDS
      # shellcheck disable=SC2086 # a command with its arguments
      if seen=$(api_patience=0 $reason); then hopeful=$SECONDS; fi
      say "waiting: $what: $seen" >&2
    fi
    # shellcheck disable=SC2086
    [[ $((SECONDS - began)) -lt $patience && $((SECONDS - hopeful)) -lt 120 ]] ||
      fail "$what after $((SECONDS - began)) s: ${seen:-$(api_patience=0 $reason)}; the next run goes on from here"
    # `timeout` ends the sleep too.
    sleep 1 || true
  done
  trap - TERM
}

readonly lock_file=/run/bramble/lock

# The address from which a process was started over SSH; fails where no session of sshd is above it.
ssh_client() {
  local pid=$1 parent address
  while parent=$(awk '$1 == "PPid:" {print $2}' "/proc/$pid/status" 2>/dev/null) && [[ $parent -gt 1 ]]; do
    if [[ $(cat "/proc/$parent/comm") == sshd* ]]; then
      address=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=\([^ ]*\).*/\1/p') || address=""
      say "${address:-unknown}"
      return
    fi
    pid=$parent
  done
  return 1
}

# Who changes this host. The run behind it hears of us: Pulumi's plugin outlives an engine that is killed,
# with its SSH session, until it has something to tell.
lock_holder() {
  local pid group who
  read -r pid group _ who <"$lock_file" || return 0
  # It may have ended meanwhile.
  say "another run waits for this host" 2>/dev/null 1<>"/proc/$pid/fd/2" || true
  say "$who: wait for it, or end it with 'sudo pkill -g $group'"
}

# Scripts outlive a run that is killed. One whose SSH session is gone is ended with all it has started, since
# this run does the same again; one that has its session, or never had any, is waited for.
take_lock() {
  local pid group client who
  flock --nonblock 9 && return
  read -r pid group client who <"$lock_file" || return
  # In this order: a holder that ends meanwhile has no session either.
  if [[ $client != localhost ]] && ! ssh_client "$pid" &>/dev/null && [[ /proc/$pid/fd/9 -ef $lock_file && $pid != "$$" ]]; then
    say "ending what a dead run has left: $who" >&2
    # It may have ended meanwhile.
    kill -TERM -- "-$group" || true
  fi
  return 1
}

# One script at a time changes a host, also against a second operator. Reading takes no lock.
lock() {
  [[ $mode == converge ]] || return 0
  local group client
  group=$(cut -d ' ' -f 5 /proc/$$/stat)
  client=$(ssh_client $$) || client=localhost
  mkdir -p "$(dirname "$lock_file")"
  exec 9>>"$lock_file"
  await 600 "this host is not free" lock_holder take_lock
  has_locked=yes
  say "$$ $group $client $(basename "$0"), started by ${SUDO_USER:-root} from $client, is at work since $(date '+%F %T %Z')" >"$lock_file"
}

# For a script that has changed all it will, and waits.
unlock() { exec 9>&-; }

# Reads `--name value` pairs into the associative array named first.
read_options() {
  local -n options=$1
  shift
  while [[ $# -gt 0 ]]; do
    [[ $1 == --* && $# -ge 2 ]] || fail "unexpected argument: $1"
    # The caller reads the array through its own name.
    # shellcheck disable=SC2034
    options[${1#--}]=$2
    shift 2
  done
}

# The first line of standard input, which may lack its newline: the provider trims what it hands on.
first_line() {
  local line=""
  read -r line || true
  say "${line:-none}"
}

in_container() { systemd-detect-virt --container --quiet; }

runs_always() { systemctl is-enabled --quiet "$1" 2>/dev/null && systemctl is-active --quiet "$1"; }

# Gives the host's HTTP proxy to the programs that this script starts from here on; see proxy.ts.
use_proxy() {
  local name value
  [[ -r $desired_dir/proxy.env ]] || return 0
  while IFS='=' read -r name value; do export "$name=$value"; done <"$desired_dir/proxy.env"
}

# The interface that has an address; empty if none has.
interface_of() { ip -o -4 address show to "$1/32" | awk 'NR == 1 {print $2}'; }

# Stops the listener that ports.sh runs on k3s's ports before a host joins, if there is one.
stop_answering() {
  [[ -e /run/bramble-ports.pl ]] || return 0
  systemctl stop bramble-ports.service 2>/dev/null || true
  rm /run/bramble-ports.pl
}

memory_controller_active() {
  if [[ -f /sys/fs/cgroup/cgroup.controllers ]]; then
    grep -qw memory /sys/fs/cgroup/cgroup.controllers
  else
    awk '$1 == "memory" && $4 == 1 {found = 1} END {exit !found}' /proc/cgroups
  fi
}

# Exists while the UPS does not answer, and holds the reason.
# shellcheck disable=SC2034
readonly ups_silence=/run/bramble/ups-silent

# Gives a finished file or folder its name. A power cut leaves the old one or the new one, and after the
# return the new one. On FAT, syncing a folder writes its entries without their clusters, so there the
# whole file system is synced; elsewhere that could wait for all that the apps have written.
# Usage: commit SOURCE TARGET
commit() {
  local whole=()
  [[ -f $1 && $(stat --file-system --format %t "$1") != 4d44 ]] || whole=(--file-system)
  sync "${whole[@]}" "$1" && mv -fT "$1" "$2" && sync "${whole[@]}" "$(dirname "$2")"
}

# Waits until all that other programs have written for us is on the disk, and what was deleted is gone. Not
# by a plain `sync`, which would wait for an NFS server that is away.
flush() {
  local path
  for path in /etc /var/lib /var/lib/rancher/k3s; do [[ ! -e $path ]] || sync --file-system "$path" || return; done
}

same_file() { [[ -f $2 ]] && cmp -s "$1" "$2"; }

# Locks the folder that is open as descriptor 7. Usage: lock_folder TARGET
lock_folder() {
  # In a trap, a bare `return` has the code from before the trap.
  flock --nonblock 7 && return 0
  say "waiting: another run writes to ${1%/*}" >&2
  flock --wait 300 7 ||
    fail "$1 is as it was, because another run still writes to its folder after 300 s: let that run end, and run again"
}

# Installs a prepared file with owner root and a mode, whole or not at all.
# Usage: install_file SOURCE TARGET MODE
install_file() {
  local source=$1 target=$2 file_mode=$3 temporary="" found=missing
  if same_file "$source" "$target" && [[ $(stat -c '%a %U' "$target") == "${file_mode#0} root" ]]; then
    return 0
  fi
  [[ ! -e $target ]] || found="differs, mode $(stat -c '%a, %U' "$target")"
  change "write $target" "$target" "$found" "the program's content, mode ${file_mode#0}, root" || return 0
  # Each step is checked, since `set -e` is off for a caller in a condition. A power cut may have left a part.
  # Not every caller has the host's lock, so a lock on the folder protects the part that another run writes.
  if ! { mkdir -p "$(dirname "$target")" && {
    lock_folder "$target" && rm -f "$target".part?????? && temporary=$(mktemp "$target.partXXXXXX") &&
      cat "$source" >"$temporary" && chmod "$file_mode" "$temporary" && commit "$temporary" "$target"
  } 7<"$(dirname "$target")"; }; then
    rm -f "$temporary"
    fail "$target cannot be written, and is as it was: see that its disk has room and is not read-only"
  fi
}

# Copies a file with its owner and its time, whole or not at all. Usage: copy_file SOURCE TARGET
copy_file() { cp -p "$1" "$2.part" && commit "$2.part" "$2"; }

# As install_file, with the content on standard input.
install_text() {
  local buffer=""
  if ! { buffer=$(mktemp) && cat >"$buffer"; }; then
    rm -f "$buffer"
    fail "$1 cannot be written, and is as it was: see that ${TMPDIR:-/tmp} has room and is not read-only"
  fi
  # Deleted first, so that no failure leaves a secret there.
  # shellcheck disable=SC2094
  { rm -f "$buffer" && install_file /dev/stdin "$1" "$2"; } <"$buffer"
}

# Runs COMMAND, which makes a service read its files, if anything has changed since `changes` was BEFORE,
# or if no run has got that far yet. Usage: take_effect BEFORE SERVICE COMMAND...
take_effect() {
  local note=$state_dir/in-effect/$2
  if [[ $changes -eq $1 ]]; then
    [[ ! -e $note ]] || return 0
    change "reload $2" "settings of $2" "not loaded" loaded || return 0
  fi
  [[ $mode == converge ]] || return 0
  rm -f "$note"
  "${@:3}"
  mkdir -p "${note%/*}"
  : >"$note"
}

# The files in a folder that are not named, by their path in it.
# Usage: unnamed_files FOLDER 'FILE ...'
unnamed_files() {
  local name
  while read -r name; do
    [[ " $2 " == *" $name "* ]] || say "$name"
  done < <(find "$1" -type f -printf '%P\n' 2>/dev/null)
}

machine_arch() {
  case $(uname -m) in
    x86_64) say amd64 ;;
    aarch64) say arm64 ;;
    *) say "$(uname -m)" ;;
  esac
}

# The release of the installed k3s, or of another binary. k3s prints the name of its file first.
# Usage: k3s_version [BINARY]
# shellcheck disable=SC2120 # k3s-install.sh names a binary
k3s_version() { "${1:-/usr/local/bin/k3s}" --version 2>/dev/null | awk 'NR == 1 && match($0, / v[0-9][^ ]*/) {print substr($0, RSTART + 1, RLENGTH - 1)}'; }

# Mount point and kind of the disk under a path: sd, ssd, hdd or virtual.
disk_kind() {
  local device parent
  device=$(df --output=source "$1" | tail -n 1)
  device=$(basename "$(readlink -f "$device" 2>/dev/null || printf '%s' "$device")")
  parent=$(basename "$(readlink -f "/sys/class/block/$device/.." 2>/dev/null || true)")
  [[ -d /sys/block/$parent ]] && device=$parent
  case $device in
    mmcblk*) say sd ;;
    nvme*) say ssd ;;
    sd*) if [[ $(cat "/sys/block/$device/queue/rotational" 2>/dev/null) == 1 ]]; then say hdd; else say ssd; fi ;;
    *) say virtual ;;
  esac
}

free_megabytes() {
  local path=$1
  while [[ ! -e $path ]]; do path=$(dirname "$path"); done
  df --output=avail --block-size=1M "$path" | tail -n 1 | tr -d ' '
}
