import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { outputOf, run } from "../../components/shared/run";
import { labFolder } from "../folders";
import { up } from "../hosts";
import { startService } from "../services";
import { chosenMachine, vmImage } from "./image";

/**
 * STAND-IN for a Pi's firmware, which turns the memory cgroup off, and for its kernel, which turns
 * it on again for `cgroup_enable=memory`. Debian's kernel does not know that word.
 */
function kernelArguments(file: string): string {
  const [line = ""] = file.split("\n");
  const off = line.split(" ").includes("cgroup_enable=memory") ? "" : "cgroup_disable=memory ";
  return off + line.replace("serial0", chosenMachine().console);
}

/** How a guest differs from a Pi. */
interface Equipment {
  /** More Debian packages on its card. */
  readonly packages?: readonly string[];
  /** Default: 2048. */
  readonly memoryMb?: number;
  /** The image of a second disk, `/dev/vdb`. It must exist when the guest is switched on. */
  readonly disk?: string;
}

/** A host with its own kernel, under QEMU's emulation. The lab's `down` ends it. */
export class Vm {
  private readonly folder: string;
  private readonly card: string;
  /** The boot partition, as mtools name it. */
  private readonly boot: string;
  private power: { readonly qemu: ChildProcess; readonly off: Promise<unknown> } | undefined;

  private constructor(
    private readonly lab: string,
    private readonly image: string,
    private readonly equipment: Equipment,
  ) {
    this.folder = labFolder(lab);
    this.card = join(this.folder, "card.img");
    this.boot = `${this.card}@@1M`;
  }

  /**
   * Makes a lab with one host that is off and has a freshly flashed card. Its only way out leads
   * to Debian's mirror, through this process.
   */
  static async flash(lab: string, equipment: Equipment = {}): Promise<Vm> {
    const vm = new Vm(lab, await vmImage(equipment.packages), equipment);
    await up(lab, []);
    await outputOf("cp", ["--sparse=always", join(vm.image, "card.img"), vm.card]);
    await outputOf("ip", ["-n", lab, "tuntap", "add", "v-vm", "mode", "tap"]);
    await outputOf("ip", ["-n", lab, "link", "set", "v-vm", "master", "br0", "up"]);
    const socket = join(vm.folder, "mirror");
    const mirror = createServer((client) => {
      // apt sees a broken connection for itself.
      pipeline(client, connect(80, "deb.debian.org"), client, () => undefined);
    });
    await once(mirror.listen(socket).unref(), "listening");
    const gateway = [process.execPath, "--import", "tsx", join(__dirname, "gateway.ts"), socket];
    await startService(lab, "gateway", gateway);
    return vm;
  }

  /** Lends the files of the boot partition as a folder: this machine's kernel may lack FAT. */
  async inReader<T>(work: (volume: string) => Promise<T>): Promise<T> {
    const volume = join(this.folder, "bootfs");
    mkdirSync(volume);
    await outputOf("mcopy", ["-i", this.boot, "::*", volume]);
    const result = await work(volume);
    const files = readdirSync(volume).map((name) => join(volume, name));
    await outputOf("mdel", ["-i", this.boot, "::*"]);
    await outputOf("mcopy", ["-i", this.boot, ...files, "::"]);
    rmSync(volume, { recursive: true });
    return result;
  }

  /** A file of the boot partition as it is on the card, whatever the host has in its cache. */
  bootFile(name: string): Promise<string> {
    return outputOf("mtype", ["-i", this.boot, `::${name}`]);
  }

  /** What `fsck.vfat` would repair on the boot partition, but for the mark that it was mounted. */
  async bootPartitionFaults(): Promise<string[]> {
    const copy = join(this.folder, "bootfs.img");
    await outputOf("dd", [`if=${this.card}`, `of=${copy}`, "bs=1M", "skip=1", "count=64"]);
    const { stdout, stderr } = await run("fsck.vfat", ["-n", copy]);
    return `${stdout}${stderr}`
      .replace(/^There are differences between boot sector.*\n.*\n +65:01\/00\n.*\n/m, "")
      .replace(/^Dirty bit is set.*\n.*\n/m, "")
      .split("\n")
      .filter(
        (line) => !/^(fsck\.fat \d|Leaving filesystem unchanged|.*: \d+ files, |$)/.test(line),
      );
  }

  /** Switches the host on. Each boot reads `cmdline.txt` anew. */
  async powerOn(): Promise<void> {
    const { memoryMb = 2048, disk } = this.equipment;
    const options = {
      accel: "tcg",
      m: String(memoryMb),
      display: "none",
      kernel: join(this.image, "kernel"),
      initrd: join(this.image, "initrd"),
      append: kernelArguments(await this.bootFile("cmdline.txt")),
      drive: `file=${this.card},format=raw,if=virtio`,
      netdev: "tap,id=lan,ifname=v-vm,script=no,downscript=no",
      chardev: `file,id=console,path=${join(this.folder, "console.log")},append=on`,
      serial: "chardev:console",
    };
    const command = [
      ...[...chosenMachine().command, "-nodefaults", "-no-reboot"],
      ...Object.entries(options).flatMap(([name, value]) => [`-${name}`, value]),
      ...(disk === undefined ? [] : ["-drive", `file=${disk},format=raw,if=virtio`]),
      ...["-device", "virtio-net-pci,netdev=lan,romfile=", "-device", "virtio-rng-pci"],
    ];
    const service = join(__dirname, "../hosts/service.sh");
    const qemu = spawn(service, [this.lab, join(this.folder, "qemu.lock"), ...command], {
      stdio: ["ignore", "inherit", "inherit"],
    });
    // A reboot ends QEMU with code 0.
    const off = once(qemu, "exit").then(async ([code]) => {
      if (code === 0 && !qemu.killed) await this.powerOn();
    });
    this.power = { qemu, off };
  }

  /** Cuts the power: all that the host's kernel has not written to the card is lost. */
  async powerCut(): Promise<void> {
    this.power?.qemu.kill("SIGKILL");
    await this.power?.off;
  }

  /** All that the host has written to its serial console. */
  console(): string {
    return readFileSync(join(this.folder, "console.log"), "utf8");
  }
}
