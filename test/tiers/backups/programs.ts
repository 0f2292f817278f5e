import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cached, digestOf, folderFor } from "../../../lab/cache";
import { condaFolder } from "../../../lab/conda";
import { buildGoModule, builtPrograms } from "../../../lab/goModules";
import { condaVersions } from "../../../lab/images/layers";
import { fullOutputOf } from "../../../lab/programs";
import { jobPackages, jobPrograms, postgresVersion, restic } from "../../../lab/shipped";
import { shippedSuite, unpacked } from "../../../lab/shipped";

/** Where a server expects its folder to be mounted: its user cannot enter root's cache. */
export const databasePrefix = "/tmp/bramble-database";

const jobsFolder = folderFor("jobs", [jobPackages, restic, shippedSuite]);

/** The folder above `bin`. These programs run wherever it is mounted. */
export const jobsPrefix = join(jobsFolder, "all");

/** Installs restic, BusyBox, Python, jq and OpenSSH, once. */
export async function installJobPrograms(): Promise<void> {
  await cached(jobsFolder, async (folder) => {
    const [debian] = await Promise.all([
      unpacked(shippedSuite, "busybox-static"),
      buildGoModule(restic, console.log),
      jobPrograms(join(folder, "all"), "/opt/conda"),
    ]);
    const programs = [join(debian, "usr/bin/busybox"), builtPrograms(restic)?.restic ?? ""];
    await fullOutputOf("cp", [...programs, join(folder, "all/bin")]);
  });
}

function fromConda(name: string, ...packages: string[]): Promise<string> {
  return cached(folderFor(name, [packages, databasePrefix]), (folder) =>
    condaFolder(join(folder, "all"), "--relocate-prefix", databasePrefix, ...packages),
  );
}

/** MariaDB of a release of Debian. Each program runs with the libraries of that release. */
function mariadbOf(suite: string): Promise<string> {
  return cached(folderFor(`mariadb-${suite}`, digestOf(__filename)), async (folder) => {
    const all = join(folder, "all");
    const debian = await unpacked(suite, "mariadb-server", "mariadb-client");
    mkdirSync(join(all, "bin"), { recursive: true });
    await fullOutputOf("cp", ["-al", debian, join(all, "root")]);
    const root = join(databasePrefix, "root");
    const libraries = [`${root}/usr/lib/*-linux-gnu`, `${root}/lib/*-linux-gnu`].join(" ");
    const loader = `for folder in ${libraries}; do [ ! -d $folder ] || path=\${path:+$path:}$folder; done
for loader in \${path##*:}/ld-linux-*; do :; done`;
    for (const part of ["usr/bin", "usr/sbin"]) {
      for (const name of readdirSync(join(all, "root", part))) {
        if (!/^(mariadb|mysql|my_print|resolveip)/.test(name)) continue;
        const file = join(all, "root", part, name);
        const isScript = readFileSync(file).subarray(0, 2).toString() === "#!";
        const real = join(root, part, name);
        const script = isScript
          ? `exec ${real} "$@" --basedir=${databasePrefix}`
          : `${loader}\nexec $loader --library-path $path --argv0 "$0" ${real} "$@"`;
        writeFileSync(join(all, "bin", name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
      }
    }
    symlinkSync("root/usr/share", join(all, "share"));
    symlinkSync("bin", join(all, "sbin"));
  });
}

const servers = {
  postgres: () => fromConda("postgres", `postgresql=${postgresVersion}`),
  mariadb: () => mariadbOf(shippedSuite),
  /** The series before the pinned one. */
  earlierMariadb: () => mariadbOf("bookworm"),
  mysql: () => fromConda("mysql", "mysql-server=9", "mysql-client=9"),
  mongodb: () => fromConda("mongodb", "mongodb=8", "mongo-tools"),
  valkey: () => fromConda("valkey", `valkey-server=${condaVersions.valkey}`),
};

export type ServerName = keyof typeof servers;

/** Installs a database server with its clients, once, and returns the folder above `bin`. */
export const installDatabase = async (name: ServerName): Promise<string> =>
  join(await servers[name](), "all");
