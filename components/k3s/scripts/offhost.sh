# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh and who sources this assign the rest
# Sourced: one destination off the hosts (S3, NFS or SFTP) under one set of names: put, get, list,
# delete. Needs lib.sh. Whatever goes there has been encrypted before.

readonly offhost_dir=$desired_dir/snapshots
readonly keepers_store=/var/lib/bramble-copies/store
offhost_work=""
offhost_mount=""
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
    nfs) mount_export ;;
    ssh) pin_host_key ;;
  esac
}

# Usage: cannot ACTION CAUSE FIX
cannot() { fail "$(offhost_place): cannot $1: $2: $3"; }

# root_squash takes root's user away, and leaves any other group. The user stays root, so that the files
# of earlier copies, which only their owner may read, still open.
as_group() {
  if [[ -n ${off[group]:-} ]]; then setpriv --regid "${off[group]}" --groups 0 "$@"; else "$@"; fi
}

mount_export() {
  local cause fix="check that the server is on and offers NFS 4, and k3s.snapshots.offHost.nfs.server"
  offhost_mount=$offhost_work/mounted
  mkdir "$offhost_mount"
  cause=$(as_group timeout 60 mount -t nfs -o nfsvers=4,soft,timeo=100 "$(offhost_place)" "$offhost_mount" 2>&1) && return
  case $cause in
    *denied* | *"No such file"* | *"not permitted"*)
      fix="on the server, export this folder to the address of this host, or correct k3s.snapshots.offHost.nfs.path"
      ;;
  esac
  cause=${cause##*$'\n'}
  cannot "mount it" "${cause:-no answer in 60 s}" "$fix"
}

# Runs a program that uses the export. Usage: nfs ACTION PROGRAM ARGUMENT...
nfs() {
  local cause fix="check that the server is on, and its disks"
  (umask 027 && as_group "${@:2}") 2>"$offhost_work/nfs-error" && return
  cause=$(sed -n '1s/.*: //p' "$offhost_work/nfs-error")
  case $cause in
    *denied* | *"not permitted"*)
      fix="on the server, let the group ${off[group]:-0} (media.pgid) read and write this folder and its files; with all_squash, set anongid to that group"
      ;;
    Read-only*) fix="on the server, change the export from ro to rw" ;;
    "No space"* | *quota*) fix="free some space, or lower k3s.snapshots.offHost.retention" ;;
  esac
  cannot "$1" "$cause" "$fix"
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

get_once() {
  if [[ ! -e $2 ]] && offhost_has "$1"; then offhost_get "$1" "$2.part" && mv "$2.part" "$2"; fi
}

# Gets a copy from a host that has it, or else from the destination. Usage: offhost_find NAME FILE
offhost_find() {
  offhost_on_hosts get_once "$@"
  [[ ${off[kind]} != ssh ]] || pin_host_key
  get_once "$@"
  [[ -e $2 || ! -e $offhost_work/silent ]] ||
    fail "$1 is not at $(offhost_place), and the copies on $(paste -sd ' ' "$offhost_work/silent") cannot be read: check that these hosts are up"
  [[ -e $2 ]] || fail "$(offhost_place) holds no $1"
}

# What to do should the script end before its work is done.
offhost_unfinished=""

