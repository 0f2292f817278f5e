# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh assigns the rest
# Sourced: which mount holds a folder, also while that mount is away. Needs lib.sh.

# A mount point on each line. /etc/fstab alone would not do: other programs mount disks too, and a
# disk that has failed is often taken out of that file.
readonly noted_disks=$state_dir/disks

# Usage: mount_points [--fstab]
mount_points() {
  local points
  # findmnt also fails for a table without entries.
  points=$(findmnt --raw --noheadings --output TARGET "$@" 2>/dev/null) || [[ $# -gt 0 ]] || return
  printf '%b\n' "$points"
}

expected_disks() {
  [[ ! -e $noted_disks ]] || cat "$noted_disks" || return
  mount_points --fstab
}

# The innermost of the mount points that holds a folder; empty for the system's own disk. It looks at no
# file, because a share that does not answer would block that. Usage: disk_of REAL_PATH MOUNT_POINTS
disk_of() {
  local point found=""
  while IFS= read -r point; do
    point=${point%/}
    if [[ $1/ == "$point"/* && ${#point} -gt ${#found} ]]; then found=$point; fi
  done <<<"$2"
  say "$found"
}

# Usage: has_line LINES LINE
has_line() { [[ $'\n'$1$'\n' == *$'\n'"$2"$'\n'* ]]; }

# Sets `disk` to the mount point that holds a folder, and notes it. Usage: note_disk REAL_PATH
note_disk() {
  local noted="" points
  points=$(expected_disks && mount_points)
  disk=$(disk_of "$1" "$points")
  [[ ! -e $noted_disks ]] || noted=$(<"$noted_disks")
  [[ -z $disk ]] || has_line "$noted" "$disk" || install_text "$noted_disks" 0644 <<<"${noted:+$noted$'\n'}$disk"
}

# Usage: is_away MOUNT_POINT
is_away() { [[ -n $1 ]] && ! has_line "$(mount_points)" "$1"; }

# Usage: away_line FOLDER MOUNT_POINT
away_line() {
  say "$1 is on the disk at $2, which is not mounted: mount it. If the folder is on the system disk from now on, delete the line of $2 in $noted_disks and in /etc/fstab"
}

# Makes a symbolic link, whole or not at all. Usage: install_link TARGET LINK
install_link() {
  [[ $(readlink "$2") != "$1" ]] || return 0
  change "link $2" "$2" "missing, or leads elsewhere" "a link to $1" || return 0
  ln -sfnT "$1" "$2.part"
  mv -fT "$2.part" "$2"
}
