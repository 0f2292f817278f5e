#!/usr/bin/env bash
# Works on nodes of the cluster through this server.
# Usage: k3s-node.sh none                          changes nothing
#        k3s-node.sh await-ready --nodes 'A B C' [--virtual-ip ADDRESS]
#        k3s-node.sh away --node NAME --revision REVISION --drain-timeout SECONDS
#                                          drains an agent, unless it runs with that revision already
#        k3s-node.sh home --node NAME --revision REVISION
#                                          waits until the agent is Ready and lets pods return; on its
#                                          first join only until it is registered
#        k3s-node.sh remove --node NAME    drains, moves its volumes, then deletes the node and its etcd member
#        k3s-node.sh evacuate --node NAME  only drains and moves its volumes
#        k3s-node.sh vacate --node NAME    as evacuate, if etcd can spare it
#        k3s-node.sh stop                  on a host that leaves, between vacate and remove; cluster id on standard input
#        k3s-node.sh lost                  with the folders that new disks lack on standard input
#        k3s-node.sh make-room --node NAME [--discard 'NAMESPACE/CLAIM ...']
#                                          forgets a node whose host comes back with a fresh disk, as
#                                          standard input says (`k3s.sh standing`); prints the
#                                          folders of the volumes that were on the old one
#        k3s-node.sh may-forget --node NAME      refuses if etcd cannot spare it
#        k3s-node.sh forget --node NAME [--discard 'NAMESPACE/CLAIM ...']
#                                          as remove, for a host that is dead: nothing is drained
#        k3s-node.sh reassign --node NAME [--pinned 'NAMESPACE/CLAIM=NODE ...']
#                                          its volumes start on other nodes, to be filled from their backups
# The verbs that take volumes off a node also take --renewable 'PATTERN ...', see volumes.sh.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/service.sh"
source "$(dirname "$0")/touch.sh"
source "$(dirname "$0")/volumes.sh"
# shellcheck source=components/backup/scripts/unsaved.sh
source "$(dirname "$0")/unsaved.sh"
# shellcheck source=components/backup/scripts/moves.sh
source "$(dirname "$0")/moves.sh"

readonly ready_patience=600

require_k3s() {
  [[ -x /usr/local/bin/k3s ]] ||
    fail "no k3s is installed on this server, so nothing can be asked of the cluster: move a server that runs to the top of hosts; when every server is blank, $restore_path"
}

# Everything after this talks to the cluster through the virtual address, and kube-vip's image may
# still be on its way.
# Usage: await_virtual_ip ADDRESS
await_virtual_ip() {
  await "$ready_patience" "the API does not answer at k3s.virtualIp $1" \
    "ill_pods --namespace kube-system --selector app.kubernetes.io/name=kube-vip" \
    ask --insecure --max-time 5 --output /dev/null "https://$1:6443/ping"
  say "the API answers at $1"
}

# A kubelet renews its lease every ten seconds, later on a busy host. The cluster gives a node up (its
# Ready turns Unknown) after 40.
refuse_if_alive() {
  local before after
  renewed() { kubectl get lease --namespace kube-node-lease "$1" --ignore-not-found --output 'jsonpath={.spec.renewTime}'; }
  before=$(renewed "$1")
  [[ -n $before ]] || return 0
  for _ in {1..3}; do
    sleep 15
    after=$(renewed "$1")
    [[ $after == "$before" ]] ||
      fail "$1 is alive and was not forgotten: a host that is gone or wiped renews no lease; remove its entry instead, or switch it off first"
    if [[ $(node_field "$1" '{.status.conditions[?(@.type=="Ready")].status}') == Unknown ]]; then break; fi
  done
}

