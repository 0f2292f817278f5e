#!/usr/bin/env bash
# Prints the facts about this host as one JSON document; facts.ts describes it. Changes nothing.
# Usage: inspect.sh [--objects KINDS] [--system yes [--virtual-ip ADDRESS]] <CHECKS
#   KINDS    objects to list on a server, as kubectl names them: 'nodes,pods'
#   system   also disks, memory, certificates and the like
#   CHECKS   one in each line, its commands and texts in base64:
#     run INPUT COMMAND   runs a script in check mode. INPUT: `own`, the cluster id that this host has, or `=TEXT`
#     secret COMMAND      checks a file that `file.sh` writes and whose content only Pulumi's state knows
#     scripts NAME...     compares the installed scripts with those that were sent with this one
#     Other lines are the input of drift-cluster.sh.
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"
# shellcheck source=components/k3s/scripts/etcd.sh
source "$(dirname "$0")/etcd.sh"

readonly k3s=/usr/local/bin/k3s
readonly data_dir=/var/lib/rancher/k3s
readonly installed=/usr/local/lib/bramble

# Prints a member of the document. Its value is the command's output, or null if that fails or is empty.
# Usage: member NAME COMMAND...
member() {
  local name=$1
  shift
  printf ',"%s":' "$name"
  if "$@" >member 2>/dev/null && [[ -s member ]]; then cat member; else say null; fi
}

now() { date +%s.%N; }

# Uses this server's own API, which answers only while etcd has a majority. The cache is deleted with this run's folder.
# After a call that has waited in vain, the others would only do the same.
read_api() {
  local began=$SECONDS
  [[ ! -e api-is-silent ]] || return 1
  api_try_seconds=30 kubectl get "$@" --request-timeout=25s --cache-dir="$PWD/cache" && return
  [[ $((SECONDS - began)) -lt $api_patience ]] || : >api-is-silent
  return 1
}

service() {
  local unit
  for unit in k3s k3s-agent; do
    [[ -e /etc/systemd/system/$unit.service ]] || continue
    object unit "\"$unit\"" state "\"$(systemctl show --property ActiveState --value "$unit")\"" \
      restarts "$(systemctl show --property NRestarts --value "$unit")"
    return
  done
}

members() {
  etcd_members | awk '{
    printf "{\"name\":\"%s\",\"voter\":%s,\"healthy\":%s}\n", $2, $4 == "voter" ? "true" : "false", $5 == "healthy" ? "true" : "false"
  }' | array
}

# How long etcd has waited for its disk since it started: upper bounds in seconds, with the writes below them.
etcd_writes() {
  awk -F '"' '
    /^etcd_disk_wal_fsync_duration_seconds_bucket/ && $2 != "+Inf" {
      split($0, words, " "); printf "{\"seconds\":%s,\"count\":%d}\n", $2, words[2]
    }
    /^etcd_disk_wal_fsync_duration_seconds_count/ {
      split($0, words, " "); printf "{\"seconds\":null,\"count\":%d}\n", words[2]
    }' | array
}

etcd() {
  # This comes first, since it waits for the end of a pause.
  read_metrics >metrics || : >metrics
  object members "$(members)" leader "$(yes_if test "$(metric_named etcd_server_is_leader <metrics)" = 1)" \
    bytes "$(metric_named etcd_mvcc_db_total_size_in_bytes <metrics)" quota "$(metric_named etcd_server_quota_backend_bytes <metrics)" \
    writes "$(etcd_writes <metrics)"
}

objects() { read_api "$1" --all-namespaces --output json; }

failed_creations() {
  read_api events --all-namespaces --field-selector reason=FailedCreate --output json
}

ledgers() { read_api configmaps --all-namespaces --field-selector metadata.name=ledger --output json; }

# Helm's records of its releases without their content, which is secret.
releases() {
  read_api secrets --all-namespaces --selector owner=helm --output \
    'jsonpath={range .items[*]}{"{"}"namespace":"{.metadata.namespace}","created":"{.metadata.creationTimestamp}","labels":{.metadata.labels}{"}\n"}{end}' |
    array
}

