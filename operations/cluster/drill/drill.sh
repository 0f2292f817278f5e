#!/usr/bin/env bash
# What a drill does on hosts.
# Usage: drill.sh drain --node NAME
#        drill.sh cut --kind stop|kill|poweroff --minutes N
#        drill.sh resume                    starts k3s again, and cancels its automatic start
#        drill.sh wipe                      removes k3s and Bramble's state; the system stays
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"
# shellcheck source=components/k3s/scripts/etcd.sh
source "$(dirname "$0")/etcd.sh"
# shellcheck source=components/k3s/scripts/touch.sh
source "$(dirname "$0")/touch.sh"

readonly resume_unit=bramble-drill-resume
readonly drain_patience=180

unit_here() {
  local unit
  for unit in k3s k3s-agent; do
    if [[ -e /etc/systemd/system/$unit.service ]]; then
      say "$unit"
      return
    fi
  done
  fail "k3s is not installed here: there is nothing to stop"
}

cancel_resume() {
  if systemctl is-active --quiet "$resume_unit.timer"; then systemctl stop "$resume_unit.timer"; fi
}

# Stops k3s. A timer starts it again, in case the drill loses its connection to the host.
cut_off() {
  local kind=$1 minutes=$2 unit
  unit=$(unit_here)
  if [[ $kind == poweroff ]]; then
    systemd-run --quiet --no-block --collect --unit=bramble-drill-poweroff \
      /bin/sh -c 'sleep 1; systemctl poweroff --force --force'
    say "powering off"
    return
  fi
  cancel_resume
  systemd-run --quiet --collect --unit="$resume_unit" --on-active="${minutes}min" \
    systemctl start "$unit.service"
  if [[ $kind == kill ]]; then
    # Kill k3s before the unit is stopped, or it would shut down cleanly.
    systemctl kill --signal=KILL "$unit.service"
  fi
  systemctl stop "$unit.service"
  # reset-failed fails for a unit that systemd has unloaded, which is harmless.
  systemctl reset-failed "$unit.service" 2>/dev/null || true
  say "$unit is stopped; it starts again by itself in $minutes min"
}

resume() {
  local unit
  cancel_resume
  unit=$(unit_here)
  systemctl start --no-block "$unit.service"
  say "started $unit"
}

wipe() {
  "$(dirname "$0")/k3s-teardown.sh" teardown --another-cluster yes || exit
  [[ ! -d $state_dir ]] || find "$state_dir" -mindepth 1 -maxdepth 1 ! -name kept -exec rm -rf {} +
  rm -rf "$desired_dir" /usr/local/lib/bramble
}

main() {
  local verb=$1
  shift
  local -A option=()
  read_options option "$@"
  case $verb in
    drain) begin_maintenance "${option[node]}" "$drain_patience" ;;
    cut) cut_off "${option[kind]}" "${option[minutes]}" ;;
    resume) resume ;;
    wipe) wipe ;;
    *) fail "unknown verb '$verb': use drain, cut, resume or wipe" ;;
  esac
}

main "$@"
