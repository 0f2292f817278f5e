#!/usr/bin/env bash
# Compares a cluster with what the program wants, and changes nothing: objects are applied as a dry run
# on the server. Standard input says what to compare, one in each line:
#   objects DOCUMENT         objects, one in each line, none of them a Secret (gzip, base64)
#   secrets DOCUMENT         a List of Secrets by name; only their keys are printed
#   release NAMESPACE NAME   a Helm release: its state, and its objects compared with its manifest
# Prints a JSON array with one object for each; cluster.ts describes them. Fails when the API does not answer.
# Usage: drift-cluster.sh KUBECTL_WORD...
set -euo pipefail
# As lib.sh does, which a laptop cannot source. Each comparison is a subshell.
set -o errtrace
# shellcheck disable=SC2154
trap 'code=$?; [[ $- != *e* || $BASH_SUBSHELL -gt 1 ]] || echo "unexpected exit with code $code at drift-cluster.sh line $LINENO" >&2' ERR
export LC_ALL=C
umask 077
readonly manager=bramble-drift
readonly most_at_once=4
readonly most_calls=60
# Seconds for one dry run, and for all: a webhook that does not answer delays each object.
readonly most_seconds=40
readonly all_seconds=80
command=("$@")
# A folder of the caller's, in memory on a host: what Helm keeps of a release is secret.
work=$(mktemp -d "$PWD/drift.XXXXXX")
cd "$work"

# The cache is in a folder that is deleted after this run.
# On a laptop the command is kubectl itself: `command` keeps this function from calling itself.
kubectl() { command "${command[@]}" --request-timeout=30s --cache-dir="$work/cache" "$@"; }

# As kubectl, where an object that names no namespace is taken to be of this one: with --namespace
# kubectl refuses objects of any other.
# Usage: kubectl_in NAMESPACE ARGUMENT...
kubectl_in() {
  local config=kubeconfig-$1 limited=()
  if [[ ! -e $config ]]; then
    kubectl config view --raw --minify --flatten >"$config.part"
    kubectl --kubeconfig "$config.part" config set-context --current --namespace "$1" >/dev/null
    mv -f "$config.part" "$config"
  fi
  # Webhooks delay dry runs alone. macOS has no `timeout`.
  if [[ $2 != get ]] && type timeout >/dev/null 2>&1; then
    limited=(timeout --kill-after=5 "$most_seconds")
  fi
  ${limited[@]+"${limited[@]}"} "${command[@]}" --request-timeout=15s --cache-dir="$work/cache" \
    --kubeconfig "$config" "${@:2}"
}

# Lines of text as a JSON array.
texts() { sed 's/\\/\\\\/g; s/"/\\"/g; s/[[:cntrl:]]/ /g; s/.*/"&"/' "$1" | paste -s -d , -; }

opened() { base64 --decode <<<"$1" | gunzip; }

