import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder, stackFolder } from "../../../lab/folders";
import { inside, sshKeyPath } from "../../../lab/hosts";
import { configureStack, pulumiEnvironment } from "../../../lab/pulumi/stack";
import { unpackaged } from "../../../lab/settings";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { stackIn } from "../support/engine";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { projectDirectory } from "../../../operations/lib/ownPackage";

export const lab = "bramble-vm";
export const pi = { name: "pi-1", address: "10.77.0.11", role: "server" } as const;
export const exported = "/srv/shared media";

const off = { enabled: false };
const stack = "home";
const folder = stackFolder(lab);

/** Writes the stack file of a user who has one Pi, which exports a folder. */
export async function writeStack(): Promise<void> {
  const config = {
    "bramble:hosts": JSON.stringify([pi]),
    "bramble:storage": JSON.stringify({ nfs: { host: pi.name, path: exported } }),
    "bramble:media": JSON.stringify({ enabled: false }),
    "bramble:platform": JSON.stringify({ ...unpackaged, traefik: off, metallb: off }),
    "bramble:sshPrivateKey": readFileSync(sshKeyPath(lab), "utf8"),
  };
  const values = { config, secretKeys: ["bramble:sshPrivateKey"] };
  await configureStack(await stackIn(folder, stack), values, join(__dirname, "program.ts"));
}

export const stackConfig = () => readStackConfig(stack, folder);

/** Runs a command in the stack's folder and the lab's network, and returns what it printed. */
async function asUser(...argv: readonly string[]): Promise<string> {
  const environment = {
    ...pulumiEnvironment(await stackIn(folder, stack)),
    BRAMBLE_STACK: stack,
    BRAMBLE_CWD: folder,
    BRAMBLE_IDENTITY: sshKeyPath(lab),
  };
  return succeeded(await finish(inside(lab, ["env", "--chdir", folder, ...argv]), "", environment));
}

const cli = join(projectDirectory, "bramble");

export const hostsCheck = () => asUser(cli, "hosts", "check");

export const pulumiUp = ({ reboot }: { readonly reboot: boolean }) =>
  asUser(`BRAMBLE_TEST_REBOOT=${String(reboot)}`, "pulumi", "up", "--yes", "--color=never");

/** Runs `bramble hosts card`, which finds the volume where a desktop mounts it, and no other. */
export function hostsCard(volume: string): Promise<string> {
  const mount = `for folder in /media /mnt; do mount -t tmpfs none $folder; done
    mkdir /media/bootfs; mount --bind "$0" /media/bootfs; exec "$@"`;
  return asUser(
    "unshare",
    "--mount",
    "sh",
    "-ec",
    mount,
    volume,
    cli,
    "hosts",
    "card",
    pi.name,
    "--yes",
  );
}

/** Runs a script as root, with the host key that the stack file pins, and returns what it printed. */
export async function asRoot(script: string): Promise<string> {
  const { hosts, ssh } = stackConfig();
  const knownHosts = join(labFolder(lab), "known_hosts");
  writeFileSync(knownHosts, `${pi.address} ${hosts[0]?.hostKey ?? ""}\n`);
  const options = [
    ...["BatchMode=yes", "ConnectTimeout=30", "IdentitiesOnly=yes"],
    ...["StrictHostKeyChecking=yes", `UserKnownHostsFile=${knownHosts}`],
  ].flatMap((option) => ["-o", option]);
  const target = ["-i", sshKeyPath(lab), `${ssh.user}@${pi.address}`, "sudo -n bash -s"];
  const command = inside(lab, ["ssh", "-F", "/dev/null", ...options, ...target]);
  return succeeded(await finish(command, `set -eu\n${script}\n`), script);
}

/** Waits until the host has started all of its units. */
export async function booted(): Promise<void> {
  await eventually(() => asRoot("echo up"), Boolean, 600);
  // It fails if a unit has, which the tests look at.
  await asRoot("systemctl is-system-running --wait || true");
}
