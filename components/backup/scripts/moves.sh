# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh and volumes.sh assign the rest
# Sourced on a server: takes the local-path volumes off a node. Each PersistentVolume is made again
# under its name for another node, so its claim, and what Pulumi knows of that, stay as they are.
# Needs lib.sh, volumes.sh and kubectl.sh; move_volumes also touch.sh and unsaved.sh.

# As in catalogue/images.ts.
readonly helper_image=docker.io/busybox:1.38.0
# Objects that are deleted in order to be made again. After an interruption the next run makes them.
readonly moving_dir=$state_dir/moving
# NAMESPACE/CLAIM=NODE for each claim whose app has a `node` in the stack file.
pinned=""

stop_helpers() {
  kubectl delete pods --namespace kube-system --selector "bramble.dev/helper${1:+=$1}" --grace-period 1 >/dev/null
}

# Hosts cannot log in to each other, so a pod runs commands there. Prints its node.
# Usage: start_helper NAME FIELDS_OF_THE_POD [REQUESTS]
start_helper() {
  stop_helpers "$1" && kubectl create --filename - >/dev/null <<END || return
apiVersion: v1
kind: Pod
metadata: { name: bramble-$1, namespace: kube-system, labels: { bramble.dev/helper: $1 } }
spec:
  $2
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: helper
      image: $helper_image
      command: [sleep, "86400"]
      resources: { requests: ${3:-null} }
      securityContext: { privileged: true }
      volumeMounts: [{ name: host, mountPath: /host }]
  volumes: [{ name: host, hostPath: { path: / } }]
END
  kubectl wait --namespace kube-system "pod/bramble-$1" --for condition=PodScheduled --timeout 60s >/dev/null &&
    kubectl wait --namespace kube-system "pod/bramble-$1" --for condition=Ready --timeout 300s >/dev/null &&
    kubectl get --namespace kube-system "pod/bramble-$1" --output 'jsonpath={.spec.nodeName}'
}

# Usage: start_helper_on NAME NODE
start_helper_on() {
  start_helper "$1" "nodeName: '$2'
  tolerations: [{ operator: Exists }]"
}

# Runs one of the functions below on a helper's host. Usage: on_host HELPER FUNCTION ARGUMENT...
on_host() {
  local streams=false call=(once_connected kubectl)
  [[ ${2#un} != pack ]] || streams=true call=(kubectl)
  "${call[@]}" exec --namespace kube-system "bramble-$1" --stdin="$streams" -- chroot /host /bin/bash -euo pipefail -c \
    "export PATH=$PATH LC_ALL=C; $(declare -f "$2" put_aside commit); \"\$@\"" bash "${@:2}"
}

kilobytes_of() { du -sck "$@" | awk 'END {print $1}'; }
# A tenth of the disk stays free.
kilobytes_free() { mkdir -p "$1" && df --output=used,avail -k "$1" | awk 'END {printf "%.0f\n", $2 - ($1 + $2) / 10}'; }
pack() { tar --create --numeric-owner --xattrs --sparse --warning=no-file-ignored --directory "$1" . && cat >/dev/null; }
unpack() { rm -rf "$1" && mkdir -p "$1" && tar --extract --numeric-owner --xattrs --xattrs-include '*' --directory "$1" && sync -f "$1"; }
contents_of() { cd "$1" && { find . ! -type s -printf '%p %y %m %U %G %l\0' && find . -type f -exec sha256sum --zero {} +; } | sort -z | sha256sum; }
put_in_place() { put_aside "$1" && if [[ $2 == copy ]]; then commit "$1.incoming" "$1"; else install -d -m 0777 "$1" && sync -f "$1"; fi; }

# When a command ends, `kubectl exec` can lose the output that is still on its way, even with exit
# code 0 (kubernetes/kubernetes#60140). So `pack` stays until its input ends, which is when `unpack` has.
send_folder() {
  local unpacking=$moving_dir/unpacking
  rm -f "$unpacking"
  mkfifo "$unpacking"
  # shellcheck disable=SC2094 # a pipe, not a file
  on_host source pack "$1" <"$unpacking" | on_host target unpack "$1.incoming" >"$unpacking"
  rm "$unpacking"
}

# Has the scheduler choose a node for the app of a claim, with room for its data.
# Usage: choose_target NODE NAMESPACE/CLAIM KILOBYTES
choose_target() {
  local refused="\"$1\"" wishes selector requests target free
  wishes=$(kubectl get pods --namespace "${2%/*}" --selector pod-template-hash --output \
    'jsonpath={range .items[*]}{.spec.nodeSelector};{.spec.containers[0].resources.requests}; {.spec.volumes[*].persistentVolumeClaim.claimName} {"\n"}{end}') || return
  IFS=';' read -r selector requests _ <<<"$(awk -v claim=" ${2#*/} " 'index($0, claim)' <<<"$wishes" | sort -r)"
  # The pods are those of before this run, and may still ask for the host that leaves.
  [[ $selector != *"\"kubernetes.io/hostname\":\"$1\""* ]] || selector=""
  while target=$(start_helper target "nodeSelector: ${selector:-null}
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: NotIn, values: [$refused] }] }] } } }" "$requests"); do
    free=$(on_host target kilobytes_free "$storage_dir") || return
    [[ $free -le $3 ]] || { say "$target" && return; }
    refused="$refused, \"$target\""
  done
  return 1
}

