#!/usr/bin/env bash
# Reboots a host, only when prepare.sh has noted a reason.
# Usage: reboot.sh check | request [DRAIN_SECONDS] | await
#   request: prints `rebooting BOOT_ID` and goes down, or `none`.
#   await:   reads that line from standard input on a new connection and waits until the host is
#            back in service.
source "$(dirname "$0")/lib.sh"

readonly reboot_note=/run/bramble/reboot-required
readonly boot_id_file=/proc/sys/kernel/random/boot_id

request() {
  if [[ ! -f $reboot_note ]]; then
    say none
    return 0
  fi
  "$(dirname "$0")/k3s.sh" touch-begin --drain-timeout "$1" || exit
  # Without a listener the next connection is made only after the reboot, never to the old system.
  # This session lasts until it has printed its boot id. Not every system has both units.
  systemctl stop ssh.socket ssh.service 2>/dev/null || true
  # systemd would end the pods that no drain has moved all at once, databases with their clients.
  # shellcheck disable=SC2016 # the inner shell expands it
  systemd-run --quiet --no-block --collect --unit=bramble-reboot \
    /bin/sh -c 'sleep 2; "$0" stop-clients; systemctl reboot || { systemctl start ssh.service; "$0" start; }' \
    "$(realpath "$(dirname "$0")")/power.sh" || {
    systemctl start ssh.service
    fail "the reboot cannot be scheduled: run 'sudo systemctl reboot' and then pulumi up again"
  }
  say "rebooting $(cat "$boot_id_file")"
}

await() {
  local line before
  line=$(first_line)
  [[ $line == none ]] && { say none; return 0; }
  before=${line#rebooting }
  [[ $(cat "$boot_id_file") != "$before" ]] || fail "did not reboot: run 'sudo systemctl reboot' and then pulumi up again"
  memory_controller_active ||
    fail "rebooted, but the memory cgroup is still off: put cgroup_enable=memory into the command line that this host boots with (see /proc/cmdline), reboot it and run pulumi up again"
  # It fails for any failed unit; what k3s needs is checked next.
  timeout 120 systemctl is-system-running --wait --quiet || true
  "$(dirname "$0")/k3s.sh" touch-end || exit
  say "rebooted"
}

case ${1:-} in
  check)
    set_mode check
    [[ ! -f $reboot_note ]] || change "reboot: $(cat "$reboot_note")" reboot "due: $(cat "$reboot_note")" "none due" || true
    finish
    ;;
  request) request "${2:-0}" ;;
  await) await ;;
  *) fail "unknown verb '${1:-}': use check, request or await" ;;
esac
