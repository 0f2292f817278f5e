#!/usr/bin/env bash
# Lets the other hosts keep their copies here, by an account that may use SFTP alone.
# Usage: copies.sh check|converge      (its public key on standard input)
#        copies.sh remove              the account; the copies stay
source "$(dirname "$0")/lib.sh"

readonly account=bramble-copies
readonly home=/var/lib/$account

converge() {
  local key
  key=$(first_line)
  [[ $key == ssh-* ]] || fail "no public key for $account was given: run pulumi up again"
  if ! id "$account" >/dev/null 2>&1 && change "create the user $account"; then
    useradd --system --home-dir "$home" --shell /usr/sbin/nologin "$account"
  fi
  # After a destroy, the copies belong to the user ID of the deleted account.
  if [[ ! -d $home/.ssh || $(stat --format %U "$home/store" 2>/dev/null) != "$account" ]] &&
    change "create $home/store"; then
    # Its keys are not its own to change.
    install -d -m 0755 "$home" "$home/.ssh"
    install -d -m 0700 "$home/store"
    chown -R "$account" "$home/store"
  fi
  printf 'restrict,command="internal-sftp" %s\n' "$key" | install_text "$home/.ssh/authorized_keys" 0644
}

case ${1:-} in
  remove)
    lock
    rm -rf "$home/.ssh"
    # Its last session may linger.
    if id "$account" >/dev/null 2>&1; then userdel --force "$account"; fi
    flush
    say "no host keeps copies here any more; those that were made stay in $home/store"
    ;;
  *)
    set_mode "${1:-}"
    lock
    converge
    finish
    ;;
esac
