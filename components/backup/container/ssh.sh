#!/bin/sh
# shellcheck shell=dash
# ssh, as restic and sftp call it in a backup job. k3s adds a new pod to one network policy after the
# other, so for some seconds the pod may have the default deny alone, which refuses each connection.
# ssh's own ConnectionAttempts would also wait again for each host that is dead.
# All calls share the 15 seconds, as a host whose sshd is down refuses too.
errors=$(mktemp)
if [ -n "${FSYNC:-}" ]; then
  # In a pipeline, this shell would outlive ssh, and restic would not learn that the connection has ended.
  mkfifo "$errors.requests"
  # shellcheck disable=SC2094 # a pipe, not a file
  exec 7<&0 9<>"$errors.requests" 8>"$errors.requests" <"$errors.requests" 9>&-
  env FSYNC= busybox ash "$FSYNC" "$0" "$@" <&7 >&8 8>&- &
  exec 7<&- 8>&-
fi
while :; do
  PATH=${PATH#*:} ssh "$@" 2>"$errors"
  code=$?
  grep -q '^ssh: connect to .*: Connection refused' "$errors" || break
  echo >>"$0.waits"
  [ "$(wc -l <"$0.waits")" -le 15 ] || break
  sleep 1
done
# The reason comes last, after the server's banner and warnings such as that about post-quantum keys.
[ "$code" = 0 ] || grep -v '^\*\* ' "$errors" | tail -n 1 | tee "$0.reason" >&2
exit "$code"
