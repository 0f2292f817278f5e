#!/usr/bin/env bash
# Lets the other hosts keep their copies here, by an account that may use SFTP alone.
# Usage: copies.sh check|converge [--data-disk PATH]      (its public key on standard input)
#        copies.sh status              where the copies are and how much room they have, as JSON
#        copies.sh remove              the account; the copies stay, and so does their mount
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/host/scripts/data-disk.sh
source "$(dirname "$0")/data-disk.sh"
# shellcheck source=components/k3s/scripts/store.sh
source "$(dirname "$0")/store.sh"
# shellcheck source=components/k3s/scripts/store-move.sh
source "$(dirname "$0")/store-move.sh"

# The store has its own lock: its move can take hours, and so can that of k3s's data in the same run.
lock_store() {
  [[ $mode == converge ]] || return 0
  mkdir -p "${lock_file%/*}"
  exec 8>>"$lock_file-of-store"
  await 86000 "the backups on this host are not free" "say another run moves them" flock --nonblock 8
}

converge() {
  local key
  local -A option=()
  read_options option "$@"
  key=$(first_line)
  [[ $key == ssh-* ]] || fail "no public key for $account was given: run pulumi up again"
  if ! id "$account" >/dev/null 2>&1 && change "create the user $account"; then
    lock
    useradd --system --home-dir "$home" --shell /usr/sbin/nologin "$account"
  fi
  # The key comes last, so that no job sees the empty store of a new SD card.
  place_store "${option[data-disk]:-}"
  # Its keys are not its own to change.
  [[ $mode == check ]] || install -d -m 0755 "$home/.ssh"
  printf 'restrict,command="internal-sftp" %s\n' "$key" | install_text "$home/.ssh/authorized_keys" 0644
  [[ $mode == check ]] || sync -f /etc "$home"
}

case ${1:-} in
  status) store_status ;;
  remove)
    lock_store
    lock
    rm -rf "$home/.ssh"
    # Its last session may linger.
    if id "$account" >/dev/null 2>&1; then userdel --force "$account"; fi
    flush
    say "no host keeps copies here any more; those that were made stay in $(store_folder "$(store_disk)")"
    ;;
  *)
    set_mode "${1:-}"
    lock_store
    converge "${@:2}"
    finish
    ;;
esac
