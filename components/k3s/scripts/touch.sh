# shellcheck shell=bash
# Sourced: the one way in which a serving node is disturbed. Needs etcd.sh and kubectl.sh, snapshots.sh to
# save one, and service.sh to wait for this server.
#
# touch_begin waits for a node that reboots for its updates, asks whether the cluster can spare this server,
# saves a snapshot, and moves its pods elsewhere; touch_end waits until the node is back and lets pods
# return. A node that was cordoned by a person stays so.

readonly maintenance=bramble.dev/maintenance
# Since when a node reboots for its updates, in seconds. One that takes longer is not waited for.
readonly rebooting_since=bramble.dev/rebooting
readonly reboot_seconds=1200
readonly back_patience=300
# Seconds: etcd's members are out of touch for some after one has restarted, or on a disk that stalls.
readonly touch_patience=60
readonly restore_path="see docs/runbooks/restore.md"

node_field() { api_errors=hide kubectl get node "$1" --ignore-not-found --output "jsonpath=$2"; }

# Those of these nodes that are not Ready, each with what its kubelet says.
unready() {
  local rows node
  rows=$(api_errors=hide kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}: {.status.conditions[?(@.type=="Ready")].message}{"\n"}{end}') || { say "the API does not answer here" && return; }
  for node in "$@"; do
    grep -q "^$node True:" <<<"$rows" || grep "^$node " <<<"$rows" ||
      say "$node has not joined: see 'sudo journalctl -u k3s -u k3s-agent' on it"
  done
}

all_ready() { [[ -z $(unready "$@") ]]; }

# Usage: await_ready SECONDS 'NODE NODE'
await_ready() {
  # shellcheck disable=SC2086 # one word for each node
  await "$1" "not every node is Ready" "unready $2" unless_crashing "$(restarts_of k3s.service)" "$EPOCHREALTIME" all_ready $2
}

# What keeps pods from running; fails where an image, a configuration or the program itself is wrong.
# Usage: ill_pods KUBECTL_OPTION...
ill_pods() {
  local rows
  rows=$(api_errors=hide kubectl get pods "$@" --output 'jsonpath={range .items[*]}{.metadata.name} {.status.phase} {.status.conditions[?(@.type=="PodScheduled")].message}{range .status.containerStatuses[*]}{.restartCount} restarts {.state.waiting.reason} {.state.waiting.message}{end}{"\n"}{end}') || { say "the API does not answer here" && return; }
  say "${rows:-there is no such pod}"
  ! grep -Eq ' (ErrImage|ImagePullBackOff|InvalidImageName|Create\w+Error|RunContainerError)|([5-9]|[0-9]{2,}) restarts CrashLoopBackOff' <<<"$rows"
}

# Etcd members as `etcd_members` prints them; where etcd has no gateway, what the nodes say. Without
# quorum the API never answers, so only a pause is waited for.
known_members() {
  etcd_members && return 0
  local name ready health
  while read -r name ready; do
    health=unhealthy
    [[ $ready == True ]] && health=healthy
    say "- $name - voter $health"
  done < <(api_patience=15 kubectl get nodes --selector node-role.kubernetes.io/etcd=true \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}' 2>/dev/null)
}

