# shellcheck shell=bash
# Sourced. Needs etcd.sh, service.sh and touch.sh. Before a server is restarted with other tokens than it runs with,
# the cluster has to learn them: the datastore is encrypted with the servers' token and holds the
# passwords of both. Of all servers only the first to be restarted does it.

readonly tokens_installed=/etc/rancher/k3s
readonly tokens_wanted=/etc/bramble/k3s
readonly tokens_k3s=/var/lib/rancher/k3s/server
readonly tokens_passwords=$tokens_k3s/cred/passwd
readonly tokens_dir=/var/lib/bramble/rotation
# The passwords from before a change; there until k3s has confirmed it.
readonly tokens_unconfirmed=$tokens_dir/passwd
readonly tokens_kept=/var/lib/bramble/kept/tokens

# Calls k3s's supervisor as a server does. The token stays out of every process's arguments.
# Usage: call_supervisor METHOD ADDRESS PATH TOKEN BODY OUTPUT   prints the HTTP status, 000 without an answer
call_supervisor() {
  {
    printf 'request = "%s"\nurl = "https://%s:6443/v1-k3s/%s"\n' "$1" "$2" "$3"
    printf 'user = "server:%s"\n' "$4"
    [[ -z $5 ]] || printf 'data = "%s"\n' "${5//\"/\\\"}"
  } | ask --config - --cacert "$tokens_k3s/tls/server-ca.crt" --max-time 60 \
    --output "$6" --write-out '%{http_code}' || true
}

token_of() { [[ ! -f $1 ]] || awk 'NR == 1 {printf "%s", $1}' "$1"; }

# A server that was restarted with the new token takes it: then the cluster knows it.
known_to_a_peer() {
  local peer
  for peer in $1; do
    [[ $(call_supervisor GET "$peer" server-bootstrap "$2" "" /dev/null) == 200 ]] && return 0
  done
  return 1
}

digest_of_text() { printf '%s' "$1" | sha256sum | cut -d ' ' -f 1; }

# The passwords that the cluster's datastore holds, as it decrypts them for a server that joins.
stored_passwords() {
  local answer
  answer=$(mktemp)
  if [[ $(call_supervisor GET 127.0.0.1 server-bootstrap "$1" "" "$answer") == 200 ]]; then
    sed -n 's/.*"PasswdFile":{[^}]*"Content":"\([^"]*\)".*/\1/p' "$answer" | base64 -d
  fi
  rm -f "$answer"
}

# Writes k3s's list of passwords with these two; other rows stay.
write_passwords() {
  local password user rest temporary=$tokens_passwords.bramble
  while IFS=, read -r password user rest; do
    case $user in
      server) password=$1 ;;
      node) password=$2 ;;
    esac
    printf '%s,%s,%s\n' "$password" "$user" "$rest"
  done <"$tokens_passwords" >"$temporary"
  commit "$temporary" "$tokens_passwords"
}

# A snapshot opens only with the token of its time: every server keeps the old one for its own
# snapshots, encrypted with the new one.
keep_old_token() {
  local target sealed
  target=$tokens_kept/$(date -u +%Y%m%dT%H%M%SZ)-server-token.enc
  sealed=$(openssl enc -aes-256-cbc -pbkdf2 -iter 200000 -a -salt -pass "file:$tokens_wanted/server-token" <<<"$1")
  install_text "$target" 0600 <<<"$sealed" >/dev/null
  say "kept the old token for older snapshots: $target (opens with the new token)" >&2
}

new_server_token=no

# The first snapshot that opens with the new token, once k3s runs with it.
token_snapshot() {
  [[ $new_server_token == yes ]] || return 0
  once_connected timeout 120 /usr/local/bin/k3s etcd-snapshot save --name bramble-after-token >/dev/null 2>&1 ||
    say "note: no snapshot with the new token could be saved; the next scheduled one has it" >&2
}