# The servers that stay have to be a majority among themselves, and to agree to the change they have
# to be one of today's members as well.
keeps_quorum_now() {
  local node=$1 name kind health total=0 others=0 healthy=0 voter=no
  while read -r _ name _ kind health; do
    [[ $kind == voter ]] || continue
    total=$((total + 1))
    [[ $health == healthy ]] && healthy=$((healthy + 1))
    if [[ $name == "$node" ]]; then
      voter=yes
    elif [[ $health == healthy ]]; then
      others=$((others + 1))
    fi
  done < <(known_members)
  [[ $total -gt 0 ]] || fail "neither etcd nor the API lists the servers, so it is unknown whether $node can be spared: run again"
  [[ $voter == yes ]] || return 0
  [[ $healthy -ge $((total / 2 + 1)) ]] ||
    fail "quorum is lost: of $total servers only $healthy answer, so $node cannot be removed; switch them on again, or $restore_path"
  [[ $others -ge $(((total - 1) / 2 + 1)) ]] ||
    fail "removing $node leaves $others healthy servers of $((total - 1)): quorum would be lost; fix the others first"
}

# A server that pauses is out of touch for some seconds, so only what stays so is refused.
keeps_quorum() {
  (keeps_quorum_now "$1") 2>/dev/null && return 0
  sleep 15
  keeps_quorum_now "$1"
}

# A k3s that starts after its node is deleted would register again. A server whose vote etcd needs, as
# one of two, runs until it is removed; its unit does not start after that, see k3s-install.sh.
stop_k3s() {
  local unit
  [[ $(first_line) == "$(cat "$state_dir/cluster-id" 2>/dev/null)" ]] || return 0
  if [[ -d /var/lib/rancher/k3s/server/db/etcd/member ]] && ! others_are_majority; then return 0; fi
  for unit in k3s.service k3s-agent.service; do
    [[ ! -e /etc/systemd/system/$unit ]] || systemctl disable --now --quiet "$unit"
  done
  flush
}

others_are_majority() {
  known_members | awk -v own="$(uname -n)" '
    $4 == "voter" { voters++; others += $2 != own && $5 == "healthy" }
    END { exit others <= voters / 2 }'
}

# True when a node and its etcd member are gone. k3s removes the member of a node that is deleted, but a
# server whose first start was interrupted may vote before it is a node. Usage: has_left NODE
has_left() {
  local members id field
  members=$(known_members)
  id=$(awk -v node="$1" '$2 == node {print $1; exit}' <<<"$members")
  [[ ${id:--} == - ]] || etcd_member remove "{\"ID\":\"$(printf %u "0x$id")\"}" >/dev/null
  [[ -n $members && -z $id ]] && read_field "$1" '{.metadata.name}' && [[ -z $field ]]
}

# Metrics and logs begin anew elsewhere: without these claims, their StatefulSets make others.
# Usage: release_monitoring NODE
release_monitoring() {
  local claim namespace rows
  rows=$(volumes_of "$1")
  while read -r claim _; do
    is_renewable "$claim" || continue
    namespace=${claim%/*}
    kubectl delete persistentvolumeclaim "${claim#*/}" --namespace "$namespace" --ignore-not-found --wait=false >/dev/null
    kubectl delete pods --namespace "$namespace" --field-selector status.phase=Pending --wait=false >/dev/null
  done <<<"$rows"
}

# Usage: release_spare_copies NODE
release_spare_copies() {
  local claim path volume bound rows
  rows=$(volumes_of "$1")
  while read -r claim path volume; do
    is_spare_copy "$claim" || continue
    # A later move may have made a claim of this name on another node.
    bound=$(kubectl get persistentvolumeclaim "${claim#*/}" --namespace "${claim%/*}" --ignore-not-found --output 'jsonpath={.spec.volumeName}')
    [[ $bound != "$volume" ]] || kubectl delete persistentvolumeclaim "${claim#*/}" --namespace "${claim%/*}" --wait=false >/dev/null
    drop_volume "$volume"
    say "note: an unused copy of ${claim%.*} leaves with the disk of $1, in $path" >&2
  done <<<"$rows"
}

