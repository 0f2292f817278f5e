import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { down, sshCommand, up } from "../../../lab/hosts";
import { startRegistry } from "../../../lab/images/registry";
import { buildStandin } from "../../../lab/standin";
import { succeeded, type Finished } from "../support/finish";

/** The lab of this tier: one host, which is a whole cluster of one server. */
export const lab = "bramble-cluster";

const host = { name: "bramble-1", address: "10.77.0.11" };

const unit = `[Service]
Type=notify
TimeoutStartSec=0
ExecStart=/usr/local/bin/k3s server
KillMode=process
Restart=always
RestartSec=5s
`;

const config = `cluster-init: true
node-ip: ${host.address}
secrets-encryption: true
# A test has a node that sends no heartbeats.
kube-controller-manager-arg: [node-monitor-grace-period=10m]
`;

/** A STAND-IN for the NAS: each export is this folder of the host, so no mount dials an address. */
const mountNfs = `#!/bin/sh
mkdir -p /srv/nas && exec mount --bind /srv/nas "$2"
`;

function sudo(command: string, input: string | Buffer = ""): Finished {
  const [file = "", ...args] = sshCommand(lab, host.name, `sudo -n ${command}`);
  const options = { input, encoding: "utf8", maxBuffer: 2 ** 28 } as const;
  const { status, stdout, stderr } = spawnSync(file, args, options);
  return { code: status ?? 255, stdout, stderr };
}

/**
 * Brings up a cluster that Bramble did not make: the stand-in's server, started by a unit of the
 * test's own.
 *
 * @returns its kubeconfig, for the lab's network
 */
export async function startCluster(): Promise<string> {
  const { directory } = await buildStandin();
  await down(lab);
  await up(lab, [host]);
  await startRegistry(lab);
  const put = (path: string, mode: string, content: string | Buffer) =>
    succeeded(sudo(`install -D -m ${mode} /dev/stdin ${path}`, content), path);
  put("/usr/local/bin/k3s", "755", readFileSync(join(directory, "k3s")));
  put("/etc/systemd/system/k3s.service", "644", unit);
  put("/etc/rancher/k3s/config.yaml", "600", config);
  put("/sbin/mount.nfs", "755", mountNfs);
  succeeded(sudo("systemctl start k3s"), "start");
  // Where the test's volumes for NFS are: any user may write there.
  succeeded(sudo("install -d -m 777 /srv/media-configs /srv/media-storage"), "folders");
  return readKubeconfig();
}

/** The cluster's kubeconfig, for the lab's network. */
export function readKubeconfig(): string {
  const kubeconfig = succeeded(sudo("cat /etc/rancher/k3s/k3s.yaml"), "kubeconfig");
  return kubeconfig.replace("127.0.0.1", host.address);
}

/** Runs kubectl on the server, to its end whatever its code. */
export function tryKubectl(command: string, input?: object): Finished {
  const text = input === undefined ? "" : JSON.stringify(input);
  return sudo(`k3s kubectl ${command}`, text);
}

/** Runs kubectl on the server. */
export function kubectl(command: string, input?: object): string {
  return succeeded(tryKubectl(command, input), `kubectl ${command}`);
}

/** An object as the API stores it. */
export interface Stored {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly resourceVersion: string;
    /** Changes with the specification, not with the status. Some kinds have none. */
    readonly generation?: number;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly data?: Readonly<Record<string, string>>;
  readonly status?: Readonly<Record<string, unknown>>;
}

/** What a command run as root on the server prints. */
export function onServer(command: string): string {
  return succeeded(sudo(command), command);
}

/** Lists objects of some kinds, as kubectl names them: `pods,services`. */
export function list(kinds: string, namespace?: string): Stored[] {
  const scope = namespace === undefined ? "--all-namespaces" : `--namespace ${namespace}`;
  return (JSON.parse(kubectl(`get ${kinds} ${scope} --output json`)) as { items: Stored[] }).items;
}
