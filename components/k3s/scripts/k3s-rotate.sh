#!/usr/bin/env bash
# Rotates certificates, certificate authorities and the key of Secrets, which k3s makes itself.
# What was rotated is written into the cluster, so that a rebuilt server or a new operator's machine
# does not begin again; whether a node has followed is seen on the node.
# ITEM: certificates, certificate-authority, secrets-key
# Usage: k3s-rotate.sh baseline --counters 'ITEM=N ITEM=N'
#                          before a server's first start: a new cluster has nothing to rotate
#        k3s-rotate.sh prepare --item certificate-authority
#                          on each server, before `begin`: from then on, any restart takes the new authorities
#        k3s-rotate.sh begin|begin-check --item ITEM --counter N
#                          once, on one server; prints the mark that tells who has followed
#        k3s-rotate.sh follow|follow-check --item ITEM --role server|agent [--drain-timeout SECONDS]
#                          on each node in its turn; the mark on standard input
#        k3s-rotate.sh verify --item ITEM      on a server, when all have followed
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/service.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/touch.sh"
source "$(dirname "$0")/authority.sh"

readonly data_dir=/var/lib/rancher/k3s
readonly work_dir=$state_dir/rotation
# The name of the key of Secrets that is being replaced; there until all servers have the new one.
readonly former_key=$work_dir/secrets-key
readonly baseline_file=$state_dir/k3s/rotation-baseline
readonly record=bramble-rotation
readonly most_settling=180

k3s() { /usr/local/bin/k3s "$@"; }

recorded() {
  kubectl get configmap --namespace kube-system "$record" --ignore-not-found --output "jsonpath={.data.$1}"
}

# Usage: write_record ITEM COUNTER MARK
write_record() {
  if [[ -z $(kubectl get configmap --namespace kube-system "$record" --ignore-not-found --output name) ]]; then
    kubectl create configmap --namespace kube-system "$record" >/dev/null
  fi
  kubectl patch configmap --namespace kube-system "$record" --type merge \
    --patch "{\"data\":{\"$1\":\"$2 $3\"}}" >/dev/null
}

baseline() {
  [[ ! -d $data_dir/server/db/etcd/member && -f $state_dir/may-initialise ]] || return 0
  mkdir -p "$state_dir/k3s"
  printf '%s\n' "$1" | install_text "$baseline_file" 0644
}

# The counter this cluster was born with.
born_with() {
  [[ -f $baseline_file ]] || return 0
  tr ' ' '\n' <"$baseline_file" | sed -n "s/^$1=//p"
}

# The client gives up after 10 s. The request only reads, so it is repeated.
secrets_status() { api_errors=hide patiently k3s secrets-encrypt status; }

# Sets `status`. No answer must not look like another key, or like servers that disagree.
read_status() {
  status=$(secrets_status) ||
    fail "k3s does not tell the key of Secrets: see 'sudo k3s secrets-encrypt status', and run again"
}

active_key() { awk '$1 == "*" {print $NF}' <<<"$1"; }

# Usage: has_inactive_key STATUS NAME
has_inactive_key() { awk -v name="$2" '$1 != "*" && $NF == name {found = 1} END {exit !found}' <<<"$1"; }

hashes_match() { [[ $(secrets_status) == *'All hashes match'* ]]; }

# In this line k3s also puts the error of a request that has failed.
hashes_state() { secrets_status | grep 'Encryption Hashes' || say "k3s does not answer"; }

is_settled() { grep -Eq '^Current Rotation Stage: (start|reencrypt_finished)$' <<<"$1"; }

rotation_settled() { is_settled "$(secrets_status)"; }

# Fails where waiting does not help: k3s does not answer, or has answered the request with an error.
encryption_state() {
  secrets_status | grep 'Rotation Stage' && ! grep -qs 'error ID' "$work_dir/errors" && return
  say "k3s has ended or given up: keep its encryption-config.json, and see docs/runbooks/secrets-rotation.md#the-key-of-secrets"
  return 1
}

