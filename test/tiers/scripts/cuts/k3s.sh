#!/bin/bash
# STAND-IN for the k3s of one server, around Debian's etcd. As k3s, it syncs none of its own files, takes an
# empty key for a key, and does not start with a token or passwords that its datastore does not have.
# It creates its datastore before it reads the API server's flags, and refuses one without bootstrap data.
set -eu
umask 077
server=/var/lib/rancher/k3s/server config=/etc/rancher/k3s
fatal() { echo "level=fatal msg=\"$*\"" >&2 && halt && exit 1; }
get() { etcdctl get --print-value-only "$1"; }
put() { etcdctl put "$1" "$2" >/dev/null; }
bootstrap() { echo "/bootstrap/$(printf %s "$1" | sha256sum | head -c 12)"; }
halt() { while pkill -KILL -x etcd; do sleep 0.02; done; }

start() {
  local token stored initialised=no
  ! pgrep -x etcd >/dev/null || return 0
  [[ ! -d $server/db/etcd/member/wal ]] || initialised=yes
  mkdir -p $server/{tls,cred}
  start-stop-daemon --start --quiet --background --exec /usr/bin/etcd -- --data-dir $server/db/etcd \
    --heartbeat-interval 10 --election-timeout 50 --listen-metrics-urls http://127.0.0.1:2381
  until curl -sf 127.0.0.1:2381/health >/dev/null; do ((SECONDS < 60)) || fatal "etcd does not start" && sleep 0.02; done
  token=$(<$config/server-token)
  stored=$(get "$(bootstrap "$token")")
  [[ -n $stored || -z $(etcdctl get --prefix /bootstrap/) ]] || fatal "bootstrap data already found and encrypted with different token"
  [[ -n $stored || $initialised == no ]] || fatal "no bootstrap data found in datastore - check server token value"
  if grep -q request-timout $config/config.yaml; then
    echo 'level=error msg="Shutdown request received: \"apiserver exited: unknown flag: --request-timout\""' >&2
    halt && exit 1
  fi
  [[ -z $stored || ! -e $server/cred/passwd || $(<$server/cred/passwd) == "$stored" ]] || fatal "$server/cred/passwd newer than datastore"
  printf '%s\n' "$(<$config/agent-token),node,node,k3s:agent" "$token,server,server,k3s:server" >$server/cred/passwd
  put "$(bootstrap "$token")" "$(<$server/cred/passwd)"
  [[ $initialised == yes ]] || put /registry/namespaces/default made
  [[ -e $server/tls/client-admin.crt ]] || date +%s%N >$server/tls/client-admin.crt
  [[ -s $server/tls/client-admin.crt ]] || fatal "client-admin.crt: data does not contain any valid certificates"
  [[ -z $(get /authority) ]] || get /authority | base64 -d | tar -xC $server/tls --touch
}

# What curl gets from port 6443, with curl's configuration on standard input.
supervisor() {
  local request old new
  request=$(cat)
  old=$(sed -n 's/^user = "server:\(.*\)"/\1/p' <<<"$request")
  [[ -n $(get "$(bootstrap "$old")") ]] || { printf 401 && return; }
  new=$(sed -n 's/.*newToken\\":\\"\(.*\)\\"}"/\1/p' <<<"$request")
  if [[ -n $new ]]; then
    sed -i "s/^$old,server/$new,server/" $server/cred/passwd
    printf '\n%s\nput %s "%s"\n\n\n' "$([[ $old == "$new" ]] && echo get / || echo "del $(bootstrap "$old")")" \
      "$(bootstrap "$new")" "$(sed -z 's/\n$//; s/\n/\\n/' $server/cred/passwd)" | etcdctl txn >/dev/null
  else
    echo "{\"PasswdFile\":{\"Content\":\"$(get "$(bootstrap "$old")" | base64 -w 0)\"}}" >"$1"
  fi
  printf 200
}

case "$*" in
  --version) echo "k3s version VERSION (0123abcd)" ;;
  server) start ;;
  halt) halt ;;
  supervisor*) supervisor "$2" ;;
  "server --cluster-reset --cluster-reset-restore-path="*)
    [[ ! -e $server/db/etcd ]] || mv $server/db/etcd "$server/db/etcd-old-$(date +%s%N)"
    etcdctl snapshot restore "${3#*=}" --data-dir $server/db/etcd
    mkdir -p $server/tls
    rm -f $server/tls/client-admin.crt
    echo restored >$server/tls/client-admin.crt
    echo "Managed etcd cluster membership has been reset"
    ;;
  "etcd-snapshot save --name "*)
    mkdir -p $server/db/snapshots
    etcdctl snapshot save /run/snapshot
    cp /run/snapshot "$server/db/snapshots/$4-pi-1-$(date +%s%N)"
    ;;
  "certificate rotate") rm $server/tls/client-admin.crt ;;
  "certificate rotate-ca --path "*)
    [[ -z $(find "$4/tls" -type f -empty) ]] || { echo "an empty file is no authority" >&2 && exit 1; }
    put /authority "$(tar -cC "$4/tls" . | base64)"
    ;;
  "secrets-encrypt status") printf 'Current Rotation Stage: start\nAll hashes match\n * AES-CBC key%s\n' "$(get /key)" ;;
  "secrets-encrypt rotate-keys") put /key "$(get /key)+" ;;
  "kubectl get configmap "*jsonpath*) field=${*: -1} && field=${field##*.} && get "/record/${field%\}}" ;;
  "kubectl patch configmap "*) put "/record/$(jq -r '.data | keys[0]' <<<"${*: -1}")" "$(jq -r '.data[]' <<<"${*: -1}")" ;;
  "kubectl get nodes --selector"*) echo "pi-1 True" ;;
  "kubectl get nodes"*message*) echo "pi-1 True: ready" ;;
  "kubectl get nodes"*"items[*].metadata.name"*) echo pi-1 ;;
  "kubectl get lease "*) echo 9999 ;;
  kubectl*) ;;
  *) exit 1 ;;
esac
