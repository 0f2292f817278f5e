import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../host";
import { dataFolder, version } from "../k3s";
import type { Work } from "./cuts";

export const later = "v1.37.1+k3s1";

/** Puts two releases of the stand-in below /srv. */
export function publish(host: Host): void {
  const program = readFileSync(join(__dirname, "k3s.sh"), "utf8");
  for (const release of [version, later]) {
    host.write(`/srv/${release}/k3s`, program.replace("VERSION", release), "755");
    host.sh(`cd /srv/${release}; cp k3s k3s-arm64
      for arch in amd64 arm64; do sha256sum k3s k3s-arm64 >sha256sum-$arch.txt; done`);
  }
  host.standIn("journalctl", "cat /run/k3s.log");
  host.standIn(
    "curl",
    `[[ $* != *'--config -'* ]] || exec k3s supervisor "\${@: -3:1}"; exec /usr/bin/curl "$@"`,
  );
}

/** What systemd does for the units of a server, with the drop-ins that Bramble has written. */
const units = `cd /run/stand-in/units
cat >k3s.service.start <<'END'
unset BASH_ENV
hook() { eval "$(cat /etc/systemd/system/k3s.service.d/* | sed -n "s/^$1=-//p")" >&2 || true; }
[ ! -e /etc/systemd/system/k3s.service.d/bramble-disk.conf ] || mountpoint -q ${dataFolder} ||
  [ ! -e /etc/systemd/system/var-lib-rancher-k3s.mount ] || systemctl start var-lib-rancher-k3s.mount
for start in 1 2 3; do
  pgrep -x etcd >/dev/null || hook ExecStartPre
  if k3s server 2>/run/k3s.log; then date -u | tee \${0%.*}.{ActiveEnter,ExecMainStart}Timestamp >/dev/null; exit; fi
  SERVICE_RESULT=exit-code INVOCATION_ID=1 hook ExecStopPost
done
cat /run/k3s.log >&2; exit 1
END
echo 'k3s halt' >k3s.service.stop
cat k3s.service.{stop,start} >k3s.service.restart
echo 'mkdir -p ${dataFolder}; mount --bind /mnt/disk/bramble-k3s ${dataFolder}' >var-lib-rancher-k3s.mount.start
echo '! mountpoint -q ${dataFolder} || umount ${dataFolder}' >var-lib-rancher-k3s.mount.stop`;

export function boot(host: Host): void {
  host.sh(`${units}
    if systemctl is-enabled --quiet k3s 2>/dev/null; then systemctl start k3s; fi
    # A real boot is over more than a second before a rotation begins.
    date -ud '1 second ago' >k3s.service.ActiveEnterTimestamp`);
}

export const stage = (name: string, text: string) =>
  `printf %s '${text}' | file.sh converge --path /etc/bramble/k3s/${name} --mode 0600`;

export const download = (release: string) =>
  `k3s-install.sh converge --version ${release} --directory /srv/${release}`;

export const converge = (release = version) =>
  `echo cluster-1 | k3s.sh converge --role server --version ${release} --peers ''`;

export const install = [
  stage("config.yaml", "node-name: pi-1"),
  stage("server-token", "old-server-token"),
  stage("agent-token", "old-agent-token"),
  download(version),
  "k3s.sh permit-initialise",
  converge(),
];

/** Pulumi hands the mark from one command to the next; here the cluster's record does. */
export const rotate = (item: string) => [
  `k3s-rotate.sh begin --item ${item} --counter 2`,
  `etcdctl get --print-value-only /record/${item} | cut -d ' ' -f 2 |
     k3s-rotate.sh follow --item ${item} --role server`,
  `k3s-rotate.sh verify --item ${item}`,
];

export const tls = `${dataFolder}/server/tls`;

export const run = (host: Host, ...commands: readonly string[]) =>
  host.sh(["PATH=$PATH:/usr/local/lib/bramble", ...commands].join("\n"));

/** Installs k3s with a flag that ends its first start before it has saved its bootstrap data. */
export function failFirstStart(host: Host): void {
  const typo = stage("config.yaml", "kube-apiserver-arg: [request-timout=90s]");
  run(host, typo, ...install.slice(1, -1));
  assert.match(
    host.try(`PATH=$PATH:/usr/local/lib/bramble; ${converge()}`).stderr,
    /unknown flag: --request-timout/,
  );
  assert.ok(host.exists(`${dataFolder}/server/db/etcd/member/wal`));
}

export const stored = (host: Host, key = "/note") =>
  host.sh(`etcdctl get --print-value-only ${key}`).trim();

/** Random, or named by the time. */
export const varying = /\/db\/|\/tls\/|node\/password|kept\/tokens/;

/** A work on a server that runs, and that must serve with its data after each cut. */
export function onServer(work: Partial<Work> & Pick<Work, "commands">): Work {
  const serves = (host: Host) => {
    assert.equal(stored(host), "acknowledged");
    assert.doesNotMatch(run(host, "k3s-snapshot.sh list"), /DAMAGED/);
  };
  return {
    boot,
    varying,
    afterCut: serves,
    ...work,
    before: (host) => {
      publish(host);
      boot(host);
      run(host, ...install, "etcdctl put /note acknowledged");
      work.before?.(host);
    },
    afterAll: (host) => {
      serves(host);
      work.afterAll?.(host);
    },
  };
}
