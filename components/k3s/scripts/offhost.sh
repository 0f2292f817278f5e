# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh and who sources this assign the rest
# Sourced: one destination off the hosts (S3, NFS or SFTP) under one set of names: put, get, list,
# delete. Needs lib.sh. Whatever goes there has been encrypted before.

readonly offhost_dir=$desired_dir/snapshots
offhost_work=""
declare -A off=()

digest() { sha256sum | cut -d ' ' -f 1; }

# Reads the settings and opens the destination. Usage: offhost_open
offhost_open() {
  local line boot
  [[ -f $offhost_dir/destination ]] ||
    fail "this host knows no destination for copies: set k3s.snapshots.offHost and run pulumi up"
  while read -r line; do off[${line%%=*}]=${line#*=}; done <"$offhost_dir/destination"
  mkdir -p "$state_dir/offhost"
  # A power cut leaves a run's folder behind, with tokens and a snapshot in it.
  boot=$(</proc/sys/kernel/random/boot_id)
  find "$state_dir/offhost" -mindepth 1 -maxdepth 1 -type d ! -name "$boot.*" -exec rm -rf --one-file-system {} +
  offhost_work=$(mktemp -d "$state_dir/offhost/$boot.XXXXXX")
  trap offhost_close EXIT
  case ${off[kind]} in
    nfs)
      mkdir "$offhost_work/mounted"
      timeout 60 mount -t nfs -o nfsvers=4,soft,timeo=100 "${off[server]}:${off[path]}" "$offhost_work/mounted" ||
        fail "${off[server]}:${off[path]} cannot be mounted: see that it is exported to this host by NFS 4, and k3s.snapshots.offHost.nfs"
      ;;
    ssh) pin_host_key ;;
  esac
}

pin_host_key() {
  local name=${off[host]}
  [[ ${off[port]} == 22 ]] || name="[${off[host]}]:${off[port]}"
  say "$name ${off[hostKey]}" >"$offhost_work/known_hosts"
}

# Usage: with_host 'HOST PORT USER PATH KEY' COMMAND...
with_host() {
  off[kind]=ssh
  [[ ! -e $offhost_dir/hosts-key ]] || off[key]=hosts-key
  read -r 'off[host]' 'off[port]' 'off[user]' 'off[path]' 'off[hostKey]' <<<"$1"
  pin_host_key && "${@:2}"
}

# Runs a command with each host of the cluster as the destination, since each may have kept copies once.
# Names those for which it fails in the file `silent`. Usage: offhost_on_hosts COMMAND...
offhost_on_hosts() {
  local rows row
  IFS=, read -r -a rows <<<"${off[hosts]:-}"
  for row in "${rows[@]}"; do
    (with_host "$row" "$@") 2>/dev/null || say "${row%% *}" >>"$offhost_work/silent"
  done
}

get_once() { [[ -e $2 ]] || { offhost_get "$1" "$2.part" && mv "$2.part" "$2"; }; }

# Gets a copy from a host that has it, or else from the destination. Usage: offhost_find NAME FILE
offhost_find() {
  offhost_on_hosts get_once "$@"
  [[ ${off[kind]} != ssh ]] || pin_host_key
  [[ -e $2 ]] || offhost_get "$@"
}

# What to do should the script end before its work is done.
offhost_unfinished=""

offhost_close() {
  [[ -z $offhost_unfinished ]] || $offhost_unfinished
  [[ -n $offhost_work ]] || return 0
  # Its mount may have failed.
  if [[ -d $offhost_work/mounted ]]; then umount "$offhost_work/mounted" || umount -l "$offhost_work/mounted" || true; fi
  rm -rf --one-file-system "$offhost_work"
  flush
  offhost_work=""
}

# Where copies are, as people write it.
offhost_place() {
  case ${off[kind]} in
    s3) say "${off[endpoint]}/${off[bucket]}/${off[prefix]:-}" ;;
    nfs) say "${off[server]}:${off[path]}" ;;
    ssh) say "${off[user]}@${off[host]}:${off[path]}" ;;
  esac
}

# Usage: s3 COMMAND ARGUMENT...     `s3:` in an argument stands for the bucket's folder
s3() {
  local folder=store:${off[bucket]}/${off[prefix]:+${off[prefix]%/}/}
  use_proxy
  RCLONE_CONFIG_STORE_TYPE=s3 RCLONE_CONFIG_STORE_PROVIDER=Other RCLONE_CONFIG_STORE_ENDPOINT=${off[endpoint]} \
    RCLONE_CONFIG_STORE_REGION=${off[region]} RCLONE_CONFIG_STORE_FORCE_PATH_STYLE=${off[pathStyle]} \
    RCLONE_CONFIG_STORE_ACCESS_KEY_ID=$(<"$offhost_dir/s3-access-key") \
    RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY=$(<"$offhost_dir/s3-secret-key") RCLONE_CONFIG_STORE_NO_CHECK_BUCKET=true \
    rclone --config /dev/null --retries 3 --contimeout 20s "${@/#s3:/$folder}" 2>"$offhost_work/s3-error" ||
    fail "$(offhost_place): $(tail -n 1 "$offhost_work/s3-error"): see bucket and region under k3s.snapshots.offHost.s3, the secrets snapshotS3AccessKey and snapshotS3SecretKey, and this host's clock"
}