# Prints the node that the stack file names for an app of these volumes. One at another site may not
# have joined yet. Usage: pinned_target ROWS
pinned_target() {
  local pin
  for pin in $pinned; do
    [[ $'\n'$1 == *$'\n'"${pin%=*} "* ]] || continue
    all_ready "${pin#*=}" || continue
    start_helper_on target "${pin#*=}"
    return
  done
  return 1
}

# Deletes a volume from the cluster, and leaves its folder. Usage: drop_volume NAME
drop_volume() {
  local volume left
  volume=$(kubectl get persistentvolume "$1" --ignore-not-found --output name)
  [[ -n $volume ]] || return 0
  kubectl patch "$volume" --patch '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' >/dev/null
  kubectl delete "$volume" --wait=false >/dev/null
  # One that no claim holds is gone by now. A repeated `create` would take any other for its own work.
  if ! api_errors=hide kubectl patch "$volume" --type merge --patch '{"metadata":{"finalizers":null}}' >/dev/null; then
    left=$(kubectl get "$volume" --ignore-not-found --output name)
    [[ -z $left ]] || fail "$volume cannot be replaced yet, and its data is kept: run again"
  fi
}

# Makes the volumes in the folder `volumes` again, as their files there describe them.
replace_volumes() {
  local file
  for file in "$moving_dir"/volumes/*; do
    [[ -e $file ]] || continue
    drop_volume "${file##*/}"
    kubectl create --filename "$file" >/dev/null
    rm "$file"
  done
  rm -rf "$moving_dir/volumes"
  flush
}

