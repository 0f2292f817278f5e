#!/usr/bin/env bash
# Reboots this host where its updates want that, when no other node is being changed. Run by
# bramble-updates.timer; see upkeep.sh. An agent may not drain itself: it notes on its Node that a reboot is
# `due`, a server drains it and notes `now`, and the agent notes `done` when it is back.
# Usage: updates.sh run --hours 'HOUR,HOUR' --zone ZONE --drain-timeout SECONDS
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/service.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/touch.sh"

readonly reboot_note=bramble.dev/reboot
readonly rebooting=$state_dir/rebooting
readonly refused=/run/bramble/reboot-refused

# A oneshot unit is never `active`: while it runs, it is `activating`.
no_upgrade_runs() { [[ $(systemctl show --property ActiveState --value apt-daily-upgrade.service) == @(inactive|failed) ]]; }

is_due() { [[ -e /run/reboot-required ]] && no_upgrade_runs; }

in_window() { [[ ",${option[hours]}," == *",$(TZ=${option[zone]} date +%-H),"* ]]; }

note() { kubectl annotate node "$1" --overwrite "$reboot_note=$2" >/dev/null; }

# What was refused is not tried again before the next night: each try moves pods.
try() {
  mkdir -p "$(dirname "$refused")"
  say "$*" >"$refused"
  "$@"
  rm "$refused"
}

reboot() {
  # One may have begun while the node was drained.
  await "$reboot_seconds" "updates are being installed" "say see apt-daily-upgrade.service" no_upgrade_runs
  say "rebooting for updates: $(sort -u /run/reboot-required.pkgs 2>/dev/null | tr '\n' ' ')"
  "$(dirname "$0")/power.sh" stop || exit
  systemctl reboot
}

# One host that does not come back is enough.
may_begin() {
  local nodes
  nodes=$(near_nodes --output 'jsonpath={.items[*].metadata.name}') || return 1
  # shellcheck disable=SC2086 # one word for each node
  in_window && all_ready $nodes && [[ -z $(find "$refused" -mmin -720 2>/dev/null) ]]
}

# Other nodes that reboot, or that `pulumi up` changes; `unknown` where the API does not tell.
others_at_work() {
  rebooting_others "$1" || say unknown
  kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations.bramble\.dev/maintenance}{"\n"}{end}' |
    awk -v own="$1" '$1 != own && $2 != "" {print $1}' || say unknown
}

claim() { kubectl annotate node "$1" --overwrite "$rebooting_since=$(date +%s)" >/dev/null; }

# Takes the turn of a node. Of two servers that try at once each sees the other's note, and gives its own
# back. A server asks with a note on its own Node, also for an agent: any server may help an agent, and one
# that gave the agent's note back could end a turn that another has won.
has_turn() {
  local own code=1
  own=$(uname -n)
  [[ -z $(others_at_work "$1") ]] && claim "$own" || return 1
  if [[ -z $(others_at_work "$own" | awk -v node="$1" '{for (i = 1; i <= NF; i++) if ($i != node) print $i}') ]]; then
    [[ $1 != "$own" ]] || return 0
    claim "$1" && code=0
  fi
  kubectl annotate node "$own" "$rebooting_since-" >/dev/null
  return "$code"
}

# Usage: help_agent NODE STATE
help_agent() {
  case $2 in
    due)
      may_begin && has_turn "$1" || return 0
      try begin_maintenance "$1" "${option[drain-timeout]}"
      note "$1" now
      ;;
    done)
      await_node "$1" "$(now)"
      end_maintenance "$1"
      kubectl annotate node "$1" "$reboot_note-" >/dev/null
      ;;
  esac
}

run_server() {
  local node state
  if [[ -e $rebooting ]]; then
    "$(dirname "$0")/k3s.sh" touch-end || exit
    rm -f "$rebooting"
  fi
  while read -r node state; do
    help_agent "$node" "$state" </dev/null
  done < <(kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations.bramble\.dev/reboot}{"\n"}{end}')
  is_due && may_begin && has_turn "$(uname -n)" || return 0
  try touch_begin "${option[drain-timeout]}" strict
  say yes >"$rebooting"
  reboot
}

run_agent() {
  local own state
  export KUBECONFIG=/var/lib/rancher/k3s/agent/kubelet.kubeconfig
  own=$(uname -n)
  state=$(node_field "$own" '{.metadata.annotations.bramble\.dev/reboot}') || return 0
  if ! is_due; then
    [[ -z $state || $state == "done" ]] || note "$own" "done"
  elif [[ $state == now ]]; then
    reboot
  elif [[ $state != due ]] && in_window; then
    note "$own" due
  fi
}

[[ ${1:-} == run ]] || fail "unknown verb '${1:-}': use run"
declare -A option=()
read_options option "${@:2}"
if systemctl is-active --quiet k3s-agent.service; then run_agent; elif systemctl is-enabled --quiet k3s.service 2>/dev/null; then run_server; fi
