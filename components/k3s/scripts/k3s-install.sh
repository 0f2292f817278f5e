#!/usr/bin/env bash
# Stages the verified k3s binary under /var/lib/bramble/k3s, and the release's images where k3s takes
# them from. Nothing that runs is touched: k3s.sh puts the binary in place when it may.
# Usage: k3s-install.sh check|converge --version VERSION [--url BASE] [--directory DIR]
#          [--images required] [--sha256-amd64 DIGEST] [--sha256-arm64 DIGEST]
#          [--cosign VERSION --cosign-amd64 DIGEST --cosign-arm64 DIGEST]
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/host/scripts/data-disk.sh
source "$(dirname "$0")/data-disk.sh"

readonly staged_dir=$state_dir/k3s
readonly images_dir=/var/lib/rancher/k3s/agent/images
readonly cosign_dir=$staged_dir/cosign
readonly needed_megabytes=400
readonly needed_megabytes_images=1200

digest_of() { sha256sum "$1" | cut -d ' ' -f 1; }

# Where a release comes from, as error lines name it.
origin() {
  if [[ -n ${option[directory]:-} ]]; then
    say "in the air-gap directory"
  else
    say "under ${1:-${option[url]}/${option[version]}}"
  fi
}

require_room() {
  mkdir -p "$1"
  [[ $(free_megabytes "$1") -ge $2 ]] ||
    fail "disk full: $(free_megabytes "$1") MB free under $1, $3 $2 MB; free some and run again"
}

# Brings one file of the release, or of the one at another URL, from the directory or the URL.
# Usage: bring FILE TARGET [URL]
bring() {
  if [[ -n ${option[directory]:-} ]]; then
    [[ -f ${option[directory]}/$1 ]] || return 1
    cp "${option[directory]}/$1" "$2"
  else
    curl --fail --silent --show-error --location --retry 5 --retry-delay 2 --retry-connrefused \
      --connect-timeout 20 --speed-time 60 --speed-limit 1 --output "$2" "${3:-${option[url]}/${option[version]/+/%2B}}/$1"
  fi
}

# Brings a file and compares it; a file with another digest is never left behind.
# Usage: bring_verified FILE PART DIGEST [URL]
bring_verified() {
  local file=$1 part=$2 wanted=$3 got
  bring "$file" "$part" "${4:-}" || {
    rm -f "$part"
    fail "$file could not be brought: there is none $(origin "${4:-}")"
  }
  got=$(digest_of "$part")
  if [[ $got != "$wanted" ]]; then
    rm -f "$part"
    fail "checksum mismatch for $file ${option[version]}: wanted $wanted, got $got; nothing was installed"
  fi
}

# The release's own digests, `<digest>  <file>` a line; read once a run.
sums_of() {
  local sums=$staged_dir/sha256sum-$1.txt
  if [[ -z ${sums_read:-} ]]; then
    mkdir -p "$staged_dir"
    bring "sha256sum-$1.txt" "$sums.part" || {
      rm -f "$sums.part"
      return 1
    }
    commit "$sums.part" "$sums"
    sums_read=yes
  fi
}

# Usage: listed_digest ARCHITECTURE FILE
listed_digest() {
  awk -v file="$2" '$2 == file || $2 == "*" file {print $1; exit}' "$staged_dir/sha256sum-$1.txt"
}

# Usage: wanted_digest ARCHITECTURE FILE
wanted_digest() {
  if [[ -n ${option[sha256-$1]:-} ]]; then
    say "${option[sha256-$1]}"
  elif sums_of "$1"; then
    listed_digest "$1" "$2"
  fi
}

# A staged file whose digest was verified when it was staged; it may have rotted since.
# Usage: is_staged FILE RECORD
is_staged() { [[ -f $1 && -f $2 && $(digest_of "$1") == "$(cat "$2")" ]]; }

# The tarball of images, in the form that the directory holds or the release lists first.
images_file() {
  local arch=$1 form file
  for form in tar.zst tar.gz tar; do
    file=k3s-airgap-images-$arch.$form
    if [[ -n ${option[directory]:-} ]]; then
      [[ -f ${option[directory]}/$file ]] || continue
    else
      [[ -n $(listed_digest "$arch" "$file") ]] || continue
    fi
    say "$file"
    return
  done
}

stage_images() {
  local arch=$1 file wanted part record=$staged_dir/images.sha256
  # Without being asked for, images come from a directory that has some, and never over the network.
  if [[ -z ${option[images]:-}${option[directory]:-} ]]; then
    # k3s would import them at every start.
    if [[ -f $record ]] && change "remove images"; then rm -f "$images_dir"/k3s-airgap-images-* "$record"; fi
    return 0
  fi
  # A look brings nothing, not even digests.
  if [[ $mode == check ]]; then
    [[ -z ${option[images]:-} || -f $record ]] || change "stage images" || true
    return 0
  fi
  [[ -n ${option[directory]:-} ]] || sums_of "$arch" ||
    fail "no checksums for the images: sha256sum-$arch.txt is not $(origin)"
  file=$(images_file "$arch")
  if [[ -z $file ]]; then
    [[ -z ${option[images]:-} ]] || fail "no images for $arch: k3s-airgap-images-$arch.tar.zst is not $(origin)"
    return 0
  fi
  sums_of "$arch" || fail "no checksum for $file: copy sha256sum-$arch.txt of the release into the air-gap directory"
  wanted=$(listed_digest "$arch" "$file")
  [[ -n $wanted ]] || fail "no checksum for $file: sha256sum-$arch.txt $(origin) does not list it"
  [[ $(cat "$record" 2>/dev/null) == "$wanted" ]] && is_staged "$images_dir/$file" "$record" && return 0
  say "stage images $file"
  changes=$((changes + 1))
  require_room "$images_dir" "$needed_megabytes_images" "images need"
  part=$images_dir/.$file.part
  bring_verified "$file" "$part" "$wanted"
  commit "$part" "$images_dir/$file"
  find "$images_dir" -maxdepth 1 -name "k3s-airgap-images-*" ! -name "$file" -delete
  install_text "$record" 0644 <<<"$wanted" >/dev/null
}

