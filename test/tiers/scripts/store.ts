import type { Host } from "./host";

export const store = "/var/lib/bramble-copies/store";

/** The command of `pulumi up` for a host with this `dataDisk`. */
export const converge = (disk?: string) =>
  `/usr/local/lib/bramble/copies.sh converge ${disk ? `--data-disk ${disk}` : ""} </root/key.pub`;

/** Makes a keeper, which is `keeper` to its own ssh. */
export function makeKeeper(host: Host, disk?: string): void {
  host.write(
    "/root/.ssh/config",
    "Host keeper\nHostName 127.0.0.1\nUser bramble-copies\nIdentityFile /root/key\nBatchMode yes\n",
  );
  host.sh(`ssh-keygen -qt ed25519 -N '' -C '' -f /root/key
    echo "127.0.0.1 $(cat /root/key.pub)" >/root/.ssh/known_hosts; ${converge(disk)}`);
}

export const startSshd = (host: Host) =>
  host.sh("mkdir -p /run/sshd; /usr/sbin/sshd -h /root/key -o ListenAddress=127.0.0.1");

/** Stands in for systemd at a boot: it mounts what the store's unit names, if that is enabled. */
export const mountAsAtBoot = (host: Host) =>
  host.sh(`for unit in /etc/systemd/system/multi-user.target.wants/var-lib-bramble*.mount; do
    what=$(sed -n 's/^What=//p' "$unit") && [ -d "$what" ] || continue
    mount --bind "$what" "$(sed -n 's/^Where=//p' "$unit")"
  done`);
