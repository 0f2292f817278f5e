#!/usr/bin/env bash
# Switches this host off, its apps first, when the UPS runs low. Run by bramble-ups.service; see upkeep.sh.
# Usage: ups.sh watch --ups NAME@HOST --at PERCENT --wait SECONDS
#        WAIT: for hosts that others need to shut down
source "$(dirname "$0")/lib.sh"

# Debian's hook at the end of a shutdown has the UPS cut its output where this is set, so that what is off
# by then starts again with the power, even when that is back already.
readonly cut_power=/etc/killpower

ask() { timeout 10 upsc "$1" "$2" 2>/dev/null; }

# Returns when it is time to go. Usage: await_low NAME@HOST PERCENT
await_low() {
  local status="" now charge silent=0
  while sleep 5; do
    if ! now=$(ask "$1" ups.status); then
      # On battery nobody else will tell that it is empty.
      silent=$((silent + 1))
      [[ " $status " != *" OB "* || $silent -lt 6 ]] || return 0
      continue
    fi
    silent=0
    [[ $now == "$status" ]] || say "the UPS says $now"
    status=$now
    charge=$(ask "$1" battery.charge) || charge=100
    case " $status " in
      # It measures its battery.
      *" CAL "*) ;;
      *" FSD "* | *" OB "*" LB "* | *" LB "*" OB "*) return 0 ;;
      *" OB "*) [[ ${charge%.*} -gt $2 ]] || return 0 ;;
    esac
  done
}

watch() {
  rm -f "$cut_power"
  await_low "${option[ups]}" "${option[at]}"
  say "the UPS runs low: switching off in ${option[wait]} s"
  sleep "${option[wait]}"
  [[ ${option[ups]} != *@localhost ]] || printf upsmon-shutdown-file >"$cut_power"
  "$(dirname "$0")/power.sh" off || exit
}

[[ ${1:-} == watch ]] || fail "unknown verb '${1:-}': use watch"
declare -A option=()
read_options option "${@:2}"
watch
