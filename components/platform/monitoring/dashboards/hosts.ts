import type { Dashboard } from "./types";
import { curve, list, row } from "./panels";

const disks = 'device=~"mmcblk[0-9]+|sd[a-z]+|nvme[0-9]+n[0-9]+",node=~"$node"';

/** Temperature, voltage, throttling, SD cards and disks of the hosts. */
export const hostsDashboard: Dashboard = {
  uid: "bramble-hosts",
  title: "Hosts",
  choices: [{ name: "node", metric: "node_uname_info", label: "node" }],
  rows: [
    row("Heat and power", [
      curve("Temperature", {
        query: 'max by (node) (node_hwmon_temp_celsius{node=~"$node"})',
        unit: "celsius",
        from: { green: 0, orange: 80, red: 85 },
        hint: "A Pi slows down from 80 °C.",
      }),
      list("Slowed down now", {
        query: 'max by (node, condition) (bramble_pi_condition{node=~"$node"})',
        words: { "0": "no", "1": "yes" },
        from: { green: 0, red: 1 },
      }),
      list("Since it was started", {
        query: 'max by (node, condition) (bramble_pi_condition_since_boot{node=~"$node"})',
        words: { "0": "never", "1": "yes" },
        from: { green: 0, orange: 1 },
      }),
    ]),
    row("Cards and disks", [
      list("Written in a day", {
        query: `sum by (node, device) (increase(node_disk_written_bytes_total{${disks}}[1d]))`,
        unit: "bytes",
        from: { green: 0, orange: 20e9, red: 50e9 },
        hint: "An SD card bears a few ten terabytes in all.",
      }),
      curve("Time of a write", {
        query: `sum by (node, device) (rate(node_disk_write_time_seconds_total{${disks}}[$__rate_interval])) / sum by (node, device) (rate(node_disk_writes_completed_total{${disks}}[$__rate_interval]))`,
        unit: "s",
      }),
      curve("Busy", {
        query: `max by (node, device) (rate(node_disk_io_time_seconds_total{${disks}}[$__rate_interval]))`,
        unit: "percentunit",
      }),
      list("Used up", {
        query: 'max by (node, device) (bramble_disk_life_used_ratio{node=~"$node"})',
        unit: "percentunit",
        from: { green: 0, orange: 0.5, red: 0.8 },
        hint: "What a disk says of its own life; most SD cards say nothing.",
      }),
      list("Full", {
        query:
          '1 - max by (node, mountpoint) (node_filesystem_avail_bytes{fstype=~"ext4|btrfs|xfs|f2fs|vfat",node=~"$node"}) / max by (node, mountpoint) (node_filesystem_size_bytes{fstype=~"ext4|btrfs|xfs|f2fs|vfat",node=~"$node"})',
        unit: "percentunit",
        from: { green: 0, orange: 0.8, red: 0.9 },
      }),
      list("Read-only", {
        query:
          'max by (node, mountpoint) (node_filesystem_readonly{fstype=~"ext4|btrfs|xfs|f2fs",node=~"$node"})',
        words: { "0": "no", "1": "READ-ONLY" },
        from: { green: 0, red: 1 },
      }),
    ]),
    row("Load", [
      curve("Load per core", {
        query:
          'max by (node) (node_load5{node=~"$node"}) / count by (node) (node_cpu_seconds_total{mode="idle",node=~"$node"})',
        unit: "short",
      }),
      curve("Memory that is free", {
        query: 'max by (node) (node_memory_MemAvailable_bytes{node=~"$node"})',
        unit: "bytes",
      }),
      curve("Off by", {
        query: 'max by (node) (abs(node_timex_offset_seconds{node=~"$node"}))',
        unit: "s",
        hint: "How far the clock is from its source.",
      }),
      list("Certificates of k3s are good for", {
        query:
          'min by (node) (bramble_k3s_certificate_expiry_timestamp_seconds{node=~"$node"}) - time()',
        unit: "dtdurations",
        from: { red: -1e9, orange: 259200, green: 2592000 },
      }),
      list("Waits for a reboot", {
        query: 'max by (node) (bramble_reboot_required{node=~"$node"})',
        words: { "0": "no", "1": "yes" },
        from: { green: 0, orange: 1 },
      }),
      list("Runs since", {
        query: 'time() - max by (node) (node_boot_time_seconds{node=~"$node"})',
        unit: "dtdurations",
      }),
    ]),
  ],
};
