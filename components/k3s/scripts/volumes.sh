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

# Whether a claim is the old or the unfinished copy of a volume that moves; see components/volumeMoves.
is_spare_copy() { [[ $1 == apps/*.unused || $1 == apps/*.incoming ]]; }

node_affinity() { say "nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: ['$1'] }] }] } }"; }

# Keeps an outdated folder for people, under a name that no cluster takes for a volume.
put_aside() { [[ ! -e $1 ]] || { mv --verbose -T "$1" "$1.unused-$(date -u +%Y%m%dT%H%M%SZ)" && sync "${1%/*}"; }; }