# The checks of an upgrade go by k3s.version, so another release under that name would get past them.
# Usage: refuse_other_release PART FILE
refuse_other_release() {
  local found
  found=$(k3s_version "$1") || found=""
  # A hardened host may run no program from this folder.
  [[ -n $found ]] || say "note: $2 does not run from $staged_dir, so its release was not compared with k3s.version" >&2
  [[ -n $found && $found != "${option[version]}" ]] || return 0
  rm -f "$1"
  fail "$2 $(origin) is k3s $found, not ${option[version]}: set k3s.version to $found, or provide ${option[version]}"
}

stage_binary() {
  local arch=$1 file=k3s wanted target=$staged_dir/k3s-${option[version]}
  [[ $arch == arm64 ]] && file=k3s-arm64
  if is_staged "$target" "$target.sha256" &&
    [[ -z ${option[sha256-$arch]:-} || ${option[sha256-$arch]} == "$(cat "$target.sha256")" ]]; then
    return
  fi
  change "stage k3s ${option[version]} ($arch)" || return 0
  require_room "$staged_dir" "$needed_megabytes" "k3s needs"
  wanted=$(wanted_digest "$arch" "$file")
  [[ -n $wanted ]] ||
    fail "no checksum for $file: neither k3s.checksums.$arch nor sha256sum-$arch.txt $(origin)"
  bring_verified "$file" "$target.part" "$wanted"
  chmod 755 "$target.part"
  refuse_other_release "$target.part" "$file"
  commit "$target.part" "$target"
  # The one that runs stays: a restore may have to go back to it.
  for file in "$staged_dir"/k3s-v*; do
    [[ $file == "$target"* ]] || cmp -s "${file%.sha256}" /usr/local/bin/k3s || rm -f "$file"
  done
  install_text "$target.sha256" 0600 <<<"$wanted" >/dev/null
}

# What containerd checks signatures with: cosign, and a folder that holds its verifier and nothing else.
stage_cosign() {
  local arch=$1 wanted=${option[cosign-$1]:-} program=$cosign_dir/cosign verifier=$cosign_dir/verifiers/bramble
  # An air-gap directory may bring another release, with its digests.
  if [[ -f ${option[directory]:-}/cosign_checksums.txt ]]; then
    wanted=$(awk -v file="cosign-linux-$arch" '$2 == file {print $1}' "${option[directory]}/cosign_checksums.txt")
  fi
  if [[ -z ${option[cosign]:-} ]]; then
    if [[ -d $cosign_dir ]] && change "remove cosign"; then rm -rf "$cosign_dir"; fi
    return 0
  fi
  if [[ ! -f $program || $(digest_of "$program") != "$wanted" ]] && change "stage cosign ${option[cosign]} ($arch)"; then
    require_room "$cosign_dir" "$needed_megabytes" "cosign needs"
    bring_verified "cosign-linux-$arch" "$program.part" "$wanted" \
      "https://github.com/sigstore/cosign/releases/download/${option[cosign]}"
    chmod 755 "$program.part"
    commit "$program.part" "$program"
  fi
  # Without it containerd would allow every image.
  if [[ ! -x $verifier ]] && change "install $verifier"; then
    mkdir -p "$(dirname "$verifier")"
    ln -sfn /usr/local/lib/bramble/verify-image.sh "$verifier"
  fi
}

# See drop_empty_files in service.sh and recover_tokens in tokens.sh. Every server needs that before the first
# one changes a token, so it cannot wait for this host's turn; and it is no part of the unit, whose change
# would restart k3s.
stage_recovery() {
  local before=$changes unit script=-/usr/local/lib/bramble/k3s.sh
  for unit in k3s k3s-agent; do
    install_text "/etc/systemd/system/$unit.service.d/bramble-start.conf" 0644 <<<"[Service]"$'\n'"ExecStartPre=$script starting"
  done
  # A server that was removed from etcd stays down: k3s would join again, or begin a second cluster.
  install_text /etc/systemd/system/k3s.service.d/bramble-tokens.conf 0644 <<UNIT
[Service]
ExecCondition=/bin/sh -c 'if test -e /var/lib/rancher/k3s/server/db/etcd/tombstone; then echo "this server was removed from etcd: to let it join again, raise its generation and run pulumi up"; exit 1; fi'
ExecStopPost=$script ended
UNIT
  [[ $mode == check || $changes -eq $before ]] || systemctl daemon-reload
}

# Not the host's lock: other scripts run beside this one, and would give up during a slow download.
lock_staging() {
  [[ $mode == converge ]] || return 0
  mkdir -p /run/bramble
  exec 8>/run/bramble/staging.lock
  flock 8
  # shellcheck disable=SC2034 # read by lib.sh
  has_locked=yes
}

main() {
  set_mode "$1"
  local -A option=()
  read_options option "${@:2}"
  lock_staging
  require_data_disk
  use_proxy
  local arch sums_read=""
  arch=$(machine_arch)
  # Images first: a tarball that is refused leaves everything as it was.
  stage_images "$arch"
  stage_binary "$arch"
  stage_cosign "$arch"
  stage_recovery
  finish
}

main "$@"
