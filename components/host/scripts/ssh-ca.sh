#!/usr/bin/env bash
# Makes this host accept SSH certificates of the stack's own authorities, beside keys.
# Usage: ssh-ca.sh check|converge      (public keys of the authorities on standard input, one a line)
#        ssh-ca.sh remove
source "$(dirname "$0")/lib.sh"

readonly keys_file=/etc/ssh/bramble-user-ca.pub
readonly drop_in=/etc/ssh/sshd_config.d/50-bramble-user-ca.conf

# Prints the settings that sshd would start with; fails where it would not.
settings() { mkdir -p /run/sshd && sshd -T; }

reload_sshd() {
  # An sshd that its socket starts may not be running.
  systemctl try-reload-or-restart ssh.service
  # While it reads its configuration again it refuses connections.
  sleep 1
}

trust() {
  local trusted
  if ! trusted=$(settings | sed -n 's/^trustedusercakeys //p'); then
    rm -f "$drop_in"
    fail "sshd does not take its configuration with the authority, which was taken out again: see 'sudo sshd -t'"
  fi
  [[ $trusted == "$keys_file" ]] ||
    fail "sshd takes its authorities from $trusted alone: remove that TrustedUserCAKeys from /etc/ssh, or set ssh.userCa.enabled to false"
  reload_sshd
}

converge() {
  local keys line
  keys=$(mktemp)
  while read -r line || [[ -n $line ]]; do
    [[ -z $line ]] || printf '%s\n' "$line"
  done >"$keys"
  ssh-keygen -l -f "$keys" >/dev/null 2>&1 || fail "no public key of an SSH authority was given: run pulumi up again"
  grep -Eq '^[[:space:]]*Include[[:space:]]+/etc/ssh/sshd_config\.d/' /etc/ssh/sshd_config ||
    fail "/etc/ssh/sshd_config does not include /etc/ssh/sshd_config.d/*.conf: add that line at its top, or set ssh.userCa.enabled to false"
  install_file "$keys" "$keys_file" 0644
  local before=$changes
  printf 'TrustedUserCAKeys %s\n' "$keys_file" | install_text "$drop_in" 0644
  rm -f "$keys"
  # sshd reads the keys anew at each login; only where they are is part of its configuration.
  take_effect "$before" sshd trust
}

remove() {
  [[ -e $drop_in || -e $keys_file ]] || return 0
  change "trust no SSH authority" || return 0
  rm -f "$drop_in" "$keys_file"
  settings >/dev/null || fail "sshd does not take its configuration, and was not reloaded: see 'sudo sshd -t'"
  reload_sshd
}

case ${1:-} in
  remove)
    lock
    remove
    finish
    ;;
  *)
    set_mode "${1:-}"
    lock
    converge
    finish
    ;;
esac