offhost_close() {
  [[ -z $offhost_unfinished ]] || $offhost_unfinished
  [[ -n $offhost_work ]] || return 0
  # Its mount may have failed.
  [[ -z $offhost_mount ]] || { umount "$offhost_mount" || umount -l "$offhost_mount" || true; } 2>/dev/null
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

# Usage: run_rclone COMMAND ARGUMENT...     `s3:` in an argument stands for the bucket's folder
run_rclone() {
  local folder=store:${off[bucket]}/${off[prefix]:+${off[prefix]%/}/}
  # Go reads the system's authorities in /etc/ssl/certs besides this file.
  [[ ! -e $offhost_dir/s3-ca ]] || local -x SSL_CERT_FILE=$offhost_dir/s3-ca
  use_proxy
  RCLONE_CONFIG_STORE_TYPE=s3 RCLONE_CONFIG_STORE_PROVIDER=Other RCLONE_CONFIG_STORE_ENDPOINT=${off[endpoint]} \
    RCLONE_CONFIG_STORE_REGION=${off[region]} RCLONE_CONFIG_STORE_FORCE_PATH_STYLE=${off[pathStyle]} \
    RCLONE_CONFIG_STORE_ACCESS_KEY_ID=$(<"$offhost_dir/s3-access-key") \
    RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY=$(<"$offhost_dir/s3-secret-key") RCLONE_CONFIG_STORE_NO_CHECK_BUCKET=true \
    rclone --config /dev/null --retries 1 --low-level-retries 1 --contimeout 20s --timeout 45s "${@/#s3:/$folder}"
}

# The first error in rclone's log, which continues on the lines without a date. Later ones only count errors.
s3_cause() {
  tr '\n\t\r' '   ' <"$offhost_work/s3-error" | sed -E 's#[0-9/]{10} [0-9:]{8} #\n#g' |
    sed -E '/^$|Failed to read metadata/d; s/^ERROR *:[ :]*//; s/, request id: [^,]*, host id: [^ ]*//
      s/.*(error listing|Failed to copy|source object|t delete|caused by): //; s/^directory not found/Not Found status code: 404/
      s#[A-Za-z]+ "https?://[^"]*": ##g; s/ [0-9a-f]{8}  .*//; s/ +/ /g; s/ $//' | sed -n 1p | cut -c 1-400
}

# Prints the fix for a cause, and fails if another try may help. Usage: s3_fix CAUSE
s3_fix() {
  local key=k3s.snapshots.offHost.s3
  case $1 in
    *"unknown authority"*) say "set $key.ca to the certificate of the authority that signed the store's" ;;
    *x509:*) say "the store needs a certificate that is valid today for the name in $key.endpoint" ;;
    *NoSuchBucket* | *"code: 404"*)
      say "check that the bucket exists, and endpoint, bucket and pathStyle under $key"
      ;;
    *Signature* | *InvalidAccessKey* | *Skewed* | *Authorization* | *Region*)
      say "check the secrets snapshotS3AccessKey and snapshotS3SecretKey, $key.region and this host's clock"
      ;;
    *"code: 403"*) say "check $key.bucket, and let the key in snapshotS3AccessKey list, read, write and delete there" ;;
    *)
      say "check that the store is up and has room, and $key.endpoint"
      # rclone has asked several times by then.
      [[ $1 == *"timeout awaiting"* ]]
      ;;
  esac
}

# rclone's own retries are silent for minutes, and repeat what was refused. Usage: s3 ACTION COMMAND ARGUMENT...
s3() {
  local pause cause fix
  for pause in 5 15 30 none; do
    if run_rclone "${@:2}" >"$offhost_work/s3-output" 2>"$offhost_work/s3-error"; then break; fi
    cause=$(s3_cause)
    if fix=$(s3_fix "$cause") || [[ $pause == none ]]; then cannot "$1" "${cause:-rclone ended without a message}" "$fix"; fi
    say "waiting: $(offhost_place): $cause" >&2
    sleep "$pause"
  done
  cat "$offhost_work/s3-output"
}

# Picks a file from the listing. Given the path of a file that it cannot read, rclone takes it for an empty
# folder and succeeds. Usage: s3_file VERB NAME COMMAND [ARGUMENT...]
s3_file() {
  say "$2" >"$offhost_work/s3-name"
  s3 "$1 $2" "$3" s3: "${@:4}" --max-depth 1 --files-from-raw "$offhost_work/s3-name"
}

# Usage: sftp_failed ACTION
sftp_failed() {
  local cause fix="see host, port, hostKey, user and path under k3s.snapshots.offHost.ssh and the secret snapshotSshKey"
  cause=$(sed '/^\*\* /d' "$offhost_work/sftp-error" | tail -n 3 | tr -d '\r' | paste -sd ' ')
  case $cause in
    *"Permission denied") fix="on that machine, let ${off[user]} read and write this folder and its files" ;;
    *" ls: "*) fix="check that this folder exists, and that ${off[user]} may enter it" ;;
    *Failure) fix="check that its disk has room and is not read-only" ;;
  esac
  [[ ${off[path]} != "$keepers_store" || $cause != *@(" ls: "*|denied) ]] ||
    fix+="; if that host has a dataDisk, first check that it is mounted"
  cannot "$1" "$cause" "$fix"
}

# Runs sftp commands, one a line: an account that may do nothing else is enough. Usage: sftp_batch ACTION COMMAND...
sftp_batch() {
  local said
  said=$(printf '%s\n' "${@:2}" | sftp -b - -P "${off[port]}" -i "$offhost_dir/${off[key]:-ssh-key}" -F /dev/null \
    -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=20 -o ServerAliveInterval=40 \
    -o HostKeyAlgorithms="${off[hostKey]%% *}" -o GlobalKnownHostsFile=/dev/null \
    -o UserKnownHostsFile="$offhost_work/known_hosts" "${off[user]}@${off[host]}" 2>"$offhost_work/sftp-error") ||
    sftp_failed "$1"
  # sftp also succeeds when it cannot list a folder.
  if grep -qE "readdir|read directory" "$offhost_work/sftp-error"; then sftp_failed "$1"; fi
  printf '%s\n' "$said" | sed '/^sftp> /d'
}

