import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream, existsSync, mkdirSync, readFileSync } from "node:fs";
import { renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { k3sDefaults } from "../catalogue/k3s";
import { download, whyUnreachable } from "./download";
import { cacheFolder } from "./folders";
import { onHost } from "./hosts";
import { hasAirGapImages, storeAddOnImages } from "./images/addOns";
import { registryUrl } from "./images/registry";
import { buildStandin } from "./standin";

/** A k3s release, or its stand-in, in a local folder. */
export interface LabK3s {
  readonly version: string;
  readonly directory: string;
  /** Checksum of the binary. Set if different builds can have the same version. */
  readonly sha256?: string;
}

const releases = "https://github.com/k3s-io/k3s/releases/download";
const arch = process.arch === "arm64" ? "arm64" : "amd64";
const sumsFile = `sha256sum-${arch}.txt`;
const binaryFile = arch === "arm64" ? "k3s-arm64" : "k3s";
/** The checksums come first, because they verify the others. */
const releaseFiles = [sumsFile, binaryFile, `k3s-airgap-images-${arch}.tar.zst`];

/** The k3s to install on lab hosts. */
export interface ChosenK3s extends LabK3s {
  /** False for the stand-in. */
  readonly real: boolean;
}

/**
 * Returns the k3s in an air-gap directory, with the version reported by its binary.
 *
 * @throws Error with one line if there is none that runs on this machine.
 */
export function k3sIn(directory: string): ChosenK3s {
  const folder = resolve(directory);
  const binary = join(folder, binaryFile);
  for (const file of [binary, join(folder, sumsFile)]) {
    if (!existsSync(file)) throw new Error(`${file} is missing`);
  }
  const { stdout } = spawnSync(binary, ["--version"], { encoding: "utf8" });
  const version = /v\d+\.\d+\.\d+\S*/.exec(stdout)?.[0];
  if (version === undefined) throw new Error(`${binary} does not run here`);
  return { version, directory: folder, real: true };
}

/**
 * Returns the k3s in BRAMBLE_K3S_DIRECTORY or, by default, the stand-in, which is built on first
 * use.
 */
export async function chosenK3s(): Promise<ChosenK3s> {
  const given = process.env["BRAMBLE_K3S_DIRECTORY"] ?? "";
  return given === "" ? { ...(await buildStandin()), real: false } : k3sIn(given);
}

function releaseUrl(file: string): string {
  return `${releases}/${encodeURIComponent(k3sDefaults.version)}/${file}`;
}

function releaseFolder(): string {
  return join(cacheFolder(), `k3s-${k3sDefaults.version}`);
}

/** Whether the pinned k3s release is cached or can be downloaded. */
export async function canReachRelease(): Promise<boolean> {
  if (releaseFiles.every((file) => existsSync(join(releaseFolder(), file)))) return true;
  return (await whyNoRelease(() => undefined)) === undefined;
}

/** Why the pinned release cannot be downloaded, which the lab takes for having no internet access. */
export function whyNoRelease(log: (line: string) => void): Promise<string | undefined> {
  return whyUnreachable(releaseUrl(sumsFile), log);
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

/**
 * Downloads the pinned k3s release and its images into the cache, once.
 *
 * @throws Error if a download fails or its checksum does not match.
 */
export async function downloadRelease(log: (line: string) => void): Promise<ChosenK3s> {
  const directory = releaseFolder();
  mkdirSync(directory, { recursive: true });
  const sums = join(directory, sumsFile);
  for (const file of releaseFiles) {
    const target = join(directory, file);
    if (existsSync(target)) continue;
    log(`downloading ${file}`);
    const part = `${target}.part`;
    await download(releaseUrl(file), part, file === binaryFile ? 0o755 : 0o644);
    if (target !== sums) {
      const wanted = readFileSync(sums, "utf8")
        .split("\n")
        .find((line) => line.endsWith(` ${file}`));
      if (wanted?.split(" ")[0] !== (await digestOf(part))) {
        rmSync(part);
        // The list of checksums may be the damaged file.
        rmSync(sums);
        throw new Error(
          `${releaseUrl(file)}: the download does not match its checksum: run this again`,
        );
      }
    }
    renameSync(part, target);
  }
  return { version: k3sDefaults.version, directory, real: true };
}

/** A lab host cannot change the connection tracking (conntrack) settings of this machine. */
const everywhere =
  "kube-proxy-arg+: [conntrack-max-per-core=0, conntrack-tcp-timeout-established=0s, conntrack-tcp-timeout-close-wait=0s]\n";

/** The lab has no image for this add-on. For servers only: agents reject this setting. */
const withoutMetrics = "disable+: [metrics-server]\n";

/** As with the stand-in, the lab's registry answers for all others, whatever the stack file says. */
const everyRegistry = `server = "${registryUrl}"\n`;

/** In a container, runc may not lower a process's `oom_score_adj`, and no pod would start. */
const inContainer = '[plugins."io.containerd.cri.v1.runtime"]\nrestrict_oom_score_adj = true\n';

/** Contains the lab's drop-ins for k3s. Uninstalling k3s or Bramble does not remove it. */
const dropIns = "/usr/lib/bramble-lab";

/**
 * Prepares lab hosts for a real k3s. systemd copies the drop-ins for k3s and containerd
 * each time k3s starts, so a blank host stays blank until then. A file `containerd-drop-in.toml` in the
 * air-gap directory takes the place of the lab's own.
 *
 * @param pulls whether nodes pull from the real registries. By default they pull from the lab's.
 */
export async function prepareForRealK3s(
  lab: string,
  names: readonly string[],
  { directory }: LabK3s,
  pulls = false,
): Promise<void> {
  const toml = join(directory, "containerd-drop-in.toml");
  const runtime = existsSync(toml) ? readFileSync(toml, "utf8") : inContainer;
  const hasImages = pulls || hasAirGapImages(directory);
  if (!hasImages) await storeAddOnImages(lab, directory);
  const texts = {
    k3s: hasImages ? everywhere : everywhere + withoutMetrics,
    "k3s-agent": everywhere,
  };
  const containerd = "var/lib/rancher/k3s/agent/etc/containerd";
  const files = Object.entries(texts).flatMap(([unit, text]) => [
    [`${dropIns}/${unit}/etc/rancher/k3s/config.yaml.d/99-lab.yaml`, text],
    [`${dropIns}/${unit}/${containerd}/config-v3.toml.d/10-lab.toml`, runtime],
    ...(pulls
      ? []
      : [[`${dropIns}/${unit}/${containerd}/certs.d/_default/hosts.toml`, everyRegistry]]),
    [
      `/usr/lib/systemd/system/${unit}.service.d/lab.conf`,
      `[Service]\nExecStartPre=/bin/cp -rT ${dropIns}/${unit} /\n`,
    ],
  ]);
  const commands = files.map(([path = "", text = ""]) => write(path, text)).join(" && ");
  const last = files.at(-1)?.[0] ?? "";
  await Promise.all(names.map((name) => onHost(lab, name, `test -e ${last} || { ${commands}; }`)));
}

function write(path: string, text: string): string {
  const encoded = Buffer.from(text).toString("base64");
  return `echo ${encoded} | base64 -d | sudo -n install -D -m 644 /dev/stdin ${path}`;
}