certificates() {
  local file end
  for file in "$data_dir"/server/tls/*.crt "$data_dir"/server/tls/etcd/*.crt "$data_dir"/agent/*.crt; do
    [[ -f $file ]] || continue
    end=$(openssl x509 -enddate -noout -in "$file" | cut -d = -f 2) || continue
    object path "$(json_text "${file#"$data_dir"/}")" end "$(date --date="$end" +%s)"
  done | array
}

# Since Linux 6.12 a failed ext4 stays `rw`. From 6.15 on it has another option; between them only the
# kernel's log tells. Usage: is_read_only OPTIONS DEVICE
is_read_only() {
  [[ ,$1, =~ ,(ro|emergency_ro|shutdown), ]] ||
    [[ $(dmesg | grep -F "EXT4-fs ($2): " | grep -E 'mounted|Remounting' | tail -n 1) == *'Remounting filesystem read-only'* ]]
}

# Each file system once, under the first of the paths that lies on it.
filesystems() {
  local path mount seen=" " size free inodes inodes_free options device
  for path in / "$data_dir" /var/lib/rancher /var/lib /var/log /boot/firmware; do
    [[ -d $path ]] || continue
    mount=$(df --output=target "$path" | tail -n 1)
    [[ $seen == *" $mount "* ]] && continue
    seen="$seen$mount "
    read -r size free inodes inodes_free < <(df -k --output=size,avail,itotal,iavail "$path" | tail -n 1)
    options=$(awk -v mount="$mount" '$2 == mount {last = $4} END {print last}' /proc/mounts)
    device=$(basename "$(df --output=source "$path" | tail -n 1)")
    object mount "$(json_text "$mount")" sizeKb "$size" freeKb "$free" inodes "${inodes/-/0}" \
      freeInodes "${inodes_free/-/0}" readOnly "$(yes_if is_read_only "$options" "$device")" \
      errors "$(cat "/sys/fs/ext4/$device/errors_count" 2>/dev/null)"
  done | array
}

folder_paths() {
  printf '%s\0' "$data_dir"/storage/* "$data_dir".unused-* /var/lib/bramble-copies/store
  timeout 10 find "$data_dir/storage/" -mindepth 2 -maxdepth 3 \
    \( -name '.before-restore-*' -o -type d -path '*_mariadb_*' -name '*_before_[0-9]*' \) -prune -print0
}

# Measuring reads every folder, so it waits until a disk is filling. All run at once, so that a huge
# volume does not use up the time of the others.
folders() {
  local path
  [[ $(df --output=pcent,ipcent /var/lib "$data_dir/storage" | grep -oE '[0-9]+' | sort -n | tail -n 1) -ge 75 ]] || return
  while IFS= read -r -d '' path; do
    [[ -d $path ]] || continue
    say "$(object path "$(json_text "$path")" kb "$(timeout 30 du -sk "$path" | awk 'NR == 1 {print $1}')")" &
  done < <(folder_paths) | array
}

aside_databases() {
  [[ ! -e api-is-silent ]] || return
  timeout 10 "$k3s" kubectl exec --cache-dir="$PWD/cache" --namespace postgres svc/postgres-rw -- \
    psql -tAc "SELECT datname, pg_database_size(oid) / 1024 FROM pg_database WHERE datname ~ '_before_'" |
    sed -nE 's/^([a-z0-9-]+_before_[0-9]+)\|([0-9]+)$/{"name":"\1","kb":\2}/p' | array
}

# Only the lines about locked accounts leave the host, because the log has one for every request.
login_log() {
  local entry
  [[ ! -e api-is-silent ]] || return
  timeout 15 "$k3s" kubectl logs --cache-dir="$PWD/cache" --namespace traefik \
    --selector app.kubernetes.io/name=login --since 24h --tail=-1 >login-log || return
  sed -n 's/\x1b\[[0-9;]*m//g; /^[^ ]* WRN Account locked /p' login-log |
    while IFS= read -r entry; do say "$(json_text "$entry")"; done | array
}

# The disk under k3s; for an eMMC the used share of its life, in tenths.
disk() {
  local path=$data_dir device life=""
  while [[ ! -e $path ]]; do path=$(dirname "$path"); done
  device=$(basename "$(df --output=source "$path" | tail -n 1)")
  if [[ -r /sys/block/${device%p*}/device/life_time ]]; then
    life=$(tr ' ' '\n' <"/sys/block/${device%p*}/device/life_time" | sort | tail -n 1)
    life=$((life))
  fi
  object kind "\"$(disk_kind "$path")\"" life "$life"
}

memory() {
  awk '{value[$1] = $2} END {
    printf "{\"totalKb\":%d,\"availableKb\":%d}\n", value["MemTotal:"], value["MemAvailable:"]
  }' /proc/meminfo
}

# A container would report the sensors of the machine around it. Only the lab's hosts have sensors of their own.
board() {
  if in_container && [[ ! -d /run/bramble-lab/device-tree ]]; then return; fi
  local hottest throttled
  hottest=$(cat /sys/class/thermal/thermal_zone*/temp 2>/dev/null | sort -n | tail -n 1)
  throttled=$(vcgencmd get_throttled 2>/dev/null | cut -d = -f 2)
  object milliCelsius "$hottest" throttled "${throttled:+$((throttled))}"
}

resolvers() {
  local file=/etc/resolv.conf
  if grep -qE '^nameserver\s+127\.0\.0\.53' "$file"; then file=/run/systemd/resolve/resolv.conf; fi
  sed -nE 's/^nameserver\s+([0-9a-fA-F.:]+).*/"\1"/p' "$file" | array
}

