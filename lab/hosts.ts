import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, openSync, closeSync, readdirSync, readFileSync } from "node:fs";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { outputOf, run } from "../components/shared/run";
import { diskShare } from "./disk";
import { cacheFolder, labFolder } from "./folders";
import { prepareKernel } from "./kernel";
import { fullOutputOf } from "./programs";
import { userFolder } from "./userFiles";
import { projectDirectory } from "../operations/lib/ownPackage";

/** The settings of a lab host. */
export interface LabHostSpec {
  /** Host name: lower case letters, digits and dashes, at most 13 characters. */
  name: string;
  /** IPv4 address in 10.77.0.0/24, or at another site in 10.77.1.0/24. The lab has .1 of each. */
  address: string;
  /**
   * Simulates a Raspberry Pi: `/boot/firmware/cmdline.txt`, `/sys/firmware/devicetree/base/model`,
   * and no memory cgroup until it is enabled in cmdline.txt and the host is rebooted. Default:
   * false.
   */
  pi?: boolean;
  /** Disk size in MiB, at least 64. Default: its share of what is free on this machine's disk. */
  diskMb?: number;
  /** The release of Debian on a new disk. Default: Debian 13, which Raspberry Pi OS is made from. */
  suite?: Suite;
}

/** Debian 12 or 13. */
export type Suite = "bookworm" | "trixie";

/** A lab host that is reachable by SSH. */
export interface LabHost {
  name: string;
  address: string;
  /** The host's public key as `ssh-ed25519 AAAA…`. */
  hostKey: string;
}

const scripts = join(__dirname, "hosts");

function hostFolder(lab: string, name: string): string {
  return join(labFolder(lab), "hosts", name);
}

function script(name: string, ...args: string[]): Promise<string> {
  return fullOutputOf(join(scripts, name), args);
}

/**
 * Returns the root file system that all lab hosts of a release share. It is built on first use, which
 * takes 2 minutes, and cached until its recipe changes.
 *
 * @returns its folder.
 */
export async function rootFileSystem(suite: Suite = "trixie"): Promise<string> {
  const recipe = createHash("sha256");
  for (const name of ["rootfs.sh", "debian.sh"]) recipe.update(readFileSync(join(scripts, name)));
  const folder = join(cacheFolder(), `rootfs-${suite}-${recipe.digest("hex").slice(0, 12)}`);
  await fullOutputOf(join(scripts, "rootfs.sh"), ["build", folder], {
    environment: { DEBIAN_SUITE: suite },
  });
  return folder;
}

/** Fills a folder from Debian packages, with options of mmdebstrap. */
export async function debianFolder(
  folder: string,
  options: readonly string[],
  suite = "bookworm",
): Promise<void> {
  await fullOutputOf(join(scripts, "debian.sh"), [folder, "http://deb.debian.org", ...options], {
    environment: { DEBIAN_SUITE: suite },
  });
}

/** Programs that lab hosts need, with their Debian packages. */
const packages = {
  ip: "iproute2",
  unshare: "util-linux",
  ssh: "openssh-client",
  "mkfs.ext4": "e2fsprogs",
  mmdebstrap: "mmdebstrap",
  zstd: "zstd",
} as const;

/** All Debian packages that {@link requirements} asks for. */
export const hostPackages = [...Object.values(packages), "debian-archive-keyring"];

const archiveKeys = "/usr/share/keyrings/debian-archive-keyring.gpg";

export function onPath(program: string): boolean {
  return (process.env["PATH"] ?? "").split(":").some((path) => existsSync(join(path, program)));
}

/** Debian leaves these folders out of an ordinary user's PATH, which sudo may have been given. */
export function addSystemFolders(): void {
  const folders = (process.env["PATH"] ?? "").split(":");
  process.env["PATH"] = [...new Set([...folders, "/usr/local/sbin", "/usr/sbin", "/sbin"])].join(
    ":",
  );
}

