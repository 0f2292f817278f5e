# shellcheck shell=bash
# Read by each bash on a throw-away host, through BASH_ENV. Without /run/cut/at it notes each command that
# may write, and whether anything has changed before it. With it, it ends all processes at that command.

# Stand-ins are other programs.
[[ $0 != /usr/local/*bin/* && $0 != /run/* && $0 != /var/lib/dpkg/* ]] || return 0
[[ ! -e /run/cut/at ]] || { read -r cut_count && read -r cut_at; } </run/cut/at

at_step() {
  local key="${BASH_SOURCE[1]:-bash}:${BASH_LINENO[0]} ${1%%$'\n'*}" now seen verdict=changed
  case $1 in
    # A process substitution that outlived its reader would take that reader's changes for steps of its own,
    # and the next run might not reach them.
    read\ *)
      [[ -z ${!:-} ]] || wait "$!" 2>/dev/null || true
      return 0
      ;;
    *'>'[\"\$/]* | kubectl\ *) ;;
    '[['* | '(('* | local\ * | readonly\ * | return* | say\ * | printf\ * | shift* | for\ * | case\ *) return 0 ;;
    *) ! declare -F -- "${1%% *}" &>/dev/null || return 0 ;;
  esac
  if [[ -n ${cut_at:-} ]]; then
    [[ $key == "$cut_at" ]] || return 0
    echo >>/run/cut/seen
    mapfile seen </run/cut/seen
    [[ ${#seen[@]} -lt $cut_count ]] || { : >/run/cut/reached && kill -KILL -1 "$BASHPID"; }
    return 0
  fi
  # etcd writes all the time.
  now=$(find /mnt/written /mnt/disk -name member -prune -o ! -type d -printf '%p %s\n' 2>/dev/null) || true
  [[ $now != "$(</run/cut/files)" ]] || verdict=same
  printf '%s\n' "$now" >/run/cut/files
  printf '%s %s\n' "$verdict" "$key" >>/run/cut/trace
}

set -o functrace
trap 'at_step "$BASH_COMMAND"' DEBUG
