# shellcheck shell=bash
# Sourced on a server: which volumes of a node have data that exists nowhere else.
# Needs lib.sh, kubectl.sh and volumes.sh. Bash ignores a failure below a condition, so each read here
# ends the script itself.

# The backup jobs of the apps, one per line: NAMESPACE/CLAIMS LAST-SUCCESS TAG. CLAIMS is a pattern.
backups() {
  # shellcheck disable=SC2016 # the template is kubectl's
  kubectl get cronjobs --all-namespaces --selector app.kubernetes.io/part-of=app-backups --output 'go-template=
    {{- range $job := .items}}{{with index .metadata.annotations "bramble.dev/copies"}}
      {{- $job.metadata.namespace}}/{{.}} {{with $job.status.lastSuccessfulTime}}{{.}}{{else}}-{{end}}
      {{- range $job.spec.jobTemplate.spec.template.spec.containers}}{{range .env}}{{if eq .name "TAG"}} {{.value}}{{end}}{{end}}{{end}}
      {{- "\n"}}{{end}}{{end}}'
}

# One KEY VALUE per line; see `Ledger` in restorer/objects.ts. A stack without backups has no ledger.
ledger_entries() {
  # shellcheck disable=SC2016 # the template is kubectl's
  kubectl get configmap ledger --namespace restorer --ignore-not-found --output \
    'go-template={{range $key, $value := .data}}{{$key}} {{$value}}{{"\n"}}{{end}}'
}

backup_jobs=""
declare -gA ledger=()

cannot_list() { fail "$1 cannot be listed: see that the API answers and run again"; }

# The functions below need this first.
read_backups() {
  local entries key value
  { backup_jobs=$(backups) && entries=$(ledger_entries); } || cannot_list "the backups of volumes"
  while read -r key value; do [[ -z $key ]] || ledger[$key]=$value; done <<<"$entries"
}

# Whether the ledger knows a backup that outlasts a node. It also knows those of earlier clusters and of
# removed apps. A volume without files is saved under a tag of its own. Usage: is_in_ledger NODE TAG
is_in_ledger() {
  local places=${ledger[places.$2]:-}
  [[ $places != "sftp:host.$1:"* || $places == *" "* ]] &&
    [[ -n ${ledger[saved.$2]:-}${ledger[made.$2]:-}${ledger[saved.$2-empty]:-}${ledger[made.$2-empty]:-} ]]
}

# Prints LAST-SUCCESS TAG of each job that saves a claim, or a part of it. Usage: jobs_of NAMESPACE/CLAIM
jobs_of() {
  local pattern job
  while read -r pattern job; do
    # shellcheck disable=SC2053 # a pattern
    [[ $1 != $pattern ]] || say "$job"
  done <<<"$backup_jobs"
}

# The tags that the jobs of a claim had, as in workloads/workloads.ts. Usage: former_tags NAMESPACE/CLAIM
former_tags() {
  local release=releases.${1/\//.}
  [[ -z ${ledger[saved.$release]:-}${ledger[saved.$release-empty]:-} ]] || { say "$release" && return; }
  case $1 in
    apps/*) say "apps.${1#*/}" ;;
    */media-configs-*) say "${1#*/media-configs-}" ;;
    valkey/valkey) say valkey ;;
    postgres/postgres-* | mariadb/mariadb)
      printf '%s\n' "${!ledger[@]}" | sed -En "/-before-(update|restore)$/d; s/^saved\.(${1%/*}-)/\1/p"
      ;;
  esac
}

# Whether an app has gone on writing to a claim after its backups were turned off. A database server
# outlasts its last app, and then has nobody who writes. Usage: has_outlived_backups NAMESPACE/CLAIM
has_outlived_backups() {
  local namespace=${1%/*} mounted setting
  [[ $1 != postgres/postgres-* && $1 != mariadb/mariadb ]] || return 1
  {
    mounted=$(kubectl get pods,deployments,statefulsets,cronjobs --namespace "$namespace" \
      --selector '!job-name,app.kubernetes.io/part-of!=app-backups' --output 'jsonpath={..claimName}') &&
      setting=$(kubectl get persistentvolumeclaim "${1#*/}" --namespace "$namespace" --ignore-not-found \
        --output 'jsonpath={.metadata.annotations.bramble\.dev/backup}')
  } || cannot_list "the apps that use $1"
  [[ " $mounted " == *" ${1#*/} "* || $setting == false ]]
}

# Whether a claim is left from apps that were backed up and removed. Usage: is_saved_leftover NODE NAMESPACE/CLAIM
is_saved_leftover() {
  local tags tag
  tags=$(former_tags "$2")
  [[ -n $tags && -z $(jobs_of "$2") ]] || return 1
  for tag in $tags; do is_in_ledger "$1" "$tag" || return 1; done
  ! has_outlived_backups "$2"
}

# Whether a claim is PostgreSQL's, and an instance works on another node. Usage: has_replica NODE NAMESPACE/CLAIM
has_replica() {
  local ready
  [[ $2 == postgres/postgres-* ]] || return 1
  ready=$(kubectl get pods --namespace postgres --selector 'cnpg.io/cluster=postgres,cnpg.io/podRole=instance' \
    --field-selector "spec.nodeName!=$1" --output 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}') ||
    cannot_list "the instances of PostgreSQL"
  [[ $ready == *True* ]]
}

# Every schedule saves at least once a day, and one run may fail or be late.
readonly usual_gap=$((2 * 86400))

