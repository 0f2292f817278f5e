# shellcheck shell=bash
# Sourced: how what k3s leaves running is ended. Needs lib.sh.

# Process ids of containerd's shims of k3s; pods outlive k3s under them. They carry k3s's own paths.
shim_pids() {
  pgrep --full '^[^ ]*containerd-shim[^ ]* .*-address /run/k3s/containerd' || [[ $? -eq 1 ]]
}

# Process ids in kubelet's control groups, shims or not; Podman's and Docker's are in others. There may be
# none, and any process may end between a look and its signal: no failure here or below means more.
pod_pids() {
  grep -lE '^[0-9]+:[^:]*:/kubepods(\.slice)?(/|$)' /proc/[0-9]*/cgroup 2>/dev/null |
    cut -d / -f 3 || true
}

kill_containers() {
  local pid
  for pid in $(shim_pids); do
    pkill -KILL -P "$pid" 2>/dev/null || true
    kill -KILL "$pid" 2>/dev/null || true
  done
  # What lost its shim earlier.
  for pid in $(pod_pids); do kill -KILL "$pid" 2>/dev/null || true; done
}

# Database servers, queues, and the name server through which their clients find them. They are known by
# their programs, because the API is off when containers are ended. remote/scripts.ts fills them in.
readonly server_programs='@server_processes@|coredns'

# The first process of each container. Usage: container_pids all|clients|servers
container_pids() {
  local pid shim kind serving=" "
  # A server may run below an entry point or an operator's manager.
  for pid in $(pgrep --exact "$server_programs" 2>/dev/null || true); do
    while [[ ${pid:-0} -gt 1 && $serving != *" $pid "* ]]; do
      serving+="$pid "
      pid=$(ps -o ppid= -p "$pid" | tr -d ' ' || true)
    done
  done
  for shim in $(shim_pids); do
    for pid in $(pgrep -P "$shim" || true); do
      kind=clients
      [[ $serving != *" $pid "* ]] || kind=servers
      [[ $1 != all && $1 != "$kind" ]] || say "$pid"
    done
  done
}

# Asks containers to end, as kubelet would, and kills those that do not.
# Usage: end_some all|clients SECONDS [TEXT]     with it, only those that mount such a path are waited for
end_some() {
  local waited=0 pids pid left
  pids=$(container_pids "$1")
  for pid in $pids; do kill -TERM "$pid" 2>/dev/null || true; done
  while [[ $waited -lt $2 ]]; do
    left=0
    for pid in $pids; do
      if grep -qsF "${3:-/}" "/proc/$pid/mountinfo"; then left=$((left + 1)); fi
    done
    [[ $left -gt 0 ]] || break
    sleep 1
    waited=$((waited + 1))
  done
  for pid in $(container_pids "$1"); do kill -KILL "$pid" 2>/dev/null || true; done
}

# Ends every container, and the servers last: their clients may still have something to save. For when
# k3s is off. Usage: end_containers SECONDS [TEXT]     as for end_some; both rounds get that time
end_containers() {
  [[ -z $(container_pids servers) ]] || end_some clients "$1"
  end_some all "$@"
  kill_containers
}

# The mount points below some folders, which may be links; the deepest first.
mounts_below() {
  local folder target
  for folder in "$@"; do
    folder=$(realpath -m "$folder")
    findmnt --raw --noheadings --output TARGET | sort -r | while read -r target; do
      printf -v target %b "$target"
      [[ $target != "$folder"/* ]] || say "$target"
    done
  done
}

# Only what k3s has mounted: a disk at one of its folders is the owner's.
unmount_pods() {
  local target left folders=(/run/k3s /var/lib/kubelet/{pods,plugins} /var/lib/rancher/k3s/agent/containerd)
  mounts_below "${folders[@]}" | while read -r target; do
    # One mount can take another along; what is left is looked at below.
    umount --lazy --no-canonicalize "$target" 2>/dev/null || true
  done
  left=$(mounts_below "${folders[@]}")
  [[ -z $left ]] || fail "${left%%$'\n'*} cannot be unmounted, so nothing was deleted: unmount it or reboot, and run again"
}

# kube-vip that was killed leaves its address where it was.
release_virtual_ip() {
  local interface
  [[ -n $1 ]] || return 0
  while read -r interface; do
    ip address delete "$1/32" dev "$interface" 2>/dev/null || true
  done < <(ip -o -4 address show to "$1/32" | awk '{print $2}')
}
