#!/usr/bin/env bash
# Gives a new cluster the folders that an earlier one has left on the hosts.
# Usage: found-volumes.sh list --namespaces 'A B'     on each host: RANK CHANGED NODE FOLDER
#        found-volumes.sh bind --claims 'NAMESPACE/CLAIM=SIZE=CLASS ...'
#                     on a server, with all lists on standard input: a volume for each claim without one
#        found-volumes.sh used                        on a server: used NODE FOLDER
#        found-volumes.sh retire                      on each host, with its list and what is used
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/volumes.sh
source "$(dirname "$0")/volumes.sh"

kubectl() { /usr/local/bin/k3s kubectl "$@"; }

# local-path names a folder VOLUME_NAMESPACE_CLAIM.
list() {
  local namespace folder rank
  for namespace in ${option[namespaces]}; do
    for folder in "$storage_dir"/pvc-*_"$namespace"_*; do
      [[ -d $folder && $folder != *.@(incoming|unused-*) && -n $(ls -A "$folder") ]] || continue
      rank=1
      if [[ $namespace == postgres ]]; then
        [[ -e $folder/pgdata/global/pg_control ]] || continue
        # A replica may lack the last transactions.
        [[ ! -e $folder/pgdata/standby.signal ]] || rank=0
      fi
      say "$rank $(find "$folder" -ignore_readdir_race -printf '%Cs\n' | awk '$1 > newest {newest = $1} END {print newest}') $(uname -n) $folder"
    done
  done
}

# Usage: make_claim NAMESPACE CLAIM VOLUME SIZE LABELS ANNOTATIONS
make_claim() {
  kubectl apply --server-side --filename - >/dev/null <<END
apiVersion: v1
kind: Namespace
metadata: { name: $1 }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: $2, namespace: $1, labels: { $5 }, annotations: { $6 } }
spec: { accessModes: [ReadWriteOnce], storageClassName: local-path, volumeName: $3, resources: { requests: { storage: $4 } } }
END
}

# Makes the claims that must be there before their pods. Usage: claim_early NAMESPACE CLAIM VOLUME SIZE
claim_early() {
  case $1/$2 in
    # CloudNativePG starts a new Cluster from a claim with these marks.
    postgres/*)
      make_claim "$@" "cnpg.io/cluster: postgres, cnpg.io/instanceName: $2, cnpg.io/instanceRole: primary, cnpg.io/pvcRole: PG_DATA" \
        "cnpg.io/nodeSerial: '${2##*-}', cnpg.io/pvcStatus: ready"
      ;;
    # Helm would make claim and pod at once. If the claim gets bound while the scheduler places the pod,
    # the pod can land on another host, and never starts. With these marks, Helm takes the claim over.
    valkey/valkey)
      make_claim "$@" "app.kubernetes.io/managed-by: Helm" \
        "meta.helm.sh/release-name: valkey, meta.helm.sh/release-namespace: valkey"
      ;;
  esac
}

bind_folders() {
  local rows taken node folder volume namespace claim name size class policy volumes=() found=()
  rows=$(awk 'NF == 4' | sort -k1,1nr -k2,2nr)
  [[ -n $rows ]] || return 0
  taken=$(kubectl get persistentvolumes --output 'jsonpath={range .items[*]} {.spec.claimRef.namespace}/{.spec.claimRef.name} {end}' |
    sed -E 's| postgres/postgres-[0-9]+ | postgres/postgres |g')
  while read -r _ _ node folder; do
    IFS=_ read -r volume namespace claim <<<"$(basename "$folder")"
    name=$namespace/$claim
    # One instance is enough: the others copy it.
    [[ $namespace != postgres ]] || name=postgres/postgres
    [[ $taken != *" $name "* ]] || continue
    taken+=" $name "
    IFS='=' read -r _ size class <<<"$(tr ' ' '\n' <<<"${option[claims]}" | awk -F = -v name="$name" '$1 == name')"
    policy=Delete
    [[ $class != *-retain ]] || policy=Retain
    [[ -z $size ]] || claim_early "$namespace" "$claim" "$volume" "$size"
    # A folder has no size. That of an app which comes back later must fit whatever it asks for.
    volumes+=("$(cat <<END
apiVersion: v1
kind: PersistentVolume
metadata:
  name: $volume
  annotations: { pv.kubernetes.io/provisioned-by: rancher.io/local-path, local.path.provisioner/selected-node: "$node" }
spec:
  accessModes: [ReadWriteOnce]
  capacity: { storage: ${size:-1Pi} }
  claimRef: { apiVersion: v1, kind: PersistentVolumeClaim, namespace: "$namespace", name: "$claim" }
  storageClassName: ${class:-local-path}
  persistentVolumeReclaimPolicy: $policy
  local: { path: $folder }
  $(node_affinity "$node")
END
    )")
    found+=("$namespace/$claim on $node")
  done <<<"$rows"
  [[ ${#volumes[@]} -gt 0 ]] || return 0
  printf -- '---\n%s\n' "${volumes[@]}" | kubectl create --filename - >/dev/null
  printf 'found the data of %s\n' "${found[@]}"
}

used() { local_volumes | awk '{print "used", $1, $3}'; }

# A folder that the cluster does not use is outdated from now on, and must not be found again.
retire() {
  local folders folder
  folders=$(awk -v node="$(uname -n)" '$1 == "used" && $2 == node {used[$3]} NF == 4 {found[$4]}
    END {for (folder in found) if (!(folder in used)) print folder}')
  for folder in $folders; do put_aside "$folder"; done
}

main() {
  local -A option=()
  read_options option "${@:2}"
  case $1 in
    list | used | retire) "$1" ;;
    bind)
      bind_folders
      used
      ;;
    *) fail "unknown verb '$1': use list, bind, used or retire" ;;
  esac
}

main "$@"