# Usage: offhost_put FILE NAME
offhost_put() {
  local there=${off[path]:-}/$2
  case ${off[kind]} in
    s3) s3 "write $2" copyto --no-check-dest "$1" "s3:$2" ;;
    nfs)
      # An NFS server has a rename on its disk before it answers.
      nfs "write $2" dd if="$1" of="$offhost_mount/$2.part" bs=1M conv=fsync status=none
      nfs "write $2" mv -fT "$offhost_mount/$2.part" "$offhost_mount/$2"
      ;;
    ssh)
      # SFTP can sync a file (-f), and no folder. With a journal, a file that is synced later takes the rename along.
      sftp_batch "write $2" "put -f \"$1\" \"$there.part\"" "rename \"$there.part\" \"$there\"" \
        "put -f \"$offhost_work/known_hosts\" \"$there.part\"" "rm \"$there.part\"" >/dev/null
      ;;
  esac
}

# Usage: offhost_get NAME FILE
offhost_get() {
  case ${off[kind]} in
    s3)
      s3_file read "$1" copy "$offhost_work/fetched"
      [[ -f $offhost_work/fetched/$1 ]] || fail "$(offhost_place) holds no $1"
      mv "$offhost_work/fetched/$1" "$2"
      ;;
    nfs) nfs "read $1" cp "$offhost_mount/$1" "$2" ;;
    ssh) sftp_batch "read $1" "get \"${off[path]}/$1\" \"$2\"" >/dev/null ;;
  esac
}

offhost_delete() {
  case ${off[kind]} in
    s3) s3_file delete "$1" delete ;;
    nfs) nfs "delete $1" rm -f "$offhost_mount/$1" ;;
    ssh) sftp_batch "delete $1" "rm \"${off[path]}/$1\"" >/dev/null ;;
  esac
}

# All files: BYTES NAME.
offhost_files() {
  case ${off[kind]} in
    s3) s3 "list its files" lsf --timeout 20s --files-only --format sp --separator ' ' s3: ;;
    nfs) nfs "list its files" find "$offhost_mount/" -maxdepth 1 -type f -printf '%s %f\n' ;;
    # Without the dot, a folder that may be read but not entered looks empty.
    ssh) sftp_batch "list its files" "ls -ln \"${off[path]}/.\"" | awk '{name = $NF; sub(/.*\//, "", name); print $5, name}' ;;
  esac
}

# Whether a file is there. Ends the script if that cannot be told. Usage: offhost_has NAME
offhost_has() {
  local rows
  rows=$(offhost_files) || exit 1
  [[ $rows$'\n' == *" $1"$'\n'* ]]
}

# Copies whose name begins with a text, oldest first: BYTES NAME. Only names that Bramble gives are listed.
# Usage: offhost_list BEGINNING
offhost_list() {
  offhost_files | awk -v start="$1" 'index($2, start) == 1 && $2 ~ /\.[0-9]+T[0-9]+Z\.age$/ {
    stamp = $2; sub(/\.age$/, "", stamp); sub(/.*\./, "", stamp); print stamp, $0
  }' | sort | cut -d ' ' -f 2-
}

# Refuses the one file that would make a keeper's kubelet evict its pods, which it does below 5 %. The apps'
# backups stop much earlier, but a snapshot is small, and a repair may need one. Usage: spare_keeper FILE NAME
spare_keeper() {
  local size free spare
  [[ ${off[path]:-} == "$keepers_store" ]] || return 0
  size=$(sftp_batch "tell its free space" "df \"${off[path]}\"")
  read -r size _ free _ <<<"${size##*$'\n'}"
  spare=$(((free - size / 20) * 1024))
  [[ $spare -lt 0 || $spare -gt $(stat --format %s "$1") ]] ||
    cannot "write $2" "less than 5 % of its disk would be free, and that host would evict its pods" "free some space there"
}

# Stores a file and reads it back: what came back differs from what was sent on a bad disk or store.
# Usage: offhost_store FILE NAME
offhost_store() {
  local sent came=$offhost_work/came
  sent=$(digest <"$1")
  # The listing comes first, because some stores create a mistyped bucket for the first file.
  offhost_files >/dev/null
  spare_keeper "$1" "$2"
  offhost_put "$1" "$2"
  offhost_get "$2" "$came"
  [[ $(digest <"$came") == "$sent" ]] ||
    fail "$2 came back changed from $(offhost_place): do not trust this destination before its disk was checked"
  rm -f "$came"
}

# Does all that copies need, with a small file. Usage: offhost_prove NAME
offhost_prove() {
  head -c 4096 /dev/urandom >"$offhost_work/proof"
  offhost_store "$offhost_work/proof" "$1"
  offhost_delete "$1"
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
