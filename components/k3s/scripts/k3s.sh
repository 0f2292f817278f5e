#!/usr/bin/env bash
# Brings k3s on this host to what /etc/bramble/k3s describes, and waits until it serves.
# Usage: k3s.sh check|converge --role server|agent --version VERSION --peers 'A B'
#          [--generation N] [--drain-timeout SECONDS] [--files 'FILE ...'] [--keep-version yes]
#                              (first line of standard input: cluster id; FILE: all that is staged,
#                              by its path under /etc/bramble/k3s)
#        k3s.sh permit-initialise [--virtual-ip ADDRESS]
#        k3s.sh standing      prints `member` where this host carries the cluster's state, `founder` where it
#                             is about to begin a cluster, else `fresh`
#        k3s.sh touch-begin --drain-timeout SECONDS
#                             before a reboot: refuses when quorum would be lost, saves a snapshot, drains
#        k3s.sh starting      run by systemd before each start of k3s; see drop_empty_files, drop_first_start,
#                             renew_outdated_serving_certificate and sync_images
#        k3s.sh resolver      run by a timer; see choose_resolver
#        k3s.sh ended         run by systemd whenever a server's k3s has ended; see recover_tokens
#        k3s.sh touch-end     after it: waits until what is enabled here serves, and uncordons
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/service.sh"
source "$(dirname "$0")/authority.sh"
source "$(dirname "$0")/installed.sh"
source "$(dirname "$0")/first-start.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/touch.sh"
source "$(dirname "$0")/tokens.sh"
source "$(dirname "$0")/stopping.sh"
# shellcheck source=components/host/scripts/data-disk.sh
source "$(dirname "$0")/data-disk.sh"

readonly wanted_dir=$desired_dir/k3s
readonly config_dir=/etc/rancher/k3s
readonly data_dir=/var/lib/rancher/k3s
readonly applied_file=$state_dir/k3s-applied
readonly node_password=/etc/rancher/node/password
readonly permit_file=$state_dir/may-initialise
# What k3s was last started with, and by which process; gone with the boot.
readonly started_file=/run/bramble/k3s-started
# Texts of manifests that are no longer wanted, until their objects are gone.
readonly removed_dir=$state_dir/removed-manifests

has_etcd_data() { [[ -d $data_dir/server/db/etcd/member ]]; }

# A server that answers tells that a cluster exists, whatever its health.
answers() { [[ $(ask --insecure --max-time 5 "https://$1:6443/ping") == pong ]] ||
  ask --insecure --max-time 5 --fail --output /dev/null "https://$1:6443/cacerts"; }