# Applies files as a dry run, all at once; what the server refuses is found by halving.
# Usage: dry_run NAMESPACE PART FILE...
dry_run() {
  local namespace=$1 part=$2 half reason file
  shift 2
  calls=$((calls + 1))
  if kubectl_in "$namespace" apply "${@/#/--filename=}" --server-side --dry-run=server \
    --force-conflicts --field-manager="$manager" --output json >"$part/part" 2>"$part/refused"; then
    { [[ ! -s $part/wanted ]] || echo ,; cat "$part/part"; } >>"$part/wanted"
  elif [[ $# -eq 1 || $calls -gt $most_calls || $SECONDS -gt $all_seconds ]]; then
    reason=$(sed -n '/^Warning: /!{p;q;}' "$part/refused")
    for file in "$@"; do
      printf '%s %s\n' "$(basename "$file")" "${reason:-the API server did not answer in time}" >>"$part/errors"
    done
  else
    half=$(($# / 2))
    dry_run "$namespace" "$part" "${@:1:half}"
    dry_run "$namespace" "$part" "${@:half+1}"
  fi
}

# The objects in the files of a folder as they are, and as they would be once applied.
# Usage: compare FOLDER NAMESPACE
compare() {
  local folder=$1 namespace=$2 part calls=0
  part=$(mktemp -d ./part.XXXXXX)
  touch "$part/wanted" "$part/errors"
  kubectl_in "$namespace" config view >/dev/null
  # A kind that the API does not know is an error beside what was found. Without an answer all would seem missing.
  kubectl_in "$namespace" get --filename "$folder" --ignore-not-found --output json \
    >"$part/live" 2>"$part/unread" &
  dry_run "$namespace" "$part" "$folder"/*
  if ! wait $! && grep -E '^(Error from server|Unable to connect|The connection to)' "$part/unread" >&2; then exit 1; fi
  printf ',"live":['
  cat "$part/live"
  printf '],"wanted":['
  cat "$part/wanted"
  printf '],"errors":[%s]' "$(texts "$part/errors")"
}

# Prints name and keys of each Secret as JSON, and no value.
# shellcheck disable=SC2016
readonly secret_template='{{define "keys"}}{"name":"{{.metadata.namespace}}/{{.metadata.name}}","keys":[{{range $key, $value := .data}}"{{$key}}",{{end}}""]},{{end}}{{if .items}}{{range .items}}{{template "keys" .}}{{end}}{{else if .metadata.name}}{{template "keys" .}}{{end}}'
readonly revision_template='{{range .items}}{{.metadata.labels.version}} {{.metadata.labels.status}} {{.metadata.name}}{{"\n"}}{{end}}'

# Splits a manifest's documents into files and leaves Secrets out: what they hold stays here.
# Usage: split_manifest FILE FOLDER
split_manifest() {
  awk -v folder="$2" '
    function flush() {
      if (text ~ /kind/ && !secret) { file = sprintf("%s/%04d.yaml", folder, ++count); printf "%s", text >file; close(file) }
      text = ""
      secret = 0
    }
    /^---([[:space:]]|$)/ { flush(); next }
    /^"?kind"?:[[:space:]]*["\047]?(Secret|SecretList|List)["\047]?[[:space:]]*$/ || /^[[:space:]]*\{/ { secret = 1 }
    { text = text $0 "\n" }
    END { flush() }' "$1"
}

# Helm keeps a release as JSON, compressed and in base64, in a Secret that holds base64 again. kubectl
# takes the JSON apart: a host has no other tool for that.
release() {
  local namespace=$1 name=$2 revision status secret part
  part=$(mktemp -d ./part.XXXXXX)
  kubectl get secrets --namespace "$namespace" --selector "owner=helm,name=$name" \
    --output "go-template=$revision_template" | sort -n | tail -n 1 >"$part/newest"
  [[ ! -s $part/newest ]] || read -r revision status secret <"$part/newest"
  printf '{"part":"release","name":"%s/%s"' "$namespace" "$name"
  if [[ -z ${secret:-} ]]; then
    printf ',"status":"missing"}'
    return
  fi
  {
    printf '{"apiVersion":"v1","kind":"Opened","metadata":{"name":"opened"},"release":'
    kubectl get secret --namespace "$namespace" "$secret" --output 'go-template={{.data.release}}' |
      base64 --decode | base64 --decode | gunzip
    printf '}'
  } >"$part/opened"
  kubectl label --local --filename "$part/opened" opened=yes \
    --output 'go-template={{.release.chart.metadata.version}}{{"\n"}}{{.release.manifest}}' >"$part/text"
  printf ',"status":"%s","revision":%s,"version":"%s"' "$status" "$revision" "$(head -n 1 "$part/text")"
  mkdir "$part/manifest"
  tail -n +2 "$part/text" >"$part/whole"
  split_manifest "$part/whole" "$part/manifest"
  if [[ $status == deployed && -n $(ls -A "$part/manifest") ]]; then
    compare "$part/manifest" "$namespace"
  fi
  printf '}'
}

# Runs one comparison beside others; main prints what each has printed in one piece.
beside() {
  local output
  output=$(mktemp ./output.XXXXXX)
  {
    "$@" >"$output" 2>"$output.errors"
    : >"$output.done"
  } &
  outputs+=("$output")
  running=$((running + 1))
  if [[ $running -ge $most_at_once ]]; then
    # macOS's old bash waits for all of them.
    wait -n 2>/dev/null || wait
    running=$((running - 1))
  fi
}

objects() {
  local line count=0
  mkdir objects
  opened "$1" >objects.lines
  while IFS= read -r line; do
    count=$((count + 1))
    printf '%s' "$line" >"objects/$(printf '%04d' "$count").json"
  done <objects.lines
  printf '{"part":"objects"'
  compare objects default
  printf '}'
}

secrets() {
  opened "$1" >secrets.json
  printf '{"part":"secrets","secrets":['
  kubectl get --filename secrets.json --ignore-not-found --output "go-template=$secret_template"
  printf 'null]}'
}

main() {
  local words outputs=() running=0 output comma=""
  cat >input
  kubectl get --raw /readyz >/dev/null || exit
  while read -r -a words; do
    case ${words[0]} in
      objects) beside objects "${words[1]}" ;;
      secrets) beside secrets "${words[1]}" ;;
      release) beside release "${words[1]}" "${words[2]}" ;;
    esac
  done <input
  wait
  printf '['
  for output in ${outputs[@]+"${outputs[@]}"}; do
    printf '%s' "$comma"
    comma=,
    if [[ -e $output.done ]]; then
      cat "$output"
    else
      printf '{"part":"failed","errors":[%s]}' "$(texts "$output.errors")"
    fi
  done
  printf ']\n'
}

main
