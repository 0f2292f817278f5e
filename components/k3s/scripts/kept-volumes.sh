# shellcheck shell=bash
# What becomes of a namespace's volumes when the namespace goes. Sourced on Bramble's own servers; on a
# cluster without them the same text runs beside the operator's kubectl, in macOS's old bash too.

# NAMESPACE/CLAIM VOLUME POLICY PHASE class=CLASS KEPT of every volume, the oldest first.
all_volumes() {
  kubectl get persistentvolumes --sort-by=.metadata.creationTimestamp --output \
    'jsonpath={range .items[*]}{.spec.claimRef.namespace}/{.spec.claimRef.name} {.metadata.name} {.spec.persistentVolumeReclaimPolicy} {.status.phase} class={.spec.storageClassName} {.metadata.labels.bramble\.dev/kept}{"\n"}{end}'
}

# Usage: patch_volumes PATCH    (names on standard input)
patch_volumes() {
  local volume
  while read -r volume; do
    kubectl patch persistentvolume "$volume" --type merge --patch "$1"
  done
}

# Run before a namespace is deleted: its volumes outlive their claims, whatever their class says.
keep_volumes() {
  all_volumes | awk -v start="$1/" 'index($1, start) == 1 && $3 == "Delete" {print $2}' |
    patch_volumes '{"metadata":{"labels":{"bramble.dev/kept":"true"}},"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  # These volumes stay anyway. Their label has another value, so that discard_volumes spares them.
  all_volumes | awk -v start="$1/" 'index($1, start) == 1 && $5 == "class=local-path-retain" && $6 == "" {print $2}' |
    patch_volumes '{"metadata":{"labels":{"bramble.dev/kept":"by-class"}}}'
}

# Run before a namespace is deleted whose data may be lost: what was kept once goes as well.
discard_volumes() {
  all_volumes | awk -v start="$1/" 'index($1, start) == 1 && $6 == "true" {print $2}' |
    patch_volumes '{"metadata":{"labels":{"bramble.dev/kept":null}},"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'
}

# Run before a namespace's claims are made: a claim of the same name binds to the newest volume that was
# kept for it.
rebind_volumes() {
  # A folder's volume keeps its first capacity when the claim grows, and Kubernetes would pass it over as
  # too small. Nothing enforces the capacity of a folder.
  all_volumes |
    awk -v start="$1/" 'index($1, start) == 1 && $4 == "Released" && $5 ~ /^class=local-path(-retain)?$/ && $6 != "" {print $2}' |
    patch_volumes '{"spec":{"capacity":{"storage":"1Pi"}}}'
  all_volumes |
    awk -v start="$1/" 'index($1, start) == 1 && $4 == "Released" && $6 != "" {newest[$1] = $2}
      END {for (claim in newest) print newest[claim]}' |
    patch_volumes '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'
}

# Run before the claim of the backups' NFS export is replaced: also a finished pod keeps its claims.
release_volumes() {
  kubectl delete jobs --namespace "$1" --selector app.kubernetes.io/part-of=app-backups
}