# Prints the latest of some times in seconds, or 0 if none is a time. Usage: latest_of TIME...
latest_of() {
  local time seconds latest=0
  for time; do
    [[ $time == [0-9]*T* ]] || continue
    seconds=$(date -d "$time" +%s 2>/dev/null) || continue
    [[ $seconds -le $latest ]] || latest=$seconds
  done
  say "$latest"
}

# Sets `last_seen` to when a node last ran, which was the last chance to write to its disk; 0 if the
# cluster no longer knows. The time at which it was found dead may be weeks later, if all hosts were off.
read_last_seen() {
  local renewed reported
  {
    renewed=$(kubectl get lease --namespace kube-node-lease "$1" --ignore-not-found --output 'jsonpath={.spec.renewTime}') &&
      reported=$(kubectl get node "$1" --ignore-not-found --output 'jsonpath={.status.conditions[?(@.type=="Ready")].lastHeartbeatTime}')
  } || cannot_list "the heartbeats of $1"
  last_seen=$(latest_of "$renewed" "$reported")
}

# Prints the time of the newest backup that outlasts a node, as latest_of. Usage: newest_backup NODE TAG LAST-SUCCESS
newest_backup() {
  local key times=("$3")
  if is_in_ledger "$1" "$2"; then
    for key in "$2" "$2-empty"; do
      times+=("${ledger[saved.$key]:-}")
      [[ ! ${ledger[made.$key]:-} =~ \"time\":\"([^\"]*) ]] || times+=("${BASH_REMATCH[1]}")
    done
  fi
  latest_of "${times[@]}"
}

# Usage: dated SECONDS
dated() { say "$(date -u -d "@$1" +%FT%TZ) ($((($(date +%s) - $1) / 86400)) days ago)"; }

# If data would be lost, sets `lack` to what the claim lacks, and `fix` to what the user may accept.
# Needs `last_seen`. Usage: would_be_lost NODE NAMESPACE/CLAIM
would_be_lost() {
  local jobs parts taken tag time end missing="" oldest="" stale="" until=$last_seen
  lack="no backup" fix="give its data up"
  jobs=$(jobs_of "$2")
  parts=${jobs:-$(former_tags "$2" | sed 's/^/- /')}
  [[ $until != 0 ]] || until=$(date +%s)
  while read -r taken tag; do
    time=$(newest_backup "$1" "$tag" "$taken")
    [[ $time != 0 ]] || { missing+=", $tag" && continue; }
    # See noteRemoval in updates/lastBackup.ts. A later backup shows that another app has gone on.
    end=$(latest_of "${ledger[removed.$tag]:-}")
    [[ -z $jobs && $time -le $((end + 3600)) && $end -lt $until ]] || end=$until
    [[ $((end - time)) -le $usual_gap ]] || stale+=", $tag"
    [[ -n $oldest && $oldest -le $time ]] || oldest=$time
    [[ -z $jobs || -z ${ledger[saved.$tag-empty]:-} || -n ${ledger[saved.$tag]:-}${ledger[made.$tag]:-} ]] ||
      say "note: $2 was empty at its backup of ${ledger[saved.$tag-empty]}, and starts empty" >&2
  done <<<"$parts"
  if [[ -n $missing ]]; then
    [[ $jobs != *$'\n'* ]] || lack+=" of ${missing#, } (all that has one will be restored)"
    [[ -z $stale ]] || lack+=", and none of ${stale#, } since $(dated "$oldest")"
  elif [[ -z $jobs ]] && has_outlived_backups "$2"; then
    lack+=" since $(dated "$oldest"), because its backups were turned off"
  elif [[ -n $stale ]]; then
    [[ $parts != *$'\n'* ]] || lack+=" of ${stale#, }"
    lack+=" since $(dated "$oldest"), but $1 "
    if [[ $last_seen == 0 ]]; then lack+="may have run until now"; else lack+="ran until $(dated "$last_seen")"; fi
    [[ -n $jobs ]] || lack+=", and its removed app may have written after that backup"
    fix="keep that backup and give up what is newer"
  else
    [[ -n $jobs ]] || say "note: no app uses $2, and its data stays in the backup of $(dated "$oldest")" >&2
    return 1
  fi
  ! has_replica "$1" "$2"
}

# Ends the script while data on a node would be lost, unless its claim is named as one whose data may
# go. Every such volume is one line with its fix. Usage: refuse_unsaved_volumes NODE 'NAMESPACE/CLAIM ...'
refuse_unsaved_volumes() {
  local node=$1 discarded=" $2 " claim path unsaved=0 rows lack fix last_seen
  rows=$(volumes_of "$node") || cannot_list "the volumes on $node"
  read_backups
  read_last_seen "$node"
  while read -r claim path _; do
    [[ -n $claim && $discarded != *" $claim "* ]] || continue
    if is_renewable "$claim" || is_spare_copy "$claim"; then continue; fi
    would_be_lost "$node" "$claim" || continue
    unsaved=$((unsaved + 1))
    printf 'bramble: %s: volume %s (%s) on %s has %s: %s with discardVolumes: [%s] in the row of %s\n' \
      "$(uname -n)" "$claim" "$path" "$node" "$lack" "$fix" "$claim" "$node" >&2
  done <<<"$rows"
  [[ $unsaved -eq 0 ]] ||
    fail "$unsaved volume(s) on $node would be lost; no changes made: start the host with its disk again, or list them in discardVolumes, see above"
}
