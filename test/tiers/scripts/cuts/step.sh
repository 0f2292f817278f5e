# shellcheck shell=bash
# Read by each bash on a throw-away host, through BASH_ENV. Without /run/cut/wanted it notes each command
# that may write, and whether anything has changed before it. With it, copy.sh copies the disks at those commands.

# Stand-ins are other programs.
[[ $0 != /usr/local/*bin/* && $0 != /run/* && $0 != /var/lib/dpkg/* ]] || return 0
[[ ! -e /run/cut/wanted ]] || cut_wanted=$(</run/cut/wanted)

at_step() {
  local key="${BASH_SOURCE[1]:-bash}:${BASH_LINENO[0]} ${1%%$'\n'*}" now verdict=changed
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
  if [[ -n ${cut_wanted:-} ]]; then
    [[ $cut_wanted != *" $key"* ]] || flock /run/cut/lock bash /run/cut/copy.sh "$key" </dev/null >&2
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
