// The programs of the backup jobs, in the releases that the pinned images have. The lab's images and
// the tier `backups` both take them from here.
import { images } from "../catalogue/images";
import { cached, folderFor } from "./cache";
import { condaFolder } from "./conda";
import type { GoModule } from "./goModules";
import { debianFolder } from "./hosts";
import { fullOutputOf } from "./programs";

/**
 * For each pinned image: its release, which is its tag without the patch number, and what that release
 * contains. When a pin moves, read the versions from the new image and change its row. Where neither
 * conda-forge nor Debian has a version, the row has the nearest one.
 */
export const shipped = {
  restic: { release: "0.19", programs: { restic: "0.19", jq: "1.8", ssh: "10.5" } },
  python: { release: "3.15-alpine3.25", programs: { python: "3.15", sqlite: "3.54" } },
  // Debian has the BusyBox of restic's image. This image and that of Python have 1.38.
  busybox: { release: "1.38", programs: { busybox: "1.37" } },
  mariadb: { release: "11.8-noble", programs: { mariadb: "11.8" } },
  postgres: { release: "18-minimal-trixie", programs: { postgres: "18" } },
} as const satisfies Partial<Record<keyof typeof images, object>>;

/** The release of Debian that has this BusyBox and this MariaDB. */
export const shippedSuite = "trixie";

export const restic = {
  path: "github.com/restic/restic",
  version: `v${images.restic.tag}`,
  programs: ["restic"],
} as const satisfies GoModule;

/** The newest PostgreSQL of the pinned release that conda-forge has. */
export const postgresVersion = "18.6";

const { jq, ssh } = shipped.restic.programs;
const { python, sqlite } = shipped.python.programs;

export const jobPackages = [
  `python=${python}`,
  // The builds from number 100 on need no ICU, which is larger than Python.
  `libsqlite=${sqlite}=*_10*`,
  `jq=${jq}`,
  `openssh=${ssh}`,
];

/** Installs Python, jq and OpenSSH into a folder that will be at `prefix`. */
export async function jobPrograms(folder: string, prefix: string): Promise<void> {
  await condaFolder(folder, "--relocate-prefix", prefix, ...jobPackages);
  // Every lab host unpacks what stays.
  const trim = `cd "$1"
    rm -rf conda-meta include share man x86_64-* aarch64-* lib/*.a lib/*tcl* lib/*tk* lib/libicu*
    cd lib/python3.??; rm -rf config-* ensurepip idlelib site-packages/* test`;
  await fullOutputOf("sh", ["-euc", trim, "sh", folder]);
}

/** Unpacks packages of Debian with their libraries, once, and returns the folder above `usr`. */
export function unpacked(suite: string, ...packages: readonly string[]): Promise<string> {
  return cached(unpackedFolder(suite, ...packages), (folder) =>
    debianFolder(folder, ["--variant=extract", `--include=${packages.join()}`], suite),
  );
}

export const unpackedFolder = (suite: string, ...packages: readonly string[]): string =>
  folderFor(`unpacked-${suite}-${packages[0] ?? ""}`, packages);
