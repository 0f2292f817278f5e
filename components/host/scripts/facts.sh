#!/usr/bin/env bash
# Prints what a host is, as one JSON object. Changes nothing.
# Usage: facts.sh
source "$(dirname "$0")/lib.sh"

cgroup_version() {
  if [[ -f /sys/fs/cgroup/cgroup.controllers ]]; then say v2; else say v1; fi
}

model() {
  local file
  for file in /sys/firmware/devicetree/base/model /run/bramble-lab/device-tree/model \
    /sys/class/dmi/id/product_name; do
    if [[ -r $file ]]; then
      tr -d '\0' <"$file"
      return
    fi
  done
  printf 'unknown'
}

main() {
  local os interface disk free
  os=$(. /etc/os-release && printf '%s' "${PRETTY_NAME:-unknown}")
  interface=$(ip -4 route show default | awk '!seen {for (i = 1; i < NF; i++) if ($i == "dev") {print $(i + 1); seen = 1}}')
  disk=$(disk_kind /var/lib)
  free=$(free_megabytes /var/lib)
  object hostname "$(json_text "$(uname -n)")" model "$(json_text "$(model)")" os "$(json_text "$os")" \
    kernel "$(json_text "$(uname -r)")" arch "$(json_text "$(machine_arch)")" bits "$(getconf LONG_BIT)" cpus "$(nproc)" \
    memoryMb "$(awk '/^MemTotal:/ {print int($2 / 1024)}' /proc/meminfo)" cgroup "\"$(cgroup_version)\"" \
    disk "\"$disk\"" diskFreeMb "$free" interface "$(json_text "$interface")"
}

main "$@"
