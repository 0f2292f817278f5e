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

# If data would be lost, sets `lack` to what the claim lacks. Usage: would_be_lost NODE NAMESPACE/CLAIM
would_be_lost() {
  local jobs taken tag missing=""
  lack="no backup"
  jobs=$(jobs_of "$2")
  if [[ -n $jobs ]]; then
    while read -r taken tag; do
      [[ $taken != - ]] || is_in_ledger "$1" "$tag" || missing+=", $tag"
      [[ -z ${ledger[saved.$tag-empty]:-} || -n ${ledger[saved.$tag]:-}${ledger[made.$tag]:-} ]] ||
        say "note: $2 was empty at its backup of ${ledger[saved.$tag-empty]}, and starts empty" >&2
    done <<<"$jobs"
    [[ -n $missing ]] || return 1
    [[ $jobs != *$'\n'* ]] || lack+=" of ${missing#, } (all that has one will be restored)"
  elif is_saved_leftover "$1" "$2"; then
    say "note: no app uses $2, and its data stays in the backups" >&2
    return 1
  fi
  ! has_replica "$1" "$2"
}

# Ends the script while data on a node would be lost, unless its claim is named as one whose data may
# go. Every such volume is one line with its fix. Usage: refuse_unsaved_volumes NODE 'NAMESPACE/CLAIM ...'
refuse_unsaved_volumes() {
  local node=$1 discarded=" $2 " claim path unsaved=0 rows lack
  rows=$(volumes_of "$node") || cannot_list "the volumes on $node"
  read_backups
  while read -r claim path _; do
    [[ -n $claim && $discarded != *" $claim "* ]] || continue
    if is_renewable "$claim" || is_spare_copy "$claim"; then continue; fi
    would_be_lost "$node" "$claim" || continue
    unsaved=$((unsaved + 1))
    printf 'bramble: %s: volume %s (%s) on %s has %s: give its data up with discardVolumes: [%s] in the row of %s\n' \
      "$(uname -n)" "$claim" "$path" "$node" "$lack" "$claim" "$node" >&2
  done <<<"$rows"
  [[ $unsaved -eq 0 ]] ||
    fail "$unsaved volume(s) on $node would be lost; no changes made: start the host with its disk again, or list them in discardVolumes, see above"
}
