#!/usr/bin/env bash
# Brings a cluster back from a snapshot, step by step. Each step can be repeated: one that was cut off
# goes on from there.
# Usage: k3s-restore.sh state                 what this host is and how far a restore came here
#        k3s-restore.sh fetch --name NAME --from local|off-host|none
#                              checks all that a reset needs, and changes nothing; with a snapshot from
#                              off the host the recovery key on stdin
#        k3s-restore.sh room --bytes N        whether restored data of that size fits here
#        k3s-restore.sh stop --id ID          stops k3s and keeps it from starting at boot
#        k3s-restore.sh reset --id ID --name NAME --from local|off-host|none
#                              makes this server the only member, of the snapshot's data or its own
#        k3s-restore.sh undo --id ID          starts this host with what it had before
#        k3s-restore.sh start --id ID [--server ADDRESS]   an agent turns to that server
#                              [--waiting 'A B']    the first server keeps the pods of these nodes until `health`
#        k3s-restore.sh policies --moves 'OLD=NEW ...'     puts new addresses into the network policies
#        k3s-restore.sh join --id ID --server ADDRESS      puts the old data aside, joins that server
#        k3s-restore.sh forget-passwords --nodes 'A B'     so that hosts rebuilt since may register
#        k3s-restore.sh volumes --nodes 'A B' [--lost yes] NODE FOLDER of each local-path volume that cannot have moved
#        k3s-restore.sh make-volumes           on a disk that lost them (folders on standard input)
#        k3s-restore.sh health --nodes 'A B' --servers 'A B'
#        k3s-restore.sh finish --id ID
# With a snapshot, all take --version VERSION: a host that has a newer k3s goes back to that one.
# All take --address ADDRESS: a node that had another one moves there.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
# shellcheck source=components/host/scripts/data-disk.sh
source "$(dirname "$0")/data-disk.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/service.sh"
source "$(dirname "$0")/touch.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/offhost.sh"
source "$(dirname "$0")/volumes.sh"
source "$(dirname "$0")/restored.sh"
source "$(dirname "$0")/waiting-nodes.sh"
source "$(dirname "$0")/new-address.sh"
source "$(dirname "$0")/tokens.sh"
source "$(dirname "$0")/stopping.sh"

readonly data_dir=/var/lib/rancher/k3s
readonly config_dir=/etc/rancher/k3s
readonly join_file=$config_dir/config.yaml.d/10-join.yaml
readonly work_dir=$state_dir/restore
readonly old_dir=$data_dir/server/db/before-restore

# Which unit this host has: server, agent or none.
role_here() {
  if [[ -e /etc/systemd/system/k3s.service ]]; then say server; elif [[ -e /etc/systemd/system/k3s-agent.service ]]; then say agent; else say none; fi
}

done_for() { [[ $(cat "$work_dir/$1" 2>/dev/null) == "${option[id]}" ]]; }
# What the note speaks of is on the disk before it.
note_done() { flush && install_text "$work_dir/$1" 0600 <<<"${option[id]}" >/dev/null; }

tell_state() {
  local role active=no data=no
  role=$(role_here)
  if [[ $role != none ]] && systemctl is-active --quiet "$(unit_of "$role")"; then active=yes; fi
  [[ ! -d $data_dir/server/db/etcd/member ]] || data=yes
  say "role $role"
  say "active $active"
  say "data $data"
  say "address $(staged_address)"
  say "restoring $(cat "$work_dir/stopped" 2>/dev/null || say -)"
}

# Where a snapshot of that name is on this disk.
path_of() {
  local name=${option[name]} folder
  if [[ ${option[from]} == off-host ]]; then
    folder=$work_dir/incoming/$name
    say "$folder/$(sed -n 's/^snapshot=//p' "$folder/manifest")"
  elif [[ -f $snapshot_dir/$name ]]; then
    say "$snapshot_dir/$name"
  else
    say "$state_dir/kept/snapshots/$name"
  fi
}

is_whole_copy() {
  local path
  [[ -s $1/manifest && -s $1/server-token ]] && path=$(path_of) && [[ -f $path ]] &&
    [[ $(sed -n 's/^sha256=//p' "$1/manifest") == "$(digest <"$path")" ]]
}

