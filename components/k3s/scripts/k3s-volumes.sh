#!/usr/bin/env bash
# Volumes of a namespace that goes or comes back, see kept-volumes.sh. Runs on a server.
# Usage: k3s-volumes.sh rebind|keep|discard|release --namespace NAMESPACE
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/kubectl.sh"
source "$(dirname "$0")/kept-volumes.sh"

main() {
  local verb=$1
  local -A option=()
  read_options option "${@:2}"
  case $verb in
    rebind | keep | discard | release) "${verb}_volumes" "${option[namespace]}" ;;
    *) fail "unknown verb '$verb': use rebind, keep, discard or release" ;;
  esac
}

main "$@"
