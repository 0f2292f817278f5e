#!/usr/bin/env bash
# Switches this host off, its apps first, when the UPS runs low. Run by bramble-ups.service; see upkeep.sh.
# Usage: ups.sh watch --ups NAME@HOST --at PERCENT --wait SECONDS
#          WAIT: for hosts that others need to shut down
#        ups.sh probe --ups NAME@HOST      prints a note unless the UPS answers
source "$(dirname "$0")/lib.sh"

# Debian's hook at the end of a shutdown has the UPS cut its output where this is set, so that what is off
# by then starts again with the power, even when that is back already.
readonly cut_power=/etc/killpower

ask() { timeout 10 upsc "$1" "$2" 2>/dev/null; }

# In the words of upsc. Usage: why_silent NAME@HOST
why_silent() {
  local said
  said=$(timeout 10 upsc "$1" ups.status 2>&1 | sed -n 's/^Error: //p') || said=${said:-no answer in 10 s}
  say "the UPS $1 does not answer${said:+ ($said)}"
}

# No failure: the host with the cable may not be prepared yet, and a UPS must not hold up a repair.
probe() {
  local began=$SECONDS
  until ask "$1" ups.status >/dev/null; do
    if [[ $((SECONDS - began)) -ge 4 ]]; then
      say "note: $(why_silent "$1"), and until it does this host is not shut down in time: see bramble doctor"
      return
    fi
    sleep 1
  done
}

# Returns when it is time to go. Usage: await_low NAME@HOST PERCENT
await_low() {
  local status="" now charge silent=0
  while sleep 5; do
    if ! now=$(ask "$1" ups.status); then
      silent=$((silent + 1))
      # Not at once: NUT may be starting. Shutting down in time matters more than a note that cannot be written.
      if [[ $silent -eq 3 ]]; then why_silent "$1" | tee "$ups_silence" || true; fi
      # On battery nobody else will tell that it is empty.
      [[ " $status " != *" OB "* || $silent -lt 6 ]] || return 0
      continue
    fi
    [[ ! -e $ups_silence ]] || { rm "$ups_silence" && say "the UPS answers again"; }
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
  mkdir -p "$(dirname "$ups_silence")"
  await_low "${option[ups]}" "${option[at]}"
  say "the UPS runs low: switching off in ${option[wait]} s"
  # The battery runs out whatever fails here.
  [[ ${option[ups]} != *@localhost ]] || printf upsmon-shutdown-file >"$cut_power" || say "the UPS will not cut its output"
  "$(dirname "$0")/power.sh" off --wait "${option[wait]}" || {
    sleep "${option[wait]}"
    systemctl poweroff
  }
}

declare -A option=()
read_options option "${@:2}"
case ${1:-} in
  watch) watch ;;
  probe) probe "${option[ups]}" ;;
  *) fail "unknown verb '${1:-}': use watch or probe" ;;
esac