# k3s waits up to two minutes for its API server, and then encrypts five Secrets a second.
await_encryption() { await 900 "Secrets are not encrypted anew" encryption_state rotation_settled; }

# k3s saves the new key before it encrypts the Secrets anew. After a restart in between it keeps both keys, and
# says that no rotation is under way. It then refuses `rotate-keys`, and `reencrypt` without `--force`.
finish_encryption() {
  local status
  read_status
  has_inactive_key "$status" "$(<"$former_key")" || return 0
  say "k3s was restarted before all Secrets had the new key: encrypting them anew"
  # As for `rotate-keys`, only the keys tell.
  once_connected k3s secrets-encrypt reencrypt --force >/dev/null 2>"$work_dir/errors" || true
  await_encryption
  read_status
  ! has_inactive_key "$status" "$(<"$former_key")" ||
    fail "the old key of Secrets is still in use: run again; k3s said: $(tail -n 1 "$work_dir/errors")"
}

rotate_secrets_key() {
  local status key answered=yes
  read_status
  key=$(active_key "$status")
  # A run that was cut off before its record has made the new key already.
  if [[ ! -s $former_key || $key == "$(<"$former_key")" ]]; then
    [[ $status != *'hash does not match'* ]] ||
      fail "the servers do not agree on the key of Secrets: restart each of them once, one at a time, until 'sudo k3s secrets-encrypt status' says that all hashes match"
    [[ $status == *'All hashes match'* ]] ||
      await "$most_settling" "k3s cannot compare the servers' keys of Secrets" hashes_state hashes_match
    is_settled "$status" || fail "an older rotation of the key of Secrets is not finished: see 'sudo k3s secrets-encrypt status'"
    install_text "$former_key" 0600 <<<"$key"
    # The client gives up after 90 s, while k3s goes on: only the key tells.
    once_connected k3s secrets-encrypt rotate-keys >/dev/null 2>"$work_dir/errors" || answered=no
    await_encryption
    read_status
    [[ $answered == yes || $(active_key "$status") != "$key" ]] ||
      fail "the key of Secrets was not rotated: $(tail -n 1 "$work_dir/errors")"
  fi
  finish_encryption
}

begin() {
  local item=$1 counter=$2 done_counter="" mark="" born row
  # k3s goes on with a rotation whose run was cut off.
  [[ $mode == check || ! -s $former_key ]] || await_encryption
  row=$(recorded "$item")
  read -r done_counter mark <<<"$row"
  born=$(born_with "$item")
  if [[ ${done_counter:-0} -ge $counter ]]; then
    # A run may have been cut off right after its record. The next rotation must not take the same keys.
    [[ $mode == check || $item != certificate-authority ]] || forget_authority_work
    say "$mark"
    return
  fi
  if [[ ${born:-0} -ge $counter ]]; then
    write_record "$item" "$counter" none
    say none
    return
  fi
  if [[ $mode == check ]]; then
    change "rotate $item to generation $counter" || true
    return
  fi
  mkdir -p "$work_dir"
  await_may_stop strict
  save_snapshot
  case $item in
    certificates) mark=$(date +%s) ;;
    certificate-authority)
      rotate_authority >&2
      mark=$(authority_of "$authority_new/tls/server-ca.crt")
      ;;
    secrets-key)
      rotate_secrets_key >&2
      mark=$(date +%s)
      ;;
    *) fail "unknown item '$item': use certificates, certificate-authority or secrets-key" ;;
  esac
  write_record "$item" "$counter" "$mark"
  [[ $item != certificate-authority ]] || forget_authority_work
  say "$mark"
}

# When k3s was started, in seconds since 1970; 0 when it is down.
started() {
  local text
  text=$(systemctl show "$1" --property ActiveEnterTimestamp --value)
  systemctl is-active --quiet "$1" || text=""
  date -d "${text:-1970-01-01 UTC}" +%s
}