# PostgreSQL does not start on an empty folder. Usage: may_stay_behind NODE ROWS
may_stay_behind() {
  local claim
  read_backups
  while read -r claim _; do
    [[ $claim != postgres/* ]] && is_saved_leftover "$1" "$claim" || return 1
  done <<<"$2"
}

# Moves volumes that one pod may need together. Usage: move_group NODE copy|empty ROWS
move_group() {
  local node=$1 how=$2 rows=$3 claim path volume size=0 target paths sent came
  mapfile -t paths < <(cut -d ' ' -f 2 <<<"$rows")
  [[ $how != copy ]] || size=$(on_host source kilobytes_of "${paths[@]}")
  if ! target=$(pinned_target "$rows" || choose_target "$node" "${rows%% *}" "$size"); then
    { [[ $how == copy ]] && may_stay_behind "$node" "$rows" && target=$(choose_target "$node" "${rows%% *}" 0); } ||
      fail "no other node can take ${rows%% *} ($((size / 1024)) MB) and its app: add a host or free space, and run again"
    say "note: no app uses ${rows%% *}, and no node has room for its files: they stay in the backups, and on the disk of $node" >&2
    how=empty
  fi
  rm -rf "$moving_dir/next"
  mkdir -p "$moving_dir/next"
  while read -r claim path volume; do
    if [[ $how == copy ]]; then
      send_folder "$path"
      sent=$(on_host source contents_of "$path")
      came=$(on_host target contents_of "$path.incoming")
      [[ -n $sent && $sent == "$came" ]] || fail "$claim differs on $target from what $node has, and stays on $node: run again"
    fi
    on_host target put_in_place "$path" "$how"
    kubectl get persistentvolume "$volume" --output json | kubectl patch --local --filename - --type merge --output json --patch \
      "metadata: { annotations: { local.path.provisioner/selected-node: '$target' } }
spec: { $(node_affinity "$target") }" >"$moving_dir/next/$volume"
    say "moving $claim from $node to $target"
  done <<<"$rows"
  [[ $2 != copy ]] || printf '%s\n' "${paths[@]}" >"$moving_dir/left-on-$node"
  commit "$moving_dir/next" "$moving_dir/volumes"
  replace_volumes
  [[ $2 != copy ]] || put_aside_moved "$node"
}

# A later cluster would take the folders that moved volumes leave behind for their data.
# Usage: put_aside_moved NODE
put_aside_moved() {
  local note=$moving_dir/left-on-$1 path staying
  [[ -e $note ]] || return 0
  staying=$(volumes_of "$1")
  while read -r path; do [[ $staying == *" $path "* ]] || on_host source put_aside "$path"; done <"$note"
  rm "$note"
  flush
}

# Those that have to move, as volumes_of prints them. Usage: movable_volumes NODE
movable_volumes() {
  local claim path volume
  volumes_of "$1" | while read -r claim path volume; do
    if [[ $path != "$storage_dir"/* ]]; then
      say "note: $claim is no volume of local-path, and stays in $path on $1" >&2
    elif ! is_renewable "$claim" && ! is_spare_copy "$claim"; then
      say "$claim $path $volume"
    fi
  done
}

# The pods that use a claim of `rows` and are not ready, without those of Jobs. Usage: unready_users [PHASE]
unready_users() {
  kubectl get pods --all-namespaces --selector '!job-name' --field-selector "status.phase!=Failed,status.phase!=Succeeded${1:+,status.phase=$1}" --output \
    'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name} ready={.status.conditions[?(@.type=="Ready")].status} {.spec.volumes[*].persistentVolumeClaim.claimName}{"\n"}{end}' |
    awk -v claims=" ${rows//$'\n'/ }" '$3 != "ready=True" {for (i = 4; i <= NF; i++) if (index(claims, " " $1 "/" $i " ")) {printf "%s ", $2; next}}'
}

# The new node may pull images for long, while their pods are Pending. Usage: starting_users SINCE
starting_users() {
  unready_users
  [[ $((SECONDS - $1)) -lt 780 || -n $(unready_users Pending) ]]
}

all_users_ready() {
  local pods
  pods=$(unready_users) && [[ -z $pods ]]
}

# After a failure, apps whose volumes have not begun to change sides run where they were.
# Usage: end_moves EXIT_CODE NODE
end_moves() {
  stop_helpers
  [[ $1 -eq 0 || -e $moving_dir/volumes ]] || end_maintenance "$2"
}

# With `copy`, the node is drained and its files move. With `empty` it is dead, and the restorer
# fills the new folders. Usage: move_volumes NODE copy|empty
move_volumes() {
  local rows row group claim lost=()
  local -A groups=()
  replace_volumes
  rows=$(movable_volumes "$1")
  while read -r row; do
    claim=${row%% *} group=${row%%/*}
    if [[ $2 == empty && $claim == postgres/postgres-* ]]; then
      lost+=("${row##* }")
    elif [[ -n $row ]]; then
      # The claims of a namespace that name no group stay together: a pod may need any of them.
      group+=/$(kubectl get persistentvolumeclaim --namespace "$group" "${claim#*/}" --ignore-not-found --output 'jsonpath={.metadata.annotations.bramble\.dev/moves-with}')
      groups[$group]+=$row$'\n'
    fi
  done <<<"$rows"
  if [[ ${#groups[@]} -gt 0 || ($2 == copy && -e $moving_dir/left-on-$1) ]]; then
    # shellcheck disable=SC2064 # the node is known now, the exit code then
    trap "end_moves \$? $1" EXIT
    [[ $2 != copy ]] || start_helper_on source "$1" >/dev/null || fail "no pod starts on $1 to read its volumes: fix the node, or set its state to gone"
    [[ $2 != copy ]] || put_aside_moved "$1"
    for group in "${groups[@]}"; do move_group "$1" "$2" "${group%$'\n'}"; done
    # The program, which waits for restored apps, has ended by the time Pulumi removes a host.
    [[ $2 != copy ]] || await 3600 "the volumes have moved, but not all their apps are ready" "starting_users $SECONDS" all_users_ready
  fi
  lose_postgres "${lost[@]}"
}

in_postgres() { kubectl "$@" --namespace postgres; }

has_no_database() {
  local applied
  applied=$(in_postgres get databases.postgresql.cnpg.io,databaseroles.postgresql.cnpg.io --output 'jsonpath={.items[*].status.applied}') && [[ $applied != *true* ]]
}

postgres_claims() {
  in_postgres get persistentvolumeclaims --selector cnpg.io/cluster=postgres --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.volumeName}{"\n"}{end}'
}

claims_on() { awk -v volumes=" $* " 'index(volumes, " " $2 " ") {print $1}'; }

# Each try looks the names up again, or it could delete a replacement. Usage: delete_instances VOLUME...
delete_instances() {
  local names
  names=$(api_patience=0 postgres_claims | claims_on "$@") || return
  # shellcheck disable=SC2086 # one word for each instance
  [[ -z $names ]] || api_patience=0 in_postgres delete persistentvolumeclaims,pods $names --ignore-not-found --wait=false
}

# The operator goes with the last app that has a database, and its Cluster stays. The next such app gets
# a new one, which the restorer fills. Usage: delete_unused_postgres VOLUME...
delete_unused_postgres() {
  local kind
  kind=$(kubectl get customresourcedefinition clusters.postgresql.cnpg.io --ignore-not-found --output name)
  [[ -z $kind ]] || in_postgres delete clusters.postgresql.cnpg.io/postgres --ignore-not-found --wait=false >/dev/null
  patiently delete_instances "$@"
}

# CloudNativePG replaces an instance without a claim from the others. It does not start again without
# any, so then its Cluster is made anew, and the restorer fills that. Usage: lose_postgres VOLUME...
lose_postgres() {
  local claims volume phase lost operator left text cluster=clusters.postgresql.cnpg.io/postgres file=$moving_dir/postgres
  if [[ $# -gt 0 && ! -e $file ]]; then
    claims=$(postgres_claims)
    # A volume that was found on the host would draw the next instance of its name to the lost folder.
    for volume; do
      phase=$(kubectl get persistentvolume "$volume" --ignore-not-found --output 'jsonpath={.status.phase}')
      [[ $phase == Bound || -n $(claims_on "$volume" <<<"$claims") ]] || drop_volume "$volume"
    done
    mapfile -t lost < <(claims_on "$@" <<<"$claims")
    [[ ${#lost[@]} -gt 0 ]] || return 0
    if [[ $(awk 'NF == 2' <<<"$claims" | wc -l) -gt ${#lost[@]} ]]; then
      # The replacement gets the same name. A finished Job that is left would pass its empty volume as filled.
      in_postgres delete jobs --selector "cnpg.io/instanceName in ($(IFS=, && say "${lost[*]}"))" >/dev/null
      patiently delete_instances "$@"
      return
    fi
    operator=$(kubectl get deployments --namespace cnpg-system --output name)
    [[ -n $operator ]] || { delete_unused_postgres "$@"; return; }
    mkdir -p "$moving_dir"
    text=$(in_postgres get "$cluster" --show-managed-fields --output json)
    install_text "$file" 0600 <<<"$text" >/dev/null
  fi
  [[ -e $file ]] || return 0
  saved() { kubectl patch --local --filename "$file" --type merge --patch '{}' --show-managed-fields --output "jsonpath=$1"; }
  left=$(in_postgres get "$cluster" --ignore-not-found --output 'jsonpath={.metadata.uid}')
  if [[ -z $left || $left == "$(saved '{.metadata.uid}')" ]]; then
    # The operator must see the deletion, and may itself be moving off the node.
    kubectl rollout status deployments --namespace cnpg-system --timeout 600s >/dev/null
    [[ -z $left ]] || await 300 "CloudNativePG does not act" "say see its log" is_noticed
    in_postgres delete "$cluster" --cascade=foreground --ignore-not-found --timeout 300s >/dev/null
    await 300 "CloudNativePG has not let go of its databases" "say see its log" has_no_database
    kubectl create --filename "$file" >/dev/null
  fi
  # Pulumi's fields stay Pulumi's.
  in_postgres patch "$cluster" --type merge --patch "{\"metadata\":{\"managedFields\":$(saved '{.metadata.managedFields}')}}" >/dev/null
  rm "$file"
  say "PostgreSQL has lost its volume, and starts anew"
}

# Whether an operator that runs leads, and has seen that no instance does.
is_noticed() {
  local leader ready
  leader=$(kubectl get leases --namespace cnpg-system --output 'jsonpath={.items[0].spec.holderIdentity}') &&
    kubectl get pod --namespace cnpg-system "${leader%_*}" >/dev/null 2>&1 &&
    ready=$(in_postgres get clusters.postgresql.cnpg.io/postgres --output 'jsonpath={.status.readyInstances}') && [[ ${ready:-0} == 0 ]]
}