function missingPackages(): string[] {
  addSystemFolders();
  const missing = Object.entries(packages)
    .filter(([program]) => !onPath(program))
    .map(([, name]) => name);
  return existsSync(archiveKeys) ? missing : [...missing, "debian-archive-keyring"];
}

/**
 * Installs the Debian packages that lab hosts need, if run as root and apt-get is available. {@link
 * requirements} reports anything that is still missing.
 */
export async function installMissingPackages(log: (line: string) => void): Promise<void> {
  // Only a lab with internet access needs these: for its uplink, and for Pulumi's installer.
  const online = ["slirp4netns", "curl"].filter((program) => !onPath(program));
  const missing = [...missingPackages(), ...online];
  if (missing.length === 0 || process.getuid?.() !== 0 || !onPath("apt-get")) return;
  log(`installing Debian packages: ${missing.join(" ")}`);
  for (const words of [["update"], ["install", "--no-install-recommends", ...missing]]) {
    const args = [...words, "-q", "-y", "-o", "DPkg::Lock::Timeout=300"];
    const { code, stderr } = await run("apt-get", args, {
      environment: { DEBIAN_FRONTEND: "noninteractive" },
    });
    if (code !== 0) log(`apt-get ${words.join(" ")} failed: ${stderr.trim()}`);
  }
}

/**
 * Why these keys of Debian's archive cannot verify the hosts' packages. Debian 13 is also signed with the
 * key of Debian 12, but with no earlier one.
 */
