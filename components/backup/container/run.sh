# shellcheck shell=dash
# shellcheck disable=SC2154 # common.sh and repository.sh assign the rest
# Sourced: runs restic, ends it when the repository stops answering, and tells why it has failed.

# How long one request may fail, or move no byte. A transfer outlasts the restart of a router.
request_seconds=${PATIENCE_SECONDS:-300}

# Passes restic's errors on, and keeps them in `complaints`. A request that has failed for good is in
# `refusal`. By itself, restic would try each file for 15 minutes, and then go on to the next.
watch_requests() {
  awk -v work="$work" -v patience="$request_seconds" '
    function refuse() { print >(work "/refusal"); close(work "/refusal"); isRefused = 1 }
    { print; fflush(); print >(work "/complaints") }
    isEnded || !match($0, /^(Stat|List|Load|Save|Remove)\([^)]*\)/) { next }
    { request = substr($0, 1, RLENGTH) }
    /\) operation successful/ { delete since[request] }
    # The lock of another job may be gone by the time that it is read.
    /\) failed: / && !isRefused && !/^Load\(<lock.*(not exist|no such file)/ { refuse() }
    sub(/returned error, retrying after [^ ]*/, "failed:") {
      if (!(request in since)) since[request] = systime()
      # restic never opens an SFTP connection again.
      isLost = /: (connection lost$|failed to send packet)/
      # Only a bucket has errors that pass, such as those of a new pod, before the repository is open.
      if (!isLost && systime() - since[request] < patience && (request !~ /^Stat/ || ENVIRON["RESTIC_REPOSITORY"] ~ /^s3:/)) next
      refuse()
      isEnded = 1
      getline pid <(work "/pid")
      # Asked politely, it would try for another minute to remove its lock.
      system("kill " (isLost ? "-KILL " : "") pid)
    }'
}

# The proof tells of a new destination, and a backup of one that was proven earlier.
note_unsynced() {
  local text="the SSH server cannot sync files (fsync@openssh.com), so a power cut there can damage the backups: serve SFTP with a current OpenSSH, or give the server a UPS"
  rm "$work/unsynced"
  case $ACTION in prove | save) grep -qsxF "$text" "$work/notes" || note "$text" >/dev/null ;; esac
}

run() {
  # ssh.sh runs this script for a restic that may write.
  local fsync="${0%/*}/fsync.sh"
  case " $* " in *" --no-lock "*) fsync="" ;; esac
  : >"$work/complaints"
  : >"$work/refusal"
  say 0 >"$work/code"
  say "$RESTIC_REPOSITORY" >"$work/asked"
  # The S3 library would repeat each request ten times without a word.
  # shellcheck disable=SC2016 # the inner shell expands them
  {
    {
      FSYNC=$fsync UNSYNCED=$work/unsynced sh -c 'echo $$ >"$0" && exec restic "$@"' "$work/pid" --option "$lookup" --option s3.retries=1 \
        --stuck-request-timeout "${request_seconds}s" "$@" 2>&1 >&3 3>&- || say $? >"$work/code"
    } | watch_requests >&2
  } 3>&1
  [ ! -e "$work/unsynced" ] || note_unsynced
  return "$(cat "$work/code")"
}

# Runs restic beside another run, or without replacing the cause of the last one. Usage: aside COMMAND...
aside() {
  local work
  work=$(mktemp -d)
  "$@"
}

# Prints in one line why the last run of restic has failed.
cause() {
  cat "$work/refusal" "$work/complaints" | jq -Rnr '[limit(50; inputs) | (fromjson? | .error.message? // .message?) // .
    | select(. != "" and (test("retrying after|operation successful") | not))][0] // "see the log of the job" | split("\n")[0][:260]'
}

last_failure() { say "$(cat "$work/asked"): $(cause)"; }

# Whether the last run of restic has got wrong bytes, or missed a file that the repository does not
# list either. A refusal proves nothing, and a 404 may be that of a proxy.
shows_damage() {
  local pack
  if [ ! -s "$work/refusal" ]; then
    grep -Eq 'ciphertext verification failed|(wrong|invalid) data returned|decompressing blob|not found in (repository|index)|[Uu]nknown blob' "$work/complaints"
    return
  fi
  ! grep -Eq 'too.short|range is not satisfiable' "$work/refusal" || return 0
  pack=$(sed -En 's/^Load\(<data\/([0-9a-f]+)>.*(does not exist|no such file).*/\1/p' "$work/refusal")
  [ -n "$pack" ] && aside run --no-lock list packs >"$work/packs" && ! grep -q "^$pack" "$work/packs"
}
