#!/usr/bin/env bash
# Stands in for `docker buildx build`, with buildah: for one platform, without cache and attestations.
set -euo pipefail

options=()
tag=localhost/untagged
metadata=""
shift 2
while [[ $# -gt 0 ]]; do
  case $1 in
    --cache-* | --sbom | --provenance) shift ;;
    --metadata-file) metadata=$2 && shift ;;
    --tag) tag=$2 && shift ;;
    --push) ;;
    *) options+=("$1") ;;
  esac
  shift
done
buildah build --layers --tag "$tag" "${options[@]}"
if [[ -n $metadata ]]; then
  buildah push --digestfile "$metadata.digest" "$tag"
  printf '{"containerimage.digest":"%s"}\n' "$(cat "$metadata.digest")" >"$metadata"
fi
