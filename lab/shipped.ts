// The programs of the backup jobs, in the releases that the pinned images have. The lab's images and
// the tier `backups` both take them from here.
import { join } from "node:path";
import { images } from "../catalogue/images";
import { cached, folderFor } from "./cache";
import { condaFolder } from "./conda";
import type { GoModule } from "./goModules";
import { debianFolder } from "./hosts";
import { fullOutputOf } from "./programs";

/**
 * For each pinned image: its release, which is its tag without the patch number, and what that release
 * contains. When a pin moves, read the versions from the new image and change its row.
 */
export const shipped = {
  restic: { release: "0.19", programs: { restic: "0.19", jq: "1.8", ssh: "10.5" } },
  python: { release: "3.14-alpine3.22", programs: { python: "3.14", sqlite: "3.49" } },
  busybox: { release: "1.37", programs: { busybox: "1.37" } },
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

const { jq, ssh } = shipped.restic.programs;

export const jobPackages = {
  packages: [`python=${images.python.tag.replace(/-.*/, "")}`, `jq=${jq}`, `openssh=${ssh}`],
  /** conda-forge's Python asks for a later SQLite than Alpine's has, and runs with this one too. */
  sqlite: `libsqlite=${shipped.python.programs.sqlite}`,
};

/** Installs Python, jq and OpenSSH into a folder that will be at `prefix`. */
export async function jobPrograms(folder: string, prefix: string): Promise<void> {
  await condaFolder(folder, "--relocate-prefix", prefix, ...jobPackages.packages);
  await condaFolder(join(folder, "sqlite"), "--no-deps", jobPackages.sqlite);
  // Every lab host unpacks what stays.
  const replace = `cd "$1"; rm lib/libsqlite3*; mv sqlite/lib/libsqlite3.so* lib/
    rm -rf sqlite conda-meta include share man x86_64-* aarch64-* lib/*.a lib/*tcl* lib/*tk* lib/libicu*
    cd lib/python3.??; rm -rf config-* ensurepip idlelib site-packages/* test`;
  await fullOutputOf("sh", ["-euc", replace, "sh", folder]);
}

/** Unpacks packages of Debian with their libraries, once, and returns the folder above `usr`. */
export function unpacked(suite: string, ...packages: readonly string[]): Promise<string> {
  return cached(unpackedFolder(suite, ...packages), (folder) =>
    debianFolder(folder, ["--variant=extract", `--include=${packages.join()}`], suite),
  );
}

export const unpackedFolder = (suite: string, ...packages: readonly string[]): string =>
  folderFor(`unpacked-${suite}-${packages[0] ?? ""}`, packages);
