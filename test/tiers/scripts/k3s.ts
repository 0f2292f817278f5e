import { succeeded } from "../support/finish";
import type { Host } from "./host";

export const dataFolder = "/var/lib/rancher/k3s";

export const version = "v1.36.4+k3s1";

/** Waits on the host until a shell condition holds. */
export const until = (condition: string) =>
  `SECONDS=0; until ${condition}; do [ $SECONDS -lt 60 ]; sleep 0.05; done`;

/** Starts a command that stays until the host ends. */
export const background = (command: string) => `(${command}) </dev/null >/dev/null 2>&1 &`;

/**
 * STAND-IN for k3s: a cluster of one Ready node, with snapshots of Debian's etcd. A test answers
 * other calls in /run/k3s-cases, as lines of a `case` over the arguments.
 */
const program = `#!/bin/bash
[ ! -e /run/k3s-cases ] || eval "case \\"\\$*\\" in $(cat /run/k3s-cases) esac"
case "$*" in
  --version) echo "\${0##*/} version ${version} (0123abcd)" ;;
  "etcd-snapshot save --name "*)
    mkdir -p ${dataFolder}/server/db/snapshots
    etcdctl snapshot save "${dataFolder}/server/db/snapshots/$4-pi-1-$(date +%s%N)" ;;
  "kubectl get nodes --selector"*) echo "pi-1 True" ;;
  "kubectl get nodes"*message*) echo "pi-1 True: ready" ;;
  "kubectl get nodes"*"items[*].metadata.name"*) echo pi-1 ;;
  "kubectl get lease "*) echo 9999 ;;
  kubectl*) ;;
  *) exit 1 ;;
esac
`;

/** Lets the stand-in for k3s answer otherwise; each case ends with `exit`. */
export function k3sAnswers(host: Host, cases: string): void {
  host.write("/run/k3s-cases", cases);
}

/** Puts a release of the stand-in for k3s into /srv/release. */
export function publishRelease(host: Host): void {
  host.write("/srv/release/k3s", program, "755");
  host.sh(`cd /srv/release; cp k3s k3s-arm64
    for arch in amd64 arm64; do sha256sum k3s k3s-arm64 >sha256sum-$arch.txt; done`);
}

/** Runs k3s.sh for a single server. */
export function server(host: Host, verb = "converge", environment = "") {
  return host.try(
    `${environment} /usr/local/lib/bramble/k3s.sh ${verb} --role server --version ${version} --peers ''`,
    "cluster-1\n",
  );
}

/** Makes the host a server by Bramble's scripts, with Debian's etcd where k3s has its own. */
export function startServer(host: Host, environment = ""): void {
  const etcd = `--data-dir ${dataFolder}/server/db/etcd --heartbeat-interval 20 --election-timeout 100 --listen-metrics-urls http://127.0.0.1:2381`;
  publishRelease(host);
  host.write("/etc/bramble/k3s/config.yaml", "node-name: pi-1\n");
  host.write("/etc/bramble/k3s/server-token", "old-server-token");
  host.write("/etc/bramble/k3s/agent-token", "old-agent-token");
  host.write("/run/stand-in/units/k3s.service.ExecMainStartTimestamp", "2026-01-01 UTC\n");
  host.write(
    "/run/stand-in/units/k3s.service.restart",
    `start-stop-daemon --start --oknodo --quiet --background --exec /usr/bin/etcd -- ${etcd}
     ${until("curl -sf --noproxy '*' 127.0.0.1:2381/health >/dev/null")}`,
  );
  const source = ["--version", version, "--directory", "/srv/release"];
  succeeded(host.script("k3s-install.sh", ["converge", ...source]));
  succeeded(host.script("k3s.sh", ["permit-initialise"]));
  succeeded(server(host, "converge", environment));
}
