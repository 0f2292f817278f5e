#!/bin/sh
# Usage: trace-limit.sh <Jaeger's folder> <limit in KiB>
#
# Deletes all traces when Jaeger's folder is nearly at the limit. Jaeger deletes only by age, a
# local-path volume has no size limit, and Badger does not open if some of its files are missing.
set -eu

folder=$1
limit=$2
# This script writes no file, so that it works on a full disk.
discarded=$folder/keys.discarded

# Each step can be repeated after a power cut. Jaeger has the files mapped, and their room is free
# only when it has ended. Kubernetes starts it again, and it makes a new database.
finish() {
  rm -rf "$folder/values"
  for maps in /proc/[0-9]*/maps; do
    if grep -qsF "$folder/" "$maps"; then
      # After TERM, Jaeger would try for ever to write to the folder that is gone.
      kill -KILL "$(basename "${maps%/maps}")" || true
    fi
  done
  rm -rf "$discarded"
}

trap 'exit 0' TERM
while :; do
  # du fails when Jaeger removes a file meanwhile, and still prints the total.
  used=$(du -sk "$folder" 2>/dev/null | cut -f 1)
  # The last tenth is for what Jaeger writes between two measurements.
  if [ ! -d "$discarded" ] && [ -d "$folder/keys" ] && [ "${used:?cannot measure $folder}" -gt $((limit * 9 / 10)) ]; then
    # One rename takes the whole index away, so that Jaeger never finds a part of it.
    mv "$folder/keys" "$discarded"
    echo "deleted all $used KiB of traces: platform.tracing.storage is used up"
  fi
  [ ! -d "$discarded" ] || finish
  sleep 10 &
  wait $!
done
