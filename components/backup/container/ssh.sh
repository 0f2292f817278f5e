#!/bin/sh
# shellcheck shell=dash
# ssh, as restic and sftp call it in a backup job. k3s adds a new pod to one network policy after the
# other, so for some seconds the pod may have the default deny alone, which refuses each connection.
# ssh's own ConnectionAttempts would also wait again for each host that is dead.
# All calls share the 15 seconds, as a host whose sshd is down refuses too.
errors=$(mktemp)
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
