#!/usr/bin/env bash
# Runs calls of kubectl side by side, for read.ts. Standard input has one in each line, with tabs between
# its words: SECONDS INPUT ARGUMENT...
# Prints a JSON array with the code, stdout and stderr of each. INPUT, stdout and stderr are packed with
# gzip and base64. Fails when the API does not answer.
# Usage: drift-cluster.sh KUBECTL_WORD...
set -euo pipefail
# The same trap as in lib.sh. This script also runs on laptops, which cannot source that file.
set -o errtrace
# shellcheck disable=SC2154
trap 'code=$?; echo "unexpected exit with code $code at drift-cluster.sh line $LINENO" >&2' ERR
export LC_ALL=C
umask 077
readonly most_at_once=4
# Work in the caller's folder, which is in memory on a host: Helm's records of a release are secret.
work=$(mktemp -d "$PWD/drift.XXXXXX")
# On a host all scripts are in one folder.
library=$(dirname "$0")/kubectl.sh
[[ -e $library ]] || library=$(dirname "$0")/../../components/k3s/scripts/kubectl.sh
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$library"
kubectl_command=("$@" --request-timeout=30s --cache-dir="$work/cache")
report_outages

packed() { gzip <"$1" | base64 | tr -d '\n'; }

# Usage: call FILE SECONDS INPUT ARGUMENT...
call() {
  local file=$1 code=0
  base64 --decode <<<"$3" | gunzip >"$file.in"
  api_try_seconds=$2 kubectl "${@:4}" <"$file.in" >"$file.out" 2>"$file.said" || code=$?
  # The reader takes each line for an error.
  sed '/^waiting: /d' "$file.said" >"$file.err"
  printf '{"code":%d,"stdout":"%s","stderr":"%s"}' "$code" "$(packed "$file.out")" "$(packed "$file.err")" >"$file.json"
}

main() {
  local words count=0 index
  cat >"$work/calls"
  kubectl get --raw /readyz >/dev/null || exit
  while IFS=$'\t' read -r -a words; do
    count=$((count + 1))
    call "$work/$count" "${words[@]}" &
    # The old bash of macOS has no `wait -n`, so it waits for all calls.
    [[ $count -lt $most_at_once ]] || wait -n 2>/dev/null || wait
  done <"$work/calls"
  wait
  printf '['
  for ((index = 1; index <= count; index++)); do
    [[ $index -eq 1 ]] || printf ,
    cat "$work/$index.json"
  done
  printf ']\n'
}

main
