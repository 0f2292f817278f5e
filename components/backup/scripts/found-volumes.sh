#!/usr/bin/env bash
# Gives a new cluster the folders that an earlier one has left on the hosts.
# Usage: found-volumes.sh list --namespaces 'A B'     on each host: its epoch, and RANK CHANGED NODE FOLDER
#        found-volumes.sh bind --hosts A,B --claims 'NAMESPACE/CLAIM=SIZE=CLASS ...'
#                     on a server, with all lists on standard input: a volume for each claim without one
#        found-volumes.sh used --hosts A,B            on a server, with all lists: the epoch of these hosts, and used NODE FOLDER
#        found-volumes.sh retire --saved 'NAMESPACE/CLAIM=FOLDER ...'
#                     on each host, with its list and what `bind` has printed
#        found-volumes.sh stamp                       on each host, with what `used` has printed
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"
# shellcheck source=components/k3s/scripts/volumes.sh
source "$(dirname "$0")/volumes.sh"

# The epoch rises whenever a cluster is built or its hosts change. A host that was dead by then has a
# lower one than those on which its apps went on, whatever its clock says.
readonly epoch_file=$state_dir/epoch
# What `bind` has found, in case that it runs again after an interruption.
readonly found_file=$state_dir/moving/found

# The highest of the input and of this host, as NUMBER HOSTS. Earlier releases recorded no hosts.
epoch() {
  { say "$input" && { [[ ! -e $epoch_file ]] || cat "$epoch_file"; }; } |
    awk '$1 == "epoch" && $2 > most {most = $2; hosts = $3} END {print most + 0, (hosts == "" ? "-" : hosts)}'
}

stamp() { say "epoch $(epoch)" | install_text "$epoch_file" 0644; }

# local-path names a folder VOLUME_NAMESPACE_CLAIM.
list() {
  local namespace folder rank epoch
  epoch=$(epoch)
  say "epoch $epoch"
  for namespace in ${option[namespaces]}; do
    for folder in "$storage_dir"/pvc-*_"$namespace"_*; do
      [[ -d $folder && $folder != *.@(incoming|unused-*) && -n $(ls -A "$folder") ]] || continue
      rank=1
      if [[ $namespace == postgres ]]; then
        [[ -e $folder/pgdata/global/pg_control ]] || continue
        # A replica may lack the last transactions.
        [[ ! -e $folder/pgdata/standby.signal ]] || rank=0
      fi
      say "$((2 * ${epoch% *} + rank)) $(find "$folder" -ignore_readdir_race -printf '%Cs\n' | awk '$1 > newest {newest = $1} END {print newest}') $(uname -n) $folder"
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
  rows=$(awk 'NF == 4' <<<"$input" | sort -k1,1nr -k2,2nr)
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
    { [[ ! -e $found_file ]] || cat "$found_file"; say "bound $node $folder"; } | install_text "$found_file" 0600 >/dev/null
  done <<<"$rows"
  [[ ${#volumes[@]} -gt 0 ]] || return 0
  printf -- '---\n%s\n' "${volumes[@]}" | kubectl create --filename - >/dev/null
  printf 'found the data of %s\n' "${found[@]}"
}

# Usage: used [new-cluster]
used() {
  local last number
  last=$(epoch)
  number=${last% *}
  [[ $# -eq 0 && ${last#* } == "${option[hosts]:-}" ]] || number=$((number + 1))
  say "epoch $number ${option[hosts]:--}"
  local_volumes | awk '{print "used", $1, $3}'
}

# Holds back the app of a folder until the restorer has compared it with the backups; see container/volume.sh.
# Usage: hold FOLDER
hold() {
  local namespace claim saved stage
  IFS=_ read -r _ namespace claim <<<"${1##*/}"
  for saved in ${option[saved]:-}; do
    stage=$1/${saved#*=}/.restoring
    [[ ${saved%%=*} == "$namespace/$claim" && -d ${stage%/*} && ! -L ${stage%/*} && ! -L $stage ]] || continue
    # For the user of the job.
    install -d -m 0777 "$stage"
    install -T -m 0644 /dev/null "$stage/found"
    sync -f "$stage"
  done
}

# A folder that the cluster does not use is outdated from now on, and must not be found again.
retire() {
  local folders folder
  folders=$(awk -v node="$(uname -n)" '$1 == "used" && $2 == node {used[$3]} NF == 4 {found[$4]}
    END {for (folder in found) if (!(folder in used)) print folder}' <<<"$input")
  for folder in $folders; do put_aside "$folder"; done
  folders=$(awk -v node="$(uname -n)" '$1 == "bound" && $2 == node {print $3}' <<<"$input")
  for folder in $folders; do hold "$folder"; done
  rm -f "$found_file"
  # Last, or a folder that is outdated would count as the newest.
  stamp
}

main() {
  local -A option=()
  local input=""
  read_options option "${@:2}"
  [[ $1 == list ]] || input=$(cat)
  case $1 in
    list | used | retire | stamp) "$1" ;;
    bind)
      bind_folders
      [[ ! -e $found_file ]] || cat "$found_file"
      used new-cluster
      ;;
    *) fail "unknown verb '$1': use list, bind, used, retire or stamp" ;;
  esac
}

main "$@"
