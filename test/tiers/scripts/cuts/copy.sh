#!/bin/bash
# Copies a throw-away host's disks as a power cut at this step would leave them, if the step is wanted.
# After the last wanted step it ends all processes. step.sh calls it, one call at a time.
# Usage: copy.sh STEP
set -eu
cd /run/cut
printf '%s\n' "$1" >>seen
line=$(grep -nxF -- "$(grep -cxF -- "$1" seen) $1" wanted) || exit 0

# Nothing may write meanwhile. The first shell only waits, and nsenter would stop for good with it.
others=()
for folder in /proc/[0-9]*; do
  [[ " 1 $$ $(<top) " == *" ${folder#/proc/} "* ]] || others+=("${folder#/proc/}")
done
kill -STOP "${others[@]}" 2>/dev/null || true
# A process ends its system call before it stops.
while ps -o state= -p "${others[*]:-1}" | grep -q '[DR]'; do sleep 0.01; done

if [[ $(<loss) == data ]]; then
  # A sync of a folder writes the journal, and not the data of files that nobody has synced.
  touch /mnt/written /mnt/disk
  sync /mnt/written /mnt/disk
fi
for disk in card disk; do cp "/run/images/$disk" "/run/images/$disk.${line%%:*}"; done

printf '%s\n' "$line" >>copied
if [[ $(wc -l <copied) -eq $(wc -l <wanted) ]]; then kill -KILL -1; fi
kill -CONT "${others[@]}" 2>/dev/null || true
