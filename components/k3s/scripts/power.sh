#!/usr/bin/env bash
# Stops and starts this host's part of the cluster. Data stays, and k3s starts at boot.
# Usage: power.sh snapshot              saves an etcd snapshot, on a server
#        power.sh stop [--virtual-ip ADDRESS]   stops k3s, then its pods
#        power.sh stop-clients [--virtual-ip ADDRESS]   the same, but database servers and queues run on
#        power.sh halt                  switches the host off, in two seconds
#        power.sh off [--wait SECONDS]  stops k3s and its pods, then the host: for a UPS that runs low
#        power.sh start                 starts k3s where it is installed
#        power.sh await --nodes 'A B'   waits until kubelets answer and the nodes are Ready
#        power.sh uncordon              uncordons the nodes that Bramble has cordoned
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/touch.sh"
source "$(dirname "$0")/stopping.sh"

readonly pod_patience=30
# Each host reads the UPS every five seconds, and then stops k3s before its clients.
readonly other_hosts_patience=$((pod_patience + 10))
readonly node_patience=600

unit_here() {
  local unit
  for unit in k3s.service k3s-agent.service; do
    if [[ -e /etc/systemd/system/$unit ]]; then say "$unit"; fi
  done
}

forget_failure() { if systemctl is-failed --quiet "$1"; then systemctl reset-failed "$1"; fi; }

stop_k3s() {
  local unit
  unit=$(unit_here)
  if [[ -n $unit ]]; then
    systemctl stop "$unit"
    forget_failure "$unit"
  fi
}

stop_clients() {
  stop_k3s
  end_some clients "$pod_patience"
  release_virtual_ip "$1"
}

# Hosts on a UPS do not talk to each other. So all end their clients at once, and one that has servers
# waits for as long as the others may need. Usage: off SECONDS
off() {
  local last=$1
  [[ $last -ge $other_hosts_patience || -z $(container_pids servers) ]] || last=$other_hosts_patience
  # Without the lock: a battery waits for no other run, and for no step that fails.
  stop_clients "" || true
  sleep "$((last > SECONDS ? last - SECONDS : 0))"
  stop "" || true
  systemctl poweroff
}

stop() {
  local unit
  unit=$(unit_here)
  stop_k3s
  end_containers "$pod_patience"
  release_virtual_ip "$1"
  sync
  say "${unit:-k3s} is off"
}

# This session ends before the host does, so that it can report its success.
halt() {
  sync
  systemd-run --quiet --no-block --collect --unit=bramble-power-off \
    /bin/sh -c 'sleep 2; systemctl poweroff'
  say "switching off"
}

start() {
  local unit
  unit=$(unit_here)
  [[ -n $unit ]] || fail "k3s is not installed here: bring the host to the cluster with pulumi up"
  if systemctl is-active --quiet "$unit"; then
    say unchanged
    return 0
  fi
  systemctl enable --quiet "$unit"
  forget_failure "$unit"
  systemctl start --no-block "$unit"
  say "starting $unit"
}

renewals() {
  kubectl get leases --namespace kube-node-lease \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.renewTime}{"\n"}{end}'
}

# Right after a start the API shows nodes as they were before: only a kubelet that renews its lease
# is back. Clocks may still differ, so it counts that the time changes, not what it is.
await_nodes() {
  local nodes=$1 waited=0 before after node missing
  before=$(renewals) || fail "the API does not answer here: see 'sudo journalctl -u k3s'"
  while true; do
    missing=""
    after=$(api_patience=0 renewals 2>/dev/null) || after=""
    for node in $nodes; do
      if ! grep -q "^$node " <<<"$after" || grep -qxF "$(grep "^$node " <<<"$after")" <<<"$before" ||
        [[ $(node_field "$node" '{.status.conditions[?(@.type=="Ready")].status}') != True ]]; then
        missing="$missing $node"
      fi
    done
    [[ -n $missing ]] || break
    [[ $waited -lt $node_patience ]] ||
      fail "not Ready after $waited s:$missing; see 'sudo k3s kubectl describe node' and 'sudo journalctl -u k3s-agent'"
    sleep 2
    waited=$((waited + 2))
  done
  say "Ready: $nodes"
}

uncordon() {
  local node nodes
  nodes=$(kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{end}')
  for node in $nodes; do
    end_maintenance "$node"
  done
}

main() {
  local verb=${1:-}
  local -A option=()
  read_options option "${@:2}"
  case $verb in
    snapshot) save_snapshot ;;
    await) await_nodes "${option[nodes]}" ;;
    uncordon) uncordon ;;
    stop)
      lock
      stop "${option[virtual-ip]:-}"
      ;;
    stop-clients)
      lock
      stop_clients "${option[virtual-ip]:-}"
      ;;
    start)
      lock
      start
      ;;
    halt) halt ;;
    off) off "${option[wait]:-0}" ;;
    *) fail "unknown verb '$verb': use snapshot, stop, stop-clients, halt, off, start, await or uncordon" ;;
  esac
}

main "$@"
