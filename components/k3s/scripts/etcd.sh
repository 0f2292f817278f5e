# shellcheck shell=bash
# Sourced: what the etcd of this server knows of itself and of the other members.

readonly etcd_tls=/var/lib/rancher/k3s/server/tls/etcd
readonly etcd_metrics=http://127.0.0.1:2381/metrics
readonly joined_file=/etc/rancher/k3s/config.yaml.d/10-join.yaml

# For addresses of this host and of the cluster, which a proxy in the environment does not reach.
ask() { curl --silent --noproxy '*' "$@"; }

# An etcd that is off refuses at once, so the limit only has to outlast a pause.
read_metrics() { ask --max-time 15 "$etcd_metrics"; }

metric_named() { awk -v name="$1" '$1 == name {print $2}'; }

etcd_metric() { read_metrics | metric_named "$1"; }

is_voter() { [[ $(etcd_metric etcd_server_is_learner) == 0 && $(etcd_metric etcd_server_has_leader) == 1 ]]; }

# Asks a voting member to let this learner vote. etcd does so once the learner is in sync; k3s would look
# only every 15 s. That member's port takes gRPC alone: a message with field 1, the learner's id as a
# varint, behind five bytes that say how long it is. Where this fails, k3s still does it.
claim_vote() {
  local id peer shift message='\0\0\0\0\x0b\x08'
  id=$(ask --max-time 3 "$etcd_metrics" | awk -F '"' '
    /^etcd_server_id\{/ { id = $2 }
    /^etcd_server_is_learner 1$/ { learner = 1 }
    END { if (learner) print id }') || return 0
  [[ -n $id ]] || return 0
  id=$((16#$id))
  peer=$(sed -n 's#^server: "\(https://.*\):6443"$#\1#p' "$joined_file")
  for shift in 0 7 14 21 28 35 42 49 56; do message+=$(printf '\\x%02x' $((id >> shift & 127 | 128))); done
  printf '%b' "$message$(printf '\\x%02x' $((id >> 63 & 1)))" |
    ask --max-time 3 --http2 --header 'content-type: application/grpc' --header 'te: trailers' \
      --cacert "$etcd_tls/server-ca.crt" --cert "$etcd_tls/client.crt" --key "$etcd_tls/client.key" \
      --data-binary @- --output /dev/null "$peer:2379/etcdserverpb.Cluster/MemberPromote" || true
}

# Asks etcd's JSON gateway, which k3s serves on port 2382, before 1.28 on 2379. It lists members without
# quorum too: the list is this member's own.
# Usage: etcd_member list|remove JSON
etcd_member() {
  local port
  for port in 2382 2379; do
    ask --fail --max-time 5 --request POST --data "$2" \
      --cacert "$etcd_tls/server-ca.crt" --cert "$etcd_tls/client.crt" --key "$etcd_tls/client.key" \
      "https://127.0.0.1:$port/v3/cluster/member/$1" 2>/dev/null && return 0
  done
  return 1
}

# Ids, in hexadecimal, of the members this one is in touch with; its own, when it has a leader.
etcd_live_ids() {
  read_metrics | awk '
    /^etcd_network_active_peers\{/ && $2 > 0 && match($1, /Remote="[0-9a-f]+"/) {
      print substr($1, RSTART + 8, RLENGTH - 9)
    }
    /^etcd_server_id\{/ && match($1, /server_id="[0-9a-f]+"/) { own = substr($1, RSTART + 11, RLENGTH - 12) }
    /^etcd_server_has_leader 1$/ { led = 1 }
    END { if (led) print own }'
}

# A server that has joined can count a member twice, because etcd never takes back the connection by which it
# caught up. Such a member still counts when it is dead, so its port is asked too. Only an answer by TLS
# matters: etcd's own connections outlive a certificate. Usage: peer_answers URL
peer_answers() {
  ask --insecure --http1.1 --max-time 5 --output /dev/null --cert "$etcd_tls/peer-server-client.crt" \
    --key "$etcd_tls/peer-server-client.key" "$1/raft/probing" || [[ $? != @(7|28|35) ]]
}

# One line for each member: ID NODE CLIENT_URL voter|learner healthy|unhealthy. A member that was
# added and never started has no name: its node reads `-`.
etcd_members() {
  local list live id name url peer kind health
  list=$(etcd_member list '{}') || return 1
  live=$(etcd_live_ids)
  printf '%s\n' "${list//\{\"ID\"/$'\n'\{\"ID\"}" | sed -n 's/^{"ID":"\([0-9]*\)"/\1 &/p' |
    while read -r id member; do
      id=$(printf '%x' "$id")
      name=$(sed -n 's/.*"name": *"\([^"]*\)".*/\1/p' <<<"$member")
      url=$(sed -n 's/.*"clientURLs": *\["\([^"]*\)".*/\1/p' <<<"$member")
      peer=$(sed -n 's/.*"peerURLs": *\["\([^"]*\)".*/\1/p' <<<"$member")
      kind=voter
      [[ $member =~ \"isLearner\":\ *true ]] && kind=learner
      health=unhealthy
      grep -qx "$id" <<<"$live" && peer_answers "$peer" && health=healthy
      # k3s names a member after its node and eight random digits.
      [[ $name =~ ^(.+)-[0-9a-f]{8}$ ]] && name=${BASH_REMATCH[1]}
      say "$id ${name:--} ${url:--} $kind $health"
    done
}