# Refuses when etcd would lose its majority without this server. One server alone, or one of two,
# cannot be spared at all: there the API is away while it restarts, and both must be well before.
# Usage: may_stop [strict]     strict: every other member has to be healthy, as before an upgrade
may_stop() {
  local own node kind health voters=0 others=0 ill="" learners=""
  own=$(uname -n)
  while read -r _ node _ kind health; do
    if [[ $kind == learner ]]; then
      learners="$learners $node"
      continue
    fi
    voters=$((voters + 1))
    [[ $node == "$own" ]] && continue
    if [[ $health == healthy ]]; then others=$((others + 1)); else ill="$ill $node"; fi
  done < <(known_members)
  [[ $voters -gt 0 ]] ||
    fail "etcd on this server does not list its members, so it is unknown whether the others are a majority: if they are off, switch them on again, or $restore_path; otherwise see 'sudo journalctl -u k3s', and if you cannot fix it, run 'sudo systemctl stop k3s' and try again"
  [[ $voters -eq 1 ]] && return 0
  if [[ $voters -eq 2 ]]; then
    [[ $others -eq 1 ]] && return 0
  elif [[ $others -ge $((voters / 2 + 1)) ]]; then
    [[ ${1:-} != strict || -z $ill$learners ]] && return 0
    fail "not every server is healthy (${ill}${learners} ): fix it before the upgrade, or set state: gone in its entry"
  fi
  [[ $((others + 1)) -ge $((voters / 2 + 1)) ]] ||
    fail "quorum is lost: of $voters servers only $((others + 1)) answer, not:$ill; switch them on again, or $restore_path"
  fail "stopping this server would lose quorum: of $voters servers only $((others + 1)) are healthy, not:$ill; fix them first, or set state: gone in their entries"
}

# As may_stop, but only what stays so is refused.
await_may_stop() {
  local waited=0 began=$SECONDS
  # Without quorum, each look takes many seconds itself.
  while [[ $waited -lt $touch_patience && $((SECONDS - began)) -lt $((2 * touch_patience)) ]]; do
    (may_stop "$@") 2>/dev/null && return 0
    sleep 2
    waited=$((waited + 2))
  done
  may_stop "$@"
}

# A command passes `present` for a stack without k3s.version. That is the release which is installed or, on a
# blank host, the one that `pulumi up` has staged. Sets the option `version` to it.
# shellcheck disable=SC2154 # lib.sh sets state_dir
resolve_present_version() {
  [[ ${option[version]:-} == present ]] || return 0
  local version record
  version=$(k3s_version) || version=""
  for record in "$state_dir"/k3s/k3s-v*.sha256; do
    [[ -n $version || ! -f $record ]] || version=$(basename "${record##*/k3s-}" .sha256)
  done
  option[version]=${version:-present}
}

# To sort, a release candidate comes before its release. Usage: is_older VERSION THAN
is_older() { ! sort --version-sort --check=quiet <<<"${2/-/\~}"$'\n'"${1/-/\~}"; }

# Kubernetes supports upgrades by one minor release at a time and no way back.
# Usage: refuse_version_jump INSTALLED WANTED      INSTALLED is empty on a fresh host
refuse_version_jump() {
  local installed=$1 wanted=$2 from to
  [[ -n $installed && $installed != "$wanted" ]] || return 0
  from=$(cut -d . -f 2 <<<"$installed")
  to=$(cut -d . -f 2 <<<"$wanted")
  ! is_older "$wanted" "$installed" ||
    fail "k3s $installed runs here and k3s.version $wanted is older: Kubernetes cannot go back without a snapshot from before the upgrade; see docs/runbooks/upgrade.md#going-back"
  [[ $to -le $((from + 1)) ]] ||
    fail "k3s $installed runs here and k3s.version $wanted skips a minor release: go to the newest v1.$((from + 1)) first"
}

# The release of 1.33 that brought etcd 3.5.26. All of 1.34 have etcd 3.6, and so have later ones of 1.33.
readonly etcd_bridge=v1.33.7+k3s3

has_old_etcd() { is_older "$1" "$etcd_bridge" && { is_older "$1" v1.32.11+k3s3 || [[ $1 == v1.33.* ]]; }; }

