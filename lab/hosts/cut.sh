#!/usr/bin/env bash
# A power cut: the host's disks take no more writes, and then its first process is killed. In the other
# order the kernel would write everything out as it unmounts them.
# Usage: cut.sh PID LOSS FOLDER:IMAGE...
#          PID     the host's first process
#          LOSS    journal: all since the last sync is lost, so a rename is undone
#                  data: the journal is kept and unsynced data is not, so a new file is empty
#          FOLDER  as the host sees it, on the ext4 in the file IMAGE
set -euo pipefail

# The request acts on whatever file system holds the folder, so the open folder is checked first.
# shellcheck disable=SC2016 # Perl
perl -e '
  my ($pid, $loss, @disks) = @ARGV;
  my $flag = {data => 1, journal => 2}->{$loss} or die "unknown loss: $loss\n";
  my @open = map {
    my ($folder, $image) = split /:/, $_, 2;
    open my $handle, "<", "/proc/$pid/root$folder" or die "$folder: $!\n";
    my $device = (stat $handle)[0];
    my $number = ($device >> 8 & 0xfff) . ":" . ($device & 0xff | $device >> 12 & 0xfff00);
    grep { $_ eq $number } split " ", do {
      open my $list, "-|", qw(losetup --noheadings --output MAJ:MIN --associated), $image or die "losetup: $!\n";
      local $/; <$list>
    } or die "$folder is not on $image: no power is cut\n";
    $handle
  } @disks;
  # EXT4_IOC_SHUTDOWN, as `xfs_io -x -c shutdown` sends it.
  for (@open) { ioctl $_, 0x8004587d, my $argument = pack "L", $flag or die "shutdown: $!\n" }
  kill KILL => $pid;
' "$@"

# A mount before that would get the dead file system again.
for disk in "${@:3}"; do
  while [[ -n $(losetup --associated "${disk#*:}") ]]; do
    ((SECONDS < 120)) || { echo "${disk#*:} is still in use" >&2 && exit 1; }
    sleep 0.01
  done
done
