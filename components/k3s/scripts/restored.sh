# shellcheck shell=bash
# shellcheck disable=SC2154 # who sources this assigns the rest
# Sourced: whether a cluster is whole after a restore. Needs lib.sh, etcd.sh, touch.sh and volumes.sh.

readonly health_patience=300

forget_passwords() {
  local node
  for node in ${option[nodes]}; do
    kubectl delete secret --namespace kube-system "$node.node-password.k3s" --ignore-not-found >/dev/null
  done
  say "hosts may register anew"
}

# The jobs in a snapshot of format 1 or 2 would save empty volumes over the good backups. They cannot
# start before their folders exist, and `pulumi up` makes them anew.
stop_former_backups() {
  kubectl delete cronjobs,jobs --all-namespaces --selector 'app.kubernetes.io/part-of=app-backups,!bramble.dev/format' >/dev/null
  kubectl delete pods --all-namespaces --selector app.kubernetes.io/part-of=app-backups --wait=false >/dev/null
}

# A volume of the user's apps may have moved since the snapshot, and an empty folder would let its app
# go on from a backup. So it gets none, and the ConfigMap tells `pulumi up` to look for the newest data;
# see volumeMoves/suspects.ts.
volumes() {
  local node own
  [[ ${option[lost]:-no} == no ]] || stop_former_backups
  # The steps of a move that was under way must not be repeated on today's folders.
  kubectl delete jobs --all-namespaces --selector bramble.dev/action=move --wait=false >/dev/null
  kubectl apply --server-side --filename - >/dev/null <<END
apiVersion: v1
kind: ConfigMap
metadata: { name: bramble-restored, namespace: kube-system }
END
  own=$(kubectl get persistentvolumeclaims --namespace apps --selector app.kubernetes.io/part-of=apps --output 'jsonpath={range .items[*]} apps/{.metadata.name} {end}')
  for node in ${option[nodes]}; do
    volumes_of "$node" | awk -v node="$node" -v own="$own" '!index(own, " " $1 " ") && $1 !~ /^apps\/.*\.(unused|incoming)$/ {print node, $2}'
  done
}

# As their provisioner makes them: kubelet would make them for root alone.
# The folders are on standard input, one a line; other lines are ignored. Prints those without data.
make_volumes() {
  local folder
  while read -r folder || [[ -n $folder ]]; do
    [[ $folder == "$storage_dir"/* && -z $(ls -A "$folder" 2>/dev/null) ]] || continue
    install --directory --mode 0777 "$folder"
    say "$folder"
  done
}

# Nodes that have renewed their lease since; the API tells for a while what was in the snapshot.
living() {
  api_errors=hide kubectl get leases --namespace kube-node-lease --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.renewTime}{"\n"}{end}' |
    awk -v since="$1" '$2 > since {print $1}'
}

# Usage: all_back SINCE NODE...
all_back() {
  local alive node
  alive=$(living "$1")
  for node in "${@:2}"; do grep -qx "$node" <<<"$alive" || return 1; done
  all_ready "${@:2}"
}

# True as well where etcd has no gateway and lists no members. Usage: has_voters WANTED
has_voters() {
  [[ $(etcd_members 2>/dev/null | awk '$4 == "voter" && $5 == "healthy"' | wc -l) == @(0|"$1") ]]
}

health() {
  local wanted
  # shellcheck disable=SC2086 # one word for each node
  await "$health_patience" "not every node is back" "unready ${option[nodes]}" \
    all_back "$(now)" ${option[nodes]}
  wanted=$(wc -w <<<"${option[servers]}")
  await "$touch_patience" "etcd has not $wanted healthy voters" etcd_members has_voters "$wanted"
  say "nodes $(wc -w <<<"${option[nodes]}")"
  say "voters $wanted"
  api_errors=hide kubectl get pods --all-namespaces --no-headers |
    awk '$4 != "Completed" {all++; if ($4 == "Running") running++} END {printf "pods-running %d\npods %d\n", running, all}'
}
