import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { cached, digestOf, folderFor } from "../cache";
import { fullOutputOf } from "../programs";

const machines = {
  amd64: {
    package: "qemu-system-x86",
    command: ["qemu-system-x86_64", "-machine", "q35"],
    console: "ttyS0",
  },
  arm64: {
    package: "qemu-system-arm",
    // The processor of a Raspberry Pi 4.
    command: ["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72"],
    console: "ttyAMA0",
  },
} as const;

/** The machine that QEMU emulates: amd64, unless `BRAMBLE_VM_ARCH` is `arm64`. */
export function chosenMachine() {
  const architecture = process.env["BRAMBLE_VM_ARCH"] ?? "amd64";
  if (architecture !== "amd64" && architecture !== "arm64")
    throw new Error(`BRAMBLE_VM_ARCH: ${architecture} is unknown: use amd64 or arm64`);
  return { architecture, ...machines[architecture] };
}

/** Installs the Debian packages that only the virtual machine needs. */
export async function installEmulator(log: (line: string) => void): Promise<void> {
  const machine = chosenMachine();
  const isForeign = machine.architecture !== (process.arch === "arm64" ? "arm64" : "amd64");
  const wanted = [machine.package, "dosfstools", "fdisk", "mtools"];
  const missing = [...wanted, ...(isForeign ? ["qemu-user-static"] : [])].filter((name) => {
    const args = ["--show", "--showformat=${db:Status-Status}", name];
    return spawnSync("dpkg-query", args, { encoding: "utf8" }).stdout !== "installed";
  });
  if (missing.length === 0) return;
  log(`installing Debian packages: ${missing.join(" ")}`);
  for (const words of [["update"], ["install", "--no-install-recommends", ...missing]])
    await fullOutputOf("apt-get", [...words, "-q", "-y", "-o", "DPkg::Lock::Timeout=300"], {
      environment: { DEBIAN_FRONTEND: "noninteractive" },
    });
}

/**
 * The folder with `card.img`, `kernel` and `initrd`. It is built once for each architecture.
 *
 * @param packages what it has beyond the packages of a Pi.
 */
export async function vmImage(packages: readonly string[] = []): Promise<string> {
  const { architecture } = chosenMachine();
  const [rootScript, imageScript] = [join(__dirname, "root.sh"), join(__dirname, "image.sh")];
  const recipe = [rootScript, join(__dirname, "../hosts/debian.sh")].map(digestOf).concat(packages);
  const root = await cached(folderFor(`vm-root-${architecture}`, recipe), (folder) =>
    fullOutputOf(rootScript, [folder, architecture, ...packages]),
  );
  return cached(folderFor(`vm-${architecture}`, [recipe, digestOf(imageScript)]), (folder) =>
    fullOutputOf(imageScript, [folder, root]),
  );
}
