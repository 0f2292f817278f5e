#!/usr/bin/env bash
# Runs the same apps under k3s and under Podman, one after the other. Prints a JSON object for each phase.
# Usage: benchmark.sh prepare      pulls the images and describes the host
#        benchmark.sh round        measures both sides once
# Beside this file: apps.json for the cluster, bramble-benchmark-*.container for Podman.
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"

readonly settle=10 seconds=20
readonly units=/etc/containers/systemd namespace=bramble-benchmark
apps=(bramble-benchmark-*.container)
services=("${apps[@]/%.container/.service}")

memory=/sys/fs/cgroup cpu=/sys/fs/cgroup
if [[ ! -f $memory/cgroup.controllers ]]; then
  memory+=/memory cpu+=/unified
fi

# Namespace and id of the pods on this host.
pods() {
  kubectl get pods --all-namespaces --field-selector "spec.nodeName=$(uname -n)" \
    -o jsonpath='{range .items[*]}{.metadata.namespace} {.metadata.uid}{"\n"}{end}'
}

# The cgroups of one side. For k3s: its service, its own pods and those of the benchmark.
cgroups() {
  local ids
  if [[ $1 == podman ]]; then
    printf 'system.slice/%s\n' "${services[@]}"
    return
  fi
  echo system.slice/k3s.service
  ids=$(pods | awk -v own="$namespace" '$1 == "kube-system" || $1 == own {gsub("-", "[-_]", $2); print $2}')
  # find fails if an unrelated cgroup disappears meanwhile, which is harmless.
  find "$memory" -type d -regextype egrep -regex ".*pod(${ids//$'\n'/|})(\.slice)?" -printf '%P\n' || true
}

# Adds up the memory or CPU counters in the cgroup files that match FILES. Usage: total FILES CGROUP...
total() {
  find "${@:2}" -maxdepth 1 -regextype egrep -regex ".*/($1)" -exec cat {} + |
    awk '/^(anon|kernel|total_rss|usage_usec) / {sum += $2} NF == 1 {sum += $1} END {printf "%.0f", sum}'
}

# Bytes without the file cache, which the kernel gives back. cgroup v1 has kernel memory in a separate file.
memory_of() { total 'memory.stat|memory.kmem.usage_in_bytes' "${@/#/$memory/}"; }

# Microseconds.
cpu_of() { total cpu.stat "${@/#/$cpu/}"; }

# Bytes that the processes, and those that they waited for, sent to a disk.
written_of() {
  # A process may end meanwhile.
  find "${@/#/$memory/}" -name cgroup.procs -exec cat {} + |
    while read -r pid; do cat "/proc/$pid/io" 2>/dev/null || true; done |
    awk '/^write_bytes/ {sum += $2} END {printf "%.0f", sum}'
}

# Sets `measured` for `object`. Usage: measure SIDE PHASE
measure() {
  local groups samples=() began cpu_before written_before
  cgroups "$1" | mapfile -t groups
  cpu_before=$(cpu_of "${groups[@]}")
  written_before=$(written_of "${groups[@]}")
  began=${EPOCHREALTIME/./}
  while ((${EPOCHREALTIME/./} < began + seconds * 1000000)); do
    samples+=("$(memory_of "${groups[@]}")")
    sleep 1
  done
  measured=(side "\"$1\"" phase "\"$2\"" seconds "$(since "$began")"
    memory "$(printf '%s\n' "${samples[@]}" | array)"
    cpu $(($(cpu_of "${groups[@]}") - cpu_before))
    written $(($(written_of "${groups[@]}") - written_before)))
}

since() { awk -v us=$((${EPOCHREALTIME/./} - $1)) 'BEGIN {printf "%.2f", us / 1000000}'; }

# Starts the apps of one side and waits until each answers. Sets `url` to the address of one.
start() {
  local began=${EPOCHREALTIME/./} urls
  if [[ $1 == k3s ]]; then
    kubectl apply -f apps.json >/dev/null
    kubectl get services -n "$namespace" \
      -o jsonpath='{range .items[*]}{.spec.clusterIP}:{.spec.ports[0].port}{"\n"}{end}' | mapfile -t urls
  else
    systemctl start "${services[@]}"
    mapfile -t urls < <(sed -n "s/^PublishPort=\(.*\):.*/$(hostname -I | cut -d ' ' -f 1):\1/p" "${apps[@]}")
  fi
  for url in "${urls[@]}"; do
    until curl --silent --noproxy '*' --fail --max-time 1 --output /dev/null "http://$url/"; do sleep 0.1; done
  done
  started=$(since "$began")
}

stop_podman() {
  # Without Quadlet there are no such units.
  systemctl stop "${services[@]}" 2>/dev/null || true
  # Older versions of Podman leave the .cid files behind, and then refuse to start.
  (cd /run && rm -f "${apps[@]/%.container/.cid}")
}

stop_k3s() { kubectl delete namespace "$namespace" --ignore-not-found >/dev/null; }

# Stop Podman first, so that its apps are removed even if the Kubernetes API does not answer.
clean() {
  stop_podman
  (cd "$units" && rm -f "${apps[@]}")
  systemctl daemon-reload
  stop_k3s
}

for program in k3s podman ab; do
  command -v "$program" >/dev/null ||
    fail "$program is missing: name a server of the cluster, and run there: sudo apt-get install podman apache2-utils"
done
trap clean EXIT
install -D -m 644 -t "$units" "${apps[@]}"
systemctl daemon-reload
systemctl cat "${services[0]}" >/dev/null 2>&1 || fail "Podman has no Quadlet: it needs Podman 4.4 or newer"

case ${1:-} in
  prepare)
    for side in k3s podman; do start "$side"; done
    model=$(tr -d '\0' 2>/dev/null </proc/device-tree/model || sed -n '/^model name/{s/[^:]*: //p;q}' /proc/cpuinfo)
    object machine "$(json_text "$model")" cores "$(nproc)" apps "${#apps[@]}" \
      memory "$(awk '/^MemTotal/ {printf "%.0f", $2 * 1024}' /proc/meminfo)" \
      system "$(json_text "$(. /etc/os-release && echo "$PRETTY_NAME"), Linux $(uname -r)")" \
      virtual "$(json_text "$(systemd-detect-virt)")" \
      others "$(pods | grep -Evc "^(kube-system|$namespace) ")" \
      k3s "$(json_text "$(k3s --version | head -n 1)")" podman "$(json_text "$(podman --version)")"
    ;;
  round)
    for side in k3s podman; do
      if [[ $side == k3s ]]; then
        sleep "$settle"
        measure k3s empty
        object "${measured[@]}"
      fi
      start "$side"
      sleep "$settle"
      measure "$side" idle
      object "${measured[@]}" start "$started"
      # The load runs two seconds longer than the measurement, so that it covers all of it.
      ab -q -k -c 16 -t $((seconds + 2)) -n 2000000 "http://$url/" >load.txt &
      load=$!
      sleep 1
      measure "$side" load
      wait "$load"
      object "${measured[@]}" requests "$(awk '/^Requests per second/ {print $4}' load.txt)"
      "stop_$side"
    done
    ;;
  *) fail "unknown verb '${1:-}'" ;;
esac
