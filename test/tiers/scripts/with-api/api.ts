import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { installKubernetes } from "../../../../lab/conda";
import { type Host, onHost } from "../host";
import { background, dataFolder, k3sAnswers, until } from "../k3s";

export const storage = `${dataFolder}/storage`;

/** The folder of a volume, as it is on the disk of a node. */
export const onDisk = (node: string, volume: string) => `/srv/disks/${node}/${volume}`;

/**
 * STAND-IN for k3s, which passes `k3s kubectl` on to the real one, and for what runs a helper pod:
 * the pod goes to the node that it names or else to pi-1, and sees that node's disk.
 */
const k3s = `#!/bin/bash
[ ! -e /run/k3s-cases ] || eval "case \\"\\$*\\" in $(cat /run/k3s-cases) esac"
shift
case "$*" in
  "create --filename -") tee /run/pod | kubectl "$@" ;;
  "wait "*) node=$(sed -n "s/^  nodeName: '\\(.*\\)'/\\1/p" /run/pod); echo "\${node:-pi-1}" >"/run/\${4#pod/}" ;;
  "get --namespace kube-system pod/"*) cat "/run/\${4#pod/}" ;;
  "delete pods "*/helper*) exec kubectl "$@" --grace-period 0 --force 2>/dev/null ;;
  "exec "*)
    [ "$5" = --stdin=true ] || exec </dev/null
    exec unshare --mount sh -ec '/usr/bin/mount --bind "$0" ${storage}; exec "$@"' "/srv/disks/$(cat "/run/$4")" "\${@:9}" ;;
  *) exec kubectl "$@" ;;
esac
`;

const apiServer = [
  "kube-apiserver --bind-address 127.0.0.1 --etcd-servers http://127.0.0.1:2379 --cert-dir /run/api",
  "--token-auth-file /run/api/tokens --service-cluster-ip-range 10.43.0.0/16 --allow-privileged",
  "--service-account-issuer test --service-account-key-file /run/api/key",
  "--service-account-signing-key-file /run/api/key --watch-cache=false",
  // These leave work for controllers.
  "--disable-admission-plugins ServiceAccount,TaintNodesByCondition",
].join(" ");

/** Lets `k3s kubectl` on a host that has kubectl reach the API on its network. */
export function useApi(host: Host): void {
  host.write("/usr/local/bin/k3s", k3s, "755");
  host.write(
    "/root/.kube/config",
    `current-context: test
contexts: [{ name: test, context: { cluster: test, user: test } }]
users: [{ name: test, user: { token: test } }]
clusters: [{ name: test, cluster: { server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true } }]`,
  );
}

async function startApi(host: Host): Promise<void> {
  const programs = await installKubernetes();
  for (const name of ["kube-apiserver", "kubectl"]) {
    copyFileSync(join(programs, name), `/proc/${host.pid}/root/usr/local/bin/${name}`);
  }
  useApi(host);
  host.write("/run/api/tokens", "test,admin,1,system:masters\n");
  host.sh(`openssl ecparam -genkey -name prime256v1 -noout -out /run/api/key
    ${background("etcd --data-dir /run/api/etcd --heartbeat-interval 20 --election-timeout 100")}
    ${until("curl -sf 127.0.0.1:2379/health")}
    ${background(apiServer)}
    ${until("curl -sfk --oauth2-bearer test https://127.0.0.1:6443/readyz")}
    kubectl create namespace apps`);
}

/** Takes away all that a test has left; objects in etcd itself, since their finalizers would stay. */
export const clear = `{ echo
    printf 'del --prefix /registry/%s\\n' minions persistentvolume pods secrets cronjobs deployments configmaps/restorer configmaps/apps configmaps/default leases/kube-node-lease
    echo; echo; } | etcdctl txn
  rm -rf /run/k3s-cases /run/seen /usr/local/sbin/{sleep,mount} /var/lib/bramble/moving /srv/* ${storage}
  mkdir -p /srv/disks/pi-{1,2} ${storage}
  : >/run/stand-in/calls`;

let shared: Promise<Host> | undefined;
let end = () => Promise.resolve();

after(() => end());

/**
 * A test's body that gets a host with the real kube-apiserver, without objects and without
 * controllers. It takes seconds to start, so all these tests share one.
 */
export function withApi(test: (host: Host) => void | Promise<void>): () => Promise<void> {
  return async () => {
    shared ??= new Promise((ready, failed) => {
      const gone = onHost(async (host) => {
        await startApi(host);
        await new Promise<void>((release) => {
          end = () => {
            release();
            return gone;
          };
          ready(host);
        });
      })().catch(failed);
    });
    const host = await shared;
    host.sh(clear);
    await test(host);
  };
}

/** Refuses the calls of k3s that match a pattern of `case`, always or the first time only. */
export function apiFails(host: Host, pattern: string, how: "always" | "once" = "always"): void {
  const fail = "echo 'Error from server (Forbidden): not allowed' >&2; exit 1";
  const passes = how === "once" ? "[ -e /run/seen ]" : "false";
  host.sh("rm -rf /run/seen");
  k3sAnswers(host, `${pattern}) ${passes} || { touch /run/seen; ${fail}; } ;;`);
}

export function create(host: Host, ...items: readonly object[]): void {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  host.sh("kubectl create --validate=false --filename -", list);
}

/** One line for each object, with the fields that a JSONPath names. */
export function fields(host: Host, objects: string, path = "{.metadata.name}"): string[] {
  const output = `'jsonpath={range .items[*]}${path}{"\\n"}{end}'`;
  return host.sh(`kubectl get ${objects} --output ${output}`).split("\n").slice(0, -1);
}