written() { stat --format %Y "$1" 2>/dev/null || say 0; }

# Whether this node has followed a rotation already, such as one that joined after it.
followed() {
  local item=$1 role=$2 mark=$3 unit certificate=$data_dir/agent/client-kubelet.crt file
  unit=$(unit_of "$role")
  [[ $mark == none ]] && return 0
  case $item in
    certificates)
      [[ $role == agent ]] || certificate=$data_dir/server/tls/client-admin.crt
      [[ $(written "$certificate") -ge $mark && $(started "$unit") -ge $mark ]]
      ;;
    certificate-authority)
      file=$data_dir/agent/server-ca.crt
      [[ $role == agent ]] || file=$data_dir/server/tls/server-ca.crt
      [[ $(authority_of "$file") == "$mark" && $(started "$unit") -ge $(written "$file") ]]
      ;;
    secrets-key) [[ $role == agent || $(started "$unit") -ge $mark ]] ;;
    *) fail "unknown item '$item': use certificates, certificate-authority or secrets-key" ;;
  esac
}

follow() {
  local item=$1 role=$2 mark=$3 unit since
  unit=$(unit_of "$role")
  [[ $mark == none || $mark =~ ^[0-9A-Fa-f:]+$ ]] || fail "no mark of the rotation of $item was given: run pulumi up again"
  if followed "$item" "$role" "$mark"; then
    if [[ $mode == converge && $role == server ]]; then
      await_service "$unit"
      end_maintenance "$(uname -n)"
    fi
    return 0
  fi
  change "follow the rotation of $item" || return 0
  [[ $role == agent ]] || touch_begin "${option[drain-timeout]:-0}"
  since=$(now)
  if [[ $item == certificates ]]; then
    systemctl stop "$unit"
    # k3s keeps the old ones beside the new, in tls-<time>.
    k3s certificate rotate >/dev/null || say "note: k3s certificate rotate failed; k3s is started as it was"
  fi
  systemctl restart --no-block "$unit"
  unlock
  await_service "$unit"
  [[ $role == agent ]] || touch_end "$since"
  followed "$item" "$role" "$mark" ||
    fail "k3s was restarted and still has the old $item: see 'sudo journalctl -u $unit'; the next pulumi up goes on from here"
}

verify() {
  local nodes
  if [[ $1 == secrets-key ]]; then
    await "$most_settling" "not every server has confirmed the new key of Secrets" hashes_state hashes_match
    # A server that had not restarted yet may have stored one with the old key.
    kubectl get secrets --all-namespaces >/dev/null ||
      fail "not every Secret opens with the new key: see docs/runbooks/secrets-rotation.md#the-key-of-secrets"
    rm -f "$former_key" "$work_dir/errors"
    flush
  fi
  nodes=$(near_nodes --output 'jsonpath={.items[*].metadata.name}')
  await_ready "$most_settling" "$nodes"
  say "every node has followed the rotation of $1"
}

main() {
  local verb=$1 act mark
  shift
  local -A option=()
  read_options option "$@"
  act=${verb%-check}
  [[ $act == "$verb" ]] || mode=check
  case $act in
    baseline)
      lock
      baseline "${option[counters]}"
      finish
      ;;
    prepare)
      lock
      prepare_for_new_authority
      finish
      ;;
    begin)
      lock
      begin "${option[item]}" "${option[counter]}"
      [[ $mode == converge ]] || finish
      ;;
    follow)
      mark=$(first_line)
      lock
      follow "${option[item]}" "${option[role]}" "$mark"
      [[ $mode == check || ${option[item]} != certificate-authority ]] || rm -f "$authority_leaving"
      finish
      ;;
    verify) verify "${option[item]}" ;;
    *) fail "unknown verb '$verb': use baseline, prepare, begin, follow or verify" ;;
  esac
}

main "$@"