# Unless etcd 3.5.26 has run before, 3.6 may bring removed members back, and the cluster loses its quorum:
# https://github.com/k3s-io/k3s/issues/13485
# Usage: refuse_etcd_jump INSTALLED WANTED      for a server; INSTALLED is empty on a fresh host
refuse_etcd_jump() {
  local installed=$1 wanted=$2 servers="" node version ready
  [[ -n $installed ]] && is_older "$etcd_bridge" "$wanted" && ! is_older "$etcd_bridge" "$installed" || return 0
  # The upgrade to the bridge may have stopped halfway.
  if ! has_old_etcd "$installed" && systemctl is-active --quiet k3s.service; then
    servers=$(api_errors=hide kubectl get nodes --selector node-role.kubernetes.io/etcd=true \
      --output 'jsonpath={range .items[*]}{.metadata.name} {.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}') ||
      fail "the other servers cannot be looked up, so it is unknown whether their etcd is ready for k3s.version $wanted: see 'sudo journalctl -u k3s', and run again"
  fi
  # A server that is not Ready is either gone, or stops the upgrade in may_stop.
  while read -r node version ready; do
    [[ $ready != True ]] || ! has_old_etcd "$version" ||
      fail "k3s $version on $node has an etcd before 3.5.26, and the step from there to k3s.version $wanted can cost the cluster its quorum: set k3s.version to $etcd_bridge and run pulumi up first; see docs/runbooks/upgrade.md#from-k3s-133-or-older"
  done <<<"$(uname -n) $installed True"$'\n'"$servers"
}

# The way back, should the change go wrong. The newest few are kept beside the scheduled ones.
save_snapshot() {
  local output
  output=$(once_connected timeout 120 /usr/local/bin/k3s etcd-snapshot save --name bramble-before-change 2>&1) ||
    fail "no snapshot could be saved before the change, so nothing was changed: $(grep -E 'level=(error|fatal)|[Ee]rror' <<<"$output" | tail -n 1)"
  flush
  # Not by k3s's `prune`: its flag for the count differs between releases, and clashes with config.yaml.
  keep_newest bramble-before-change 4
}

# Those at other sites take no pods that are not sent there, and their link may be down.
near_nodes() { kubectl get nodes "$@" --selector '!bramble.dev/site'; }

# True when pods that leave a node could run on another.
has_other_place() {
  api_errors=hide near_nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.unschedulable} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}' |
    awk -v own="$1" '$1 != own && $NF == "True" && $2 != "true" {found = 1} END {exit !found}'
}

# Other nodes that reboot for their updates.
rebooting_others() {
  api_errors=hide kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations.bramble\.dev/rebooting}{"\n"}{end}' |
    awk -v own="$1" -v since="$(($(date +%s) - reboot_seconds))" '$1 != own && $2 > since {printf "%s ", $1}'
}

none_reboots() { [[ -z $(rebooting_others "$1") ]]; }

await_reboots() { await "$reboot_seconds" "another node reboots for its updates" "rebooting_others $1" none_reboots "$1"; }

# The names of the images of database servers and queues. remote/scripts.ts fills them in.
readonly server_images='@server_images@'

# Evicts database servers and queues last, so that their clients can save what they have buffered.
# Usage: drain_in_order NODE SECONDS [FLAG...]
drain_in_order() {
  local node=$1 left=$2 began=$SECONDS servers flags=(--ignore-daemonsets --delete-emptydir-data "${@:3}")
  servers=$(kubectl get pods --all-namespaces --field-selector "spec.nodeName=$node" --output \
    'jsonpath={range .items[*]}/{.spec.containers[0].image} {.metadata.labels.app\.kubernetes\.io/name} {.metadata.labels.cnpg\.io/cluster}{"\n"}{end}' |
    awk -v image="/($server_images)([:@][^/]*)?\$" 'NF > 2 || (NF == 2 && $1 ~ image) {print $2}' | paste -sd ,) || return 1
  if [[ -n $servers ]]; then
    kubectl drain "$node" "${flags[@]}" --timeout="${left}s" \
      --pod-selector "app.kubernetes.io/name notin ($servers),"'!cnpg.io/cluster' || return 1
    # The servers get time to end, however long their clients have taken.
    left=$((left - SECONDS + began))
    [[ $left -ge 60 ]] || left=$(($2 < 60 ? $2 : 60))
  fi
  kubectl drain "$node" "${flags[@]}" --timeout="${left}s" || return 1
}