# shellcheck disable=SC2016 # the inner shell expands it
accepts_connections() { timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/6443"' "$1" 2>/dev/null; }

# A server that accepts the connection and lets curl time out is slow and not off, so it is asked again.
first_answering() {
  local peer peers=$1 slow began=$SECONDS told=""
  while true; do
    slow=""
    for peer in $peers; do
      if answers "$peer"; then
        say "$peer"
        return
      elif [[ $? -eq 28 ]] && accepts_connections "$peer"; then
        slow+=" $peer"
      fi
    done
    [[ -n $slow && $((SECONDS - began)) -lt $api_patience ]] || return 0
    [[ -n $told ]] || say "waiting: no answer yet on port 6443 of$slow" >&2
    peers=$slow told=yes
  done
}

# Where a server without data finds its cluster. Only the permission given once in a cluster's life
# lets it begin one: a wiped first server must join the survivors, not start a second cluster.
join_config() {
  local role=$1 peers=$2 peer
  if [[ $role == server ]] && has_etcd_data; then
    refresh_join "$peers" >&2
    [[ ! -f $joined_file ]] || cat "$joined_file"
    return
  fi
  peer=$(first_answering "$peers")
  if [[ -n $peer ]]; then
    printf 'server: "https://%s:6443"\n' "$peer"
  elif [[ $role == server && -f $permit_file ]]; then
    say 'cluster-init: true'
  elif [[ -f $config_dir/config.yaml.d/10-join.yaml && $role == agent ]]; then
    cat "$config_dir/config.yaml.d/10-join.yaml"
  else
    fail "no server of the cluster answers on port 6443 (asked: ${peers:-none}), and Bramble never starts a second cluster: start the other servers, open that port in the firewalls between them, or restore a snapshot (docs/runbooks/restore.md)"
  fi
}

# A node that joined through a server that has left since would not find its cluster after a restart.
refresh_join() {
  local peers=$1 file=$config_dir/config.yaml.d/10-join.yaml joined peer
  [[ -f $file ]] || return 0
  joined=$(sed -n 's#^server: "https://\(.*\):6443"$#\1#p' "$file")
  [[ -n $joined && " $peers " != *" $joined "* ]] || return 0
  peer=$(first_answering "$peers")
  [[ -n $peer ]] || return 0
  printf 'server: "https://%s:6443"\n' "$peer" | install_text "$file" 0600
}

# A server that was removed from etcd, and is still wanted, joins as a new member.
rejoin_if_removed() {
  local etcd=$data_dir/server/db/etcd peer
  [[ -e $etcd/tombstone ]] || return 0
  peer=$(first_answering "$1")
  [[ -n $peer ]] || fail "this server was removed from etcd, and no other answers on port 6443: start them, or $restore_path"
  printf 'server: "https://%s:6443"\n' "$peer" | install_text "$joined_file" 0600
  systemctl stop k3s.service
  commit "$etcd" "$etcd-old-$(date +%s)"
}

# One digest of all that a running k3s depends on. Usage: wanted_digest ROLE VERSION [FILE_TO_LEAVE_OUT]
wanted_digest() {
  {
    say "$1"
    unit_text "$1"
    interface_config
    cat "$state_dir/k3s/k3s-$2.sha256" 2>/dev/null || say none
    { [[ ! -d $wanted_dir ]] || find "$wanted_dir" -type f ! -name "${3:-}"; } | sort | while read -r file; do
      say "$file"
      cat "$file"
    done
  } | sha256sum | cut -d ' ' -f 1
}

installed_version() {
  [[ -x /usr/local/bin/k3s && -e $applied_file ]] || return 0
  k3s_version
}

# Removes what the program no longer stages, with k3s's copy: left behind, it would go on to count.
forget_unnamed() {
  local name
  [[ -v option[files] ]] || return 0
  while read -r name; do
    change "remove $wanted_dir/$name" "$wanted_dir/$name" present removed || continue
    if [[ $name == manifests/*.yaml ]]; then
      install -D -m 0600 "$wanted_dir/$name" "$removed_dir/$(basename "$name")"
    fi
    rm -f "$(installed_path "$name")" "$wanted_dir/$name"
  done < <(unnamed_files "$wanted_dir" "${option[files]}")
}

# The value of a variable that a manifest gives to its container.
variable_in() { sed -n "/- name: $2\$/{n; s/.* value: //p}" "$1"; }

# Deletes the objects of removed manifests, which k3s leaves; kube-vip leaves its lease and its address.
delete_removed() {
  local file lease
  # The host's lock was released for the wait, so a second run may be here too.
  [[ ! -d $removed_dir ]] || lock
  for file in "$removed_dir"/*; do
    [[ -f $file ]] || continue
    if [[ ! -f $wanted_dir/manifests/$(basename "$file") ]]; then
      change "delete the objects of $file" || continue
      kubectl delete --filename "$file" --ignore-not-found --cascade=foreground --timeout=120s >/dev/null ||
        fail "objects of $file are left in the cluster: see why with 'sudo k3s kubectl delete --filename $file', and run again"
      # Only k3s's record of the file, which counts for nothing without it.
      kubectl delete addons.k3s.cattle.io --namespace kube-system "$(basename "$file" .yaml)" >/dev/null 2>&1 || true
      lease=$(variable_in "$file" vip_leasename)
      [[ -z $lease ]] || kubectl delete lease --namespace kube-system "$lease" --ignore-not-found >/dev/null
      release_virtual_ip "$(variable_in "$file" address)"
    fi
    rm -f "$file"
  done
}

install_wanted() {
  local role=$1 version=$2 join=$3 name
  # Joining is decided once; a server with data ignores it, so it is no reason to restart.
  if [[ -n $join ]]; then
    printf '%s\n' "$join" | install_text "$config_dir/config.yaml.d/10-join.yaml" 0600
  fi
  install_staged
  # The audit log tells who did what; the API server itself would not make its folder so narrow.
  if [[ $role == server ]]; then install -d -m 0700 "$data_dir/server/logs"; fi
  if ! cmp -s "$state_dir/k3s/k3s-$version" /usr/local/bin/k3s; then
    change "install k3s $version" || true
    install_file "$state_dir/k3s/k3s-$version" /usr/local/bin/k3s 0755 >/dev/null
  fi
  for name in kubectl crictl ctr; do
    [[ -e /usr/local/bin/$name ]] || ln -s k3s "/usr/local/bin/$name"
  done
  # k3s would not sync the one that it makes, and the cluster takes no second one from a node.
  [[ -s $node_password ]] || od -An -N16 -tx1 /dev/urandom | tr -d ' ' | install_text "$node_password" 0600
  unit_text "$role" | install_text "/etc/systemd/system/$(unit_of "$role")" 0644
  install_interface
}

# The routes of the other backend would go on carrying pod traffic, encrypted or not.
remove_other_backend() {
  local link=flannel-wg
  if grep -q 'flannel-backend: wireguard' "$config_dir/config.yaml"; then link=flannel.1; fi
  if ip link show "$link" >/dev/null 2>&1; then ip link delete "$link"; fi
}

# Whether an earlier run has restarted k3s with this digest and still waits for it, or was killed while it
# waited. Usage: is_restarted DIGEST UNIT
is_restarted() {
  local digest="" pid=none
  read -r digest pid 2>/dev/null <"$started_file" || return 1
  [[ $digest == "$1" ]] && { [[ -e /proc/$pid ]] || systemctl is-active --quiet "$2"; }
}

# What k3s reads of a CIDR block: host bits, which earlier releases passed on, do not count.
network_of() {
  local a b c d bits
  IFS=./ read -r a b c d bits <<<"$1"
  say "$(((a << 24 | b << 16 | c << 8 | d) >> (32 - 10#$bits)))/$((10#$bits))"
}

# Nodes and Services keep the addresses that they have: with other ranges k3s or its network does not start.
# Usage: refuse_other_range KEY SETTING DEFAULT
refuse_other_range() {
  local installed wanted
  has_etcd_data && [[ -f $config_dir/config.yaml ]] || return 0
  installed=$(sed -n "s/^$1: //p" "$config_dir/config.yaml")
  wanted=$(sed -n "s/^$1: //p" "$wanted_dir/config.yaml")
  : "${installed:=$3}" "${wanted:=$3}"
  [[ $installed == "$wanted" || $(network_of "$installed") == "$(network_of "$wanted")" ]] ||
    fail "$2: the cluster has $installed, and $wanted needs a new cluster: set it back, or rebuild (docs/runbooks/rebuild.md)"
}

# Without k3s.version, the program takes the release from Pulumi's state, which may be lost or unreadable.
# Usage: refuse_unasked_version INSTALLED WANTED
refuse_unasked_version() {
  [[ ! -v option[keep-version] || -z $1 || $1 == "$2" ]] ||
    fail "k3s $1 runs here, which Pulumi's state does not tell: set k3s.version to $1 to keep it, or to a later release to upgrade"
}

converge() {
  local role=$1 version=$2 cluster_id=$3 unit digest join
  unit=$(unit_of "$role")
  [[ -f $state_dir/k3s/k3s-$version ]] || fail "k3s $version is not staged: raise this host's generation and run again"
  rejoin_if_removed "${option[peers]:-}"
  digest=$(wanted_digest "$role" "$version")
  if { [[ $(cat "$applied_file" 2>/dev/null) == "$digest" ]] || is_restarted "$digest" "$unit"; } &&
    as_installed "$role" "$version"; then
    systemctl is-enabled --quiet "$unit" || { change "enable $unit" && systemctl enable --quiet "$unit"; }
    systemctl is-active --quiet "$unit" || { change "start $unit" && systemctl start --no-block "$unit"; }
    unlock
    await_service "$unit"
    # The run before may have given up on this very k3s, which serves for a moment after each start.
    if [[ $role == server && -e $applied_file && $(<"$applied_file") != "$digest" ]]; then
      await_node "$(uname -n)" "$(started_at "$unit")"
    fi
    refresh_join "${option[peers]:-}"
    [[ $role == agent ]] || end_maintenance "$(uname -n)"
    note_applied "$digest"
    return
  fi
  abandon_first_start
  refuse_other_range cluster-cidr k3s.clusterCidr 10.42.0.0/16
  refuse_other_range service-cidr k3s.serviceCidr 10.43.0.0/16
  join=$(join_config "$role" "${option[peers]:-}")
  refuse_unasked_version "$(installed_version)" "$version"
  refuse_version_jump "$(installed_version)" "$version"
  [[ $role == agent ]] || refuse_etcd_jump "$(installed_version)" "$version"
  may_move_data "$(wanted_disk)"
  [[ $role == agent ]] || await_present_tokens "${option[peers]:-}"
  local was_active=no
  if [[ $role == server ]] && systemctl is-active --quiet "$unit"; then
    was_active=yes
    if [[ $(cat "$applied_file" 2>/dev/null) == "$(wanted_digest "$role" "$version" 30-eviction.yaml)" &&
    -e $wanted_dir/config.yaml.d/30-eviction.yaml ]]; then
      # Only the thresholds are new, and pods keep running while k3s restarts.
      touch_begin 0
    elif [[ $(installed_version) == "$version" ]]; then
      touch_begin "${option[drain-timeout]:-0}"
    else
      touch_begin "${option[drain-timeout]:-0}" strict
    fi
  fi
  [[ $role == agent ]] || follow_tokens "${option[peers]:-}"
  # Says whose k3s this is before there is any, so that an interrupted run knows its own work.
  printf '%s\n' "$cluster_id" | install_text "$state_dir/cluster-id" 0644
  place_data "$(wanted_disk)" "$(! has_k3s_unit || say "$unit")"
  stop_answering
  install_wanted "$role" "$version" "$join"
  systemctl daemon-reload
  systemctl enable --quiet "$unit"
  flush
  change "start $unit (${join%%:*})" || true
  remove_other_backend
  systemctl restart --no-block "$unit"
  say "$digest $$" >"$started_file"
  unlock
  await_service "$unit"
  # Not touch_end, which passes while k3s is down: it serves for a moment before kubelet refuses a flag.
  if [[ $was_active == yes ]]; then await_node "$(uname -n)" "$(started_at "$unit")"; fi
  if [[ $role == server ]]; then end_maintenance "$(uname -n)"; fi
  token_snapshot
  note_applied "$digest"
}

# What k3s serves with, and which generation of the host's row this disk belongs to.
note_applied() {
  flush
  rm -f "$permit_file"
  say "${option[generation]:-1}" | install_text "$state_dir/generation" 0644
  say "$1" | install_text "$applied_file" 0600
}

check() {
  local role=$1 version=$2 unit before=$changes
  unit=$(unit_of "$role")
  check_installed "$role" "$version"
  # Names the files where it can: what is staged may have changed since it was installed.
  [[ $changes -gt $before || $(cat "$applied_file" 2>/dev/null) == "$(wanted_digest "$role" "$version")" ]] ||
    change "bring k3s $version to its configuration" "k3s configuration" "another one" "the staged one" || true
  systemctl is-enabled --quiet "$unit" 2>/dev/null || change "enable $unit" "$unit" disabled enabled || true
  systemctl is-active --quiet "$unit" || change "start $unit" "$unit" inactive active || true
}

permit_initialise() {
  local virtual_ip=${1:-}
  if has_etcd_data; then return 0; fi
  if [[ -n $virtual_ip ]] && ping -c 2 -W 1 -q "$virtual_ip" >/dev/null 2>&1; then
    fail "k3s.virtualIp $virtual_ip already answers: another machine or cluster has it; choose a free address"
  fi
  say yes | install_text "$permit_file" 0600
}

# A fresh disk under an old name: the cluster still remembers a node that is no more.
standing() {
  if has_etcd_data || [[ -s $node_password ]]; then
    say member
  elif [[ -e $permit_file ]]; then
    say founder
  else
    say fresh
  fi
}

# containerd records a layer as unpacked before its files are on the disk. After a power cut they are empty,
# and the image is never pulled again. This drop-in is not staged, because a staged file would restart k3s.
# `image_pull_with_sync_fs` will not do: it turns the checks of k3s.signedImages off.
sync_images() {
  install_text "$(installed_path containerd/10-sync-images.toml)" 0600 <<'CONFIG'
version = 3

[plugins.'io.containerd.service.v1.diff-service']
  sync_fs = true
CONFIG
}

# The kubelet looks at the memory only every ten seconds, and does not count the kernel's own. So a host can
# fill up before any eviction. Linux then drops k3s's code and etcd's pages, and reads them again and again.
# With this it takes from all others first, up to k3sMemory of catalogue/k3s.ts. MemoryMin would kill apps to
# keep a mere cache of image files. It needs cgroup v2, and no restart. Usage: protect_memory ROLE
protect_memory() {
  local before=$changes setting=MemoryLow=270M
  [[ $1 == agent ]] || setting=MemoryLow=1400M
  install_text "/etc/systemd/system/$(unit_of "$1").d/bramble-memory.conf" 0644 <<<$'[Service]\n'"$setting"
  # A unit has no more protection than its slice.
  install_text /etc/systemd/system/system.slice.d/bramble-memory.conf 0644 <<<$'[Slice]\n'"$setting"
  [[ $mode == check || $changes -eq $before ]] || systemctl daemon-reload
}

await_enabled() {
  local unit since
  since=$(now)
  for unit in k3s.service k3s-agent.service; do
    if systemctl is-enabled --quiet "$unit" 2>/dev/null; then await_service "$unit"; fi
  done
  touch_end "$since"
}

main() {
  local verb=$1
  shift
  local -A option=()
  read_options option "$@"
  case $verb in
    touch-begin) touch_begin "${option[drain-timeout]:-0}" ;;
    touch-end) await_enabled ;;
    starting)
      drop_empty_files
      drop_first_start
      renew_outdated_serving_certificate
      sync_images
      choose_resolver
      ;;
    resolver) copy_resolver ;;
    ended) [[ $SERVICE_RESULT == success ]] || recover_tokens ;;
    standing)
      require_data_disk
      standing
      ;;
    permit-initialise)
      lock
      require_data_disk
      permit_initialise "${option[virtual-ip]:-}"
      finish
      ;;
    *)
      set_mode "$verb"
      local cluster_id
      cluster_id=$(first_line)
      lock
      require_data_disk
      resolve_present_version
      forget_unnamed
      "$mode" "${option[role]}" "${option[version]}" "$cluster_id"
      protect_memory "${option[role]}"
      [[ ${option[role]} == agent ]] || delete_removed
      finish
      ;;
  esac
}

main "$@"
