#!/bin/sh
# shellcheck shell=dash
# ssh, as restic and sftp call it in a backup job. k3s adds a new pod to one network policy after the
# other, so for some seconds the pod may have the default deny alone, which refuses each connection.
# ssh's own ConnectionAttempts would also wait again for each host that is dead.
# All calls share the 15 seconds, as a host whose sshd is down refuses too.
# Since OpenSSH 9.8, sshd drops all connections from an address for about 20 seconds after four failed
# logins. That would fail a good job, and hide the reason of a bad one, so calls share 30 seconds for it.
errors=$(mktemp)
if [ -n "${FSYNC:-}" ]; then
  # In a pipeline, this shell would outlive ssh, and restic would not learn that the connection has ended.
  mkfifo "$errors.requests"
  # shellcheck disable=SC2094 # a pipe, not a file
  exec 7<&0 9<>"$errors.requests" 8>"$errors.requests" <"$errors.requests" 9>&-
  env FSYNC= busybox ash "$FSYNC" "$0" "$@" <&7 >&8 8>&- &
  exec 7<&- 8>&-
fi
may_wait() { echo >>"$0.$1" && [ "$(wc -l <"$0.$1")" -le "$2" ]; }
while :; do
  PATH=${PATH#*:} ssh "$@" 2>"$errors"
  code=$?
  if grep -q '^ssh: connect to .*: Connection refused' "$errors"; then
    may_wait waits 15 || break
  elif grep -q '^kex_exchange_identification: ' "$errors"; then
    may_wait drops 30 || break
  else
    break
  fi
  sleep 1
done
# The reason comes last, after the server's banner and warnings such as that about post-quantum keys.
[ "$code" = 0 ] || grep -v '^\*\* ' "$errors" | tail -n 1 | tee "$0.reason" >&2
exit "$code"
