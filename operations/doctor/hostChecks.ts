import { manualPage } from "../../config/problems/manual";
import { hostResolverProblem } from "../../config/rules/homeDns";
import { fail, type HostCheck, judge, ok, size, span, unknown, warn } from "../lib/diagnosis/check";

const percent = (share: number): string => `${Math.round(share * 100).toFixed(0)} %`;

/**
 * Bits of `vcgencmd get_throttled`.
 * @see https://www.raspberrypi.com/documentation/computers/os.html#get_throttled
 */
const throttledBits = [
  { bit: 0, text: "under-voltage now" },
  { bit: 1, text: "frequency capped now" },
  { bit: 2, text: "throttled now" },
  { bit: 3, text: "soft temperature limit now" },
  { bit: 16, text: "under-voltage since boot" },
  { bit: 17, text: "frequency capped since boot" },
  { bit: 18, text: "throttled since boot" },
  { bit: 19, text: "soft temperature limit since boot" },
] as const;

const replaceDisk = `back up the disk, replace it and rebuild the host: see ${manualPage("runbooks/rebuild.md")}`;

export const hostChecks: readonly HostCheck[] = [
  {
    id: "clock",
    title: "clock",
    fix: "run `sudo timedatectl set-ntp true`, allow UDP 123, then restart k3s",
    // etcd warns about an offset of 1 second. The certificates of a new node fail at 1 hour.
    run: ({ started, ended }, { requestedAt, answeredAt }) => {
      // Exclude the duration of the SSH call itself.
      const offset = Math.max(0, ended - answeredAt) || Math.min(0, started - requestedAt);
      const side = offset > 0 ? "ahead of" : "behind";
      const found = `at least ${span(Math.abs(offset))} ${side} this machine`;
      return judge(Math.abs(offset), { warn: 1, fail: 60 }, offset === 0 ? "correct" : found);
    },
  },
  {
    id: "space",
    title: "disk space",
    fix: "free some with `sudo k3s crictl rmi --prune` and `sudo journalctl --vacuum-size=100M`, or use a larger disk",
    run: ({ filesystems }) => {
      const [fullest] = (filesystems ?? [])
        .flatMap(({ mount, sizeKb, freeKb, inodes, freeInodes }) => {
          const space = 1 - freeKb / Math.max(1, sizeKb);
          const files = inodes === 0 ? 0 : 1 - freeInodes / inodes;
          return [
            { share: space, found: `${mount} is ${percent(space)} full, ${size(freeKb)} free` },
            { share: files, found: `${mount} uses ${percent(files)} of its inodes` },
          ];
        })
        .sort((left, right) => right.share - left.share);
      if (fullest === undefined) return unknown("no file system could be read");
      return judge(fullest.share, { warn: 0.8, fail: 0.92 }, fullest.found);
    },
  },
  {
    id: "read-only",
    title: "file systems are writable",
    fix: `check the power supply, the cable and the USB adapter, and reboot; if it happens again, ${replaceDisk}`,
    run: ({ filesystems }) => {
      if (!filesystems?.length) return unknown("no file system could be read");
      const stuck = filesystems.filter(({ readOnly }) => readOnly);
      return stuck.length === 0
        ? ok("all")
        : fail(`read-only: ${stuck.map(({ mount }) => mount).join(", ")}`);
    },
  },
  {
    id: "disk-errors",
    title: "file system errors",
    fix: `see \`sudo dmesg --level err\`; if the disk fails, ${replaceDisk}`,
    run: ({ filesystems }) => {
      if (!filesystems?.some(({ errors }) => errors !== null)) {
        return unknown("no file system counts its errors");
      }
      const broken = filesystems.filter(({ errors }) => (errors ?? 0) > 0);
      return broken.length === 0
        ? ok("none")
        : fail(broken.map(({ mount, errors }) => `${errors ?? 0} in ${mount}`).join(", "));
    },
  },
  {
    id: "disk-kind",
    title: "disk of k3s",
    fix: "put etcd on an SSD: SD cards stall under load and wear out",
    run: ({ disk }, { host }) => {
      if (!disk) return undefined;
      const life = (disk.life ?? 0) * 10;
      const found = disk.life === null ? disk.kind : `${disk.kind}, ${life} % of its life used`;
      if (life >= 70) return judge(life, { warn: 70, fail: 90 }, found);
      return disk.kind === "sd" && host.role === "server" ? warn(found) : ok(found);
    },
  },
  {
    id: "memory",
    title: "memory",
    fix: "find the largest pods with `kubectl top pods -A --sort-by=memory`; lower limits or add a node",
    run: ({ memory }) => {
      if (!memory) return undefined;
      const share = 1 - memory.availableKb / memory.totalKb;
      const found = `${percent(share)} of ${size(memory.totalKb)} used`;
      return judge(share, { warn: 0.88, fail: 0.96 }, found);
    },
  },
  {
    id: "temperature",
    title: "temperature",
    fix: "add a heat sink or a fan, or move it to a cooler place",
    // A Raspberry Pi throttles at 80 °C.
    run: ({ board }) => {
      const celsius = (board?.milliCelsius ?? NaN) / 1000;
      if (Number.isNaN(celsius)) return undefined;
      return judge(celsius, { warn: 75, fail: 80 }, `${celsius.toFixed(0)} °C`);
    },
  },
  {
    id: "throttled",
    title: "throttling",
    fix: "add a heat sink or a fan, or move it to a cooler place",
    run: ({ board }) => {
      const bits = board?.throttled ?? undefined;
      if (bits === undefined) return undefined;
      const set = throttledBits.filter(({ bit }) => ((bits >> bit) & 1) === 1);
      if (set.length === 0) return ok("none since boot");
      const found = set.map(({ text }) => text).join(", ");
      const power = set.some(({ bit }) => bit % 16 === 0);
      const fix = power ? "use the official power supply and a short cable" : undefined;
      return set.some(({ bit }) => bit < 16) ? fail(found, fix) : warn(found, fix);
    },
  },
  {
    id: "resolvers",
    title: "DNS servers",
    fix: "set network.nameservers",
    run: ({ resolvers }, { config, host }) => {
      if (resolvers === null) return unknown("resolv.conf could not be read");
      if (resolvers === undefined || host.site !== undefined) return undefined;
      const problem = hostResolverProblem(config, resolvers);
      return problem && warn(problem.found, problem.fix);
    },
  },
  {
    id: "reboot",
    title: "pending reboot",
    fix: "`pulumi up` reboots the host if Bramble asked for it; otherwise reboot it yourself",
    run: ({ rebootReason }) => (rebootReason ? warn(rebootReason) : ok("none")),
  },
  {
    id: "ups",
    title: "UPS",
    fix: `see ${manualPage("runbooks/alerts.md#brambleupssilent")}`,
    run: ({ silentUps }) => (silentUps ? fail(silentUps) : undefined),
  },
  {
    id: "service",
    title: "k3s service",
    fix: "see `sudo journalctl -u k3s -u k3s-agent -n 50`; `pulumi up` starts it again",
    run: ({ service }) => {
      if (service === null) return fail("k3s is not installed", "`pulumi up` installs it");
      const { unit, state, restarts } = service;
      if (state !== "active") return fail(`${unit} is ${state}`);
      return (restarts ?? 0) === 0
        ? ok(`${unit} is active`)
        : warn(`${unit} is active after ${restarts ?? 0} restarts by systemd`);
    },
  },
  {
    id: "certificates",
    title: "certificates",
    fix: "restart k3s on this host, which renews them; one server after the other",
    run: ({ certificates }, { now }) => {
      const [next] = [...(certificates ?? [])].sort((left, right) => left.end - right.end);
      if (next === undefined) return undefined;
      const days = Math.floor((next.end - now) / 86_400);
      const found = days < 0 ? `expired ${-days} days ago` : `${days} days left`;
      // On start, k3s renews certificates that expire within 90 days, or 120 days since 1.33.
      return judge(-days, { warn: -59, fail: -13 }, `${found} (${next.path})`);
    },
  },
  {
    id: "etcd-writes",
    title: "disk writes of etcd",
    fix: "etcd waits for each write: use an SSD, and keep other writers off that disk",
    // etcd needs writes within 10 ms. A disk that blocks for seconds triggers a leader election.
    run: ({ etcd }) => {
      const writes = etcd?.writes ?? [];
      const total = Math.max(0, ...writes.map(({ count }) => count));
      const bound = writes.find(({ count }) => count >= total * 0.99);
      if (bound === undefined || total === 0) return undefined;
      const { seconds } = bound;
      const figure = seconds === null ? "more than 8 s" : `${(seconds * 1000).toFixed(0)} ms`;
      const value = (seconds ?? Infinity) * 1000;
      return judge(value, { warn: 25, fail: 250 }, `99 % within ${figure}`);
    },
  },
  {
    id: "etcd-size",
    title: "size of etcd",
    fix: "find what writes so much, for example `kubectl get events -A | wc -l`; a restart of k3s defragments",
    // etcd rejects writes once the database reaches its quota.
    run: ({ etcd }) => {
      const bytes = etcd?.bytes ?? undefined;
      if (bytes === undefined) return undefined;
      const quota = etcd?.quota ?? 2 ** 31;
      const found = `${size(bytes / 1000)} of ${size(quota / 1000)}`;
      return judge(bytes / quota, { warn: 0.6, fail: 0.85 }, found);
    },
  },
];