tokens_refused() {
  end_maintenance "$(uname -n)"
  fail "the tokens were not changed and nothing was restarted: $1"
}

# After a power cut during a rotation, k3s may refuse to start with what is on this disk. Each server has to
# get over that by itself: a run turns to one server at a time, and that one has no quorum without the others.
# Only k3s can tell which token its copy of the datastore has. systemd starts it again after this.
recover_tokens() {
  local said old
  journalctl --sync
  said=$(journalctl "_SYSTEMD_INVOCATION_ID=$INVOCATION_ID" --lines 200 --no-pager --output cat)
  if [[ $said == *cred/passwd*'newer than datastore'* ]]; then
    say "removing $tokens_passwords, which k3s makes anew"
    rm -f "$tokens_passwords"
  elif [[ $said == *'encrypted with different token'* && -s $tokens_wanted/server-token ]]; then
    old=$(token_of "$tokens_installed/server-token")
    [[ $old != "$(token_of "$tokens_wanted/server-token")" ]] || return 0
    keep_old_token "$old"
    install_file "$tokens_wanted/server-token" "$tokens_installed/server-token" 0600
  fi
}

tokens_changing() {
  local name
  [[ -d $tokens_k3s/db/etcd/member && -f $tokens_installed/server-token ]] || return 1
  for name in server-token agent-token; do
    [[ $(token_of "$tokens_installed/$name") == "$(token_of "$tokens_wanted/$name")" ]] || return 0
  done
  [[ -e $tokens_unconfirmed ]]
}

# Only a k3s that serves can change the cluster's tokens. Usage: await_present_tokens 'PEER PEER'
await_present_tokens() {
  local new
  tokens_changing && ! systemctl is-active --quiet k3s.service || return 0
  new=$(token_of "$tokens_wanted/server-token")
  if [[ $new != "$(token_of "$tokens_installed/server-token")" ]] && known_to_a_peer "$1" "$new"; then return 0; fi
  systemctl start --no-block k3s.service
  unlock
  await_service k3s.service
  lock
}

# After a touch_begin. Usage: follow_tokens 'PEER PEER'
follow_tokens() {
  local old new new_agent saved status
  tokens_changing || return 0
  old=$(token_of "$tokens_installed/server-token")
  new=$(token_of "$tokens_wanted/server-token")
  new_agent=$(token_of "$tokens_wanted/agent-token")
  if [[ $old != "$new" ]]; then
    keep_old_token "$old"
    known_to_a_peer "$1" "$new" && return 0
    [[ $(cat "$tokens_dir/server-token" 2>/dev/null) != "$(digest_of_text "$new")" ]] || return 0
  fi
  [[ $(call_supervisor GET 127.0.0.1 server-bootstrap "$old" "" /dev/null) == 200 ]] ||
    tokens_refused "k3s on this server does not take its present token; see 'sudo journalctl -u k3s'"
  if [[ $old == "$new" && ! -e $tokens_unconfirmed ]]; then
    saved=$(stored_passwords "$old" | sed -n 's/,node,.*//p')
    [[ $saved != "$new_agent" ]] || return 0
  fi
  change "make the cluster know its new tokens" || return 0
  mkdir -p "$tokens_dir"
  [[ -e $tokens_unconfirmed ]] || copy_file "$tokens_passwords" "$tokens_unconfirmed"
  write_passwords "$old" "$new_agent"
  status=$(call_supervisor PUT 127.0.0.1 token "$old" "{\"newToken\":\"$new\"}" /dev/null)
  if [[ $status != 200 ]]; then
    copy_file "$tokens_unconfirmed" "$tokens_passwords"
    rm "$tokens_unconfirmed"
    tokens_refused "k3s answered $status; see 'sudo journalctl -u k3s' on this server (releases before v1.28 cannot replace a token)"
  fi
  digest_of_text "$new" | install_text "$tokens_dir/server-token" 0600
  rm "$tokens_unconfirmed"
  [[ $old == "$new" ]] || new_server_token=yes
}