fetch_off_host() {
  local folder=$work_dir/incoming/${option[name]} opened=$work_dir/opening key sealed
  ! is_whole_copy "$folder" || return 0
  offhost_open
  key=$(cat)
  [[ -n $key ]] ||
    fail "the recovery key is missing: 'bramble secrets show recoveryKey', or --recovery-key with your copy of it"
  sealed=$offhost_work/sealed
  offhost_find "${option[name]}" "$sealed"
  rm -rf "$folder" "$opened"
  mkdir -p "$opened" "$work_dir/incoming"
  if ! unseal "$sealed" <(say "$key") | tar -C "$opened" --no-same-owner -xf - 2>/dev/null; then
    rm -rf "$opened"
    fail "${option[name]} does not open with this recovery key, or is damaged: the key is that of the stack which made the copy"
  fi
  refuse_newer_format "${option[name]}" "$(sed -n 's/^format=//p' "$opened/manifest")"
  commit "$opened" "$folder"
  is_whole_copy "$folder" || fail "the snapshot in ${option[name]} is damaged: take another one"
}

# Whether the k3s here is newer than the stack's, or does not run at all.
goes_back() {
  local installed
  [[ -v option[version] && -e /usr/local/bin/k3s ]] || return 1
  ! installed=$(k3s_version) || is_older "${option[version]}" "$installed"
}

# As k3s's docs say for a rollback, the containers end too: a newer kubelet has started them.
go_back() {
  goes_back || return 0
  end_containers 30
  install_file "$state_dir/k3s/k3s-${option[version]}" /usr/local/bin/k3s 0755
}

# The address, the k3s to go back to, and room for the restored data and k3s's own copies of it.
# A restore under way has had that room before.
room() {
  local staged=$state_dir/k3s/k3s-${option[version]:-}
  require_address
  ! goes_back || [[ -f $staged && $(digest <"$staged") == "$(cat "$staged.sha256")" ]] ||
    fail "the older k3s.version ${option[version]} is not staged here: set it to the one that runs or, to go back, run pulumi up, which stages it and stops"
  [[ -e $work_dir/stopped || $(role_here) == agent || $(free_megabytes "$data_dir") -gt $((3 * $1 / 1048576 + 200)) ]] ||
    fail "disk full: $(free_megabytes "$data_dir") MB free under $data_dir, and a restore needs $((3 * $1 / 1048576 + 200)); free some and run again"
}

fetch() {
  local path bytes release folder=$work_dir/incoming/${option[name]}
  [[ -n $(program_here) && -f /etc/bramble/k3s/config.yaml ]] ||
    fail "nothing is staged here: run pulumi up once; it stops at this server's k3s, then restore again"
  if [[ ${option[from]} == none ]]; then
    bytes=$(du --summarize --bytes "$data_dir/server/db/etcd" | cut -f 1)
    room "$bytes"
    say "bytes $bytes"
    return 0
  fi
  if [[ ${option[from]} == off-host ]]; then
    fetch_off_host
    say "k3s $(sed -n 's/^k3s=//p' "$folder/manifest")"
  fi
  path=$(path_of)
  [[ -f $path ]] || fail "no snapshot ${option[name]} here: see bramble cluster restore"
  is_good "$path" || fail "snapshot ${option[name]} is damaged: its digest does not match; take another one"
  token_for "$path" >/dev/null
  release=$(release_in "$path")
  [[ ! -v option[version] ]] || ! is_older "${option[version]}" "$release" ||
    fail "${option[name]} is of k3s $release, which k3s.version ${option[version]} cannot run: take a snapshot from before the upgrade, or raise k3s.version"
  bytes=$(content_of "$path" | wc --bytes)
  room "$bytes"
  say "bytes $bytes"
  say "taken $(date -u -r "$path" +%Y-%m-%dT%H:%M:%SZ)"
}

stop() {
  local role
  role=$(role_here)
  # Stopped once more it would lose what was stored in the restored cluster since.
  if done_for reset || done_for joined; then
    say "goes on: this host has its restored data already"
    return 0
  fi
  note_done stopped
  stop_answering
  [[ $role != none ]] || { say "nothing runs here"; return 0; }
  # After a power cut a server must not come up with the old data.
  systemctl disable --quiet "$(unit_of "$role")"
  systemctl stop "$(unit_of "$role")"
  say "stopped $(unit_of "$role")"
}

# What k3s said of its reset, less every token it may have been given.
reset_words() {
  local script
  script=$(mktemp)
  find "$config_dir" /etc/bramble/k3s "$work_dir" -name '*token*' -type f -exec cat {} + 2>/dev/null |
    tr ':' '\n' | awk 'length($0) > 7 {gsub(/[][\\.*^$\/]/, "\\\\&"); print "s/" $0 "/[secret]/g"}' >"$script"
  awk '/level=(error|fatal)|rror:|refused|token/' "$work_dir/reset.log" | sed -f "$script" | tail -n 4
  rm -f "$script"
}

