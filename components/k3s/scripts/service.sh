# shellcheck shell=bash
# Sourced: the systemd unit of k3s, and how one tells that it serves. Needs etcd.sh and kubectl.sh.

readonly start_patience=600
# About two minutes of a service that ends as soon as it starts, such as with a wrong token.
readonly most_restarts=15
# One that has served has its token and its peers, so fewer ends tell that it will not stay.
readonly most_crashes=3

unit_of() { if [[ $1 == server ]]; then say k3s.service; else say k3s-agent.service; fi; }

# As k3s's own installer writes it.
unit_text() {
  local proxy=""
  [[ ! -e /etc/bramble/k3s/proxy.env ]] || proxy=$'\nEnvironmentFile=-/etc/rancher/k3s/proxy.env'
  cat <<UNIT
[Unit]
Description=Lightweight Kubernetes
Documentation=https://k3s.io
Wants=network-online.target
After=network-online.target

[Install]
WantedBy=multi-user.target

[Service]
Type=notify
KillMode=process
Delegate=yes
User=root
EnvironmentFile=-/etc/default/%N$proxy
LimitNOFILE=1048576
LimitNPROC=infinity
LimitCORE=infinity
TasksMax=infinity
TimeoutStartSec=0
Restart=always
RestartSec=5s
ExecStartPre=-/sbin/modprobe br_netfilter
ExecStartPre=-/sbin/modprobe overlay
ExecStart=/usr/local/bin/k3s $1
UNIT
}

# k3s does not sync its keys, the programs that it unpacks or a snapshot that it packs. A power cut can leave
# them empty, and k3s never starts with such a key or program; what is missing it makes anew.
# The file with which k3s asks itself for a new certificate of port 6443 is meant to be empty.
drop_empty_files() {
  local data=/var/lib/rancher/k3s path
  for path in "$data"/server/{tls,cred,token,db/etcd/name,db/snapshots} "$data"/agent/*.{crt,key}; do
    [[ ! -e $path ]] || find "$path" -type f -empty ! -name dynamic-cert-regenerate -print -delete
  done
  for path in "$data"/data/*; do
    [[ -L $path || ! -d $path/bin || -z $(find "$path/bin" -type f -empty -executable) ]] || rm -rv "$path"
  done
}

serves() {
  local unit=$1
  systemctl is-active --quiet "$unit" || return 1
  [[ $unit == k3s-agent.service ]] && return 0
  is_voter && api_patience=0 kubectl get --raw /readyz >/dev/null 2>&1
}

# How k3s, a part of Kubernetes, etcd and Go say why they end, and how systemd says that k3s was killed.
readonly words_of_ending='level=fatal|level=error msg="Shutdown request received|^(Error|panic|fatal error): |^F[0-9]{4} |"level":"(fatal|panic)"|Main process exited, code=(killed|dumped)'
# k3s logs what it waits for at the level `info`, even a token or a node password that is refused.
readonly words_of_waiting='level=error|msg="(Waiting to retrieve|Waiting for other members|Failed to test etcd connection)'
# Every healthy start has these. With `logger=k3s`, k3s passes on what Kubernetes itself logs.
readonly words_of_starting='msg="Sending HTTP|runtime core not ready|apiserver not ready|503 Service Unavailable|for learner management| logger=k3s'

# The log of a unit, less every token it may have been given, and less what k3s says when it is told to stop.
# Usage: log_of UNIT SINCE
log_of() {
  local script
  script=$(mktemp)
  find /etc/rancher/k3s /etc/bramble/k3s -name '*token*' -type f -exec cat {} + 2>/dev/null |
    awk 'length($0) > 7 {gsub(/[][\\.*^$\/]/, "\\\\&"); print "s/" $0 "/[secret]/g"}' >"$script"
  journalctl --unit "$1" --since "@$2" --no-pager --output cat 2>/dev/null |
    sed -e '/^Stopping /,/^Starting /d' -e 's/^time="[^"]*" //' -f "$script"
  rm -f "$script"
}

# One line that says why a unit does not serve. Where k3s has ended, the first reason comes before the last,
# which may be only a consequence. Usage: last_words UNIT SINCE      in seconds since 1970
last_words() {
  local log words
  # The wait goes on without a log.
  log=$(log_of "$1" "$2") || true
  words=$(grep -aE "$words_of_ending" <<<"$log" | sed -n '1p; $p' | uniq) ||
    words=$(grep -aE "$words_of_waiting" <<<"$log" | grep -avE "$words_of_starting" | tail -n 1) ||
    words="no error in 'sudo journalctl -u $1'"
  words=$(sed -E 's/^level=[a-z]+ msg="(.*)"$/\1/; s/\\+"/"/g' <<<"$words" | cut -c 1-400)
  say "${words//$'\n'/; then: }"
}

# When the running process of a unit was started, as `now` prints it.
started_at() {
  date -u -d "$(TZ=UTC systemctl show --property ExecMainStartTimestamp --value "$1")" +%Y-%m-%dT%H:%M:%S.%6NZ
}

restarts_of() { systemctl show --property NRestarts --value "$1"; }

# Usage: has_come_up UNIT RESTARTS_BEFORE SINCE
has_come_up() {
  serves "$1" && return
  [[ $1 != k3s.service ]] || claim_vote
  if systemctl is-failed --quiet "$1" || [[ $(($(restarts_of "$1") - $2)) -ge $most_restarts ]]; then
    fail "$1 does not serve after $most_restarts starts: $(last_words "$1" "$3"); fix the cause and run again"
  fi
  return 1
}

# A condition for `await` that ends the script if this server keeps ending. k3s serves for a moment before
# kubelet refuses a flag. Usage: unless_crashing RESTARTS_BEFORE SINCE COMMAND...
unless_crashing() {
  api_patience=0 "${@:3}" && return
  [[ $(($(restarts_of k3s.service) - $1)) -lt $most_crashes ]] ||
    fail "k3s.service keeps ending after it has started: $(last_words k3s.service "$2"); see 'sudo journalctl -u k3s', fix the cause and run again"
  return 1
}

# An earlier run may have given up on a service that kept ending: restarts are counted anew, and its errors
# are not told again.
await_service() {
  local since=$EPOCHREALTIME
  await "$start_patience" "$1 does not serve" "last_words $1 $since" has_come_up "$1" "$(restarts_of "$1")" "$since"
}