# Runs sftp commands, one a line: an account that may do nothing else is enough.
sftp_batch() {
  local said
  said=$(printf '%s\n' "$@" | sftp -b - -P "${off[port]}" -i "$offhost_dir/${off[key]:-ssh-key}" -F /dev/null \
    -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=20 -o ServerAliveInterval=40 \
    -o HostKeyAlgorithms="${off[hostKey]%% *}" -o GlobalKnownHostsFile=/dev/null \
    -o UserKnownHostsFile="$offhost_work/known_hosts" "${off[user]}@${off[host]}" 2>"$offhost_work/sftp-error") ||
    fail "$(offhost_place): $(sed '/^\*\* /d' "$offhost_work/sftp-error" | tail -n 3 | tr -d '\r' | paste -sd ' '): see host, hostKey, user and path under k3s.snapshots.offHost.ssh and the secret snapshotSshKey"
  printf '%s\n' "$said" | sed '/^sftp> /d'
}

# Usage: offhost_put FILE NAME
offhost_put() {
  local there=${off[path]:-}/$2
  case ${off[kind]} in
    s3) s3 copyto "$1" "s3:$2" ;;
    nfs)
      cp "$1" "$offhost_work/mounted/$2.part"
      commit "$offhost_work/mounted/$2.part" "$offhost_work/mounted/$2"
      ;;
    ssh)
      # SFTP can sync a file (-f), and no folder. With a journal, a file that is synced later takes the rename along.
      sftp_batch "put -f \"$1\" \"$there.part\"" "rename \"$there.part\" \"$there\"" \
        "put -f \"$offhost_work/known_hosts\" \"$there.part\"" "rm \"$there.part\"" >/dev/null
      ;;
  esac
}

# Usage: offhost_get NAME FILE
offhost_get() {
  case ${off[kind]} in
    s3) s3 copyto "s3:$1" "$2" ;;
    nfs)
      [[ -e $offhost_work/mounted/$1 ]] || fail "$(offhost_place) holds no $1"
      cp "$offhost_work/mounted/$1" "$2"
      ;;
    ssh) sftp_batch "get \"${off[path]}/$1\" \"$2\"" >/dev/null ;;
  esac
}

offhost_delete() {
  case ${off[kind]} in
    s3) s3 deletefile "s3:$1" ;;
    nfs) rm -f "$offhost_work/mounted/$1" ;;
    ssh) sftp_batch "rm \"${off[path]}/$1\"" >/dev/null ;;
  esac
}

# All files: BYTES NAME.
offhost_files() {
  case ${off[kind]} in
    s3) s3 lsf --files-only --format sp --separator ' ' s3: ;;
    nfs) find "$offhost_work/mounted/" -maxdepth 1 -type f -printf '%s %f\n' ;;
    ssh) sftp_batch "ls -ln \"${off[path]}\"" | awk '{name = $NF; sub(/.*\//, "", name); print $5, name}' ;;
  esac
}

# Copies whose name begins with a text, oldest first: BYTES NAME. Only names that Bramble gives are listed.
# Usage: offhost_list BEGINNING
offhost_list() {
  offhost_files | awk -v start="$1" 'index($2, start) == 1 && $2 ~ /\.[0-9]+T[0-9]+Z\.age$/ {
    stamp = $2; sub(/\.age$/, "", stamp); sub(/.*\./, "", stamp); print stamp, $0
  }' | sort | cut -d ' ' -f 2-
}

# Stores a file and reads it back: what came back differs from what was sent on a bad disk or store.
# Usage: offhost_store FILE NAME
offhost_store() {
  local sent came=$offhost_work/came
  sent=$(digest <"$1")
  offhost_put "$1" "$2"
  offhost_get "$2" "$came"
  [[ $(digest <"$came") == "$sent" ]] ||
    fail "$2 came back changed from $(offhost_place): do not trust this destination before its disk was checked"
  rm -f "$came"
}

# Keeps the newest copies of one beginning, and no part of one. Usage: offhost_prune BEGINNING COUNT
offhost_prune() {
  local rows name
  rows=$(offhost_list "$1" | head -n "-$2"
    offhost_files | awk -v start="$1" 'index($2, start) == 1 && $2 ~ /\.age\.part$/')
  while read -r _ name; do [[ -z $name ]] || offhost_delete "$name"; done <<<"$rows"
}

# Encrypts standard input for the recovery key: this host cannot open it again.
seal() {
  command -v age >/dev/null || fail "age is not installed: run pulumi up, or 'sudo apt-get install age'"
  age --encrypt --recipients-file "$offhost_dir/recipient" --output "$1"
}

# Opens a copy with one of the recovery keys in a file; age reads one per file. Usage: unseal FILE KEY_FILE
unseal() {
  command -v age >/dev/null || fail "age is not installed: run pulumi up, or 'sudo apt-get install age'"
  local keys number
  keys=$(tr -d '\r' <"$2")
  for ((number = 1; number <= $(grep -c -e '-BEGIN ' <<<"$keys"); number++)); do
    age --decrypt --identity <(awk -v number="$number" '/-BEGIN / {seen++} seen == number' <<<"$keys") "$1" 2>/dev/null && return
  done
  return 1
}