reboot_reason() {
  local file reason
  for file in /run/bramble/reboot-required /run/reboot-required /var/run/reboot-required; do
    if [[ -e $file ]]; then
      reason=$(head -n 1 "$file")
      json_text "$file${reason:+: $reason}"
      return
    fi
  done
}

silent_ups() { [[ -e $ups_silence ]] && json_text "$(<"$ups_silence")"; }

virtual_ip() {
  object held "$(yes_if grep -qwF "inet $1" < <(ip -4 address show | sed 's#/[0-9]*##'))" \
    answers "$(yes_if curl --silent --noproxy '*' --insecure --max-time 15 "https://$1:6443/ping")"
}

newest_snapshot() {
  find "$data_dir/server/db/snapshots" -maxdepth 1 -type f -printf '%T@\n' | sort -n | tail -n 1
}

state_of() {
  if [[ ! -e $1 ]]; then say missing; else say "mode $(stat -c '%a, %U' "$1")"; fi
}

# The words of a command line, which may end in a comment.
words_of() {
  local -n line=$1
  # eval is safe: Pulumi has run this same command line on this host.
  eval "line=($(base64 -d <<<"$2")
)"
}

check_run() {
  local input=$1 command
  words_of command "$2"
  if [[ $input == own ]]; then
    cat "$state_dir/cluster-id" >script-input 2>/dev/null || say none >script-input
  else
    base64 -d <<<"${input#=}" >script-input
  fi
  BRAMBLE_CHANGES=$PWD/changes timeout --kill-after=10 150 "./${command[0]}" "${command[@]:1}" <script-input >output 2>&1
}

check_secret() {
  local command found file_mode
  local -A file=()
  words_of command "$1"
  read_options file "${command[@]:2}"
  file_mode=${file[mode]#0}
  found=$(state_of "${file[path]}")
  if [[ $found != missing && ! -s ${file[path]} ]]; then found=empty; fi
  [[ $found == "mode $file_mode, root" ]] ||
    change "write ${file[path]}" "${file[path]}" "$found" "mode $file_mode, root"
}

check_scripts() {
  local name found
  for name in "$@"; do
    found=$(state_of "$installed/$name")
    if [[ $found != missing ]] && ! cmp -s "$name" "$installed/$name"; then found=differs; fi
    [[ $found == "mode 755, root" ]] ||
      change "write $installed/$name" "$installed/$name" "$found" "the program's content, mode 755, root"
  done
}

# Runs the checks. Each has an exit code, the changes that it would make, and its output.
checks() {
  local words code
  set_mode check
  while read -r -a words; do
    code=0
    : >output
    : >changes
    case ${words[0]} in
      run) check_run "${words[@]:1}" || code=$? ;;
      # These two return an error when they find a change. That is no failure: the file `changes` reports it.
      secret) BRAMBLE_CHANGES=changes check_secret "${words[@]:1}" >/dev/null || true ;;
      scripts) BRAMBLE_CHANGES=changes check_scripts "${words[@]:1}" >/dev/null || true ;;
      *) continue ;;
    esac
    object code "$code" changes "$(array <changes)" output "$(json_text "$(cat output)")"
  done <checks | array
}

main() {
  local -A option=()
  read_options option "$@"
  report_outages
  cat >checks
  if [[ -s checks && -e $lock_file ]] && ! flock --nonblock "$lock_file" true; then
    fail "another run changes this host, try again when it is done: $(cut -d ' ' -f 4- "$lock_file")"
  fi
  sed -E '/^(run|secret|scripts) /d' checks >comparisons
  # Compare the cluster in the background while the host is checked.
  if [[ -s comparisons ]]; then
    { ./drift-cluster.sh "$k3s" kubectl <comparisons >compared.part && mv compared.part compared; } &
  fi
  printf '{"started":%s' "$(now)"
  member service service
  if [[ -n ${option[objects]:-} && -d $data_dir/server ]]; then
    member etcd etcd
    member objects objects "${option[objects]}"
  fi
  if [[ -n ${option[system]:-} ]]; then
    member certificates certificates
    member filesystems filesystems
    member folders folders
    member store ./copies.sh status
    member disk disk
    member memory memory
    member board board
    member resolvers resolvers
    member rebootReason reboot_reason
    member silentUps silent_ups
    [[ -z ${option[virtual-ip]:-} ]] || member virtualIp virtual_ip "${option[virtual-ip]}"
    if [[ -d $data_dir/server ]]; then
      member newestSnapshot newest_snapshot
      member failedCreations failed_creations
      member releases releases
      member ledgers ledgers
      member loginLog login_log
      member asideDatabases aside_databases
    fi
  fi
  [[ ! -s checks ]] || member checks checks
  wait
  [[ ! -s comparisons ]] || member compared cat compared
  printf ',"ended":%s}\n' "$(now)"
}

cd "$(dirname "$0")"
main "$@"
