# shellcheck shell=bash
# Sourced by k3s.sh, whose files it reads: the way out of a cluster's first start that has failed. Needs etcd.sh.
#
# k3s creates etcd's data first, and saves its bootstrap data there a moment later. If it ends in between, by a
# wrong flag or a power cut, it refuses that data at every later start, and no longer tells the first cause.
# shellcheck disable=SC2154

# True on the server that begins a cluster, until Kubernetes has stored its first object. The data itself has
# to prove that: k3s's errors are the same for a damaged cluster, and a run may die before it notes a good start.
# etcd's log and its database both hold the keys in plain text. What cannot be read counts as data.
is_first_start() {
  local etcd=$data_dir/server/db/etcd code=0
  [[ -e $permit_file ]] && grep -qsx 'cluster-init: true' "$joined_file" || return 1
  [[ -e $etcd ]] || return 0
  grep --dereference-recursive --quiet --null-data --fixed-strings /registry/ "$etcd" || code=$?
  [[ $code -eq 1 ]]
}

# Lets k3s begin anew. For when k3s is off. Only the newest data is kept, since k3s may fail every few seconds.
drop_first_start() {
  local etcd=$data_dir/server/db/etcd
  has_etcd_data && is_first_start || return 0
  change "put aside the etcd data of a first start that did not finish, which holds no Kubernetes object" || return 0
  rm -rf "$etcd-unfinished"
  commit "$etcd" "$etcd-unfinished"
}

# Before other settings are installed. Ranges of addresses and tokens bind only a cluster that has begun.
abandon_first_start() {
  is_first_start || return 0
  [[ ! -e /etc/systemd/system/k3s.service ]] || systemctl stop k3s.service
  drop_first_start
}