# A claim whose volume was never made still names the node that the scheduler chose for it, and its pod
# may run nowhere else. Usage: release_unbound_claims NODE
release_unbound_claims() {
  local namespace claim node volume
  kubectl get persistentvolumeclaims --all-namespaces --output \
    'jsonpath={range .items[*]}{.metadata.namespace};{.metadata.name};{.metadata.annotations.volume\.kubernetes\.io/selected-node};{.spec.volumeName}{"\n"}{end}' |
    while IFS=';' read -r namespace claim node volume; do
      [[ $node != "$1" || -n $volume ]] ||
        kubectl annotate persistentvolumeclaim "$claim" --namespace "$namespace" volume.kubernetes.io/selected-node- >/dev/null
    done
}

# A disruption budget holds a pod until another has pulled its image, so the drain goes on while pods leave.
# The rounds are counted, because a pod that tolerates the cordon comes back each time.
drain_for_good() {
  local output
  for _ in {1..10}; do
    output=$(drain_in_order "$1" 180 --force) && return 0
    [[ $output == *" evicted"* ]] && all_ready "$1" || return 1
    say "waiting: pods still leave $1" >&2
  done
  return 1
}

evacuate() {
  local node=$1 volumes
  # To drain a node that does not answer would never end.
  if all_ready "$node"; then
    say "draining $node"
    [[ $(node_field "$node" '{.spec.unschedulable}') == true ]] || kubectl annotate node "$node" --overwrite "$maintenance=$(now)" >/dev/null
    if drain_for_good "$node"; then
      move_volumes "$node" copy
      return
    fi
    ! all_ready "$node" || fail "draining $node did not finish: see 'kubectl get poddisruptionbudgets -A'; run again"
  fi
  volumes=$(movable_volumes "$node" | awk '{printf " %s", $1}')
  [[ -z $volumes ]] || fail "$node is not Ready, so its volumes cannot be moved:$volumes; start it, or put its entry back with state: gone"
}

