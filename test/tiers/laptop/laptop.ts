import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { cacheFolder, labFolder } from "../../../lab/folders";
import { inside, rootFileSystem, sshKeyPath } from "../../../lab/hosts";
import { buildLayers } from "../../../lab/images/registry";
import { buildStandin } from "../../../lab/standin";
import { chosenMachine, vmImage } from "../../../lab/vm/image";
import { Vm } from "../../../lab/vm/vm";
import { eventually } from "../support/eventually";
import { finish, type Finished, succeeded } from "../support/finish";
import { laptopPackages, podImages } from "./parts";

/** The lab of this machine, whose only host is the laptop. */
export const outerLab = "bramble-laptop";

const address = "10.77.0.100";
const user = "user";
export const home = `/home/${user}`;
const file = (name: string) => join(labFolder(outerLab), name);

/** Builds the laptop's card and the parts of its lab, and returns the folders of those parts. */
export async function buildLaptop(): Promise<string[]> {
  const [root, k3s, layers] = await Promise.all([
    rootFileSystem(),
    buildStandin(),
    buildLayers(() => undefined, podImages),
    vmImage(laptopPackages),
  ]);
  const layerFolders = [...layers.values()].map((layer) => dirname(layer.file));
  return [root, k3s.directory, join(cacheFolder(), "hosts"), ...layerFolders];
}

/** What cloud-init does in place of Debian's installer. */
function installation(): Record<string, string> {
  const account = {
    name: user,
    uid: 1000,
    shell: "/bin/bash",
    sudo: "ALL=(ALL:ALL) NOPASSWD: ALL",
    ssh_authorized_keys: [readFileSync(`${sshKeyPath(outerLab)}.pub`, "utf8").trim()],
  };
  const settings = {
    hostname: "laptop",
    manage_etc_hosts: true,
    bootcmd: [
      "mount -o noinit_itable /dev/vdb /mnt",
      `mount --mkdir --bind /mnt/home ${home}`,
      "mount --mkdir --bind /mnt/cache /root/.cache/bramble",
    ],
    users: [account],
    ssh_genkeytypes: ["ed25519"],
    runcmd: ["systemctl start --no-block ssh"],
  };
  const network = { version: 2, ethernets: { eth0: { addresses: [`${address}/24`] } } };
  return {
    "user-data": `#cloud-config\n${JSON.stringify(settings)}\n`,
    "network-config": JSON.stringify(network),
  };
}

/** Runs a script in the clone, in a login shell of the laptop's user. */
export function tryAsUser(script: string): Promise<Finished> {
  const options = [
    ...["BatchMode=yes", "ConnectTimeout=120", "IdentitiesOnly=yes", "LogLevel=ERROR"],
    ...["StrictHostKeyChecking=accept-new", `UserKnownHostsFile=${file("known_hosts")}`],
    // Each login takes an emulator several seconds.
    ...["ControlMaster=auto", "ControlPersist=60", `ControlPath=${file("login")}`],
  ].flatMap((option) => ["-o", option]);
  const target = ["-i", sshKeyPath(outerLab), `${user}@${address}`, "bash --login -s"];
  const command = inside(outerLab, ["ssh", "-F", "/dev/null", ...options, ...target]);
  return finish(command, `set -euo pipefail\ncd bramble\n{\n${script}\n} </dev/null\n`);
}

/** Like {@link tryAsUser}, for a script that must succeed. Returns what it printed. */
export const asUser = async (script: string): Promise<string> =>
  succeeded(await tryAsUser(script), script).trim();

/**
 * Boots a newly installed laptop, and waits until it has started all of its units.
 *
 * @param cached folders of this machine's cache that the laptop's cache has too.
 */
export async function bootLaptop(cached: readonly string[]): Promise<void> {
  assert.equal(
    chosenMachine().architecture,
    process.arch === "arm64" ? "arm64" : "amd64",
    "the laptop runs the programs of this machine: set BRAMBLE_VM_ARCH to its architecture",
  );
  const disk = file("disk.img");
  const vm = await Vm.flash(outerLab, { packages: laptopPackages, memoryMb: 4096, disk });
  const parts = cached.map((folder) => relative(cacheFolder(), folder));
  const makeDisk = [join(__dirname, "disk.sh"), disk, process.execPath, cacheFolder()];
  succeeded(await finish([...makeDisk, ...parts]));
  // Without the first word, the stand-in for a Pi's firmware turns the memory cgroup off. Without the
  // second, each process has other addresses, and QEMU translates its code anew.
  const line = `${(await vm.bootFile("cmdline.txt")).trim()} cgroup_enable=memory norandmaps\n`;
  await vm.inReader(async (volume) => {
    for (const [name, text] of Object.entries({ ...installation(), "cmdline.txt": line }))
      await writeFile(join(volume, name), text);
  });
  await vm.powerOn();
  try {
    await eventually(() => asUser("echo up"), Boolean, 900);
    await asUser("systemctl is-system-running --wait || { systemctl --failed; false; }");
  } catch (error) {
    console.log(vm.console().slice(-4000));
    throw error;
  }
}
