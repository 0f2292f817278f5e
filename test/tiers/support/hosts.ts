import { sshCommand } from "../../../lab/hosts";
import { finish, succeeded } from "./finish";

/** Ways to run commands on the hosts of a lab. */
export function hostsOf(lab: string) {
  /** Runs a command as a user, with a standard input, to its end whatever its code. */
  const tryOn = (name: string, command: string, input = "", user = "pi") =>
    finish(sshCommand(lab, name, command, user), input);
  /** Runs a script as root, to its end whatever its code. */
  const tryRoot = (name: string, script: string) =>
    tryOn(name, "sudo -n bash -s", `set -eu\n${script}\n`);
  /** Runs a script as root and returns what it printed. */
  const asRoot = async (name: string, script: string) =>
    succeeded(await tryRoot(name, script), `${name}: ${script}`);
  /** Returns the moment a shell condition holds on a host: the event that a fault waits for. */
  const when = (name: string, condition: string) =>
    asRoot(name, `until ${condition}; do [ $SECONDS -lt 300 ]; sleep 0.05; done`);
  return { tryOn, tryRoot, asRoot, when };
}

/** A script that prints what is left of k3s on a host. Real k3s runs as `k3s-server` or `k3s-agent`. */
export const remains =
  "ls -d /usr/local/bin/k3s /usr/local/bin/kubectl /etc/rancher /var/lib/rancher/k3s/{server,agent} /var/lib/kubelet /var/tmp/k3s* /var/tmp/sha256sum* /etc/systemd/system/k3s* /etc/bramble/k3s 2>/dev/null || true; pgrep -a -x 'k3s(-.*)?' || true; iptables-save 2>/dev/null | grep KUBE- || true";