# Other volumes are filled where they are.
lose_folders() {
  local folders volumes
  folders=$(tr '\n' ' ')
  [[ $folders == */* || -e $moving_dir/postgres ]] || return 0
  require_k3s
  volumes=$(local_volumes | awk -v folders=" $folders " '$2 ~ /^postgres\// && index(folders, " " $3 " ") {print $4}')
  # shellcheck disable=SC2086 # one word for each volume
  lose_postgres $volumes
}

remove_node() {
  local node=$1 drain=$2 known=no
  # This also waits out the election after etcd's leader has stopped.
  if is_known "$node"; then known=yes; fi
  keeps_quorum "$node"
  [[ $known == no || $drain == no ]] || evacuate "$node"
  kubectl delete node "$node" --ignore-not-found --wait=false >/dev/null
  # Only the server with k3s's lease lets a node go. If this one had it, that takes 45 s to run out.
  await 180 "$node is still a node or a member of etcd" known_members has_left "$node"
  # Only saves the minute that Kubernetes would take to start them elsewhere.
  kubectl delete pods --all-namespaces --field-selector "spec.nodeName=$node" --force --wait=false >/dev/null 2>&1 || true
  release_monitoring "$node"
  release_spare_copies "$node"
  release_unbound_claims "$node"
  say "removed $node from the cluster"
  # Without this a host of the same name is refused ("Node password rejected").
  kubectl delete secret --namespace kube-system "$node.node-password.k3s" --ignore-not-found >/dev/null
}

forget_node() {
  # The row of a dead host outlives `pulumi destroy`. A cluster that is about to begin never had it.
  if [[ -e $state_dir/may-initialise && ! -x /usr/local/bin/k3s ]]; then
    say "unchanged"
    return
  fi
  require_k3s
  refuse_if_alive "$1"
  refuse_unsaved_volumes "$1" "${option[discard]:-}"
  remove_node "$1" no
}

make_room() {
  local standing
  standing=$(first_line)
  # Beside a server that runs, it begins no cluster: it joins.
  [[ $standing != founder || ! -x /usr/local/bin/k3s ]] || standing=fresh
  if [[ $standing != fresh ]]; then
    say "unchanged"
    return
  fi
  require_k3s
  if is_known "$1"; then forget_node "$1"; else remove_node "$1" no; fi
  volumes_of "$1" | awk '{print $2}'
}

readonly revision_note=bramble.dev/revision

# The revision a node runs with; a node that is at it already is not disturbed.
at_revision() { [[ $(node_field "$1" '{.metadata.annotations.bramble\.dev/revision}') == "$2" ]]; }

# Sets `field`. A request that fails must not look like a node that is new.
# Usage: await_field SECONDS NODE JSONPATH
await_field() { await "$1" "$2 cannot be looked up" "unready $2" read_field "$2" "$3"; }
read_field() { field=$(node_field "$@"); }

away() {
  local node=$1 field
  await_field "$touch_patience" "$node" '{.metadata.name}'
  if [[ -z $field ]] || at_revision "$node" "$2"; then
    # A run that was ended here, and whose change was taken back since, has drained it.
    end_maintenance "$node"
    say "unchanged"
  else
    await_reboots "$node"
    begin_maintenance "$node" "$3"
  fi
}

home() {
  local node=$1 revision=$2 since="" field
  await_field "$back_patience" "$node" '{.metadata.annotations.bramble\.dev/revision}{.metadata.annotations.bramble\.dev/maintenance}'
  if [[ -z $field ]]; then
    # A node that joins holds up nobody: all are awaited together at the end.
    await "$back_patience" "$node is no node yet" "unready $node" is_registered "$node"
  else
    at_revision "$node" "$revision" || since=$(now)
    await_node "$node" "$since"
  fi
  end_maintenance "$node"
  kubectl annotate node "$node" --overwrite "$revision_note=$revision" >/dev/null
}

# As is_registered, but ends the script where the API does not tell. Usage: is_known NODE
is_known() {
  local field
  await_field "$touch_patience" "$1" '{.metadata.name}'
  [[ -n $field ]]
}

is_registered() { [[ -n $(node_field "$1" '{.metadata.name}') ]]; }

main() {
  local verb=$1
  shift
  local -A option=()
  read_options option "$@"
  renewable=${option[renewable]:-}
  pinned=${option[pinned]:-}
  case $verb in none | forget | make-room | lost | stop) ;; *) require_k3s ;; esac
  # The others change nothing that two could not change at once.
  case $verb in remove | evacuate | vacate | stop | reassign | lost | forget | make-room) lock ;; esac
  case $verb in
    await-ready)
      await_ready "$ready_patience" "${option[nodes]}"
      say "ready: ${option[nodes]}"
      # The folder of a volume has no size limit. Without this the API refuses to raise a claim's size.
      kubectl patch storageclass local-path --patch '{"allowVolumeExpansion": true}' >/dev/null ||
        say "note: volumes of the class local-path cannot be enlarged" >&2
      [[ -z ${option[virtual-ip]:-} ]] || await_virtual_ip "${option[virtual-ip]}"
      ;;
    away) away "${option[node]}" "${option[revision]}" "${option[drain-timeout]}" ;;
    home) home "${option[node]}" "${option[revision]}" ;;
    remove) remove_node "${option[node]}" yes ;;
    evacuate) evacuate "${option[node]}" ;;
    vacate) keeps_quorum "${option[node]}" && evacuate "${option[node]}" ;;
    stop) stop_k3s ;;
    lost) lose_folders ;;
    forget) forget_node "${option[node]}" ;;
    reassign) move_volumes "${option[node]}" empty ;;
    make-room) make_room "${option[node]}" ;;
    may-forget) keeps_quorum "${option[node]}" ;;
    none) say "unchanged" ;;
    *) fail "unknown verb '$verb': use await-ready, away, home, remove, evacuate, vacate, stop, reassign, lost, make-room, may-forget or forget" ;;
  esac
}

main "$@"