# A blank host has what was staged for its first start.
prepare_blank() {
  local file
  mkdir -p "$config_dir" "$data_dir/server/db"
  for file in /etc/bramble/k3s/*; do
    [[ ! -f $file || -e $config_dir/$(basename "$file") ]] || install_file "$file" "$config_dir/$(basename "$file")" 0600
  done
}

program_here() {
  if [[ -x /usr/local/bin/k3s ]]; then
    say /usr/local/bin/k3s
  else
    find "$state_dir/k3s" -maxdepth 1 -name 'k3s-v*' ! -name '*.sha256' ! -name '*.part' | sort -V | tail -n 1
  fi
}

# Whether the state from before a restore is kept here, and the restored data was never served.
kept_here() { [[ -e $work_dir/kept && ! -e $work_dir/served ]]; }

# What a failed reset puts back. k3s renames etcd's folder before it restores a snapshot, so links to
# the files do; without a snapshot it changes the files themselves.
keep_old_state() {
  local how=-al replaced=("$config_dir" "$data_dir"/server/{tls,cred,token})
  # Another restore may have been cut off: what it kept is the true state, not what it left.
  ! kept_here || return 0
  [[ ${option[from]} != none ]] || how=-a
  rm -rf "$old_dir"
  mkdir -p "$old_dir"
  [[ ! -d $data_dir/server/db/etcd ]] || cp "$how" "$data_dir/server/db/etcd" "$old_dir/"
  ! goes_back || replaced+=(/usr/local/bin/k3s)
  # A blank host lacks some of them.
  { find "${replaced[@]}" -maxdepth 0 2>/dev/null || true; } |
    tar -cPf "$old_dir/files.tar" --files-from -
  rm -f "$work_dir/served"
  note_done kept
}

reset() {
  local path token=$work_dir/token password="" words=()
  if done_for reset; then say "reset already"; return 0; fi
  [[ $(role_here) == none ]] || ! systemctl is-active --quiet k3s.service || fail "k3s still runs here: stop it first"
  keep_old_state
  go_back
  prepare_blank
  take_address
  if [[ ${option[from]} != none ]]; then
    path=$(path_of)
    token_for "$path" >"$token"
    # Where k3s has never run, it wants the token itself as well as its file.
    password=$(<"$token")
    # k3s looks for an archive that is named by its whole path in another folder and does not find it.
    if [[ $path == *.zip ]]; then
      open_zip "$path" >"$work_dir/opened"
      path=$work_dir/opened
    fi
    words=("--cluster-reset-restore-path=$path" "--token-file=$token")
  fi
  # k3s refuses to reset while its configuration has a server to join, and once more after a reset.
  rm -f "$join_file" "$data_dir/server/db/reset-flag"
  # Some releases end a reset that went well with an error's code.
  K3S_TOKEN=$password timeout 900 "$(program_here)" server --cluster-reset "${words[@]}" >"$work_dir/reset.log" 2>&1 </dev/null || true
  if ! grep -q 'membership has been reset' "$work_dir/reset.log"; then
    reset_words >&2
    fail "k3s could not reset to ${option[name]}: $(reset_words | tail -n 1 | cut -c 1-300)"
  fi
  if [[ ${option[from]} != none ]]; then
    [[ $(cat "$token") == "$(password_in "$config_dir/server-token")" ]] || install_file "$token" "$config_dir/server-token" 0600
    # Written with today's agent token, k3s would refuse it as newer than the data; it makes it anew.
    rm -f "$data_dir/server/cred/passwd"
  fi
  rm -f "$token" "$work_dir/opened"
  note_done reset
  say "reset to ${option[name]}"
}

undo() {
  local role
  ! done_for served || fail "the restored data is served here already: run the same command again"
  if kept_here; then
    [[ $(role_here) != server ]] || systemctl disable --now --quiet k3s.service
    rm -rf "$work_dir/reset" "$config_dir" "$data_dir"/server/{db/etcd,db/reset-flag,tls,cred,token}
    [[ ! -d $old_dir/etcd ]] || cp -al "$old_dir/etcd" "$data_dir/server/db/"
    tar -xPf "$old_dir/files.tar"
    flush
    rm -f "$work_dir/kept"
    rm -rf "$old_dir"
  fi
  rm -rf --one-file-system "$work_dir"
  role=$(role_here)
  # A server that was blank stays down: without data it would begin another cluster.
  if [[ $role == agent || -d $data_dir/server/db/etcd/member ]]; then
    systemctl enable --quiet "$(unit_of "$role")"
    systemctl start --no-block "$(unit_of "$role")"
  fi
  say "as before the restore"
}

start_unit() {
  local unit=$1
  # db/reset-flag stays: by it k3s knows to drop its cached certificate, which another CA may have signed.
  systemctl enable --quiet "$unit"
  systemctl start --no-block "$unit"
  unlock
  ! done_for reset || correct_own_node
  await_service "$unit"
  say "$unit serves"
}

take_staged_tokens() {
  local file
  for file in /etc/bramble/k3s/*-token; do install_file "$file" "$config_dir/$(basename "$file")" 0600; done
}

# The data brought the tokens of its time; the other hosts have those that are staged.
renew_tokens() {
  local agent before
  agent=$(stored_passwords "$(token_of "$config_dir/server-token")" | sed -n 's/,node,.*//p')
  [[ -z $agent || $agent == "$(token_of "$config_dir/agent-token")" ]] || install_text "$config_dir/agent-token" 0600 <<<"$agent"
  rm -f "$tokens_dir"/{server-token,passwd}
  follow_tokens ""
  before=$changes
  take_staged_tokens
  if [[ $changes -gt $before ]]; then
    systemctl restart --no-block k3s.service
    unlock
    await_service k3s.service
    token_snapshot
  fi
}

