import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { cached, digestOf, folderFor } from "./cache";
import { installKubernetes, kubernetesFolder, kubernetesVersion } from "./conda";
import { buildCoreDns } from "./coreDns";
import { goTrouble } from "./goModules";
import { buildInputs, goBuild } from "./goPrograms";
import { onPath } from "./hosts";

/** A built stand-in for k3s, in the layout of a k3s air-gap directory. */
export interface Standin {
  /** Contains the binary (`k3s` or `k3s-arm64`) and its `sha256sum-<arch>.txt`. */
  directory: string;
  /** In the format of a k3s release, such as `v1.36.3+k3s0`. Real releases never end in `+k3s0`. */
  version: string;
  /** Checksum of the binary, in hex. */
  sha256: string;
}

const sources = join(__dirname, "k3s-standin");
const architecture = process.arch === "arm64" ? "arm64" : "amd64";
export const standinBinary = architecture === "arm64" ? "k3s-arm64" : "k3s";
const checksums = `sha256sum-${architecture}.txt`;

/** Why the lab cannot build its parts from packages, in one line with the fix; undefined if it can. */
export function standinRequirements(): string | undefined {
  const trouble = onPath("micromamba") ? goTrouble() : "micromamba: https://mamba.readthedocs.io";
  return trouble === undefined ? undefined : `a lab from packages needs ${trouble}`;
}

/** Builds containerd 2, which k3s ships and Debian lacks, into a folder that lab hosts see. */
function buildContainerd(): Promise<string> {
  const packages = ["containerd", "containerd-shim-runc-v2"].map(
    (name) => `github.com/containerd/containerd/v2/cmd/${name}`,
  );
  return cached(folderFor("hosts/containerd", buildInputs()), (folder) =>
    goBuild(`${folder}/`, packages, {}),
  );
}

/** A text that changes with the sources of the stand-in and of its libraries. */
export function standinSources(): string {
  const files = readdirSync(sources).filter((name) => !name.endsWith(".md"));
  return JSON.stringify([buildInputs(), files.sort().map((name) => digestOf(join(sources, name)))]);
}

/**
 * Returns the stand-in for k3s. The first call builds it and installs the programs that it
 * starts. It is cached until its sources change.
 *
 * @throws Error with the end of the Go output if the build fails.
 */
export async function buildStandin(kubernetes = kubernetesVersion): Promise<Standin> {
  const version = `v${kubernetes}+k3s0`;
  const variables = {
    "main.version": version,
    "main.programs": `/usr/lib/lab/${basename(kubernetesFolder(kubernetes))}`,
    "main.runtimePrograms": `/usr/lib/lab/${basename(await buildContainerd())}`,
    "main.dnsPrograms": `/usr/lib/lab/${basename(await buildCoreDns())}`,
  };
  const directory = folderFor("standin", [standinSources(), variables]);
  await installKubernetes(kubernetes);
  await cached(directory, async (partial) => {
    await goBuild(join(partial, standinBinary), [sources], variables);
    writeChecksums(partial);
  });
  return readStandin(directory, version);
}

/**
 * Copies the stand-in under another version, to test upgrades.
 *
 * @param version as long as the original one. It only starts if it differs after the `+`.
 */
export function standinAs(built: Standin, version: string): Standin {
  const directory = join(built.directory, `as-${version}`);
  if (!existsSync(join(directory, checksums))) {
    const content = readFileSync(join(built.directory, standinBinary));
    const own = Buffer.from(built.version);
    const other = Buffer.from(version);
    let at = content.indexOf(own);
    if (own.length !== other.length || at === -1) {
      throw new Error(`the stand-in ${built.version} cannot be named ${version}`);
    }
    for (; at !== -1; at = content.indexOf(own, at)) other.copy(content, at);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, standinBinary), content, { mode: 0o755 });
    writeChecksums(directory);
  }
  return readStandin(directory, version);
}

/** Written last: a directory with checksums is complete. */
function writeChecksums(directory: string): void {
  const digest = digestOf(join(directory, standinBinary));
  writeFileSync(join(directory, checksums), `${digest}  ${standinBinary}\n`);
}

function readStandin(directory: string, version: string): Standin {
  const [sha256 = ""] = readFileSync(join(directory, checksums), "utf8").split(" ");
  return { directory, version, sha256 };
}
