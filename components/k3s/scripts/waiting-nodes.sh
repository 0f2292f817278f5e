# shellcheck shell=bash
# Sourced by k3s-restore.sh: keeps the pods of nodes that wait for their turn in a restore. Needs lib.sh.
#
# Their k3s is stopped, but their pods run. The restored server would miss their heartbeats, take the pods out
# of their Services after 50 s, and evict them 30 s later. So it renews the leases of those nodes for a while.

readonly holding_unit=bramble-waiting-nodes.service
readonly holding_program=/run/bramble/waiting-nodes.sh

# As often as a kubelet does. The API is away at first, and a node that is newer than the data has no lease.
# Usage: renew_leases NODE...
renew_leases() {
  while true; do
    /usr/local/bin/k3s kubectl patch lease --namespace kube-node-lease "$@" --request-timeout 15s --type merge \
      --patch "{\"spec\":{\"renewTime\":\"$(date -u +%Y-%m-%dT%H:%M:%S.%6NZ)\"}}" >/dev/null || true
    sleep 10
  done
}

# The unit outlasts a command that is interrupted, but not a restore that is given up.
# Usage: hold_nodes 'NODE ...'
hold_nodes() {
  release_nodes
  [[ -n $1 ]] || return 0
  # The CLI deletes its copy of these scripts after each step.
  install_text "$holding_program" 0600 <<<"$(declare -f renew_leases)"$'\nrenew_leases "$@"' >/dev/null
  # shellcheck disable=SC2086 # one word for each node
  systemd-run --quiet --collect --unit "$holding_unit" --property RuntimeMaxSec=1h /bin/bash "$holding_program" $1
}

# From here on, a renewed lease tells again that its node is alive.
release_nodes() {
  [[ -e $holding_program ]] || return 0
  # It may have run out.
  systemctl stop "$holding_unit" 2>/dev/null || ! systemctl is-active --quiet "$holding_unit"
  rm "$holding_program"
}
