# shellcheck shell=bash
# Sourced: the one way in which scripts call the Kubernetes API. It also runs beside the operator's kubectl,
# in macOS's old bash too, so it needs nothing of lib.sh.
#
# A caller may set the variables below for one call, as in `api_patience=0 kubectl ...`.
# Each `return` names its code, because in a trap a bare one has the code from before the trap.

kubectl_command=(/usr/local/bin/k3s kubectl)
# For so many seconds, a call that meets a passing fault is repeated.
api_patience=120
# The seconds that one try may take. Most need no limit, since kubectl gives up on a silent connection after
# 45 s, and the API server on a request after 60 s.
api_try_seconds=""
# With `hide`, a call still says that it waits, which `2>/dev/null` would hide too.
api_errors=show

# The exit code of kubectl is 1 for every error, so only its words tell a passing fault from a refusal.
api_faults='TLS handshake timeout|i/o timeout|Client\.Timeout|deadline exceeded|Timeout: |in the time allotted'
api_faults+='|connection (reset|refused|lost)|was refused|broken pipe|: (unexpected )?EOF|http2: |stream error'
api_faults+='|\((TooManyRequests|InternalError|ServiceUnavailable|Timeout|ServerTimeout)\)|[Tt]oo many requests'
api_faults+='|an error on the server|unable to handle the request|etcdserver: |rpc error: |failed calling webhook'
api_faults+='|apiserver (not ready|is shutting down)|: starting$|storage is \(re\)initializing|not yet ready to handle'
api_faults+='|read: (connection|operation) timed out|closed (idle|network) connection|status unknown for quota'
api_faults+='|Internal error occurred: |could not be completed at this time|before all known HTTP paths'
# These count as a no, whatever else the line says.
api_refusals='is invalid|denied the request|x509: |request is too large|database space exceeded|unable to transform key'

# One try ends with this code if another is to follow.
readonly exit_try_again=75

# A k3s that restarts refuses connections too, but one that was stopped does not come back by itself.
k3s_is_stopped() {
  [[ ${kubectl_command[0]} == */k3s ]] &&
    ! systemctl show --property ActiveState --value k3s.service k3s-agent.service | grep -E '^(de)?activ' >/dev/null
}

# Usage: is_passing EXIT_CODE ERRORS
is_passing() {
  [[ $1 -ne 124 || -z $api_try_seconds ]] || return 0
  if [[ $2 == *refused* ]] && k3s_is_stopped; then return 1; fi
  printf '%s\n' "$2" | grep -Ev "$api_refusals" | grep -E "$api_faults" >/dev/null
}

# One try of `patiently`, whose variables it reads.
try_call() {
  local code=0 started=$SECONDS said errors
  if [[ -n ${call_input:-} ]]; then
    # A long here-string would be a file in /tmp.
    { said=$("$@" 2>&1 >&3 3>&- < <(printf '%s\n' "$call_input" 2>/dev/null)) || code=$?; } 3>&1
  else
    { said=$("$@" 2>&1 >&3 3>&-) || code=$?; } 3>&1
  fi
  if [[ $code -ne 0 ]]; then
    # Log lines and warnings tell of faults that kubectl has got over.
    errors=$(printf '%s\n' "$said" | sed -E '/^([EIW][0-9]{4} |Warning: )/d')
    if [[ $call_tries -gt 1 && -n ${call_done:-} ]] && ! printf '%s\n' "$errors" | grep -Ev "$call_done" >/dev/null; then
      return 0
    fi
    # A command that has waited for all of its own time has its answer.
    if [[ $SECONDS -lt $call_deadline && (-z ${call_waits:-} || $((SECONDS - started)) -lt $call_waits) ]] &&
      is_passing "$code" "$errors"; then
      [[ $call_tries -gt 1 ]] || echo "waiting: the Kubernetes API is slow or restarts; trying for $api_patience s" >&2
      return "$exit_try_again"
    fi
  fi
  [[ -z $said || $api_errors == hide ]] || printf '%s\n' "$said" >&2
  return $((code == exit_try_again ? 1 : code))
}

# Repeats a command that meets a passing fault, and prints only what its last try has printed. Input and
# output may be secret, so they stay in memory. Usage: patiently COMMAND...
patiently() {
  local call_deadline=$((SECONDS + api_patience + ${call_waits:-0})) call_tries=1 code output
  while true; do
    code=0
    # The dot keeps the last line break.
    output=$(try_call "$@" || code=$?; printf .; exit "$code") || code=$?
    [[ $code -eq $exit_try_again ]] || break
    # A command that waits may have run well for minutes before its first fault.
    [[ $call_tries -gt 1 || -z ${call_waits:-} ]] || call_deadline=$((SECONDS + api_patience))
    call_tries=$((call_tries + 1))
    sleep 2 || return $?
  done
  printf %s "${output%.}" || return $?
  return "$code"
}

# For commands that must not run twice. They are repeated only while they have not reached the server.
once_connected() {
  api_faults='TLS handshake timeout|^The connection to the server .* was refused|/cacerts.*deadline exceeded' \
    patiently "$@" || return $?
}

# The verb comes first.
kubectl() {
  local words=("${kubectl_command[@]}" "$@") call_input="" call_done="" call_waits=""
  local reads=' (--filename[ =]|-f )- ' waits=' --timeout[ =]([0-9]+)s '
  # macOS has no `timeout`. In the foreground it stays in the process group, which a later run may end.
  if [[ -n $api_try_seconds ]] && type timeout >/dev/null 2>&1; then
    words=(timeout --foreground --kill-after=5 "$api_try_seconds" "${words[@]}")
  else
    # The program may have the name of this function.
    words=(command "${words[@]}")
  fi
  case $1 in
    # A stream can be neither held in memory nor sent again.
    exec)
      "${words[@]}" || return $?
      return 0
      ;;
    # A repeat gets these errors if an earlier try has taken effect, and only its answer was lost.
    create) call_done='" already exists$' ;;
    delete) call_done='\(NotFound\)' ;;
    taint) call_done='taint ".*" not found' ;;
  esac
  [[ ! " $* " =~ $reads ]] || call_input=$(cat)
  [[ ! " $* " =~ $waits ]] || call_waits=${BASH_REMATCH[1]}
  patiently "${words[@]}" || return $?
}

# For commands that report on a cluster. They outlast a pause, but what is off is their answer.
report_outages() {
  api_patience=15
  api_refusals+='|refused|failed calling webhook|apiserver not ready|: starting$'
}