turn_to_server() {
  take_address
  printf 'server: "https://%s:6443"\n' "${option[server]}" | install_text "$join_file" 0600
}

start() {
  local role cluster_id staged=$work_dir/staged-token
  hold_nodes "${option[waiting]:-}"
  role=$(role_here)
  if [[ $role != none ]]; then
    go_back
    done_for reset || take_staged_tokens
    [[ $role != agent || ! -v option[server] ]] || turn_to_server
    start_unit "$(unit_of "$role")"
  elif [[ -n ${option[version]:-} ]]; then
    # A blank host has no id of its own yet; the copy brought one. Either file may be missing.
    cluster_id=$({ cat "$state_dir/cluster-id" "$work_dir"/incoming/*/cluster-id 2>/dev/null || true; } | awk 'NR == 1')
    # Its first start takes the staged token, and the data opens with that of the snapshot.
    [[ -s $staged ]] || copy_file /etc/bramble/k3s/server-token "$staged"
    copy_file "$config_dir/server-token" /etc/bramble/k3s/server-token
    "$(dirname "$0")/k3s.sh" converge --role server --version "${option[version]}" --peers "" <<<"$cluster_id" || exit
  else
    say "blank: pulumi up makes this host a node again"
  fi
  if done_for reset; then
    lock
    [[ ! -s $staged ]] || copy_file "$staged" /etc/bramble/k3s/server-token
    renew_tokens
    note_done served
  fi
}

join_again() {
  local kept role
  role=$(role_here)
  if [[ $role == none ]]; then
    say "blank: pulumi up makes this host a node again"
    return 0
  fi
  if ! done_for joined; then
    if [[ -d $data_dir/server/db/etcd ]]; then
      kept=$state_dir/kept/db-$(date -u +%Y%m%dT%H%M%SZ)
      mkdir -p "$kept"
      # Snapshots stay, to be listed and to be restored from.
      find "$data_dir/server/db" -mindepth 1 -maxdepth 1 ! -name snapshots -exec mv --target-directory "$kept" {} +
      say "kept the old data in $kept: delete it when all is well"
    fi
    # k3s takes them from the restored cluster, and refuses to start with newer ones.
    rm -rf "$data_dir"/server/{tls,cred}
    turn_to_server
    note_done joined
  fi
  go_back
  take_staged_tokens
  start_unit k3s.service
}

main() {
  local verb=$1
  shift
  local -A option=()
  read_options option "$@"
  require_data_disk
  case $verb in stop | undo | health) release_nodes ;; esac
  resolve_present_version
  case $verb in
    state) tell_state ;;
    fetch) fetch ;;
    room) room "${option[bytes]}" ;;
    stop | reset | undo) lock && "$verb" ;;
    # k3s.sh takes the lock itself.
    start) start ;;
    join) lock && join_again ;;
    policies) readdress_policies "${option[moves]}" ;;
    forget-passwords) forget_passwords ;;
    volumes) volumes ;;
    make-volumes) make_volumes ;;
    health) health ;;
    finish)
      rm -rf --one-file-system "$work_dir"
      say "finished"
      ;;
    *) fail "unknown verb '$verb': use state, fetch, room, stop, reset, undo, start, join, policies, forget-passwords, volumes, make-volumes, health or finish" ;;
  esac
  # The next step may be another host's, and counts on this one: a k3s that was stopped stays so.
  [[ $verb == state ]] || flush
}

main "$@"