export function keysTrouble(keyring: string): string | undefined {
  const releases = keyring.matchAll(/Debian Archive Automatic Signing Key \((\d+)\//g);
  if ([...releases].some(([, release]) => Number(release) >= 12)) return undefined;
  return `${archiveKeys} is too old to verify Debian 13, which the lab's hosts run: use Debian 12, Ubuntu 24.04 or a later release`;
}

/** Why this machine cannot run lab hosts, in one line with the fix; undefined if it can. */
export function requirements(): string | undefined {
  if (process.platform !== "linux") return `lab hosts need Linux, this is ${process.platform}`;
  if (process.getuid?.() !== 0) return "lab hosts need root: run this with sudo";
  const missing = missingPackages();
  if (missing.length > 0) return `missing Debian packages: apt-get install ${missing.join(" ")}`;
  const keys = keysTrouble(readFileSync(archiveKeys, "latin1"));
  if (keys !== undefined) return keys;
  if (spawnSync("unshare", ["--net", "--mount", "--pid", "--fork", "true"]).status !== 0) {
    return "this machine does not let root make namespaces (a container without CAP_SYS_ADMIN?)";
  }
  return undefined;
}

/** Gives a running lab internet access, without access to private addresses, until {@link down}. */
export async function connectUplink(lab: string): Promise<void> {
  await script("uplink.sh", "on", lab, await rootFileSystem());
}

/** Wraps a command so that it runs inside the lab's network namespace. */
export function inside(lab: string, argv: readonly string[]): string[] {
  return ["nsenter", `--net=/run/netns/${lab}`, "--", ...argv];
}

/** The private key file for the users `pi` and `nosudo` on all hosts of the lab. */
export function sshKeyPath(lab: string): string {
  return join(labFolder(lab), "ssh", "id_ed25519");
}

/**
 * Builds an ssh command that runs `command` on a host and verifies the host key. It works outside
 * and inside the lab's network.
 *
 * @param user `pi` (may use sudo) or `nosudo`. Default: `pi`.
 */
export function sshCommand(lab: string, name: string, command: string, user = "pi"): string[] {
  const { address, hostKey } = describe(lab, readSpec(lab, name));
  const knownHosts = join(hostFolder(lab, name), "known_hosts");
  // An earlier ssh may be reading the file, and must not find it empty.
  writeFileSync(`${knownHosts}.${process.pid}`, `${address} ${hostKey}\n`);
  renameSync(`${knownHosts}.${process.pid}`, knownHosts);
  const options = [
    "BatchMode=yes",
    "ConnectTimeout=15",
    "StrictHostKeyChecking=yes",
    "HostKeyAlgorithms=ssh-ed25519",
    // OpenSSH's own choice takes longer than most commands.
    "KexAlgorithms=curve25519-sha256",
    "LogLevel=ERROR",
    "IdentitiesOnly=yes",
    `UserKnownHostsFile=${knownHosts}`,
  ].flatMap((option) => ["-o", option]);
  const target = ["-i", sshKeyPath(lab), `${user}@${address}`, "--", command];
  return inside(lab, ["ssh", "-F", "/dev/null", ...options, ...target]);
}

/**
 * Runs `command` on a host and returns its standard output.
 *
 * @throws Error with the last line of standard error if it fails.
 */
export async function onHost(lab: string, name: string, command: string): Promise<string> {
  const [file = "", ...args] = sshCommand(lab, name, command);
  return outputOf(file, args);
}

function readSpec(lab: string, name: string): LabHostSpec {
  const file = join(hostFolder(lab, name), "spec.json");
  if (!existsSync(file)) {
    throw new Error(`${lab} has no host ${name}`);
  }
  return JSON.parse(readFileSync(file, "utf8")) as LabHostSpec;
}

function describe(lab: string, { name, address }: LabHostSpec): LabHost {
  const key = readFileSync(join(hostFolder(lab, name), "host-key.pub"), "utf8");
  return { name, address, hostKey: key.split(" ").slice(0, 2).join(" ") };
}

/** Returns the PID of a running host's init process, as seen from this machine. */
function firstProcess(lab: string, name: string): number | undefined {
  try {
    const pid = readFileSync(join(hostFolder(lab, name), "init.pid"), "utf8").trim();
    const ours = readFileSync(`/proc/${pid}/cgroup`, "utf8").includes(`/${lab}/${name}`);
    const first = /^NSpid:.*\t1$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    return ours && first ? Number(pid) : undefined;
  } catch {
    return undefined;
  }
}

/** Names of the lab's hosts, whether they run or not. */
export function hostNames(lab: string): string[] {
  const folder = join(labFolder(lab), "hosts");
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/** Names of the lab's running hosts. */
export function running(lab: string): string[] {
  return hostNames(lab).filter((name) => firstProcess(lab, name) !== undefined);
}

function saveSpec(lab: string, spec: LabHostSpec): void {
  if (!/^[a-z][a-z0-9-]{0,12}$/.test(spec.name)) {
    throw new Error(`${spec.name} is not a lab host's name: a-z, 0-9 and -, at most 13 characters`);
  }
  if (!/^10\.77\.[01]\.([2-9]|[1-9]\d|1\d\d|2[0-4]\d|25[0-4])$/.test(spec.address)) {
    throw new Error(
      `${spec.name}: ${spec.address} is not .2 to .254 of 10.77.0.0/24 or 10.77.1.0/24`,
    );
  }
  const folder = hostFolder(lab, spec.name);
  const file = join(folder, "spec.json");
  if (existsSync(file) && !isDeepStrictEqual(readSpec(lab, spec.name), spec)) {
    throw new Error(`${lab} has another ${spec.name}: take the lab down first`);
  }
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, JSON.stringify(spec));
}

async function answer(lab: string, name: string, supply?: ChildProcess): Promise<void> {
  const deadline = Date.now() + 300_000;
  for (;;) {
    try {
      await onHost(lab, name, "true");
      return;
    } catch (error) {
      const off = (supply?.exitCode ?? null) !== null && firstProcess(lab, name) === undefined;
      if (off || Date.now() > deadline) {
        const log = readFileSync(join(hostFolder(lab, name), "console.log"), "utf8").slice(-2000);
        throw new Error(`${name} does not answer to SSH: ${String(error)}\n${log}`);
      }
      await sleep(200);
    }
  }
}

/** Makes a host's disk unless it has one. Returns the root file system that lies below it. */
async function makeDisk(lab: string, name: string, pi: "0" | "1" | "card"): Promise<string> {
  const { diskMb, suite = "trixie" } = readSpec(lab, name);
  const folder = hostFolder(lab, name);
  const record = join(folder, "suite");
  if (!existsSync(join(folder, "disk.complete"))) writeFileSync(record, suite);
  // A disk fits only the release that it was made for. Labs up to 0.5.0 had Debian 12, and no record.
  const made = existsSync(record) ? (readFileSync(record, "utf8") as Suite) : "bookworm";
  const root = await rootFileSystem(made);
  const size = diskMb === undefined ? `~${diskShare(folder, hostNames(lab).length)}` : `${diskMb}`;
  await script("disk.sh", "make", folder, root, name, `${sshKeyPath(lab)}.pub`, pi, size, lab);
  return root;
}

/** Boots a host and waits until it is reachable by SSH. Its disk is unchanged. */
export async function boot(lab: string, name: string): Promise<LabHost> {
  const spec = readSpec(lab, name);
  const folder = hostFolder(lab, name);
  const pi = spec.pi === true ? "1" : "0";
  const root = await makeDisk(lab, name, pi);
  let supply: ChildProcess | undefined;
  if (firstProcess(lab, name) === undefined) {
    const log = openSync(join(folder, "console.log"), "a", 0o600);
    const args = [lab, name, folder, root, spec.address, pi];
    const stdio = ["ignore" as const, log, log];
    supply = spawn(join(scripts, "supervise.sh"), args, { detached: true, stdio, cwd: "/" });
    supply.unref();
    closeSync(log);
  }
  if (!existsSync(join(folder, "cable.off"))) {
    await answer(lab, name, supply);
  }
  return describe(lab, spec);
}

/** Boots all hosts of a lab in parallel. Hosts that are already running stay up. */
export async function up(
  lab: string,
  specs: readonly LabHostSpec[],
  log = (line: string): void => {
    process.stdout.write(`${line}\n`);
  },
): Promise<LabHost[]> {
  addSystemFolders();
  await prepareKernel(log);
  const keys = join(labFolder(lab), "ssh");
  mkdirSync(keys, { recursive: true, mode: 0o700 });
  await outputOf("flock", [keys, join(scripts, "network.sh"), "up", lab]);
  const makeKey = '[ -f "$1.pub" ] || { rm -f "$1"; ssh-keygen -qt ed25519 -N "" -C lab -f "$1"; }';
  await outputOf("flock", [keys, "sh", "-c", makeKey, "sh", sshKeyPath(lab)]);
  for (const spec of specs) {
    saveSpec(lab, spec);
  }
  return Promise.all(specs.map((spec) => boot(lab, spec.name)));
}

/** Deletes a lab: its processes, cgroups, network and files. Only the cache is kept. */
export async function down(lab: string): Promise<void> {
  const ofUser = userFolder(lab);
  await script("down.sh", "down", lab, labFolder(lab));
  if (ofUser !== undefined) rmSync(ofUser, { recursive: true, force: true });
}

/** Lists what is left of a lab on this machine, one per line; empty after `down`. */
export function leftovers(lab: string): string[] {
  const args = ["check", lab, labFolder(lab)];
  const { stdout } = spawnSync(join(scripts, "down.sh"), args, { encoding: "utf8" });
  return stdout.split("\n").filter(Boolean);
}

/** What a power cut loses of all that was not synced; see cut.sh. */
export const losses = ["data", "journal"] as const;

export type Loss = (typeof losses)[number];

/**
 * Cuts the power of a host: its processes end at once, and its disk loses what was not synced. On a
 * machine without loop devices the disk is a folder, and loses nothing.
 */
export async function powerCut(lab: string, name: string, loss: Loss = "data"): Promise<void> {
  const pid = firstProcess(lab, name);
  const image = join(hostFolder(lab, name), "disk.img");
  if (pid !== undefined && existsSync(image)) {
    await script("cut.sh", String(pid), loss, `/var/lib:${image}`);
  } else if (pid !== undefined) {
    process.kill(pid, "SIGKILL");
  }
  while (spawnSync(join(scripts, "cgroups.sh"), ["check", lab, name]).status === 0) {
    await sleep(50);
  }
}

/** Boots a host with its disk at another address. Nothing answers at the former one any more. */
export async function renumber(lab: string, name: string, address: string): Promise<LabHost> {
  const spec = { ...readSpec(lab, name), address };
  await onHost(lab, name, "sudo sync -f /var/lib");
  await powerCut(lab, name);
  rmSync(join(hostFolder(lab, name), "spec.json"));
  saveSpec(lab, spec);
  return boot(lab, name);
}

async function removeDisk(lab: string, name: string): Promise<void> {
  await powerCut(lab, name);
  const folder = hostFolder(lab, name);
  for (const part of ["disk.complete", "disk", "disk.img", "host-key.pub", "known_hosts"]) {
    rmSync(join(folder, part), { recursive: true, force: true });
  }
}

/** Replaces the disk of a host with a blank one, with new host keys, and boots the host. */
export async function wipe(lab: string, name: string): Promise<LabHost> {
  await removeDisk(lab, name);
  return boot(lab, name);
}

/**
 * Gives a Pi a freshly flashed card, and boots the host from it. Debian's cloud-init makes the user,
 * the keys, the name and the address, from the files on the card.
 *
 * @param write gets the folder of the boot partition; returns the new public key of the host.
 */
export async function bootFromCard(
  lab: string,
  name: string,
  write: (volume: string) => Promise<string>,
): Promise<LabHost> {
  await removeDisk(lab, name);
  // Its disk is a folder, for `write`.
  await makeDisk(lab, name, "card");
  const folder = hostFolder(lab, name);
  const hostKey = await write(join(folder, "disk", "upper", "boot", "firmware"));
  writeFileSync(join(folder, "host-key.pub"), hostKey);
  return boot(lab, name);
}

/**
 * Disconnects a host from the network or reconnects it. The state survives a reboot.
 *
 * @param state `on`: isolated from the other hosts; `off`: connected, and reachable by SSH if it is
 * running.
 */
export async function partition(lab: string, name: string, state: "on" | "off"): Promise<void> {
  const mark = join(hostFolder(lab, name), "cable.off");
  if (state === "on") {
    writeFileSync(mark, "");
  } else {
    rmSync(mark, { force: true });
  }
  if (firstProcess(lab, name) !== undefined) {
    await script("network.sh", "cable", lab, name, state === "on" ? "off" : "on");
    await (state === "off" ? answer(lab, name) : undefined);
  }
}

/**
 * Runs a program inside the lab's network, attached to this terminal.
 *
 * @param environment environment variables. Default: those of this process.
 * @returns its exit code.
 * @throws Error with one line if the lab is not running.
 */
export function runInside(
  lab: string,
  argv: readonly string[],
  environment: () => NodeJS.ProcessEnv = () => process.env,
): Promise<number> {
  if (running(lab).length === 0) throw new Error(`${lab} is not up: bramble lab up`);
  const [file = "", ...args] = inside(lab, argv);
  const options = { cwd: projectDirectory, stdio: "inherit", env: environment() } as const;
  const child = spawn(file, args, options);
  // The terminal also sends Ctrl-C to the child, which decides when to exit.
  process.on("SIGINT", () => undefined);
  process.on("SIGTERM", () => child.kill("SIGTERM"));
  return new Promise((resolve, reject) => {
    child.once("error", reject).once("close", (code) => {
      resolve(code ?? 1);
    });
  });
}
