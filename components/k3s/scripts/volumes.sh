# shellcheck shell=bash
# Sourced by scripts that would lose a host's local-path volumes. Needs lib.sh and kubectl.sh.

# shellcheck disable=SC2034 # read by who sources this
readonly storage_dir=/var/lib/rancher/k3s/storage

# Every volume that lives on one node's disk, one per line: NODE NAMESPACE/CLAIM PATH VOLUME.
local_volumes() {
  # shellcheck disable=SC2016 # the template is kubectl's
  kubectl get persistentvolumes --output 'go-template={{range .items}}{{$volume := .}}{{with .spec.nodeAffinity}}{{range .required.nodeSelectorTerms}}{{range .matchExpressions}}{{if eq .key "kubernetes.io/hostname"}}{{range .values}}{{.}} {{with $volume.spec.claimRef}}{{.namespace}}/{{.name}}{{else}}-{{end}} {{with $volume.spec.hostPath}}{{.path}}{{else}}{{with $volume.spec.local}}{{.path}}{{else}}-{{end}}{{end}} {{$volume.metadata.name}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}'
}

# The same for one node, without its name. A Released volume still holds data, and one that was never
# claimed holds none. Usage: volumes_of NODE
volumes_of() { local_volumes | awk -v node="$1" '$1 == node && $2 != "-" {print $2, $3, $4}'; }

# Patterns of the claims that are deleted with their host; see volumeOptions.ts.
renewable=""

is_renewable() {
  local patterns pattern
  read -r -a patterns <<<"$renewable"
  for pattern in "${patterns[@]}"; do
    # shellcheck disable=SC2053 # a pattern
    [[ $1 != $pattern ]] || return 0
  done
  return 1
}

node_affinity() { say "nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: ['$1'] }] }] } }"; }

# Keeps an outdated folder for people, under a name that no cluster takes for a volume.
put_aside() { [[ ! -e $1 ]] || { mv --verbose -T "$1" "$1.unused-$(date -u +%Y%m%dT%H%M%SZ)" && sync "${1%/*}"; }; }

# The backup jobs of the apps, one per line: NAMESPACE/CLAIMS TIME-OF-THE-LAST-COPY. CLAIMS is a pattern.
backups() {
  # shellcheck disable=SC2016 # the template is kubectl's
  kubectl get cronjobs --all-namespaces --selector app.kubernetes.io/part-of=app-backups --output 'go-template={{range .items}}{{$job := .}}{{with index .metadata.annotations "bramble.dev/copies"}}{{$job.metadata.namespace}}/{{.}} {{with $job.status.lastSuccessfulTime}}{{.}}{{else}}-{{end}}{{"\n"}}{{end}}{{end}}'
}

# The time of the oldest copy among the jobs that save a claim. Usage: saved_at NAMESPACE/CLAIM COPIES
saved_at() {
  local pattern taken oldest=""
  while read -r pattern taken; do
    # shellcheck disable=SC2053 # a pattern
    [[ $1 == $pattern && (-z $oldest || $taken < $oldest) ]] && oldest=$taken
  done <<<"$2"
  say "${oldest:--}"
}

# Ends the script while a local-path volume on a node has no backup, unless its claim is named as
# one whose data may go. Every such volume is one line with its fix.
# Usage: refuse_unsaved_volumes NODE 'NAMESPACE/CLAIM ...'
refuse_unsaved_volumes() {
  local node=$1 discarded=" $2 " claim path unsaved=0 rows copies
  rows=$(volumes_of "$node") || fail "the volumes on $node cannot be listed: see that the API answers and run again"
  copies=$(backups) || fail "the backups of volumes cannot be listed: see that the API answers and run again"
  while read -r claim path _; do
    [[ -n $claim && $discarded != *" $claim "* ]] || continue
    ! is_renewable "$claim" || continue
    [[ $(saved_at "$claim" "$copies") == - ]] || continue
    unsaved=$((unsaved + 1))
    printf 'bramble: %s: volume %s (%s) on %s has no backup: give its data up with discardVolumes: [%s] in the row of %s\n' \
      "$(uname -n)" "$claim" "$path" "$node" "$claim" "$node" >&2
  done <<<"$rows"
  [[ $unsaved -eq 0 ]] ||
    fail "$unsaved volume(s) on $node would be lost; no changes made: start the host with its disk again, or list them in discardVolumes, see above"
}
