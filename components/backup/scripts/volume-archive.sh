#!/usr/bin/env bash
# Unpacks an archive of a volume, as format 1 kept them off the hosts, into the volume of its claim.
# A job then puts the files in place; see container/volume.sh. Runs on a server.
# Usage: volume-archive.sh --name ARCHIVE --claim NAMESPACE/CLAIM      (recovery key on standard input)
source "$(dirname "$0")/lib.sh"
# shellcheck source=components/k3s/scripts/kubectl.sh
source "$(dirname "$0")/kubectl.sh"
# shellcheck source=components/k3s/scripts/offhost.sh
source "$(dirname "$0")/offhost.sh"
# shellcheck source=components/k3s/scripts/volumes.sh
source "$(dirname "$0")/volumes.sh"
source "$(dirname "$0")/moves.sh"

unfinished_in() { [[ ! -d $1 ]] || find "$1" -maxdepth 1 -name ready -o -name moving; }
# For the user of the job.
offer() { chmod 0777 "$1" && commit "$1/fetched" "$1/ready"; }
take_back() { rm -rf "$1/fetched" && rmdir "$1"; }

main() {
  local -A option=()
  local key row node path free earlier
  read_options option "$@"
  key=$(cat)
  lock
  row=$(local_volumes | awk -v claim="${option[claim]}" '$2 == claim')
  read -r node _ path _ <<<"$row"
  [[ -n $node ]] || fail "${option[claim]} has no volume on a host: run pulumi up first"
  offhost_open
  offhost_find "${option[name]}" "$offhost_work/sealed"
  offhost_unfinished=stop_helpers
  start_helper target "nodeName: '$node'" >/dev/null
  earlier=$(on_host target unfinished_in "$path/.restoring")
  [[ -z $earlier ]] ||
    fail "an earlier restore of ${option[claim]} was interrupted, and ends when its app starts: run this again then; no changes made"
  free=$(on_host target kilobytes_free "$path")
  [[ $free -gt $(kilobytes_of "$offhost_work/sealed") ]] || fail "not enough space on $node for ${option[name]}; no changes made"
  if ! unseal "$offhost_work/sealed" <(say "$key") | on_host target unpack "$path/.restoring/fetched"; then
    on_host target take_back "$path/.restoring"
    fail "${option[name]} does not open with this recovery key, or is damaged; no changes made"
  fi
  on_host target offer "$path/.restoring"
}

main "$@"
