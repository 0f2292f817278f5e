# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh and store.sh assign the rest
# Sourced: moves a keeper's store to another disk. It is copied while jobs use it, and closed only for
# the last changes and the switch. So wherever a move is cut off, a job sees all backups or is refused.
# Needs lib.sh, data-disk.sh and store.sh.

# Names the old and the new disk once the copy is whole. From then on, a move only goes forward.
readonly switch_note=$home/switch
# Names a folder of which the store has everything: an unfinished copy, or the store before its move.
readonly leftover_note=$home/leftover

# Backups stop at 10 %, and the kubelet evicts pods at 5 %.
readonly percent_free_after_move=15

# Why the store cannot move now.
obstacle=""

# This also stops the sessions that are logged in, because they name each file by its whole path.
close_store() { chmod 0700 "$home"; }

open_store() { [[ -e $switch_note ]] || install -d -m 0755 "$home"; }

# Usage: delete_leftover [FOLDER_TO_KEEP]
delete_leftover() {
  local folder
  [[ -e $leftover_note ]] || return 0
  folder=$(<"$leftover_note")
  [[ $folder != "${1:-}" ]] || return 0
  rm -rf --one-file-system "$folder"
  [[ ! -d ${folder%/*} ]] || sync -f "${folder%/*}"
  rm "$leftover_note"
}

# The folder may be missing, and files come and go while they are counted.
kilobytes_in() { { du -sk "$1" 2>/dev/null || true; } | awk '{size = $1} END {print size ? size : 0}'; }

# Usage: fits FROM COPY DISK
fits() {
  local size free needed
  ! is_empty "$1" || return 0
  read -r size free <<<"$(room_of "${3:-$home}")"
  needed=$(kilobytes_in "$1")
  free=$((free + $(kilobytes_in "$2") - size * percent_free_after_move / 100))
  # The data of k3s moves in the same run, and comes first.
  if has_k3s_unit && [[ $(data_disk) != "$3" ]]; then
    free=$((free - $(kilobytes_in "$(data_folder "$(data_disk)")")))
  fi
  [[ $needed -gt $free ]] || return 0
  obstacle="they take $((needed / 1024)) MB, and ${3:-the system disk} must keep $percent_free_after_move % free: free $(((needed - free) / 1024 + 1)) MB there"
  return 1
}

entries_of() { find "$1" -mindepth 1 \( -type d -printf 'd %P\0' -o -printf '%y,%s,%Ts %P\0' \) | sort -z; }

checksums_of() { (cd "$1" && find . -type f -exec md5sum --zero {} +) | sed -z 's/  / /' | sort -z; }

# The paths that a folder has, and another lacks or has differently. Usage: only_in FOLDER OTHER LISTER
only_in() { comm -z -23 <("$3" "$1") <("$3" "$2") | cut -z -d ' ' -f 2-; }

# Usage: delete_differing FROM COPY LISTER
delete_differing() { only_in "$2" "$1" "$3" | (cd "$2" && xargs -0 rm -rf --); }

# Makes the copy like the store, or fails. Hosts need not have rsync. The account reads the files, because
# it could lead root elsewhere with a link. Usage: update_copy FROM COPY
update_copy() {
  local wanted
  delete_differing "$1" "$2" entries_of &&
    only_in "$1" "$2" entries_of | (cd "$1" && as_account tar --create --null --no-recursion --files-from - \
      --record-size 1M --checkpoint=1024 --checkpoint-action 'echo=%u MB of backups are copied') |
    tar --extract --ignore-zeros --warning no-timestamp --directory "$2" &&
    sync -f "$2" && wanted=$(entries_of "$1" | md5sum) && [[ $(entries_of "$2" | md5sum) == "$wanted" ]]
}

has_sessions() { pgrep --euid "$account" 'sshd|sftp' >/dev/null || [[ $? -ne 1 ]]; }

# Waits until no job uses the store: up to an hour while it changes, and ten minutes while it does not.
# A job connects again and again, so it has ended only after some quiet seconds.
await_jobs() {
  local began=$SECONDS changed=$SECONDS look=0 quiet=0 size="" last
  while has_sessions && quiet=$((SECONDS + 5)) || [[ $SECONDS -lt $quiet ]]; do
    if [[ $SECONDS -ge $look ]]; then
      look=$((SECONDS + 30)) last=$size size=$(kilobytes_in "$store")
      [[ $size == "$last" ]] || changed=$SECONDS
      say "waiting: a job uses the backups on this host, which take $((size / 1024)) MB" >&2
    fi
    if [[ $((SECONDS - changed)) -ge 600 || $((SECONDS - began)) -ge 3600 ]]; then
      obstacle="a job still uses them after $(((SECONDS - began) / 60)) minutes: let it end"
      return 1
    fi
    sleep 0.5
  done
}

# Leaves a whole copy and a closed store, or fails with `obstacle`. Usage: copy_store FROM COPY DISK
copy_store() {
  obstacle="they cannot be copied to $2: see that both disks work"
  fits "$@" && install -d -m 0700 "$2" && chown -R "$account" "$1" || return
  # A job may rename files meanwhile. The last pass must succeed.
  update_copy "$1" "$2" || true
  is_empty "$1" || say "comparing the copy with the backups" >&2
  # After a power cut or a read error, a file can have the right size and the wrong content.
  delete_differing "$1" "$2" checksums_of && await_jobs && fits "$@" || return
  update_copy "$1" "$2" || delete_differing "$1" "$2" checksums_of || return
  await_jobs && close_store && await_jobs && update_copy "$1" "$2"
}

# The disk may have a store from an earlier installation. Its backups stay, but two restic repositories of
# one name cannot be mixed: the one that was in use wins. Usage: merge_copy COPY TO
merge_copy() {
  local name aside
  aside=$2.unused-$(date -u +%Y%m%dT%H%M%SZ)
  find "$1" -mindepth 1 ! \( -type d -name app-configs \) -prune -printf '%P\0' | sort -z |
    while IFS= read -r -d '' name; do
      if [[ -e $2/$name ]]; then
        mkdir -p "$(dirname "$aside/$name")"
        mv -T "$2/$name" "$aside/$name"
        say "note: the disk had another $name, which is now in $aside; delete it when all is well"
      fi
      install -d -m 0700 -o "$account" "$(dirname "$2/$name")"
      mv -T "$1/$name" "$2/$name"
    done
  rm -r "$1"
}

# Puts the whole copy in the place of the closed store. Each step can be repeated.
switch_over() {
  local old new from to
  { read -r old && read -r new; } <"$switch_note"
  from=$(store_folder "$old") to=$(store_folder "$new")
  { is_mounted "$new" && [[ -d $to.incoming || -d $to ]]; } ||
    fail "this host's backups were being moved to $to, which is not there: mount that disk. If it is lost, run 'sudo rm $switch_note $leftover_note' on the host, and pulumi up again"
  unmount_store
  own_folder "$to" >/dev/null
  [[ ! -d $to.incoming ]] || merge_copy "$to.incoming" "$to"
  sync -f "$to"
  [[ ! -e $store_mount_file ]] || systemctl disable --quiet "$store_mount"
  if [[ -n $new ]]; then store_mount_text "$new" | install_text "$store_mount_file" 0644; else rm -f "$store_mount_file"; fi
  sync -f /etc/systemd/system
  install_text "$leftover_note" 0600 <<<"$from.outgoing" >/dev/null
  [[ ! -d $from || -e $from.outgoing ]] || commit "$from" "$from.outgoing"
  if [[ -n $new ]]; then mount_store "$new"; else systemctl daemon-reload; fi
  sync -f /etc/systemd/system "$home"
  rm "$switch_note"
  open_store
  sync -f "$home"
}

# Usage: move_store OLD_DISK NEW_DISK
move_store() {
  local from to
  from=$(store_folder "$1") to=$(store_folder "$2")
  change "move the backups from $from to $to" "this host's backups" "$from" "$to" || return 0
  # The other scripts of this run would give up during a long copy.
  is_empty "$from" || unlock
  delete_leftover "$to.incoming"
  install_text "$leftover_note" 0600 <<<"$to.incoming" >/dev/null
  trap open_store EXIT
  if copy_store "$from" "$to.incoming" "$2"; then
    sync -f "$home"
    printf '%s\n' "$1" "$2" | install_text "$switch_note" 0600 >/dev/null
    switch_over
  else
    open_store
    # Snapshots.ts runs the script again after a line with this first word.
    say "postponed: the backups stay in $from, because $obstacle, and run pulumi up again"
  fi
}

# Whether the disk with the store has got another mount point. Usage: is_remounted OLD_DISK NEW_DISK
is_remounted() {
  [[ -n $1 && -n $2 ]] && has_store "$2" || return
  if has_store "$1"; then [[ $(store_folder "$1") -ef $(store_folder "$2") ]]; else ! is_empty "$(store_folder "$2")"; fi
}

# Brings the store to a disk, or to the system's own. Usage: place_store DISK
place_store() {
  local disk
  if [[ -e $switch_note ]]; then
    change "finish the move of the backups" || return 0
    switch_over
  fi
  is_mounted "$1" || fail "dataDisk: nothing is mounted at $1: mount the disk there"
  disk=$(store_disk)
  if is_remounted "$disk" "$1"; then disk=$1; else require_store; fi
  [[ -z $disk ]] || mount_store "$disk"
  if [[ $(stat --dereference --format %a "$home" 2>/dev/null) != 755 ]] && change "open $home"; then open_store; fi
  own_folder "$(store_folder "$disk")"
  if [[ $disk != "$1" ]] && is_placed_by_user; then
    say "note: the backups do not move to $1, because $store is on a mount or a link of your own"
  elif [[ $disk != "$1" ]]; then
    move_store "$disk" "$1"
  fi
  [[ $mode == check ]] || delete_leftover
}
