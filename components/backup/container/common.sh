# shellcheck shell=dash
# shellcheck disable=SC2034 # read by who sources this
# Sourced by the steps of a backup job. They hand files to each other in one folder, and end with a
# line of JSON for Kubernetes' termination message; see Outcome in restorer/jobs.ts.
set -eu
export TZ=UTC

format=3
backup=${BACKUP:-/backup}
config=$backup/config
result_file=${RESULT_FILE:-/dev/termination-log}
work=$(mktemp -d)

say() { printf '%s\n' "$*"; }

fail() {
  say "$*" >&2
  exit 1
}

# A backup leaves a random mark in the volume or database before it reads it, and has that mark in its
# name. So data that lacks the mark of the newest backup is older than that backup, whatever the clocks say.
new_mark() { od -An -N8 -tx1 /dev/urandom | tr -d ' '; }

stamp() { date +%Y%m%dT%H%M%SZ; }