# Cordons a node and drains it, PodDisruptionBudgets respected.
# Usage: begin_maintenance NODE SECONDS       0 seconds: pods stay, k3s restarts under them
begin_maintenance() {
  local node=$1 patience=$2 output found cordoned
  [[ $patience -gt 0 ]] || return 0
  # The change may be the one that fixes the API.
  found=$(node_field "$node" '{.metadata.name}') || say "note: $node is not drained, because the API does not answer" >&2
  [[ -n $found ]] || return 0
  if ! has_other_place "$node"; then
    say "no other node can take the pods of $node: they stay where they are"
    return 0
  fi
  cordoned=$(node_field "$node" '{.spec.unschedulable}') || fail "$node cannot be looked up, so nothing was changed: run again"
  if [[ $cordoned != true ]]; then
    kubectl annotate node "$node" --overwrite "$maintenance=$(date -u +%Y-%m-%dT%H:%M:%SZ)" >/dev/null
    kubectl cordon "$node" >/dev/null
  fi
  say "draining $node"
  if ! output=$(drain_in_order "$node" "$patience" 2>&1); then
    end_maintenance "$node"
    fail "draining $node did not finish in $patience s, so nothing was changed: $(grep -E 'error|Cannot evict|cannot' <<<"$output" | tail -n 1 | cut -c 1-300); see 'kubectl get poddisruptionbudgets -A', or set k3s.drainTimeout"
  fi
}

# Lets pods return, on a node that begin_maintenance cordoned.
end_maintenance() {
  local node=$1 noted
  # shellcheck disable=SC2317 # called by await
  maintained() { noted=$(node_field "$node" '{.metadata.annotations.bramble\.dev/maintenance}'); }
  await "$touch_patience" "$node may still be cordoned" "unready $node" maintained
  # The node may not exist yet, and a note that stays runs out.
  api_errors=hide kubectl annotate node "$node" "$rebooting_since-" >/dev/null || true
  [[ -n $noted ]] || return 0
  kubectl uncordon "$node" >/dev/null
  kubectl annotate node "$node" "$maintenance-" >/dev/null
  say "uncordoned $node"
}

now() { date -u +%Y-%m-%dT%H:%M:%S.%6NZ; }

# Usage: is_back NODE SINCE
is_back() {
  local renewed
  renewed=$(api_errors=hide kubectl get lease --namespace kube-node-lease "$1" --ignore-not-found --output 'jsonpath={.spec.renewTime}') || return 1
  [[ $renewed > $2 && -z $(unready "$1") ]]
}

# Waits until a node is Ready, from a fresh kubelet heartbeat: for a while the API shows the state from
# before a restart.
# Usage: await_node NODE SINCE
await_node() {
  local watch=()
  [[ $1 != "$(uname -n)" ]] || watch=(unless_crashing "$(restarts_of k3s.service)" "$EPOCHREALTIME")
  await "$back_patience" "$1, changed and still cordoned, is not Ready" "unready $1" "${watch[@]}" is_back "$1" "$2"
}

# Usage: touch_begin DRAIN_SECONDS [strict]
touch_begin() {
  systemctl is-active --quiet k3s.service || return 0
  # An API that is away for longer than a pause may have lost quorum, which the next step tells.
  api_patience=15 await_reboots "$(uname -n)"
  await_may_stop "${2:-}"
  save_snapshot
  begin_maintenance "$(uname -n)" "$1"
}

# For a server that serves again. Usage: touch_end SINCE
touch_end() {
  systemctl is-active --quiet k3s.service || return 0
  await_node "$(uname -n)" "$1"
  end_maintenance "$(uname -n)"
}
