#!/usr/bin/env bash
# Restarts k3s if a certificate of this node expires within some days: k3s renews them only when it starts,
# in their last 120 days (older releases: 90). Pods keep running. It does not wait for k3s, because a server
# has no quorum until others have renewed theirs. Run by bramble-certificates.timer; see upkeep.sh.
# Usage: k3s-certificates.sh renew --days N
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/etcd.sh"
source "$(dirname "$0")/snapshots.sh"
source "$(dirname "$0")/touch.sh"

# A file that k3s no longer uses is never renewed, so each certificate gets one restart.
readonly tried=$state_dir/k3s/restarted-for
# From then on, a short loss of quorum is better than an expiry.
readonly urgent_days=7

# Without the authorities, which no restart renews. Usage: expiring DAYS
expiring() {
  local file
  for file in /var/lib/rancher/k3s/{server/tls,server/tls/etcd,agent}/*.crt; do
    [[ -f $file && $file != *-ca.* ]] || continue
    openssl x509 -noout -checkend $(($1 * 86400)) -in "$file" >/dev/null || sha256sum "$file"
  done
}

is_due() { expiring "$1" | grep -Fvxf <(cat "$tried" 2>/dev/null) >/dev/null; }

renew() {
  local unit=$1 days=$2
  # One that was stopped stays so.
  [[ $(systemctl show --property ActiveState --value "$unit") == activ* ]] || return 0
  command -v openssl >/dev/null || fail "openssl is missing: apt-get install openssl"
  is_due "$days" || return 0
  if ! is_due "$urgent_days"; then
    lock
    is_due "$days" || return 0
    touch_begin 0
  fi
  say "restarting $unit to renew its certificates"
  expiring "$days" | install_text "$tried" 0600 >/dev/null
  systemctl try-restart --no-block "$unit"
}

[[ ${1:-} == renew ]] || fail "unknown verb '${1:-}': use renew"
declare -A option=()
read_options option "${@:2}"
for unit in k3s.service k3s-agent.service; do renew "$unit" "${option[days]}"; done
